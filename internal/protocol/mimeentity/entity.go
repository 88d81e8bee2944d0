// Package mimeentity parses MIME entities (RFC 2045, RFC 2046) without altering their bytes.
//
// [Parse] and [Split] work in memory and return slices of the input, because S/MIME signatures and integrity checks
// cover the bytes as sent. [Reader] streams a multipart body, because AS4 parts can be of any size.
//
// The package tolerates common deviations: LF line ends, unquoted parameters and arbitrary preambles. Size limits
// apply to all input. The package does not write MIME or interpret entities; the transport packages do that.
package mimeentity

import (
	"bytes"
	"errors"
	"strings"
)

// Limits of one header. Exceeding either gives ErrHeader.
const (
	MaxHeader = 64 << 10 // bytes
	MaxFields = 200
)

// Parsing errors, for use with errors.Is.
var (
	ErrHeader   = errors.New("the header of a part is too long")
	ErrParts    = errors.New("a multipart body has too many parts")
	ErrBoundary = errors.New("a multipart body has no boundary")
	ErrEncoding = errors.New("invalid transfer encoding")
)

// Entity is a header and a body. Its slices share memory with the input.
type Entity struct {
	Raw    []byte  // the whole entity, as covered by a signature
	Fields []Field // header fields, in order
	Body   []byte  // still in its transfer encoding
}

// Field is an unfolded header field (RFC 5322 §2.2.3).
type Field struct{ Name, Value string }

// Parse parses an entity, which consists of a header, a blank line and a body. The input may be a body part, or content
// that has been decrypted or decompressed. If there is no blank line, the header consists of the lines that look like
// header fields. An entity that starts with a blank line has no header (RFC 2046 §5.1).
func Parse(raw []byte) (*Entity, error) {
	e := &Entity{Raw: raw}
	var folded folds
	rest := raw
	for len(rest) > 0 {
		line, after := cutLine(rest)
		switch name, value, ok := field(line); {
		case len(line) == 0:
			e.Body = after
			folded.into(e)
			return e, nil
		case !ok && len(e.Fields) == 0: // no header at all
			e.Body = raw
			return e, nil
		case len(raw)-len(after) > MaxHeader:
			return nil, ErrHeader
		case (line[0] == ' ' || line[0] == '\t') && len(e.Fields) > 0:
			folded = append(folded, line)
		case ok:
			if len(e.Fields) == MaxFields {
				return nil, ErrHeader
			}
			folded.into(e)
			folded = folded[:0]
			e.Fields = append(e.Fields, Field{name, value})
		}
		// QUIRK: a line in a header that is no field is passed over; the bytes stay in Raw.
		rest = after
	}
	folded.into(e)
	e.Body = raw[len(raw):]
	return e, nil
}

// HasHeader reports whether text starts with a MIME header.
//
// Some senders encrypt the interchange without a MIME header. The UNA:+.? at the start of such an interchange looks
// like a header field. A header is therefore recognised only if it has a Content-* or MIME-Version field.
func HasHeader(text []byte) bool {
	for rest := text[:min(len(text), MaxHeader)]; len(rest) > 0; {
		line, after := cutLine(rest)
		name, _, ok := field(line)
		switch {
		case len(line) == 0:
			return false
		case line[0] == ' ' || line[0] == '\t':
			if len(rest) == len(text) {
				return false
			}
		case !ok:
			return false
		case strings.EqualFold(name, "MIME-Version") || len(name) > 8 && strings.EqualFold(name[:8], "Content-"):
			return true
		}
		rest = after
	}
	return false
}

// folds are the lines that continue the last field.
type folds [][]byte

// into puts them behind its value, all at once: one after the other would copy it for
// each. RFC 9112 §5.2: a fold is a space.
func (f folds) into(e *Entity) {
	if len(f) == 0 {
		return
	}
	last := &e.Fields[len(e.Fields)-1]
	words := []string{last.Value}
	for _, line := range f {
		if text := bytes.TrimSpace(line); len(text) > 0 {
			words = append(words, string(text))
		}
	}
	last.Value = strings.TrimSpace(strings.Join(words, " "))
}

// Header returns the raw header, including the blank line.
func (e *Entity) Header() []byte { return e.Raw[:max(0, len(e.Raw)-len(e.Body))] }

// Get returns the value of the first field with the given name, or "".
func (e *Entity) Get(name string) string {
	for _, f := range e.Fields {
		if strings.EqualFold(f.Name, name) {
			return f.Value
		}
	}
	return ""
}

// ContentType returns the Content-Type, which defaults to text/plain (RFC 2045 §5.2).
func (e *Entity) ContentType() Value {
	v := ParseValue(e.Get("Content-Type"))
	if v.Word == "" {
		v.Word = "text/plain"
	}
	return v
}

// cutLine cuts the first line off, without its end: CRLF or LF.
func cutLine(b []byte) (line, rest []byte) {
	i := bytes.IndexByte(b, '\n')
	if i < 0 {
		return b, nil
	}
	return bytes.TrimSuffix(b[:i], []byte("\r")), b[i+1:]
}

// field reads a line as a field. Its name is of letters, digits and dashes: what
// others there may be (RFC 5322 §2.2) nobody uses, and EDI does.
//
// QUIRK: blanks before the colon are taken.
func field(line []byte) (name, value string, ok bool) {
	n, v, ok := bytes.Cut(line, []byte(":"))
	n = bytes.TrimRight(n, " \t")
	if !ok || len(n) == 0 {
		return "", "", false
	}
	for _, c := range n {
		if c != '-' && c != '_' && (c < '0' || c > '9') && (c|0x20 < 'a' || c|0x20 > 'z') {
			return "", "", false
		}
	}
	return string(n), string(bytes.TrimSpace(v)), true
}
