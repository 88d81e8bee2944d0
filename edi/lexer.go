package edi

import "slices"

// Class is a set of flags for the kinds of bytes that the lexer has seen. The flags indicate whether the characters
// need to be validated.
type Class uint8

// The classes. Delimiters set no flag.
const (
	ClassHigh    Class = 1 << 3 // ≥ 0x80
	ClassControl Class = 1 << 4 // < 0x20 or 0x7F, except CR and LF
	ClassLower   Class = 1 << 5 // printable but outside ISO 9735 level A, such as a–z, @ and #
)

const (
	classMark  = 1 << 7
	classFlags = uint8(ClassHigh | ClassControl | ClassLower)
	blockSize  = 32 << 10
)

// Lexer splits text into segments by recording the offsets of its delimiters. It copies no values, and its inner loop
// is table-driven with no data-dependent branches.
//
// Text is supplied in windows of less than 512 MiB. Call Window, then Lex until it returns false. Then call End, or
// call Drop and Window to continue with more text.
type Lexer struct {
	Segments []Segment // the complete segments, in order
	Seen     Class     // classes of the bytes read since the caller last cleared this field
	Empties  int       // number of empty segments, which are not in Segments
	Stray    int64     // offset of the first empty segment
	Gaps     int       // number of times that segments are separated by more than a single line break
	Gap      int64     // offset after the first such gap
	Indexed  int64     // bytes examined, including those examined twice

	class    [256]uint8
	blank    [256]bool // between segments, unless it is a delimiter
	short    bool      // tags are those of X12
	text     *text
	stops    []uint32
	done     int    // bytes of the window whose marks were written
	step     int    // what Lex reads at most, 0 all: little after data was passed over
	scanned  int    // marks already looked at
	from     uint32 // start of the segment being read
	first    uint32 // and its first mark
	released bool
	escaped  uint32 // window offset + 1 of a byte released from the block before, 0 none
	gap      gap    // blanks before from

	mayHideMarks bool // a delimiter may occur as the second byte of a character
}

// NewLexer returns a lexer for text with delimiters d. The decode function converts values to UTF-8; it may be nil if
// the text is already UTF-8.
func NewLexer(d Delimiters, decode func([]byte) string) *Lexer {
	l := new(Lexer)
	l.Reset(d, decode)
	return l
}

// Reset prepares l for another text, reusing its memory. It invalidates all earlier segments.
func (l *Lexer) Reset(d Delimiters, decode func([]byte) string) {
	t := l.text
	if t == nil {
		t = new(text)
	}
	*t = text{marks: t.marks[:0], release: d.Release, decode: decode}
	*l = Lexer{Segments: l.Segments[:0], stops: l.stops, text: t, class: classes, blank: blank}
	mark := func(b byte, kind uint8) {
		if b != 0 {
			l.class[b], l.blank[b] = classMark|kind, false
			l.mayHideMarks = l.mayHideMarks || decode != nil && mayBeSecondByte(b)
		}
	}
	mark(d.Component, kindComponent)
	mark(d.Repetition, kindRepetition)
	mark(d.Element, kindElement)
	mark(d.Release, kindRelease)
	mark(d.Terminator, kindTerminator)
}

// Unwrapped tells l that line breaks were removed from the text. The base passed to Window is then an offset in the
// unwrapped text.
func (l *Lexer) Unwrapped(b *Breaks) { l.text.breaks = b }

// Allocated returns the number of bytes that l retains for reuse.
func (l *Lexer) Allocated() int {
	const segment = 32 // bytes of a Segment
	return cap(l.Segments)*segment + cap(l.stops)*4 + cap(l.text.marks)*4
}

// classes are those of a text without delimiters.
var classes = func() (class [256]uint8) {
	for b := range 256 {
		switch {
		case b >= 0x80:
			class[b] = uint8(ClassHigh)
		case b == '\r' || b == '\n':
		case b < 0x20 || b == 0x7F:
			class[b] = uint8(ClassControl)
		case !LevelA(byte(b)):
			class[b] = uint8(ClassLower)
		}
	}
	return class
}()

// LevelA reports whether b is in character set level A of ISO 9735, annex A.
func LevelA(b byte) bool {
	switch {
	case b >= 'A' && b <= 'Z', b >= '0' && b <= '9':
		return true
	}
	switch b {
	case ' ', '.', ',', '-', '(', ')', '/', '=', '!', '"', '%', '&', '*', ';', '<', '>', '\'', '+', ':', '?':
		return true
	}
	return false
}

