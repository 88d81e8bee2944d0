package edifact

import "github.com/edigw/edigw/edi"

// The search reads chunks that grow from the first size to the second.
const firstChunk, wrapsChunk = 4 << 10, 64 << 10

// coded reports whether an element holds codes, identifiers or amounts that identify or value
// a document, so that a line break in it cannot be data.
func coded(tag []byte, element int) bool {
	switch string(tag) {
	case "BGM":
		return element > 1
	case "NAD":
		return element <= 2
	case "DTM", "MOA", "QTY", "PRI", "PCD", "CUX", "CNT":
		return true
	}
	return len(tag) >= 3 && string(tag[:2]) == "UN"
}

// wrapped finds the end of an interchange, ignoring all line breaks from offset body on.
func (f *bounds) wrapped(body int64) error {
	f.messages = 0
	d, p := f.Delimiters, f.Payload
	last, released := false, false
	var tag []byte // the first bytes of the segment
	start := body  // offset of the segment, including leading white space
	for at, size := body, int64(firstChunk); at < p.Size() && !f.Found; size = min(2*size, wrapsChunk) {
		b, err := p.Slice(at, min(size, p.Size()-at))
		if err != nil {
			return err
		}
		for i, c := range b {
			switch {
			case c == '\r' || c == '\n':
				continue
			case released:
				released = false
			case c == d.Release && c != 0:
				released = true
			case c == d.Terminator:
				here := at + int64(i) + 1
				if last || len(tag) == 3 && (string(tag) == "UNZ" || string(tag) == "UIZ") {
					f.End, f.Found = here, true
				}
				tag, start, last = tag[:0], here, false
			}
			if f.Found {
				break
			}
			if c == d.Terminator && len(tag) == 0 || len(tag) == 0 && edi.Blank(c) || len(tag) == 4 {
				continue
			}
			if tag = append(tag, c); len(tag) < 4 {
				continue
			}
			switch string(tag[:3]) {
			case "UNZ", "UIZ":
				last = !edi.Alphanumeric(c)
			case "UNH":
				f.messages++
			case "UNA":
				f.End, f.Found = start, true
			case "UNB", "UIB":
				if !edi.Alphanumeric(c) {
					f.End, f.Found = start, true
				}
			}
			if f.Found {
				break
			}
		}
		at += int64(len(b))
	}
	return nil
}
