package recovery

import (
	"context"
	"fmt"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/outbox"
)

// trackJSONFiles implements TrackSink for a folder. Its file names sort by time, so an event that returns after a restore would
// get a new one. It is therefore omitted or withheld like an original with one message.
func (k *Keeper) trackJSONFiles(subscription string, sink outbox.Sink) outbox.Sink {
	send := sink.Send
	sink.Batch = 1
	sink.Send = func(ctx context.Context, batch []*outbox.Record) (int, []outbox.Attempt, error) {
		r := batch[0]
		if r.Stable.ID == uuid.Nil || k.Own == nil {
			return send(ctx, batch)
		}
		s, err := outbox.Subscriptions{Pool: k.Pool}.Get(ctx, subscription)
		if err != nil {
			return 0, nil, err
		}
		d := delivery{Partner: r.Partner, Recipient: recipientOf(s), MessageID: stepStaged, Content: r.Stable.ID.String()}
		k.logDelivery(d)
		sent, log, err := send(ctx, batch)
		if sent > 0 {
			d.MessageID = stepDelivered
			k.logDelivery(d)
		}
		return sent, log, err
	}
	sink.Delivered = func(ctx context.Context, _ string, batch []*outbox.Record) ([]uuid.UUID, error) {
		r := *batch[0]
		restored, err := outbound.LastRestore(ctx, k.Pool)
		if err != nil || restored.IsZero() || r.Stable.ID == uuid.Nil {
			return nil, err
		}
		r.Posting = &outbox.Posting{Messages: []outbox.PostedMessage{{StableID: r.Stable.ID}}}
		if err := k.Pool.QueryRow(ctx, `
			select coalesce($2::jsonb ->> 'message_id',
				(select message_id from document where partner_id = $1 and document_id = ($2 ->> 'by')::uuid), '')`,
			r.Partner, r.Body).Scan(&r.Posting.MessageID); err != nil {
			return nil, fmt.Errorf("find the interchange of event %s: %w", r.ID, err)
		}
		if err := k.omitDelivered(ctx, subscription, &r); err != nil || len(r.Posting.Messages) > 0 {
			return nil, err
		}
		return []uuid.UUID{r.ID}, nil
	}
	return sink
}
