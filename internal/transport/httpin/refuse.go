package httpin

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/protocol/httpbody"
)

// refusal is a rejection by the transport itself.
type refusal struct {
	problem string // a name from Problems
	reason  string // for metrics and the log; may reveal more than the partner sees
	detail  string // for the partner; empty selects the problem's default
	limit   int64
	cause   error // for the log
}

// Error implements error. The text is for the log only.
func (r *refusal) Error() string {
	if r.cause != nil {
		return r.problem + ": " + r.cause.Error()
	}
	return r.problem
}

// Unwrap returns the cause.
func (r *refusal) Unwrap() error { return r.cause }

func (r *refusal) text() string {
	if r.detail != "" {
		return r.detail
	}
	p, _ := problemNamed(r.problem)
	return p.Detail
}

// reasonOf returns the reason, from a fixed set, and the error to log for err.
func reasonOf(err error) (string, error) {
	var r *refusal
	if !errors.As(err, &r) {
		return "", err
	}
	if r.reason != "" {
		return r.reason, r.cause
	}
	return r.problem, r.cause
}

// refuse responds to an error of open or Receive. Internal errors are not disclosed. unread means that the body was
// not read to its end.
func refuse(w http.ResponseWriter, r *http.Request, err error, unread bool) (status int, lost error) {
	answer := answerTo(err)
	if unread {
		httpbody.LeaveUnread(w, r, answer.problem == "incomplete-body" || answer.problem == "request-timeout")
	}
	switch p, _ := problemNamed(answer.problem); p.Name {
	case "unauthorized":
		// RFC 9110 §11.6.1: a challenge for each scheme.
		w.Header().Add("WWW-Authenticate", `Bearer realm="edigw"`)
		w.Header().Add("WWW-Authenticate", `Basic realm="edigw", charset="UTF-8"`)
	case "unsupported-content-encoding":
		w.Header().Set("Accept-Encoding", "gzip") // RFC 9110 §15.5.16
	}
	if fast := (*gateway.TooFast)(nil); errors.As(err, &fast) {
		w.Header().Set("Retry-After", strconv.Itoa(fast.Seconds()))
	}
	rendered, err := answer.render()
	if err != nil {
		return 0, err
	}
	return rendered.Status, send(w, rendered)
}

// answer maps an error to a problem without a receipt.
type answer struct {
	problem, detail string
	status          int
	title           string
	limit           int64
}

func answerTo(err error) answer {
	var ours *refusal
	var theirs *gateway.Rejection
	var fast *gateway.TooFast
	var paused *gateway.Paused
	name, detail, limit := "unavailable", "", int64(0)
	switch {
	case errors.Is(err, gateway.ErrBusy):
		name = "in-progress"
	case errors.As(err, &ours):
		name, detail, limit = ours.problem, ours.detail, ours.limit
	case errors.As(err, &fast):
		name, detail = "rate-exceeded", fmt.Sprintf("The rate limit of %s was exceeded. Nothing was stored. %s", fast.Rate, retryLater)
	case errors.As(err, &paused):
		name, detail = "paused", join(capital(paused.Error()), paused.Effect(), retryLater)
	case errors.Is(err, gateway.ErrCrowded):
		name = "too-many-at-once"
	case errors.As(err, &theirs):
		// A transport fault, such as digest-mismatch, uses a problem name as its reason.
		if _, known := problemNamed(theirs.Reason); known {
			name, detail = theirs.Reason, theirs.Detail
			break
		}
		told := theirs.Answer.Told()
		if told.Title == "" {
			break // not a rejection in the outcome table, so treat it as internal
		}
		return answer{told.Problem, join(theirs.Detail, advice[told.Problem]), told.HTTP, told.Title, 0}
	}
	p, _ := problemNamed(name)
	if detail == "" {
		detail = p.Detail
	}
	return answer{p.Name, detail, p.Status, p.Title, limit}
}

func (a answer) render() (gateway.Rendered, error) {
	body, err := encode(details{ProblemBase + a.problem, a.title, a.status, a.detail, a.limit})
	if err != nil {
		return gateway.Rendered{}, err
	}
	return gateway.Rendered{Status: a.status, ContentType: problemJSON, Body: append(body, '\n')}, nil
}

// refuseUnread rejects a request that matches no route.
func refuseUnread(w http.ResponseWriter, r *http.Request, err error) {
	unread := r.ContentLength != 0
	_, _ = refuse(w, r, err, unread) // nothing depends on this response arriving
	if unread {
		httpbody.Linger(w, r)
	}
}

const (
	receiptJSON = "application/json"
	problemJSON = "application/problem+json"
)

// send writes a response.
func send(w http.ResponseWriter, a gateway.Rendered) error {
	w.Header().Set("Content-Type", a.ContentType)
	return httpbody.Send(w, a.Status, a.Body)
}
