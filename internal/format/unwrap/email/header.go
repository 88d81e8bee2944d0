package email

import (
	"bufio"
	"bytes"
	"io"
	"mime"
	"net/mail"
	"regexp"
	"strings"

	"github.com/emersion/go-message/textproto"
	"golang.org/x/text/encoding/charmap"
)

// Header describes a message. Its sender chose every value, so none of them is evidence of anything.
type Header struct {
	// From is the author's address. It is empty unless there is exactly one From field with exactly one address.
	From      string
	Subject   string
	MessageID string
	// Automatic is set for a bounce or an automatic reply (RFC 3834). Those return content that someone else wrote.
	Automatic bool

	fields textproto.Header
}

// Values returns the unfolded values of the fields with the given name, topmost first.
func (h *Header) Values(name string) []string { return h.fields.Values(name) }

// Len returns the number of fields.
func (h *Header) Len() int { return h.fields.Len() }

// ReadHeader reads the header of a message, which may be truncated behind it. The error is an *Error, and is returned
// with the fields that precede the damage.
func ReadHeader(message []byte) (Header, error) {
	fields, _, err := readFields(bytes.NewReader(message))
	h := Header{Subject: decodeWords(fields.Get("Subject")), MessageID: fields.Get("Message-Id"), fields: fields}
	if from := fields.Values("From"); len(from) == 1 && err == nil {
		parser := mail.AddressParser{WordDecoder: words}
		// QUIRK: display names are often in a legacy character set.
		if list, err := parser.ParseList(strings.ToValidUTF8(from[0], "_")); err == nil && len(list) == 1 {
			h.From = list[0].Address
		}
	}
	h.Automatic = mediaType(fields.Get("Content-Type")) == "multipart/report" || fields.Get("Return-Path") == "<>" ||
		strings.HasPrefix(strings.ToLower(fields.Get("Auto-Submitted")), "auto-replied")
	return h, err
}

// mboxLine starts a message that was saved from an mbox file.
const mboxLine = "From "

// readFields reads a header and returns the body that follows it.
func readFields(r io.Reader) (textproto.Header, io.Reader, error) {
	limited := &io.LimitedReader{R: r, N: MaxHeaderBytes}
	in := bufio.NewReader(limited)
	if start, _ := in.Peek(len(mboxLine) + 1); bytes.HasPrefix(start, []byte(mboxLine)) && !bytes.HasSuffix(start, []byte(":")) {
		_, _ = in.ReadString('\n') // an error recurs below
	}
	fields, err := textproto.ReadHeader(in)
	switch {
	case limited.N == 0 && in.Buffered() == 0:
		return fields, nil, tooLarge("has a header of more than %d bytes", MaxHeaderBytes)
	case err != nil && err != io.EOF:
		return fields, nil, &Error{Text: "the header of the email is damaged; send the email again"}
	}
	return fields, io.MultiReader(in, r), nil
}

// words decodes encoded words (RFC 2047). They are only displayed, so any character set that package mime does not
// know is read as Windows-1252.
var words = &mime.WordDecoder{CharsetReader: func(_ string, r io.Reader) (io.Reader, error) {
	return charmap.Windows1252.NewDecoder().Reader(r), nil
}}

func decodeWords(s string) string {
	if decoded, err := words.DecodeHeader(s); err == nil {
		s = decoded
	}
	return strings.ToValidUTF8(s, "\uFFFD")
}

// mediaType returns the value of a Content-Type or Content-Disposition field without its parameters, in lower case.
func mediaType(field string) string {
	value, _, _ := strings.Cut(field, ";")
	return strings.ToLower(strings.TrimSpace(value))
}

var (
	fieldStart = regexp.MustCompile(`^([A-Za-z][!-9;-~]*)[ \t]*:`)
	// segmentStart matches the segments that are also well-formed fields, such as "UNA:+.? '" and "UNB+UNOC:3".
	segmentStart = regexp.MustCompile(`^(UNA|UNB|ISA)\W`)
)

// Leads reports whether head, which is a file or at least its first MaxHeaderBytes, starts with the header of a message:
// well-formed fields up to an empty line, among them From and either Content-Type or Received.
func Leads(head []byte) bool { return leads(head, false) }

// LeadsEntity is Leads for a MIME entity, such as the content of an S/MIME signature, which needs no From field.
func LeadsEntity(head []byte) bool { return leads(head, true) }

func leads(head []byte, from bool) bool {
	head = head[:min(len(head), MaxHeaderBytes)]
	if bytes.HasPrefix(head, []byte(mboxLine)) && !bytes.HasPrefix(head, []byte(mboxLine+":")) {
		_, head, _ = bytes.Cut(head, []byte("\n"))
	}
	var started, transported bool
	for line := range bytes.Lines(head) {
		if started && (line[0] == ' ' || line[0] == '\t') {
			continue
		}
		m := fieldStart.FindSubmatch(line[:min(len(line), 200)])
		switch {
		case segmentStart.Match(line):
			return false
		case m == nil: // the empty line, a line that head cuts short, or other text
			return from && transported && (string(line) == "\r\n" || string(line) == "\n" || line[len(line)-1] != '\n')
		}
		name := strings.ToLower(string(m[1]))
		started, from, transported = true, from || name == "from", transported || name == "content-type" || name == "received"
	}
	return from && transported
}

// MayLead reports whether Leads can be true for a file that starts with head, of which 200 bytes suffice.
func MayLead(head []byte) bool {
	return bytes.HasPrefix(head, []byte(mboxLine)) || !segmentStart.Match(head) && fieldStart.Match(head)
}

// IsMultipart reports whether the message consists of parts, and so has a closing boundary.
func (h *Header) IsMultipart() bool {
	return strings.HasPrefix(mediaType(h.fields.Get("Content-Type")), "multipart/")
}
