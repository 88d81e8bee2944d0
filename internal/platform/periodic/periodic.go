// Package periodic runs and stops background jobs. [Run] and [RunDelayed] repeat a job at a fixed interval, [Poll]
// also runs it on demand, [Follow] runs it only after a change, and a [Group] starts goroutines and waits for them at
// shutdown.
package periodic

import (
	"context"
	"time"

	"golang.org/x/sync/errgroup"
)

// Run calls job immediately and then once per interval. It returns when ctx is done and job has returned.
// Calls never overlap: if job overruns the interval, the missed ticks are dropped. The interval must be positive.
func Run(ctx context.Context, interval time.Duration, job func()) {
	repeat(ctx, interval, job, true)
}

// RunDelayed is like [Run], but waits one interval before the first call.
func RunDelayed(ctx context.Context, interval time.Duration, job func()) {
	repeat(ctx, interval, job, false)
}

func repeat(ctx context.Context, interval time.Duration, job func(), immediately bool) {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	if immediately {
		job()
	}
	for {
		select {
		case <-ctx.Done():
		case <-ticker.C:
		}
		if ctx.Err() != nil { // select chooses at random when a tick is also pending
			return
		}
		job()
	}
}

// Poll calls job immediately, and again whenever wake receives or the job has been idle for interval. It tells job
// whether wake was the cause. It returns when ctx is done and job has returned.
func Poll(ctx context.Context, interval time.Duration, wake <-chan struct{}, job func(woken bool)) {
	for woken := false; ctx.Err() == nil; {
		job(woken)
		select {
		case <-ctx.Done():
		case <-time.After(interval):
			woken = false
		case <-wake:
			woken = true
		}
	}
}

// Group is a set of background jobs that are stopped together.
type Group struct {
	ctx    context.Context
	cancel context.CancelFunc
	jobs   errgroup.Group
}

// NewGroup returns an empty group. Its jobs inherit the values of ctx but not its cancellation, so that the owner
// decides at which step of a shutdown they end.
func NewGroup(ctx context.Context) *Group {
	g := &Group{}
	g.ctx, g.cancel = context.WithCancel(context.WithoutCancel(ctx))
	return g
}

// Go runs job in a new goroutine. The job must return soon after its context is cancelled.
func (g *Group) Go(job func(context.Context)) {
	g.jobs.Go(func() error {
		job(g.ctx)
		return nil
	})
}

// Stop cancels the jobs and waits for them to return. It may be called more than once.
func (g *Group) Stop() {
	g.cancel()
	_ = g.jobs.Wait() // jobs log their own errors
}

// StopWithin is like [Group.Stop], but gives up after timeout and reports whether all jobs have returned. Use it for
// jobs that can block in a call that ignores cancellation, such as I/O on an unresponsive file system.
func (g *Group) StopWithin(timeout time.Duration) bool {
	stopped := make(chan struct{})
	go func() {
		g.Stop()
		close(stopped)
	}()
	select {
	case <-stopped:
		return true
	case <-time.After(timeout):
		return false
	}
}
