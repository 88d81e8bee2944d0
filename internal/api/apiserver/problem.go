package apiserver

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"strconv"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/projection/archive"
	"github.com/edigw/edigw/internal/restore/recovery"
	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// AsProblem converts an error to a problem. An error of unknown type is an internal error.
func AsProblem(err error) *api.Problem {
	var told *api.Problem
	var no *gateway.Refusal
	var notSent *outbound.Refusal
	var row *gateway.NotTheNextRow
	var refuses *purge.Refusal
	var recovering *recovery.Refusal
	var faults partners.Faults
	var tooLarge *http.MaxBytesError
	var network net.Error
	switch {
	case errors.As(err, &told):
		return told
	case errors.As(err, &recovering):
		return &api.Problem{Status: http.StatusConflict, Type: "not-decided", Detail: recovering.Reason}
	case errors.As(err, &no):
		return RefusalProblem(no)
	case errors.As(err, &notSent):
		return outboundProblem(notSent)
	case errors.As(err, &row):
		return &api.Problem{Status: http.StatusConflict, Type: "not-the-next-row", Detail: row.Error(), RowsDone: &row.Rows}
	case errors.Is(err, gateway.ErrBusy):
		return &api.Problem{Status: http.StatusConflict, Type: "busy",
			Detail: "a copy of the message is being received, or another decision on the message is in progress; try again"}
	case errors.Is(err, gateway.ErrCrowded):
		return &api.Problem{Status: http.StatusServiceUnavailable, Type: "busy",
			Detail: "the gateway is busy with other large documents; try again shortly"}
	case errors.As(err, &faults):
		p := &api.Problem{Status: http.StatusUnprocessableEntity, Type: "invalid-configuration", Detail: "nothing was changed: " + faults.Error()}
		for _, f := range faults {
			p.Faults = append(p.Faults, api.Fault{Line: f.Line, Column: f.Column, Key: f.Key, Detail: f.Text})
		}
		return p
	case errors.As(err, &tooLarge):
		return &api.Problem{Status: http.StatusRequestEntityTooLarge, Type: "too-large",
			Detail: "the limit is " + strconv.FormatInt(tooLarge.Limit, 10) + " bytes"}
	case errors.Is(err, partners.ErrUnknown), errors.Is(err, accounts.ErrUnknown), errors.Is(err, dedup.ErrNoAlert), errors.Is(err, dedup.ErrNoImport), errors.Is(err, purge.ErrNoRun), errors.Is(err, documents.ErrNotFound),
		errors.Is(err, outbound.ErrNotFound):
		return &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: err.Error()}
	case errors.As(err, &refuses):
		return &api.Problem{Status: http.StatusConflict, Type: "not-decided", Detail: "the purge is blocked: " + err.Error()}
	case errors.Is(err, purge.ErrPausedAlready), errors.Is(err, purge.ErrNotPaused), errors.Is(err, purge.ErrNotJumped):
		return &api.Problem{Status: http.StatusConflict, Type: "not-decided", Detail: "nothing was changed: " + err.Error()}
	case errors.Is(err, purge.ErrElsewhere), errors.Is(err, purge.ErrPaused):
		return &api.Problem{Status: http.StatusConflict, Type: "not-decided", Detail: "no run was started: " + err.Error()}
	case errors.Is(err, accounts.ErrLastAdmin):
		return &api.Problem{Status: http.StatusConflict, Type: "not-decided", Detail: "nothing was changed: " + err.Error()}
	case errors.Is(err, accounts.ErrUnfit):
		return &api.Problem{Status: http.StatusUnprocessableEntity, Type: "not-as-asked", Detail: err.Error()}
	case errors.Is(err, archive.ErrOtherLocation):
		return &api.Problem{Status: http.StatusConflict, Type: "not-decided", Detail: "nothing was changed: " + err.Error()}
	case archive.IsFailure(err):
		return &api.Problem{Status: http.StatusServiceUnavailable, Type: "unavailable", Detail: err.Error()}
	case errors.Is(err, journal.ErrPurged):
		return &api.Problem{Status: http.StatusGone, Type: "no-longer-kept",
			Detail: "the payload has been purged under the partner's retention settings; its digest and outcome are still available"}
	case errors.As(err, &network), errors.Is(err, context.DeadlineExceeded), gateway.IsMomentary(err),
		errors.Is(err, io.ErrUnexpectedEOF): // the database closed the connection
		return &api.Problem{Status: http.StatusServiceUnavailable, Type: "unavailable", Detail: "the database did not respond in time; try again"}
	}
	return &api.Problem{Status: http.StatusInternalServerError, Type: "failed",
		Detail: "an internal error occurred; search the log for the request ID"}
}

// Render writes an error as a problem. An internal error is logged, and the client gets only the request ID.
func (a *Server) Render(w http.ResponseWriter, r *http.Request, err error) {
	p := *AsProblem(err)
	h := w.Header()
	if p.Status >= 500 && p.Type != "busy" {
		if r.Context().Err() != nil {
			return // the client has disconnected
		}
		p.RequestID = RequestID(r)
		a.Log.ErrorContext(r.Context(), "request failed", "request_id", p.RequestID, "method", r.Method, "path", r.URL.Path, "err", err)
	}
	switch p.Status {
	case http.StatusUnauthorized:
		h.Set("WWW-Authenticate", p.Challenge("invalid_token"))
	case http.StatusForbidden:
		if p.Needs != "" {
			h.Set("WWW-Authenticate", p.Challenge("insufficient_scope")+`, scope="`+string(p.Needs)+`"`)
		}
	case http.StatusServiceUnavailable, http.StatusTooManyRequests:
		h.Set("Retry-After", cmp.Or(p.RetryAfter, "5"))
	}
	p.Title, p.Type = api.Titles[p.Type], api.ProblemBase+p.Type
	h.Set("Content-Type", "application/problem+json")
	h.Del("Content-Disposition")
	a.write(w, r, p.Status, p)
}

// write sends v as JSON.
func (a *Server) write(w http.ResponseWriter, r *http.Request, status int, v any) {
	body, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		a.Log.ErrorContext(r.Context(), "failed to encode a JSON response", "path", r.URL.Path, "err", err)
		status, body = http.StatusInternalServerError, []byte(`{"type":"`+api.ProblemBase+`failed","title":"`+api.Titles["failed"]+`","status":500}`)
	}
	h := w.Header()
	if h.Get("Content-Type") == "" {
		h.Set("Content-Type", "application/json")
	}
	h.Set("Content-Length", strconv.Itoa(len(body)+1))
	w.WriteHeader(status)
	if _, err := w.Write(append(body, '\n')); err != nil {
		a.Log.DebugContext(r.Context(), "the client disconnected during the response", "path", r.URL.Path, "err", err)
	}
}

// reply sends a successful response, redacted if amounts or payloads are withheld from the user.
func (c *call) reply(status int, v any) (err error) {
	c.comparing.free() // a slow client must not hold it
	if c.route.amounts == redactsAmounts && c.route.exposes == 0 && !c.seesSecrets() {
		if v, err = withoutRequestURLs(v); err != nil {
			return err
		}
	}
	w := c.w
	if redacting, ok := w.(*redactingWriter); ok {
		if v, err = withoutAmounts(v); err != nil {
			return err
		}
		w = redacting.to
	} else if c.route.amounts == redactsAmounts && !api.SeesDocuments(c.who) {
		if v, err = withoutAccounts(v); err != nil {
			return err
		}
	}
	if to, ok := w.(*Recorder); ok { // the console asks
		to.Value = v
		return nil
	}
	c.api.write(w, c.r, status, v)
	return nil
}
