package x12

import (
	"strconv"
	"strings"

	"github.com/edigw/edigw/edi"
)

// Answers calls visit for each TA1, 997, 999 and 824 in a scanned interchange, in order. If the transaction set, group
// or interchange that contains the acknowledgement was rejected, the Answer has a finding that says so. An error from
// visit is returned unchanged; any other error means that the payload cannot be read. Only the acknowledgements are
// read, with the same memory bound as Scan.
func (r Reader) Answers(p *edi.Payload, ic *edi.Interchange, visit func(edi.Answer) error) error {
	refused := func(a *edi.Answer, by bool) {
		if by {
			a.Findings = append(a.Findings, &edi.Error{Code: edi.AnswerRefused, Severity: edi.SeverityError, Location: a.Location,
				Text: "the transaction set or envelope that contains the acknowledgement has errors"})
		}
	}
	if carriesTA1(ic) || ic.DroppedErrors > 0 { // the TA1 note may be among the dropped findings
		if err := r.headed(p, ic, func(s edi.Segment) error {
			a := ta1Answer(ic, s)
			refused(a, edi.Worst(ic.Errors) >= edi.SeverityError)
			return visit(*a)
		}); err != nil {
			return err
		}
	}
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
		refused(a, ic.Refused(i))
		return visit(*a)
	})
}

// answers reports whether transaction set type t is an acknowledgement or application advice.
func answers(t string) bool { return t == "997" || t == "999" || t == "824" }

// Answer interprets b, the body of transaction set i of ic, as a 997, 999 or 824 of any version. It returns nil for any
// other type. Content that cannot be interpreted is reported in the Answer's findings.
func Answer(ic *edi.Interchange, i int, b *edi.Body) *edi.Answer {
	t := ic.Messages[i].Type.Type
	if !answers(t) || b.Len() == 0 {
		return nil
	}
	r := answering{subject: &edi.AnsweredInterchange{Sender: ic.Recipient, Recipient: ic.Sender}, groupAt: -1}
	r.Answer = edi.Answer{Kind: t, Message: i, Location: b.Segment(0).Location(0, 0)}
	if g := ic.Messages[i].Group; g >= 0 {
		r.around = ic.Groups[g]
	}
	if t == "824" {
		r.application(b)
	} else {
		r.functional(b)
	}
	return &r.Answer
}

// answering is the parser state for one 997, 999 or 824.
type answering struct {
	edi.Answering
	subject *edi.AnsweredInterchange
	around  edi.Group          // the group that contains the acknowledgement
	group   *edi.AnsweredGroup // the group being acknowledged
	groupAt int                // its index in Answer.Judgements, or -1
	ended   bool               // AK9 was read
	open    bool               // AK2 was read, and no AK5 since
	types   map[edi.MessageType]*edi.MessageType
	place   edi.Location // position in the original set, from the last AK3 or TED
	loop    string
}

// object records an error, adding the description of its code.
func (r *answering) object(o edi.Objection) {
	o.Meaning = ErrorText(o.List, o.Code)
	r.Object(o)
}

// messageType returns the type for an ST01 and a version, which is split as in Scan. Equal types share one value.
func (r *answering) messageType(set, version string) *edi.MessageType {
	t := edi.MessageType{Type: set, Release: version}
	if len(version) > 6 {
		t.Release, t.AssociationCode = version[:6], version[6:]
	}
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

// position reads C030: element, component and repetition.
func (r *answering) position(s edi.Segment, e int, place edi.Location) edi.Location {
	at := func(c int) int {
		v := trim(s.Get(e, c))
		n := whole(v)
		if n < 0 && v != "" {
			r.Find(edi.SeverityWarning, edi.AnswerPositionInvalid, s.Location(e, c), "invalid element position %q in %s", brief(v), s.Tag())
		}
		return max(n, 0)
	}
	place.Element, place.Component, place.Repetition = at(1), at(2), at(3)
	return place
}

// whole parses an unsigned integer of up to nine digits. It returns -1 if s is not one.
func whole(s string) int {
	if !edi.Digits(s) || len(s) > 9 {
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
