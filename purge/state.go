package purge

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
)

// Errors that prevent or interrupt a run.
var (
	ErrElsewhere = errors.New("another gateway is running the purge")
	ErrPaused    = errors.New("the purge is paused")
	ErrLost      = errors.New("the purge lease was lost")
	ErrBusy      = errors.New("some expired data is in use by another session, such as a database dump, and was left for the next run")
)

// How far the clock may move between two looks before it is taken to have jumped: back a
// little, as a correction does, and forward as long as all nodes may have been off.
const (
	backAtMost    = `interval '5 minutes'`
	forwardAtMost = `interval '3 days'`
)

// jumpedNow says of the row of table purge that the clock moved further since it was seen.
const jumpedNow = `(now() < seen_at - ` + backAtMost + ` or now() > seen_at + ` + forwardAtMost + `)`

// leaseTerm is how long a run may be silent before another node takes over.
const leaseTerm = `interval '2 minutes'`

// leaseStands says of the row of table purge that a run has the lease. One that ends later than
// any can was taken while the clock was wrong: it is nobody's.
const leaseStands = `coalesce(lease_until > now() and lease_until < now() + ` + leaseTerm + ` + ` + backAtMost + `, false)`

// State is the shared state of the purge.
type State struct {
	Run        *uuid.UUID `json:"run_id,omitempty"` // the run that holds the lease
	Node       string     `json:"node,omitempty"`
	LeaseUntil *time.Time `json:"lease_until,omitempty"`
	PausedAt   *time.Time `json:"paused_at,omitempty"`
	PausedBy   string     `json:"paused_by,omitempty"`
	PausedFor  string     `json:"paused_for,omitempty"`
	JumpedFrom *time.Time `json:"clock_jumped_from,omitempty"`
	JumpedTo   *time.Time `json:"clock_jumped_to,omitempty"`
	OldestDue  *time.Time `json:"oldest_due,omitempty"` // purge date of the oldest key that is due for purging
}

// State returns the current state.
func (p *Purger) State(ctx context.Context) (s State, err error) {
	err = p.Pool.QueryRow(ctx, `
		select case when `+leaseStands+` then run_id end, case when `+leaseStands+` then node else '' end,
			case when `+leaseStands+` then lease_until end, paused_at, paused_by, paused_for, jumped_from, jumped_to
		from purge`).Scan(&s.Run, &s.Node, &s.LeaseUntil, &s.PausedAt, &s.PausedBy, &s.PausedFor, &s.JumpedFrom, &s.JumpedTo)
	if err == nil {
		s.OldestDue, err = dedup.OldestDue(ctx, p.Pool)
	}
	if err != nil {
		return s, fmt.Errorf("read the purge state: %w", err)
	}
	return s, nil
}

// Look compares the database clock with its value at the previous check. A jump blocks the purge until an operator
// confirms the clock; see Confirm.
func (p *Purger) Look(ctx context.Context) error {
	if _, err := p.Pool.Exec(ctx, `
		update purge set
			jumped_from = case when jumped_at then coalesce(jumped_from, seen_at) else jumped_from end,
			jumped_to = case when jumped_at then now() else jumped_to end,
			seen_at = now()
		from (select `+jumpedNow+` as jumped_at from purge) j`); err != nil {
		return fmt.Errorf("check the database clock: %w", err)
	}
	return nil
}

// ConfirmTx accepts the current database time as correct. It returns false if no jump was recorded.
func ConfirmTx(ctx context.Context, tx pgx.Tx) (bool, error) {
	tag, err := tx.Exec(ctx, `update purge set jumped_from = null, jumped_to = null, seen_at = now() where jumped_from is not null`)
	if err != nil {
		return false, fmt.Errorf("confirm the clock: %w", err)
	}
	return tag.RowsAffected() == 1, nil
}

// PauseTx stops the purge after its current transaction and prevents new runs until ResumeTx. It returns false if the
// purge was already paused.
func PauseTx(ctx context.Context, tx pgx.Tx, by, why string) (bool, error) {
	tag, err := tx.Exec(ctx, `update purge set paused_at = now(), paused_by = $1, paused_for = $2 where paused_at is null`, by, why)
	if err != nil {
		return false, fmt.Errorf("pause the purge: %w", err)
	}
	return tag.RowsAffected() == 1, nil
}

