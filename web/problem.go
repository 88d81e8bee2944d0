package web

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"strconv"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/purge"
)

// ProblemBase is the prefix of every problem type. docs/reference/api.md lists the types.
const ProblemBase = "https://edigw.dev/problems/"

// problem is an error as it is told (RFC 9457).
type problem struct {
	Status    int     `json:"-"`
	Type      string  `json:"type"`
	Title     string  `json:"title"`
	Code      int     `json:"status"`
	Detail    string  `json:"detail,omitempty"`
	Faults    []fault `json:"errors,omitempty"`
	RowsDone  *int64  `json:"rows_done,omitempty"`  // of an import
	RequestID string  `json:"request_id,omitempty"` // of the log line, where the fault is ours

	RetryAfter string   `json:"-"` // in seconds
	Fields     []string `json:"-"` // at fault, beside those of Faults: the console marks them

	Shown bool          `json:"-"` // a token was, of whatever kind
	Needs accounts.Role `json:"-"` // the role that would be enough
}

// challenge is WWW-Authenticate (RFC 6750 §3). Whoever showed no token is not told
// that it was wrong.
func (p *problem) challenge(code string) string {
	if !p.Shown {
		return `Bearer realm="edigw"`
	}
	return `Bearer realm="edigw", error="` + code + `"`
}

// fault is one thing wrong in a partner's YAML.
type fault struct {
	Line   int    `json:"line,omitempty"`
	Column int    `json:"column,omitempty"`
	Key    string `json:"key,omitempty"`
	Detail string `json:"detail"`
}

// Error returns the type and detail.
func (p *problem) Error() string { return p.Type + ": " + p.Detail }

// Titles maps each problem type of the API to its title.
var Titles = map[string]string{
	"not-authenticated":     "Authentication required",
	"too-many-tries":        "Too many failed authentication attempts",
	"not-allowed":           "Permission denied",
	"not-found":             "Not found",
	"method-not-allowed":    "Method not allowed",
	"not-acceptable":        "No acceptable response type",
	"unknown-parameter":     "Unknown parameter",
	"bad-parameter":         "Invalid parameter",
	"bad-body":              "Invalid request body",
	"too-large":             "Request body too large",
	"invalid-configuration": "Invalid configuration",
	"not-as-asked":          "Invalid request",
	"not-decided":           "The action conflicts with the current state",
	"changed-meanwhile":     "Modified concurrently",
	"precondition-required": "If-Match required",
	"busy":                  "The resource is busy",
	"not-the-next-row":      "Import rows out of order",
	"no-longer-kept":        "The data has been purged",
	"unavailable":           "Database timeout",
	"failed":                "Internal error",
}

