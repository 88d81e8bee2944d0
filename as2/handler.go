package as2

import (
	"context"
	"crypto"
	"crypto/x509"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/internal/protocol/httpbody"
	"github.com/edigw/edigw/internal/protocol/proxy"
	"github.com/edigw/edigw/partners"
)

// Transport identifies AS2 in keys, metrics and logs.
const Transport = "as2"

// Handler is the AS2 endpoint. ByName, Receive, Keys and Spool are required.
type Handler struct {
	// ByName returns the partner for an AS2-From and AS2-To pair, or nil; see partners.Directory.ByAS2.
	ByName func(from, to string) *partners.Partner
	// Client identifies the client of a request; see proxy.Rule.Of. If it is nil, no proxy is trusted.
	Client func(*http.Request) (proxy.Client, error)
	// Receive processes a delivery; see gateway.Gateway.Receive.
	Receive func(context.Context, *gateway.Delivery) (*gateway.Receipt, error)
	// Keys returns an organisation's keys for the given purpose. When signing, the handler uses the first key. An error
	// is treated as a transient server error.
	Keys func(ctx context.Context, organisation string, purpose Purpose) ([]Key, error)
	// NamedKey returns the signing key with the label in a partner's route.key, or an error. If it is nil, nothing can be
	// signed for such a partner.
	NamedKey func(ctx context.Context, organisation, label string) (*Key, error)
	// Leads reports whether text starts with an interchange. If Leads is nil, every part is treated as EDI.
	Leads func(text []byte) bool
	// Notify handles an asynchronous MDN. The first result reports whether the MDN was expected. If the MDN does not
	// acknowledge the message, the second result gives the reason. The third result, if it is not nil, indicates a
	// server error. If Notify is nil, every asynchronous MDN is treated as unexpected.
	Notify func(context.Context, *partners.Partner, *Notification, *Opened) (awaited bool, why, err error)
	// Admit and Reserve apply admission control; see gateway.Gateway.AdmitUnproved and ReserveUnproved. Either may be
	// nil.
	Admit   func(p *partners.Partner, address string) (*gateway.Entry, bool)
	Reserve func(partner, transportKey string) (release func(), ok bool)
	// UnknownBy403 makes the handler respond with HTTP 403 instead of an unsigned MDN when the AS2 names are unknown.
	UnknownBy403 bool

	Spool   *gateway.Spool
	Limits  Limits
	Metrics *gateway.Metrics // may be nil
	Now     func() time.Time // defaults to time.Now
	Log     *slog.Logger     // defaults to slog.Default

	memory admission.Limiter // bytes of large messages being decoded
}

// DefaultMemory is the default value of Limits.Memory.
const DefaultMemory = admission.DefaultAS2Decoded

// decodeFactor is the memory that a typical message needs, as a multiple of its size: the body and its decoded form.
const decodeFactor = 2

// Limits bounds the resources used to receive a message. Zero values select the defaults.
type Limits struct {
	MaxBody   int64         // maximum body size in bytes; default 2 GiB
	MaxOpened int64         // maximum size of a message decoded in memory; default 256 MiB, capped by Memory
	Memory    int64         // total memory for decoding large messages, in bytes; default 1 GiB
	Wait      time.Duration // how long a message may wait for memory to become available; default 20 s
	Pace      time.Duration // timeout for reading each 32 KiB of the body; default 30 s
}

func (l Limits) withDefaults() Limits {
	set := func(n *int64, d int64) {
		if *n == 0 {
			*n = d
		}
	}
	set(&l.MaxBody, 2<<30)
	set(&l.MaxOpened, defaultMaxBytes)
	set(&l.Memory, DefaultMemory)
	// A message that could never fit gets 413 rather than a retryable error.
	l.MaxOpened = min(l.MaxOpened, maxPerMessage(l.Memory)/decodeFactor)
	if l.Wait == 0 {
		l.Wait = admission.MemoryWait
	}
	return l
}

// MaxSecured returns the size limit of a message that is signed, encrypted or compressed, in bytes.
func (l Limits) MaxSecured() int64 {
	l = l.withDefaults()
	return min(l.MaxOpened, l.MaxBody)
}

// Purpose identifies what a private key is used for. The values are the same as in package partners/keys.
type Purpose string

// Key purposes.
const (
	ForSigning    Purpose = "as2_sign"
	ForDecryption Purpose = "as2_decrypt"
)

// Key is one of the organisation's private keys, with its certificate followed by the issuer chain.
type Key struct {
	Label        string
	Private      crypto.Signer
	Certificates []*x509.Certificate
}

// ServeHTTP receives one AS2 message or asynchronous MDN.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch r.Method {
	case http.MethodPost:
		h.post(w, r)
	case http.MethodHead, http.MethodGet:
		// A HEAD response of length 0 means that transfers cannot be restarted (draft-harding-as2-restart). The GET
		// text is for people who test the URL.
		text := []byte("This is an AS2 endpoint. Send messages with POST.\n")
		if r.Method == http.MethodHead {
			text = nil
		}
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		h.told(w, http.StatusOK, text)
	default:
		w.Header().Set("Allow", "POST, HEAD, GET, OPTIONS") // RFC 9110 §15.5.6
		status := http.StatusMethodNotAllowed
		if r.Method == http.MethodOptions {
			status = http.StatusNoContent
		}
		h.told(w, status, nil)
	}
}

