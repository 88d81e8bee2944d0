package httpin

import (
	"errors"
	"fmt"
	"mime"
	"net/http"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/protocol/filetimes"
	"github.com/edigw/edigw/internal/protocol/mimeentity"
	"github.com/edigw/edigw/internal/protocol/proxy"
	"github.com/edigw/edigw/partners"
)

// opened is the state of one request. Fields stay zero until their stage is reached.
type opened struct {
	partner  *partners.Partner
	key      string // transport key; empty without a message ID
	leave    func() // of the delivery slot; may be nil
	release  func() // of the key reservation; may be nil
	spooled  *gateway.Spooled
	delivery *gateway.Delivery
	head     *head // set before the body is read
	closed   bool
}

// close releases the request's resources. It may be called more than once.
func (o *opened) close() {
	if o.closed {
		return
	}
	o.closed = true
	if o.spooled != nil {
		_ = o.spooled.Close() // the payload is discarded either way
	}
	if o.release != nil {
		o.release()
	}
	if o.leave != nil {
		o.leave()
	}
}

// open authenticates the partner, reads the message ID and then spools the body. The error is a *refusal, a
// *gateway.Paused or internal. The result is never nil and must be closed.
func (h *Handler) open(w http.ResponseWriter, r *http.Request, client proxy.Client) (*opened, error) {
	o := &opened{}
	p, err := h.authenticate(r, client)
	if err != nil {
		return o, err
	}
	o.partner = p
	if !p.CanDeliver() {
		return o, &gateway.Paused{Partner: p.ID}
	}
	if h.Pace != nil {
		if err := h.Pace(p); err != nil {
			return o, err
		}
	}
	if h.Admit != nil {
		leave, ok := h.Admit(p)
		if !ok {
			return o, gateway.ErrCrowded
		}
		o.leave = leave
	}
	id, err := messageID(r.Header)
	if err != nil {
		return o, err
	}
	if id != "" {
		o.key = dedup.TransportKey(Transport, p.Organisation, id)
	}
	wants, err := wantedDigests(r.Header.Values("Content-Digest"))
	if err != nil {
		return o, err
	}
	if err := acceptable(r.Header); err != nil {
		return o, err
	}
	if err := h.reserve(o, r); err != nil {
		return o, err
	}
	body, err := h.body(w, r, wants)
	if err != nil {
		return o, err
	}
	o.head = &head{}
	body.wire.Copies = append(body.wire.Copies, o.head)
	o.spooled, err = body.take(h.Spool, p)
	if err != nil {
		return o, err
	}
	if o.spooled.Blank {
		return o, &refusal{problem: "empty"}
	}
	times := filetimes.Of(r.Header)
	o.delivery = &gateway.Delivery{
		Transport:           Transport,
		Partner:             p,
		MaxBody:             h.Limits.withDefaults().MaxBody,
		TransportID:         o.key,
		Payload:             o.spooled.Payload,
		SHA256:              o.spooled.SHA256,
		Received:            h.now(),
		Queued:              times.Queued,
		Modified:            times.Modified,
		Remote:              client.Address,
		Filename:            mimeentity.Filename(r.Header.Get("Content-Disposition"), r.Header.Get("Content-Type")),
		Charsets:            []string{mimeentity.ParseValue(r.Header.Get("Content-Type")).Parameters["charset"]},
		Render:              Render,
		WithAcknowledgement: p.Policy.Acknowledge == "response",
	}
	if wrong := body.verify(); wrong != nil {
		// A failed verification is quarantined and journalled, so that both sides can diagnose it.
		o.delivery.Fault = &gateway.Rejection{Answer: gateway.ToldFaulty, Reason: wrong.problem, Detail: wrong.text()}
	}
	return o, nil
}

// waitingCopyBytes is the largest concurrent copy of a message that is read and waits for the first copy's response. A
// larger copy is refused unread.
const waitingCopyBytes = 1 << 20

// reserve claims the transport key of a large body before it is read.
func (h *Handler) reserve(o *opened, r *http.Request) error {
	if o.key == "" || h.Reserve == nil || r.ContentLength >= 0 && r.ContentLength <= waitingCopyBytes {
		return nil
	}
	release, ok := h.Reserve(o.partner.ID, o.key)
	if !ok {
		return gateway.ErrBusy
	}
	o.release = release
	return nil
}

// acceptable checks the Content-Type.
func acceptable(header http.Header) error {
	media, _, err := mime.ParseMediaType(header.Get("Content-Type"))
	// QUIRK: senders declare arbitrary or invalid types; curl --data-binary sends application/x-www-form-urlencoded.
	// The syntax is detected from the content, so only multipart bodies are rejected.
	if (err == nil || errors.Is(err, mime.ErrInvalidMediaParameter)) && strings.HasPrefix(media, "multipart/") {
		hint := "Send the interchange as the raw request body."
		switch media {
		case "multipart/form-data":
			hint = "Send the interchange as the raw request body. With curl, use --data-binary @file instead of -F."
		case "multipart/signed", "multipart/report":
			hint = "Send the interchange as the raw request body, without S/MIME signing or encryption."
		}
		return &refusal{problem: "unsupported-content-type", detail: fmt.Sprintf("Content-Type %s is not supported. %s", media, hint)}
	}
	return nil
}