// asProblem says how an error is told. Whatever has no type of its own is ours.
func asProblem(err error) *problem {
	var told *problem
	var no *gateway.Refusal
	var row *gateway.NotTheNextRow
	var refuses *purge.Refusal
	var faults partners.Faults
	var tooLarge *http.MaxBytesError
	var network net.Error
	switch {
	case errors.As(err, &told):
		return told
	case errors.As(err, &no):
		return refused(no)
	case errors.As(err, &row):
		return &problem{Status: http.StatusConflict, Type: "not-the-next-row", Detail: row.Error(), RowsDone: &row.Rows}
	case errors.Is(err, gateway.ErrBusy):
		return &problem{Status: http.StatusConflict, Type: "busy", Detail: "a copy of the message is being received, or another decision on the message is in progress; try again"}
	case errors.Is(err, gateway.ErrCrowded):
		return &problem{Status: http.StatusServiceUnavailable, Type: "busy", Detail: "the gateway is busy with other large documents; try again shortly"}
	case errors.As(err, &faults):
		p := &problem{Status: http.StatusUnprocessableEntity, Type: "invalid-configuration", Detail: "nothing was changed: " + faults.Error()}
		for _, f := range faults {
			p.Faults = append(p.Faults, fault{f.Line, f.Column, f.Key, f.Text})
		}
		return p
	case errors.As(err, &tooLarge):
		return &problem{Status: http.StatusRequestEntityTooLarge, Type: "too-large", Detail: "the limit is " + strconv.FormatInt(tooLarge.Limit, 10) + " bytes"}
	case errors.Is(err, partners.ErrUnknown), errors.Is(err, accounts.ErrUnknown), errors.Is(err, dedup.ErrNoAlert), errors.Is(err, dedup.ErrNoImport), errors.Is(err, purge.ErrNoRun), errors.Is(err, documents.ErrNotFound):
		return &problem{Status: http.StatusNotFound, Type: "not-found", Detail: err.Error()}
	case errors.As(err, &refuses):
		return &problem{Status: http.StatusConflict, Type: "not-decided", Detail: "the purge is blocked: " + err.Error()}
	case errors.Is(err, purge.ErrPausedAlready), errors.Is(err, purge.ErrNotPaused), errors.Is(err, purge.ErrNotJumped):
		return &problem{Status: http.StatusConflict, Type: "not-decided", Detail: "nothing was changed: " + err.Error()}
	case errors.Is(err, purge.ErrElsewhere), errors.Is(err, purge.ErrPaused):
		return &problem{Status: http.StatusConflict, Type: "not-decided", Detail: "no run was started: " + err.Error()}
	case errors.Is(err, accounts.ErrLastAdmin):
		return &problem{Status: http.StatusConflict, Type: "not-decided", Detail: "nothing was changed: " + err.Error()}
	case errors.Is(err, accounts.ErrUnfit):
		return &problem{Status: http.StatusUnprocessableEntity, Type: "not-as-asked", Detail: err.Error()}
	case errors.Is(err, journal.ErrPurged):
		return &problem{Status: http.StatusGone, Type: "no-longer-kept", Detail: "the payload has been purged under the partner's retention settings; its digest and outcome are still available"}
	case errors.As(err, &network), errors.Is(err, context.DeadlineExceeded), gateway.IsMomentary(err):
		return &problem{Status: http.StatusServiceUnavailable, Type: "unavailable", Detail: "the database did not respond in time; try again"}
	}
	return &problem{Status: http.StatusInternalServerError, Type: "failed", Detail: "an internal error occurred; search the log for the request ID"}
}

// render tells an error. What is ours is logged, and only its id told.
func (a *API) render(w http.ResponseWriter, r *http.Request, err error) {
	p := *asProblem(err)
	h := w.Header()
	if p.Status >= 500 && p.Type != "busy" {
		if r.Context().Err() != nil {
			return // the client has gone; nobody is there to be told
		}
		p.RequestID = requestID(r)
		a.Log.ErrorContext(r.Context(), "request failed", "request_id", p.RequestID, "method", r.Method, "path", r.URL.Path, "err", err)
	}
	switch p.Status {
	case http.StatusUnauthorized:
		h.Set("WWW-Authenticate", p.challenge("invalid_token"))
	case http.StatusForbidden:
		if p.Needs != "" {
			h.Set("WWW-Authenticate", p.challenge("insufficient_scope")+`, scope="`+string(p.Needs)+`"`)
		}
	case http.StatusServiceUnavailable, http.StatusTooManyRequests:
		h.Set("Retry-After", cmp.Or(p.RetryAfter, "5"))
	}
	p.Title, p.Code, p.Type = Titles[p.Type], p.Status, ProblemBase+p.Type
	h.Set("Content-Type", "application/problem+json")
	h.Del("Content-Disposition")
	a.write(w, r, p.Status, p)
}

// write sends v as JSON.
func (a *API) write(w http.ResponseWriter, r *http.Request, status int, v any) {
	body, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		a.Log.ErrorContext(r.Context(), "failed to encode a JSON response", "path", r.URL.Path, "err", err)
		status, body = http.StatusInternalServerError, []byte(`{"type":"`+ProblemBase+`failed","title":"`+Titles["failed"]+`","status":500}`)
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

// reply sends what a route found.
func (c *call) reply(status int, v any) (err error) {
	c.comparing.free() // a slow client must not hold it
	w := c.w
	if redacting, ok := w.(*redactingWriter); ok {
		if v, err = withoutAmounts(v); err != nil {
			return err
		}
		w = redacting.to
	}
	if to, ok := w.(*kept); ok { // the console asks
		to.value = v
		return nil
	}
	c.api.write(w, c.r, status, v)
	return nil
}
