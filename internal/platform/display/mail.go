package display

import (
	"encoding/base64"
	"slices"
	"strings"
	"unicode"
)

// MailSubject prepares one line of text for a mail library, which encodes only text that is not ASCII. ASCII that
// resembles an encoded word must be encoded too, or readers would decode it into other text (RFC 2047 §7).
func MailSubject(text string) string {
	if !strings.Contains(text, "=?") || strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII }) {
		return text
	}
	const perWord = 36 // bytes, so that a line with the header's name stays within 76 characters
	var words []string
	for part := range slices.Chunk([]byte(text), perWord) {
		words = append(words, "=?UTF-8?b?"+base64.StdEncoding.EncodeToString(part)+"?=")
	}
	return strings.Join(words, " ")
}
