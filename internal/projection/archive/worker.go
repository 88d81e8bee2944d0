package archive

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/platform/lease"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/health"
	"github.com/edigw/edigw/partners"
)

// Worker archives new originals in the background, moves packs to a new location and maintains their object locks.
// Of several processes, the one that holds a lease does the work. The lease only saves effort: two processes can write
// the same originals without harm.
type Worker struct {
	Archive  *Archive
	Partners *partners.Store
	Name     string        // identifies this process
	Delay    time.Duration // how long an original may wait for its pack to fill

	monitor health.Monitor

	// The state of a round, in which every partner is brought up to date.
	rules    *partners.Retentions
	pending  []string
	failure  error
	moveFrom entry

	upToDateAt time.Time // when the last search found no partner with new payloads

	protected   settingsVersion // what the object locks reflect
	protectedAt time.Time
}

type settingsVersion struct {
	counter int64
	holds   dedup.HoldsMark
}

// service is the archive's name in package health.
const service = "archive"

func backoff(n int) time.Duration { return lease.Backoff(n, time.Second, time.Minute) }

// Interval returns how often Pass should run.
func (w *Worker) Interval() time.Duration { return min(max(w.Delay/10, time.Second), time.Minute) }

// Pass implements projection.Projection. It writes a few packs at most. Between the attempts that follow a failure, it
// returns projection.ErrWaiting.
func (w *Worker) Pass(ctx context.Context) (more bool, err error) {
	a := w.Archive
	if a.Location == "" {
		return false, nil
	}
	if err := a.checkLocation(ctx); err != nil {
		return false, err
	}
	tag, err := a.Pool.Exec(ctx, `
		update archive set worker = $1, lease_until = now() + interval '2 minutes'
		where worker = $1 or lease_until is null or lease_until not between now() and now() + interval '3 minutes'`, w.Name)
	if err != nil {
		return false, fmt.Errorf("take the archive's lease: %w", err)
	}
	if tag.RowsAffected() == 0 {
		w.rules = nil
		return false, w.waitIfFailing(ctx)
	}
	permit, err := w.monitor.Admit(ctx, a.Pool, health.Job{Service: service, Revision: a.Location, Backoff: backoff})
	if permit == nil {
		return false, cmp.Or(errors.Join(err, w.releaseLease(ctx)), projection.ErrWaiting)
	}
	defer permit.Release(ctx)
	if w.rules == nil {
		if err := w.beginRound(ctx); err != nil {
			return false, err
		}
	}
	more, err = w.guardedStep(ctx)
	if err != nil && w.failure == nil {
		w.failure = err
	}
	if more && !errors.Is(err, ErrUnavailable) { // one partner's failure does not stop the others
		return true, err
	}
	w.rules = nil
	return false, errors.Join(w.failure, w.endRound(ctx, permit))
}

// waitIfFailing returns projection.ErrWaiting if the latest attempt of any process has failed.
func (w *Worker) waitIfFailing(ctx context.Context) error {
	var failing bool
	if err := w.Archive.Pool.QueryRow(ctx, `select exists (select from archive where failure <> '')`).Scan(&failing); err != nil {
		return fmt.Errorf("read the state of the archive: %w", err)
	}
	if failing {
		return projection.ErrWaiting
	}
	return nil
}

func (w *Worker) beginRound(ctx context.Context) error {
	rules, err := w.Partners.Retentions(ctx)
	if err != nil {
		return err
	}
	w.pending = nil
	if w.Archive.external() {
		if w.pending, err = w.withNewOriginals(ctx, rules); err != nil {
			return err
		}
	}
	w.rules = rules
	w.failure = nil
	w.moveFrom = entry{}
	return nil
}

func (w *Worker) policy(partner string) Policy {
	return PolicyOf(w.rules, partner, w.Archive.external())
}

// partnersPerPass limits the partners that are examined without renewing the lease.
const partnersPerPass = 100

func (w *Worker) step(ctx context.Context, write projection.Work) (more bool, err error) {
	for range min(len(w.pending), partnersPerPass) {
		partner := w.pending[0]
		w.pending = w.pending[1:]
		received, err := w.follow(ctx, w.policy(partner), cursorReceived, w.nextReceived, write)
		if err != nil {
			return true, err
		}
		sent, err := w.follow(ctx, w.policy(partner), cursorSent, w.nextSent, write)
		if err != nil {
			return true, err
		}
		if received || sent {
			w.pending = append(w.pending, partner)
			return true, nil
		}
	}
	if len(w.pending) > 0 {
		return true, nil
	}
	if more, err := w.move(ctx); more || err != nil {
		return more, err
	}
	return w.protect(ctx)
}

