package apiserver

import (
	"cmp"
	"io"
	"math"
	"net/http"
	"time"

	"github.com/edigw/edigw/internal/protocol/httpbody"
)

// net/http sets no deadline on a request body, and drains up to 256 KiB of an unread one before it responds. Without
// these timeouts a client could hold a connection forever by declaring a body and never sending it.
const (
	defaultUnread = 2 * time.Second      // for a body that no route reads
	DefaultPace   = httpbody.DefaultPace // for each paceBytes of a body that is read
	paceBytes     = httpbody.PaceBytes
)

// paced is middleware that applies the body timeouts to every request.
func (a *Server) paced(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ContentLength != 0 {
			b := &pacedBody{Closer: r.Body, body: httpbody.NewBody(w, r, math.MaxInt64, a.pace)}
			b.body.BestEffort = true
			b.leave = func() {
				deadline := time.Now().Add(cmp.Or(a.unread, defaultUnread))
				_ = http.NewResponseController(w).SetReadDeadline(deadline) // a closed connection fails the response instead
			}
			// HTTP/2 responds without draining the body, and a deadline that expired during a slow query would reset
			// the stream (RFC 9113 §5.1).
			if r.ProtoMajor < 2 {
				b.leave()
			}
			copied := *r // net/http recognises its own body by type, so the original request must keep it
			copied.Body = b
			r = &copied
		}
		next.ServeHTTP(w, r)
	})
}

// pacedBody adapts httpbody.Body to a request body.
type pacedBody struct {
	io.Closer
	body  *httpbody.Body
	leave func() // sets the short timeout for the unread rest
}

// Read implements io.Reader.
func (b *pacedBody) Read(p []byte) (int, error) {
	n, err := b.body.Read(p)
	if err == io.EOF {
		b.body.Release()
	}
	return n, err
}
