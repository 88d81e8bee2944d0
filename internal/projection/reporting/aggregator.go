// Package reporting computes the figures of the overview and of the report of prevented duplicates;
// docs/reference/report.md defines them.
//
// Receiving writes nothing for this package. An [Aggregator] derives everything from the journal, the keys, the
// decisions and the stored payloads, so it also covers what an earlier release stored:
//
//   - Every pass adds the seconds since the cursor to the counts (count.go), and records the invoices that were
//     stopped in them (detect.go).
//   - A row gets its ID before it commits, so it can appear behind the cursor. Every hour that has changed is therefore
//     counted again, at growing intervals for a day (schedule.go). A recount replaces the figures of its hour.
//   - The event feed is ordered by commit. An event from an earlier hour schedules that hour again, however late it is.
//   - A delivery or invoice that cannot be examined or counted is set aside (setaside.go, isolate.go).
//
// The figures omit a duplicate that is first recognised in a replay more than a day after it arrived, and a retry whose
// journal row was lost in a crash. The first run also omits cases that it can tell only from a purged payload.
//
// Every gateway runs an Aggregator. Counts change only under a lock, and recording an invoice twice has no effect.
package reporting

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// Aggregator keeps the figures up to date. It is not safe for concurrent use.
type Aggregator struct {
	Gateway  *gateway.Gateway // provides the pool, clock and log, and reads stored payloads
	Partners func() []*partners.Partner

	examined sourceSet // spares a recount from reading payloads again
	setAside error     // the deliveries and invoices that the current pass has set aside
}

// CommitLag is the age at which a delivery is counted. Most commit sooner, including the batches of duplicates.
const CommitLag = 1500 * time.Millisecond

const (
	hoursPerPass = 24
	maxHistory   = 20 * 365 * 24 * time.Hour // bounds the work if an ID does not start with a plausible time
)

// Pass counts the latest deliveries and recounts some of the hours that are due. It reports whether more are due.
func (a *Aggregator) Pass(ctx context.Context) (more bool, err error) {
	now := a.Gateway.Now()
	// A failure in one step or hour must not hold up the others.
	a.setAside = nil
	stalled := unlessOvertaken(a.advance(ctx, now.Add(-CommitLag).Truncate(time.Millisecond)))
	failed := errors.Join(stalled, a.retry(ctx, now))
	hours, err := dueHours(ctx, a.Gateway.Pool, now, hoursPerPass)
	for _, h := range hours {
		err := a.recount(ctx, h)
		if unlessOvertaken(err) != nil {
			err = errors.Join(err, markIncomplete(ctx, a.Gateway.Pool, h.Hour, now))
		}
		failed = errors.Join(failed, err)
	}
	if stalled != nil {
		failed = errors.Join(failed, markIncomplete(ctx, a.Gateway.Pool, now.Add(-CommitLag), now))
	}
	if err = errors.Join(err, failed, a.setAside); err != nil {
		return false, unlessOvertaken(err)
	}
	return len(hours) == hoursPerPass, nil
}

// CatchUp brings the figures up to the present without waiting for the schedule.
func (a *Aggregator) CatchUp(ctx context.Context) error {
	now := a.Gateway.Now()
	if err := a.advance(ctx, now.Truncate(time.Millisecond).Add(time.Millisecond)); err != nil {
		return err
	}
	hours, err := dueHours(ctx, a.Gateway.Pool, now.Add(maxHistory), math.MaxInt32)
	for _, h := range hours {
		err = errors.Join(err, a.recount(ctx, h))
	}
	return err
}

var errOvertaken = errors.New("another gateway is updating the figures")

// unlessOvertaken returns err without the occurrences of errOvertaken.
func unlessOvertaken(err error) error {
	joined, ok := err.(interface{ Unwrap() []error })
	if !ok {
		if errors.Is(err, errOvertaken) {
			return nil
		}
		return err
	}
	var rest error
	for _, e := range joined.Unwrap() {
		rest = errors.Join(rest, unlessOvertaken(e))
	}
	return rest
}

