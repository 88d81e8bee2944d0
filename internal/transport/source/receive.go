package source

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"runtime/debug"
	"slices"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/unwrap"
	"github.com/edigw/edigw/internal/inbound/refusals"
	"github.com/edigw/edigw/internal/transport/httpin"
	"github.com/edigw/edigw/partners"
)

// RefusedError reports a record that the gateway did not store and that sending again will not help.
type RefusedError struct {
	Reason  string // a Result.Reason
	Partner string // empty if none could be selected
	Detail  string
}

// Error returns the reason and the detail.
func (e *RefusedError) Error() string { return e.Reason + ": " + e.Detail }

var (
	errTryAgain           = errors.New("processing failed temporarily")
	errUnread             = errors.New("cannot buffer the payload")
	errPartnerUnavailable = errors.New("is paused or not configured")
)

// Receive makes one attempt to store a record. A nil error means that it is durable, whether it was accepted or not.
// After a *RefusedError, the caller must keep the record somewhere else. Any other error is transient.
func (e *Env) Receive(ctx context.Context, r *Record) (Result, error) {
	ctx, span := e.trace(ctx, r)
	defer span.End()
	if e.Spec.Direction == Outbound {
		return e.submit(ctx, r)
	}
	start := time.Now()
	defer e.Metrics.Enter(e.Spec.Type())()
	line := &gateway.Line{
		Transport: e.Spec.Type(), Partner: gateway.UnknownPartner, Remote: "source=" + e.Spec.Name + " " + r.Origin,
	}
	line.Receipt, line.Err = e.deliver(ctx, r, line)
	if refused, ok := errors.AsType[*RefusedError](line.Err); ok {
		line.Reason = refused.Reason
		line.Request.HasContent = e.Spec.IMAP == nil // an email has its own row
		if line.Partner == gateway.UnknownPartner {  // the queue counts only the refusals that name a partner
			line.Claimed = cmp.Or(line.Claimed, e.Spec.PartnerIDs()[0])
		}
		e.backlog.progress()
		e.Counters.record(e.Spec.Name, resultRejected)
	}
	if line.Err != nil && r.Reader == nil && line.Request.Digests != nil { // after repeated errors, the record is rejected
		line.Request.HasContent = true
	}
	if line.Receipt != nil {
		if line.Status = line.Receipt.Rendered.Status; line.Receipt.Repeat && line.Status == http.StatusCreated {
			line.Status = http.StatusOK // as in the journal
		}
	}
	_, unreadable := errors.AsType[remoteError](line.Err)                                                         // for example, a file that is still being uploaded
	if !unreadable && !errors.Is(line.Err, errPartnerUnavailable) && !errors.Is(line.Err, gateway.ErrOutOfTurn) { // no attempt was made
		line.Took = time.Since(start)
		e.Metrics.Count(line, time.Now())
		line.Write(ctx, e.Host.Log)
	}
	switch {
	case line.Err != nil:
		return Result{}, line.Err
	case line.Receipt.Answer == gateway.ToldTryAgain:
		return Result{}, errTryAgain
	}
	e.backlog.progress()
	result := Result{Reason: reasonOf(line.Receipt), Partner: line.Partner, Receipt: line.Receipt}
	switch {
	case result.Reason != "":
		e.Counters.record(e.Spec.Name, resultRejected)
	case line.Receipt.Verdict == gateway.Duplicate:
		e.Counters.record(e.Spec.Name, resultDuplicate)
	default:
		e.Counters.record(e.Spec.Name, resultAccepted)
	}
	return result, nil
}

