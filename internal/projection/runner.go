// Package projection runs the background jobs that derive data from what the gateway has stored, such as the links
// between orders and invoices. Each projection keeps its own cursor and coordinates with other processes itself. The
// [Runner] supplies repetition, logging and metrics. A [Follower] and [Cursors] serve those that read the event feed.
// A [Guard] keeps one document from stalling a job. The projections are listed in internal/server/projections.go and
// internal/payables/payables.go.
package projection

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/edigw/edigw/internal/postgres/wakeup"
)

// Projection describes one job.
type Projection struct {
	Name     string // in logs and metrics
	Interval time.Duration

	// After optionally names the projection whose results this one reads. It then runs after each pass of that one, and
	// Interval only bounds the wait.
	After string

	// Settle is how long the passes continue after a change, for a projection that ignores the most recent rows.
	Settle time.Duration

	// Timeout, unless it is zero, ends the context of a pass. It is for work that no Guard limits.
	Timeout time.Duration

	// Feature optionally names the feature that the projection serves. It does not run while that is unused.
	Feature *Feature

	// Pass does some of the outstanding work. If it reports more, it is called again at once, even after an error, so it
	// must report more only after making progress. Calls never overlap.
	Pass func(ctx context.Context) (more bool, err error)
}

// ErrWaiting is returned by a pass that has outstanding work but cannot do it yet. It adds to the lag, but is not a
// failure.
var ErrWaiting = errors.New("the input of the projection is not readable yet")

// logInterval limits how often the failures of one projection are logged.
const logInterval = time.Minute

// Runner runs projections independently of each other. It is a prometheus.Collector.
type Runner struct {
	// Changes lets the runner skip passes while nothing changes. If it is nil, none is skipped.
	Changes *wakeup.Watcher

	log  *slog.Logger
	jobs []*job
}

type job struct {
	Projection
	busy     chan struct{}             // holds a token during a pass
	wake     chan struct{}             // holds a token if the projection in After has made a pass
	current  atomic.Pointer[time.Time] // the start of the last pass that left no work, or else of the runner
	failures atomic.Int64
	logged   time.Time // of the last logged failure; zero after recovery. Guarded by busy.

	resting atomic.Pointer[wakeup.Epoch] // the epoch in which it has no more work, if any
}

// NewRunner returns a runner for the projections. Their lag counts from now.
func NewRunner(log *slog.Logger, projections ...Projection) *Runner {
	r := &Runner{log: log}
	for _, p := range projections {
		j := &job{Projection: p, busy: make(chan struct{}, 1), wake: make(chan struct{}, 1)}
		j.current.Store(new(time.Now()))
		r.jobs = append(r.jobs, j)
	}
	return r
}

// Run brings every projection up to date, immediately and then once per interval if anything has changed. It returns
// when ctx is done and all passes have returned.
func (r *Runner) Run(ctx context.Context) {
	var running sync.WaitGroup
	for _, j := range r.jobs {
		running.Go(func() { r.repeat(ctx, j) })
	}
	running.Wait()
}

func (r *Runner) wakeAfter(name string) {
	for _, j := range r.jobs {
		if j.After == name {
			select {
			case j.wake <- struct{}{}:
			default:
			}
		}
	}
}

// CatchUp does all the work that the named projection can do now, and returns the error of its last pass. It may be
// called while Run is running.
func (r *Runner) CatchUp(ctx context.Context, name string) error {
	for _, j := range r.jobs {
		if j.Name == name {
			return r.drain(ctx, j)
		}
	}
	return fmt.Errorf("unknown projection %q", name)
}

func (r *Runner) drain(ctx context.Context, j *job) error {
	for ctx.Err() == nil {
		more, err := r.pass(ctx, j)
		r.wakeAfter(j.Name)
		if !more {
			return err
		}
	}
	return ctx.Err()
}

// pass runs one pass and records its result.
func (r *Runner) pass(ctx context.Context, j *job) (more bool, err error) {
	select {
	case j.busy <- struct{}{}:
		defer func() { <-j.busy }()
	case <-ctx.Done():
		return false, ctx.Err()
	}
	began := time.Now()
	switch more, err = j.call(ctx); {
	case errors.Is(err, ErrWaiting):
		return false, nil
	case err != nil && ctx.Err() == nil:
		j.failures.Add(1)
		if j.logged.IsZero() || time.Since(j.logged) >= logInterval {
			j.logged = time.Now()
			r.log.Warn("projection failed", "projection", j.Name, "retry_in", j.Interval, "err", err)
		}
	case err == nil && !more:
		j.current.Store(&began)
		if !j.logged.IsZero() {
			j.logged = time.Time{}
			r.log.Info("projection recovered", "projection", j.Name)
		}
	}
	return more, err
}

// call turns a panic into a failure. Otherwise one stored row could stop every gateway from receiving.
func (j *job) call(ctx context.Context) (more bool, err error) {
	defer Recover(&err)
	if j.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, j.Timeout)
		defer cancel()
	}
	return j.Pass(ctx)
}
