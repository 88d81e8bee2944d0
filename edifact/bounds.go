package edifact

import "github.com/edigw/edigw/edi"

// bounds finds the end of the interchange at ic.Offset and hashes it. body is the offset after UNB, and wrapped means
// that the header contains a line break.
func (r Reader) bounds(p *edi.Payload, ic *edi.Interchange, body int64, wrapped bool) error {
	f := bounds{Bounds: edi.Bounds{Payload: p, Delimiters: ic.Delimiters, Blank: &blanks, Look: &services, Undigested: r.Undigested}, body: body}
	f.Segment = f.tag
	err := f.FindWrapped(ic, body, r.Tolerance, edi.Wraps{Search: f.wrapped, Coded: coded, InHeader: wrapped})
	ic.TooManyMessages = f.messages > MaxMessages
	return err
}

// bounds is the state of a search for the end of an interchange.
type bounds struct {
	edi.Bounds
	body     int64 // offset after UNB
	messages int
}

// blanks marks the bytes allowed between segments. services marks the first bytes of the tags that can end an
// interchange or start another.
var blanks, services = func() (blank, service [256]bool) {
	for b := range 256 {
		blank[b] = edi.Blank(byte(b))
		service[b] = b == 'U' || b == 'I'
	}
	return blank, service
}()

// tag inspects the segment at offset at, whose first bytes are b. start is the end of the previous segment.
func (f *bounds) tag(b []byte, start, at int64) error {
	if start == f.body { // the search may start over
		f.messages = 0
	}
	if len(b) < 4 || edi.Alphanumeric(b[3]) && string(b[:3]) != "UNA" {
		return nil
	}
	switch string(b[:3]) {
	case "UNH":
		f.messages++
	case "UNZ", "UIZ":
		f.Last = true
	case "UNA", "UNB", "UIB":
		f.End, f.Found = start, true
	case "ISA":
		// ISA could also be a user segment. An X12 header is recognised by its separators at fixed positions.
		if len(b) > 17 && b[3] != f.Delimiters.Element && b[6] == b[3] && b[17] == b[3] {
			f.End, f.Found = start, true
		}
	case "UNO":
		f.messages++
		return f.object(at)
	}
	return nil
}

// object skips the binary object of the package whose UNO is at offset at (ISO 9735-8). The declared length (0810) is
// trusted only if UNP follows the object.
func (f *bounds) object(at int64) error {
	b, err := f.Payload.Slice(at, min(MaxHeader, f.Payload.Size()-at))
	if err != nil {
		return err
	}
	end := terminator(b, f.Delimiters)
	if end < 0 {
		return nil
	}
	uno := edi.NewBody(b[:end+1], at, 1, f.Delimiters, nil).Segment(0)
	n, ok := octets(uno.Get(4, 1))
	headers, _ := octets(uno.Get(4, 2))
	for range min(headers, 999) {
		next := terminator(b[end+1:], f.Delimiters)
		if next < 0 {
			return nil
		}
		end += next + 1
	}
	behind := at + int64(end) + 1 + n
	if !ok || behind > f.Payload.Size()-3 || behind < at {
		return nil // Scan reports the error
	}
	unp, err := f.Payload.Slice(behind, 3)
	if err == nil && string(unp) == "UNP" {
		f.Skip = behind
	}
	return err
}
