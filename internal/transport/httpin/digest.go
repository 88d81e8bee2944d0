package httpin

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"strings"
)

// digests holds the supported values of Content-Digest; absent ones are nil. The other registered algorithms are
// insecure (RFC 9530 §5) and are ignored.
type digests struct {
	sha256, sha512 []byte
}

func (d digests) any() bool { return d.sha256 != nil || d.sha512 != nil }

// wantedDigests parses Content-Digest, a structured-field dictionary of byte sequences (RFC 9530 §2, RFC 9651
// §4.2.2). It rejects a malformed digest, and a header without a supported algorithm, because the sender expects a
// check that would not happen.
func wantedDigests(values []string) (digests, error) {
	var d digests
	var others []string
	for _, member := range members(strings.Join(values, ",")) {
		name, value, _ := strings.Cut(member, "=")
		size := 0
		// QUIRK: dictionary keys must be lower case, but some senders write SHA-256 as in RFC 3230.
		switch strings.ToLower(strings.TrimRight(name, " \t")) {
		case "sha-256":
			size = 32
		case "sha-512":
			size = 64
		default:
			others = append(others, name)
			continue
		}
		sum, ok := byteSequence(strings.TrimLeft(value, " \t"))
		if !ok || len(sum) != size {
			return digests{}, &refusal{problem: "invalid-content-digest", detail: fmt.Sprintf("The %s value in Content-Digest must be a digest of %d bytes, encoded in base64 and enclosed in colons.", name, size)}
		}
		if size == 32 {
			d.sha256 = sum
		} else {
			d.sha512 = sum
		}
	}
	if !d.any() && len(others) > 0 {
		return digests{}, &refusal{problem: "invalid-content-digest", detail: fmt.Sprintf("Content-Digest lists only unsupported "+
			"algorithms: %q. Add sha-256 or sha-512, or omit the header.", shortened(strings.Join(others, ", ")))}
	}
	return d, nil
}

// shortened truncates sender text for an error message.
func shortened(s string) string {
	if len(s) > 60 {
		return s[:60] + "…"
	}
	return s
}

// members splits a dictionary at commas outside strings.
func members(s string) []string {
	var list []string
	from, inString := 0, false
	cut := func(to int) {
		if m := strings.Trim(s[from:to], " \t"); m != "" {
			list = append(list, m)
		}
		from = to + 1
	}
	for i := 0; i < len(s); i++ {
		switch {
		case s[i] == '\\' && inString:
			i++
		case s[i] == '"':
			inString = !inString
		case s[i] == ',' && !inString:
			cut(i)
		}
	}
	if from < len(s) {
		cut(len(s))
	}
	return list
}

// byteSequence parses ":base64:" with optional parameters.
func byteSequence(s string) ([]byte, bool) {
	if !strings.HasPrefix(s, ":") {
		return nil, false
	}
	text, rest, ok := strings.Cut(s[1:], ":")
	if !ok || rest != "" && !strings.HasPrefix(strings.TrimLeft(rest, " "), ";") {
		return nil, false
	}
	// QUIRK: base64 padding is optional (RFC 9651 §4.2.7).
	sum, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(text, "="))
	return sum, err == nil
}

// mismatch returns the name of a digest that differs, or "".
func (d digests) mismatch(sum256, sum512 []byte) string {
	switch {
	case d.sha256 != nil && !bytes.Equal(d.sha256, sum256):
		return "sha-256"
	case d.sha512 != nil && !bytes.Equal(d.sha512, sum512):
		return "sha-512"
	}
	return ""
}
