package as2

import (
	"bytes"
	"context"
	"crypto"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/protocol/cms"
	"github.com/edigw/edigw/internal/protocol/httpbody"
	"github.com/edigw/edigw/internal/protocol/mimeentity"
	"github.com/edigw/edigw/internal/protocol/proxy"
	"github.com/edigw/edigw/partners"
)

// waitingCopyBytes is the largest concurrent copy of a message that is read and waits for the first copy's response. A
// larger copy is refused unread.
const waitingCopyBytes = 1 << 20

// opened is the state of one request. Fields stay zero until their stage is reached.
type opened struct {
	from, to      Name
	id            MessageID
	wanted        Wanted
	partner       *partners.Partner
	key           string // transport key; empty without a Message-ID
	leave         []func()
	entry         *gateway.Entry
	spooled       *gateway.Spooled
	address       string       // of the client
	memory        *reservation // for decoding; nil for a plain body
	m             *Opened
	report        *mimeentity.Entity // set if the request is an MDN
	notified      *Notification
	signing       *Key // signs the MDN; nil if it is unsigned
	fault         *Fault
	delivery      *gateway.Delivery
	answers       map[string]gateway.Rendered // cache of rendered MDNs
	asyncURLError string                      // why the asynchronous MDN URL was rejected
}

// close releases the request's resources. It may be called more than once.
func (o *opened) close() {
	for i := len(o.leave) - 1; i >= 0; i-- {
		o.leave[i]()
	}
	o.leave = nil
}

// releaseMemory releases the decoding memory of a faulty message. Only its raw body is journalled, and that may involve a
// wait.
func (o *opened) releaseMemory() {
	if o.memory != nil {
		o.memory.lease.Release()
	}
	if o.m != nil {
		o.m.Parts, o.m.Entity, o.m.Detached, o.m.checked = nil, nil, nil, nil
	}
}

// unauthenticated reports whether a message must be signed and has no verified signature, so that anyone could have sent it.
func (o *opened) unauthenticated() bool {
	return o.partner.AS2.SignatureRequired && (o.m == nil || !o.m.Signed)
}

// open identifies the partner and the message, reads the body and decodes it. The error is a *refusal, a
// *gateway.Paused or internal. A fault in the message is stored in o.fault instead, so that it is journalled before it
// is reported.
func (h *Handler) open(w http.ResponseWriter, r *http.Request, client proxy.Client, o *opened) error {
	o.address = client.Address
	if err := h.identify(r.Header, o); err != nil {
		return err
	}
	err := h.readMessage(w, r, client, o)
	// A pause defers deliveries. An MDN posts nothing, and some senders never retry one.
	if isMDN := err == nil && o.report != nil; !o.partner.CanDeliver() && !isMDN {
		return o.refusePaused(err)
	}
	if f := faultOf(err); f != nil {
		o.fault = f
		o.releaseMemory()
	} else if err != nil {
		return err
	}
	if o.fault == nil && !o.entry.Proved() {
		return gateway.ErrCrowded
	}
	if o.report != nil && o.fault == nil {
		return nil
	}
	if o.fault == nil {
		if err := o.entry.Pace(); err != nil {
			return err
		}
	}
	return h.deliver(r, client, o)
}

// readMessage admits the request, and reads and decodes its body.
func (h *Handler) readMessage(w http.ResponseWriter, r *http.Request, client proxy.Client, o *opened) error {
	if err := h.admit(r, o, client); err != nil {
		return err
	}
	limits := h.Limits.withDefaults()
	if err := h.take(w, r, o, limits); err != nil {
		return err
	}
	if err := h.signer(r.Context(), o); err != nil {
		return err
	}
	return h.message(r, o, limits)
}