// deliver builds the delivery for r and passes it to the gateway. It adds what it learns about r to line.
func (e *Env) deliver(ctx context.Context, r *Record, line *gateway.Line) (_ *gateway.Receipt, err error) {
	defer func() { // or the broker would deliver the record to one gateway after another and crash them all
		if cause := recover(); cause != nil {
			e.Log.Error("receiving a record panicked", "origin", r.Origin, "err", cause, "stack", string(debug.Stack()))
			err = fmt.Errorf("panic: %v", cause)
		}
	}()
	g := e.Gateway
	body, id, as := r.content(e.Spec.IDHeader)
	switch as {
	case formText:
		if body, err = e.encodeText(body); err != nil {
			return nil, err
		}
	case formInvalid:
		return nil, &RefusedError{Reason: ReasonInvalidCloudEvent,
			Detail: "a structured CloudEvent must be JSON in UTF-8, with an id and with the interchange as a string in data or data_base64"}
	}
	content, size := r.Reader, r.Size
	if content == nil {
		content, size = io.Reader(bytes.NewReader(body)), int64(len(body))
		defer func() {
			if err != nil {
				line.Request.Digests = refusals.Digests(body)
			}
		}()
	}
	spooled, err := g.Spool.Take(g.Partner(e.Spec.Partner), content, size, e.MaxBody)
	if errors.Is(err, gateway.ErrTooLarge) {
		return nil, &RefusedError{ReasonTooLarge, e.Spec.Partner, fmt.Sprintf("the limit is %d bytes (--max-body)", e.MaxBody)}
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errUnread, err)
	}
	defer func() { _ = spooled.Close() }() // the payload is discarded either way
	line.Bytes = spooled.Payload.Size()
	defer func() {
		if content, ok := spooled.Payload.InMemory(); ok && err != nil && r.Reader != nil {
			line.Request.Digests = refusals.Digests(content)
		}
	}()
	if r.inspect != nil {
		if err := r.inspect(spooled.Payload); err != nil {
			return nil, err
		}
	}

	p, err := e.selectPartner(r, spooled.Payload, line)
	if err != nil {
		return nil, err
	}
	line.Partner = p.ID
	if !p.CanDeliver() {
		return nil, e.postpone(ctx, r, spooled.Payload, p, &gateway.Paused{Partner: p.ID})
	}
	if err := e.pace(ctx, p, r.turn); err != nil {
		return nil, err
	}
	leave, ok := g.Admit(p)
	if !ok {
		return nil, gateway.ErrCrowded
	}
	defer leave()

	d := &gateway.Delivery{
		Transport: line.Transport, Partner: p, Payload: spooled.Payload, SHA256: spooled.SHA256, MaxBody: e.MaxBody,
		Received: g.Now(), Queued: r.Queued, Remote: line.Remote, Filename: r.Filename, Render: httpin.Render, Turn: r.turn,
	}
	e.requestReplies(d)
	if id != "" {
		d.TransportID = dedup.TransportKey(d.Transport, e.Spec.Name, id)
		line.MessageID = d.TransportID
	}
	receipt, err := e.Host.Receive(ctx, d)
	if paused, ok := errors.AsType[*gateway.Paused](err); ok {
		return nil, e.postpone(ctx, r, spooled.Payload, p, paused)
	}
	if rejection, ok := errors.AsType[*gateway.Rejection](err); ok { // journalled only within a daily quota
		line.Request.Journalled = true
		return nil, &RefusedError{rejection.Reason, p.ID, rejection.Detail}
	}
	if err == nil && receipt.Unstored && receipt.Answer != gateway.ToldTryAgain {
		line.Request.Journalled = true
		return nil, &RefusedError{reasonOf(receipt), p.ID, "the partner's daily quarantine quota is used up"}
	}
	return receipt, err
}

// pace waits until the partner's rate limit allows another delivery. The limit is charged in turn, so that later
// records cannot starve the one that they wait for.
func (e *Env) pace(ctx context.Context, p *partners.Partner, turn *gateway.Turn) error {
	if p.Rate != (partners.Rate{}) {
		if err := turn.Wait(ctx); err != nil {
			return err
		}
	}
	for {
		err := e.Gateway.Pace(p)
		tooFast, ok := errors.AsType[*gateway.TooFast](err)
		if !ok || !sleep(ctx, tooFast.Wait) {
			return err
		}
	}
}

// checkOnlyPartner returns an error if the source has one partner, which cannot send at present.
func (e *Env) checkOnlyPartner() error {
	if ids := e.Spec.PartnerIDs(); len(ids) == 1 {
		if p := e.Gateway.Partner(ids[0]); p == nil || !p.CanDeliver() {
			return fmt.Errorf("partner %s %w", ids[0], errPartnerUnavailable)
		}
	}
	return nil
}

// selectPartner returns the partner that a record belongs to. If the record names a known partner that the source does not
// have, that becomes the claimed partner of line.
func (e *Env) selectPartner(r *Record, payload *edi.Payload, line *gateway.Line) (*partners.Partner, error) {
	id := cmp.Or(r.partner, e.Spec.Partner)
	switch {
	case e.Spec.PartnerHeader != "":
		if id = r.header(e.Spec.PartnerHeader); id == "" {
			return nil, &RefusedError{Reason: ReasonUnknownPartner, Detail: "header " + e.Spec.PartnerHeader + " is missing"}
		}
		if !slices.Contains(e.Spec.Partners, id) {
			if e.Gateway.Partner(id) != nil {
				line.Claimed = id
			}
			return nil, &RefusedError{Reason: ReasonUnknownPartner,
				Detail: fmt.Sprintf("header %s is %.40q, which is not one of the source's partners", e.Spec.PartnerHeader, id)}
		}
	case id == "":
		var err error
		if id, err = e.partnerBySender(payload, line); err != nil {
			return nil, err
		}
	}
	if p := e.Gateway.Partner(id); p != nil {
		return p, nil
	}
	return nil, fmt.Errorf("partner %s %w", id, errPartnerUnavailable)
}

