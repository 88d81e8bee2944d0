package recovery

import (
	"context"
	"fmt"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/outbox"
)

// folderState is what is read once for the events that a folder's stream reads ahead. It holds for as long as the stream has
// its lease, which is checked after each file.
type folderState struct {
	recipient string
	restored  bool // the database has been restored
}

// folderRecipient returns the name under which the delivery of r is logged.
func (k *Keeper) folderRecipient(ctx context.Context, subscription string, r *outbox.Record) (string, error) {
	if state, ok := r.Ahead.(folderState); ok {
		return state.recipient, nil
	}
	s, err := outbox.Subscriptions{Pool: k.Pool}.Get(ctx, subscription)
	if err != nil {
		return "", err
	}
	return recipientOf(s), nil
}

// restoredBefore reports whether the database has been restored before the delivery of r.
func (k *Keeper) restoredBefore(ctx context.Context, r *outbox.Record) (bool, error) {
	if state, ok := r.Ahead.(folderState); ok {
		return state.restored, nil
	}
	restored, err := outbound.LastRestore(ctx, k.Pool)
	return !restored.IsZero(), err
}

// trackJSONFiles implements TrackSink for a folder. Its file names sort by time, so an event that returns after a restore would
// get a new one. It is therefore omitted or withheld like an original with one message.
func (k *Keeper) trackJSONFiles(subscription string, sink outbox.Sink) outbox.Sink {
	send, readAhead := sink.Send, sink.ReadAhead
	sink.Batch = 1
	if readAhead != nil {
		sink.ReadAhead = func(ctx context.Context, next []*outbox.Record) {
			readAhead(ctx, next)
			recipient, recipientErr := k.folderRecipient(ctx, subscription, next[0])
			restored, restoredErr := k.restoredBefore(ctx, next[0])
			if recipientErr != nil || restoredErr != nil {
				return // each event reads them again, and reports the error
			}
			for _, r := range next {
				r.Ahead = folderState{recipient, restored}
			}
		}
	}
	sink.Send = func(ctx context.Context, batch []*outbox.Record) (int, []outbox.Attempt, error) {
		r := batch[0]
		if r.Stable.ID == uuid.Nil || k.Own == nil {
			return send(ctx, batch)
		}
		recipient, err := k.folderRecipient(ctx, subscription, r)
		if err != nil {
			return 0, nil, err
		}
		d := delivery{Partner: r.Partner, Recipient: recipient, MessageID: stepStaged, Content: r.Stable.ID.String()}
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
		restored, err := k.restoredBefore(ctx, &r)
		if err != nil || !restored || r.Stable.ID == uuid.Nil {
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