// refusePaused returns the error for a request in the name of a paused partner, given the result of readMessage. The
// partner is asked to retry. Anyone else is treated as an unknown sender, unless a temporary failure prevented
// authentication.
func (o *opened) refusePaused(err error) error {
	authenticated := !o.partner.AS2.SignatureRequired || o.m != nil && o.m.Signed
	ours, refused := errors.AsType[*refusal](err)
	permanent := faultOf(err) != nil || refused && ours.status < http.StatusInternalServerError && !ours.broken
	switch {
	case authenticated:
		return &gateway.Paused{Partner: o.partner.ID}
	case err != nil && !permanent:
		return err
	}
	o.partner = nil
	return &refusal{status: http.StatusForbidden, reason: gateway.ReasonPaused, unknownSender: true}
}

// identify finds the partner by AS2-From and AS2-To (RFC 4130 §6.2).
func (h *Handler) identify(header http.Header, o *opened) error {
	if header.Values("AS2-From") == nil || header.Values("AS2-To") == nil {
		return &refusal{status: http.StatusBadRequest, reason: "no-as2-names", text: "The AS2-From and AS2-To headers are " +
			"required (RFC 4130 §6.2). To send EDI without AS2, post it to /in/{partner}."}
	}
	// QUIRK: the first occurrence of a repeated header is used.
	from, err := ParseName(header.Get("AS2-From"))
	to, err2 := ParseName(header.Get("AS2-To"))
	if err := errors.Join(err, err2); err != nil {
		return &refusal{status: http.StatusBadRequest, reason: "no-as2-names", text: "AS2-From and AS2-To must each have 1 to 128 printable characters (RFC 4130 §6.2).", cause: err}
	}
	o.from, o.to = from, to
	o.id, _ = ParseMessageID(header.Get("Message-ID"))
	if o.id.Plain != "" {
		o.key = dedup.TransportKey(Transport, to.Plain, o.id.Plain)
	}
	p := h.ByName(from.Plain, to.Plain)
	if p == nil {
		return &refusal{status: http.StatusForbidden, reason: unknownPartner, unknownSender: true}
	}
	o.partner = p
	return nil
}

// admit admits the request as unauthenticated, and reserves the key of a large body before it is read.
func (h *Handler) admit(r *http.Request, o *opened, client proxy.Client) error {
	if h.Admit != nil {
		entry, ok := h.Admit(o.partner, client.Address)
		if !ok {
			return gateway.ErrCrowded
		}
		o.entry = entry
		o.leave = append(o.leave, entry.Leave)
	}
	large := r.ContentLength < 0 || r.ContentLength > waitingCopyBytes
	if err := o.entry.MayCome(large); err != nil {
		return err
	}
	if !large || o.key == "" || h.Reserve == nil {
		return nil
	}
	release, ok := h.Reserve(o.partner.ID, o.key)
	if !ok {
		return gateway.ErrBusy
	}
	o.leave = append(o.leave, release)
	return nil
}

// take spools the body.
func (h *Handler) take(w http.ResponseWriter, r *http.Request, o *opened, limits Limits) error {
	limit, take := limits.MaxBody, o.entry.Take
	if !isPlain(r.Header) {
		limit = min(limit, limits.MaxOpened)
		take = o.entry.TakeUnhashed // the body's digest matters only if it cannot be decoded
	}
	large := &refusal{status: http.StatusRequestEntityTooLarge, reason: "content-too-large", text: fmt.Sprintf("The message exceeds %d bytes. Split its interchanges across several messages.", limit)}
	if hasContentCoding(r.Header) {
		return &refusal{status: http.StatusUnsupportedMediaType, reason: "unsupported-content-encoding", text: "Content-Encoding is not supported for AS2. Use AS2 compression (RFC 5402) or send the message uncompressed."}
	}
	if r.ContentLength > limit {
		return large
	}
	body := httpbody.NewBody(w, r, limit, limits.Pace)
	body.Steady = true
	o.entry.MayGo(func() { body.Cut(gateway.ErrCrowded) })
	in, err := take(h.Spool, o.partner, body, r.ContentLength, limit)
	body.Release()
	o.entry.Stays()
	switch {
	case errors.Is(err, gateway.ErrTooLarge), errors.Is(err, httpbody.ErrLarge):
		return large
	case errors.Is(err, gateway.ErrSpoolShare):
		return &refusal{status: http.StatusServiceUnavailable, reason: "spool-share", cause: gateway.ErrCrowded}
	case errors.Is(err, gateway.ErrSpoolFull):
		return &refusal{status: http.StatusServiceUnavailable, reason: "spool-full", cause: err}
	case errors.Is(err, httpbody.ErrSlow):
		return &refusal{status: http.StatusRequestTimeout, reason: "request-timeout", text: "Timed out reading the request body. Resend the message.", broken: true, cause: err}
	case errors.Is(err, httpbody.ErrIncomplete):
		return &refusal{status: http.StatusBadRequest, reason: "incomplete-body", text: "The request body is incomplete. Resend the message.", broken: true, cause: err}
	case err != nil:
		return err
	}
	o.spooled = in
	o.leave = append(o.leave, func() {
		_ = in.Close() // the payload is discarded either way
	})
	return nil
}

