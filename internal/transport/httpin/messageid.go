package httpin

import (
	"fmt"
	"net/http"
	"strings"
)

// longestID is the maximum length of a message ID.
const longestID = 255

// messageID returns the ID from Idempotency-Key or EDI-Message-Id, or "". If both are present they must match.
func messageID(header http.Header) (string, error) {
	id := ""
	for _, name := range []string{"Idempotency-Key", "EDI-Message-Id"} {
		for _, value := range header.Values(name) {
			v, err := parseMessageID(value)
			if err != nil {
				return "", &refusal{problem: "invalid-message-id", detail: fmt.Sprintf("%s: %s.", name, err)}
			}
			if id != "" && v != id {
				return "", &refusal{problem: "invalid-message-id", detail: name + " conflicts with another message ID in the request. Send only one."}
			}
			id = v
		}
	}
	return id, nil
}

// parseMessageID parses a structured-field string (RFC 9651 §4.2.5), ignoring parameters, or takes an unquoted value
// literally.
//
// QUIRK: draft-ietf-httpapi-idempotency-key-header-07 §2.1 requires quotes, but few clients send them. Both forms are
// the same ID.
func parseMessageID(value string) (string, error) {
	value = strings.Trim(value, " \t")
	if strings.HasPrefix(value, `"`) {
		inner, rest, ok := quoted(value)
		if !ok || rest != "" && !strings.HasPrefix(rest, ";") {
			return "", fmt.Errorf("a quoted value must be one complete string, with \" and \\ escaped by \\")
		}
		value = inner
	}
	if value == "" {
		return "", fmt.Errorf("the ID is empty; omit the header if the message has no ID")
	}
	if len(value) > longestID {
		return "", fmt.Errorf("the ID has %d characters; the limit is %d", len(value), longestID)
	}
	for i := range len(value) {
		if value[i] < 0x20 || value[i] > 0x7e {
			return "", fmt.Errorf("character %d of the ID is not printable ASCII", i+1)
		}
	}
	return value, nil
}

// quoted parses a structured-field string at the start of s.
func quoted(s string) (inner, rest string, ok bool) {
	var b strings.Builder
	for i := 1; i < len(s); i++ {
		switch c := s[i]; {
		case c == '"':
			return b.String(), strings.TrimLeft(s[i+1:], " "), true
		case c == '\\':
			i++
			if i == len(s) || s[i] != '"' && s[i] != '\\' {
				return "", "", false
			}
			b.WriteByte(s[i])
		case c < 0x20 || c > 0x7e:
			return "", "", false
		default:
			b.WriteByte(c)
		}
	}
	return "", "", false
}
