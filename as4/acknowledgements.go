package as4

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/partners"
)

// Acknowledgements sends functional acknowledgements to partners configured with acknowledge_by: as4. Each
// acknowledgement is sent as a user message that is retried under the same MessageId until a receipt arrives.
type Acknowledgements struct {
	Partner func(id string) *partners.Partner
	Type    func(syntax string) string // media type of an EDI syntax; see targets.MediaType
	// Signers returns an organisation's signing keys, most recently activated first. The list may be empty.
	Signers func(ctx context.Context, organisation string) ([]*wssec.Signing, error)
	// Private returns an error if the egress policy forbids a URL; see targets.Guard.Private.
	Private func(address string) error
	HTTP    *http.Client
	Now     func() time.Time
}

// acknowledgementAttempts covers about two days at intervals of 15 minutes.
const acknowledgementAttempts = 200

// Target returns the outbox target.
func (a *Acknowledgements) Target() outbox.Target {
	return outbox.Target{Name: outbox.AcknowledgementAS4, Send: a.send, Most: 15 * time.Minute, Attempts: acknowledgementAttempts,
		// Resending is safe because the MessageId stays the same.
		Ask: func(context.Context, *outbox.Step) (outbox.Outcome, error) { return outbox.NotDone, nil }}
}

func (a *Acknowledgements) send(ctx context.Context, s *outbox.Step) error {
	answer, err := a.push(ctx, s)
	if ctx.Err() != nil {
		return err
	}
	return s.End(err, endingOf(answer, err))
}

func (a *Acknowledgements) push(ctx context.Context, s *outbox.Step) (*Answered, error) {
	p := a.Partner(s.Partner)
	if p == nil {
		return nil, fmt.Errorf("%w: unknown partner %s", ErrNotConfigured, s.Partner)
	}
	var body outbox.AcknowledgementBody
	if err := json.Unmarshal(s.Body, &body); err != nil {
		return nil, fmt.Errorf("acknowledgement %s: %w", s.Event, err)
	}
	payload := Bytes(body.Bytes(), a.Type(body.Syntax))
	payload.Compress = p.AS4 != nil && p.AS4.Compression == "gzip"
	c, signers, err := Pusher{a.Signers, a.Now}.Compose(ctx, p, Outgoing{MessageID: s.Event.String() + "@edigw", At: s.At, Conversation: s.Event.String(), Payloads: []Payload{payload}})
	if err != nil {
		return nil, err
	}
	if err := a.Private(p.AS4.URL); err != nil {
		return nil, err
	}
	return Sender{HTTP: a.HTTP, SHA1: p.AS4.SHA1 == partners.AS4Accept}.Send(ctx, p.AS4.URL, c, signers)
}
