package httpin

import (
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/inbound/refusals"
	"github.com/edigw/edigw/partners"
)

// The size of a refused body that is read for its digest, and the time allowed for that. net/http would read as much, for as
// long, to reuse the connection; see wire.LeaveUnread.
const (
	maxDigestedBody = 64 << 10
	digestTimeout   = 2 * time.Second
)

// describe returns what identifies the content of a refused request, so that its resend can be recognised. It must be called
// before the response is sent, and does the same for every partner and sender.
func (o *opened) describe(w http.ResponseWriter, r *http.Request) refusals.Request {
	request := refusals.Request{HasContent: r.ContentLength != 0 || o.partner != nil, Length: r.ContentLength}
	switch {
	case o.spooled != nil && o.spooled.Blank:
	case o.spooled != nil:
		request.Digests = [][]byte{o.spooled.SHA256[:]}
		if body, ok := o.spooled.Payload.InMemory(); ok {
			request.Digests = refusals.Digests(body)
		}
	case o.reading, r.ContentLength <= 0, r.ContentLength > maxDigestedBody:
	case r.Header.Get("Expect") != "", r.Header.Get("Content-Encoding") != "":
	case http.NewResponseController(w).SetReadDeadline(time.Now().Add(digestTimeout)) == nil:
		if body, err := io.ReadAll(r.Body); err == nil {
			request.Digests = refusals.Digests(body)
		} else {
			w.Header().Set("Connection", "close")
		}
	}
	return request
}

// attribute adds to the line of a refused request the partner that it names, and its transport key. It must be called after the
// response has been sent. p is the authenticated partner, or nil.
func (h *Handler) attribute(line *gateway.Line, r *http.Request, p *partners.Partner) {
	if p == nil && h.Partner != nil {
		if p = h.Partner(chi.URLParam(r, "partner")); p != nil {
			line.Claimed = p.ID
			line.Request.Journalled = slices.Contains(journalled, line.Reason)
		}
	}
	if id, _ := messageID(r.Header); p != nil && id != "" { // an invalid ID is as good as none
		line.MessageID = dedup.TransportKey(Transport, p.Organisation, id)
	}
}
