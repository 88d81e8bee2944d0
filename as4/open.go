package as4

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"strings"

	"github.com/edigw/edigw/as4/infoset"
	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/internal/protocol/header"
	"github.com/edigw/edigw/internal/protocol/httpbody"
	"github.com/edigw/edigw/internal/protocol/mimeentity"
	"github.com/edigw/edigw/internal/protocol/proxy"
	"github.com/edigw/edigw/partners"
)

// opened is the state of one request. Fields stay zero until their stage is reached.
type opened struct {
	answering
	from, to   Party             // as named in the header
	key        string            // transport key
	formerKeys []string          // see transportKeys
	proved     *partners.Partner // set once the message is verified
	signer     string            // label of the signing certificate
	entry      *gateway.Entry    // nil until admitted
	release    func()            // of the key reservation; may be nil
	request    *request
	reader     *envelopeReader
	content    *content
	delivery   *gateway.Delivery
	isTest     bool              // the header names the test service, so the message delivers no document
	ping       *gateway.Rendered // the response to a test service message
	expired    error             // set if wsu:Expires had passed on arrival, so that only a retry is accepted
	closed     bool
}

// close releases the request's resources. It may be called more than once.
func (o *opened) close() {
	if o.closed {
		return
	}
	o.closed = true
	if o.request != nil {
		o.request.authenticated()
		o.request.capture.Release()
	}
	if o.reader != nil {
		o.reader.close()
	}
	if o.content != nil {
		o.content.close()
	}
	if o.release != nil {
		o.release()
	}
	o.entry.Leave()
}

// open reads and authenticates the envelope, then reads and verifies the attachments. The result is never nil. The
// error is an *Error, a *notSOAP, an error of package httpbody, a *gateway.Paused, gateway.ErrBusy, gateway.ErrCrowded or
// internal.
func (h *Handler) open(w http.ResponseWriter, r *http.Request, client proxy.Client) (*opened, error) {
	limits := h.Limits.withDefaults()
	o := &opened{answering: answering{h: h}, request: h.request(w, r, client, limits)}
	if r.ContentLength > limits.MaxBody {
		return o, limits.spoolFault(httpbody.ErrLarge)
	}
	if coding := strings.ToLower(strings.TrimSpace(r.Header.Get("Content-Encoding"))); coding != "" && coding != "identity" {
		return o, &notSOAP{code: "Sender", text: fmt.Sprintf("Content-Encoding %.40q is not supported; compress "+
			"payloads with the CompressionType property instead", coding)}
	}
	var err error
	if o.reader, err = readEnvelope(r.Header.Get("Content-Type"), o.request, limits, h.Spool); err != nil {
		return o, framingError(limits.spoolFault(err))
	}
	env, u, err := o.identify(context.WithoutCancel(r.Context()), client)
	if err != nil && o.partner != nil {
		// The request is neither admitted nor spooled. A small one is still read to its end for the quarantine.
		o.reader.soap = nil
		if r.ContentLength <= keptBytes {
			o.request.Limit = min(o.request.Limit, keptBytes)
			_, _ = io.Copy(io.Discard, o.request) // the original fault is reported even if this fails
			o.request.Release()
		}
	}
	if err != nil {
		return o, err
	}
	o.request.authenticated()
	if err := o.admit(r, client); err != nil {
		return o, err
	}
	o.entry.MayGo(o.request.cut)
	o.reader.entry = o.entry
	err = o.reader.rest(o.partner)
	o.request.Release()
	o.entry.Stays()
	if err != nil {
		return o, framingError(limits.spoolFault(err))
	}
	return o, o.open(r.Context(), env, u, client)
}

