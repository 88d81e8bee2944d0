package recovery

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/outbox"
)

// deliveryOf describes an original or a partner notice, without its recipient. It reports false for any other event.
func deliveryOf(r *outbox.Record) (d delivery, ok bool) {
	var parts [][]byte
	switch {
	case r.Posting != nil:
		d.MessageID = r.Posting.MessageID
		for _, m := range r.Posting.Messages {
			parts = append(parts, m.SHA256[:])
		}
	case r.Type == outbox.NoticeRefused, r.Type == outbox.NoticeDiscarded:
		var data map[string]json.RawMessage
		if json.Unmarshal(r.Body, &data) != nil || json.Unmarshal(data["message_id"], &d.MessageID) != nil {
			return d, false
		}
		parts = [][]byte{[]byte(r.Type), data["payload_sha256"], data["decision"], data["reason"], data["documents"], data["messages"]}
	default:
		return d, false
	}
	d.Partner = r.Partner
	d.Content = contentDigest(parts...)
	return d, true
}

// recipientOf names a subscription in the log. Its time of creation distinguishes it from others that had the name.
func recipientOf(s *outbox.Subscription) string {
	return s.Name + " " + s.Created.UTC().Format(time.RFC3339Nano)
}

// deliveriesIn returns the partner notices in a subscription's batch, by event ID. The subscription is read
// for each batch, because a sink briefly serves a successor with the same name.
func (k *Keeper) deliveriesIn(ctx context.Context, subscription string, batch []*outbox.Record) (map[uuid.UUID]delivery, error) {
	found := map[uuid.UUID]delivery{}
	var recipient string
	for _, r := range batch {
		d, ok := deliveryOf(r)
		if !ok {
			continue
		}
		if recipient == "" {
			s, err := outbox.Subscriptions{Pool: k.Pool}.Get(ctx, subscription)
			if err != nil {
				return nil, err
			}
			recipient = recipientOf(s)
		}
		d.Recipient = recipient
		found[r.ID] = d
	}
	return found, nil
}

// TrackSink makes the sink of a subscription log the files and partner notices that it delivers, and omit those that
// it delivered in a period which a restore has removed.
func (k *Keeper) TrackSink(spec outbox.Spec, sink outbox.Sink) outbox.Sink {
	if spec.Originals {
		return k.trackOriginals(spec.Name, sink)
	}
	if spec.Folder != nil {
		return k.trackJSONFiles(spec.Name, sink)
	}
	send := sink.Send
	sink.Send = func(ctx context.Context, batch []*outbox.Record) (int, []outbox.Attempt, error) {
		deliveries, err := k.deliveriesIn(ctx, spec.Name, batch)
		if err != nil {
			return 0, nil, err
		}
		sent, log, err := send(ctx, batch)
		for _, r := range batch[:sent] {
			if d, ok := deliveries[r.ID]; ok {
				k.logDelivery(d)
			}
		}
		return sent, log, err
	}
	sink.Delivered = func(ctx context.Context, partner string, batch []*outbox.Record) ([]uuid.UUID, error) {
		deliveries, err := k.deliveriesIn(ctx, spec.Name, batch)
		if len(deliveries) == 0 {
			return nil, err
		}
		var recipient string
		var events []uuid.UUID
		var messages, contents []string
		for id, d := range deliveries {
			recipient = d.Recipient
			events = append(events, id)
			messages = append(messages, d.MessageID)
			contents = append(contents, d.Content)
		}
		delivered, err := pgrows.All(ctx, k.Pool, pgx.RowTo[uuid.UUID], `
			select e.id from unnest($3::uuid[], $4::text[], $5::text[]) as e (id, message, content) where exists (
				select from recovery_delivery d where d.partner_id = $1 and d.recipient = $2
					and d.message_id = e.message collate "C" and d.content = e.content collate "C")`,
			partner, recipient, events, messages, contents)
		if err != nil {
			return nil, fmt.Errorf("find the events that were delivered before a restore: %w", err)
		}
		return delivered, nil
	}
	return sink
}