// endRound publishes the result. The column archive.failure is shared with the previous release.
func (w *Worker) endRound(ctx context.Context, permit *health.Permit) (err error) {
	if w.failure == nil {
		_, err = w.Archive.Pool.Exec(ctx, `update archive set current_at = now(), failure = ''`)
		err = errors.Join(err, permit.Succeed(ctx, ""))
	} else if ctx.Err() == nil {
		text := strings.ToValidUTF8(strings.ReplaceAll(w.failure.Error(), "\x00", ""), "?")
		_, err = w.Archive.Pool.Exec(ctx, `update archive set failure = $1`, text)
		err = errors.Join(err, permit.Fail(ctx, health.Failure{Cause: health.Unavailable, Text: text}), w.releaseLease(ctx))
	}
	if err != nil {
		return fmt.Errorf("record the state of the archive: %w", err)
	}
	return nil
}

// releaseLease lets any process make the attempt that follows a failure, because another may reach the store.
func (w *Worker) releaseLease(ctx context.Context) error {
	if _, err := w.Archive.Pool.Exec(ctx, `update archive set lease_until = null where worker = $1`, w.Name); err != nil {
		return fmt.Errorf("release the archive's lease: %w", err)
	}
	return nil
}

// commitMargin is the time within which nearly every transaction ends. Guard.Sweep finds the exceptions.
const commitMargin = time.Minute

// nextFunc returns the next originals in a range that are due, if any, and the position of the last.
type nextFunc func(ctx context.Context, p Policy, after outbound.Finished, before time.Time,
) (docs []projection.Document, last outbound.Finished, err error)

// follow archives the next originals after a cursor, which stays commitMargin behind so that it passes no open
// transaction. With a shorter Delay, a second cursor runs ahead, and the first finds what that one has passed.
func (w *Worker) follow(ctx context.Context, p Policy, cursor string, next nextFunc, write projection.Work) (advanced bool, err error) {
	var after outbound.Finished
	advance := func(name string, margin time.Duration) (bool, error) {
		at, err := w.Archive.cursor(ctx, p.Partner, name)
		if err != nil {
			return false, err
		}
		if cmp.Or(at.At.Compare(after.At), bytes.Compare(at.ID[:], after.ID[:])) > 0 {
			after = at
		}
		docs, last, err := next(ctx, p, after, p.Now.Add(-margin))
		if err != nil || len(docs) == 0 {
			return false, err
		}
		if err := write(ctx, docs); err != nil {
			return false, err
		}
		return true, w.Archive.setCursor(ctx, p.Partner, name, last)
	}
	if advanced, err = advance(cursor, commitMargin); advanced || err != nil || w.Delay >= commitMargin {
		return advanced, err
	}
	return advance(cursor+"-early", w.Delay)
}

// isDue reports whether n waiting originals should be written now.
func (w *Worker) isDue(p Policy, n int, oldest time.Time) bool {
	return n == PackSize || !oldest.After(p.Now.Add(-w.Delay))
}

func (w *Worker) nextReceived(ctx context.Context, p Policy, after outbound.Finished, before time.Time,
) (docs []projection.Document, last outbound.Finished, err error) {
	ids, err := w.Archive.journal().PayloadsBetween(ctx, p.Partner, after.ID, firstID(before), PackSize)
	if err != nil || len(ids) == 0 || !w.isDue(p, len(ids), idTime(ids[0])) {
		return nil, last, err
	}
	for _, id := range ids {
		docs = append(docs, projection.Document{Subject: projection.Original, Partner: p.Partner, ID: id})
	}
	return docs, outbound.Finished{ID: ids[len(ids)-1]}, nil
}

func (w *Worker) nextSent(ctx context.Context, p Policy, after outbound.Finished, before time.Time,
) (docs []projection.Document, last outbound.Finished, err error) {
	list, err := outbound.FinishedBetween(ctx, w.Archive.Pool, p.Partner, after, before, PackSize)
	if err != nil || len(list) == 0 || !w.isDue(p, len(list), list[0].At) {
		return nil, last, err
	}
	for _, m := range list {
		docs = append(docs, projection.Document{Subject: projection.Sent, Partner: p.Partner, ID: m.ID})
	}
	return docs, list[len(list)-1], nil
}