// Window sets the bytes to read, which start at payload offset base. After Drop, raw must start with the bytes that
// were kept.
func (l *Lexer) Window(raw []byte, base int64) {
	l.text.raw, l.text.base = raw, base
}

// Held returns the number of bytes and delimiters read since the start of segment n. Segment n may be incomplete.
func (l *Lexer) Held(n int) (size, marks int) {
	from, first := l.Start(n)
	return l.done - from, len(l.text.marks) - first
}

// Offset returns the payload offset of segment n.
func (l *Lexer) Offset(n int) int64 {
	from, _ := l.Start(n)
	return l.text.at(uint32(from))
}

// Start returns the window offset of segment n and the index of its first delimiter. Segment n may be incomplete.
func (l *Lexer) Start(n int) (from, first int) {
	if n < len(l.Segments) {
		return int(l.Segments[n].from), int(l.Segments[n].first)
	}
	return int(l.from), int(l.first)
}

// Lex reads up to n more bytes, appends the segments that end in them, and reports whether bytes remain in the window.
// It reads fewer bytes after a call to Opaque or Skip, because more binary data is likely to follow.
func (l *Lexer) Lex(n int) bool {
	if l.step > 0 {
		n = min(n, l.step)
		l.step = min(2*l.step, blockSize)
	}
	for n > 0 && l.done < len(l.text.raw) {
		size := min(n, blockSize, len(l.text.raw)-l.done)
		l.index(l.text.raw[l.done : l.done+size])
		l.cut()
		n -= size
	}
	for int(l.from) < l.done && l.blank[l.text.raw[l.from]] {
		l.gap = l.gap.and(l.text.raw[l.from])
		l.from++
	}
	return l.done < len(l.text.raw)
}

// index appends the marks of one block.
func (l *Lexer) index(block []byte) {
	t := l.text
	n := len(t.marks)
	fresh := n
	if need := n + len(block) + 8; cap(t.marks) < need {
		grown := make([]uint32, n, grown(need, cap(t.marks), maxMarks+blockSize+8))
		copy(grown, t.marks)
		t.marks = grown
	}
	marks := t.marks[:cap(t.marks)]
	class := &l.class
	// A delimiter's class is added as it is: its high bit moves the offset by
	// classMark>>markShift, which at makes up for.
	at := uint32(l.done)<<markShift - classMark
	var seen uint8
	i := 0
	for ; i+8 <= len(block); i += 8 {
		b := (*[8]byte)(block[i:])
		m := (*[8]uint32)(marks[n:])
		c0, c1, c2, c3 := class[b[0]], class[b[1]], class[b[2]], class[b[3]]
		c4, c5, c6, c7 := class[b[4]], class[b[5]], class[b[6]], class[b[7]]
		seen |= c0 | c1 | c2 | c3 | c4 | c5 | c6 | c7
		m[0] = at + uint32(c0)
		k := uint(c0 >> 7)
		m[k] = at + 1<<markShift + uint32(c1)
		k += uint(c1 >> 7)
		m[k] = at + 2<<markShift + uint32(c2)
		k += uint(c2 >> 7)
		m[k] = at + 3<<markShift + uint32(c3)
		k += uint(c3 >> 7)
		m[k] = at + 4<<markShift + uint32(c4)
		k += uint(c4 >> 7)
		m[k] = at + 5<<markShift + uint32(c5)
		k += uint(c5 >> 7)
		m[k] = at + 6<<markShift + uint32(c6)
		k += uint(c6 >> 7)
		m[k] = at + 7<<markShift + uint32(c7)
		n += int(k + uint(c7>>7))
		at += 8 << markShift
	}
	for ; i < len(block); i++ {
		c := class[block[i]]
		seen |= c
		marks[n] = at + uint32(c)
		n += int(c >> 7)
		at += 1 << markShift
	}
	l.Seen |= Class(seen & classFlags)
	t.marks = marks[:n]
	afterHigh := Class(seen)&ClassHigh != 0 || l.done > 0 && t.raw[l.done-1] >= 0x80
	if l.mayHideMarks && afterHigh {
		kept := slices.DeleteFunc(t.marks[fresh:], func(m uint32) bool { return t.endsCharacter(t.raw, int(m>>markShift)) })
		t.marks = t.marks[:fresh+len(kept)]
	}
	l.done += len(block)
	l.Indexed += int64(len(block))
}

