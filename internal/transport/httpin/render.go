package httpin

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
)

// Limits that keep every receipt under one megabyte.
const (
	maxItemBytes = 768 << 10 // of interchanges
	maxErrors    = 50        // of errors
)

// Render returns the response for a receipt. It is deterministic, with no timestamp or random value, so the same
// receipt always gives the same bytes. The receipt_id field is a hash of the rest of the body.
func Render(r *gateway.Receipt) (gateway.Rendered, error) {
	told := r.Answer.Told()
	rendered := gateway.Rendered{Status: told.HTTP, ContentType: receiptJSON}
	var head any
	said := receiptSummary{
		Partner:       r.Partner,
		MessageID:     r.MessageID,
		Outcome:       r.Outcome(),
		PayloadSHA256: hex.EncodeToString(r.SHA256[:]),
	}
	if r.AlertID != uuid.Nil {
		said.AlertID = r.AlertID.String()
	}
	if told.Problem == "" {
		head = said
	} else {
		rendered.ContentType = problemJSON
		p, err := problemOf(r, told)
		if err != nil {
			return rendered, err
		}
		p.receiptSummary = said
		head = p
	}
	object, err := encode(head)
	if err != nil {
		return rendered, err
	}
	rest := append(object[1:len(object)-1], interchanges(r.Items)...)
	id := receiptID(rest)
	rendered.Body = make([]byte, 0, len(rest)+64)
	rendered.Body = append(rendered.Body, `{"receipt_id":"`...)
	rendered.Body = append(rendered.Body, id.String()...)
	rendered.Body = append(rendered.Body, `",`...)
	rendered.Body = append(rendered.Body, rest...)
	rendered.Body = append(rendered.Body, "}\n"...)
	return rendered, nil
}

// receiptSummary holds the top-level fields of a receipt.
type receiptSummary struct {
	Partner       string `json:"partner"`
	MessageID     string `json:"message_id"`
	Outcome       string `json:"outcome"`
	PayloadSHA256 string `json:"payload_sha256"`
	AlertID       string `json:"alert_id,omitempty"`
}

// problemReceipt is a receipt that is also a problem (RFC 9457 §3.2).
type problemReceipt struct {
	details
	Errors        []problemError `json:"errors,omitempty"`
	ErrorsOmitted int            `json:"errors_omitted,omitempty"`
	receiptSummary
}

// problemError is one finding with its interchange.
type problemError struct {
	Interchange string `json:"interchange,omitempty"` // its message_id
	gateway.Finding
}

// interchanges returns the stored items, byte for byte, as the last member of an object.
func interchanges(items []gateway.Item) []byte {
	var b bytes.Buffer
	b.WriteString(`,"interchanges":[`)
	for i, it := range items {
		if b.Len()+len(it.JSON) > maxItemBytes && i > 0 {
			b.WriteString(`],"interchanges_omitted":`)
			b.WriteString(strconv.Itoa(len(items) - i))
			return b.Bytes()
		}
		if i > 0 {
			b.WriteByte(',')
		}
		b.Write(it.JSON)
	}
	b.WriteByte(']')
	return b.Bytes()
}

// receiptID derives a version 8 UUID (RFC 9562 §5.8) from 122 bits of a digest.
func receiptID(rest []byte) uuid.UUID {
	sum := sha256.Sum256(rest)
	id := uuid.UUID(sum[:16])
	id[6] = id[6]&0x0f | 0x80
	id[8] = id[8]&0x3f | 0x80
	return id
}

