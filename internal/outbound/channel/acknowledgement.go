package channel

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/edigw/edigw/internal/protocol/header"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// Acknowledgements sends the gateway's functional acknowledgements and application advices through a channel.
type Acknowledgements struct {
	Channel Channel
	// Partner returns the recipient or its carrier. If it fails, the attempt is repeated later.
	Partner func(id string) (*partners.Partner, error)
	// Remember implements Message.Remember. It may be nil.
	Remember func(ctx context.Context, s *outbox.Step, notes []string) error
	// Logged adds each attempt to the delivery log.
	Logged bool
}

// Target returns the outbox target. It retries for about 36 hours. An acknowledgement whose response was lost is sent
// again under the same ID; one that was answered with 2xx is not.
func (a Acknowledgements) Target(name string) outbox.Target {
	return outbox.Target{
		Name: name, Send: a.send, Most: 15 * time.Minute, Attempts: 200,
		Ask: func(context.Context, *outbox.Step) (outbox.Outcome, error) { return outbox.NotDone, nil },
	}
}

func (a Acknowledgements) send(ctx context.Context, s *outbox.Step) error {
	m, err := Acknowledgement(s)
	if err != nil {
		return s.End(err, outbox.TryOn)
	}
	carrier, err := a.route(s.Partner, m)
	if err != nil {
		return s.End(err, outbox.TryOn)
	}
	if a.Remember != nil {
		m.Remember = func(ctx context.Context, notes []string) error { return a.Remember(ctx, s, notes) }
	}
	receipt, err := a.Channel.Send(ctx, carrier, m)
	if a.Logged {
		s.Toward(receipt.Address)
	}
	return err
}

// route completes the header of m and returns its carrier. The carrier and the names were fixed when m was queued. The
// rest follows the current settings, so that correcting a role or an action also corrects the queued acknowledgements.
func (a Acknowledgements) route(recipient string, m *Message) (carrier *partners.Partner, err error) {
	if carrier, err = a.Partner(cmp.Or(m.Carrier, recipient)); err != nil {
		return nil, err
	}
	p := carrier
	if m.Carrier != "" {
		if p, err = a.Partner(recipient); err != nil {
			return nil, err
		}
	}
	h := p.RouteThrough(m.traffic(), carrier).Header.Expand(m.Values(recipient))
	h.Names = m.Header.Names
	m.Header = &h
	return carrier, nil
}

// Acknowledgement returns the message for an attempt at an acknowledgement or receipt task. Its Remember is nil, and its
// Header has only the names.
func Acknowledgement(s *outbox.Step) (*Message, error) {
	if s.Type == outbox.ReceiptDue {
		var body outbox.ReceiptBody
		if err := json.Unmarshal(s.Body, &body); err != nil {
			return nil, fmt.Errorf("receipt %s: %w", s.Event, err)
		}
		m := &Message{ID: s.Event, Created: s.At, Type: body.Type, Acknowledgement: true, Doubtful: s.Doubtful, Still: s.Still,
			Header: &header.Header{}, Reply: Reply{MessageID: body.MessageID, Source: body.Address, MediaType: body.ContentType}}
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
		Carrier: body.Carrier, Header: &header.Header{Names: body.Names},
	}
	m.SetContent(body.Bytes())
	return m, nil
}
