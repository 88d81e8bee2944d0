package outbox

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Partners have different retention periods, so purged events lie among the remaining ones, and a reader that starts at
// the beginning has to pass them. Until it has, its cursor ends with the number of the last purge before its start.

// Errors of [Feed.Follow].
var (
	ErrCursor = errors.New("the cursor is invalid")
	ErrPurged = errors.New("events after the cursor have been purged: read the feed from the beginning, skip the event IDs " +
		"that you already have, and then take the missing documents from the export")
)

// Follow is [Feed.Read] for a reader that must not miss an event. It takes and returns a cursor instead of a.After; ""
// is the oldest remaining event. The error is ErrPurged if the reader has missed an event that a selects.
func (f Feed) Follow(ctx context.Context, a FeedFilter, cursor string) (page FeedPage, next string, err error) {
	var knownPurge int64
	if a.After, knownPurge, err = parseCursor(cursor); err != nil {
		return FeedPage{}, "", ErrCursor
	}
	if cursor != "" && hasStatusesApart(a.Types) {
		f.noteStatusReader(ctx)
	}
	page, from, failure := f.read(ctx, a)
	positionLost := errors.Is(failure, ErrAhead)
	if failure != nil && !positionLost {
		return FeedPage{}, "", failure
	}
	// This follows the reading, so that a concurrent purge is noticed. Without a position, the times in the IDs decide.
	var afterCursor, afterPage int64
	if err := f.Pool.QueryRow(ctx, `
		select coalesce(max(purge) filter (where case when $3 then event_id > $5 else (xid, event_id) > ($4, $5) end), 0),
			coalesce(max(purge) filter (where (xid, event_id) > ($6, $7)), 0)
		from outbox_purged where type = any($1) and ($2 = '' or partner_id = $2)`,
		a.Types, a.Partner, positionLost, from.XID, from.ID, page.Next.XID, page.Next.ID).Scan(&afterCursor, &afterPage); err != nil {
		return FeedPage{}, "", fmt.Errorf("look for purged events: %w", err)
	}
	switch {
	case afterCursor > knownPurge:
		return FeedPage{}, "", ErrPurged
	case positionLost:
		return FeedPage{}, "", failure
	}
	page.knownPurge = afterCursor
	return page, formatCursor(page.Next, afterPage), nil
}

// CursorAfter returns the cursor for a reader that has taken a page of [Feed.Follow] only up to and including the event e.
func (p FeedPage) CursorAfter(e *Record) string { return formatCursor(e.Place, p.knownPurge) }

func formatCursor(p Place, knownPurge int64) string {
	if knownPurge > 0 {
		return fmt.Sprintf("%s.%d", p, knownPurge)
	}
	return p.String()
}

func parseCursor(cursor string) (p Place, knownPurge int64, err error) {
	if cursor == "" {
		return p, math.MaxInt64, nil
	}
	place, purge, hasPurge := strings.Cut(cursor, ".")
	if p, err = ParsePlace(place); err == nil && hasPurge {
		knownPurge, err = strconv.ParseInt(purge, 10, 64)
	}
	return p, knownPurge, err
}

// lastEvents selects the last event of each partner and type among those that meet a condition. It needs no sort.
func lastEvents(condition string) string {
	return `
		select partner_id, type, left(place, 20)::numeric::text::xid8 as xid, right(place, 36)::uuid as event_id from (
			select partner_id, type, max((lpad(xid::text, 20, '0') || event_id::text) collate "C") as place
			from outbox where kind <> 'acknowledgement' and ` + condition + ` group by 1, 2) as last`
}

// notePurged records the events of a query as purged. The number of a purge follows the clock, so that it also increases
// across a restore.
func notePurged(ctx context.Context, tx pgx.Tx, query string, args ...any) error {
	if _, err := tx.Exec(ctx, `
		insert into outbox_purged as p (partner_id, type, xid, event_id, purge)
		select e.*, (select greatest(max(purge) + 1, (extract(epoch from now()) * 1000)::bigint) from outbox_purged)
		from (`+query+`) as e
		on conflict (partner_id, type) do update set purge = excluded.purge, xid = greatest(p.xid, excluded.xid),
			event_id = case when (excluded.xid, excluded.event_id) > (p.xid, p.event_id) then excluded.event_id else p.event_id end`,
		args...); err != nil {
		return fmt.Errorf("record the purged events: %w", err)
	}
	return nil
}

// DeleteEvents deletes a partner's events from a month with their finished tasks, and records that for [Feed.Follow].
func DeleteEvents(ctx context.Context, tx pgx.Tx, partner string, ids []uuid.UUID, month time.Time) (int64, error) {
	query := lastEvents(`partner_id = $1 and event_id = any($2) and purge_month = $3`)
	if err := notePurged(ctx, tx, query, partner, ids, month); err != nil {
		return 0, err
	}
	if _, err := tx.Exec(ctx, `
		with done as (delete from effect where partner_id = $1 and event_id = any($2) and state = 3 returning event_id, target)
		delete from effect_attempt a using done where a.partner_id = $1 and a.event_id = done.event_id and a.target = done.target`,
		partner, ids); err != nil {
		return 0, fmt.Errorf("purge finished outbound tasks: %w", err)
	}
	return Table.Delete(ctx, tx, partner, ids, month)
}

// PrepareDrop reads a whole month, and returns a quick Change that records its events as purged. Run that under the lock
// with which the partition is dropped.
func PrepareDrop(ctx context.Context, tx pgx.Tx, month time.Time) (Change, error) {
	var unseen uint64
	if err := tx.QueryRow(ctx, `select `+serverHorizon).Scan(&unseen); err != nil {
		return nil, fmt.Errorf("read the end of the feed: %w", err)
	}
	var partners, types, xids []string
	var ids []uuid.UUID
	var r Record
	if err := pgrows.Each(ctx, tx, []any{&r.Partner, &r.Type, &r.Place.XID, &r.ID}, func() {
		partners = append(partners, r.Partner)
		types = append(types, r.Type)
		xids = append(xids, strconv.FormatUint(r.Place.XID, 10))
		ids = append(ids, r.ID)
	}, lastEvents(`purge_month = $1`), month); err != nil {
		return nil, fmt.Errorf("find the last events of a month: %w", err)
	}
	return func(ctx context.Context, tx pgx.Tx) error {
		const read = `select * from unnest($1::text[], $2::text[], $3::text[]::xid8[], $4::uuid[])`
		if err := notePurged(ctx, tx, read, partners, types, xids, ids); err != nil {
			return err
		}
		// A replay from the archive can write to a month that has ended.
		return notePurged(ctx, tx, lastEvents(inFeed+` and purge_month = $1 and xid between $2 and pg_snapshot_xmax(pg_current_snapshot())`),
			month, unseen)
	}, nil
}
