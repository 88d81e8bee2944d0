package x12

import (
	"bytes"

	"github.com/edigw/edigw/edi"
)

// Split locates the first interchange at or after offset from, skipping white space and a byte order mark. It reads ISA
// and sets the delimiters, the bounds and PayloadSHA256. The interchange ends with IEA. If IEA is missing, the
// interchange ends before the next header or at the end of the payload, and Scan reports the error. The next
// interchange starts at ic.Offset + ic.Length.
//
// The error is
//
//   - io.EOF, with a nil interchange, if only white space remains;
//   - an *edi.Error if the bytes are not an identifiable interchange: other data (see edi.Error.Stray), or an ISA
//     without delimiters, sender, recipient or control number. Offset, Length and PayloadSHA256 then describe the
//     skipped bytes;
//   - any other error if the payload cannot be read.
func (r Reader) Split(p *edi.Payload, from int64) (*edi.Interchange, error) {
	at, head, err := edi.Lead(p, from, MaxHeader)
	if err != nil {
		return nil, err
	}
	ic := &edi.Interchange{Syntax: "x12", Offset: at}
	body, fault := r.envelope(ic, head)
	if fault != nil && ic.Delimiters.Terminator == 0 { // the delimiters are unknown
		return ic, edi.SkipText(p, ic, fault, headers)
	}
	if err := r.bounds(p, ic, body, bytes.ContainsAny(head[:body-at], "\r\n")); err != nil {
		return nil, err
	}
	if fault != nil {
		return ic, fault
	}
	return ic, nil
}

// envelope parses ISA from head and returns the offset after it.
func (r Reader) envelope(ic *edi.Interchange, head []byte) (behind int64, fault *edi.Error) {
	refuse := func(code, tag, text string) *edi.Error {
		return &edi.Error{Code: code, Severity: edi.SeverityError, Text: text,
			Location: edi.Location{Offset: ic.Offset, Segment: 1, Tag: tag}}
	}
	switch {
	case leadsISA(head):
	case Leads(head):
		return ic.Offset, refuse("isa-missing", string(head[:2]), "the text starts with "+string(head[:2])+": the interchange header ISA is missing")
	default:
		return ic.Offset, refuse(edi.CodeText, "", "the text is not an interchange")
	}
	h, d, length, fault := r.anyISA(head[:min(len(head), MaxHeader)])
	if fault != nil {
		fault.Offset += ic.Offset
		return ic.Offset, fault
	}
	ic.Delimiters = d
	return ic.Offset + int64(length), h.fill(ic)
}

// headers matches an X12 or EDIFACT header at the start of a line or after a possible segment terminator.
var headers = edi.Headers{Names: "UNA, UNB or ISA", Behind: endsSegment, Starts: starts}

func endsSegment(b byte) bool { return !edi.Alphanumeric(b) && b != ' ' && b != '-' && b != '*' }

// starts reports whether b begins with an interchange header: an ISA with correctly placed separators, UNA or UNB.
func starts(b []byte) bool {
	if len(b) < isaHead {
		return false
	}
	switch string(b[:3]) {
	case "ISA":
		return delimits(b[3]) && b[6] == b[3] && b[17] == b[3]
	case "UNA":
		return string(b[9:12]) == "UNB" || edi.Blank(b[9])
	case "UNB":
		return b[3] == '+' && string(b[4:7]) == "UNO"
	}
	return false
}
