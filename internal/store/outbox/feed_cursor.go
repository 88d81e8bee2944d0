package outbox

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// ErrAhead reports a cursor that is ahead of everything in the database, which happens after a restore.
var ErrAhead = errors.New("the cursor is ahead of the database, which was restored from a backup: start from " +
	"the beginning and skip the event IDs that you already have")

// locate returns the current position of a reader's cursor. A cursor names an event, so it follows that event through any
// renumbering. If the event is missing and the cursor could skip others, the error is ErrAhead.
func (f Feed) locate(ctx context.Context, p Place) (Place, error) {
	if p == (Place{}) {
		return p, nil
	}
	type surroundings struct {
		BeyondCounter bool
		Preceding     uuid.UUID // the last event at or before p, even if it was purged, or uuid.Nil
		PrecedingXID  uint64
		RenumberedAt  *time.Time
	}
	rows, err := pgbulk.Page(ctx, f.Pool, `
		select $1::xid8 > pg_snapshot_xmax(pg_current_snapshot()), coalesce(e.event_id, $3), coalesce(e.xid, '0'),
			(select renumbered_at from outgoing)
		from (select) as one left join (
			(select xid, event_id from outbox where `+inFeed+` and (xid, event_id) <= ($1::xid8, $2::uuid)
			order by xid desc, event_id desc limit 1)
			union all
			select xid, event_id from outbox_purged where (xid, event_id) <= ($1::xid8, $2::uuid)
			order by xid desc, event_id desc limit 1) as e on true`,
		[]any{p.XID, p.ID, uuid.Nil}, pgx.RowToStructByPos[surroundings])
	if err != nil {
		return p, fmt.Errorf("locate the feed cursor: %w", err)
	}
	s, namesEvent := rows[0], p.ID != uuid.Nil
	if namesEvent && s.Preceding == p.ID {
		return Place{s.PrecedingXID, p.ID}, nil
	}
	mayBeRenumbered := namesEvent && s.RenumberedAt != nil && !time.Unix(p.ID.Time().UnixTime()).After(*s.RenumberedAt)
	if namesEvent && s.RenumberedAt != nil { // whatever the time in the ID, since clocks differ
		xids, err := pgbulk.Page(ctx, f.Pool, `
			with recursive `+partnerIDs+`
			select e.xid from partner_ids p cross join lateral (
				select xid from outbox where partner_id = p.id and event_id = $1 limit 1) as e
			union all
			select xid from outbox_purged where event_id = $1
			limit 1`, []any{p.ID}, pgx.RowTo[uint64])
		if err != nil {
			return p, fmt.Errorf("locate the feed cursor: %w", err)
		}
		if len(xids) > 0 {
			return Place{xids[0], p.ID}, nil
		}
	}
	// The event was purged, or written after the backup.
	skipsNewerEvent := namesEvent && slices.Compare(s.Preceding[:], p.ID[:]) > 0
	maySkipRenumberedEvent := mayBeRenumbered && s.Preceding != uuid.Nil
	if s.BeyondCounter || skipsNewerEvent || maySkipRenumberedEvent {
		return p, ErrAhead
	}
	return p, nil
}
