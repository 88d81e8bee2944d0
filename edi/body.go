package edi

// Body holds the segments of one message, from UNH or ST to UNT or SE. It is a view of the raw bytes: values are
// copied, unescaped and decoded on access. A Body passed to a visitor is valid only until the visitor returns.
type Body struct {
	Segments []Segment
	XML      *XML // set instead of Segments for a message in an XML syntax

	// UTF8 is set if the message is evidently UTF-8, although the interchange declares a single-byte character set. Get
	// and the digests still follow the declaration; see Segment.AsUTF8.
	UTF8 bool
	// Charset is set if the transport has declared the character set of the message. Get and the digests ignore it, because
	// another delivery of the same bytes may declare none; see Recode.
	Charset *Charset
}

// Recode returns a copy of s, a segment of b, that reads its values as b.UTF8 or b.Charset says. It returns nil if s
// already reads that way.
func (b *Body) Recode(s *Segment) *Segment {
	if !b.UTF8 && b.Charset == nil {
		return nil
	}
	recoded := s.AsUTF8()
	if recoded != nil && !b.UTF8 {
		recoded.text.decode = b.Charset.Decode
	}
	return recoded
}

// Len returns the number of segments, including header and trailer.
func (b *Body) Len() int { return len(b.Segments) }

// Start returns the location of the first segment, or of the root element.
func (b *Body) Start() Location {
	if b.XML != nil {
		return b.XML.Root.Location()
	}
	if len(b.Segments) == 0 {
		return Location{}
	}
	return b.Segments[0].Location(0, 0)
}

// Segment returns segment i, counting from 0.
func (b *Body) Segment(i int) Segment { return b.Segments[i] }

// NewBody parses raw, a sequence of segments that starts at payload offset base, and numbers the segments
// consecutively, starting at the given number. The decode function converts unescaped bytes to UTF-8; it may be nil if
// the text is already UTF-8.
func NewBody(raw []byte, base int64, number int, d Delimiters, decode func([]byte) string) *Body {
	l := NewLexer(d, decode)
	l.Window(raw, base)
	for l.Lex(len(raw)) {
	}
	l.End()
	for i := range l.Segments {
		l.Segments[i].Number = int32(number + i)
	}
	return &Body{Segments: l.Segments}
}

// Object returns the binary object of an EDIFACT package (UNO to UNP), or nil for a message. The caller must not retain
// or modify it.
func (b *Body) Object() []byte {
	n := len(b.Segments)
	if n < 2 || !b.Segments[0].Is(Package) {
		return nil
	}
	before, unp := b.Segments[n-2], b.Segments[n-1]
	return before.text.raw[before.to+1 : unp.from]
}

// Raw returns the text from the first segment through the last terminator. The caller must not retain or modify it.
func (b *Body) Raw() []byte {
	if len(b.Segments) == 0 {
		return nil
	}
	a, z := b.Segments[0], b.Segments[len(b.Segments)-1]
	end := z.to
	if !z.open {
		end++
	}
	return a.text.raw[a.from:end]
}