// ResumeTx ends a pause. It returns false if the purge was not paused.
func ResumeTx(ctx context.Context, tx pgx.Tx) (bool, error) {
	tag, err := tx.Exec(ctx, `update purge set paused_at = null, paused_by = '', paused_for = '' where paused_at is not null`)
	if err != nil {
		return false, fmt.Errorf("resume the purge: %w", err)
	}
	return tag.RowsAffected() == 1, nil
}

// Begin takes the lease and creates the report for a new run, which resumes any interrupted run. If the error is
// ErrElsewhere or ErrPaused, no report is created. After a clock jump, the run is recorded as refused.
func (p *Purger) Begin(ctx context.Context, by string) (*Report, error) {
	if err := p.Look(ctx); err != nil {
		return nil, err
	}
	r := &Report{ID: p.NewID(), Node: p.Node, By: by, State: Running}
	err := pgx.BeginFunc(ctx, p.Pool, func(tx pgx.Tx) error {
		var last *uuid.UUID
		var leased, paused bool
		var from, to *time.Time
		var node string
		if err := tx.QueryRow(ctx, `
			select run_id, `+leaseStands+`, node, paused_at is not null, jumped_from, jumped_to, now() from purge for update`,
		).Scan(&last, &leased, &node, &paused, &from, &to, &r.Started); err != nil {
			return err
		}
		switch {
		case leased:
			return fmt.Errorf("%w: %s", ErrElsewhere, node)
		case paused:
			return ErrPaused
		case from != nil:
			r.State, r.Reason = Refused, fmt.Sprintf("the database clock jumped from %s to %s: check the clock, then confirm the jump", from.UTC().Format(time.RFC3339), to.UTC().Format(time.RFC3339))
		}
		if last != nil {
			var id uuid.UUID
			err := tx.QueryRow(ctx, `
				update purge_run set state = 'stopped', ended_at = now(), reason = 'it ended without a word'
				where run_id = $1 and state = 'running' returning run_id`, *last).Scan(&id)
			if err == nil {
				r.Resumes = last
			} else if !errors.Is(err, pgx.ErrNoRows) {
				return err
			}
		}
		if r.State == Refused {
			r.Ended = &r.Started
		} else if _, err := tx.Exec(ctx, `update purge set run_id = $1, node = $2, lease_until = now() + `+leaseTerm, r.ID, p.Node); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, `
			insert into purge_run (run_id, ended_at, state, node, started_by, resumes, reason) values ($1, $2, $3, $4, $5, $6, $7)`,
			r.ID, r.Ended, r.State, r.Node, r.By, r.Resumes, r.Reason)
		return err
	})
	if errors.Is(err, ErrElsewhere) || errors.Is(err, ErrPaused) {
		return nil, err
	}
	if err != nil {
		return nil, fmt.Errorf("start a purge: %w", err)
	}
	return r, nil
}

// keep renews the run's lease in the transaction that does something under it: who lost it
// commits nothing. Nor does anybody where the clock jumped since it was looked at last, by
// whomever, or by this run: days pass by it.
func (p *Purger) keep(ctx context.Context, tx pgx.Tx, run uuid.UUID) error {
	var mine, paused, jumped bool
	err := tx.QueryRow(ctx, `
		update purge set lease_until = case when run_id = $1 then now() + `+leaseTerm+` else lease_until end,
			seen_at = case when `+jumpedNow+` then seen_at else now() end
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

// end closes the report and gives the lease back.
func (p *Purger) end(ctx context.Context, r *Report) error {
	err := pgx.BeginFunc(ctx, p.Pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `update purge set lease_until = null where run_id = $1`, r.ID); err != nil {
			return err
		}
		return tx.QueryRow(ctx, `
			update purge_run set state = $2, reason = $3, ended_at = now() where run_id = $1 returning ended_at`, r.ID, r.State, r.Reason).Scan(&r.Ended)
	})
	if err != nil {
		return fmt.Errorf("finish a purge: %w", err)
	}
	return nil
}
