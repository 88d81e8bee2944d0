package edi

import "slices"

// Breaks records the line breaks removed from a text, so that locations can be mapped back to the payload.
type Breaks struct {
	Count  int  // number of line breaks inside segments
	Uneven bool // the line breaks are at varying columns, so spaces before them may have been lost

	from    int64   // payload offset of the text
	at      []int64 // offsets in what is left, ascending
	removed []int64 // bytes taken out up to there
}

// Origin returns the payload offset of byte off of the unwrapped text.
func (b *Breaks) Origin(off int64) int64 {
	i, found := slices.BinarySearch(b.at, off)
	if found {
		i++
	}
	if i == 0 {
		return b.from + off
	}
	return b.from + off + b.removed[i-1]
}

// Unwrap removes CR and LF from raw, which starts at the given payload offset. If CR or LF is one of the delimiters in
// d, Unwrap returns raw unchanged and a nil *Breaks.
func Unwrap(raw []byte, from int64, d Delimiters) ([]byte, *Breaks) {
	if !d.Wrappable() {
		return raw, nil
	}
	flat, b := make([]byte, 0, len(raw)), &Breaks{from: from}
	released, inside := false, false
	line, chars := 0, 0    // of the line being read: bytes, and those that begin a character
	width, columns := 0, 0 // of the lines that end inside a segment
	first, firstColumns := 0, 0
	odd, oddColumns := false, false
	for i := 0; i < len(raw); i++ {
		c := raw[i]
		if c != '\r' && c != '\n' {
			flat = append(flat, c)
			if line++; c&0xC0 != 0x80 {
				chars++
			}
			switch {
			case released:
				released, inside = false, true
			case c == d.Release && c != 0:
				released, inside = true, true
			case c == d.Terminator:
				inside = false
			default:
				inside = inside || !Blank(c)
			}
			continue
		}
		n := 1
		for i+n < len(raw) && (raw[i+n] == '\r' || raw[i+n] == '\n') {
			n++
		}
		if inside {
			switch b.Count++; b.Count {
			case 1: // the text may begin in the middle of a line
				first, firstColumns = line, chars
			case 2:
				width, columns = line, chars
				odd, oddColumns = first > width, firstColumns > columns
			default:
				odd, oddColumns = odd || line != width, oddColumns || chars != columns
			}
		}
		line, chars = 0, 0
		total := int64(n)
		if k := len(b.removed); k > 0 {
			total += b.removed[k-1]
		}
		b.at, b.removed = append(b.at, int64(len(flat))), append(b.removed, total)
		i += n - 1
	}
	b.Uneven = odd && oddColumns
	return flat, b
}
