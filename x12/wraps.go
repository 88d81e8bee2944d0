package x12

import "github.com/edigw/edigw/edi"

// anyISA reads the ISA at the start of b, which may be wrapped across lines. length includes such
// line breaks.
func (r Reader) anyISA(b []byte) (h isa, d edi.Delimiters, length int, fault *edi.Error) {
	h, d, fault = r.readISA(b)
	if fault == nil && !cutBeforeTerminator(b[h.length-1:]) && !lineEnd(d.Element) || r.KeepLineBreaks && !r.LineWraps {
		return h, d, h.length, fault
	}
	if flat := edi.Flatten(b, len(b)); len(flat) > 3 && delimits(flat[3]) {
		if h, d, flatFault := r.readISA(flat); flatFault == nil {
			for e := 1; e < len(h.at); e++ {
				h.at[e] = edi.Unflatten(b, h.at[e])
			}
			return h, d, edi.Unflatten(b, h.length-1) + 1, nil
		}
	}
	return h, d, h.length, fault
}

func lineEnd(c byte) bool { return c == '\r' || c == '\n' }

// coded reports whether an element holds codes, identifiers or amounts that identify or value
// a document, so that a line break in it cannot be data.
func coded(tag []byte, element int) bool {
	switch string(tag) {
	case "ISA", "GS", "ST", "SE", "GE", "IEA", "BSN", "TDS", "CTT", "CUR", "DTM", "HL", "SN1":
		return true
	case "BIG":
		return element <= 2
	case "N1":
		return element != 2
	case "IT1":
		return element <= 5
	}
	return false
}

// cutBeforeTerminator reports whether a line wrap separates ISA16 from the real terminator. b starts at the apparent
// terminator, which in that case is a line break followed by a byte that cannot start a segment.
func cutBeforeTerminator(b []byte) bool {
	n := 0
	for n < len(b) && (b[n] == '\r' || b[n] == '\n') {
		n++
	}
	return n > 0 && n < len(b) && !edi.Alphanumeric(b[n]) && !edi.Blank(b[n])
}

// The search reads chunks that grow from the first size to the second.
const firstChunk, wrapsChunk = 4 << 10, 64 << 10

// wrapped finds the end of an interchange, ignoring all line breaks from offset body on.
func (f *bounds) wrapped(body int64) error {
	f.sets = 0
	d, p := f.Delimiters, f.Payload
	var head []byte // the first bytes of the segment
	start := body   // offset of the segment, including leading white space
	for at, size := body, int64(firstChunk); at < p.Size() && !f.Found; size = min(2*size, wrapsChunk) {
		b, err := p.Slice(at, min(size, p.Size()-at))
		if err != nil {
			return err
		}
		for i := 0; i < len(b) && !f.Found; i++ {
			switch c := b[i]; {
			case c == '\r' || c == '\n', len(head) == 0 && edi.Blank(c):
			case c == d.Terminator:
				here := at + int64(i) + 1
				if len(head) >= 3 && string(head[:3]) == "IEA" && (len(head) == 3 || head[3] == d.Element) {
					f.End, f.Found = here, true
				}
				if len(head) >= 3 && string(head[:2]) == "ST" && head[2] == d.Element {
					f.sets++
				}
				head, start = head[:0], here
			case len(head) < isaHead:
				if head = append(head, c); len(head) == isaHead && starts(head) {
					f.End, f.Found = start, true
				}
			}
		}
		at += int64(len(b))
	}
	return nil
}

// isaHead is the number of bytes needed to recognise an ISA segment.
const isaHead = 18
