package edifact

import (
	"bytes"
	"fmt"

	"github.com/edigw/edigw/edi"
)

// Split locates the first interchange at or after the given offset, skipping white space and a byte order mark. It
// reads the header and sets the bounds and PayloadSHA256. The interchange ends with UNZ. If UNZ is missing, the
// interchange ends before the next header or at the end of the payload, and Scan reports the error. The next
// interchange starts at ic.Offset + ic.Length.
//
// The error is
//
//   - io.EOF, with a nil interchange, if only white space remains;
//   - an *edi.Error if the bytes are not an identifiable interchange: other data (see edi.Error.Stray), or a header
//     without sender, recipient or reference. Offset, Length and PayloadSHA256 then describe the skipped bytes;
//   - any other error if the payload cannot be read.
func (r Reader) Split(p *edi.Payload, from int64) (*edi.Interchange, error) {
	at, head, err := edi.Lead(p, from, MaxHeader+unaLength)
	if err != nil {
		return nil, err
	}
	ic := &edi.Interchange{Syntax: "edifact", Offset: at, Delimiters: levelA}
	body, fault := r.header(ic, head)
	wrapped := false
	if fault != nil && (r.LineWraps || !r.KeepLineBreaks) {
		flat := &edi.Interchange{Syntax: ic.Syntax, Offset: at, Delimiters: levelA}
		if behind, flatFault := r.header(flat, edi.Flatten(head, MaxHeader+unaLength)); flatFault == nil {
			ic, fault, wrapped = flat, nil, true
			body = at + int64(edi.Unflatten(head, int(behind-at)-1)) + 1
		}
	}
	if fault != nil && fault.Code == edi.CodeText {
		return ic, edi.SkipText(p, ic, fault, headers)
	}
	if err := r.bounds(p, ic, body, wrapped); err != nil {
		return nil, err
	}
	if fault != nil {
		return ic, fault
	}
	return ic, nil
}

// header parses UNA and UNB from head and returns the offset after UNB.
func (r Reader) header(ic *edi.Interchange, head []byte) (behind int64, fault *edi.Error) {
	refuse := func(code, standard, tag, text string) *edi.Error {
		return &edi.Error{Code: code, Standard: standard, Severity: edi.SeverityError, Text: text,
			Location: edi.Location{Offset: ic.Offset, Segment: 1, Tag: tag}}
	}
	rest := head
	if leadsUNA(rest) {
		d, n, wrong := readUNA(rest)
		if wrong != "" {
			return ic.Offset + 3, refuse("una-invalid", "22", "UNA", wrong)
		}
		ic.Delimiters = d
		if rest = edi.SkipLead(rest[n:]); len(rest) == 0 {
			return ic.Offset + int64(n), refuse("unb-missing", "13", "UNB", "UNA is not followed by the interchange header UNB")
		}
	}
	behind = ic.Offset + int64(len(head)-len(rest))
	tag := ""
	if len(rest) >= 4 && !edi.Alphanumeric(rest[3]) {
		tag = string(rest[:3])
	}
	switch {
	case tag == "UNB":
	case tag == "UIB":
		return behind + 3, refuse("interactive-not-supported", "2", "UIB", "interactive interchanges (UIB, ISO 9735-3) are not supported; send a batch interchange (UNB)")
	case tag == "UNH" || tag == "UNG":
		return behind + 3, refuse("unb-missing", "13", "UNB", "the text starts with "+tag+": the interchange header UNB is missing")
	case ic.Delimiters.Explicit:
		return behind, refuse("unb-missing", "13", "UNB", "UNA is not followed by the interchange header UNB")
	default:
		return behind, refuse(edi.CodeText, "", "", "the text is not an interchange")
	}
	if d := &ic.Delimiters; !d.Explicit && rest[3] == levelB.Element {
		*d = levelB
	} else if rest[3] != d.Element {
		return behind + 3, refuse("unb-malformed", "22", "UNB", fmt.Sprintf("UNB is followed by %q, but the element separator is %q", rest[3], d.Element))
	}
	unb := rest[:min(len(rest), MaxHeader)]
	end := terminator(unb, ic.Delimiters)
	if end < 0 {
		text := fmt.Sprintf("UNB does not end within %d bytes: its terminator %q is missing", len(unb), ic.Delimiters.Terminator)
		if line := bytes.IndexAny(unb, "\r\n"); line > 0 && bytes.HasPrefix(bytes.TrimLeft(unb[line:], "\r\n"), []byte("UN")) {
			text += "; to end segments with a line break, declare it as the terminator in UNA"
		}
		return behind + 3, refuse("unb-malformed", "13", "UNB", text)
	}
	segment := func(decode func([]byte) string) edi.Segment {
		l := edi.NewLexer(ic.Delimiters, decode)
		l.SetLayout(r.layout(ic, nil))
		l.Window(unb[:end+1], behind)
		for l.Lex(end + 1) {
		}
		l.Segments[0].Number = 1
		return l.Segments[0]
	}
	first := segment(nil)
	ic.Delimiters, _ = settleRepetition(ic.Delimiters, first.Get(1, 2)) // Scan reports an invalid separator
	cs, _ := r.charset(first.Get(1, 1), first.Get(1, 4))                // Scan reports an unknown character set
	fault = readUNB(ic, segment(cs.Decode))
	return behind + int64(end) + 1, fault
}

// terminator finds the first terminator in b that is not released, or -1.
func terminator(b []byte, d edi.Delimiters) int {
	for i := 0; i < len(b); i++ {
		switch {
		case d.Release != 0 && b[i] == d.Release:
			i++
		case b[i] == d.Terminator:
			return i
		}
	}
	return -1
}

// isaHead is the number of bytes needed to recognise an ISA segment.
const isaHead = 18

// leadsX12 reports whether b begins with an ISA segment, recognised by its separators at fixed positions. An X12
// interchange must be left for the X12 reader instead of being skipped as stray text.
func leadsX12(b []byte) bool {
	return len(b) >= isaHead && string(b[:3]) == "ISA" && !edi.Alphanumeric(b[3]) && b[6] == b[3] && b[17] == b[3]
}

// headers matches an EDIFACT or X12 header at the start of a line or after a segment terminator.
var headers = edi.Headers{
	Names:  "UNA, UNB or ISA",
	Behind: func(b byte) bool { return b == '\n' || b == '\r' || b == '\'' || b == '~' },
	Starts: func(b []byte) bool {
		return len(b) >= 5 && b[0] == 'U' && Leads(b[:5]) || leadsX12(b)
	},
}
