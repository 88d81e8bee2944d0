package edifact

import "github.com/edigw/edigw/edi"

// layout returns the Layout for a message of type t, or for the envelope if t is nil.
func (r Reader) layout(ic *edi.Interchange, t *edi.MessageType) edi.Layout {
	if r.SplitSimpleElements {
		return nil
	}
	// 1004 became the first component of C106 in D.96B.
	old := t != nil && t.Release >= "8" && t.Release <= "96A"
	mapped := t != nil && (t.Type == "INVOIC" || t.Type == "DESADV")
	switch unrepeated := mapped && ic.Delimiters.Repetition != 0; {
	case old && unrepeated:
		return func(tag []byte) edi.Shape { return shapeOf(tag, true, true) }
	case old:
		return func(tag []byte) edi.Shape { return shapeOf(tag, true, false) }
	case unrepeated:
		return func(tag []byte) edi.Shape { return shapeOf(tag, false, true) }
	}
	return func(tag []byte) edi.Shape { return shapeOf(tag, false, false) }
}

// shapeOf lists the simple elements that hold identifiers or names. Coded elements are left out, because a component
// after a code is a qualifier and never part of the code. In INVOIC and DESADV only the composite of COM may repeat.
func shapeOf(tag []byte, simpleNumber, unrepeated bool) edi.Shape {
	s := edi.Shape{Qualified: true, Unrepeated: unrepeated}
	switch string(tag) {
	case "UNB":
		s.Simple = 1<<5 | 1<<7 | 1<<10
	case "UNG":
		s.Simple = 1 << 5
	case "UNH", "UCI", "UCF", "UCM", "LIN", "SEL":
		s.Simple = 1 << 1
	case "UNT", "UNE", "UNZ", "TDT":
		s.Simple = 1 << 2
	case "BGM":
		if simpleNumber {
			s.Simple = 1 << 2
		}
	case "CPS":
		s.Simple = 1<<1 | 1<<2
	case "NAD":
		s.Simple = 1<<6 | 1<<8
	case "TAX":
		s.Simple = 1 << 7
	case "COM":
		s.Unrepeated = false
	}
	return s
}
