package as2

import (
	"net/http"

	"github.com/edigw/edigw/internal/protocol/mimeentity"
)

// outerEntity converts an HTTP message to a MIME entity with its content headers (RFC 4130 §5.2.1). The first
// occurrence of a repeated header is used.
func outerEntity(h http.Header, body []byte) *mimeentity.Entity {
	e := &mimeentity.Entity{Body: body}
	for _, name := range []string{"Content-Type", "Content-Transfer-Encoding", "Content-Disposition"} {
		if v := h.Get(name); v != "" {
			e.Fields = append(e.Fields, mimeentity.Field{Name: name, Value: v})
		}
	}
	return e
}
