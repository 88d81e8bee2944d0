package x12

import (
	"github.com/edigw/edigw/edi"
)

// interchangeAcceptance maps TA104 (I17) to results.
var interchangeAcceptance = map[string]edi.Acceptance{"A": edi.Accepted, "E": edi.AcceptedWithErrors, "R": edi.Rejected}

// ta1Answer reads a TA1: ISA13, ISA09 and ISA10 of the original interchange, the result and the note code. A TA1 covers
// only the envelope; a 997 or 999 acknowledges the content.
func ta1Answer(ic *edi.Interchange, s edi.Segment) *edi.Answer {
	var a edi.Answering
	a.Answer = edi.Answer{Kind: "TA1", Message: -1, Location: s.Location(0, 0)}
	j := edi.Judgement{Level: edi.LevelInterchange, Action: trim(s.Get(4, 1)), Interchange: &edi.AnsweredInterchange{
		ControlReference: controlNumber(trim(s.Get(1, 1))), Sender: ic.Recipient, Recipient: ic.Sender,
		Date: date(trim(s.Get(2, 1))), Time: trim(s.Get(3, 1))}}
	known := false
	switch j.Acceptance, known = interchangeAcceptance[j.Action]; {
	case j.Action == "":
		a.Find(edi.SeverityError, edi.AnswerVerdictMissing, s.Location(4, 1), "TA1 has no acknowledgement code (TA104)")
	case !known:
		a.Find(edi.SeverityError, edi.AnswerVerdictUnknown, s.Location(4, 1), "unknown acknowledgement code %q (TA104): expected A, E or R", brief(j.Action))
	}
	if j.Interchange.ControlReference == "" {
		a.Find(edi.SeverityError, edi.AnswerSubjectMissing, s.Location(1, 1), "TA1 has no control number (TA101), so the acknowledged interchange cannot be identified")
	}
	a.Judge(j, a.Answer.Location)
	note := trim(s.Get(5, 1))
	if note != "" && note != "000" {
		a.Object(edi.Objection{List: "I18", Code: note, Meaning: ErrorText("I18", note), Reported: s.Location(5, 1)})
	}
	switch {
	case j.Acceptance == edi.Accepted && note != "" && note != "000":
		a.Find(edi.SeverityWarning, edi.AnswerContradicts, s.Location(5, 1), "TA1 accepts the interchange (TA104 = A), but reports an error (TA105 = %s)", brief(note))
	case note == "000" && (j.Acceptance == edi.Rejected || j.Acceptance == edi.AcceptedWithErrors):
		a.Find(edi.SeverityWarning, edi.AnswerContradicts, s.Location(5, 1), "TA1 indicates an error (TA104 = %s), but its note code indicates none (TA105 = 000)", j.Action)
	}
	return &a.Answer
}

// headed calls visit for each TA1 between ISA and the first group.
func (r Reader) headed(p *edi.Payload, ic *edi.Interchange, visit func(edi.Segment) error) error {
	c, _ := r.charset()
	lex := edi.NewLexer(ic.Delimiters, c.Decode)
	w := edi.NewWindow(p, ic.Offset, ic.Offset+ic.Length, r.chunk)
	if r.Unwraps(ic) {
		raw, err := p.Slice(ic.Offset, min(ic.Length, r.messageLimit()))
		if err != nil {
			return err
		}
		if flat, breaks := edi.Unwrap(raw, ic.Offset, ic.Delimiters); breaks != nil {
			lex.Unwrapped(breaks)
			w = edi.NewWindow(edi.Bytes(flat), 0, int64(len(flat)), 0)
		}
	}
	if err := w.Slide(0); err != nil {
		return err
	}
	lex.Window(w.Raw, w.At)
	number, next := int32(0), 0
	look := func() (grouped bool, err error) {
		for ; next < len(lex.Segments); next++ {
			s := &lex.Segments[next]
			number++
			s.Number = number
			switch s.Tag() {
			case "TA1":
				if err := visit(*s); err != nil {
					return true, err
				}
			case "GS", "ST", "IEA":
				return true, nil
			}
		}
		return false, nil
	}
	for {
		left := lex.Lex(headBlock)
		if done, err := look(); done || err != nil {
			return err
		}
		if size, _ := lex.Held(next); int64(size) > r.messageLimit() { // Scan has rejected the interchange
			return nil
		}
		switch {
		case left:
		case w.More():
			by := lex.Drop(next)
			next = 0
			if err := w.Slide(by); err != nil {
				return err
			}
			lex.Window(w.Raw, w.At)
		default:
			lex.End()
			_, err := look()
			return err
		}
	}
}

// headBlock is the number of bytes that headed tokenises at a time. It is small because TA1 segments come first.
const headBlock = 4 << 10
