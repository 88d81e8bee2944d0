package outbox

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// FeedWatch finds the partners that have new events, at a cost that depends only on the number of those events. The
// zero value is ready to use. It is not safe for concurrent use.
type FeedWatch struct {
	since  uint64    // earlier transactions have been reported
	origin string    // identifies the database that since belongs to
	swept  time.Time // when all partners were last reported
	local  bool      // ignore the transactions of other databases; see horizon
}

// sweepInterval bounds the delay after a change that writes no event, such as a cursor that was reset by hand.
const sweepInterval = 15 * time.Minute

// feedIndexed is the SQL condition that every partition has the index outbox_feed. It is false for a while after an
// upgrade.
const feedIndexed = `(select indisvalid from pg_index where indexrelid = 'outbox_feed'::regclass)`

// partnerIDs is a recursive query for the partners that have events. Its last row is null.
const partnerIDs = `partner_ids as (
	(select o.partner_id as id from outbox o order by o.partner_id limit 1)
	union all
	select (select o.partner_id from outbox o where o.partner_id > p.id order by o.partner_id limit 1)
	from partner_ids p where p.id is not null)`

// The queries of Poll return each partner's latest event below the horizon in $2, and events that are withheld.
const (
	watchedType = `($1::text[] is null or type = any($1))`

	watchNew = `
		(select distinct on (partner_id) partner_id, xid, event_id from (
			select partner_id, xid, event_id from outbox
			where ` + inFeed + ` and xid >= $3 and xid < $2 and ` + watchedType + ` order by xid offset 0) as e
		order by partner_id, xid desc, event_id desc)
		union all
		(select partner_id, xid, event_id from outbox
		where ` + inFeed + ` and xid >= $2 and ` + watchedType + ` order by xid desc limit 1)`

	watchAll = `
		with recursive ` + partnerIDs + `
		select p.id, e.xid, e.event_id from partner_ids p cross join lateral (
			(select xid, event_id from outbox where partner_id = p.id and xid < $2 order by xid desc, event_id desc limit 1)
			union all
			(select xid, event_id from outbox where partner_id = p.id and xid >= $2 and ` + watchedType + `
			order by xid desc limit 1)) as e`
)

// Poll returns the latest readable event of each partner whose events of the given types have become readable since the
// previous call; nil means all types. It returns every partner that has events on the first call, after the database has
// restarted or been replaced, and four times an hour. withheld reports further events that wait for an open transaction.
//
// While events have the transaction IDs of another cluster, latest is nil and withheld is true. No cursor may then move,
// because [Outgoing.Look] will renumber all events and cursors.
func (w *FeedWatch) Poll(ctx context.Context, f Feed, types []string) (latest map[string]Place, withheld bool, err error) {
	next := *w
	end := serverHorizon
	if w.local {
		end = horizon
	}
	var indexed bool
	err = f.Pool.QueryRow(ctx, `
		select `+end+`, `+feedIndexed+`,
			concat_ws(' ', extract(epoch from pg_postmaster_start_time()), oid, 'outbox'::regclass::oid)
		from pg_database where datname = current_database()`).Scan(&next.since, &indexed, &next.origin)
	if err != nil {
		return nil, false, fmt.Errorf("look for new events: %w", err)
	}
	sql, args := watchNew, []any{types, next.since, w.since}
	if !indexed || next.origin != w.origin || next.since < w.since || time.Since(w.swept) >= sweepInterval {
		sql, args = watchAll, args[:2]
		next.swept = time.Now()
	}
	type event struct {
		Partner string
		Place
		Foreign bool
	}
	events, err := pgbulk.Page(ctx, f.Pool, `select *, xid > pg_snapshot_xmax(pg_current_snapshot()) from (`+sql+`) as e`,
		args, pgx.RowToStructByPos[event])
	if err != nil {
		return nil, false, fmt.Errorf("look for new events: %w", err)
	}
	latest = map[string]Place{}
	for _, e := range events {
		switch {
		case e.Foreign:
			*w = FeedWatch{local: w.local}
			return nil, true, nil
		case e.XID >= next.since:
			withheld = true
		default:
			latest[e.Partner] = e.Place
		}
	}
	*w = next
	return latest, withheld, nil
}
