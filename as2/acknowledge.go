package as2

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/partners"
)

// acknowledgementAttempts covers about two days at intervals of up to 15 minutes.
const acknowledgementAttempts = 200

// Acknowledgements sends functional acknowledgements to partners configured with acknowledge_by: as2.
type Acknowledgements struct {
	Sender  *Sender
	Partner func(id string) *partners.Partner
	Type    func(syntax string) string // returns the media type of an EDI syntax; see targets.MediaType

	// Expect, Find and Settle track asynchronous MDNs; see outbox.Awaited. Expect stores the MICs that the MDN may
	// report, Find returns the outbox step that an MDN refers to, and Settle records the result of that step.
	Expect func(ctx context.Context, s *outbox.Step, checks []string) error
	Find   func(ctx context.Context, r outbox.EffectRef) (*outbox.Step, error)
	Settle func(ctx context.Context, s *outbox.Step, said error) error
}

// mdnWait is the timeout for an asynchronous MDN, after which the message is resent. Other products wait 16 to 30
// minutes.
const mdnWait = 30 * time.Minute

// Target returns the outbox target. The Message-ID is derived from the event ID, so the partner can recognise a retry
// after a lost MDN.
func (a *Acknowledgements) Target() outbox.Target {
	return outbox.Target{Name: outbox.AcknowledgementAS2, Send: a.send, First: 5 * time.Second, Most: 15 * time.Minute, Attempts: acknowledgementAttempts,
		Ask: func(context.Context, *outbox.Step) (outbox.Outcome, error) { return outbox.NotDone, nil }}
}

func (a *Acknowledgements) send(ctx context.Context, s *outbox.Step) error {
	err := a.post(ctx, s)
	if errors.Is(err, ErrAwaited) {
		return &outbox.Later{In: mdnWait, Why: err}
	}
	if ctx.Err() != nil {
		return err
	}
	return s.End(err, ending(err))
}

func (a *Acknowledgements) post(ctx context.Context, s *outbox.Step) error {
	var body outbox.AcknowledgementBody
	if err := json.Unmarshal(s.Body, &body); err != nil {
		return fmt.Errorf("acknowledgement %s: %w", s.Event, err)
	}
	p := a.Partner(s.Partner)
	if p == nil {
		return fmt.Errorf("%w: unknown partner %s", ErrNotConfigured, s.Partner)
	}
	o := Outgoing{MessageID: s.Event.String() + messageIDSuffix, Type: a.Type(body.Syntax), Filename: body.Type + "-" + body.Reference + ".edi",
		Subject: body.Type + " " + body.Reference, Content: body.Bytes()}
	if a.Expect != nil {
		o.Expect = func(checks []MIC) error {
			text := make([]string, len(checks))
			for i, c := range checks {
				text[i] = c.String()
			}
			return a.Expect(ctx, s, text)
		}
	}
	_, err := a.Sender.Send(ctx, p, o)
	return err
}

// messageIDSuffix is the suffix of outbound Message-IDs.
const messageIDSuffix = "@edigw"

// Notify implements Handler.Notify. It verifies an asynchronous MDN against the message that was sent. Because anyone
// can post an MDN, an unsigned MDN has no effect if a signed MDN was requested.
func (a *Acknowledgements) Notify(ctx context.Context, p *partners.Partner, n *Notification, m *Opened) (awaited bool, why, err error) {
	id, _ := ParseMessageID(n.Original)
	text, ours := strings.CutSuffix(id.Plain, messageIDSuffix)
	event, err := uuid.Parse(text)
	if !ours || err != nil {
		return false, nil, nil // refers to another system's message, or to `edigw outbound as2 send`
	}
	s, err := a.Find(ctx, outbox.EffectRef{Partner: p.ID, Event: event, Target: outbox.AcknowledgementAS2})
	if s == nil || err != nil {
		return false, nil, err
	}
	var body outbox.AcknowledgementBody
	if err := json.Unmarshal(s.Body, &body); err != nil {
		return false, nil, fmt.Errorf("acknowledgement %s: %w", s.Event, err)
	}
	var checks []MIC
	for _, text := range body.Checks {
		c, err := ParseMIC(text)
		if err != nil {
			return false, nil, fmt.Errorf("acknowledgement %s: %w", s.Event, err)
		}
		checks = append(checks, c)
	}
	if len(checks) == 0 {
		return false, nil, nil // a synchronous MDN was requested
	}
	said := acknowledges(p, n, m.Signed, id.Plain, checks)
	why = said
	switch ending(said) {
	case outbox.Refused:
		said = fmt.Errorf("%w: %w", outbox.ErrFinal, why)
	case outbox.Unexplained:
		said = fmt.Errorf("%w: %w", outbox.ErrUnexplained, why)
	}
	return true, why, a.Settle(ctx, s, said)
}
