package as4

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/protocol/httpbody"
	"github.com/edigw/edigw/internal/protocol/proxy"
	"github.com/edigw/edigw/internal/store/journal"
)

// reasonOf returns the reason, from a fixed set, and the error to log for err.
func reasonOf(err error) (string, error) {
	var e *Error
	var n *notSOAP
	var s *errorSent
	switch {
	case errors.As(err, &e):
		return e.reason(), err
	case errors.As(err, &n):
		return "soap-fault", err
	case errors.Is(err, httpbody.ErrSlow):
		return "request-timeout", err
	case errors.Is(err, httpbody.ErrIncomplete):
		return "incomplete-body", err
	case errors.As(err, &s):
		return "error-signal", err
	}
	return "", err
}

// refusal renders the response to an error of open or Receive. Internal errors are not disclosed.
func (o *opened) refusal(ctx context.Context, err error) (gateway.Rendered, error) {
	var e *Error
	var n *notSOAP
	var s *errorSent
	var theirs *gateway.Rejection
	var fast *gateway.TooFast
	if errors.As(err, &e) || errors.As(err, &theirs) {
		if err := o.withKey(ctx); err != nil {
			// If signing is impossible, an unsigned error is still useful.
			o.h.log().WarnContext(ctx, "failed to load the signing key; the AS4 error will be sent unsigned", "error", err)
		}
	}
	var paused *gateway.Paused
	switch {
	case errors.As(err, &e):
		return o.errors(statusError, e)
	case errors.As(err, &n):
		return o.notSOAP(n)
	case errors.Is(err, httpbody.ErrSlow), errors.Is(err, httpbody.ErrIncomplete):
		return o.errors(statusFault, faulty(MimeInconsistency, "the request body is incomplete after %d bytes; "+
			"nothing was processed, so resend the message", o.request.Size()))
	case errors.As(err, &s):
		return gateway.Rendered{Status: http.StatusAccepted}, nil
	case errors.As(err, &theirs) && theirs.Answer.Told().AS4 != "":
		code, text := theirs.Answer.Told().AS4, theirs.Detail
		if text == "" {
			text = theirs.Answer.Told().Title
		}
		return o.errors(statusError, &Error{Code: code, Detail: text})
	case errors.As(err, &paused):
		// A sender retries while it has no receipt (AS4 profile §3.2), but may take any ebMS error as final. A pause can
		// affect many messages, so the response has none.
		text := fmt.Appendf(nil, "%s, because %v. Resend the message later.\n", paused.Effect(), err)
		return gateway.Rendered{Status: statusAgain, ContentType: "text/plain; charset=utf-8", Body: text}, nil
	case errors.Is(err, gateway.ErrBusy):
		return o.errors(statusAgain, faulty(DeliveryFailure, "an earlier copy of this message is still being processed; retry later"))
	case errors.As(err, &fast) && o.proved != nil: // only an authenticated sender learns the rate limit
		return o.errors(statusAgain, faulty(DeliveryFailure, "rate limit of %s exceeded; retry after %d seconds", fast.Rate, fast.Seconds()))
	case errors.Is(err, gateway.ErrCrowded):
		return o.errors(statusAgain, faulty(DeliveryFailure, "too many concurrent messages; retry later"))
	}
	// A receiver that cannot complete processing returns EBMS:0202 (eDelivery AS4 1.15 §1.4.3.2).
	return o.errors(statusAgain, faulty(DeliveryFailure, "the message could not be processed; retry later"))
}

// journalled lists the error codes that are recorded in the claimed partner's journal: verification failures and
// P-Mode violations.
var journalled = map[string]gateway.Answer{
	FailedAuthentication: gateway.ToldFaulty, FailedDecryption: gateway.ToldFaulty, PolicyNoncompliance: gateway.ToldFaulty,
	DecompressionFailure: gateway.ToldFaulty, ProcessingModeMismatch: gateway.ToldFaulty, ExternalPayloadError: gateway.ToldFaulty,
	ValueNotRecognized: gateway.ToldFaulty, ValueInconsistent: gateway.ToldFaulty, InvalidHeader: gateway.ToldFaulty, MimeInconsistency: gateway.ToldFaulty,
}

// isJournalled reports whether quarantine records an error.
func (o *opened) isJournalled(refused error) bool {
	e, ok := errors.AsType[*Error](refused)
	if ok {
		_, ok = journalled[e.Code]
	}
	// A journalled refusal opens a row. A test message needs one only if a further certificate may verify it.
	return ok && o.partner != nil && (!o.isTest || e.Code == FailedAuthentication)
}

// quarantine journals a rejection under a known name, within the partner's daily cap, with the raw request if it is
// small. It creates no key, so the real message is unaffected. It returns the error to report; if journalling fails,
// that is an internal error and the sender retries.
func (h *Handler) quarantine(ctx context.Context, o *opened, client proxy.Client, refused error) error {
	var e *Error
	if !o.isJournalled(refused) || !errors.As(refused, &e) {
		return refused
	}
	d := &gateway.Delivery{Transport: Transport, Partner: o.partner, TransportID: o.key, Received: h.now(), Remote: client.Address, Signer: o.signer,
		Fault: &gateway.Rejection{Answer: journalled[e.Code], Reason: e.reason(), Detail: e.Code + ": " + e.Detail}, Refusal: o.refused,
		Diagnosis: o.diagnosis(refused)}
	if len(o.request.kept) > 0 && o.request.ended {
		d.Payload, d.SHA256 = edi.Bytes(o.request.kept), sha256.Sum256(o.request.kept)
		d.Evidence = []journal.Exhibit{gateway.AsRequest(httpbody.ReadingHeader(o.request.header), d.Payload)}
	}
	var theirs *gateway.Rejection
	if _, err := h.Receive(context.WithoutCancel(ctx), d); err != nil && !errors.As(err, &theirs) {
		return fmt.Errorf("record the rejection %q in the journal: %w", e.Error(), err)
	}
	return refused
}

// send writes a response. unread means that the request body was not read to its end.
func send(w http.ResponseWriter, r *http.Request, a gateway.Rendered, unread bool) error {
	if unread {
		httpbody.LeaveUnread(w, r, false)
	}
	if a.ContentType != "" {
		w.Header().Set("Content-Type", a.ContentType)
	}
	for _, f := range a.Fields {
		w.Header().Set(f.Name, f.Value)
	}
	return httpbody.Send(w, a.Status, a.Body)
}
