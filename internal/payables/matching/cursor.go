package matching

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/outbox"
)

// During a rolling upgrade, release 289dfa72 moves the same cursors and overwrites verdicts by its own rules. A row of
// match_cursor therefore has a second position, which only later releases move. They read the events in between again.

// overtaken is the condition that an old process has moved a cursor.
const overtaken = `(checked_xid, checked_event_id) < (xid, event_id)`

// cursors can only be read; see queueCursors.
const cursors projection.Cursors = `(
	select partner_id, written_xid, xmin, marker_id, least(xid, checked_xid) as xid,
		case when ` + overtaken + ` then checked_event_id else event_id end as event_id
	from match_cursor) as c`

// queueCursors is like projection.Cursors.QueueMove. A cursor stays overtaken until it has caught up, or finds no more events.
func queueCursors(b *pgx.Batch, places map[string]outbox.Place) {
	if len(places) == 0 {
		return
	}
	var partner, xid, event pgbulk.Column
	for id, p := range places {
		partner.Text(id)
		xid.Text(strconv.FormatUint(p.XID, 10))
		event.Bytes(p.ID[:]) // UUID would store the zero ID as null
	}
	const behind = `(c.written_xid = c.xmin or c.marker_id = excluded.marker_id)
		and (c.xid, c.event_id) > (excluded.xid, excluded.event_id)
		and (c.cited_from is distinct from '00000000-0000-0000-0000-000000000000'
			or (c.checked_xid, c.checked_event_id) < (excluded.xid, excluded.event_id))`
	pgbulk.Queue(b, `
		insert into match_cursor as c (partner_id, xid, event_id, checked_xid, checked_event_id, written_xid, marker_id)
		select partner, place::xid8, event, place::xid8, event, pg_current_xact_id()::xid, (select restore_marker_id())
		from unnest($1::text[], $2::text[], $3::uuid[]) as k (partner, place, event)
		on conflict (partner_id) do update
		set checked_xid = excluded.xid, checked_event_id = excluded.event_id, written_xid = excluded.written_xid,
			marker_id = excluded.marker_id,
			xid = case when `+behind+` then c.xid else excluded.xid end,
			event_id = case when `+behind+` then c.event_id else excluded.event_id end`, &partner, &xid, &event)
}

// CatchUp handles a page of the events that only an old process has matched. Pass does that too, but an old process can also
// move a cursor over events that wake no pass. Calls of CatchUp and Pass on one Matcher must not overlap.
func (m *Matcher) CatchUp(ctx context.Context) error {
	ids, err := pgrows.All(ctx, m.Pool, pgx.RowTo[string], `select partner_id from match_cursor where `+overtaken)
	if err != nil {
		return fmt.Errorf("find the partners that an old process has matched: %w", err)
	}
	m.catchingUp = true
	defer func() { m.catchingUp = false }()
	ids = slices.DeleteFunc(ids, func(id string) bool { return m.Partner(id) == nil })
	guard, err := projection.NewGuard(ctx, m.Pool, Job)
	if err != nil {
		return err
	}
	return m.follower.Visit(ctx, guard, ids, m.step)
}
