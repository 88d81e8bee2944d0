package dropfolder

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"regexp"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/unwrap"
)

// Completeness is what the content of a file shows about its upload.
type Completeness int

const (
	// Unfinished content may be the first part of a file. It is the result whenever there is no evidence for another.
	Unfinished Completeness = iota
	// Text is plain text without any interchange. It can be rejected at once, but it might be a banner that an
	// interchange will follow, so the file must not be deleted yet.
	Text
	// Complete content ends with the trailer of an interchange or a PDF, or the end tag of an XML document.
	Complete
)

// hasTrailer holds, by format name, the function that reports whether an interchange ends with its trailer. Files of
// a format without an entry are always Unfinished.
var hasTrailer = map[string]func(*edi.Payload, *edi.Interchange) (bool, error){
	"edifact":     endsWithSegment("UNZ"),
	"x12":         endsWithSegment("IEA"),
	edi.SyntaxXML: endsWithRootTag,
}

// Inspect decodes and splits a file as the gateway would, and examines its last interchange. It parses no messages.
// An error means that p could not be read.
func Inspect(p *edi.Payload, formats []codec.Format) (state Completeness, err error) {
	reading := codec.Reading{Undigested: true}
	if complete, err := unwrap.IsCompletePDF(p); complete || err != nil { // the gateway judges its content
		return completeIf(complete), err
	}
	if complete, err := unwrap.IsCompleteEmail(p); complete || err != nil {
		return completeIf(complete), err
	}
	if container, complete, err := unwrap.IsCompleteContainer(p); container || err != nil {
		return completeIf(complete), err
	}
	if state, recognised, err := inspectSubmission(p); recognised {
		return state, err
	}
	text, err := gateway.Unwrap(p, formats, reading)
	switch {
	case edi.AsError(err) != nil: // such as truncated gzip data
		return Unfinished, nil
	case err != nil:
		return Unfinished, err
	}
	defer func() { _ = text.Close() }() // unlinked files: there is nothing to recover
	if text.Payload != p {
		if head, err := p.Slice(0, 2); err != nil || p.Size()%2 == 1 && (string(head) == "\xFF\xFE" || string(head) == "\xFE\xFF") {
			return Unfinished, err // the second byte of the last UTF-16 character is missing
		}
		p = text.Payload
	}
	onlyText := true
	err = text.Walk(func(f *codec.Format, ic *edi.Interchange, fault *edi.Error) error {
		switch {
		case fault != nil && fault.Code == edi.CodeEndMark:
			return nil
		case fault != nil && fault.Code == edi.CodeText && f.Name != edi.SyntaxXML:
			plain, err := isPlainText(p, ic)
			if !plain {
				state = Unfinished
			} else if onlyText {
				state = Text
			}
			return err
		}
		state, onlyText = Unfinished, false
		if hasTrailer[f.Name] == nil {
			return nil
		}
		found, err := hasTrailer[f.Name](p, ic)
		if found {
			state = Complete
		}
		return err
	})
	if errors.Is(err, gateway.ErrTooMany) {
		return Unfinished, nil
	}
	return state, err
}

func completeIf(complete bool) Completeness {
	if complete {
		return Complete
	}
	return Unfinished
}

// tailOf returns up to n bytes from the end of an interchange.
func tailOf(p *edi.Payload, ic *edi.Interchange, n int64) ([]byte, error) {
	n = min(n, ic.Length)
	return p.Slice(ic.Offset+ic.Length-n, n)
}

// padding is what senders append to a file or use to fill its last line.
const padding = " \t\r\n\x00\x1a"

// isPlainText reports whether bytes outside any interchange are too long to be an unrecognised part of a header, and
// are not the start of binary data or UTF-16 text.
func isPlainText(p *edi.Payload, ic *edi.Interchange) (bool, error) {
	const longestUnrecognised = len("UNA:")
	tail, err := tailOf(p, ic, 4096)
	tail = bytes.TrimRight(edi.SkipLead(tail), padding)
	binary := bytes.ContainsFunc(tail, func(r rune) bool { return r < ' ' && !strings.ContainsRune("\t\r\n\f", r) })
	return len(tail) > longestUnrecognised && !binary, err
}

