package outbox

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/undelivered"
)

// Table is the outbox table, which is partitioned by purge month.
var Table = pgpartition.Table{Name: "outbox", ID: "event_id"}

// Needed is an event that cannot be purged yet, with the reason.
type Needed struct {
	Partner string
	ID      uuid.UUID
	Reason  string // undelivered_effect, undelivered_event, undelivered_original, unread_event
	Bytes   int64
}

// NeededIn returns the events in a partition that cannot be purged yet: events with an unfinished outbound task, parked
// events, events that a subscription has not yet read, and the other events of their postings. The results are ordered by
// partner and ID, and start after the given position. Subscriptions read only the events of the configured partners.
func NeededIn(ctx context.Context, q pgpartition.Querier, month time.Time, configured []string, afterPartner string, after uuid.UUID, limit int) ([]Needed, error) {
	list, err := pgrows.All(ctx, q, pgx.RowToStructByPos[Needed], `
		select n.partner_id, n.event_id, n.reason, o.bytes
		from (
			select partner_id, event_id, min(reason) as reason from (`+undelivered.Events("$2::text[]")+`) as needed
			where month = $1 and (partner_id, event_id) > ($3 collate "C", $4) group by partner_id, event_id order by partner_id, event_id) as n
		cross join lateral (
			select pg_column_size(body) + 120 as bytes from outbox
			where partner_id = n.partner_id and event_id = n.event_id and purge_month = $1 limit 1) as o
		order by n.partner_id, n.event_id limit $5`, month, configured, afterPartner, after, limit)
	if err != nil {
		return nil, fmt.Errorf("find the events that must be retained: %w", err)
	}
	return list, nil
}

// MoveEvents moves a partner's events to another partition and updates the rows that refer to them.
func MoveEvents(ctx context.Context, tx pgx.Tx, partner string, ids []uuid.UUID, from, to time.Time) (int64, error) {
	n, err := Table.Move(ctx, tx, partner, ids, from, to)
	if err != nil {
		return 0, err
	}
	for _, table := range []string{"effect", "subscription_event", "functional_acknowledgement"} {
		if _, err := tx.Exec(ctx, `
			update `+table+` set event_month = $4 where partner_id = $1 and event_id = any($2) and event_month = $3`, partner, ids, from, to); err != nil {
			return 0, fmt.Errorf("move events of %s: %w", partner, err)
		}
	}
	return n, nil
}

// NeededOf reports which of a partner's events, in any partition, cannot be purged.
func NeededOf(ctx context.Context, q pgpartition.Querier, partner string, configured bool, ids []uuid.UUID) (map[uuid.UUID]bool, error) {
	needed := map[uuid.UUID]bool{}
	var id uuid.UUID
	err := pgrows.Each(ctx, q, []any{&id}, func() { needed[id] = true }, `
		select event_id from (`+undelivered.Events("array[$1::text]")+`) as needed
		where partner_id = $1 and event_id = any($2) and ($3 or reason <> 'unread_event')`, partner, ids, configured)
	if err != nil {
		return nil, fmt.Errorf("find the events that must be retained for partner %s: %w", partner, err)
	}
	return needed, nil
}
