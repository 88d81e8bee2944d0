package edi

import "bytes"

// Layout reports which separator characters in a segment with the given tag should be treated as ordinary data. Senders
// often leave a component or repetition separator unescaped inside a value, and X12 has no escape character at all. If
// the standard does not allow the element to have components or repetitions, splitting at the separator would truncate
// the value, so Segment.Get returns the whole value.
//
// A Layout affects only Get and GetRep. Digests, validation and locations see the segment
// as it was sent.
type Layout func(tag []byte) Shape

// Shape is the Layout of one segment. The zero value splits at every separator.
type Shape struct {
	// Simple has bit e set if element e has neither components nor repetitions.
	Simple uint64
	// Unrepeated means that no element of the segment repeats.
	Unrepeated bool
	// Qualified means that senders write simple elements in the style of composites
	// ("4711::9", "4711:"). Such an element is split as usual.
	Qualified bool
}

// SetLayout applies layout to all segments of the lexer, including those already read,
// until the next SetLayout or Reset. A nil layout splits at every separator.
func (l *Lexer) SetLayout(layout Layout) { l.text.layout = layout }

// Joined reports whether the segment contains a separator that its Layout treats as data, in which case Get may return
// a longer value than Values yields for the same position.
func (s *Segment) Joined() bool {
	if s.text == nil || s.text.layout == nil {
		return false
	}
	shape := s.text.layout(s.RawTag())
	if shape.Simple == 0 && !shape.Unrepeated {
		return false
	}
	e := uint(0)
	for _, m := range s.delimiters() {
		switch kind := m & markKind; {
		case kind == kindElement:
			e++
		case shape.Simple>>e&1 != 0, kind == kindRepetition && shape.Unrepeated:
			return true
		}
	}
	return false
}

// findValue is find under the segment's Layout.
func (s Segment) findValue(e, r, c int) (from, to uint32, ok bool) {
	if e < 1 || !s.Joined() {
		return s.find(e, r, c)
	}
	from, _, ok = s.find(e, 1, 1)
	if !ok {
		return 0, 0, false
	}
	to = from + uint32(len(s.RawElement(e)))
	var inner []uint32 // the element's own separators
	for _, m := range s.delimiters() {
		if at := m >> markShift; at >= from && at < to {
			inner = append(inner, m)
		}
	}
	shape := s.text.layout(s.RawTag())
	if shape.Simple>>uint(e)&1 != 0 && !(shape.Qualified && s.text.hasEmptyComponent(inner, to)) {
		return from, to, r == 1 && c == 1
	}
	if !shape.Unrepeated {
		return s.find(e, r, c)
	}
	for _, m := range inner {
		if m&markKind != kindComponent {
			continue
		}
		if c == 1 {
			return from, m >> markShift, r == 1
		}
		from, c = m>>markShift+1, c-1
	}
	return from, to, r == 1 && c == 1
}

// hasEmptyComponent reports whether a component separator among marks is followed by an
// empty or blank value. The last value ends at end.
func (t *text) hasEmptyComponent(marks []uint32, end uint32) bool {
	for i, m := range marks {
		to := end
		if i+1 < len(marks) {
			to = marks[i+1] >> markShift
		}
		if m&markKind == kindComponent && len(bytes.TrimLeft(t.raw[m>>markShift+1:to], " ")) == 0 {
			return true
		}
	}
	return false
}
