package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/platform/display"
)

// Problem is an error response in the problem details format (RFC 9457).
type Problem struct {
	Type   string `json:"type"`
	Title  string `json:"title"`
	Status int    `json:"status"`
	Detail string `json:"detail"`
	Errors []struct {
		Line   int    `json:"line"`
		Key    string `json:"key"`
		Detail string `json:"detail"`
	} `json:"errors"`
	Findings  []gateway.Finding `json:"findings,omitempty"`
	RequestID string            `json:"request_id"`

	Body []byte `json:"-"` // the response as received
}

func (p *Problem) Error() string {
	text := p.Title
	if p.Detail != "" {
		text += ": " + p.Detail
	}
	if p.RequestID != "" {
		text += " (request " + p.RequestID + ")"
	}
	return display.PrintableLines(text)
}

// HasType reports whether the last element of the problem's type URI is kind.
func (p *Problem) HasType(kind string) bool { return p != nil && strings.HasSuffix(p.Type, "/"+kind) }

// readProblem converts an error response to an error and closes its body.
func readProblem(resp *http.Response) error {
	text, err := io.ReadAll(io.LimitReader(resp.Body, 1<<20))
	if err := errors.Join(err, resp.Body.Close()); err != nil {
		return fmt.Errorf("read the %s response: %w", resp.Status, err)
	}
	p := &Problem{Body: text}
	if json.Unmarshal(text, p) != nil || p.Title == "" {
		return fmt.Errorf("%s returned %s, which is not an edigw response; check the address", resp.Request.URL.Host, resp.Status)
	}
	return p
}
