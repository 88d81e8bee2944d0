package as2

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/protocol/httpbody"
)

// MDNTarget is the name of the outbox target that delivers asynchronous MDNs.
const MDNTarget = "as2-mdn"

// maxErrors bounds the Error fields of an MDN.
const maxErrors = 10

// refusal is an HTTP-level rejection: the request is too malformed for an MDN, or its sender is unknown.
type refusal struct {
	status        int
	reason        string // from a fixed set, for metrics and the log
	text          string // for the sender
	unknownSender bool   // unknown sender; the response is constant
	broken        bool   // reading the body failed
	cause         error
}

// Error implements error.
func (r *refusal) Error() string {
	if r.cause != nil {
		return r.reason + ": " + r.cause.Error()
	}
	return r.reason
}

// Unwrap returns the cause.
func (r *refusal) Unwrap() error { return r.cause }

// reasonOf returns the reason and error to log for err.
func reasonOf(err error) (string, error) {
	var r *refusal
	var f *Fault
	switch {
	case errors.As(err, &r):
		return r.reason, r.cause
	case errors.As(err, &f):
		return f.Reason, f
	}
	return "", err
}

// render returns the MDN for a receipt, cached by disposition and errors. If no MDN was requested, the HTTP status
// carries the outcome.
func (o *opened) render(r *gateway.Receipt) (gateway.Rendered, error) {
	if o.fault != nil {
		return o.renderFault(o.fault)
	}
	signal, told := r.Signal()
	switch {
	case signal == gateway.SignalTryAgain:
		return gateway.Rendered{Status: http.StatusServiceUnavailable}, nil
	case !o.wanted.MDN && signal == gateway.SignalPositive:
		return gateway.Rendered{Status: http.StatusOK}, nil
	case !o.wanted.MDN:
		return gateway.Rendered{Status: told.HTTP, ContentType: "text/plain; charset=us-ascii", Body: []byte(strings.Join(errorTexts(r), "\r\n") + "\r\n")}, nil
	}
	m := o.mdn(processed)
	if signal == gateway.SignalNegative {
		m.Disposition.Modifier, m.Errors = told.AS2, errorTexts(r)
		m.Text = "The message was received intact but was rejected:"
		if r.Partial() {
			m.Text = "The message was received intact but was only partly accepted:"
		}
	}
	if why := r.WhyNoAcknowledgement(); why != "" && signal == gateway.SignalNegative {
		m.Errors = append(m.Errors, why)
	} else if why != "" {
		m.Text += " " + why
	}
	key := fmt.Sprint(m.Disposition, m.Errors, m.Text)
	if known, ok := o.answers[key]; ok {
		return known, nil
	}
	made, err := o.notice(m)
	if err != nil {
		return gateway.Rendered{}, err
	}
	if o.answers == nil {
		o.answers = map[string]gateway.Rendered{}
	}
	o.answers[key] = made
	return made, nil
}

// mdn returns the fields common to all MDNs for this message.
func (o *opened) mdn(d Disposition) MDN {
	m := MDN{From: o.from, To: o.to, Original: o.id.Raw, Disposition: d,
		Text: "The message was received intact. A functional acknowledgement (997, 999 or CONTRL), if one has " +
			"been agreed, reports whether the content was accepted."}
	if o.m != nil {
		m.MIC = o.m.MIC
	}
	if o.asyncURLError != "" {
		m.Text += " This MDN is returned synchronously. " + o.asyncURLError
	}
	return m
}

// notice renders an MDN, signed if that was requested.
func (o *opened) notice(m MDN) (gateway.Rendered, error) {
	s, err := o.signature()
	if err != nil {
		return gateway.Rendered{}, err
	}
	return m.Render(s)
}

// errorTexts returns the MDN's error texts: one for each rejected interchange, followed by its findings.
func errorTexts(r *gateway.Receipt) (list []string) {
	for i, it := range r.Items {
		told := it.Answer.Told()
		if told.AS2 == "" && it.Answer != gateway.ToldPartly || it.Acknowledged {
			continue
		}
		var ic gateway.InterchangeReceipt
		if json.Unmarshal(it.JSON, &ic) != nil {
			continue // the other texts are enough
		}
		head := told.Title
		if ic.Detail != "" {
			head = ic.Detail
		}
		if head == "" {
			head = "Some messages in the interchange were rejected"
		}
		if len(r.Items) > 1 {
			head = fmt.Sprintf("Interchange %d of %d: %s", i+1, len(r.Items), head)
		}
		list = append(list, sentence(head))
		for _, f := range ic.Findings {
			if f.Refuses() {
				list = append(list, withLocation(f))
			}
		}
	}
	if len(list) == 0 {
		list = []string{sentence(r.Answer.Told().Title)}
	}
	if len(list) > maxErrors {
		list = append(list[:maxErrors-1], fmt.Sprintf("%d more errors omitted.", len(list)-maxErrors+1))
	}
	if r.Partial() {
		list = append(list, gateway.PartialNotice)
	}
	if r.AlertID != uuid.Nil {
		list = append(list, "Support reference: "+r.AlertID.String()+".")
	}
	return list
}

