package edi

import (
	"bytes"
	"slices"
)

// Wrap classifies the line breaks inside the segments of an interchange.
type Wrap uint8

// The classes of line breaks.
const (
	// NotWrapped means that no segment contains a line break, or that the line breaks belong to multi-line text values.
	NotWrapped Wrap = iota
	// Wrapped means that the line breaks were inserted in transit. Removing them restores the text.
	Wrapped
	// WrappedUnevenly means that the line breaks were inserted in transit, but spaces may have been lost with them, so
	// the text cannot be restored.
	WrappedUnevenly
)

// Unwraps reports whether line breaks are removed from ic before it is read.
func (t Tolerance) Unwraps(ic *Interchange) bool { return t.LineWraps || ic.Wrap != NotWrapped }

// Flatten returns the first n bytes of b that are neither CR nor LF. The result aliases b
// unless a line break had to be removed.
func Flatten(b []byte, n int) []byte {
	if head := b[:min(len(b), n)]; bytes.IndexByte(head, '\n') < 0 && bytes.IndexByte(head, '\r') < 0 {
		return head
	}
	flat := make([]byte, 0, min(len(b), n))
	for len(b) > 0 && len(flat) < n {
		next := b[:min(len(b), n-len(flat))]
		b = b[len(next):]
		for line := range bytes.SplitSeq(next, []byte{'\n'}) {
			for piece := range bytes.SplitSeq(line, []byte{'\r'}) {
				flat = append(flat, piece...)
			}
		}
	}
	return flat
}

// Unflatten returns the index in b of byte k of Flatten(b), or len(b) if there is none.
func Unflatten(b []byte, k int) int {
	for i, c := range b {
		if lineEnd(c) {
			continue
		}
		if k == 0 {
			return i
		}
		k--
	}
	return len(b)
}

func lineEnd(c byte) bool { return c == '\r' || c == '\n' }

// Wrappable reports whether line breaks can be removed from text that uses these delimiters, which is the case unless
// CR or LF is one of them.
func (d Delimiters) Wrappable() bool {
	return !slices.ContainsFunc([]byte{d.Component, d.Element, d.Release, d.Repetition, d.Terminator}, lineEnd)
}

// minWidth is the narrowest column that is taken for wrapping inside free text.
const minWidth = 16

// recordLengths are the usual line lengths of mainframes, mail and editors. A single break
// in free text is attributed to wrapping only at one of them.
var recordLengths = []int{64, 70, 72, 75, 76, 78, 79, 80, 100, 120, 128, 132, 160, 200, 250, 254, 255, 256, 500, 512, 998, 1000, 1024, 2048, 4096}

// classifyWraps classifies the line breaks between payload offsets from and to. coded
// reports whether an element holds codes, identifiers or amounts, where a line break cannot
// be data. The result depends on those bytes alone, so that a stored interchange is read
// the same way later.
func classifyWraps(p *Payload, from, to int64, d Delimiters, coded func(tag []byte, element int) bool) (Wrap, error) {
	var (
		inBytes, inChars  lineWidths
		inCode, inText    bool
		first, period     int64 // of the breaks inside segments: the first offset, and the GCD of the distances
		tag               []byte
		element           int
		inside, released  bool
		pending, wasBreak bool // the last line ended inside a segment; the last byte was CR or LF
		pendingAt         int64
	)
	for at := from; at < to; {
		b, err := p.Slice(at, min(boundsChunk, to-at))
		if err != nil {
			return NotWrapped, err
		}
		for i, c := range b {
			if lineEnd(c) {
				if !wasBreak {
					pending, pendingAt = inside, at+int64(i)
				}
				wasBreak = true
				continue
			}
			if wasBreak {
				inBytes.endLine(pending)
				inChars.endLine(pending)
			}
			if pending {
				if inBytes.breaks == 1 {
					first = pendingAt
				}
				period = gcd(period, pendingAt-first)
				isCode := element == 0 || coded(tag, element)
				inCode, inText = inCode || isCode, inText || !isCode
			}
			pending, wasBreak = false, false
			if inBytes.line++; c&0xC0 != 0x80 {
				inChars.line++
			}
			switch {
			case released:
				released = false
			case c == d.Release && c != 0:
				released, inside = true, true
			case c == d.Terminator:
				tag, element, inside = tag[:0], 0, false
			case c == d.Element:
				element, inside = element+1, true
			case inside || !Blank(c):
				if inside = true; element == 0 && len(tag) < 4 {
					tag = append(tag, c)
				}
			}
		}
		at += int64(len(b))
	}
	inBytes.endLine(false)
	inChars.endLine(false)
	switch {
	case inBytes.breaks == 0:
		return NotWrapped, nil
	case !inText, inBytes.fixed(inCode), inChars.fixed(inCode):
		return Wrapped, nil
	}
	for k := int64(1); k <= 16; k++ { // breaks that fell between segments hide a shorter period
		if period%k != 0 {
			continue
		}
		if ok, err := periodic(p, from, to, first, period/k); ok || err != nil {
			return Wrapped, err
		}
	}
	if inCode || inBytes.trimmed() {
		return WrappedUnevenly, nil
	}
	return NotWrapped, nil
}

