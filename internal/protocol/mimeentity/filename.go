package mimeentity

import (
	"io"
	"mime"
	"path"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/ianaindex"
)

// longestLabel of a file name, in characters.
const longestLabel = 200

// Filename returns the file name that the sender gave in Content-Disposition or, failing that, in the name parameter
// of Content-Type (RFC 2183 §2.3). The result is printable and has no directory part. It is for display only; never
// use it as a path.
func Filename(disposition, contentType string) string {
	name := ParseValue(disposition).Get("filename")
	if name == "" {
		name = ParseValue(contentType).Get("name")
	}
	return Label(name)
}

// Filename returns the entity's file name, or "".
func (e *Entity) Filename() string {
	return Filename(e.Get("Content-Disposition"), e.Get("Content-Type"))
}

// Label sanitises a file name for display.
//
// It decodes encoded words, which mail libraries put in quoted strings despite RFC 2047 §5, and tolerates raw bytes
// in character sets other than UTF-8.
func Label(name string) string {
	name = strings.Trim(name, ` "`)
	if decoded, err := words.DecodeHeader(name); err == nil {
		name = decoded
	}
	name = toUTF8("", name)
	name = path.Base(strings.ReplaceAll(name, `\`, "/"))
	name = strings.Map(func(r rune) rune {
		if r == unicode.ReplacementChar || !unicode.IsPrint(r) {
			return -1
		}
		return r
	}, name)
	name = strings.TrimSpace(name)
	if name == "." || name == "/" || name == ".." {
		return ""
	}
	if runes := []rune(name); len(runes) > longestLabel {
		name = string(runes[:longestLabel])
	}
	return name
}

var words = mime.WordDecoder{CharsetReader: func(charset string, r io.Reader) (io.Reader, error) {
	b, err := io.ReadAll(io.LimitReader(r, MaxHeader))
	return strings.NewReader(toUTF8(charset, string(b))), err
}}

// toUTF8 reads text in a character set by its name at IANA; one that is not known,
// or not named, is UTF-8 where the bytes are, else Windows-1252.
func toUTF8(charset, s string) string {
	if charset != "" && !strings.EqualFold(charset, "utf-8") && !strings.EqualFold(charset, "us-ascii") {
		if enc, err := ianaindex.MIME.Encoding(charset); err == nil && enc != nil {
			if text, err := enc.NewDecoder().String(s); err == nil {
				return text
			}
		}
	}
	if utf8.ValidString(s) {
		return s
	}
	text, err := charmap.Windows1252.NewDecoder().String(s)
	if err != nil {
		return strings.ToValidUTF8(s, "")
	}
	return text
}
