// Package sending submits documents through the API of a running gateway, and waits for their status.
package sending

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/transport/client"
)

// Client adds the operations of sending to an API client.
type Client struct{ *client.Client }

// Submit submits content for sending. If partner is empty, the recipient in the envelope selects it. After an error
// that is not a [*client.Problem], the same call can safely be made again.
func (c Client) Submit(ctx context.Context, partner, key string, content *edi.Payload) (*api.Submission, error) {
	resp, err := c.submit(ctx, url.Values{}, partner, key, content)
	if err != nil {
		return nil, err
	}
	s := &api.Submission{Message: &outbound.Message{}}
	if err := errors.Join(json.NewDecoder(resp.Body).Decode(s), resp.Body.Close()); err != nil {
		return nil, fmt.Errorf("read the response: %w; repeat the submission to see its result", err)
	}
	return s, nil
}

// Preview is a dry run of Submit. The response body, which the caller must close, is what would be sent.
func (c Client) Preview(ctx context.Context, partner, key string, content *edi.Payload) (*http.Response, error) {
	return c.submit(ctx, url.Values{"dry_run": {"true"}}, partner, key, content)
}

func (c Client) submit(ctx context.Context, query url.Values, partner, key string, content *edi.Payload) (*http.Response, error) {
	if partner != "" {
		query.Set("partner", partner)
	}
	quoted := `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(key) + `"`
	// With Expect, a refusal that does not depend on the content arrives before a large upload starts.
	return c.Do(ctx, http.MethodPost, "/outbound/messages", query, "application/octet-stream", content.Reader(0, content.Size()),
		"Idempotency-Key", quoted, "Expect", "100-continue")
}

// Await polls a message until no attempt, receipt or acknowledgement is outstanding. It returns the latest
// state that it has seen, with an error if the deadline passes first.
func (c Client) Await(ctx context.Context, m *outbound.Message, deadline time.Time) (*outbound.Message, error) {
	for pause := 20 * time.Millisecond; m.Sending || m.Due != nil; pause = min(pause*3/2, 2*time.Second) {
		if time.Now().After(deadline) {
			return m, fmt.Errorf("the message is still %s", m.Status)
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return m, ctx.Err()
		}
		latest := &outbound.Message{}
		if _, err := c.Call(ctx, http.MethodGet, api.Path("outbound", "messages", m.ID), nil, nil, latest); err != nil {
			return m, err
		}
		m = latest
	}
	return m, nil
}
