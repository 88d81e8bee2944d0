package as2

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/platform/secrecy"
	"github.com/edigw/edigw/internal/protocol/header"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// mdnAttempts covers about 36 hours at intervals of up to 15 minutes. Partners wait for an MDN for at least a day.
const mdnAttempts = 200

// Deliverer posts asynchronous MDNs (RFC 4130 §7.3) to the URL that the sender requested, provided that the URL's host
// is that of the partner's AS2 URL, or is in its mdn_hosts.
type Deliverer struct {
	Partner func(id string) *partners.Partner
	// Client must enforce an egress policy, because the sender chooses the URL; see targets.Guard.Client.
	Client *http.Client
}

// ErrNoHost reports that the host of an MDN URL is not, or is no longer, in the partner's mdn_hosts.
var ErrNoHost = errors.New("the MDN URL is not allowed by the partner's mdn_hosts setting")

// Target returns the outbox target.
func (d *Deliverer) Target() outbox.Target {
	return outbox.Target{Name: MDNTarget, Send: d.send, First: 5 * time.Second, Most: 15 * time.Minute, Attempts: mdnAttempts,
		// Resending is safe because the Message-ID stays the same.
		Ask: func(context.Context, *outbox.Step) (outbox.Outcome, error) { return outbox.NotDone, nil }}
}

func (d *Deliverer) send(ctx context.Context, s *outbox.Step) error {
	err := d.post(ctx, s)
	if ctx.Err() != nil {
		return err
	}
	// No HTTP status is a permanent failure, because it may come from a proxy.
	return s.End(err, outbox.TryOn)
}

func (d *Deliverer) post(ctx context.Context, s *outbox.Step) error {
	var body outbox.ReceiptBody
	if err := json.Unmarshal(s.Body, &body); err != nil {
		return fmt.Errorf("MDN %s: %w", s.Event, err)
	}
	p := d.Partner(s.Partner)
	if p == nil {
		return fmt.Errorf("%w: unknown partner %s", ErrNoHost, s.Partner)
	}
	u, why := Wanted{Async: body.Address}.asyncURL(p.AS2.MDNHosts)
	if why != "" {
		return fmt.Errorf("%w: the URL %s", ErrNoHost, why)
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, u.String(), bytes.NewReader(body.Content))
	if err != nil {
		return fmt.Errorf("MDN %s: %w", s.Event, err)
	}
	values := header.Values{ID: s.Event.String(), Created: s.At, Partner: p.ID, Type: body.Type}
	fields := p.Route(partners.ForConnection, nil).Header.Expand(values).Fields
	delete(fields, "Subject") // it describes a payload, and an MDN has its own
	header.SetFields(r.Header, fields)
	r.Header.Set("Content-Type", body.ContentType)
	r.Header.Set("User-Agent", product)
	for _, f := range body.Fields {
		r.Header[f[0]] = []string{f[1]} // keep the RFC 4130 spelling
	}
	client, err := clientFor(d.Client, p, u.String())
	if err != nil {
		return err
	}
	return did(client, r)
}

// clientFor applies the partner's as2.send.connection settings to base, for a request to address.
func clientFor(base *http.Client, p *partners.Partner, address string) (*http.Client, error) {
	client, err := channel.Endpoint{Partner: p.ID, URL: p.AS2.Send.URL, Connection: p.AS2.Send.Connection}.Client(base, address)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNotConfigured, err)
	}
	return client, nil
}

// did sends a request and treats any 2xx as success.
func did(c *http.Client, r *http.Request) error {
	resp, err := c.Do(r)
	if err != nil {
		return secrecy.Error(err)
	}
	defer func() {
		_ = resp.Body.Close() // nothing more is needed from it
	}()
	text, _ := io.ReadAll(io.LimitReader(resp.Body, 4<<10)) // only used in the error text
	if resp.StatusCode >= 200 && resp.StatusCode <= 299 {
		return nil
	}
	secrets := secrecy.Of(r.URL.String(), cmp.Or(resp.Request, r).Header)
	return fmt.Errorf("%s returned HTTP %d: %.200q", r.URL.Host, resp.StatusCode, secrets.Remove(string(text)))
}
