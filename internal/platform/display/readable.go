package display

import (
	"regexp"
	"strings"
)

// unreadable matches a control character other than white space, or the replacement character, which also stands for an
// invalid byte.
const unreadable = `[\x00-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f\x{fffd}]`

var (
	// Random bytes are often printable, so a few readable characters do not end binary data.
	binaryRun = regexp.MustCompile(`(?s)` + unreadable + `(?:.{0,12}` + unreadable + `)*`)
	lineBreak = regexp.MustCompile(`\s*[\r\n]\s*`)
)

// Readable turns the text of a failure into one line without binary content. It joins lines, such as those of errors.Join,
// with semicolons. Binary data becomes "[binary data]", and a single unreadable character a question mark.
func Readable(s string) string {
	s = binaryRun.ReplaceAllStringFunc(s, func(run string) string {
		if len([]rune(run)) == 1 {
			return "?"
		}
		return "[binary data]"
	})
	return strings.ReplaceAll(lineBreak.ReplaceAllString(strings.TrimSpace(s), "; "), "\t", " ")
}
