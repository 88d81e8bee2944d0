package channel

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/partners"
)

// Acknowledgements sends the gateway's functional acknowledgements and application advices through a channel.
type Acknowledgements struct {
	Channel Channel
	// Partner returns the recipient. If it fails, the attempt is repeated later.
	Partner func(id string) (*partners.Partner, error)
	// Remember implements Message.Remember. It may be nil.
	Remember func(ctx context.Context, s *outbox.Step, notes []string) error
	// Logged adds each attempt to the delivery log.
	Logged bool
}

// Target returns the outbox target. It retries for about two days. An acknowledgement that may have arrived is sent
// again under the same ID, because a second copy does no harm.
func (a Acknowledgements) Target(name string) outbox.Target {
	return outbox.Target{
		Name: name, Send: a.send, Most: 15 * time.Minute, Attempts: 200,
		Ask: func(context.Context, *outbox.Step) (outbox.Outcome, error) { return outbox.NotDone, nil },
	}
}

func (a Acknowledgements) send(ctx context.Context, s *outbox.Step) error {
	p, err := a.Partner(s.Partner)
	if err != nil {
		return s.End(err, outbox.TryOn)
	}
	m, err := Acknowledgement(s)
	if err != nil {
		return s.End(err, outbox.TryOn)
	}
	if a.Remember != nil {
		m.Remember = func(ctx context.Context, notes []string) error { return a.Remember(ctx, s, notes) }
	}
	receipt, err := a.Channel.Send(ctx, p, m)
	if a.Logged {
		s.Toward(receipt.Address)
	}
	return err
}

// Acknowledgement returns the message for an attempt at an acknowledgement or receipt task. Its Remember is nil.
func Acknowledgement(s *outbox.Step) (*Message, error) {
	if s.Type == outbox.ReceiptDue {
		var body outbox.ReceiptBody
		if err := json.Unmarshal(s.Body, &body); err != nil {
			return nil, fmt.Errorf("receipt %s: %w", s.Event, err)
		}
		m := &Message{ID: s.Event, Created: s.At, Type: body.Type, Acknowledgement: true, Doubtful: s.Doubtful, Still: s.Still,
			Reply: Reply{MessageID: body.MessageID, Source: body.Address, MediaType: body.ContentType}}
		m.SetContent(body.Content)
		return m, nil
	}
	var body outbox.AcknowledgementBody
	if err := json.Unmarshal(s.Body, &body); err != nil {
		return nil, fmt.Errorf("acknowledgement %s: %w", s.Event, err)
	}
	m := &Message{
		ID: s.Event, Created: s.At, Syntax: body.Syntax, Type: body.Type, Reference: body.Reference, Acknowledgement: true,
		Doubtful: s.Doubtful, Notes: body.Checks, Still: s.Still, Reply: Reply{MessageID: body.MessageID, Source: body.Source},
	}
	m.SetContent(body.Bytes())
	return m, nil
}