// problemOf builds the problem for a negative receipt. The detail describes the first rejected interchange, and the
// error list covers all of them.
func problemOf(r *gateway.Receipt, told gateway.Told) (*problemReceipt, error) {
	p := &problemReceipt{details: details{Type: ProblemBase + told.Problem, Title: told.Title, Status: told.HTTP}}
	what, remedy := "", advice[told.Problem]
	for i, it := range r.Items {
		if it.Answer.Told().Problem == "" {
			continue
		}
		var ic gateway.InterchangeReceipt
		if err := json.Unmarshal(it.JSON, &ic); err != nil {
			return nil, fmt.Errorf("read the receipt of interchange %d: %w", i+1, err)
		}
		listed := len(p.Errors)
		for _, f := range ic.Findings {
			if f.Severity != edi.SeverityError.String() {
				continue
			}
			if len(p.Errors) == maxErrors {
				p.ErrorsOmitted++
				continue
			}
			p.Errors = append(p.Errors, problemError{ic.MessageID, f})
		}
		if what == "" && it.Answer == r.Answer {
			what = ic.Detail
			if isXML(&ic) || isContainer(&ic) {
				remedy = cmp.Or(xmlAdvice[told.Problem], remedy)
			}
			if len(p.Errors) > listed {
				what = join(what, withLocation(p.Errors[listed].Finding, ic.Detail, len(ic.Documents) > 1))
			}
			if what == "" {
				what = told.Title
			}
			if len(r.Items) > 1 {
				what = fmt.Sprintf("Interchange %d of %d: %s", i+1, len(r.Items), what)
			}
		}
	}
	if what == "" {
		what = told.Title
	}
	p.Detail = join(what, remedy)
	if len(p.Errors) > 0 && (p.Errors[0].Code == edi.CodeFormat || p.Errors[0].Code == edi.CodeUnreadable) {
		p.Detail = sentence(what) // the finding names its own remedy
	}
	if r.Outcome() == gateway.ToldPartly.Told().Word {
		p.Title = "The payload was only partly accepted"
		p.Detail = join(strings.Replace(p.Detail, nothingProcessed, "That interchange was not processed.", 1), gateway.PartialNotice)
	}
	if len(r.Items) > 1 {
		p.Detail = join(p.Detail, "See the interchanges field for the outcome of each interchange")
	}
	if r.AlertID != uuid.Nil {
		p.Detail = join(p.Detail, "Support reference: "+r.AlertID.String())
	}
	return p, nil
}

// isXML reports whether ic describes an XML document. One that cannot be read has no syntax, but only findings about
// XML have a line number.
func isXML(ic *gateway.InterchangeReceipt) bool {
	return ic.Syntax == edi.SyntaxXML ||
		slices.ContainsFunc(ic.Findings, func(f gateway.Finding) bool { return f.Location != nil && f.Location.Line > 0 })
}

// withLocation formats a finding with its location, such as "segment 12 LIN, element 3, component 1, at byte 841", and names
// the message if there are several. It does not repeat the text in said.
func withLocation(f gateway.Finding, said string, several bool) string {
	text := f.Message
	if strings.Contains(said, text) {
		text = ""
	}
	l := f.Location
	if l == nil {
		return capital(text)
	}
	var at []string
	if several && f.MessageIndex > 0 {
		at = append(at, fmt.Sprintf("message %d (%s)", f.MessageIndex, f.MessageReference))
	}
	if l.Segment > 0 || l.Tag != "" {
		at = append(at, strings.TrimSpace(fmt.Sprintf("segment %d %s", l.Segment, l.Tag)))
	}
	if l.Element > 0 {
		at = append(at, fmt.Sprintf("element %d", l.Element))
	}
	if l.Component > 0 {
		at = append(at, fmt.Sprintf("component %d", l.Component))
	}
	at = append(at, fmt.Sprintf("at byte %d", l.Offset))
	place := strings.Join(at, ", ")
	if l.Line > 0 {
		place = l.InXML()
	}
	if text == "" {
		return capital(place)
	}
	return capital(strings.TrimRight(text, ".")) + " (" + place + ")"
}

// join concatenates sentences.
func join(sentences ...string) string {
	var all []string
	for _, s := range sentences {
		if s = sentence(s); s != "" {
			all = append(all, s)
		}
	}
	return strings.Join(all, " ")
}

// acknowledge sends the receipt. A duplicate gets the stored bytes.
func acknowledge(w http.ResponseWriter, r *gateway.Receipt) (status int, lost error) {
	answer := r.Rendered
	header := w.Header()
	if r.Repeat {
		header.Set("Idempotent-Replayed", "true")
		if answer.Status == http.StatusCreated {
			answer.Status = http.StatusOK // nothing was created this time
		}
	}
	if r.Verdict != "" {
		header.Set("Edigw-Verdict", strings.ToLower(strings.ReplaceAll(string(r.Verdict), " ", "-")))
	}
	if r.Delivery != uuid.Nil {
		header.Set("Edigw-Delivery", r.Delivery.String())
	}
	return answer.Status, send(w, answer)
}

// isContainer reports whether an item is a PDF or an email that yielded no document.
func isContainer(ic *gateway.InterchangeReceipt) bool {
	return slices.ContainsFunc(ic.Findings, func(f gateway.Finding) bool {
		return f.Refuses() && (strings.HasPrefix(f.Code, "pdf-") || strings.HasPrefix(f.Code, "email-"))
	})
}
