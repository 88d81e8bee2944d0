package as4

import (
	"errors"
	"strings"

	"github.com/edigw/edigw/internal/protocol/mimeentity"
)

// mediaType parses a Content-Type leniently (RFC 2045 §5.1), but rejects anything ambiguous.
func mediaType(s string) (mimeentity.Value, error) {
	m := mimeentity.ParseValue(s)
	if kind, sub, ok := strings.Cut(m.Word, "/"); !ok || kind == "" || sub == "" || strings.ContainsAny(m.Word, `"=,`) {
		return m, errors.New("expected a media type such as application/soap+xml")
	}
	if m.Doubt != "" {
		return m, errors.New(m.Doubt)
	}
	return m, nil
}

// linearSpace is the white space of MIME and XML alike.
const linearSpace = " \t\r\n"

// quote formats a parameter value (RFC 2045 §5.1).
func quote(s string) string {
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(s) + `"`
}