// hasContentCoding reports whether the body has an HTTP content coding, such as gzip (RFC 9110 §8.4).
func hasContentCoding(h http.Header) bool {
	switch coding := strings.ToLower(strings.TrimSpace(strings.Join(h.Values("Content-Encoding"), ","))); coding {
	case "", "identity":
		return false
	case "7bit", "8bit", "binary", "base64", "quoted-printable":
		// QUIRK: Apache Camel repeats the MIME transfer encoding here, but applies it only once.
		return coding != mimeentity.ParseValue(h.Get("Content-Transfer-Encoding")).Word
	}
	return true
}

// isPlain reports whether the body is the payload itself and needs no decoding.
func isPlain(h http.Header) bool {
	t := outerEntity(h, nil).ContentType()
	encoding := mimeentity.ParseValue(h.Get("Content-Transfer-Encoding")).Word
	return !isCMS(t) && !strings.HasPrefix(t.Word, "multipart/") && encoding != "base64" && encoding != "quoted-printable"
}

// signer loads the key for signing the MDN, if a signed one was requested.
func (h *Handler) signer(ctx context.Context, o *opened) error {
	if !o.wanted.Signed {
		return nil
	}
	key, err := signingKey(ctx, o.partner, h.Keys, h.NamedKey)
	if err != nil {
		return fmt.Errorf("load MDN signing keys: %w", err)
	}
	o.signing = key
	return nil
}

// message decodes the body and checks the required MDN options.
func (h *Handler) message(r *http.Request, o *opened, limits Limits) error {
	if o.from.Plain == o.to.Plain {
		return fault(senderIsReceiver, nil, "AS2-From and AS2-To are identical.")
	}
	if o.spooled.Blank {
		return fault(empty, nil, "The message is empty.")
	}
	if isPlain(r.Header) {
		if err := h.plain(r, o); err != nil {
			return err
		}
	} else {
		if err := h.wrapped(r, o, limits); err != nil {
			return err
		}
	}
	switch {
	case o.report != nil:
		return nil
	case len(o.m.Parts) == 0:
		return fault(empty, nil, "The message has no parts.")
	case len(o.m.Parts) == 1 && o.m.Parts[0].Body != nil && len(bytes.TrimSpace(o.m.Parts[0].Body)) == 0:
		return fault(empty, nil, "The message is empty.")
	case o.wanted.UnknownProtocol != "":
		return fault(unsupportedFormat, nil, "The required signed-receipt-protocol %s is not supported. Use pkcs7-signature.", o.wanted.UnknownProtocol)
	case o.wanted.UnknownMICs != "":
		return fault(unsupportedMIC, nil, "The required signed-receipt-micalg %s is not supported. Use sha-256.", o.wanted.UnknownMICs)
	case o.wanted.SignedRequired && o.signing == nil:
		return fault(unsupportedFormat, nil, "You require a signed MDN, but we have no signing key configured. Please contact us.")
	}
	return nil
}

