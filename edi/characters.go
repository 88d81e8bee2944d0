package edi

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

// Clip shortens b to 20 bytes for quoting in a finding.
func Clip(b []byte) []byte { return b[:min(len(b), 20)] }
