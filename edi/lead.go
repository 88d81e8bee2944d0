package edi

import (
	"bytes"
	"fmt"
	"io"
	"slices"
)

// byteOrderMark is U+FEFF in UTF-8.
var byteOrderMark = []byte{0xEF, 0xBB, 0xBF}

// maxLead bounds how far back a byte order mark is looked for.
const maxLead = 64

// SkipLead removes leading byte order marks, white space and NUL bytes, which desktop tools and spoolers add.
func SkipLead(b []byte) []byte {
	for len(b) > 0 {
		switch {
		case Blank(b[0]):
			b = b[1:]
		case bytes.HasPrefix(b, byteOrderMark):
			b = b[len(byteOrderMark):]
		default:
			return b
		}
	}
	return b
}

// Lead starts at the given payload offset and skips the bytes that SkipLead would remove. It returns the offset of the
// next byte and the data that starts there. The last argument is the minimum number of bytes to return, unless the
// payload ends first. Lead returns io.EOF if nothing remains.
func Lead(p *Payload, from int64, enough int) (at int64, head []byte, err error) {
	for at = from; at < p.Size(); {
		head, err = p.Slice(at, min(int64(2*enough), p.Size()-at))
		if err != nil {
			return 0, nil, err
		}
		rest := SkipLead(head)
		at += int64(len(head) - len(rest))
		if len(rest) >= enough || at+int64(len(rest)) >= p.Size() && len(rest) > 0 {
			return at, rest, nil
		}
	}
	return 0, nil, io.EOF
}

// Codes of findings about bytes that belong to no interchange.
const (
	CodeText       = "text-before-interchange" // ordinary text, such as mail headers
	CodeEndMark    = "end-of-file-mark"        // Ctrl-Z only
	CodeFormat     = "unsupported-format"      // another file format, named in Error.Value
	CodeUnreadable = "unreadable-data"         // bytes that could hold an interchange
)

// endMark is Ctrl-Z.
// QUIRK: DOS wrote it behind the last line of a text, and some programs still do;
// copying such files into one leaves it between interchanges.
const endMark = 0x1A

// Headers tells SkipText how a reader recognises the start of an interchange.
type Headers struct {
	Names  string                 // header names to use in the text of findings
	Behind func(b byte) bool      // reports whether a header may follow b
	Starts func(text []byte) bool // reports whether text starts with a header of any syntax
}

const (
	longestHead = 128     // bytes that suffice to recognise a header, even in UTF-16
	maxIgnored  = 1 << 20 // bytes other than padding that may be ignored between two interchanges
)

// separator reports whether b can be an element separator.
func separator(b byte) bool { return b == '\t' || b < 0x80 && !Alphanumeric(b) && !Blank(b) }

// startsTag reports whether c is the first letter of UNA, UNB or ISA.
func startsTag(c byte) bool { return c == 'U' || c == 'I' }

// startsInterchange reports whether b starts with a header of either syntax, possibly wrapped.
// The test is strict enough to be applied at any position in a text.
func startsInterchange(b []byte) bool {
	if len(b) < 2 || !startsTag(b[0]) || b[1] != 'N' && b[1] != 'S' && !lineEnd(b[1]) {
		return false
	}
	if b = Flatten(b[:min(len(b), longestHead)], 24); len(b) < 18 || !separator(b[3]) {
		return false
	}
	switch d := b[3]; string(b[:3]) {
	case "ISA":
		return b[6] == d && (b[17] == d || b[4] == '0' && bytes.Count(b, []byte{d}) >= 5)
	case "UNB":
		return string(b[4:7]) == "UNO" && separator(b[8])
	case "UNA":
		n := bytes.Index(b, []byte("UNB"))
		return n >= 7 && !slices.ContainsFunc(b[3:n], Alphanumeric)
	}
	return false
}

// skipped is a run of bytes that belongs to no interchange.
type skipped struct {
	format   *foreignFormat // recognised at its start
	start    int64          // its offset in the payload
	sample   []byte         // its content, with runs of padding shortened, up to maxIgnored+1 bytes
	recent   []byte         // the last bytes, for finding the format's trailer
	blanks   int            // length of the current run of padding
	wide     bool           // it contains a UTF-16 header
	marks    bool           // it consists of end-of-file marks and padding
	followed bool           // an interchange follows
}

// scan examines the first n bytes of b, and returns how many precede the next header.
func (s *skipped) scan(b []byte, n int, h Headers) int {
	if s.format == nil || s.format.attachment { // an archive may store an interchange uncompressed
		n = s.findHeader(b, n, h)
	}
	s.add(b[:n])
	return n
}

// findHeader returns the position of the first header that follows one of the first n bytes of b, or n.
func (s *skipped) findHeader(b []byte, n int, h Headers) int {
	var behind [256]bool
	for c := range behind {
		behind[c] = h.Behind(byte(c)) || c == endMark
	}
	for i, c := range b[:n] {
		if startsTag(c) && startsWide(b[i:]) {
			s.wide = true
		}
		next := b[i+1:]
		if len(next) > 0 && (behind[c] && h.Starts(next) || startsTag(next[0]) && startsInterchange(next)) {
			if s.format == xmlFormat && c == '>' {
				s.format = xmlWrapper // its characters may be escaped
				return n
			}
			s.followed = true
			return i + 1
		}
	}
	return n
}

