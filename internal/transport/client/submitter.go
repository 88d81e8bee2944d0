package client

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/edigw/edigw/edi"
)

// Submitter submits files for sending to one partner. It has the methods of [Ingress], and is safe for concurrent use.
type Submitter struct {
	api     *Client
	partner string
}

// NewSubmitter locates the API. It does not contact the gateway.
func NewSubmitter(e Endpoint, partner string) (*Submitter, error) {
	api, err := New(e)
	if err != nil {
		return nil, err
	}
	api.SetResponseTimeout(time.Hour) // a large file is validated and stored before the response
	return &Submitter{api, partner}, nil
}

// Close releases idle connections.
func (u *Submitter) Close() error {
	u.api.http.CloseIdleConnections()
	return nil
}

// Post submits p once under the given idempotency key, and stores the response in s. s.Answer is set only if the
// gateway accepted the file or refused the file itself, as opposed to the credentials or the partner's settings.
func (u *Submitter) Post(ctx context.Context, p *edi.Payload, key string, s *Result) (wait time.Duration, err error) {
	resp, err := u.api.Do(ctx, http.MethodPost, "/outbound/messages", url.Values{"partner": {u.partner}},
		"application/octet-stream", p.Reader(0, p.Size()), append(s.Times.Headers(), "Idempotency-Key", key)...)
	if problem, ok := errors.AsType[*Problem](err); ok {
		if s.Status = problem.Status; problem.aboutContent() {
			s.Answer = problem.Body
		}
	}
	if err != nil {
		return time.Second, err
	}
	text, err := io.ReadAll(resp.Body)
	var message struct {
		Status string `json:"status"`
	}
	if err := errors.Join(err, resp.Body.Close(), json.Unmarshal(text, &message)); err != nil {
		return time.Second, err
	}
	s.Status, s.Answer, s.Outcome = resp.StatusCode, text, message.Status
	return 0, nil
}

func (p *Problem) aboutContent() bool {
	return p.Status == http.StatusRequestEntityTooLarge ||
		p.Status == http.StatusUnprocessableEntity && !strings.HasSuffix(p.Type, "sending-not-configured")
}
