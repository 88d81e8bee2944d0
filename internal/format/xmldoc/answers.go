package xmldoc

import (
	"strings"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
)

// responseAcceptance reads the status codes of a Peppol Invoice Response (UNCL 4343).
var responseAcceptance = map[string]edi.Acceptance{
	"AB": edi.AcceptanceReceived, "IP": edi.AcceptanceReceived, "UQ": edi.AcceptanceReceived,
	"CA": edi.AcceptedWithErrors, "AP": edi.Accepted, "PD": edi.Accepted, "RE": edi.Rejected,
}

// Answers calls visit with the content of ic, which has been scanned, if it is a UBL ApplicationResponse. The answer has
// one judgement for each document that it names.
func Answers(p *edi.Payload, ic *edi.Interchange, visit func(edi.Answer) error) error {
	if len(ic.Messages) == 0 || ic.Messages[0].Type.Type != msgtype.UBLApplicationResponse {
		return nil
	}
	d, err := parse(p, ic)
	if err != nil {
		return err
	}
	root := d.message(0).Root
	a := edi.Answer{Kind: "ApplicationResponse", Number: root.Child("ID").Token(), Location: root.Location()}
	subject := &edi.AnsweredInterchange{Sender: ic.Recipient, Recipient: ic.Sender}
	for e := range root.All("DocumentResponse") {
		response := e.Child("Response")
		j := edi.Judgement{Level: edi.LevelDocument, Interchange: subject, Action: response.Child("ResponseCode").Token(),
			Text: strings.TrimSpace(response.Child("Description").Text() + " " + root.Child("Note").Text())}
		j.Acceptance = responseAcceptance[strings.ToUpper(j.Action)]
		for r := range e.All("DocumentReference") {
			j.Documents = append(j.Documents, answeredInvoice(r))
		}
		for s := range response.All("Status") {
			code := s.Child("StatusReasonCode")
			j.Objections = append(j.Objections, edi.Objection{List: code.Attr("listID"), Code: code.Token(),
				Meaning: "status reason", Text: s.Child("StatusReason").Text(), Reported: s.Location()})
		}
		a.Judgements = append(a.Judgements, j)
	}
	if len(a.Judgements) == 0 {
		a.Findings = append(a.Findings, &edi.Error{Code: edi.AnswerSubjectMissing, Severity: edi.SeverityError, Location: a.Location,
			Text: "the ApplicationResponse has no DocumentResponse, so it does not identify the document that it refers to"})
	}
	return visit(a)
}

// answeredInvoice reads a DocumentReference, which in Peppol always names an invoice or a credit note.
func answeredInvoice(e edi.Element) edi.AnsweredReference {
	r := edi.AnsweredReference{Qualifier: "IV", Number: e.Child("ID").Token(), Document: true}
	if code := e.Child("DocumentTypeCode").Token(); msgtype.EffectOf(code) == msgtype.Debit || msgtype.EffectOf(code) == msgtype.Credit {
		r.Qualifier = code
	}
	date := e.Child("IssueDate").Token()
	if day, err := time.Parse(time.DateOnly, date[:min(len(date), len(time.DateOnly))]); err == nil { // a zone may follow
		r.Date = day.Format("20060102")
	}
	return r
}
