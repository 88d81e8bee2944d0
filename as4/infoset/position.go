package infoset

import (
	"bytes"
	"encoding/binary"
	"math/bits"
)

// Position is a place in a document.
type Position struct {
	Offset int64 // bytes from the start of the input, in the input's encoding
	Line   int   // counted from 1
	Column int   // in characters, counted from 1
}

// Position returns the position of the most recent start tag. It requires Limits.Positions.
func (r *Reader) Position() Position { return r.tag }

// Here returns the position of the first byte that has not been consumed.
func (r *Reader) Here() Position {
	passed := r.window[min(r.counted, r.from):r.from]
	r.counted = r.from
	switch r.unit {
	case 0:
		r.at.Offset += int64(len(passed))
	case 1:
		r.at.Offset += int64(countCharacters(passed))
	default:
		r.at.Offset += 2 * int64(countCharacters(passed))
		for _, b := range passed {
			if b >= 0xF0 { // a surrogate pair
				r.at.Offset += 2
			}
		}
	}
	if lines := bytes.Count(passed, []byte{'\n'}); lines > 0 {
		r.at.Line, r.at.Column = r.at.Line+lines, 1
		passed = passed[bytes.LastIndexByte(passed, '\n')+1:]
	}
	r.at.Column += countCharacters(passed)
	return r.at
}

// countCharacters counts the bytes of UTF-8 text that are not continuation bytes, so the text may be cut anywhere.
func countCharacters(text []byte) int {
	n := len(text)
	for ; len(text) >= 8; text = text[8:] {
		w := binary.LittleEndian.Uint64(text)
		n -= bits.OnesCount64(w &^ (w << 1) & 0x8080808080808080)
	}
	for _, b := range text {
		if b&0xC0 == 0x80 {
			n--
		}
	}
	return n
}
