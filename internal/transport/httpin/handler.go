// Package httpin receives interchanges over plain HTTP at POST /in/{partner}. The protocol is described in
// docs/reference/http.md.
//
// The handler authenticates the partner by token or client certificate, takes the message ID from Idempotency-Key
// (draft-ietf-httpapi-idempotency-key-header-07) or EDI-Message-Id, and verifies Content-Digest (RFC 9530). The
// response is a JSON receipt or problem details (RFC 9457). A duplicate gets the original response with status 200
// instead of 201.
//
// The package does not parse EDI or access the database; it delegates both to Handler.Receive.
package httpin

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"log/slog"
	"net/http"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/protocol/httpbody"
	"github.com/edigw/edigw/internal/protocol/proxy"
	"github.com/edigw/edigw/partners"
)

// Transport identifies plain HTTP in keys, metrics and logs.
const Transport = "http"

// Pattern is the route of the Handler.
const Pattern = "/in/{partner}"

// Handler is the HTTP endpoint. ByToken, Receive and Spool are required.
type Handler struct {
	// ByToken returns the partner that owns a token; see partners.Directory.ByToken.
	ByToken func(plain string) (*partners.Partner, bool)
	// ByCertificate uses the client certificate to authenticate the partner that has the given ID; see
	// partners.Directory.ByCertificate. If ByCertificate is nil, certificates are not accepted.
	ByCertificate func(shown *x509.Certificate, id string) (*partners.Partner, *partners.Certificate, error)
	// Client identifies the client of a request; see proxy.Rule.Of. If it is nil, no proxy is trusted.
	Client func(*http.Request) (proxy.Client, error)
	// Partner returns a partner by ID, so that a failed authentication can be logged under the claimed name. It is
	// called only after the response has been sent, so response times do not reveal which partners exist. It may be
	// nil.
	Partner func(id string) *partners.Partner
	// Receive processes a delivery; see gateway.Gateway.Receive.
	Receive func(context.Context, *gateway.Delivery) (*gateway.Receipt, error)
	// Pace applies the partner's rate limit before the body is read; see gateway.Gateway.Pace. It may be nil.
	Pace func(*partners.Partner) error
	// Admit limits a partner's concurrent deliveries before the body is read; see gateway.Gateway.Admit. It may be
	// nil.
	Admit func(*partners.Partner) (leave func(), ok bool)
	// Reserve refuses a concurrent copy of a large message before its body is read; see gateway.Gateway.Reserve. It
	// may be nil.
	Reserve func(partner, transportKey string) (release func(), ok bool)

	Spool   *gateway.Spool
	Limits  Limits
	Metrics *gateway.Metrics // may be nil
	Now     func() time.Time // nil means time.Now
	Log     *slog.Logger     // nil means slog.Default
}

// Routes returns a router with POST /in/{partner}. Callers may add or replace routes. All unknown paths get the
// same response.
func Routes(h *Handler) *chi.Mux {
	mux := chi.NewRouter()
	mux.Use(decodeUnreserved)
	mux.NotFound(func(w http.ResponseWriter, r *http.Request) {
		refuseUnread(w, r, &refusal{problem: "not-found"})
	})
	mux.MethodNotAllowed(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Allow", http.MethodPost) // RFC 9110 §15.5.6
		refuseUnread(w, r, &refusal{problem: "method-not-allowed"})
	})
	mux.Method(http.MethodPost, Pattern, h)
	return mux
}

// ServeHTTP receives one delivery and responds with a receipt or a problem.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	start := time.Now()
	defer h.Metrics.Enter(Transport)()
	client, reason, err := proxy.Identify(h.Client, r)
	line := &gateway.Line{Transport: Transport, Partner: gateway.UnknownPartner, Remote: client.Address}

	d := &opened{}
	if err != nil {
		err = &refusal{problem: "unauthorized", reason: reason, cause: err}
	} else {
		d, err = h.open(w, r, client)
	}
	defer d.close()
	unread := d.spooled == nil && r.ContentLength != 0
	if d.partner != nil {
		line.Partner, line.MessageID = d.partner.ID, d.key
	}
	if err == nil {
		line.Bytes = d.delivery.Payload.Size()
		line.Receipt, err = h.receive(r.Context(), d)
	}
	if err != nil {
		line.Request = d.describe(w, r, err)
	}
	d.close() // release before responding, because the sender may resend at once
	if err == nil {
		line.Status, line.Lost = acknowledge(w, line.Receipt)
	} else {
		line.Status, line.Lost = refuse(w, r, err, unread)
		line.Reason, line.Err = reasonOf(err)
		h.attribute(line, r, d.partner)
	}
	line.Took = time.Since(start)
	h.Metrics.Count(line, h.now())
	if d.partner != nil && h.Metrics != nil {
		header := cmp.Or(line.Request.Header, streamHeaderDigest(r)) // describe may have changed the header
		h.Metrics.Refusals.Answer(d.partner.ID, line.Remote, header, h.now().Add(-line.Took))
	}
	line.Write(r.Context(), h.log())
	if unread {
		httpbody.Linger(w, r)
	}
	if d.partner == nil {
		h.journalAuthFailure(r, line)
	}
}

func (h *Handler) receive(ctx context.Context, d *opened) (*gateway.Receipt, error) {
	r, err := h.Receive(ctx, d.delivery)
	if err == nil && (r == nil || r.Rendered.Status == 0) {
		return nil, errors.New("the gateway returned no response for the delivery")
	}
	return r, err
}

func (h *Handler) now() time.Time {
	if h.Now != nil {
		return h.Now()
	}
	return time.Now()
}

func (h *Handler) log() *slog.Logger {
	if h.Log != nil {
		return h.Log
	}
	return slog.Default()
}