// add appends b to the sample. The sample of an attachment starts again behind its trailer.
func (s *skipped) add(b []byte) {
	var trailer string
	if s.format != nil {
		trailer = s.format.trailer
	}
	sample, blanks := slices.Grow(s.sample, min(len(b), maxIgnored+1-len(s.sample))), s.blanks
	for i, c := range b {
		if blank[c] || c == endMark {
			blanks++
		} else {
			blanks, s.marks = 0, false
		}
		if blanks <= 3 && len(sample) <= maxIgnored {
			sample = append(sample, c)
		}
		if trailer != "" && c == trailer[len(trailer)-1] && bytes.HasSuffix(s.recentWith(b[:i+1]), []byte(trailer)) {
			sample = sample[:0]
		}
	}
	s.sample, s.blanks = sample, blanks
	s.recent = bytes.Clone(s.recentWith(b))
}

// recentWith returns the last bytes of the run, if it continues with b. They suffice to recognise a trailer.
func (s *skipped) recentWith(b []byte) []byte {
	const enough = 8
	if len(b) < enough {
		b = slices.Concat(s.recent, b)
	}
	return b[max(0, len(b)-enough):]
}

// concealed returns the format of an interchange that the sample may conceal, or the reason to
// suspect one. Both are zero for ordinary text.
func (s *skipped) concealed() (_ *foreignFormat, reason string) {
	switch format := formatWithin(s.sample); {
	case format != nil:
		return format, ""
	case hasSegments(s.sample):
		return nil, "they contain EDI segments without a valid interchange header"
	case isBinary(s.sample):
		return nil, "they contain binary data"
	case len(s.sample) > maxIgnored && s.format != xmlFormat:
		return nil, fmt.Sprintf("they exceed the limit of %d bytes for text outside an interchange", maxIgnored)
	}
	return nil, ""
}

// describe completes fault for a run of the given length.
func (s *skipped) describe(fault *Error, length int64, headers string) {
	fault.Segment = 0
	format, reason := s.format, ""
	switch {
	case s.wide:
		format = utf16Format
	case s.marks:
	case format == nil:
		format, reason = s.concealed()
		if format == nil && reason == "" && (s.followed || s.start > 0) && hasDocument(s.sample) {
			reason = "they contain an XML or PDF document, which must be sent as a file of its own"
		}
	case format == xmlFormat || format.trailer != "":
		if hidden, why := s.concealed(); hidden != nil || why != "" {
			// It is still named, but no longer ignored.
			format = &foreignFormat{name: format.name + " with other data", what: format.what + " with other data that could hold an interchange", remedy: sendEDI}
		}
	}
	switch {
	case format != nil:
		fault.Code, fault.Value = CodeFormat, format.name
		fault.Text = fmt.Sprintf("the data is %s; %s", format.what, format.remedy)
	case reason != "":
		fault.Code = CodeUnreadable
		fault.Text = fmt.Sprintf("%d bytes are unreadable but might contain an interchange (%s); correct or remove them", length, reason)
	case s.marks:
		fault.Code = CodeEndMark
		fault.Text = fmt.Sprintf("%d bytes of end-of-file marks (0x1A) are not part of an interchange", length)
	case s.followed:
		fault.Text = fmt.Sprintf("%d bytes before the interchange header are not part of an interchange", length)
	default:
		fault.Text = fmt.Sprintf("%d bytes are not part of an interchange, and no %s follows", length, headers)
	}
}

// SkipText extends ic to the next interchange header or the end of the payload, sets the digest of ic and returns
// fault. If fault.Code is CodeText, SkipText first makes the fault's code and text more specific, according to what the
// skipped bytes contain. An error other than fault means that p cannot be read.
func SkipText(p *Payload, ic *Interchange, fault *Error, h Headers) error {
	s := skipped{marks: true, start: ic.Offset}
	at := ic.Offset
	for size := int64(firstChunk); at < p.Size() && !s.followed; size = min(2*size, readWindow) {
		b, err := p.Slice(at, min(size, p.Size()-at))
		if err != nil {
			return err
		}
		if at == ic.Offset {
			s.format = formatAtStart(b)
		}
		n := len(b)
		if at+int64(n) < p.Size() {
			n -= longestHead // a header may start in the remainder
		}
		at += int64(s.scan(b, n, h))
	}
	ic.Length = at - ic.Offset
	var err error
	if ic.PayloadSHA256, err = p.Digest(ic.Offset, ic.Length); err != nil {
		return err
	}
	if fault.Code == CodeText {
		s.describe(fault, ic.Length, h.Names)
	}
	return fault
}

// MayHoldInterchange reports whether b, a MIME part that does not start with an interchange header, might nevertheless
// contain an interchange, for example one that follows other text, is damaged or compressed, or uses another encoding.
// It returns false for attachments such as PDF files, images and cover letters.
func MayHoldInterchange(b []byte) bool {
	b = SkipLead(b)
	s := skipped{format: formatAtStart(b)}
	if s.format != nil && s.format != xmlFormat {
		return !s.format.attachment
	}
	s.scan(b, len(b), Headers{Behind: lineEnd, Starts: startsInterchange})
	return s.followed || s.wide || s.format == xmlWrapper || !isBinary(s.sample) && (hasSegments(s.sample) || s.format == nil && formatWithin(s.sample) != nil)
}

// Outside reports whether e is about bytes that belong to no interchange and cannot contain one. Such bytes may be
// ignored if the payload also contains an interchange.
func (e *Error) Outside() bool {
	return e.Code == CodeText || e.Code == CodeEndMark || e.Code == CodeFormat && attachmentFormat(e.Value)
}

// Stray reports whether e is about bytes that belong to no interchange, regardless of what those bytes contain.
func (e *Error) Stray() bool { return e.Outside() || e.Code == CodeFormat || e.Code == CodeUnreadable }
