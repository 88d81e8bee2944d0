package purge

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
)

// Standing is the status of the purge, for monitoring.
type Standing struct {
	State
	Last    string        // state of the latest run; empty if there is none
	LastWas time.Time     // start of the latest run
	Took    time.Duration // duration of the latest finished run
	Success time.Time     // end of the latest complete run; zero if there is none
	Late    time.Duration // how long ago the oldest expired key became due for purging
	Now     time.Time     // database time
}

// Refuses reports whether the purge is blocked until an operator acts.
func (s *Standing) Refuses() bool { return s.JumpedFrom != nil || s.Last == Refused }

// retryInterval is the delay before an incomplete run is resumed.
const retryInterval = time.Hour

// Due reports whether a scheduled run should start, given the interval between runs. An interrupted run is due
// immediately.
func (s *Standing) Due(every time.Duration) bool {
	since := s.Now.Sub(s.LastWas)
	switch {
	case s.Run != nil, s.PausedAt != nil:
		return false
	case s.Last == "", s.Last == Running, since < 0: // a negative value means that the clock was set back
		return true
	case s.Last == Done:
		return since >= every
	}
	return since >= min(every, retryInterval)
}

// Standing returns the current status.
func (p *Purger) Standing(ctx context.Context) (s Standing, err error) {
	if s.State, err = p.State(ctx); err != nil {
		return s, err
	}
	var took, late float64
	var was, success *time.Time
	err = p.Pool.QueryRow(ctx, `
		select now(),
			coalesce((select state from purge_run where started_at <= now() order by started_at desc, run_id desc limit 1), ''),
			(select max(started_at) from purge_run where started_at <= now()), -- ignore runs that a wrong clock dated in the future
			coalesce((select extract(epoch from ended_at - started_at) from purge_run where ended_at is not null and started_at <= now() order by started_at desc limit 1), 0)::float8,
			(select max(ended_at) from purge_run where state = 'done'),
			greatest(coalesce(extract(epoch from now() - ($1::date + 1)::timestamp at time zone 'utc'), 0), 0)::float8`, s.OldestDue,
	).Scan(&s.Now, &s.Last, &was, &took, &success, &late)
	if err != nil {
		return s, fmt.Errorf("read the purge status: %w", err)
	}
	if was != nil {
		s.LastWas = *was
	}
	if success != nil {
		s.Success = *success
	}
	s.Took, s.Late = time.Duration(took*float64(time.Second)), time.Duration(late*float64(time.Second))
	return s, nil
}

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
		select case when `+leaseValid+` then run_id end, case when `+leaseValid+` then node else '' end,
			case when `+leaseValid+` then lease_until end, paused_at, paused_by, paused_for, jumped_from, jumped_to
		from purge`).Scan(&s.Run, &s.Node, &s.LeaseUntil, &s.PausedAt, &s.PausedBy, &s.PausedFor, &s.JumpedFrom, &s.JumpedTo)
	if err == nil {
		s.OldestDue, err = dedup.OldestDue(ctx, p.Pool)
	}
	if err != nil {
		return s, fmt.Errorf("read the purge state: %w", err)
	}
	return s, nil
}
