package edi

// Pieces iterates over the values of a segment as they were sent, without copying them. It includes empty values but
// not the tag:
//
//	for p := s.Pieces(); p.Next(); {
//		use(p.Element, p.Raw())
//	}
type Pieces struct {
	Element, Repetition, Component int // position of the current value, from 1

	s        *Segment
	marks    []uint32
	next     int
	from, to uint32
}

// Pieces returns an iterator positioned before the first element.
func (s *Segment) Pieces() Pieces {
	p := Pieces{s: s, marks: s.delimiters()}
	for p.next < len(p.marks) && p.marks[p.next]&markKind != kindElement {
		p.next++
	}
	return p
}

// Next advances to the next value and reports whether there is one.
func (p *Pieces) Next() bool {
	if p.next == len(p.marks) {
		return false
	}
	m := p.marks[p.next]
	switch m & markKind {
	case kindElement:
		p.Element, p.Repetition, p.Component = p.Element+1, 1, 1
	case kindRepetition:
		p.Repetition, p.Component = p.Repetition+1, 1
	case kindComponent:
		p.Component++
	}
	p.from, p.to = m>>markShift+1, p.s.to
	if p.next++; p.next < len(p.marks) {
		p.to = p.marks[p.next] >> markShift
	}
	return true
}

// Raw returns the value without unescaping or decoding it. The caller must not retain or modify it.
func (p *Pieces) Raw() []byte { return p.s.text.raw[p.from:p.to:p.to] }

// Text returns the value unescaped and decoded to UTF-8.
func (p *Pieces) Text() string {
	if p.from >= p.to {
		return ""
	}
	return p.s.value(p.from, p.to)
}

// Location returns the location of the value.
func (p *Pieces) Location() Location {
	return Location{Offset: p.s.text.at(p.from), Segment: int(p.s.Number), Tag: p.s.shortTag(),
		Element: p.Element, Component: p.Component, Repetition: p.Repetition}
}

// Constants for decoding the result of Marks.
const (
	MarkElement    = kindElement
	MarkRepetition = kindRepetition
	MarkComponent  = kindComponent
	MarkShift      = markShift
	MarkKind       = markKind
)

// Marks exposes the delimiters of the segment to performance-critical code for which Pieces is too slow. Each mark is a
// delimiter's offset in window, shifted left by MarkShift and combined with its kind. A value extends from one mark to
// the next, and the last value extends to the returned end offset. The caller must not retain or modify the slices.
func (s *Segment) Marks() (window []byte, marks []uint32, end uint32) {
	if s.text == nil {
		return nil, nil, 0
	}
	return s.text.raw, s.text.marks[s.first : s.first+s.marks], s.to
}