// mayBeSecondByte reports whether an ASCII byte can end a character of Shift JIS, GBK, Big5 or Korean code page 949.
func mayBeSecondByte(b byte) bool { return b >= 0x40 && b < 0x7F }

// endsCharacter reports whether the ASCII byte b[i] is only the end of a multibyte character, and so no delimiter.
func (t *text) endsCharacter(b []byte, i int) bool {
	from := i
	for from > 0 && b[from-1] >= 0x80 {
		from--
	}
	if from == i || t.decode == nil || !mayBeSecondByte(b[i]) {
		return false
	}
	decoded := t.decode(b[from : i+1])
	return decoded[len(decoded)-1] != b[i]
}

// cut goes through the new marks and ends segments. Only terminators and
// releases are looked at; their places are gathered first, without a branch.
func (l *Lexer) cut() {
	t := l.text
	fresh := t.marks[l.scanned:]
	n := l.gather(fresh)
	if l.escaped > 0 {
		if len(fresh) > 0 && fresh[0]>>markShift == l.escaped-1 {
			n = l.strike(fresh, l.stops[:n], 0)
		}
		if int(l.escaped) <= l.done {
			l.escaped = 0
		}
	}
	stops := l.stops[:n]
	at := len(l.Segments)
	segments := l.room(n)
	raw, base := t.raw, uint32(l.scanned)
	from, first, released := l.from, l.first, l.released
	for k := 0; k < len(stops); k++ {
		i := stops[k]
		m := fresh[i]
		to := m >> markShift
		if m&markKind == kindRelease {
			released = true
			if l.release(fresh, i) && k+1 < len(stops) && stops[k+1] == i+1 {
				k++
			}
			continue
		}
		if from < to && l.blank[raw[from]] || l.gap != gapNone {
			if l.gap == gapNone && raw[from] == '\n' && from+1 < to && !l.blank[raw[from+1]] {
				from++ // a line a segment, as most write
			} else {
				from = l.skip(from, to)
			}
		}
		last := base + i
		if from == to {
			if l.Empties++; l.Empties == 1 {
				l.Stray = t.at(to)
			}
		} else {
			s := &segments[at]
			at++
			if s.text != t {
				s.text = t
			}
			s.from, s.to, s.first, s.marks, s.Number, s.released, s.open = from, to, first, last-first, 0, released, false
			if released {
				s.marks = compact(t.marks[first:last])
			}
			tagEnd := to
			if s.marks > 0 {
				tagEnd = t.marks[first] >> markShift
			}
			if l.short {
				s.user = shortTag(raw[from:tagEnd])
			} else {
				s.user = tagEnd == from+3 && userTag(raw[from:tagEnd])
			}
		}
		from, first, released = to+1, last+1, false
	}
	l.from, l.first, l.released, l.Segments = from, first, released, segments[:at]
	l.scanned = len(t.marks)
}

// skip gives the first byte from from on that is no blank, and notes blanks that
// are more than the end of a line.
func (l *Lexer) skip(from, to uint32) uint32 {
	g, raw := l.gap, l.text.raw
	for from < to && l.blank[raw[from]] {
		g = g.and(raw[from])
		from++
	}
	if g == gapOdd {
		if l.Gaps++; l.Gaps == 1 {
			l.Gap = l.text.at(from)
		}
	}
	l.gap = gapNone
	return from
}

// gap is what stands between two segments: nothing, one line end, or more.
type gap uint8

const (
	gapNone gap = iota
	gapReturn
	gapLine
	gapOdd
)

// and is g with b behind it.
func (g gap) and(b byte) gap {
	switch {
	case g == gapNone && b == '\r':
		return gapReturn
	case g <= gapReturn && b == '\n':
		return gapLine
	}
	return gapOdd
}

// gather fills stops with the indexes of terminators and releases.
func (l *Lexer) gather(fresh []uint32) int {
	if cap(l.stops) < len(fresh)+1 {
		l.stops = make([]uint32, len(fresh)+len(fresh)/4+1)
	}
	stops := l.stops[:cap(l.stops)]
	n := 0
	for i, m := range fresh {
		stops[n] = uint32(i)
		n += int((m&3 - 1) >> 31) // kindTerminator and kindRelease have the low bits 00
	}
	return n
}

