package recovery

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/stableid"
)

// The messages of an original are logged by their stable IDs, so they are recognised in any envelope and any grouping.

const kindOriginal = "original"

const furthestTimeZone = `interval '14 hours'`

// The steps of a delivery. In the table recovery_delivery, they take the place of the interchange key, and sort before all keys.
const (
	stepStaged    = "#staged" // the file is about to appear in its folder
	stepDelivered = "#delivered"
)

// loggedOriginal is a record of up to batchSize loggedIDs of an original.
type loggedOriginal struct {
	At        time.Time   `json:"at"`
	Partner   string      `json:"partner"`
	Recipient string      `json:"recipient"`
	Step      string      `json:"step"`
	Messages  []uuid.UUID `json:"messages"`
}

func (o *loggedOriginal) each(visit func(*delivery) error) error {
	for _, id := range o.Messages {
		if err := visit(&delivery{Partner: o.Partner, Recipient: o.Recipient, MessageID: o.Step, Content: id.String()}); err != nil {
			return err
		}
	}
	return nil
}

// bytesID identifies a message by its interchange key and bytes. It recognises a resend whose stable ID has changed with
// its document key, as when documents that share a number return in another order.
func bytesID(p *outbox.Posting, m outbox.PostedMessage) uuid.UUID {
	return stableid.New("bytes", p.MessageID, string(m.SHA256[:]))
}

// loggedIDs returns the IDs under which the messages of a posting are logged.
func loggedIDs(p *outbox.Posting) (ids []uuid.UUID) {
	for _, m := range p.Messages {
		if m.StableID != uuid.Nil {
			ids = append(ids, m.StableID, bytesID(p, m))
		}
	}
	return ids
}

func (k *Keeper) logOriginal(recipient, step string, r *outbox.Record) {
	if k.Own == nil {
		return
	}
	now := k.Now()
	for ids := range slices.Chunk(loggedIDs(r.Posting), batchSize) {
		k.Own.AppendRecord(kindOriginal, now, loggedOriginal{now, r.Partner, recipient, step, ids})
	}
	// Release 0.6 gave no stable IDs, and that of an unparsed file changes with its transport ID.
	knownByBytes := r.Stable.ID == uuid.Nil || dedup.IsFileKey(r.Posting.MessageID)
	if knownByBytes && step == stepDelivered {
		d, _ := deliveryOf(r)
		d.Recipient = recipient
		k.logDelivery(d)
	}
}

// trackOriginals implements TrackSink.
func (k *Keeper) trackOriginals(subscription string, sink outbox.Sink) outbox.Sink {
	send := sink.Send
	sink.Batch = 1
	sink.Send = func(ctx context.Context, batch []*outbox.Record) (int, []outbox.Attempt, error) {
		s, err := outbox.Subscriptions{Pool: k.Pool}.Get(ctx, subscription)
		if err != nil {
			return 0, nil, err
		}
		r := batch[0]
		remember := r.Posting.Remember
		r.Posting.Remember = func(ctx context.Context, note string) error {
			k.logOriginal(recipientOf(s), stepStaged, r)
			return remember(ctx, note)
		}
		sent, log, err := send(ctx, batch)
		if sent > 0 {
			k.logOriginal(recipientOf(s), stepDelivered, r)
		}
		return sent, log, err
	}
	sink.Delivered = func(ctx context.Context, _ string, batch []*outbox.Record) ([]uuid.UUID, error) {
		r := batch[0]
		if err := k.omitDelivered(ctx, subscription, r); err != nil || len(r.Posting.Messages) > 0 {
			return nil, err
		}
		return []uuid.UUID{r.ID}, nil
	}
	return sink
}

