package as4

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/internal/protocol/httpbody"
	"github.com/edigw/edigw/internal/protocol/proxy"
	"github.com/edigw/edigw/partners"
)

// Transport identifies AS4 in keys, metrics and logs.
const Transport = "as4"

// Handler is the AS4 endpoint. ByParties, Signers, Decrypters, Receive and Spool are required.
type Handler struct {
	// ByParties returns the partner for an eb:From and eb:To pair, or nil; see partners.Directory.ByAS4.
	ByParties func(from, fromType, to, toType string) *partners.Partner
	// Signers returns an organisation's signing keys, most recently activated first. The list may be empty.
	Signers func(ctx context.Context, organisation string) ([]*wssec.Signing, error)
	// NamedSigner returns the signing key with the label in a partner's route.key, or an error. If it is nil, nothing can
	// be signed for such a partner.
	NamedSigner func(ctx context.Context, organisation, label string) (*wssec.Signing, error)
	// Decrypters returns an organisation's decryption keys. If there are none, encrypted messages are answered with a
	// retryable error.
	Decrypters func(ctx context.Context, organisation string) ([]wssec.DecryptionKey, error)
	// Client identifies the client of a request; see proxy.Rule.Of. If it is nil, no proxy is trusted.
	Client func(*http.Request) (proxy.Client, error)
	// Receive processes a delivery; see gateway.Gateway.Receive.
	Receive func(context.Context, *gateway.Delivery) (*gateway.Receipt, error)
	// Leads reports whether text starts with an interchange. Beside one, a part that cannot hold a document is stored as
	// evidence only. If Leads is nil, every part is processed.
	Leads func(text []byte) bool
	// Admit applies admission control to a delivery before its attachments are read; see gateway.Gateway.AdmitUnproved.
	// The sender counts as unauthenticated at this point, because the envelope may be a replay. Admit may be nil.
	Admit func(p *partners.Partner, address string) (*gateway.Entry, bool)
	// Reserve limits how many copies of the same large message are received at once. It is called before the
	// attachments are read; see gateway.Gateway.ReserveUnproved. Reserve may be nil.
	Reserve func(partner, transportKey string) (release func(), ok bool)

	Spool   *gateway.Spool
	Limits  Limits
	Metrics *gateway.Metrics // may be nil
	Now     func() time.Time // defaults to time.Now
	NewID   func() uuid.UUID // by default, a version 4 UUID is generated
	Log     *slog.Logger     // defaults to slog.Default

	preAuth  gateway.Crowd     // bytes of requests whose envelope is not yet authenticated
	parsers  admission.Limiter // envelopes being parsed
	captures admission.Limiter // bytes of request copies kept for the quarantine
}

// ServeHTTP receives one AS4 message and responds with a receipt or an error.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	start := time.Now()
	defer h.Metrics.Enter(Transport)()
	client, reason, err := proxy.Identify(h.Client, r)
	line := &gateway.Line{Transport: Transport, Partner: gateway.UnknownPartner, Remote: client.Address}

	o := &opened{answering: answering{h: h}}
	if err != nil {
		err = &Error{Code: FailedAuthentication, Reason: reason, Detail: "the request cannot be authenticated", Cause: err}
	} else {
		o, err = h.open(w, r, client)
	}
	defer o.close()
	if o.request != nil {
		line.Bytes = o.request.Size()
	}
	unread := (o.request == nil || !o.request.ended) && r.ContentLength != 0
	switch {
	case err != nil && o.partner != nil && o.proved == nil:
		line.Claimed = o.partner.ID // not authenticated
	case o.partner != nil:
		line.Partner = o.partner.ID
	}
	line.MessageID = o.key
	line.Signer = o.signer
	var answer gateway.Rendered
	switch {
	case err == nil && o.ping != nil:
		answer, line.Word = *o.ping, "tested"
	case err == nil:
		if line.Receipt, err = h.receive(r.Context(), o.delivery); err == nil {
			answer = line.Receipt.Rendered
		}
	}
	if err != nil {
		err = h.quarantine(r.Context(), o, client, err)
		line.Reason, line.Err = reasonOf(err)
		line.Diagnosis = o.diagnosis(err)
		line.Request.HasContent = (!o.isTest || o.isJournalled(err)) && !errors.As(err, new(*errorSent))
		line.Request.Journalled = o.isJournalled(err)
		answer, err = o.refusal(r.Context(), err)
	}
	o.close() // release before responding, because the sender may resend at once
	if err == nil {
		line.Status, line.Lost = answer.Status, send(w, r, answer, unread)
	} else { // rendering failed; log it and let the sender retry
		line.Err = errors.Join(line.Err, err)
		line.Status, line.Lost = statusAgain, send(w, r, gateway.Rendered{Status: statusAgain, ContentType: answerType}, unread)
	}
	line.Took = time.Since(start)
	h.Metrics.Count(line, h.now())
	line.Write(r.Context(), h.log())
	if unread {
		httpbody.Linger(w, r)
	}
}

func (h *Handler) receive(ctx context.Context, d *gateway.Delivery) (*gateway.Receipt, error) {
	r, err := h.Receive(ctx, d)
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

// messageID generates the MessageId of a signal (RFC 2822 §3.6.4).
func (h *Handler) messageID() string {
	id := uuid.New
	if h.NewID != nil {
		id = h.NewID
	}
	return id().String() + "@edigw"
}

func (h *Handler) log() *slog.Logger {
	if h.Log != nil {
		return h.Log
	}
	return slog.Default()
}