// room makes room for n further segments, and gives all there is.
func (l *Lexer) room(n int) []Segment {
	if need := len(l.Segments) + n; cap(l.Segments) < need {
		grown := make([]Segment, len(l.Segments), grown(need, cap(l.Segments), segmentRoom+blockSize))
		copy(grown, l.Segments)
		l.Segments = grown
	}
	return l.Segments[:cap(l.Segments)]
}

// grown returns the next capacity of a buffer that the message limits keep below limit. It doubles, but skips the last
// steps, because each would hold two of the largest buffers at once and leave one as garbage.
func grown(need, capacity, limit int) int {
	if 2*capacity > limit/3 {
		return max(need, limit)
	}
	return max(need, 2*capacity)
}

// release strikes mark i, a release character, and the mark that it releases,
// and reports whether there was one.
func (l *Lexer) release(fresh []uint32, i uint32) (struck bool) {
	off := fresh[i] >> markShift
	if int(i)+1 < len(fresh) && fresh[i+1]>>markShift == off+1 {
		fresh[i+1] |= kindStruck
		struck = true
	} else if int(off)+1 == l.done {
		l.escaped = off + 2
	}
	fresh[i] |= kindStruck
	return struck
}

// kindStruck is a mark that counts no more: a release, or what it released.
const kindStruck = markKind

// strike takes mark i out and gives the number of stops that are left.
func (l *Lexer) strike(fresh, stops []uint32, i uint32) int {
	fresh[i] |= kindStruck
	if len(stops) > 0 && stops[0] == i {
		return copy(stops, stops[1:])
	}
	return len(stops)
}

// compact closes the gaps of struck marks.
func compact(marks []uint32) uint32 {
	n := 0
	for _, m := range marks {
		if m&markKind != kindStruck {
			marks[n] = m
			n++
		}
	}
	return uint32(n)
}

// blank are the bytes that may stand between segments.
// QUIRK: blanks, tabs and NUL behind a terminator carry no data.
var blank = [256]bool{'\r': true, '\n': true, ' ': true, '\t': true, 0: true}

// Blank reports whether b is allowed before and between segments.
func Blank(b byte) bool { return blank[b] }

// End marks the end of the text. If the last segment has no terminator, End appends it without trailing blanks, and the
// open result is true. The dangling result is true if the text ends with a release character.
func (l *Lexer) End() (open, dangling bool) {
	t := l.text
	to := uint32(len(t.raw))
	dangling = l.escaped > 0
	for to > l.from && l.blank[t.raw[to-1]] {
		to--
	}
	for l.from < to && l.blank[t.raw[l.from]] {
		l.from++
	}
	if l.from == to {
		return false, dangling
	}
	for len(t.marks) > int(l.first) && t.marks[len(t.marks)-1]>>markShift >= to {
		t.marks = t.marks[:len(t.marks)-1]
	}
	marks := uint32(len(t.marks)) - l.first
	if l.released {
		marks = compact(t.marks[l.first:])
	}
	l.Segments = append(l.Segments, Segment{
		text: t, from: l.from, to: to, first: l.first, marks: marks, released: l.released, open: true,
	})
	l.from, l.first = to, uint32(len(t.marks))
	return true, dangling
}

// Drop discards the first n segments and returns the number of bytes that this frees at the start of the window. The
// next Window must start that many bytes later.
func (l *Lexer) Drop(n int) int {
	t := l.text
	f, m := l.Start(n)
	by, first := uint32(f), uint32(m)
	l.Segments = l.Segments[:copy(l.Segments, l.Segments[n:])]
	t.marks = t.marks[:copy(t.marks, t.marks[first:])]
	for i := range t.marks {
		t.marks[i] -= by << markShift
	}
	for i := range l.Segments {
		s := &l.Segments[i]
		s.from, s.to, s.first = s.from-by, s.to-by, s.first-first
	}
	l.from, l.first, l.done, l.scanned = l.from-by, l.first-first, l.done-int(by), l.scanned-int(first)
	if l.escaped > 0 {
		l.escaped -= by
	}
	t.raw, t.base = t.raw[by:], t.base+int64(by)
	return int(by)
}

// Span returns the number of bytes and delimiters in segments n to m-1.
func (l *Lexer) Span(n, m int) (size, marks int) {
	from, first := l.Start(n)
	s := l.Segments[m-1]
	return int(s.to) - from + 1, int(s.first+s.marks) - first
}
