package mapping

import "github.com/edigw/edigw/internal/doc/model"

const hexDigits = "0123456789abcdef"

// AppendJSON appends s as a JSON string. s is valid UTF-8.
func AppendJSON(dst []byte, s string) []byte {
	dst = append(dst, '"')
	for i := 0; i < len(s); i++ {
		switch c := s[i]; {
		case c == '"' || c == '\\':
			dst = append(dst, '\\', c)
		case c < 0x20:
			dst = append(dst, '\\', 'u', '0', '0', hexDigits[c>>4], hexDigits[c&15])
		default:
			dst = append(dst, c)
		}
	}
	return append(dst, '"')
}

// Repeatable returns a value that is to be copied into any number of entries, or "" if it is too long for a code or an
// identifier. Otherwise a small payload could expand to gigabytes.
func Repeatable(value string) string {
	if len(value) > model.MaxIndexed {
		return ""
	}
	return value
}

// AddLines appends the texts that are not empty.
func AddLines(list []string, texts ...string) []string {
	for _, text := range texts {
		if text != "" {
			list = append(list, text)
		}
	}
	return list
}
