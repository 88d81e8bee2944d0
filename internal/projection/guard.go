package projection

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgxpool"
)

// Guard applies the failure policy to one pass of a job:
//
//  1. A panic, or an attempt that exceeds its time limit, becomes an error.
//  2. A failure of the database or the environment ends the pass, and sets nothing aside.
//  3. After any other failure, the documents are handled one at a time.
//  4. A document that fails on its own is set aside, and the job continues with the others.
//
// A job with a list of documents calls [Guard.Each], and one with a cursor [Guard.Scan]. One that reads the event feed
// uses a [Follower]. Work for a whole partner or destination runs in [Isolate].
type Guard struct {
	Timeout time.Duration // of one attempt; a minute if it is zero

	pool  *pgxpool.Pool
	job   string
	aside map[uuid.UUID]bool
	due   []Document // those of aside that are due for a retry
}

// NewGuard reads the documents that the job has set aside. The name is that of its [Projection].
func NewGuard(ctx context.Context, pool *pgxpool.Pool, job string) (*Guard, error) {
	list, err := ListSetAside(ctx, pool, job)
	if err != nil {
		return nil, err
	}
	g := &Guard{pool: pool, job: job, aside: map[uuid.UUID]bool{}}
	for _, s := range list {
		g.aside[s.ID] = true
		if s.Due {
			g.due = append(g.due, s.Document)
		}
	}
	return g, nil
}

// IsSetAside reports whether a document was set aside when the pass began.
func (g *Guard) IsSetAside(id uuid.UUID) bool { return g.aside[id] }

func (g *Guard) hasBacklogAside(partner string) bool {
	return len(g.aside) > 0 && g.aside[backlogOf(partner).ID]
}

// Due returns the documents that are due for a retry.
func (g *Guard) Due() []Document { return slices.Clone(g.due) }

// Skipped returns the documents that are set aside, for a query to exclude. The result is not nil.
func (g *Guard) Skipped() []uuid.UUID { return slices.AppendSeq([]uuid.UUID{}, maps.Keys(g.aside)) }

// Work handles documents. It must be safe to repeat, and may outlive its pass, so it must not share unlocked state.
type Work func(context.Context, []Document) error

// Scan retries the documents that are due, and then calls pass. The function that pass receives is like [Guard.Each], but
// returns nil once every document has been handled or set aside, so that a cursor may pass them.
func (g *Guard) Scan(ctx context.Context, work Work, pass func(handle Work) (more bool, err error)) (bool, error) {
	failures := g.Each(ctx, g.due, work)
	g.due = nil
	more, err := pass(func(ctx context.Context, docs []Document) error {
		err := g.Each(ctx, docs, work)
		if IsEnvironmental(err) {
			return err
		}
		failures = errors.Join(failures, err)
		return nil
	})
	return more, errors.Join(failures, err)
}

// Isolate runs a job's pass for one partner or destination, and turns a panic or a timeout into an error. It sets
// nothing aside. A timeout of zero means a minute.
func Isolate(ctx context.Context, pool *pgxpool.Pool, job, unit string, timeout time.Duration,
	pass func(context.Context) (more bool, err error),
) (bool, error) {
	var more atomic.Bool // an abandoned pass may still set it
	g := &Guard{Timeout: timeout, pool: pool, job: job}
	err := g.attempt(ctx, func(ctx context.Context) error {
		if err := injectFault(ctx, job, []Document{{Partner: unit}}); err != nil {
			return err
		}
		unfinished, err := pass(ctx)
		more.Store(unfinished)
		return err
	})
	return more.Load(), err
}

// Each calls work for the documents together, and for each alone if that fails, so work must be safe to repeat. It skips
// those that are set aside, unless they are due for a retry. The error includes the failures that set a document aside.
//
// A call of work that ignores the end of its context is abandoned, and may still be running when Each returns.
func (g *Guard) Each(ctx context.Context, docs []Document, work Work) (failures error) {
	var together, alone []Document
	seen := map[uuid.UUID]bool{}
	for _, d := range docs {
		switch {
		case seen[d.ID]:
		case !g.aside[d.ID]:
			together = append(together, d)
		case slices.Contains(g.due, d):
			alone = append(alone, d)
		}
		seen[d.ID] = true
	}
	try := func(docs []Document) error {
		return g.attempt(ctx, func(ctx context.Context) error {
			if err := injectFault(ctx, g.job, docs); err != nil {
				return err
			}
			return work(ctx, docs)
		})
	}
	if len(together) == 1 {
		alone = append(together, alone...)
	} else if len(together) > 1 {
		if err := try(together); IsEnvironmental(err) {
			return err
		} else if err != nil {
			alone = append(together, alone...)
		}
	}
	for _, d := range alone {
		err := g.settle(ctx, d, try([]Document{d}))
		failures = errors.Join(failures, err)
		if IsEnvironmental(err) {
			break
		}
	}
	return failures
}

// settle records the result of an attempt at one document. It returns nil, an environmental failure or a
// [SetAsideError].
func (g *Guard) settle(ctx context.Context, d Document, result error) error {
	switch {
	case result == nil && g.aside[d.ID]:
		return Environmental(Resolve(ctx, g.pool, g.job, d.ID))
	case result == nil, IsEnvironmental(result):
		return result
	}
	if err := storeSetAside(ctx, g.pool, g.job, d, result, delaysAfter(result)); err != nil {
		return Environmental(err)
	}
	return &SetAsideError{Document: d, Cause: result}
}

// SetAsideError reports that a document has been set aside.
type SetAsideError struct {
	Document Document
	Cause    error
}

func (e *SetAsideError) Error() string { return fmt.Sprintf("set aside %s: %v", e.Document, e.Cause) }

func (e *SetAsideError) Unwrap() error { return e.Cause }
