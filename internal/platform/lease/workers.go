package lease

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/edigw/edigw/internal/platform/periodic"
)

// Workers runs the jobs of a Source until it is stopped.
type Workers struct {
	Source Source
	Count  int           // number of workers
	Term   time.Duration // lease duration; 0 means 30 seconds
	Poll   time.Duration // polling interval if Wake is not called; 0 means one second
	Log    *slog.Logger

	// Changes, if not nil, suspends polling from a poll that finds nothing due until the next change.
	Changes periodic.Changes

	turns       turns
	pollFailing atomic.Bool // so that a polling error is logged once, not by every worker on every poll
	wake        chan struct{}
	group       *periodic.Group // stopping it ends polling
	ctx         context.Context // of the running jobs, which outlast polling during a shutdown
	abort       context.CancelCauseFunc

	emptyUntil atomic.Pointer[<-chan struct{}] // closed by the first change after a poll that found nothing due
}

const (
	defaultTerm = 30 * time.Second
	defaultPoll = time.Second
	returnTime  = 5 * time.Second // timeout for releasing a lease at shutdown
)

// ErrLost reports that a lease expired and another worker took the job.
var ErrLost = errors.New("the lease was lost")

// errStopping cancels the running jobs when the shutdown timeout expires.
var errStopping = errors.New("the process is shutting down")

// Start starts the workers.
func (w *Workers) Start() {
	if w.Term == 0 {
		w.Term = defaultTerm
	}
	if w.Poll == 0 {
		w.Poll = defaultPoll
	}
	w.wake, w.group = make(chan struct{}, 1), periodic.NewGroup(context.Background())
	w.ctx, w.abort = context.WithCancelCause(context.Background())
	for range w.Count {
		w.group.Go(w.run)
	}
}

// Wake signals that a job has become due. It never blocks, and has no effect before Start.
func (w *Workers) Wake() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// Stop stops taking jobs and waits for the running ones to finish. If ctx ends first, the running jobs are cancelled
// and their leases are released.
func (w *Workers) Stop(ctx context.Context) {
	if w.group == nil {
		return
	}
	defer w.abort(nil)
	defer context.AfterFunc(ctx, func() { w.abort(errStopping) })()
	w.group.Stop()
}

// run is one worker. It runs due jobs until polling is cancelled.
func (w *Workers) run(polling context.Context) {
	periodic.Follow(polling, w.Poll, w.Changes, w.wake, func(woken bool) (again bool) {
		if woken {
			w.turns.forget()
		}
		for piece, partner := w.take(polling); piece != nil; piece, partner = w.take(polling) {
			w.do(piece)
			w.turns.done(partner, false)
		}
		return !w.idle()
	})
}

// idle reports whether the last poll of any worker found nothing due, and nothing has changed since it began. A worker
// cannot tell from its own attempt, because turns makes it skip a poll that would closely follow another.
func (w *Workers) idle() bool {
	changed := w.emptyUntil.Load()
	if changed == nil {
		return false
	}
	select {
	case <-*changed:
		return false
	default:
		return true
	}
}

// poll returns the partners that have a job due.
func (w *Workers) poll(ctx context.Context) ([]string, error) {
	if w.Changes == nil {
		return w.Source.Due(ctx)
	}
	w.emptyUntil.Store(nil)
	changed := w.Changes.Next()
	due, err := w.Source.Due(ctx)
	if err == nil && len(due) == 0 {
		w.emptyUntil.Store(&changed)
	}
	return due, err
}

// take leases a job of the next partner in turn, or returns nil if there is none. It polls at most once, because a job
// can be due and yet impossible to lease while the transaction that completes it outlasts its lease.
func (w *Workers) take(polling context.Context) (Piece, string) {
	ask := w.poll
	once := func(ctx context.Context) ([]string, error) {
		began := time.Now()
		due, err := ask(ctx)
		ask = func(context.Context) ([]string, error) { return nil, nil }
		if err == nil {
			w.turns.took(time.Since(began), w.Term)
			if w.pollFailing.Swap(false) {
				w.Log.Info("polling for due jobs has recovered", "work", w.Source.Name)
			}
		}
		return due, err
	}
	for polling.Err() == nil {
		partner, err := w.turns.next(w.ctx, w.Poll, once)
		if err != nil {
			if !w.pollFailing.Swap(true) {
				w.Log.Error("failed to poll for due jobs", "work", w.Source.Name, "err", err)
			}
			return nil, ""
		}
		if partner == "" {
			return nil, ""
		}
		piece, err := w.Source.Take(w.ctx, partner, w.Term)
		if err == nil && piece != nil {
			return piece, partner
		}
		w.turns.done(partner, true)
		if err != nil {
			w.Log.Error("failed to lease a job", "work", w.Source.Name, "partner", partner, "err", err)
			return nil, ""
		}
	}
	return nil, ""
}

// do runs a job and renews its lease meanwhile.
func (w *Workers) do(p Piece) {
	ctx, cancel := context.WithCancelCause(w.ctx)
	var renewing sync.WaitGroup
	renewing.Go(func() { w.renew(ctx, p, cancel) })
	err := w.recovering(ctx, p)
	lost := errors.Is(err, ErrLost) || errors.Is(context.Cause(ctx), ErrLost)
	cancel(nil)
	renewing.Wait()
	switch {
	case err == nil:
	case lost:
		w.Log.Warn("lease lost to another worker", "work", w.Source.Name, "piece", p)
	case w.ctx.Err() != nil:
		back, cancel := context.WithTimeout(context.Background(), returnTime)
		defer cancel()
		if err := p.Return(back); err != nil {
			w.Log.Error("failed to release a lease; the job will resume when the lease expires", "work", w.Source.Name, "piece", p, "err", err)
		}
	}
}

// recovering keeps a panic that the job does not handle from ending the process. The job is due again when its lease
// expires.
func (w *Workers) recovering(ctx context.Context, p Piece) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v\n%s", cause, debug.Stack())
			w.Log.Error("a job has failed", "work", w.Source.Name, "piece", p, "err", err)
		}
	}()
	return p.Do(ctx)
}

// renew extends the lease until ctx ends. If a renewal fails, the job continues, because the lease is checked again
// when the job completes.
func (w *Workers) renew(ctx context.Context, p Piece, cancel context.CancelCauseFunc) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	periodic.RunDelayed(ctx, w.Term/3, func() {
		kept, err := p.Renew(ctx, w.Term)
		switch {
		case err != nil && ctx.Err() == nil:
			w.Log.Warn("failed to renew a lease", "work", w.Source.Name, "piece", p, "err", err)
		case err == nil && !kept:
			cancel(ErrLost)
			stop()
		}
	})
}