// endsWithSegment returns the check for a trailer segment that holds a count and the control reference.
func endsWithSegment(tag string) func(*edi.Payload, *edi.Interchange) (bool, error) {
	return func(p *edi.Payload, ic *edi.Interchange) (bool, error) {
		tail, err := tailOf(p, ic, 4096)
		if err != nil {
			return false, err
		}
		d := ic.Delimiters
		// Senders wrap files into lines of fixed length, also inside a tag.
		flat := bytes.TrimRight(edi.Flatten(tail, len(tail)), padding)
		at := bytes.LastIndex(flat, append([]byte(tag), d.Element))
		if at < 0 {
			return false, nil
		}
		const longestTrailer = 64 // the tag, a count of 6 digits and a reference of 14 characters, all escaped
		trailer, after := flat[at:], tail[edi.Unflatten(tail, len(flat)-1):]
		switch end := bytes.IndexByte(trailer, d.Terminator); {
		case len(trailer) > longestTrailer, end >= 0 && end < len(trailer)-1 && trailer[end-1] != d.Release:
			return false, nil // the tag was data in an earlier segment
		case bytes.IndexByte(after, d.Terminator) >= 0:
			return true, nil
		}
		// QUIRK: some senders omit the last terminator. Unless padding takes its place, it may still arrive.
		padded := len(after) > 1 || ic.Offset+ic.Length < p.Size()
		return padded && ic.ControlReference != "" &&
			bytes.HasSuffix(trailer, append([]byte{d.Element}, ic.ControlReference...)), nil
	}
}

// afterRootName matches the rest of the root's end tag and whatever may follow it (XML 1.0 §2.1).
var afterRootName = regexp.MustCompile(`(?s)^\s*>(\s|\x1a|<!--.*?-->|<\?.*?\?>)*$`)

// endsWithRootTag reports whether an XML document ends with the end tag of its root element. Removing NUL bytes makes
// the markup of UTF-16 text readable.
func endsWithRootTag(p *edi.Payload, ic *edi.Interchange) (bool, error) {
	const sample = 64 << 10
	head, err := p.Slice(ic.Offset, min(ic.Length, sample))
	if err != nil {
		return false, err
	}
	root := rootName(bytes.ReplaceAll(head, []byte{0}, nil))
	tail, err := tailOf(p, ic, sample)
	if err != nil || root == "" {
		return false, err
	}
	if bytes.HasSuffix(tail, []byte("\x00>")) && isLittleEndian(head) {
		return false, nil // the second byte of the last character is missing
	}
	tail = bytes.ReplaceAll(tail, []byte{0}, nil)
	at := bytes.LastIndex(tail, []byte("</"+root))
	return at >= 0 && afterRootName.Match(tail[at+len("</"+root):]), nil
}

func isLittleEndian(head []byte) bool {
	return bytes.HasPrefix(head, []byte("\xFF\xFE")) || bytes.HasPrefix(head, []byte("<\x00"))
}

// rootName returns the qualified name of the first element in head, or "" if there is none.
func rootName(head []byte) string {
	// Only names matter, so characters beyond ASCII are dropped, whatever their encoding.
	d := xml.NewDecoder(bytes.NewReader(bytes.Map(func(r rune) rune {
		if r >= 0x80 {
			return -1
		}
		return r
	}, head)))
	d.Strict = false
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	for {
		token, err := d.RawToken()
		if err != nil {
			return ""
		}
		if start, ok := token.(xml.StartElement); ok {
			return strings.TrimPrefix(start.Name.Space+":"+start.Name.Local, ":")
		}
	}
}
