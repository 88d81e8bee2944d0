package edi

// Skip discards segment n and everything after it, and resumes at the given payload offset, which may be beyond the
// current window. It is used to pass over the object of an EDIFACT package. n must be at least 1. Afterwards, Seen may
// include the classes of bytes in the skipped object.
func (l *Lexer) Skip(n int, to int64) {
	t := l.text
	_, first := l.Start(n)
	l.uncount(n-1, first)
	t.marks, l.Segments = t.marks[:first], l.Segments[:n]
	at := int(to - t.base)
	l.from, l.done = uint32(at), at
	l.first, l.scanned = uint32(first), first
	l.released, l.escaped, l.gap, l.step = false, 0, gapNone, firstStep
}

// Bytes returns a view of the window between two payload offsets.
func (l *Lexer) Bytes(from, to int64) []byte { return l.text.raw[from-l.text.base : to-l.text.base] }

// Left reports whether the window has unread bytes.
func (l *Lexer) Left() bool { return l.done < len(l.text.raw) }
