package reporting

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// cursor is the row of report_cursor. It is zero before the first pass.
type cursor struct {
	countedTo time.Time
	seenXID   uint64
}

func readCursor(ctx context.Context, q pgrows.Querier) (c cursor, err error) {
	if err := pgrows.Each(ctx, q, []any{&c.countedTo, &c.seenXID}, func() {}, `select counted_to, seen_xid from report_cursor`); err != nil {
		return c, fmt.Errorf("read the report cursor: %w", err)
	}
	return c, nil
}

func writeCursor(ctx context.Context, tx pgx.Tx, c cursor) error {
	if _, err := tx.Exec(ctx, `
		insert into report_cursor (counted_to, seen_xid) values ($1, $2)
		on conflict (singleton) do update set counted_to = excluded.counted_to, seen_xid = excluded.seen_xid`,
		c.countedTo, c.seenXID); err != nil {
		return fmt.Errorf("move the report cursor: %w", err)
	}
	return nil
}

// recountDelays holds the time before each recount of an hour, starting at its last known change.
var recountDelays = [...]time.Duration{5 * time.Second, 30 * time.Second, 5 * time.Minute, time.Hour, 24 * time.Hour}

// restFactor limits the recounts of a busy hour to about 1% of the time.
const restFactor = 100

// scheduled is a row of report_recount.
type scheduled struct {
	Hour  time.Time
	Stage int
	Due   time.Time
}

// dueHours returns the hours that are due for a recount, latest first.
func dueHours(ctx context.Context, q pgrows.Querier, now time.Time, limit int) ([]scheduled, error) {
	hours, err := pgrows.All(ctx, q, pgx.RowToStructByPos[scheduled], `
		select hour, stage, due_at from report_recount where due_at <= $1 and not_before <= $1 order by hour desc limit $2`, now, limit)
	if err != nil {
		return nil, fmt.Errorf("list the hours to recount: %w", err)
	}
	return hours, nil
}

// done schedules the next recount, unless the hour has been rescheduled since it was read.
func (h scheduled) done(ctx context.Context, tx pgx.Tx, now time.Time, took time.Duration) (err error) {
	const unchanged = ` where hour = $1 and stage = $2 and due_at = $3`
	if next := h.Stage + 1; next < len(recountDelays) {
		_, err = tx.Exec(ctx, `update report_recount set stage = stage + 1, due_at = $4, not_before = $5, backlog = false`+unchanged,
			h.Hour, h.Stage, h.Due, now.Add(recountDelays[next]), now.Add(min(restFactor*took, time.Hour)))
	} else {
		_, err = tx.Exec(ctx, `delete from report_recount`+unchanged, h.Hour, h.Stage, h.Due)
	}
	if err != nil {
		return fmt.Errorf("schedule the next recount: %w", err)
	}
	return nil
}

// schedule adds the hours from first to last. onConflict updates an hour that is already scheduled.
func schedule(ctx context.Context, tx pgx.Tx, first, last time.Time, stage int, due time.Time, onConflict string) error {
	if _, err := tx.Exec(ctx, `
		insert into report_recount as r (hour, stage, due_at, not_before, backlog)
		select hour, $3, $4, $4, hour < $4::timestamptz - interval '2 hours'
		from generate_series($1::timestamptz, $2::timestamptz, interval '1 hour') as hour
		on conflict (hour) do update set stage = excluded.stage, `+onConflict,
		first.Truncate(time.Hour), last.Truncate(time.Hour), stage, due); err != nil {
		return fmt.Errorf("schedule a recount: %w", err)
	}
	return nil
}

const restart = `due_at = excluded.due_at, not_before = excluded.not_before`

// scheduleNow makes the hours from first to now due at once.
func scheduleNow(ctx context.Context, tx pgx.Tx, first, now time.Time) error {
	return schedule(ctx, tx, first, now, 0, now, restart)
}

// scheduleHistory is scheduleNow for the first pass. Hours that are more than a day old are counted only once.
func scheduleHistory(ctx context.Context, tx pgx.Tx, first, now time.Time) error {
	recent := now.Add(-24 * time.Hour)
	if err := schedule(ctx, tx, first, recent, len(recountDelays)-1, now, restart); err != nil {
		return err
	}
	return scheduleNow(ctx, tx, latest(first, recent), now)
}

// scheduleCheck restarts the recounts of an hour to which figures were added.
func scheduleCheck(ctx context.Context, tx pgx.Tx, hour, now time.Time) error {
	return schedule(ctx, tx, hour, hour, 0, now.Add(recountDelays[0]), `due_at = least(r.due_at, excluded.due_at)`)
}

// scheduleLate schedules the hours since a late event. The later hours are included, because duplicates have no events.
// The delay postpones the work while a history is still being loaded.
func scheduleLate(ctx context.Context, tx pgx.Tx, first, now time.Time) error {
	return schedule(ctx, tx, first, now, 0, now.Add(recountDelays[0]), restart)
}

// scheduleMissing restarts the recounts of the hour of a time, and marks it as incomplete until the first.
func scheduleMissing(ctx context.Context, pool *pgxpool.Pool, at, now time.Time) error {
	if _, err := pool.Exec(ctx, `
		insert into report_recount (hour, stage, due_at, not_before, backlog) values ($1, 0, $2, $2, true)
		on conflict (hour) do update set stage = 0, backlog = true, `+restart, at.Truncate(time.Hour), now); err != nil {
		return fmt.Errorf("schedule a recount: %w", err)
	}
	return nil
}
