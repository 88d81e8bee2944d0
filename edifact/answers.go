package edifact

import (
	"strconv"
	"strings"

	"github.com/edigw/edigw/edi"
)

// Answers calls visit for each CONTRL and APERAK in a scanned interchange, in order. If the message or interchange was
// rejected, the Answer has a finding that says so. An error from visit is returned unchanged; any other error means
// that the payload cannot be read. Only the CONTRL and APERAK messages are read, with the same memory bound as Scan.
func (r Reader) Answers(p *edi.Payload, ic *edi.Interchange, visit func(edi.Answer) error) error {
	any := false
	for i := range ic.Messages {
		any = any || answers(ic.Messages[i].Type.Type)
	}
	if !any {
		return nil
	}
	r.Check, r.Undigested = nil, true
	again := *ic
	return r.Scan(p, &again, func(i int, b *edi.Body) error {
		if i >= len(ic.Messages) {
			return nil
		}
		a := Answer(ic, i, b)
		if a == nil {
			return nil
		}
		if ic.Refused(i) {
			a.Findings = append(a.Findings, &edi.Error{Code: edi.AnswerRefused, Severity: edi.SeverityError, Location: a.Location,
				Text: "the message that contains the acknowledgement has errors"})
		}
		return visit(*a)
	})
}

// answers reports whether message type t is an acknowledgement or application advice.
func answers(t string) bool { return t == "CONTRL" || t == "APERAK" }

// Answer interprets b, the body of message i of ic, as a CONTRL (version 2, 3 or 4) or an APERAK. It returns nil for
// any other type. Content that cannot be interpreted is reported in the Answer's findings.
func Answer(ic *edi.Interchange, i int, b *edi.Body) *edi.Answer {
	t := ic.Messages[i].Type.Type
	if !answers(t) || b.Len() == 0 {
		return nil
	}
	r := answering{subject: &edi.AnsweredInterchange{Sender: ic.Recipient, Recipient: ic.Sender}}
	r.Answer = edi.Answer{Kind: t, Message: i, Location: b.Segment(0).Location(0, 0)}
	if g := ic.Messages[i].Group; g >= 0 {
		r.around = &ic.Groups[g]
	}
	if t == "CONTRL" {
		r.contrl(ic, b)
	} else {
		r.aperak(b)
	}
	return &r.Answer
}

// answering is the parser state for one CONTRL or APERAK.
type answering struct {
	edi.Answering
	subject *edi.AnsweredInterchange
	around  *edi.Group         // the group that contains the acknowledgement, or nil
	group   *edi.AnsweredGroup // the group being acknowledged
	types   map[edi.MessageType]*edi.MessageType
	place   edi.Location // position in the original message, from the last UCS
	coded   bool         // UCS had a code of its own
	inside  bool         // a UCS was read since the last UCM
	refers  reference    // the segment group of the next DTM or FTX
}

// object records a syntax error, adding the description of its 0085 code.
func (r *answering) object(o edi.Objection) {
	o.List, o.Meaning = "0085", ErrorText(o.Code)
	r.Object(o)
}

// intern returns a pointer that is shared by all equal message types.
func (r *answering) intern(t edi.MessageType) *edi.MessageType {
	known := r.types[t]
	if known == nil {
		if r.types == nil {
			r.types = make(map[edi.MessageType]*edi.MessageType)
		}
		known = &t
		r.types[t] = known
	}
	return known
}

// whole parses an unsigned integer of up to nine digits. It returns -1 if s is not one.
func whole(s string) int {
	if s = trim(s); !edi.Digits(s) || len(s) > 9 {
		return -1
	}
	n, err := strconv.Atoi(s)
	if err != nil {
		return -1
	}
	return n
}

// brief truncates a value for quoting in a finding.
func brief(s string) string { return strings.ToValidUTF8(s[:min(len(s), 20)], "") }
