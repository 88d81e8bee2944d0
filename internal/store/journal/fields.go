package journal

import "strings"

// Field is a header field of a response.
type Field struct{ Name, Value string }

// Fields is an ordered list of header fields.
type Fields []Field

// String returns one line per field. CR, LF and NUL become spaces (RFC 9110 §5.5).
func (f Fields) String() string {
	var b strings.Builder
	for _, x := range f {
		b.WriteString(x.Name)
		b.WriteString(": ")
		b.WriteString(oneLine.Replace(x.Value))
		b.WriteByte('\n')
	}
	return b.String()
}

var oneLine = strings.NewReplacer("\r", " ", "\n", " ", "\x00", " ")

// ParseFields parses the output of String.
func ParseFields(s string) Fields {
	var f Fields
	for line := range strings.Lines(s) {
		if name, value, ok := strings.Cut(strings.TrimSuffix(line, "\n"), ": "); ok {
			f = append(f, Field{name, value})
		}
	}
	return f
}

// Size returns the approximate size of the fields in bytes.
func (f Fields) Size() int {
	n := 0
	for _, x := range f {
		n += len(x.Name) + len(x.Value)
	}
	return n
}
