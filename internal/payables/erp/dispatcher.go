package erp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/platform/periodic"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

const (
	defaultTerm  = 30 * time.Second
	dispatchPoll = time.Second // for retries, and for jobs that another gateway has queued
)

// Dispatcher runs the jobs of the hand-overs. Each destination that has work gets its own [lane], so a slow ERP delays no
// other.
type Dispatcher struct {
	Changes periodic.Changes // if not nil, polling is suspended while no job is due and nothing changes

	store *Store
	term  time.Duration
	log   *slog.Logger

	wake  chan struct{}
	group *periodic.Group // stopping it ends the starting of jobs
	abort context.CancelFunc
	lanes sync.Map // a destination's name to its running *lane

	rotations sync.Map // a destination's name to its *rotation, which only its running lane uses
}

// NewDispatcher returns a dispatcher. Another gateway takes over its destinations term after it has died; 0 means 30 seconds.
func NewDispatcher(s *Store, term time.Duration, log *slog.Logger) *Dispatcher {
	return &Dispatcher{store: s, term: cmp.Or(term, defaultTerm), log: log, wake: make(chan struct{}, 1)}
}

// Wake signals that a job has been queued. It never blocks.
func (d *Dispatcher) Wake() { signal(d.wake) }

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// Start runs jobs in the background until Stop is called.
func (d *Dispatcher) Start() {
	ctx, abort := context.WithCancel(context.Background())
	d.abort = abort
	d.group = periodic.NewGroup(ctx)
	d.group.Go(func(polling context.Context) {
		failing := false
		periodic.Follow(polling, dispatchPoll, d.Changes, d.wake, func(bool) (again bool) {
			names, err := d.dueDestinations(polling)
			if err != nil && !failing && polling.Err() == nil {
				d.log.Error("failed to poll for due jobs", "work", "ERP hand-overs", "err", err)
			}
			failing = err != nil
			for _, name := range names {
				d.startLane(ctx, name)
			}
			return failing || len(names) > 0
		})
	})
}

func (d *Dispatcher) startLane(ctx context.Context, name string) {
	l := d.newLane(name, math.MaxInt)
	if running, found := d.lanes.LoadOrStore(name, l); found {
		signal(running.(*lane).wake)
		return
	}
	d.group.Go(func(polling context.Context) {
		if err := l.run(ctx, polling); err != nil && ctx.Err() == nil {
			d.log.Warn("failed to run ERP hand-overs", "destination", name, "err", err)
		}
		d.lanes.Delete(name)
		if len(l.wake) > 0 {
			d.Wake()
		}
	})
}

// Stop starts no further jobs and waits for the running ones. If ctx ends first, their requests are cancelled.
func (d *Dispatcher) Stop(ctx context.Context) {
	if d.group == nil {
		return
	}
	defer d.abort()
	defer context.AfterFunc(ctx, d.abort)()
	d.group.Stop()
}

// RunDue makes one attempt at up to limit of the jobs that were due at the given time, one destination after another. It
// returns the number of attempts, and must not be combined with Start.
func (d *Dispatcher) RunDue(ctx context.Context, at time.Time, limit int) (attempts int, err error) {
	names, err := d.dueDestinations(ctx)
	for _, name := range names {
		l := d.newLane(name, limit-attempts)
		l.dueBy = &at
		err = errors.Join(err, l.run(ctx, ctx))
		attempts = limit - l.quota
	}
	return attempts, err
}

// dueDestinations returns the destinations that have a due job, unless outbound delivery is paused. The recursive query
// stops at the first due job of each destination and state.
func (d *Dispatcher) dueDestinations(ctx context.Context) ([]string, error) {
	names, err := pgrows.All(ctx, d.store.Pool, pgx.RowTo[string], `
		with recursive first as (
			(select destination, state from `+d.store.table()+` where job_at is not null order by 1, 2 limit 1)
			union all
			select n.* from first f cross join lateral (
				select destination, state from `+d.store.table()+`
				where job_at is not null and (destination, state) > (f.destination, f.state) order by 1, 2 limit 1) as n)
		select distinct f.destination from first f cross join lateral (
			select from `+d.store.table()+` where destination = f.destination and state = f.state and job_at <= greatest(now(), $1)
			order by partner_id, job_at limit 1) as due
		where f.state in ('queued', 'withdrawing') order by 1`, d.store.Now())
	if err != nil {
		return nil, fmt.Errorf("find the ERP destinations with due jobs: %w", err)
	}
	if len(names) == 0 {
		return nil, nil
	}
	if held, err := d.store.held(ctx); held || err != nil {
		return nil, err
	}
	return names, nil
}
