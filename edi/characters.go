package edi

import "unicode/utf8"

// Alphanumeric reports whether b is an ASCII letter or digit, which cannot be a delimiter.
func Alphanumeric(b byte) bool {
	return b >= 'A' && b <= 'Z' || b >= 'a' && b <= 'z' || b >= '0' && b <= '9'
}

// Digits reports whether s is a non-empty string of ASCII digits.
func Digits(s string) bool {
	for i := range len(s) {
		if s[i] < '0' || s[i] > '9' {
			return false
		}
	}
	return s != ""
}

// Clip shortens b to at most 20 bytes for quoting in a finding, without splitting a UTF-8 character.
func Clip(b []byte) []byte {
	const limit = 20
	if len(b) <= limit {
		return b
	}
	for n := limit; n > limit-utf8.UTFMax; n-- {
		if _, size := utf8.DecodeRune(b[n:]); size > 1 && n+size > limit {
			return b[:n]
		}
	}
	return b[:limit]
}
