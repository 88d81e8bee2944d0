package x12

import "github.com/edigw/edigw/edi"

// bounds finds the end of the interchange at ic.Offset and hashes it. body is the offset after ISA.
func (r Reader) bounds(p *edi.Payload, ic *edi.Interchange, body int64, wrapped bool) error {
	f := bounds{Bounds: edi.Bounds{Payload: p, Delimiters: ic.Delimiters, Look: &services, Undigested: r.Undigested}, body: body}
	for b := range 256 {
		f.blank[b] = edi.Blank(byte(b)) && byte(b) != ic.Delimiters.Terminator && byte(b) != ic.Delimiters.Element
	}
	f.Blank, f.Segment = &f.blank, f.tag
	if p.Size()-body > MaxMessages*int64(len("ST*~")) { // a smaller payload cannot exceed MaxMessages
		f.Look = &servicesAndSets
	}
	err := f.FindWrapped(ic, body, r.Tolerance, edi.Wraps{Search: f.wrapped, Coded: coded, InHeader: wrapped})
	ic.TooManyMessages = f.sets > MaxMessages
	return err
}

// bounds is the state of a search for the end of an interchange.
type bounds struct {
	edi.Bounds
	blank [256]bool // bytes allowed between segments
	body  int64     // offset after ISA
	sets  int
}

// services marks the first bytes of the tags that can end an interchange, start another or introduce binary data.
// servicesAndSets also covers ST.
var services, servicesAndSets = func() (service, sets [256]bool) {
	for b := range 256 {
		service[b] = b == 'I' || b == 'B' || b == 'U'
		sets[b] = service[b] || b == 'S'
	}
	return service, sets
}()

// tag inspects the segment at offset at, whose first bytes are b. start is the end of the previous segment.
func (f *bounds) tag(b []byte, start, at int64) error {
	if start == f.body { // the search may start over
		f.sets = 0
	}
	if len(b) < 3 {
		return nil
	}
	if b[0] == 'S' && b[1] == 'T' && b[2] == f.Delimiters.Element {
		f.sets++
	}
	switch string(b[:3]) {
	case "IEA":
		f.Last = len(b) == 3 || b[3] == f.Delimiters.Element || b[3] == f.Delimiters.Terminator
	case "ISA", "UNA", "UNB":
		if starts(b) {
			f.End, f.Found = start, true
		}
	case "BIN", "BDS":
		head, err := f.Payload.Slice(at, min(binaryHead, f.Payload.Size()-at))
		if err != nil {
			return err
		}
		_, behind, ok := binary(head, at, f.Delimiters, f.Payload.Size())
		if !ok {
			return nil
		}
		end, err := f.Payload.Slice(behind, 1)
		if err == nil && end[0] == f.Delimiters.Terminator {
			f.Skip = behind
		}
		return err
	}
	return nil
}
