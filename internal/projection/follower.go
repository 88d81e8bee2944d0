package projection

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/outbox"
)

// The limits of one step, and so of one transaction.
const (
	PageEvents   = 1000
	PagePartners = 125
)

// Follower finds the partners for which a projection of the event feed has work, so that a pass does not visit the
// others. It stores nothing: after a start or a restore, it visits every partner once. The zero value is ready to use.
// It is not safe for concurrent use.
type Follower struct {
	watch   outbox.FeedWatch
	pending map[string]bool
}

// Outcome is the result of a step.
type Outcome struct {
	Unfinished []string // the partners to visit again, even if they get no new event
	Advanced   bool     // this or another gateway is making progress in the feed
	More       bool     // the step has made progress, and more work can be done at once
	Waiting    bool     // overdue work waits for another projection
}

// Step handles one page for some partners. If it fails, it must be safe to repeat.
type Step func(ctx context.Context, partners []string) (Outcome, error)

// Add makes the next pass visit the partners.
func (f *Follower) Add(ids ...string) {
	if f.pending == nil {
		f.pending = map[string]bool{}
	}
	for _, id := range ids {
		f.pending[id] = true
	}
}

// Pass calls step for the partners that have new events of the given types or unfinished work. A partner waits until it is
// known. A failure for one partner does not stop the others. The results are those of [Projection.Pass]; the error is
// [ErrWaiting] if an open transaction holds back all unread events.
func (f *Follower) Pass(ctx context.Context, pool *pgxpool.Pool, types []string, known func(partner string) bool, step Step) (more bool, err error) {
	latest, withheld, err := f.watch.Poll(ctx, outbox.Feed{Pool: pool}, types)
	if err != nil {
		return false, err
	}
	if latest == nil {
		return false, ErrWaiting
	}
	f.Add(slices.Collect(maps.Keys(latest))...)
	ids := slices.DeleteFunc(slices.Sorted(maps.Keys(f.pending)), func(id string) bool { return !known(id) })
	var total Outcome
	for chunk := range slices.Chunk(ids, PagePartners) {
		err = errors.Join(err, f.visit(ctx, chunk, step, &total))
	}
	// Under load, the latest events are always too new to read.
	if err == nil && !total.More && (total.Waiting || withheld && !total.Advanced) {
		return false, ErrWaiting
	}
	return total.More, err
}

// visit runs one step. If it fails, visit bisects the partners to isolate the cause.
func (f *Follower) visit(ctx context.Context, ids []string, step Step, total *Outcome) error {
	o, err := step(ctx, ids)
	if err != nil {
		if ctx.Err() != nil || concernsAll(err) {
			return err
		}
		if half := len(ids) / 2; half > 0 {
			return errors.Join(f.visit(ctx, ids[:half], step, total), f.visit(ctx, ids[half:], step, total))
		}
		return fmt.Errorf("partner %s: %w", ids[0], err)
	}
	for _, id := range ids {
		delete(f.pending, id)
	}
	f.Add(o.Unfinished...)
	total.Advanced = total.Advanced || o.Advanced
	total.More = total.More || o.More
	total.Waiting = total.Waiting || o.Waiting
	return nil
}

// concernsAll reports whether a step has failed for a reason that no partner's data can cause: there is no connection, or
// the statement is invalid or not permitted (SQLSTATE class 42).
func concernsAll(err error) bool {
	if _, unreachable := errors.AsType[*pgconn.ConnectError](err); unreachable {
		return true
	}
	refusal, refused := errors.AsType[*pgconn.PgError](err)
	return refused && strings.HasPrefix(refusal.Code, "42")
}
