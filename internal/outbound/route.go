package outbound

import (
	"cmp"
	"context"
	"fmt"
	"reflect"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/protocol/header"
	"github.com/edigw/edigw/partners"
)

// storedRoute is the carrier and header of a message's latest attempt, or of its first if none has been made. The zero
// value is the partner's own connection with the default header.
type storedRoute struct {
	Carrier string        `json:"carrier,omitempty"` // empty unless a hub carries the message
	Header  header.Header `json:"header,omitzero"`
}

// carrier returns the ID of the partner whose connection the latest attempt used.
func (m *Message) carrier() string { return cmp.Or(m.task.Route.Carrier, m.Partner) }

// currentRoute returns the channel and the route that the partner's current settings give m.
func (m *Message) currentRoute(p *partners.Partner) (channel string, r storedRoute) {
	route := p.Route(partners.ForDocuments, nil)
	if route.Carrier.ID != p.ID {
		r.Carrier = route.Carrier.ID
	}
	r.Header = route.Header.Expand(header.Values{ID: m.ID.String(), Created: m.Created, Partner: m.Partner, Syntax: m.Syntax,
		Type: m.Type, Reference: m.ControlReference, Number: m.Number})
	r.Header.ConversationID = cmp.Or(m.detail.Chosen.ConversationID, r.Header.ConversationID)
	r.Header.RefToMessageID = cmp.Or(m.detail.Chosen.RefToMessageID, r.Header.RefToMessageID)
	return route.Channel, r
}

// nextRoute returns the channel and route of the next attempt. doubtful is set if it repeats one that may have arrived.
//
// Changed settings apply as long as the partner can have no copy, so that an operator can correct a header that it
// rejects. An automatic repeat changes nothing, because the partner could otherwise fail to recognise it. When an operator
// resends a message that may have arrived, only its names stay.
func (m *Message) nextRoute(p *partners.Partner, doubtful bool) (channel string, r storedRoute) {
	channel, r = m.currentRoute(p)
	switch stored := m.task.Route; {
	case doubtful && stored.Header.AS4.Service == "": // an earlier release stores no route, and AS4 needs a service
		stored.Header.AS4 = r.Header.AS4
		return m.Channel, stored
	case doubtful:
		return m.Channel, stored
	case m.task.MayHaveArrived:
		r.Header.Names = stored.Header.Names
	}
	return channel, r
}

// storeRoute records the channel and route before an attempt, so that they are known after a crash.
func (s *Store) storeRoute(ctx context.Context, m *Message, channel string, r storedRoute) error {
	if channel != m.Channel {
		if err := s.setProgress(ctx, m, []string{"channel"}, channel); err != nil {
			return err
		}
	}
	if reflect.DeepEqual(r, m.task.Route) {
		return nil
	}
	m.task.Route = r
	return s.setProgress(ctx, m, []string{"task", "route"}, r)
}

// ownerOf returns the partner that has the message with the given ID, among a carrier and those that it speaks for. It
// returns the carrier if there is no such message.
func (s *Store) ownerOf(ctx context.Context, carrier string, id uuid.UUID) (owner string, err error) {
	p := s.Partner(carrier)
	if p == nil || len(p.SpeaksFor) == 0 {
		return carrier, nil
	}
	err = s.Pool.QueryRow(ctx, `
		select coalesce((select partner_id from outbound_message where partner_id = any($2) and outbound_id = $3 limit 1), $1)`,
		carrier, p.SpeaksFor, id).Scan(&owner)
	if err != nil {
		return "", fmt.Errorf("look up outbound message %s: %w", id, err)
	}
	return owner, nil
}
