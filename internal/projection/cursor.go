package projection

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/outbox"
)

// Cursors names a table that holds one position in the event feed for each partner. Its columns are partner_id, xid,
// event_id, written_xid and marker_id; any others need a default.
type Cursors string

// ValidCursor is the SQL condition that a row of a cursor table was written in this database. A restore from a dump
// changes the row's xmin, and its transaction IDs may then be those of another cluster. A table rewrite changes xmin too,
// but leaves the restore marker intact. Such a cursor is never renumbered: its projection reads the feed again. To
// invalidate a row, clear marker_id as well as written_xid.
const ValidCursor = `(written_xid = xmin or marker_id = restore_marker_id())
	and xid <= pg_snapshot_xmax(pg_current_snapshot())`

// Read returns the cursor of each partner. It is start if the partner has no valid one.
func (c Cursors) Read(ctx context.Context, q pgrows.Querier, ids []string, start outbox.Place) (map[string]outbox.Place, error) {
	places := make(map[string]outbox.Place, len(ids))
	if len(ids) == 0 {
		return places, nil
	}
	for _, id := range ids {
		places[id] = start
	}
	var id string
	var p outbox.Place
	if err := pgrows.Each(ctx, q, []any{&id, &p.XID, &p.ID}, func() { places[id] = p }, `
		select partner_id, xid, event_id from `+string(c)+` where partner_id = any($1) and `+ValidCursor, ids); err != nil {
		return nil, fmt.Errorf("read %s: %w", c, err)
	}
	return places, nil
}

// QueueMove stores cursors. It must not run inside a savepoint, whose ID would become the rows' xmin. For the same
// reason, a transaction that updates another column of a row must also store its cursor.
func (c Cursors) QueueMove(b *pgx.Batch, places map[string]outbox.Place) {
	if len(places) == 0 {
		return
	}
	var partner, xid, event pgbulk.Column
	for id, p := range places {
		partner.Text(id)
		xid.Text(strconv.FormatUint(p.XID, 10))
		event.Bytes(p.ID[:]) // UUID would store the zero ID as null
	}
	pgbulk.Queue(b, `
		insert into `+string(c)+` (partner_id, xid, event_id, written_xid, marker_id)
		select unnest($1::text[]), unnest($2::text[])::xid8, unnest($3::uuid[]), pg_current_xact_id()::xid,
			(select restore_marker_id())
		on conflict (partner_id) do update
		set xid = excluded.xid, event_id = excluded.event_id, written_xid = excluded.written_xid,
			marker_id = excluded.marker_id`, &partner, &xid, &event)
}

// Page is a page of one partner's events.
type Page struct {
	From outbox.Place // the cursor that it follows
	outbox.FeedPage
}

// ReadPages returns the next page of each partner. Together they span about PageEvents events.
func (c Cursors) ReadPages(ctx context.Context, pool *pgxpool.Pool, ids, types []string, start outbox.Place) (map[string]*Page, error) {
	from, err := c.Read(ctx, pool, ids, start)
	if err != nil || len(ids) == 0 {
		return nil, err
	}
	read, err := outbox.Feed{Pool: pool}.ReadEach(ctx, from, types, max(PageEvents/len(ids), 1))
	if err != nil {
		return nil, err
	}
	pages := make(map[string]*Page, len(read))
	for id, page := range read {
		pages[id] = &Page{From: from[id], FeedPage: page}
	}
	return pages, nil
}

// Claim returns the partners whose pages tx may handle, sorted: it has obtained their advisory lock, and no other gateway
// has moved their cursor. The keys of a lock are the hashtext of space and of lockOf(partner). Unlike a row lock, it gives
// the transaction no ID, which would delay the event feed.
//
// Claim also calls [UseIndexes].
func (c Cursors) Claim(ctx context.Context, tx pgx.Tx, pages map[string]*Page, start outbox.Place,
	space string, lockOf func(partner string) string,
) ([]string, error) {
	if err := UseIndexes(ctx, tx); err != nil {
		return nil, err
	}
	ids := slices.Sorted(maps.Keys(pages))
	locks := make([]string, len(ids))
	for i, id := range ids {
		locks[i] = lockOf(id)
	}
	locked, err := pgrows.All(ctx, tx, pgx.RowTo[string], `
		select id from unnest($1::text[], $2::text[]) as p (id, name)
		where pg_try_advisory_xact_lock(hashtext($3), hashtext(name))`, ids, locks, space)
	if err != nil {
		return nil, fmt.Errorf("lock %s: %w", c, err)
	}
	now, err := c.Read(ctx, tx, locked, start)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(locked, func(id string) bool { return now[id] != pages[id].From }), nil
}

// UseIndexes makes the rest of tx use cached plans with index lookups, which suit a page whatever the statistics say.
func UseIndexes(ctx context.Context, tx pgx.Tx) error {
	if _, err := tx.Exec(ctx, `
		select set_config('plan_cache_mode', 'force_generic_plan', true), set_config('enable_hashjoin', 'off', true),
			set_config('enable_mergejoin', 'off', true), set_config('enable_material', 'off', true)`); err != nil {
		return fmt.Errorf("configure the planner: %w", err)
	}
	return nil
}

// Reached reports whether a cursor is at or after the place of an event.
func Reached(cursor, event outbox.Place) bool {
	return cmp.Or(cmp.Compare(cursor.XID, event.XID), slices.Compare(cursor.ID[:], event.ID[:])) >= 0
}