// withLocation formats a finding with its location.
func withLocation(f gateway.Finding) string {
	l := f.Location
	if l == nil {
		return sentence(f.Message)
	}
	at := fmt.Sprintf("at byte %d", l.Offset)
	if l.Line > 0 {
		at = l.InXML()
	} else if l.Segment > 0 {
		at = strings.TrimSpace(fmt.Sprintf("segment %d %s", l.Segment, l.Tag)) + ", " + at
	}
	if f.MessageIndex > 0 {
		at = fmt.Sprintf("message %d (%s), %s", f.MessageIndex, f.MessageReference, at)
	}
	return strings.TrimRight(f.Message, ".") + " (" + at + ")."
}

func sentence(s string) string {
	if s = strings.TrimSpace(s); s != "" && !strings.HasSuffix(s, ".") {
		s += "."
	}
	return s
}

// acknowledge sends the committed response, or an empty 204 if the MDN is asynchronous.
func (h *Handler) acknowledge(w http.ResponseWriter, o *opened, r *gateway.Receipt) (status int, lost error) {
	if r == nil { // the request was itself an MDN
		return http.StatusOK, httpbody.Send(w, http.StatusOK, nil)
	}
	answer := r.Rendered
	if o.delivery.Elsewhere != nil && answer.Status == http.StatusOK {
		answer = gateway.Rendered{Status: http.StatusNoContent}
	}
	if r.Delivery != uuid.Nil {
		w.Header().Set("Edigw-Delivery", r.Delivery.String())
	}
	return answer.Status, write(w, answer)
}

// write sends a rendered response.
func write(w http.ResponseWriter, a gateway.Rendered) error {
	if a.ContentType != "" {
		w.Header().Set("Content-Type", a.ContentType)
	}
	for _, f := range a.Fields {
		// Header.Set would canonicalise this to As2-From, and some products need the RFC 4130 spelling.
		w.Header()[f.Name] = []string{f.Value}
	}
	return httpbody.Send(w, a.Status, a.Body)
}

// refuse responds to an error of open or Receive. Internal errors become 503, so that the sender retries. unread means
// that the body was not read to its end.
func (h *Handler) refuse(w http.ResponseWriter, r *http.Request, o *opened, err error, unread bool) (status int, lost error) {
	var ours *refusal
	errors.As(err, &ours)
	if unread {
		httpbody.LeaveUnread(w, r, ours != nil && ours.broken)
	}
	answer := gateway.Rendered{Status: http.StatusServiceUnavailable}
	var failed error
	var paused *gateway.Paused
	switch f := faultOf(err); {
	case ours != nil && ours.unknownSender:
		answer, failed = h.renderUnknownSender(o)
	case ours != nil:
		answer = plainly(ours.status, ours.text)
	case errors.As(err, &paused):
		answer = plainly(http.StatusServiceUnavailable, fmt.Sprintf("%s, because %v. Resend the message later.", paused.Effect(), err))
	case f != nil:
		answer, failed = o.renderFault(f)
		if failed == nil && o.delivery.Elsewhere != nil {
			answer = gateway.Rendered{Status: http.StatusNoContent}
		}
	}
	if failed != nil {
		h.log().ErrorContext(r.Context(), "failed to create the MDN", "error", failed)
		answer = gateway.Rendered{Status: http.StatusServiceUnavailable}
	}
	return answer.Status, errors.Join(failed, write(w, answer))
}

// renderFault renders the response to a fault.
func (o *opened) renderFault(f *Fault) (gateway.Rendered, error) {
	if !o.wanted.MDN {
		return plainly(f.status(), f.Detail), nil
	}
	reason, _ := reasonNamed(f.Reason)
	m := o.mdn(Disposition{reason.Kind, reason.Modifier})
	m.Text, m.Errors = "The message was rejected:", []string{f.Detail}
	return o.notice(m)
}

// refused returns the HTTP status of a rejection: the MDN's if one was requested, otherwise the fault's.
func (o *opened) refused(r *gateway.Rejection) int {
	switch {
	case o.delivery.Elsewhere != nil:
		return http.StatusNoContent
	case o.wanted.MDN:
		return http.StatusOK
	case o.fault != nil:
		return o.fault.status()
	}
	return (&Fault{Reason: reasonOfAnswer(r.Answer)}).status()
}

// renderUnknownSender renders the response to an unknown sender. It does not reveal which name is unknown, and is never signed or
// sent asynchronously.
func (h *Handler) renderUnknownSender(o *opened) (gateway.Rendered, error) {
	if h.UnknownBy403 || !o.wanted.MDN {
		return plainly(http.StatusForbidden, "Unknown AS2-From/AS2-To pair."), nil
	}
	reason, _ := reasonNamed(unknownPartner)
	m := MDN{From: o.from, To: o.to, Original: o.id.Raw, Disposition: Disposition{reason.Kind, reason.Modifier},
		Text: "The message was rejected:", Errors: []string{"Unknown AS2-From/AS2-To pair. AS2 names are case-sensitive."}}
	return m.Render(nil)
}

func plainly(status int, text string) gateway.Rendered {
	if text == "" {
		return gateway.Rendered{Status: status}
	}
	return gateway.Rendered{Status: status, ContentType: "text/plain; charset=utf-8", Body: []byte(text + "\n")}
}