// advance moves the cursor to the given time. An idle gateway writes only once an hour.
func (a *Aggregator) advance(ctx context.Context, to time.Time) (err error) {
	defer projection.Recover(&err) // so that the figures are marked as incomplete
	pool, hour := a.Gateway.Pool, to.Truncate(time.Hour)
	c, err := readCursor(ctx, pool)
	if err != nil {
		return err
	}
	var ids []string
	if !c.countedTo.IsZero() { // the first pass schedules every hour anyway
		for _, p := range a.Partners() {
			ids = append(ids, p.ID)
		}
	}
	late, xid, err := outbox.Feed{Pool: pool}.Oldest(ctx, ids, c.seenXID, journal.IDAt(hour))
	if err != nil {
		return err
	}
	next, oldest := cursor{to, xid}, to.Add(-maxHistory)
	var work func(pgx.Tx) (changed bool, err error)
	var skipped []uuid.UUID
	switch {
	case c.countedTo.IsZero():
		first, err := journal.Reader{Pool: pool}.FirstSince(ctx, oldest)
		if err != nil {
			return err
		}
		if first.IsZero() || first.After(to) {
			first = to
		}
		work = func(tx pgx.Tx) (bool, error) { return true, scheduleHistory(ctx, tx, first, to) }
	case !c.countedTo.Before(to) && c.countedTo.Sub(to) < time.Minute: // the clock of another gateway is slightly ahead
		return nil
	case c.countedTo.After(to): // the clock was set back
		work = func(tx pgx.Tx) (bool, error) { return true, scheduleNow(ctx, tx, to, to) }
	case c.countedTo.Before(hour):
		work = func(tx pgx.Tx) (bool, error) { return true, scheduleNow(ctx, tx, latest(c.countedTo, oldest), to) }
	default:
		found, err := a.detect(ctx, c.countedTo, to)
		if err != nil {
			return err
		}
		work = func(tx pgx.Tx) (bool, error) {
			counts, err := count(ctx, tx, spansOf(c.countedTo, to, skipped), found.copies)
			if err != nil || len(counts) == 0 && !found.any && c.seenXID <= xid {
				return false, err
			}
			if err := counts.add(ctx, tx, hour); err != nil {
				return false, err
			}
			return true, scheduleCheck(ctx, tx, hour, to)
		}
	}
	move := func(tx pgx.Tx, current cursor) error {
		if !current.countedTo.Equal(c.countedTo) {
			return errOvertaken
		}
		if late != uuid.Nil {
			if err := scheduleLate(ctx, tx, latest(journal.TimeOf(late), oldest), to); err != nil {
				return err
			}
		}
		if changed, err := work(tx); err != nil || !changed && late == uuid.Nil {
			return err
		}
		return writeCursor(ctx, tx, next)
	}
	return a.storeIsolating(ctx, latest(c.countedTo, hour), to, func(skip []uuid.UUID) error {
		skipped = skip
		return a.locked(ctx, move)
	})
}

// recount replaces the figures of an hour, up to the cursor.
func (a *Aggregator) recount(ctx context.Context, h scheduled) (err error) {
	defer projection.Recover(&err) // so that the other hours are counted
	began, end := a.Gateway.Now(), h.Hour.Add(time.Hour)
	found, err := a.detect(ctx, h.Hour, end)
	if err != nil {
		return err
	}
	return a.storeIsolating(ctx, h.Hour, end, func(skip []uuid.UUID) error {
		return a.locked(ctx, func(tx pgx.Tx, c cursor) error {
			to := end
			if c.countedTo.Before(to) {
				to = c.countedTo
			}
			counts, err := count(ctx, tx, spansOf(h.Hour, to, skip), found.copies)
			if err != nil {
				return err
			}
			if err := counts.subtractStored(ctx, tx, h.Hour); err != nil {
				return err
			}
			if err := counts.add(ctx, tx, h.Hour); err != nil {
				return err
			}
			now := a.Gateway.Now()
			return h.done(ctx, tx, now, now.Sub(began))
		})
	})
}

// locked runs do in a transaction that excludes the other gateways. The lock is advisory, because a row lock would give
// the transaction an ID and so delay the event feed while it counts. do must not use the pool.
func (a *Aggregator) locked(ctx context.Context, do func(pgx.Tx, cursor) error) error {
	return pgx.BeginFunc(ctx, a.Gateway.Pool, func(tx pgx.Tx) error {
		var locked bool
		if err := tx.QueryRow(ctx, `select pg_try_advisory_xact_lock(hashtext('edigw reporting'), 0)`).Scan(&locked); err != nil {
			return err
		}
		if !locked {
			return errOvertaken
		}
		c, err := readCursor(ctx, tx)
		if err != nil {
			return err
		}
		return do(tx, c)
	})
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
