package site

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/transport/client"
)

// Submitter submits documents through a gateway's API. It is safe for concurrent use.
type Submitter struct {
	site *Site
	api  *client.Client
}

// Submitter returns a Submitter for the running gateway.
func (k *Keyed) Submitter() (*Submitter, error) {
	api, err := client.New(client.Endpoint{DataDir: k.Running.DataDir()})
	if err != nil {
		return nil, err
	}
	api.SetResponseTimeout(time.Hour)
	return &Submitter{k.Site, api}, nil
}

// Submit submits a document and returns the ID of its outbound message.
func (s *Submitter) Submit(ctx context.Context, partner, key string, document io.Reader) (uuid.UUID, error) {
	var accepted struct {
		ID uuid.UUID `json:"outbound_id"`
	}
	_, err := s.api.CallBody(ctx, http.MethodPost, "/outbound/messages", url.Values{"partner": {partner}}, "application/octet-stream",
		document, &accepted, "Idempotency-Key", key)
	return accepted.ID, err
}

// Delivered waits until a message is delivered, and returns the signed MDN or receipt that the gateway has stored.
func (s *Submitter) Delivered(ctx context.Context, id uuid.UUID, timeout time.Duration) (evidence []byte, err error) {
	var status, failure string
	for end := time.Now().Add(timeout); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		err := s.site.Pool.QueryRow(ctx, `
			select progress->>'transport_status', coalesce(progress->>'failure', ''), (
				select e.evidence from outbound_entry e
				where (e.partner_id, e.outbound_id) = (m.partner_id, m.outbound_id) and e.evidence is not null
					and (e.entry->'signed')::boolean
				limit 1)
			from outbound_message m where outbound_id = $1`, id).Scan(&status, &failure, &evidence)
		switch {
		case err != nil:
			return nil, fmt.Errorf("read message %s: %w", id, err)
		case status == "delivered" && evidence == nil:
			return nil, fmt.Errorf("message %s is delivered, but has no signed evidence", id)
		case status == "delivered":
			return evidence, nil
		case failure != "":
			return nil, fmt.Errorf("message %s is %s: %s", id, status, failure)
		}
	}
	return nil, fmt.Errorf("message %s is still %s after %s", id, status, timeout)
}
