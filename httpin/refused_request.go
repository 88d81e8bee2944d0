package httpin

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"hash"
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

// headBytes is the length of the start of a body that tells it from others. It includes the envelope's control reference.
const headBytes = 4 << 10

// head is the digest of the first headBytes of a body.
type head struct {
	hash.Hash
	size int64
}

// Write implements io.Writer.
func (h *head) Write(p []byte) (int, error) {
	n, _ := h.Hash.Write(p[:min(int64(len(p)), headBytes-h.size)]) // it never fails
	h.size += int64(n)
	return len(p), nil
}

// describe returns what identifies the content of a refused request, so that its resend can be recognised. It must be called
// before the response is sent, and does the same for every partner and sender.
func (o *opened) describe(w http.ResponseWriter, r *http.Request) refusals.Request {
	request := refusals.Request{HasContent: r.ContentLength != 0 || o.partner != nil}
	switch {
	case o.spooled != nil && o.spooled.Blank:
	case o.spooled != nil:
		request.Digests = [][]byte{o.spooled.SHA256[:]}
		if body, ok := o.spooled.Payload.InMemory(); ok {
			request.Digests = refusals.Digests(body)
		}
	case o.head != nil, r.ContentLength == 0, r.Header.Get("Expect") != "":
	case http.NewResponseController(w).SetReadDeadline(time.Now().Add(digestTimeout)) == nil:
		limit := int64(headBytes)
		whole := r.ContentLength > 0 && r.ContentLength <= maxDigestedBody && r.Header.Get("Content-Encoding") == ""
		if whole {
			limit = maxDigestedBody + 1
		}
		o.head = &head{Hash: sha256.New()}
		if body, err := io.ReadAll(io.TeeReader(io.LimitReader(r.Body, limit), o.head)); err != nil {
			w.Header().Set("Connection", "close")
		} else if whole {
			request.Digests = refusals.Digests(body)
		}
	}
	if h := o.head; h != nil && (h.size == headBytes || h.size == r.ContentLength) {
		request.Variant = fmt.Sprint(r.ContentLength, h.Sum(nil))
	} else { // nothing shows that it repeats an earlier request
		request.Variant = rand.Text()
	}
	return request
}

// attribute adds to the line of a refused request the partner that it names, and its transport key. It must be called after the
// response has been sent. p is the authenticated partner, or nil.
func (h *Handler) attribute(line *gateway.Line, r *http.Request, p *partners.Partner) {
	if p == nil && h.Partner != nil {
		if p = h.Partner(chi.URLParam(r, "partner")); p != nil {
			line.Claimed = p.ID
		}
	}
	if id, _ := messageID(r.Header); p != nil && id != "" { // an invalid ID is as good as none
		line.MessageID = dedup.TransportKey(Transport, p.Organisation, id)
	}
	// The journal row has no digest, so it cannot tell a retry from another payload under the same ID.
	line.Request.Journalled = line.MessageID == "" && slices.Contains(journalled, line.Reason)
}
