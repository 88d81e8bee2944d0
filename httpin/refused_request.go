package httpin

import (
	"bytes"
	"compress/gzip"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"strings"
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

// head keeps the first bytes of a body as it was sent.
type head struct{ bytes []byte }

// Write implements io.Writer.
func (h *head) Write(p []byte) (int, error) {
	h.bytes = append(h.bytes, p[:min(len(p), refusals.StartBytes-len(h.bytes))]...)
	return len(p), nil
}

// describe returns what identifies the content of a refused request, so that its resend can be recognised. It must be called
// before the response is sent, and does the same for every partner and sender.
func (o *opened) describe(w http.ResponseWriter, r *http.Request) refusals.Request {
	var sent []byte
	whole := r.ContentLength == 0
	switch {
	case o.head != nil:
		sent = o.head.bytes
	case !whole && r.Header.Get("Expect") == "":
		sent, whole = readRefused(w, r)
	}
	request := refusals.Request{Variant: rand.Text()} // nothing shows that it repeats an earlier request
	if len(sent) >= refusals.StartBytes || int64(len(sent)) == r.ContentLength {
		request.Variant = fmt.Sprint(r.ContentLength, sha256.Sum256(sent[:min(len(sent), refusals.StartBytes)]))
	}

	payload, length := sent, r.ContentLength
	if strings.Contains(strings.ToLower(r.Header.Get("Content-Encoding")), "gzip") && length != 0 {
		payload, whole = decompressedStart(sent, whole)
		length = -1
	}
	if o.spooled != nil {
		request.Digests = [][]byte{o.spooled.SHA256[:]}
		length = o.spooled.Payload.Size()
		if body, ok := o.spooled.Payload.InMemory(); ok {
			payload, whole = body, true
		}
	}
	if whole && len(bytes.TrimSpace(payload)) == 0 || o.spooled != nil && o.spooled.Blank {
		// A monitor names no message. A partner that does so has lost the content, and any payload under that ID is its resend.
		id, _ := messageID(r.Header)
		return refusals.Request{HasContent: o.partner != nil && id != "", Variant: request.Variant}
	}
	if whole {
		request.Digests = refusals.Digests(payload)
		length = int64(len(payload))
	}
	request.Start = refusals.StartOf(length, payload[:min(len(payload), maxDigestedBody)])
	request.HasContent = true
	return request
}

// readRefused reads a body that the gateway has not begun to read: all of a small one, and the start of another.
func readRefused(w http.ResponseWriter, r *http.Request) (sent []byte, whole bool) {
	if http.NewResponseController(w).SetReadDeadline(time.Now().Add(digestTimeout)) != nil {
		return nil, false
	}
	limit := int64(maxDigestedBody + 1)
	if r.ContentLength > maxDigestedBody {
		limit = refusals.StartBytes
	}
	sent, err := io.ReadAll(io.LimitReader(r.Body, limit))
	if err != nil {
		w.Header().Set("Connection", "close")
	}
	return sent, err == nil && int64(len(sent)) < limit
}

// decompressedStart returns the content of a gzip stream up to maxDigestedBody, or as much as its start holds.
func decompressedStart(sent []byte, wholeStream bool) (payload []byte, whole bool) {
	stream, err := gzip.NewReader(bytes.NewReader(sent))
	if err != nil {
		return nil, false
	}
	payload, err = io.ReadAll(io.LimitReader(stream, maxDigestedBody+1))
	return payload, wholeStream && err == nil && len(payload) <= maxDigestedBody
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
}
