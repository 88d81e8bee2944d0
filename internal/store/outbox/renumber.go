package outbox

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

// The feed is ordered by transaction ID, and a dump carries those IDs into a cluster with a different counter. If that
// counter is past all of them, new events follow the restored ones and nothing has to change. Otherwise every stored
// position, of an event or a cursor, is replaced by its rank among all of them. That keeps the result of every comparison.

// positionColumns lists the positions in the feed that are renumbered with the events. It includes the tables of other
// packages, because all positions must change in one transaction, whichever process detects the restore.
var positionColumns = []struct{ table, column string }{
	{"subscription", "from_xid"},
	{"subscription_stream", "xid"},
	{"outbox_purged", "xid"},
	{"payment", "xid"},
	{"report_cursor", "seen_xid"},
}

// discardedCursors lists the tables whose rows a restore invalidates, so that their projections read the feed again; see
// projection.ValidCursor. A renumbering also invalidates the rows that were written since the restore.
var discardedCursors = []string{"match_cursor", "payment_start", "payment_cursor", "erp_advice_cursor"}

// eventsAhead is the SQL condition that an event has a transaction ID that this cluster has not reached.
const eventsAhead = `coalesce(pg_snapshot_xmax(pg_current_snapshot()) <= case
	when ` + feedIndexed + ` then (select xid from outbox where ` + inFeed + ` order by xid desc limit 1)
	else (with recursive ` + partnerIDs + `
		select max(last.xid) from partner_ids p cross join lateral (
			select o.xid from outbox o where o.partner_id = p.id order by o.xid desc, o.event_id desc limit 1) as last)
	end, false)`

// xidsAheadSQL reports whether a cursor or event has a transaction ID that this cluster has not reached. New events would
// sort before it.
const xidsAheadSQL = `
	select exists (select from subscription where from_xid > pg_snapshot_xmax(pg_current_snapshot()))
		or exists (select from subscription_stream where xid > pg_snapshot_xmax(pg_current_snapshot()))
		or exists (select from outbox_purged where xid > pg_snapshot_xmax(pg_current_snapshot()))
		or ` + eventsAhead

// xidsWereAheadSQL reports whether a cursor or event was ahead of this cluster when its row was restored. The counter may
// have passed it since, and new events may then lie among the restored ones. The query reads all events. It ignores
// positions that are too old for a comparison of 32-bit IDs.
const xidsWereAheadSQL = `
	select exists (
		select from (
			select xid, xmin as writer from outbox
			union all select xid, xmin from subscription_stream
			union all select xid, xmin from outbox_purged
			union all select from_xid, xmin from subscription) as p
		where age(xid::xid) < age(writer)
			and xid > (select greatest(pg_snapshot_xmax(pg_current_snapshot())::text::bigint - 1000000000, 0)::text::xid8))`

// withNumbers returns a WITH clause in which numbers maps each position to its new one. Zero, the start of the feed, is
// kept. The others begin at 3, the first ordinary transaction ID.
//
// Only the stored IDs decide the order. A row's xmin cannot show in which cluster its event was written, because logical
// replication applies each event under an ID that may precede, equal or follow its own. An event that was written
// here before the restore was detected already has an ID beyond the restored ones; see the SQL function event_position.
func withNumbers() string {
	positions := []string{`select xid from outbox`, `select '0'::xid8`}
	for _, p := range positionColumns {
		positions = append(positions, fmt.Sprintf(`select %[2]s from %[1]s where %[2]s is not null`, p.table, p.column))
	}
	return `with numbers as materialized (
		select xid as former, (case when xid = '0' then 0 else 1 + row_number() over (order by xid) end)::text::xid8 as number
		from (` + strings.Join(positions, " union ") + `) as positions)`
}

// renumberSQL returns the statement that replaces every position.
func renumberSQL() string {
	sql := withNumbers()
	for _, p := range positionColumns {
		sql += fmt.Sprintf(`, new_%[1]s as (
			update %[1]s t set %[2]s = n.number from numbers n where n.former = t.%[2]s)`, p.table, p.column)
	}
	return sql + ` update outbox o set xid = n.number from numbers n where n.former = o.xid`
}

// lowestWriter is the lowest ID of a transaction that can still write to this database. Unlike the snapshot's xmin, it
// ignores the other databases of the server.
const lowestWriter = `least(pg_current_xact_id(), (
	select min(open) from pg_snapshot_xip(pg_current_snapshot()) as open
	where open::xid in (select backend_xid from pg_stat_activity where datname = current_database())))`

// counterBehindError reports that there are more positions than the cluster has used transaction IDs.
type counterBehindError struct {
	last uint64 // the highest number needed
}

func (e *counterBehindError) Error() string {
	return fmt.Sprintf("the transaction counter has not passed %d", e.last)
}

// renumber moves all events and cursors before every future event, and keeps their order. It returns a
// *counterBehindError if they do not fit; call advanceCounter and then repeat the transaction.
func renumber(ctx context.Context, tx pgx.Tx) error {
	tables := append([]string{"outbox"}, discardedCursors...)
	for _, p := range positionColumns {
		tables = append(tables, p.table)
	}
	// A restored database may have no statistics, and a nested loop over the numbers would take quadratic time.
	if _, err := tx.Exec(ctx, `
		lock table `+strings.Join(tables, ", ")+` in exclusive mode;
		set local enable_nestloop = off; set local jit = off`); err != nil {
		return err
	}
	var last, lowest uint64
	if err := tx.QueryRow(ctx, withNumbers()+` select max(number), `+lowestWriter+` from numbers`).Scan(&last, &lowest); err != nil {
		return err
	}
	if last >= lowest {
		return &counterBehindError{last}
	}
	var b pgx.Batch
	b.Queue(renumberSQL())
	b.Queue(`set local enable_nestloop to default`)
	for _, table := range discardedCursors {
		b.Queue(`update ` + table + ` set written_xid = '0', marker_id = null`)
	}
	b.Queue(`update subscription_stream set lease_id = null, due_at = now()`) // a lease holder has the former numbers
	return tx.SendBatch(ctx, &b).Close()
}

// advanceCounter uses up transaction IDs until every writer's ID exceeds last. It changes no data.
func advanceCounter(ctx context.Context, db database, last uint64) error {
	const batch = 10_000 // well within any statement timeout
	for {
		var counter, lowest uint64
		if err := db.QueryRow(ctx, `select pg_current_xact_id(), `+lowestWriter).Scan(&counter, &lowest); err != nil {
			return err
		}
		switch {
		case lowest > last:
			return nil
		case counter > last: // an older transaction is still open
			select {
			case <-ctx.Done():
				return context.Cause(ctx)
			case <-time.After(100 * time.Millisecond):
			}
		default:
			if _, err := db.Exec(ctx, fmt.Sprintf(
				`do $$ begin while pg_current_xact_id() < '%d' loop commit; end loop; end $$`, min(last, counter+batch))); err != nil {
				return err
			}
		}
	}
}