// plain accepts a body that needs no decoding. It stays in the spool.
func (h *Handler) plain(r *http.Request, o *opened) error {
	e := outerEntity(r.Header, nil)
	o.m = &Opened{Parts: []Part{{Type: e.ContentType().Word, Filename: e.Filename(), EDI: true,
		charset: e.ContentType().Parameters["charset"]}}}
	rules := &opening{Opener: &Opener{Partner: o.partner}, m: o.m}
	hash, name := o.wanted.mic()
	var err error
	// The MIC covers the content without headers (RFC 4130 §7.3.1).
	if hash == crypto.SHA256 {
		o.m.MIC = MIC{o.spooled.SHA256[:], name}
	} else if o.m.MIC, err = micOver(hash, name, contentOf(o.spooled.Payload)); err != nil {
		return err
	}
	return rules.required()
}

// wrapped decodes a signed, encrypted, compressed or multipart body in reserved memory.
func (h *Handler) wrapped(r *http.Request, o *opened, limits Limits) error {
	size := o.spooled.Payload.Size()
	crowded := &refusal{status: http.StatusServiceUnavailable, reason: "memory", cause: gateway.ErrCrowded}
	taken, err := h.reserveMemory(r.Context(), o.partner, o.address, decodeFactor*size, limits)
	switch {
	case errors.Is(err, gateway.ErrCrowded):
		return crowded
	case err != nil:
		return err
	}
	o.memory = taken
	o.leave = append(o.leave, taken.lease.Release)
	if err := taken.use(size); err != nil { // covered by the reservation
		return err
	}
	body, err := o.spooled.Payload.Slice(0, size)
	if err != nil {
		return err
	}
	if _, mine := o.spooled.Payload.InMemory(); mine && isCMS(outerEntity(r.Header, nil).ContentType()) {
		body = bytes.Clone(body) // decryption is in place, and a failed message is journalled as received
	}
	opener := &Opener{Partner: o.partner, Leads: h.Leads, Now: h.now(), Max: min(limits.MaxOpened, limits.MaxBody), Room: taken.use,
		Keys: func() ([]cms.Key, error) { return h.decryptionKeys(r.Context(), o.partner.Organisation) }}
	o.m, err = opener.Open(outerEntity(r.Header, body), o.wanted)
	if err == nil && len(o.m.Parts) > 1 { // the parts will be concatenated
		if err = taken.use(o.m.size()); errors.Is(err, ErrTooMuch) {
			err = tooMuch(err)
		}
	}
	switch {
	case errors.Is(err, ErrNoRoom):
		return crowded
	case err == nil:
		if o.report = o.m.Report; o.report != nil && size <= channel.MaxResponse {
			body, err = o.spooled.Payload.Slice(0, size) // again, because Open may have overwritten it
			o.m.received = mdnEntity(r.Header, body)
		}
	}
	return err
}

// decryptionKeys returns the decryption keys. Having none is an internal error, so that the sender retries.
func (h *Handler) decryptionKeys(ctx context.Context, organisation string) ([]cms.Key, error) {
	list, err := h.decrypters(ctx, organisation)
	if err == nil && len(list) == 0 {
		err = fmt.Errorf("cannot decrypt the message: organisation %s has no valid %s key; create one with `edigw keys create`", organisation, ForDecryption)
	}
	return list, err
}

func (h *Handler) decrypters(ctx context.Context, organisation string) (list []cms.Key, err error) {
	keys, err := h.Keys(ctx, organisation, ForDecryption)
	if err != nil {
		return nil, fmt.Errorf("load decryption keys: %w", err)
	}
	for _, k := range keys {
		c, err := cms.CertificateOf(k.Certificates[0])
		if err != nil {
			return nil, fmt.Errorf("certificate of key %q: %w", k.Label, err)
		}
		list = append(list, cms.Key{Certificate: c, Private: k.Private})
	}
	return list, nil
}
