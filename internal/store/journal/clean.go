package journal

import (
	"strings"
	"unicode/utf8"
)

// Maximum stored lengths of text fields, in bytes. Keys have at most 200.
const (
	maxText   = 255
	maxDetail = 2_000
)

// clean makes untrusted text storable. PostgreSQL accepts neither NUL nor invalid UTF-8, and one such value would fail
// the whole transaction, so both become U+FFFD. Text longer than limit is cut at a character boundary.
func clean(s string, limit int) string {
	if len(s) <= limit && strings.IndexByte(s, 0) < 0 && utf8.ValidString(s) {
		return s
	}
	if len(s) > limit { // cutting first is safe, because cleaning does not shorten the text below one character per byte
		s = s[:limit]
		for n := 1; n <= utf8.UTFMax && n <= len(s); n++ { // drop a character that was cut in two
			if c := s[len(s)-n:]; utf8.RuneStart(c[0]) {
				if !utf8.FullRuneInString(c) {
					s = s[:len(s)-n]
				}
				break
			}
		}
	}
	s = strings.ReplaceAll(strings.ToValidUTF8(s, "\uFFFD"), "\x00", "\uFFFD")
	for len(s) > limit {
		_, n := utf8.DecodeLastRuneInString(s)
		s = s[:len(s)-n]
	}
	return s
}
