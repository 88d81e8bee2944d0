package infoset

import "unicode/utf8"

// Byte classes for scanning text.
const (
	ordinary  = iota
	special   // <, &, CR and ] need special handling
	forbidden // not a Char (XML 1.0 §2.2)
	multibyte // part of a UTF-8 sequence, or invalid
)

var classes = func() (c [256]byte) {
	for b := range c {
		switch {
		case b == '\t' || b == '\n':
		case b == '<' || b == '&' || b == '\r' || b == ']':
			c[b] = special
		case b < ' ':
			c[b] = forbidden
		case b >= utf8.RuneSelf:
			c[b] = multibyte
		}
	}
	return c
}()

// isChar is XML 1.0 §2.2 Char.
func isChar(c rune) bool {
	return c >= ' ' && c <= 0xD7FF || c == '\t' || c == '\n' || c == '\r' || c >= 0xE000 && c <= 0xFFFD || c >= 0x10000 && c <= utf8.MaxRune
}

// isNameStart is XML 1.0 §2.3 NameStartChar without the colon.
func isNameStart(c rune) bool {
	switch {
	case c < utf8.RuneSelf:
		return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c == '_'
	case c < 0x2000:
		return c >= 0xC0 && c != 0xD7 && c != 0xF7 && (c < 0x300 || c >= 0x370) && c != 0x37E
	case c < 0x10000:
		return c == 0x200C || c == 0x200D || c >= 0x2070 && c <= 0x218F || c >= 0x2C00 && c <= 0x2FEF ||
			c >= 0x3001 && c <= 0xD7FF || c >= 0xF900 && c <= 0xFDCF || c >= 0xFDF0 && c <= 0xFFFD
	}
	return c <= 0xEFFFF
}

// isName is XML 1.0 §2.3 NameChar without the colon.
func isName(c rune) bool {
	return isNameStart(c) || c >= '0' && c <= '9' || c == '-' || c == '.' || c == 0xB7 ||
		c >= 0x300 && c <= 0x36F || c == 0x203F || c == 0x2040
}

func isSpace(b byte) bool { return b == ' ' || b == '\t' || b == '\n' || b == '\r' }

// rune returns the next character and its size in bytes without consuming it. It fails if that is not an XML Char.
func (r *Reader) rune(within string) (c rune, size int, err error) {
	if r.from < r.to && r.window[r.from] >= ' ' && r.window[r.from] < utf8.RuneSelf {
		return rune(r.window[r.from]), 1, nil
	}
	for !utf8.FullRune(r.window[r.from:r.to]) {
		if !r.more() {
			if r.from < r.to {
				break // the input ends within a character
			}
			return 0, 0, r.cut(within)
		}
	}
	c, size = utf8.DecodeRune(r.window[r.from:r.to])
	if c == utf8.RuneError && size <= 1 {
		return 0, 0, r.fault("the byte %#02x is not valid UTF-8", r.window[r.from])
	}
	if !isChar(c) {
		return 0, 0, r.fault("the character %U is not allowed in XML", c)
	}
	return c, size, nil
}

// asciiName marks the ASCII characters of a qualified name.
var asciiName = func() (table [256]bool) {
	for c := range rune(utf8.RuneSelf) {
		table[c] = isName(c) || c == ':'
	}
	return table
}()

// ncname reads a name without a colon: Namespaces in XML 1.0 §3 NCName.
func (r *Reader) ncname(of string) (string, error) {
	r.scratch = r.scratch[:0]
	for {
		c, size, err := r.rune(of)
		if err != nil {
			return "", err
		}
		if len(r.scratch) == 0 && !isNameStart(c) {
			return "", r.fault("expected the name of %s, but found %q", of, c)
		}
		if !isName(c) {
			return r.intern(r.scratch), nil
		}
		r.scratch = append(r.scratch, r.window[r.from:r.from+size]...)
		r.from += size
		if len(r.scratch) > r.limits.Names {
			return "", r.fault("a name is longer than %d bytes", r.limits.Names)
		}
	}
}

const maxInterned = 512

// intern returns b as a shared string. A document has few distinct names, so this avoids most allocations.
func (r *Reader) intern(b []byte) string {
	if s, ok := r.interned[string(b)]; ok {
		return s
	}
	s := string(b)
	if len(r.interned) < maxInterned {
		r.interned[s] = s
	}
	return s
}

// qname reads a name with or without a prefix: Namespaces in XML 1.0 §4 QName.
func (r *Reader) qname(of string) (prefix, local string, err error) {
	rest := r.window[r.from:r.to]
	n := 0
	for n < len(rest) && asciiName[rest[n]] {
		n++
	}
	if n == 0 || n == len(rest) || rest[n] < ' ' || rest[n] >= utf8.RuneSelf { // the name may continue, or be invalid
		return r.parseQName(of)
	}
	known := &r.names[(n*31+int(rest[n-1])*7+int(rest[n/2])*3+int(rest[n/3]))%len(r.names)]
	if known.text == string(rest[:n]) {
		r.from += n
		return known.prefix, known.local, nil
	}
	text := r.intern(rest[:min(n, 2*r.limits.Names+1)]) // before the window can move
	if prefix, local, err = r.parseQName(of); err == nil {
		*known = cachedName{text, prefix, local}
	}
	return prefix, local, err
}

// cachedName is a qualified name that has been validated. A document repeats few names many times.
type cachedName struct{ text, prefix, local string }

func (r *Reader) parseQName(of string) (prefix, local string, err error) {
	if local, err = r.ncname(of); err != nil {
		return "", "", err
	}
	if r.take(":") {
		prefix = local
		if local, err = r.ncname(of); err != nil {
			return "", "", err
		}
		if r.has(":") {
			return "", "", r.fault("the name that begins with %s:%s has a second colon", prefix, local)
		}
	}
	return prefix, local, nil
}

// SkipSpace discards the white space that follows the last tag. For a caller that ignores indentation, that is cheaper
// than receiving it as an item.
func (r *Reader) SkipSpace() { r.space() }

// space consumes white space and reports whether there was any.
func (r *Reader) space() (any bool) {
	for r.from < r.to || r.more() {
		rest, n := r.window[r.from:r.to], 0
		for n < len(rest) && isSpace(rest[n]) {
			n++
		}
		if r.from, any = r.from+n, any || n > 0; n < len(rest) {
			break
		}
	}
	return any
}
