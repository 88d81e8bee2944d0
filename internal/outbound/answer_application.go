package outbound

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
)

// KindInvoiceResponse is the kind of a Peppol Invoice Response.
const KindInvoiceResponse = "ApplicationResponse"

// fromApplication reports whether a comes from the partner's application, which judges the content of documents that
// its translator has accepted.
func (a *Answer) fromApplication() bool {
	return a.Kind == "824" || a.Kind == "APERAK" || a.Kind == KindInvoiceResponse
}

// documentNumber holds the values by which an application response names a document. Only the number is always stated.
type documentNumber struct {
	class, number string
	side          msgtype.Effect // a debit or a credit
	date          string         // CCYYMMDD
}

// sideOfType returns whether a type code is that of a debit or a credit, or "" if it is neither.
func sideOfType(code string) msgtype.Effect {
	if effect := msgtype.EffectOf(code); effect == msgtype.Debit || effect == msgtype.Credit {
		return effect
	}
	return ""
}

// sideOf is sideOfType for a reference. The qualifier IV is used for credit notes too.
func sideOf(r edi.AnsweredReference) msgtype.Effect {
	switch {
	case r.Document:
		return sideOfType(r.Qualifier)
	case r.Qualifier == "CM", r.Qualifier == "CD":
		return msgtype.Credit
	}
	return ""
}

// numberQualifiers lists the codes that qualify the number of a document: X12 element 128, and EDIFACT 1153 and 1001.
// A response also cites the documents that precede its subject, so the later classes come first.
var numberQualifiers = []struct {
	class string
	types []string
	codes []string
}{
	{model.ClassInvoice, []string{"810", "880", "INVOIC"}, []string{"IV", "I5", "CM", "CD", "DL", "380", "381", "383", "384", "386", "389"}},
	{model.ClassDespatch, []string{"856", "DESADV"}, []string{"SI", "MA", "AAK", "DQ", "351"}},
	{model.ClassOrderResponse, []string{"855", "ORDRSP"}, []string{"POR", "231"}},
	{model.ClassOrder, []string{"850", "ORDERS"}, []string{"PO", "ON", "220"}},
}

// anyDocument are the qualifiers that name the answered document without its class.
var anyDocument = []string{"", "TN", "ZZ", "ACW", "AGO", "ACE", "DM"}

// maxNumbers bounds the documents that one judgement can name.
const maxNumbers = 1000

// originalInvoice qualifies the invoice that a credit note or a correction refers to.
const originalInvoice = "OI"

// numbersOf returns the numbers of the documents that j is about. ambiguous is set if j does not show which of them is
// its subject, and which it only cites.
func (a *Answer) numbersOf(j *edi.Judgement) (numbers []documentNumber, ambiguous bool) {
	class, list := referencesOf(j)
	// DOC and OTI03 name the subject. A reference of the same class beside them is, for example, the credited invoice.
	isSubject := func(d edi.AnsweredReference) bool {
		return d.Document || a.Kind == "824" && d == j.Documents[0]
	}
	for _, d := range prefer(list, isSubject) {
		n := documentNumber{class, cleanText(d.Number), sideOf(d), d.Date}
		repeats := func(o documentNumber) bool { return o == n || o.number == n.number && !d.Document }
		if len(numbers) < maxNumbers && !slices.ContainsFunc(numbers, repeats) {
			numbers = append(numbers, n)
		}
	}
	mixed := slices.ContainsFunc(list, func(d edi.AnsweredReference) bool { return d.Qualifier != list[0].Qualifier })
	return numbers, class != "" && mixed && len(numbers) > 1 && !slices.ContainsFunc(list, isSubject)
}

