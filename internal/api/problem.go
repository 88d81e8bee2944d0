package api

import (
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/accounts"
)

// ProblemBase is the prefix of every problem type. docs/reference/api.md lists the types.
const ProblemBase = "https://edigw.dev/problems/"

// Problem is an error response (RFC 9457).
type Problem struct {
	Type   string  `json:"type"`
	Title  string  `json:"title"`
	Status int     `json:"status"`
	Detail string  `json:"detail,omitempty"`
	Faults []Fault `json:"errors,omitempty"`
	// The errors in a submitted document, with their locations; present in invalid-document errors
	Findings []gateway.Finding `json:"findings,omitempty"`
	// The number of rows already processed; present in not-the-next-row errors
	RowsDone  *int64 `json:"rows_done,omitempty"`
	RequestID string `json:"request_id,omitempty" format:"uuid"` // Identifies an internal error in the log

	RetryAfter string   `json:"-"` // in seconds
	Fields     []string `json:"-"` // form fields to mark, besides those of Faults

	Shown bool          `json:"-"` // the request had a bearer token
	Needs accounts.Role `json:"-"` // the role that would be enough
}

// About records the form fields or parameters that caused the problem.
func (p *Problem) About(fields ...string) *Problem {
	p.Fields = fields
	return p
}

// Challenge returns the WWW-Authenticate header (RFC 6750 §3). It has no error code if the request had no token.
func (p *Problem) Challenge(code string) string {
	if !p.Shown {
		return `Bearer realm="edigw"`
	}
	return `Bearer realm="edigw", error="` + code + `"`
}

// Error returns the type and detail.
func (p *Problem) Error() string { return p.Type + ": " + p.Detail }

// Fault is one error in a request body or configuration.
type Fault struct {
	Line   int    `json:"line,omitempty"`
	Column int    `json:"column,omitempty"`
	Key    string `json:"key,omitempty"`
	Detail string `json:"detail"`
}

// Titles maps each problem type of the API to its title.
var Titles = map[string]string{
	"not-authenticated":     "Authentication required",
	"too-many-tries":        "Too many failed authentication attempts",
	"not-allowed":           "Permission denied",
	"not-found":             "Not found",
	"method-not-allowed":    "Method not allowed",
	"not-acceptable":        "No acceptable response type",
	"unknown-parameter":     "Unknown parameter",
	"cursor-expired":        "Cursor expired",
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
	"unavailable":           "Service unavailable",
	"failed":                "Internal error",

	outbound.CodeInvalid:       "Invalid document",
	outbound.CodeKeyReused:     "Idempotency key already used",
	outbound.CodeNumberReused:  "Control number already used",
	outbound.CodeNotConfigured: "Sending is not configured",
	outbound.CodeWrongStatus:   "The action does not apply in this status",
}