// identify parses the envelope, finds the partner and verifies its signature. Concurrent parsing is limited because an
// XML tree is many times larger than its text.
func (o *opened) identify(ctx context.Context, client proxy.Client) (*wssec.Envelope, *UserMessage, error) {
	slots := 2 * int64(runtime.GOMAXPROCS(0))
	slot, err := o.h.parsers.Acquire(ctx, admission.Request{Limits: admission.Limits{Total: slots, Share: slots}, Source: client.Address, N: 1})
	if err != nil {
		return nil, nil, err
	}
	defer slot.Release()
	env, err := wssec.Read(o.reader.soap)
	if err != nil {
		return nil, nil, &notSOAP{code: "Sender", text: detail(err)}
	}
	head, err := o.readEnvelope(env)
	if err != nil {
		o.claimed(head)
		return nil, nil, err
	}
	if head.signal != nil {
		return nil, nil, unexpected(head.signal)
	}
	u := head.user
	o.from, o.to = u.From, u.To
	o.isTest = u.IsTest()
	o.key, o.formerKeys = transportKeys(u.To.ID, u.MessageInfo.MessageID)
	if o.partner, err = o.h.sender(u.From, u.To); err != nil {
		return nil, nil, err
	}
	o.expired = expired(env.Security, o.h.now())
	err = o.h.authenticate(o.partner, env, len(u.Parts), client.Certificate)
	switch {
	case o.partner.CanDeliver():
		return env, u, err
	case err == nil:
		return nil, nil, &gateway.Paused{Partner: o.partner.ID}
	}
	o.partner = nil
	return nil, nil, unknownSender()
}

// claimed records the partner and key named by an invalid header, so that the failure can be journalled.
func (o *opened) claimed(head *messageUnit) {
	if head == nil || head.from.ID == "" {
		return
	}
	o.from, o.to = head.from, head.to
	p, err := o.h.sender(head.from, head.to)
	if err != nil || !p.CanDeliver() {
		return // an unknown sender gets the error, and nothing is recorded
	}
	o.partner = p
	if head.named != "" {
		o.key, _ = transportKeys(head.to.ID, head.named)
	}
}

// readEnvelope parses the ebMS header. With an error it returns as much of the header as could be read, or nil.
func (o *opened) readEnvelope(env *wssec.Envelope) (*messageUnit, error) {
	if env.SOAP != nsSOAP {
		return nil, &notSOAP{code: "VersionMismatch", text: "SOAP 1.1 is not supported; AS4 requires SOAP 1.2 (AS4 profile §2.1)"}
	}
	if err := understood(env); err != nil {
		return nil, err
	}
	if env.Messaging == nil {
		return nil, faulty(InvalidHeader, "the SOAP header has no eb:Messaging element")
	}
	head, err := readHeader(env.Messaging)
	o.named = head.named
	if err != nil {
		return head, err
	}
	if head.user != nil {
		// The Body must be empty (eDelivery AS4 1.15 §1.4.2.3).
		text, err := infoset.Text(env.Body)
		if err != nil || strings.Trim(text, linearSpace) != "" {
			return head, faulty(ValueInconsistent, "the SOAP Body must be empty; send payloads as attachments")
		}
	}
	return head, nil
}

// understood rejects unknown mustUnderstand header blocks that target this node (SOAP 1.2 part 1 §2.4).
func understood(env *wssec.Envelope) error {
	for _, block := range env.Header.ChildElements() {
		must, _ := infoset.Attr(block, soap("mustUnderstand"))
		role, _ := infoset.Attr(block, soap("role"))
		ours := role == "" || role == nsSOAP+"/role/next" || role == nsSOAP+"/role/ultimateReceiver"
		if (must == "true" || must == "1") && ours && block != env.Messaging && block != env.Security {
			return &notSOAP{code: "MustUnderstand", text: fmt.Sprintf("header block %s is marked mustUnderstand but is not supported", infoset.NameOf(block))}
		}
	}
	return nil
}

// unexpected returns the error for an inbound signal. Receipts are only accepted synchronously, and pull is not
// supported.
func unexpected(s *SignalMessage) error {
	switch {
	case s.Pull != nil:
		return faulty(FeatureNotSupported, "pull requests are not supported; use push")
	case s.Receipt != nil:
		return faulty(FeatureNotSupported, "asynchronous receipts are not supported; return the receipt in the HTTP "+
			"response (eDelivery AS4 1.15 §1.4.3.2)")
	}
	return &errorSent{s.Errors}
}

// errorSent reports an inbound error signal, which must not be answered with an error (core §6).
type errorSent struct{ errors []ErrorSignal }

// Error implements error.
func (e *errorSent) Error() string {
	return fmt.Sprintf("the partner sent %s %s: %.200s", e.errors[0].Code, e.errors[0].Severity, e.errors[0].Detail)
}

// waitingCopyBytes is the largest concurrent copy of a message that is read and waits for the first copy's response. A
// larger copy is refused unread.
const waitingCopyBytes = 1 << 20