// lineWidths gathers the widths of the lines of one interchange.
type lineWidths struct {
	line, lines int // the width of the current line, and the number of lines before it
	longest     int
	atLongest   int // lines of that width
	breaks      int // lines that end inside a segment
	partial     int // the width of the first line if it is one of them; the interchange may start mid-line
	width       int // the greatest width among the others
	full, short int // how many of the others have that width, and how many less
}

func (w *lineWidths) endLine(inside bool) {
	switch {
	case !inside:
	case w.lines == 0:
		w.partial = w.line
	case w.line > w.width:
		w.width, w.short, w.full = w.line, w.short+w.full, 1
	case w.line == w.width:
		w.full++
	default:
		w.short++
	}
	if inside {
		w.breaks++
	}
	if w.line > w.longest {
		w.longest, w.atLongest = w.line, 0
	}
	if w.line == w.longest {
		w.atLongest++
	}
	w.line, w.lines = 0, w.lines+1
}

// fixed reports whether every line that ends inside a segment ends at the same column, and no
// line is longer. A narrow column counts only if a break is known not to be data.
func (w *lineWidths) fixed(certain bool) bool {
	if w.breaks == 1 {
		uniform := w.atLongest >= max(2, w.lines-2) // all lines but the first and the last
		return max(w.width, w.partial) == w.longest && (uniform || slices.Contains(recordLengths, w.longest))
	}
	return w.short == 0 && w.width == w.longest && (certain || w.width >= minWidth)
}

// trimmed reports whether the text looks wrapped at a fixed column with trailing spaces removed.
func (w *lineWidths) trimmed() bool {
	return w.full >= 3 && w.full > w.short && w.width == w.longest && w.width >= minWidth
}

// periodic reports whether a line break occurs every period bytes throughout the range. That
// is the result of wrapping a text without regard to the line breaks it already had.
func periodic(p *Payload, from, to, first, period int64) (bool, error) {
	if period < minWidth {
		return false, nil
	}
	n := 0
	for at := first - (first-from-1)/period*period; at < to; at += period {
		b, err := p.Slice(at, 1)
		if err != nil || !lineEnd(b[0]) {
			return false, err
		}
		n++
	}
	// Any two breaks have a period, so they count only if the first line has that length too.
	return n >= 3 || n == 2 && (first-from)%period >= period-2, nil
}

func gcd(a, b int64) int64 {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

// watch sets Broken if a line break in the chunk b is inside a segment.
func (f *Bounds) watch(b []byte) {
	// inside reports whether b[:k] ends inside a segment.
	inside := func(k int) bool {
		for k > 0 && f.Blank[b[k-1]] {
			k--
		}
		if k == 0 {
			return f.midSegment
		}
		return b[k-1] != f.Delimiters.Terminator || f.released(b[:k-1])
	}
	for _, c := range [...]byte{'\n', '\r'} {
		for k := 0; ; {
			j := bytes.IndexByte(b[k:], c)
			if j < 0 {
				break
			}
			if k += j; inside(k) {
				f.Broken = true
				return
			}
			k += max(1, f.blanks(b[k:]))
		}
	}
	f.midSegment = inside(len(b))
}

// Wraps describes a syntax to Bounds.FindWrapped.
type Wraps struct {
	// Search sets End and Found, ignoring all line breaks at or after the given payload offset.
	Search func(body int64) error
	// Coded reports whether an element holds codes, identifiers or amounts rather than free text.
	Coded func(tag []byte, element int) bool
	// InHeader means that the interchange header itself contains a line break.
	InHeader bool
}

// FindWrapped is like Find, but also handles text that is wrapped across lines, and sets ic.Wrap. If no segment
// contains a line break, it needs only a single pass, as Find does.
func (f *Bounds) FindWrapped(ic *Interchange, body int64, t Tolerance, w Wraps) error {
	if !f.Delimiters.Wrappable() || t.KeepLineBreaks && !t.LineWraps {
		return f.Find(ic, body)
	}
	start := *f
	if !w.InHeader {
		f.watching = true
		if err := f.Find(ic, body); err != nil || !f.Broken {
			return err
		}
		*f = start
	}
	if err := w.Search(body); err != nil {
		return err
	}
	if err := f.Settle(ic); err != nil {
		return err
	}
	var err error
	if ic.Wrap, err = classifyWraps(f.Payload, ic.Offset, f.End, f.Delimiters, w.Coded); err != nil || t.Unwraps(ic) {
		return err
	}
	*f = start
	return f.Find(ic, body)
}