// omitDelivered removes the messages from a posting that a subscription delivered before a restore. It returns
// outbox.ErrUncertain if it may have delivered the others too.
func (k *Keeper) omitDelivered(ctx context.Context, subscription string, r *outbox.Record) error {
	p := r.Posting
	if p.Note != "" { // its staged file can appear only once
		return nil
	}
	if restored, err := outbound.LastRestore(ctx, k.Pool); err != nil || restored.IsZero() {
		return err
	}
	s, err := outbox.Subscriptions{Pool: k.Pool}.Get(ctx, subscription)
	if err != nil {
		return err
	}
	file, _ := deliveryOf(r)
	file.Recipient = recipientOf(s)
	var step, content string
	logged := map[[2]string]bool{}
	if err := pgrows.Each(ctx, k.Pool, []any{&step, &content}, func() { logged[[2]string{step, content}] = true }, `
		select message_id, content from recovery_delivery
		where partner_id = $1 and recipient = $2 and message_id = any($3) and content = any($4::uuid[]::text[] || $5::text)`,
		r.Partner, file.Recipient, []string{stepStaged, stepDelivered, file.MessageID}, loggedIDs(p), file.Content); err != nil {
		return fmt.Errorf("find the messages that were delivered before a restore: %w", err)
	}
	p.Messages = slices.DeleteFunc(p.Messages, func(m outbox.PostedMessage) bool {
		return logged[[2]string{stepDelivered, m.StableID.String()}] || logged[[2]string{file.MessageID, file.Content}]
	})
	if len(p.Messages) == 0 {
		return nil
	}
	uncertain := slices.ContainsFunc(loggedIDs(p), func(id uuid.UUID) bool {
		return logged[[2]string{stepStaged, id.String()}] || logged[[2]string{stepDelivered, id.String()}]
	})
	if !uncertain {
		uncertain, err = k.mayBeUnlogged(ctx, s, r, file)
	}
	if err == nil && !uncertain {
		uncertain, err = k.followsWithheld(ctx, subscription, r)
	}
	if err != nil || !uncertain {
		return err
	}
	return fmt.Errorf("file %s: %w", r.PublishedID(), outbox.ErrUncertain)
}

// followsWithheld reports whether a file would overtake a withheld version of one of its documents. If an operator has
// released that version, it returns an error until the version is sent, so that the stream retries.
func (k *Keeper) followsWithheld(ctx context.Context, subscription string, r *outbox.Record) (bool, error) {
	var withheld, queued bool
	if err := k.Pool.QueryRow(ctx, `
		select coalesce(bool_or(e.state = 2), false), coalesce(bool_or(e.state = 1), false)
		from subscription_event e
		cross join lateral (select body from outbox where partner_id = $1 and event_id = e.event_id limit 1) as o
		cross join lateral (
			select document_id, erp_key from document where partner_id = $1 and message_id = o.body ->> 'message_id' offset 0) as earlier
		where e.partner_id = $1 and e.subscription = $2 and e.uncertain and e.event_id <> $4
			and (earlier.erp_key in (select erp_key from document where partner_id = $1 and message_id = $3)
				or earlier.document_id in (select supersedes from document where partner_id = $1 and message_id = $3))`,
		r.Partner, subscription, r.Posting.MessageID, r.ID).Scan(&withheld, &queued); err != nil {
		return false, fmt.Errorf("look for withheld versions of a document: %w", err)
	}
	if queued && !withheld {
		return false, fmt.Errorf("file %s waits until an earlier version of its document has been sent", r.PublishedID())
	}
	return withheld, nil
}

// mayBeUnlogged reports whether a subscription may have delivered a file without logging its stable IDs, and no operator has
// decided to deliver such files. A resend looks like any new file, so only the dates can show that it is none.
func (k *Keeper) mayBeUnlogged(ctx context.Context, s *outbox.Subscription, r *outbox.Record, file delivery) (may bool, err error) {
	if err := k.Pool.QueryRow(ctx, `
		with unlogged as (
			select restored_at, until from recovery_gap
			union all
			select restored_at, restored_at from recovery_delivery
			where partner_id = $1 and recipient = $2 and message_id > '`+stepStaged+`' -- logged by its bytes
				and (message_id not like 'file:%' or content = $4)),
		period as (
			select max(until) as until, (max(until) + `+furthestTimeZone+`)::date as last_day from unlogged
			where restored_at > greatest($5, (select max(at) from audit_entry where action = $6)))
		select until is not null and coalesce((
			select bool_or(received_at <= until or coalesce(issue_date <= last_day, true)
				or left(stamp, 8) between '1' and to_char(last_day, 'YYYYMMDD'))
			from document where partner_id = $1 and message_id = $3), true)
		from period`,
		r.Partner, file.Recipient, file.MessageID, file.Content, s.Created, OriginalsDelivered,
	).Scan(&may); err != nil {
		return false, fmt.Errorf("compare an original with the period that no receipt log covers: %w", err)
	}
	return may, nil
}