// admit admits the request, and reserves the key of a large one, before its attachments are read.
func (o *opened) admit(r *http.Request, client proxy.Client) error {
	if o.h.Admit != nil {
		entry, ok := o.h.Admit(o.partner, client.Address)
		if !ok {
			return gateway.ErrCrowded
		}
		o.entry = entry
	}
	large := r.ContentLength < 0 || r.ContentLength > waitingCopyBytes
	if err := o.entry.MayCome(large); err != nil {
		return err
	}
	if !large || o.h.Reserve == nil {
		return nil
	}
	release, ok := o.h.Reserve(o.partner.ID, o.key)
	if !ok {
		return gateway.ErrBusy
	}
	o.release = release
	return nil
}

// open verifies and unpacks a message that has been read, and builds its delivery.
func (o *opened) open(ctx context.Context, env *wssec.Envelope, u *UserMessage, client proxy.Client) error {
	attachments, err := match(u.Parts, o.reader.taken)
	if err != nil {
		return err
	}
	proved, err := o.h.secure(ctx, o.partner, env, attachments)
	if err != nil {
		return err
	}
	if proved.messaging != env.Messaging {
		return errors.New("the verified eb:Messaging element is not the one that was parsed")
	}
	o.proved, o.signer = o.partner, proved.signer
	if !o.entry.Proved() {
		return gateway.ErrCrowded
	}
	if err := o.entry.Pace(); err != nil {
		return err
	}
	if now := o.h.now(); u.MessageInfo.Timestamp.After(now.Add(skew)) {
		// eb:Timestamp is not a security timestamp, so this is only a warning.
		o.h.log().WarnContext(ctx, "AS4 message timestamp is in the future; check for clock skew", "partner", o.partner.ID, "message_id", o.key, "timestamp", u.MessageInfo.Timestamp, "now", now)
	}
	if err := agreed(o.partner.AS4, u); err != nil {
		return err
	}
	if err := o.withKey(ctx); err != nil {
		return err
	}
	o.content, err = o.h.unpack(o.partner, u, attachments, proved.parts, o.reader.soap)
	if err != nil {
		return err
	}
	if u.IsTest() && o.expired != nil {
		return o.expired
	}
	if u.IsTest() {
		rendered, err := o.receipt(u, proved)
		o.ping = &rendered
		return err
	}
	documents, err := o.h.withoutAttachments(o.partner, o.content, attachments, proved.parts)
	if err != nil {
		return err
	}
	o.delivery = &gateway.Delivery{
		Transport:   Transport,
		Partner:     o.partner,
		TransportID: o.key,
		Expired:     o.expired,
		SHA256:      o.content.sha256,
		Received:    o.h.now(),
		Remote:      client.Address,
		Signer:      o.signer,
		Render:      o.render(u, proved),
		Refusal:     o.refused,
		Signs:       true,
		Binding:     o.binding(proved),
		MaxBody:     o.h.Limits.withDefaults().MaxBody,

		FormerTransportIDs: o.formerKeys,
		AS4: &header.Correlation{
			MessageID: u.MessageInfo.MessageID, ConversationID: u.Collaboration.ConversationID, RefToMessageID: u.MessageInfo.RefToMessageID,
		},
	}
	o.content.fill(o.delivery)
	if documents != nil {
		documents.fill(o.delivery)
		o.delivery.AddAttachments = func() { o.content.fill(o.delivery) }
	}
	return nil
}

// binding hashes what a stored response depends on: the signed references (or the envelope if it is unsigned), the
// signing certificate and token form, and the error style.
func (o *opened) binding(p *verifiedMessage) []byte {
	h := sha256.New()
	if len(p.references) > 0 {
		sum := wssec.Binding(p.references)
		h.Write(sum[:])
	} else {
		h.Write(o.reader.soap)
	}
	if o.signing != nil {
		h.Write(o.signing.Certificate.Raw)
		h.Write([]byte{byte(o.signing.Token)})
	}
	h.Write([]byte(o.partner.AS4.Errors))
	return h.Sum(nil)
}

// framingError maps a MIME framing error to its ebMS error.
func framingError(err error) error {
	if m := (*mimeentity.Misframed)(nil); errors.As(err, &m) {
		return faulty(MimeInconsistency, "%s", m.Text)
	}
	if errors.Is(err, mimeentity.ErrEncoding) {
		return faulty(MimeInconsistency, "%v", err)
	}
	return err
}

// detail returns the part of a security or envelope error that the sender may see.
func detail(err error) string {
	if f := (*wssec.Fault)(nil); errors.As(err, &f) {
		return f.Detail
	}
	return err.Error()
}
