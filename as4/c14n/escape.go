package c14n

import "bufio"

// Escape tables for text and attribute values (Canonical XML §2.3).
var (
	textEscapes  = [256]string{'&': "&amp;", '<': "&lt;", '>': "&gt;", '\r': "&#xD;"}
	valueEscapes = [256]string{'&': "&amp;", '<': "&lt;", '"': "&quot;", '\t': "&#x9;", '\n': "&#xA;", '\r': "&#xD;"}
)

// escape writes text, replacing each byte that has an entry in escapes. Write errors are reported by out.Flush.
func escape[T string | []byte](out *bufio.Writer, text T, escapes *[256]string) {
	from := 0
	for i := 0; i < len(text); i++ {
		e := escapes[text[i]]
		if e == "" {
			continue
		}
		write(out, text[from:i])
		_, _ = out.WriteString(e) // Flush reports the error
		from = i + 1
	}
	write(out, text[from:])
}

func write[T string | []byte](out *bufio.Writer, text T) {
	switch t := any(text).(type) {
	case string:
		_, _ = out.WriteString(t) // Flush reports the error
	case []byte:
		_, _ = out.Write(t) // Flush reports the error
	}
}
