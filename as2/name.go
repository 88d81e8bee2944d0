package as2

import (
	"fmt"
	"strings"
)

// longestName is the maximum length of an AS2 name (RFC 4130 §6.2).
const longestName = 128

// Name is an AS2-From or AS2-To value (RFC 4130 §6.2). The original spelling is kept because the MDN echoes it.
type Name struct {
	Plain string // unquoted and unescaped; case-sensitive
	Raw   string // as received
}

// ParseName parses an AS2 name. It fails if the name is empty, too long or contains control characters.
//
// QUIRK: ParseName accepts unquoted names that contain spaces. If a name has an opening quote but no closing quote, the
// quote is treated as part of the name.
func ParseName(raw string) (Name, error) {
	n := Name{Raw: strings.Trim(raw, " \t")}
	n.Plain = n.Raw
	if inner, ok := unquoted(n.Raw); ok {
		n.Plain = inner
	}
	switch {
	case n.Plain == "":
		return n, fmt.Errorf("the name is empty")
	case len(n.Plain) > longestName:
		return n, fmt.Errorf("the name has %d characters; the limit is %d", len(n.Plain), longestName)
	}
	for i := range len(n.Plain) {
		if c := n.Plain[i]; c < 0x20 || c == 0x7f {
			return n, fmt.Errorf("character %d of the name is a control character", i+1)
		}
	}
	return n, nil
}

// NameOf converts an unquoted name to a Name, adding quotes to the Raw form only if they are required.
func NameOf(plain string) Name {
	if !strings.ContainsAny(plain, " \"\\") {
		return Name{plain, plain}
	}
	return Name{plain, `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(plain) + `"`}
}

// unquoted returns the content of s if s is exactly one quoted string.
func unquoted(s string) (string, bool) {
	if len(s) < 2 || s[0] != '"' {
		return "", false
	}
	var b strings.Builder
	for i := 1; i < len(s); i++ {
		switch c := s[i]; {
		case c == '"':
			return b.String(), i == len(s)-1
		case c == '\\' && i+1 < len(s) && (s[i+1] == '"' || s[i+1] == '\\'):
			i++
			b.WriteByte(s[i])
		default:
			b.WriteByte(c)
		}
	}
	return "", false
}
