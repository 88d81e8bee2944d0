package compare

import (
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/notation"
)

// Interchange is one side of a comparison: the envelope and the segment values of each message. Use a Builder to
// create it.
type Interchange struct {
	Envelope *edi.Interchange
	Messages []Message // in the order of Envelope.Messages
	Fault    string    // why the interchange could not be parsed; otherwise empty
	Withheld int       // messages beyond the Limits, compared by digest only

	header *Segment // UNB or ISA as sent, nil if unknown
}

// Message is one EDIFACT message (UNH to UNT) or X12 transaction set (ST to SE).
type Message struct {
	Type      edi.MessageType
	Reference string // as returned by edi.Interchange.MessageReference
	Number    string // document number (BGM 1004, BIG02, BSN02), or empty
	SHA256    [32]byte
	Location  edi.Location
	Segments  []Segment // nil if Withheld or Same
	Withheld  bool      // the message exceeds the Limits, so only its digest is compared
	Same      bool      // the message is byte-identical on both sides

	header     notation.Header
	unnumbered [2][32]byte // see notation.Unnumbered; zero if unknown
}

// Segment is a tag with its non-empty values, in order. Trailing spaces are treated as padding and removed (ISO 9735-1
// §10.1, X12.6 §3.5.1.4).
type Segment struct {
	Tag      string
	Values   []Value
	Location edi.Location
}

// Value is one component, decoded. All indexes count from 1.
type Value struct {
	Element, Repetition, Component uint16
	Text                           string
}

// value gives the first repetition of a component, "" if it is empty.
func (s *Segment) value(element, component int) string {
	for i := range s.Values {
		v := &s.Values[i]
		if int(v.Element) > element {
			return ""
		}
		if int(v.Element) == element && v.Repetition == 1 && int(v.Component) == component {
			return v.Text
		}
	}
	return ""
}

// before orders positions as they stand in the text.
func (v *Value) before(w *Value) bool {
	if v.Element != w.Element {
		return v.Element < w.Element
	}
	if v.Repetition != w.Repetition {
		return v.Repetition < w.Repetition
	}
	return v.Component < w.Component
}

// Unreadable returns an Interchange that represents a payload that could not be parsed. Comparing it yields the class
// Unparseable. The fault parameter describes the parse error and is shown to the user.
func Unreadable(fault string) *Interchange {
	if fault == "" {
		fault = "no interchange was found"
	}
	return &Interchange{Fault: fault}
}
