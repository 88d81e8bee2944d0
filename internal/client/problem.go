package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/edigw/edigw/internal/display"
)

// Problem is what the API and the ingress say of an error (RFC 9457).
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
	RequestID string `json:"request_id"`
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

// HasType reports whether the problem is of that type.
func (p *Problem) HasType(kind string) bool { return p != nil && strings.HasSuffix(p.Type, "/"+kind) }

// readProblem reads the error of an answer and closes it.
func readProblem(resp *http.Response) error {
	text, err := io.ReadAll(io.LimitReader(resp.Body, 1<<20))
	if err := errors.Join(err, resp.Body.Close()); err != nil {
		return fmt.Errorf("read the answer %s: %w", resp.Status, err)
	}
	p := &Problem{}
	if json.Unmarshal(text, p) != nil || p.Title == "" {
		return fmt.Errorf("%s answered %s, which is no answer of edigw: is the address right?", resp.Request.URL.Host, resp.Status)
	}
	return p
}