// referencesOf returns the references that can name the subject of j, and their class if it is stated.
func referencesOf(j *edi.Judgement) (class string, list []edi.AnsweredReference) {
	with := func(codes ...string) (list []edi.AnsweredReference) {
		for _, d := range j.Documents {
			listed := slices.Contains(codes, d.Qualifier) || sideOf(d) != "" && slices.Contains(codes, "IV")
			if listed && cleanText(d.Number) != "" {
				list = append(list, d)
			}
		}
		return list
	}
	previous := with(anyDocument...)
	for _, q := range numberQualifiers {
		if j.Type != nil && !slices.Contains(q.types, j.Type.Type) {
			continue
		}
		list := with(q.codes...)
		if list == nil && previous == nil && q.class == model.ClassInvoice {
			list = with(originalInvoice)
		}
		switch {
		case j.Type != nil && list == nil:
			return q.class, previous
		case list == nil:
		case j.Type == nil && previous != nil && q.class != model.ClassInvoice:
			return "", previous // an order that is cited beside the previous message may be only that message's reference
		default:
			return q.class, list
		}
	}
	return "", previous
}

// namesOnlyAReference reports whether a has one value that can be either a document number or a control reference.
func (a *Answer) namesOnlyAReference() bool {
	return a.Kind == "APERAK" && len(a.numbers) == 1 && a.numbers[0].class == "" && normalReference(a.numbers[0].number) == a.reference
}

// reduceApplication reduces one judgement of an application response. It reports whether that names anything.
func (a *Answer) reduceApplication(j *edi.Judgement, unreliable bool) bool {
	v := verdictOf(j, j.Acceptance, maxErrors)
	if j.Text != "" && v.Acceptance != edi.Accepted.String() {
		v.Errors = append(v.Errors, cleanText(j.Text))
	}
	v.Queried = strings.EqualFold(j.Action, "UQ") || a.Kind == "824" && strings.HasSuffix(j.Action, "H")
	for i := range j.Objections {
		a.codes = append(a.codes, j.Objections[i].Code)
	}
	ambiguous := false
	if j.Level != edi.LevelGroup {
		a.numbers, ambiguous = a.numbersOf(j)
	}
	// OTI01 may reject only an item or a batch within the transaction set.
	if part := a.Kind == "824" && !strings.HasPrefix(j.Action, "T") && !strings.HasPrefix(j.Action, "G"); part || unreliable || ambiguous {
		v = v.weakened()
	}
	if j.Group != nil {
		a.reference = j.Group.Reference
	} else if i := slices.IndexFunc(j.Documents, func(d edi.AnsweredReference) bool { return d.Qualifier == "ACW" || d.Qualifier == "ACE" }); i >= 0 {
		a.reference = j.Documents[i].Number // QUIRK: some partners give the interchange reference as a previous or related message
	}
	a.Verdicts, a.reference = []Verdict{v}, cleanText(normalReference(a.reference))
	return a.reference != "" || a.numbers != nil
}

// ApplyDuplicateCodes makes a rejection one for a duplicate if it has one of the partner's own codes for that, which are
// separated by commas or spaces.
func (a *Answer) ApplyDuplicateCodes(list string) {
	for code := range strings.FieldsSeq(strings.ReplaceAll(list, ",", " ")) {
		if slices.ContainsFunc(a.codes, func(c string) bool { return strings.EqualFold(c, code) }) && a.Verdicts[0].Cause != "" {
			a.Verdicts[0].Cause = CauseDuplicate
		}
	}
}

// matchEither returns the messages that a refers to by document number and by control reference. If the same value
// matches a different message in each way, a proves nothing about either.
func (a *Answer) matchEither(byNumber, byReference []Matched) []Matched {
	if byNumber == nil {
		return byReference
	}
	if !a.namesOnlyAReference() || byReference == nil || len(byNumber) == 1 && byNumber[0].ID == byReference[0].ID {
		return byNumber
	}
	byNumber = slices.DeleteFunc(byNumber, func(m Matched) bool { return m.ID == byReference[0].ID })
	for _, m := range byNumber {
		for i, v := range m.Answer.Verdicts {
			m.Answer.Verdicts[i] = v.weakened()
		}
	}
	return append(byNumber, byReference...)
}
