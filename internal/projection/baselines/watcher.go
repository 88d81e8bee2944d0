package baselines

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// Watcher updates the baselines from the journal and writes gap and silence events. Every process may run a Watcher; a
// lease ensures that only one is active at a time.
type Watcher struct {
	Pool     *pgxpool.Pool
	Partners func() []*partners.Partner
	Now      func() time.Time // database time
	NewID    func() uuid.UUID
	Log      *slog.Logger
	Batch    int // journal rows per transaction; 0 means 500

	lease   uuid.UUID
	renewed time.Time
}

const (
	job          = "baselines"
	defaultBatch = 500
	// commitLag is how old a journal row must be before it is ingested. Rows are read in ID order, but may be
	// committed out of order. A row that is later still is missed: openGap allows for that, and the duplicate
	// statistics tolerate it.
	commitLag = 2 * time.Minute
)

// Pass processes new deliveries, then reports gaps and silent partners. It stops without an error if another process
// holds the lease.
func (w *Watcher) Pass(ctx context.Context) error {
	if err := w.pass(ctx); !errors.Is(err, errLeaseHeld) {
		return err
	}
	return nil
}

func (w *Watcher) pass(ctx context.Context) error {
	if w.lease == uuid.Nil {
		w.lease = w.NewID()
	}
	outages, newOutage, err := w.acquireLease(ctx)
	if err != nil {
		return err
	}
	now := w.Now()
	byID := map[string]*partners.Partner{}
	for _, p := range w.Partners() {
		byID[p.ID] = p
	}
	known, err := w.readPositions(ctx)
	if err != nil {
		return err
	}
	failed := failures{}
	// Update the deadlines that a changed setting or a new outage affects.
	var marks []journal.Mark
	for id, p := range byID {
		k, ok := known[id]
		if !ok {
			k = position{Mark: journal.Mark{Partner: id}}
		}
		marks = append(marks, k.Mark)
		if !ok || k.silence != silenceSetting(p) || newOutage && k.hasDeadline {
			if _, err := w.isolate(ctx, failed, id, func(ctx context.Context) (bool, error) {
				return false, w.updateDeadline(ctx, p, outages)
			}); err != nil {
				return err
			}
		}
	}
	// Ingest the new journal rows.
	active, err := journal.Fresh(ctx, w.Pool, marks, now.Add(-commitLag))
	if err != nil {
		return err
	}
	for _, id := range active {
		for more := true; more; {
			if more, err = w.isolate(ctx, failed, id, func(ctx context.Context) (bool, error) {
				return w.ingest(ctx, byID[id], now, outages)
			}); err != nil {
				return err
			}
		}
	}
	const withOverdueNumbers = `select distinct partner_id from habit_series where due_at <= $1`
	if err := w.forPartners(ctx, failed, byID, withOverdueNumbers, now, w.openDueGaps); err != nil {
		return err
	}
	const pastDeadline = `select partner_id from habit where expected_by <= $1 and silent_since is null`
	err = w.forPartners(ctx, failed, byID, pastDeadline, now, w.reportSilence)
	return errors.Join(append(slices.Collect(maps.Values(failed)), err)...)
}

// failures holds the errors of one pass, by partner.
type failures map[string]error

// isolate runs one step for a partner, and returns only an error that ends the pass. After any other, the partner's
// further steps are skipped, because its unread deliveries would look like gaps or silence.
func (w *Watcher) isolate(ctx context.Context, failed failures, partner string, step func(context.Context) (bool, error)) (bool, error) {
	if failed[partner] != nil {
		return false, nil
	}
	if err := w.renewLease(ctx); err != nil {
		return false, err
	}
	more, err := projection.Isolate(ctx, w.Pool, job, partner, 0, step)
	if err == nil {
		return more, nil
	}
	err = fmt.Errorf("baseline of %s: %w", partner, err)
	if errors.Is(err, errLeaseHeld) || projection.IsEnvironmental(err) {
		return false, err
	}
	failed[partner] = err
	return false, nil
}

// forPartners calls do for each configured partner that the query find returns. The query's parameter is now.
func (w *Watcher) forPartners(ctx context.Context, failed failures, byID map[string]*partners.Partner, find string, now time.Time,
	do func(context.Context, *partners.Partner, time.Time) error,
) error {
	ids, err := pgrows.All(ctx, w.Pool, pgx.RowTo[string], find, now)
	if err != nil {
		return fmt.Errorf("update baselines: %w", err)
	}
	for _, id := range ids {
		if byID[id] == nil {
			continue // no longer configured
		}
		if _, err := w.isolate(ctx, failed, id, func(ctx context.Context) (bool, error) { return false, do(ctx, byID[id], now) }); err != nil {
			return err
		}
	}
	return nil
}
