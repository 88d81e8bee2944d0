package purge

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/platform/periodic"
)

// Errors that prevent or interrupt a run.
var (
	ErrElsewhere = errors.New("another gateway is running the purge")
	ErrPaused    = errors.New("the purge is paused")
	ErrLost      = errors.New("the purge lease was lost")
	ErrBusy      = errors.New("some expired data is in use by another session, such as a database dump, and was left for the next run")
)

// leaseTerm is how long a run may go without renewing its lease before another process takes over.
const leaseTerm = `interval '2 minutes'`

// leaseValid is the SQL condition that a run holds the lease. A lease that ends implausibly late was taken while the
// clock was wrong, and does not count.
const leaseValid = `coalesce(lease_until > now() and lease_until < now() + ` + leaseTerm + ` + ` + maxClockBackward + `, false)`

// Begin takes the lease and creates the report for a new run, which resumes any interrupted run. If the error is
// ErrElsewhere or ErrPaused, no report is created. After a clock jump, the run is recorded as refused.
func (p *Purger) Begin(ctx context.Context, by string) (*Report, error) {
	if p.Layer == nil {
		return nil, ErrNoLayer
	}
	if err := p.Look(ctx); err != nil {
		return nil, err
	}
	report := &Report{ID: p.NewID(), Node: p.Node, By: by, State: Running}
	err := pgx.BeginFunc(ctx, p.Pool, func(tx pgx.Tx) error {
		var last *uuid.UUID
		var leased, paused bool
		var from, to *time.Time
		var node string
		if err := tx.QueryRow(ctx, `
			select run_id, `+leaseValid+`, node, paused_at is not null, jumped_from, jumped_to, now() from purge for update`,
		).Scan(&last, &leased, &node, &paused, &from, &to, &report.Started); err != nil {
			return err
		}
		switch {
		case leased:
			return fmt.Errorf("%w: %s", ErrElsewhere, node)
		case paused:
			return ErrPaused
		case from != nil:
			report.State, report.Reason = Refused, fmt.Sprintf("the database clock jumped from %s to %s: check the clock, then confirm the jump", from.UTC().Format(time.RFC3339), to.UTC().Format(time.RFC3339))
		}
		if last != nil {
			var id uuid.UUID
			err := tx.QueryRow(ctx, `
				update purge_run set state = 'stopped', ended_at = now(), reason = 'the process stopped before the run finished'
				where run_id = $1 and state = 'running' returning run_id`, *last).Scan(&id)
			if err == nil {
				report.Resumes = last
			} else if !errors.Is(err, pgx.ErrNoRows) {
				return err
			}
		}
		if report.State == Refused {
			report.Ended = &report.Started
		} else if _, err := tx.Exec(ctx, `update purge set run_id = $1, node = $2, lease_until = now() + `+leaseTerm, report.ID, p.Node); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, `
			insert into purge_run (run_id, ended_at, state, node, started_by, resumes, reason) values ($1, $2, $3, $4, $5, $6, $7)`,
			report.ID, report.Ended, report.State, report.Node, report.By, report.Resumes, report.Reason)
		return err
	})
	if errors.Is(err, ErrElsewhere) || errors.Is(err, ErrPaused) {
		return nil, err
	}
	if err != nil {
		return nil, fmt.Errorf("start a purge: %w", err)
	}
	return report, nil
}

// renewLease is the first write of every transaction of a run. It fails if the lease was lost, the purge was paused or
// the clock has jumped, so that the transaction commits nothing.
func (p *Purger) renewLease(ctx context.Context, tx pgx.Tx, run uuid.UUID) error {
	var mine, paused, jumped bool
	err := tx.QueryRow(ctx, `
		update purge set lease_until = case when run_id = $1 then now() + `+leaseTerm+` else lease_until end,
			seen_at = case when `+clockJumped+` then seen_at else now() end
		returning coalesce(run_id = $1, false), paused_at is not null, jumped_from is not null or seen_at <> now()`, run).Scan(&mine, &paused, &jumped)
	switch {
	case err != nil:
		return fmt.Errorf("renew the purge lease: %w", err)
	case !mine:
		return ErrLost
	case paused:
		return ErrPaused
	case jumped:
		return &Refusal{"the database clock jumped during the run: check the clock, then confirm the jump"}
	}
	return nil
}

// endRun closes the report and releases the lease.
func (p *Purger) endRun(ctx context.Context, report *Report) error {
	err := pgx.BeginFunc(ctx, p.Pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `update purge set lease_until = null where run_id = $1`, report.ID); err != nil {
			return err
		}
		return tx.QueryRow(ctx, `
			update purge_run set state = $2, reason = $3, ended_at = now() where run_id = $1 returning ended_at`, report.ID, report.State, report.Reason).Scan(&report.Ended)
	})
	if err != nil {
		return fmt.Errorf("finish a purge: %w", err)
	}
	return nil
}

// heartbeatInterval is how often the lease is renewed outside transactions. Counting a large partition can take longer
// than leaseTerm.
const heartbeatInterval = 30 * time.Second

// heartbeat renews the lease until ctx ends.
func (p *Purger) heartbeat(ctx context.Context, run uuid.UUID) {
	periodic.RunDelayed(ctx, heartbeatInterval, func() {
		_, _ = p.Pool.Exec(ctx, `update purge set lease_until = now() + `+leaseTerm+` where run_id = $1 and `+leaseValid, run) // the next transaction detects a lost lease
	})
}
