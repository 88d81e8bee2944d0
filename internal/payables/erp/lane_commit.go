package erp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/edigw/edigw/internal/platform/lease"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/outbox"
)

// recordTimeout bounds the recording of results, which continues during a shutdown.
const recordTimeout = 10 * time.Second

var (
	// errObsolete ends a job that its hand-over no longer waits for.
	errObsolete = errors.New("the job is obsolete")
	// errPostponed ends a job before it has changed anything in the ERP. The job stays due.
	errPostponed = errors.New("the job is postponed")
)

// update is a job's change to its hand-over. The job waits for the reply, so the lane may use run meanwhile.
type update struct {
	run   *run
	do    func(*change) // runs again if the transaction fails
	token uuid.UUID     // the next value of Progress.Run
	err   error
	reply chan error
}

// commit stores a group of updates in one transaction. If that fails, it stores them one by one, so that one bad
// hand-over does not lose the results of the others.
func (l *lane) commit(ctx context.Context, group []*update) {
	leaseErr := l.renew(ctx)
	l.err = cmp.Or(l.err, leaseErr, ctx.Err())
	ctx = context.WithoutCancel(ctx)
	if err := l.commitTogether(ctx, group, leaseErr); err != nil {
		l.commitEach(ctx, group, leaseErr)
	}
	for _, u := range group {
		u.reply <- u.err
	}
}

// commitEach keeps trying a hand-over that another transaction has locked, because a lost result leaves it in doubt.
func (l *lane) commitEach(ctx context.Context, group []*update, leaseErr error) {
	ctx, cancel := context.WithTimeout(ctx, 2*recordTimeout)
	defer cancel()
	for rest := slices.Clone(group); len(rest) > 0; rest = rest[1:] {
		u := rest[0]
		switch err := l.commitTogether(ctx, []*update{u}, leaseErr); {
		case err == nil:
		case isContention(err):
			rest = append(rest, u)
			l.err = cmp.Or(l.err, err) // no intent may overtake a result
		default:
			u.err = err
			l.err = errors.Join(fmt.Errorf("document %s: %w", u.run.document, err), l.store.postpone(ctx, u.run.document, err))
		}
	}
}

func isContention(err error) bool {
	const lockNotAvailable, deadlockDetected = "55P03", "40P01"
	e, ok := errors.AsType[*pgconn.PgError](err)
	return ok && (e.Code == lockNotAvailable || e.Code == deadlockDetected)
}

func (l *lane) commitTogether(ctx context.Context, group []*update, leaseErr error) (err error) {
	defer projection.Recover(&err)
	ctx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()
	var ids []uuid.UUID
	starting := false
	for _, u := range group {
		ids = append(ids, u.run.document)
		starting = starting || u.run.starting()
	}
	if starting && !l.held {
		if l.held, err = l.store.held(ctx); err != nil {
			return err
		}
	}
	return l.store.updateBatch(ctx, ids, func(b *batch) error {
		for _, u := range group {
			c := b.byID[u.run.document]
			switch {
			case c == nil:
				u.err = errObsolete
			case u.run.starting() && (l.held || l.err != nil):
				u.err = errPostponed
			case !u.run.finished && leaseErr != nil:
				u.err = leaseErr
			default:
				if u.err = l.check(u.run, c); u.err == nil {
					if err := u.apply(ctx, c); err != nil {
						return err
					}
				}
			}
		}
		return b.deleteOrphans(ctx)
	})
}

// check returns an error unless the hand-over is as the job last saw it. Every update replaces Progress.Run, so of two
// attempts that have read the same hand-over, only one can record an intent.
func (l *lane) check(r *run, c *change) error {
	switch {
	case c.Task != r.task:
		return errObsolete
	case c.Run != r.token, (r.claimed || r.routine) && !c.Restore.Equal(r.restore):
		return lease.ErrLost
	case !r.starting():
	case c.destination == nil:
		c.abandonJob()
		return errObsolete
	case c.destination.Revision != r.destination.Revision:
		l.readAt = time.Time{}
		return errPostponed
	}
	return nil
}

func (u *update) apply(ctx context.Context, c *change) error {
	c.Run = u.token
	u.do(c)
	switch {
	case c.Task != uuid.Nil:
	case c.before.State == Queued && c.demand == released:
		return c.review(ctx) // the usual case, which needs no further planning
	default:
		c.dueAt = &c.now
	}
	return nil
}

// abandonJob returns a hand-over whose destination has been removed to the planner.
func (c *change) abandonJob() {
	if c.InFlight {
		c.interrupt(c.now)
	}
	if c.State == Withdrawing {
		c.set(Delivered, "", "")
	} else {
		c.set(Pending, "", "")
	}
	c.dueAt = &c.now
}

// held reports whether outbound delivery is paused, as it is after a restore.
func (s *Store) held(ctx context.Context) (bool, error) {
	hold, err := outbox.Outgoing{Pool: s.Pool}.Standing(ctx)
	return hold.Held, err
}
