package model

import "unicode/utf8"

// Shorten truncates a partner's value for use in a finding.
func Shorten(s string) string {
	if len(s) <= 40 {
		return s
	}
	cut := 40
	for cut > 0 && !utf8.RuneStart(s[cut]) {
		cut--
	}
	return s[:cut] + "…"
}

// MaxIndexed bounds, in bytes, what goes into an index.
const MaxIndexed = 140