func (h *Handler) told(w http.ResponseWriter, status int, body []byte) {
	_ = httpbody.Send(w, status, body) // nothing depends on this response arriving
}

func (h *Handler) post(w http.ResponseWriter, r *http.Request) {
	start := time.Now()
	defer h.Metrics.Enter(Transport)()
	line := &gateway.Line{Transport: Transport, Partner: gateway.UnknownPartner}
	client, reason, err := proxy.Identify(h.Client, r)
	line.Remote = client.Address
	d := &opened{wanted: wantedOf(r.Header)}
	if reason == proxy.ReasonDoubtful {
		err = &refusal{status: http.StatusBadRequest, reason: reason, text: "The client certificate header is invalid.", cause: err}
	} else { // AS2 authenticates by signature, so a forged header is ignored
		err = h.open(w, r, client, d)
	}
	defer d.close()
	unread := d.spooled == nil && r.ContentLength != 0
	line.MessageID = d.key
	if d.partner != nil {
		if d.unauthenticated() {
			line.Claimed = d.partner.ID
		} else {
			line.Partner = d.partner.ID
		}
	}
	switch {
	case err != nil:
	case d.report != nil:
		err = h.notified(r.Context(), d)
	default:
		line.Bytes = d.delivery.Payload.Size()
		line.Receipt, err = h.receive(r.Context(), d)
	}
	if d.m != nil {
		line.Notes = d.m.Notes
		if d.m.Signer != nil {
			line.Signer = d.m.Signer.Label
		}
	}
	if err != nil {
		line.Request.Digests = d.digests()
	}
	d.close() // release before responding, because the sender may resend at once
	if err == nil {
		line.Status, line.Lost = h.acknowledge(w, d, line.Receipt)
	} else {
		line.Status, line.Lost = h.refuse(w, r, d, err, unread)
		line.Reason, line.Err = reasonOf(err)
		line.Diagnosis = d.diagnosis()
		blank := r.ContentLength == 0 || d.spooled != nil && d.spooled.Blank
		line.Request.HasContent = !blank && d.report == nil
		line.Request.Journalled = d.fault != nil && errors.Is(err, d.fault)
	}
	line.Took = time.Since(start)
	if d.notified != nil && err == nil { // an MDN is not a delivery, and is already logged
		return
	}
	h.Metrics.Count(line, h.now())
	line.Write(r.Context(), h.log())
	if unread {
		httpbody.Linger(w, r)
	}
}

func (h *Handler) receive(ctx context.Context, d *opened) (*gateway.Receipt, error) {
	r, err := h.Receive(ctx, d.delivery)
	if theirs, ok := errors.AsType[*gateway.Rejection](err); ok {
		if d.fault != nil {
			return nil, d.fault // journalled; report the original fault
		}
		d.fault = &Fault{Reason: reasonOfAnswer(theirs.Answer), Detail: theirs.Detail, Cause: theirs}
		return nil, d.fault
	}
	if err == nil && (r == nil || r.Rendered.Status == 0) {
		return nil, errors.New("the gateway returned no response for the delivery")
	}
	return r, err
}

// notified handles an inbound MDN. An MDN is never answered by an MDN (RFC 4130 §7).
func (h *Handler) notified(ctx context.Context, d *opened) error {
	n, err := ParseReport(d.report)
	if err != nil {
		return &refusal{status: http.StatusBadRequest, reason: "unreadable-mdn", text: "The MDN is malformed.", cause: err}
	}
	awaited, why := false, error(nil)
	if h.Notify != nil {
		if awaited, why, err = h.Notify(ctx, d.partner, n, d.m); err != nil {
			return err
		}
	}
	d.notified = n
	about := []any{"partner", d.partner.ID, "original_message_id", short(n.Original), "disposition", short(n.Disposition.String()), "signed", d.m.Signed}
	switch {
	case !awaited:
		h.Metrics.Reject(Transport, d.partner.ID, unawaited.reason)
		h.log().WarnContext(ctx, unawaited.says, about...)
	case errors.Is(why, ErrUnproven):
		h.Metrics.Reject(Transport, d.partner.ID, unproven.reason)
		h.log().WarnContext(ctx, unproven.says, append(about, "because", why)...)
	case why != nil:
		h.log().WarnContext(ctx, "received an MDN that does not acknowledge the message", append(about, "because", why)...)
	default:
		h.log().InfoContext(ctx, "received an MDN", about...)
	}
	return nil
}

// ignoredMDN is the metric reason and log message for an MDN that has no effect.
type ignoredMDN struct{ reason, says string }

var (
	unawaited = ignoredMDN{reason: "unawaited-mdn", says: "received an unexpected MDN"}
	unproven  = ignoredMDN{reason: "unproven-mdn", says: "received an MDN that cannot be verified"}
)

// short truncates partner text to 200 bytes for the log.
func short(s string) string {
	return strings.ToValidUTF8(s[:min(len(s), 200)], "?")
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
