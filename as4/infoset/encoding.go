package infoset

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/ianaindex"
)

// encoded decodes the first character of b from an encoding other than UTF-8, and returns it with its size in bytes. If
// ok is false, a size of 0 means that more input is needed, and any other size that the bytes are invalid.
type encoded func(b []byte) (c rune, size int, ok bool)

// utf16In returns a UTF-16 decoder (RFC 2781 §2.2). unit reads one code unit, and so determines the byte order.
func utf16In(unit func([]byte) rune) encoded {
	return func(b []byte) (rune, int, bool) {
		if len(b) < 2 {
			return 0, 0, false
		}
		c := unit(b)
		if !utf16.IsSurrogate(c) {
			return c, 2, true
		}
		if len(b) < 4 {
			return 0, 0, false
		}
		c = utf16.DecodeRune(c, unit(b[2:]))
		return c, 4, c != utf8.RuneError
	}
}

var (
	utf16BE = utf16In(func(b []byte) rune { return rune(b[0])<<8 | rune(b[1]) })
	utf16LE = utf16In(func(b []byte) rune { return rune(b[1])<<8 | rune(b[0]) })
)

// octets returns the decoder of the single-byte character set with the given IANA name, or nil if there is none.
func octets(name string) encoded {
	e, err := ianaindex.IANA.Encoding(name)
	if err != nil {
		return nil
	}
	table, ok := e.(*charmap.Charmap)
	if !ok {
		return nil
	}
	return func(b []byte) (rune, int, bool) {
		if len(b) == 0 {
			return 0, 0, false
		}
		c := table.DecodeByte(b[0])
		return c, 1, c != utf8.RuneError
	}
}

// sniff detects the encoding from the first bytes (XML 1.0 appendix F) and consumes any byte order mark. It rejects
// UTF-32 and EBCDIC.
func (r *Reader) sniff() error {
	if !r.limits.Encodings {
		for _, mark := range []string{"\xFE\xFF", "\xFF\xFE", "\x00<", "<\x00"} {
			if r.has(mark) {
				return r.fault("the document is not UTF-8")
			}
		}
	}
	for _, mark := range []string{"\xFF\xFE\x00\x00", "\x00\x00", "Lo\xA7\x94"} { // UTF-32, EBCDIC
		if r.has(mark) {
			return r.fault("the document is not in UTF-8, UTF-16 or an ASCII-compatible encoding")
		}
	}
	switch {
	case r.take("\xFE\xFF"), r.has("\x00<"):
		r.recode("UTF-16BE", utf16BE)
	case r.take("\xFF\xFE"), r.has("<\x00"):
		r.recode("UTF-16LE", utf16LE)
	default:
		r.marked = r.take("\xEF\xBB\xBF")
	}
	r.Here()
	r.at.Column = 1 // a byte order mark is not a character
	return nil
}

// declared applies the encoding named in the XML declaration (XML 1.0 §4.3.3). UTF-16 has already been detected by
// sniff, since the declaration could not be read otherwise.
func (r *Reader) declared(name string) error {
	upper := strings.ToUpper(name)
	switch {
	case r.limits.Lenient && (r.encoding != "" || r.marked || strings.HasPrefix(upper, "UTF-16") || upper == "UTF8"):
		return nil
	case r.encoding != "" && (upper == "UTF-16" || upper == r.encoding):
		return nil
	case r.encoding != "":
		return r.fault("the document is encoded in %s, but declares the encoding %q", r.encoding, name)
	case upper == "UTF-8", upper == "US-ASCII":
		return nil
	case strings.HasPrefix(upper, "UTF-16") && r.limits.Encodings:
		return r.fault("the encoding %q is declared, but the first bytes do not match it", name)
	case !r.limits.Encodings:
		return r.fault("the encoding %q is not supported; use UTF-8", name)
	}
	decode := octets(name)
	if decode == nil {
		return r.fault("the encoding %q is not supported; use UTF-8, UTF-16 or a single-byte encoding", name)
	}
	r.recode(upper, decode)
	return nil
}

// recode switches the rest of the input to another encoding.
func (r *Reader) recode(name string, decode encoded) {
	rest := bytes.Clone(r.window[r.from:r.to])
	r.before += int64(r.from)
	r.Here()
	r.from, r.to, r.counted, r.encoding, r.unit = 0, 0, 0, name, 1
	if strings.HasPrefix(name, "UTF-16") {
		r.unit = 2
	}
	r.in = &recoder{name: name, decode: decode, in: r.in, raw: rest, failed: r.failed}
	r.failed = nil
}

// recoder transcodes its input to UTF-8.
type recoder struct {
	name   string
	decode encoded
	in     io.Reader
	raw    []byte // read but not yet decoded
	failed error  // the error that ended the input
	made   []byte // decoded but not yet returned
}

// misencoded reports bytes that are invalid in the document's encoding, a fatal error (XML 1.0 §4.3.3). Substituting a
// replacement character would give different documents the same digest.
type misencoded struct{ encoding string }

// Error returns a message that names the expected encoding.
func (m *misencoded) Error() string { return fmt.Sprintf("the text is not valid %s", m.encoding) }

// Read implements io.Reader.
func (d *recoder) Read(p []byte) (int, error) {
	for len(d.made) == 0 {
		d.made = d.made[:0]
		c, size, ok := rune(0), 0, false
		for len(d.made) < len(p) {
			if c, size, ok = d.decode(d.raw); !ok {
				break
			}
			d.made, d.raw = utf8.AppendRune(d.made, c), d.raw[size:]
		}
		switch {
		case len(d.made) > 0 || len(p) == 0:
		case size > 0, d.failed == io.EOF && len(d.raw) > 0:
			return 0, &misencoded{d.name}
		case d.failed != nil:
			return 0, d.failed
		default:
			var more [4 << 10]byte
			n, err := d.in.Read(more[:])
			d.raw, d.failed = append(d.raw[:len(d.raw):len(d.raw)], more[:n]...), err
		}
	}
	n := copy(p, d.made)
	d.made = d.made[n:]
	return n, nil
}
