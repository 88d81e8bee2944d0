package api

import (
	"github.com/edigw/edigw/accounts"
)

// About names the fields or parameters that are at fault.
func (p *Problem) About(fields ...string) *Problem {
	p.Fields = fields
	return p
}

// ProblemBase is the prefix of every problem type. docs/reference/api.md lists the types.
const ProblemBase = "https://edigw.dev/problems/"

// Problem is an error as it is told (RFC 9457).
type Problem struct {
	Type      string  `json:"type"`
	Title     string  `json:"title"`
	Status    int     `json:"status"`
	Detail    string  `json:"detail,omitempty"`
	Faults    []Fault `json:"errors,omitempty"`
	RowsDone  *int64  `json:"rows_done,omitempty"`  // of an import
	RequestID string  `json:"request_id,omitempty"` // of the log line, where the fault is ours

	RetryAfter string   `json:"-"` // in seconds
	Fields     []string `json:"-"` // at fault, beside those of Faults: the console marks them

	Shown bool          `json:"-"` // a token was, of whatever kind
	Needs accounts.Role `json:"-"` // the role that would be enough
}

// Challenge is WWW-Authenticate (RFC 6750 §3). Whoever showed no token is not told
// that it was wrong.
func (p *Problem) Challenge(code string) string {
	if !p.Shown {
		return `Bearer realm="edigw"`
	}
	return `Bearer realm="edigw", error="` + code + `"`
}

// Fault is one thing wrong in a partner's YAML.
type Fault struct {
	Line   int    `json:"line,omitempty"`
	Column int    `json:"column,omitempty"`
	Key    string `json:"key,omitempty"`
	Detail string `json:"detail"`
}

// Error returns the type and detail.
func (p *Problem) Error() string { return p.Type + ": " + p.Detail }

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
