package baselines

import (
	"regexp"
	"strconv"
	"strings"
)

// Reference is an interchange key split into a series and a sequence number.
type Reference struct {
	Series string // the key without the number: syntax, addresses, prefix and application reference
	Test   bool
	Number int64
	Width  int // number of digits if the number is zero-padded, and 0 otherwise
}

// maxDigits is the length of the longest sequence number. A longer number is a timestamp or random, and may not fit in
// an int64.
const maxDigits = 17

var (
	datePattern    = regexp.MustCompile(`^[0-9]{8}$`)
	trailingDigits = regexp.MustCompile(`[0-9]+$`)
)

// ReferenceOf parses an interchange key (see dedup.InterchangeKey). It returns false if the key has no sequence number.
// This is the case if the key is a digest, if it identifies a file without an interchange, or if its reference does not
// end in a digit.
//
// The application reference (UNB 0026) is part of the series, because a partner that has the key_includes_application
// setting uses a separate counter for each application. A trailing date is not part of the series; whether the numbers
// restart each day is inferred from the traffic.
func ReferenceOf(key string) (Reference, bool) {
	fields := splitKey(key)
	syntax := fields[0]
	if syntax != "unb" && syntax != "isa" {
		return Reference{}, false
	}
	fields = fields[1:]
	test := len(fields) > 5 && fields[0] == "test"
	if test {
		fields = fields[1:]
	}
	if len(fields) < 5 {
		return Reference{}, false
	}
	rest := fields[5:]
	if n := len(rest); n > 0 && datePattern.MatchString(rest[n-1]) {
		rest = rest[:n-1]
	}
	text := fields[4]
	digits := trailingDigits.FindString(text)
	if digits == "" || len(digits) > maxDigits {
		return Reference{}, false
	}
	n, err := strconv.ParseInt(digits, 10, 64)
	if err != nil {
		return Reference{}, false
	}
	r := Reference{Test: test, Number: n}
	var s strings.Builder
	s.WriteString(syntax)
	if test {
		s.WriteString(":test")
	}
	for _, f := range fields[:4] {
		s.WriteString(":" + f)
	}
	s.WriteString(":" + strings.TrimSuffix(text, digits) + "#")
	for _, f := range rest {
		s.WriteString(":" + f)
	}
	r.Series = s.String()
	if digits[0] == '0' && len(digits) > 1 {
		r.Width = len(digits)
	}
	return r, true
}

// splitKey splits a key at the colons that are not escaped with a backslash.
func splitKey(key string) (fields []string) {
	from := 0
	for i := 0; i < len(key); i++ {
		switch key[i] {
		case '\\':
			i++
		case ':':
			fields = append(fields, key[from:i])
			from = i + 1
		}
	}
	return append(fields, key[from:])
}

// formatReference returns the control reference for a number in a series, as the sender writes it.
func formatReference(series string, n int64, width int) string {
	digits := strconv.FormatInt(n, 10)
	if len(digits) < width {
		digits = strings.Repeat("0", width-len(digits)) + digits
	}
	fields := splitKey(series)
	for _, f := range fields {
		if prefix, ok := strings.CutSuffix(f, "#"); ok {
			return prefix + digits
		}
	}
	return digits
}

// interchangeKey returns the interchange key for a number in a series. If the partner's keys include the date, the
// result is a prefix of the key.
func interchangeKey(series string, n int64, width int) string {
	i := strings.LastIndex(series, "#")
	j := strings.LastIndexByte(series[:i], ':')
	return series[:j+1] + formatReference(series, n, width) + series[i+1:]
}

// isTest reports whether a series consists of test interchanges.
func isTest(series string) bool {
	fields := splitKey(series)
	return len(fields) > 6 && fields[1] == "test"
}