// partnerBySender returns the listed partner that sent the first readable interchange, or else one that speaks for its
// sender. The gateway checks the senders of all interchanges against that partner.
func (e *Env) partnerBySender(payload *edi.Payload, line *gateway.Line) (string, error) {
	g := e.Gateway
	first, err := firstInterchange(g, payload)
	ic := first.ic
	switch {
	case err != nil:
		return "", err
	case ic == nil && len(e.Spec.Partners) == 1 && e.acceptsUnparsed():
		return e.Spec.Partners[0], nil
	case ic == nil:
		return "", &RefusedError{Reason: gateway.ToldUnreadable.Told().Problem, Detail: "no sender was found in any interchange " +
			"header; a file that is not parsed needs " + msgtype.File + " in the partner's types, and partner_header or a source of its own"}
	case ic.Sender.ID == "" && len(e.Spec.Partners) == 1:
		return e.Spec.Partners[0], nil
	case ic.Sender.ID == "":
		return "", &RefusedError{Reason: ReasonUnknownPartner, Detail: "the XML document or PDF has no SBDH that names its sender; " +
			"add one, select the partner with partner_header, or give the partner a source of its own"}
	}
	if id := e.carrierOf(first.owner); id != "" {
		return id, nil
	}
	// Any partner with the sender's address can deliver the interchange, so that the gateway records the rejection.
	senders := g.SendersOf(ic)
	var carriers []string
	for _, sender := range senders {
		if id := e.carrierOf(sender); id != "" && !slices.Contains(carriers, id) {
			carriers = append(carriers, id)
		}
	}
	switch {
	case len(carriers) > 1 && !first.addressed: // the gateway would take the choice for evidence of the organisation
		return "", &RefusedError{Reason: ReasonUnknownPartner, Detail: fmt.Sprintf("sender %.40q is a partner of several organisations, "+
			"and recipient %.40q is none of them; add the recipient to the identifiers of its organisation", ic.Sender.ID, ic.Recipient.ID)}
	case len(carriers) > 0:
		return carriers[0], nil
	}
	if len(senders) > 0 {
		line.Claimed = senders[0].ID
	}
	return "", &RefusedError{Reason: ReasonUnknownPartner,
		Detail: fmt.Sprintf("sender %.40q with qualifier %.10q is not one of the source's partners", ic.Sender.ID, ic.Sender.Qualifier)}
}

// carrierOf returns the ID of p if the source lists it, or else that of a listed partner that speaks for p, or "". p may be nil.
func (e *Env) carrierOf(p *partners.Partner) string {
	if p == nil {
		return ""
	}
	if slices.Contains(e.Spec.Partners, p.ID) {
		return p.ID
	}
	for _, id := range e.Spec.Partners {
		if hub := e.Gateway.Partner(id); hub != nil && slices.Contains(hub.SpeaksFor, p.ID) {
			return id
		}
	}
	return ""
}

// acceptsUnparsed reports whether any partner of the source may send files that are not parsed.
func (e *Env) acceptsUnparsed() bool {
	return slices.ContainsFunc(e.Spec.PartnerIDs(), func(id string) bool {
		p := e.Gateway.Partner(id)
		return p != nil && slices.Contains(p.Types, msgtype.File)
	})
}

// ownedInterchange is an interchange with the results of Gateway.OwnerOf.
type ownedInterchange struct {
	ic        *edi.Interchange
	owner     *partners.Partner
	addressed bool
}

// firstInterchange returns the first interchange of a payload that names a sender, or is an XML document or a PDF that
// yields none. The result is zero if there is no such interchange.
func firstInterchange(g *gateway.Gateway, payload *edi.Payload) (first ownedInterchange, err error) {
	formats := g.Formats
	walked := payload
	reading := codec.Reading{Undigested: true}
	found := errors.New("found")
	find := func(f *codec.Format, ic *edi.Interchange, fault *edi.Error) (err error) {
		refusedPDF := fault != nil && fault.Value == edi.FormatPDF && fault.Severity >= edi.SeverityError
		if ic.Sender.ID == "" && (ic.Syntax != edi.SyntaxXML || fault != nil) && !refusedPDF {
			return nil
		}
		first.ic = ic
		if ic.Sender.ID != "" {
			first.owner, first.addressed, err = g.OwnerOf(f, walked, ic)
		}
		return cmp.Or(err, found)
	}
	container, err := unwrap.StartsWithContainer(payload, nil)
	if err == nil && !container {
		err = gateway.Walk(payload, formats, reading, find)
	}
	if err == nil {
		var text *gateway.Unwrapped
		if text, err = gateway.Unwrap(payload, formats, reading); err == nil {
			walked = text.Payload
			err = text.Walk(find)
			_ = text.Close() // unlinked files: there is nothing to recover
		}
	}
	if errors.Is(err, found) || errors.Is(err, gateway.ErrTooMany) || edi.AsError(err) != nil {
		return first, nil
	}
	return ownedInterchange{}, err
}

// sleep waits for d and reports whether ctx is still live.
func sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}
