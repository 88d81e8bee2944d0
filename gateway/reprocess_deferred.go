package gateway

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/platform/lease"
	"github.com/edigw/edigw/internal/postgres/pgtx"
)

// Deferred returns the queue of messages that have been acknowledged but not yet processed, for use with
// lease.Workers.
func (g *Gateway) Deferred() lease.Source {
	jobs := dedup.Jobs{Pool: g.Pool}
	take := func(ctx context.Context, partner string, term time.Duration) (lease.Piece, error) {
		j, err := jobs.Take(ctx, partner, g.NewID(), term)
		if j == nil || err != nil {
			return nil, err
		}
		x := &deferredJob{reprocessing: reprocessing{g: g, ref: j.Ref}, job: j, jobs: jobs}
		x.faultPoint("taken")
		return x, nil
	}
	return lease.Source{Name: "deferred messages", Due: jobs.Due, Take: take}
}

// wakeDeferredWorkers signals the workers of this process if a committed delivery left them a job.
func (g *Gateway) wakeDeferredWorkers(in *deliveryState) {
	if g.Wake != nil && slices.ContainsFunc(in.parts, func(p *part) bool { return in.keys[p.key] != nil && pending(in.keys[p.key]) }) {
		g.Wake()
	}
}

// deferredJob processes the pending messages of one interchange as Receive would have. Its transaction checks the
// lease, so a worker that lost its job writes nothing.
type deferredJob struct {
	reprocessing
	job  *dedup.Job
	jobs dedup.Jobs

	transientStreak int // consecutive transient errors including this attempt, if that made the attempt count
}

// String identifies the payload in logs.
func (x *deferredJob) String() string {
	return fmt.Sprintf("%s/%s %x", x.job.Partner, x.job.ID, x.job.SHA256[:6])
}

// Renew extends the lease.
func (x *deferredJob) Renew(ctx context.Context, term time.Duration) (bool, error) {
	return x.jobs.Renew(ctx, x.job, term)
}

// Return gives up the lease.
func (x *deferredJob) Return(ctx context.Context) error { return x.jobs.Return(ctx, x.job) }

const (
	// Exponential backoff after a failed attempt, and after a transient error, which does not count as an attempt.
	firstRetry, lastRetry                   = 5 * time.Second, time.Hour
	firstTransientRetry, lastTransientRetry = 2 * time.Second, 5 * time.Minute

	// maxTransientErrors in a row, which take over an hour, suggest that the job itself is the cause.
	maxTransientErrors = 20
	// After maxLostLeases, a job fails without being run, because its content may be crashing the process.
	maxLostLeases = 20

	stateDiskFull = "53100"
)

var (
	errNotConfigured  = errors.New("the partner is not configured")
	errNothingPending = errors.New("the job has no pending messages")
)

// Do runs the job. A failure counts as one attempt for each pending message. When the last attempt fails, the messages
// become dead letters. A transient error reschedules the job without counting an attempt, unless the error persists
// even though other database operations succeed.
func (x *deferredJob) Do(ctx context.Context) error {
	ctx, span := x.trace(ctx)
	defer span.End()
	err := x.runRecovering(ctx)
	failSpan(span, err)
	switch {
	case err == nil || errors.Is(err, lease.ErrLost):
		return err
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case x.countsAsAttempt(ctx, err):
		x.g.Log.ErrorContext(ctx, "failed to process a deferred message", "partner", x.job.Partner, "message_id", x.job.ID, "err", err)
		failed := x.recordFailure(ctx, err)
		if err = errors.Join(err, failed); failed == nil || errors.Is(failed, lease.ErrLost) {
			return err
		}
	}
	x.g.Log.WarnContext(ctx, "rescheduling a deferred message after a transient error",
		"partner", x.job.Partner, "message_id", x.job.ID, "in_a_row", x.job.Passing+1, "err", err)
	return errors.Join(err, x.jobs.PutOff(ctx, x.job, lease.Backoff(x.job.Passing+1, firstTransientRetry, lastTransientRetry), firstLine(err)))
}

// countsAsAttempt reports whether the job itself is the likely cause of err.
func (x *deferredJob) countsAsAttempt(ctx context.Context, err error) bool {
	external := []error{ErrBusy, errTooManyRestarts, pgtx.ErrUnknownCommit, errNotConfigured, ErrSpoolFull}
	switch {
	case errors.Is(err, errReprocessTimeout):
		return true
	case slices.ContainsFunc(external, func(e error) bool { return errors.Is(err, e) }) || pgtx.HasState(err, stateDiskFull):
		return false
	case !pgtx.IsInfrastructure(err):
		return true
	case x.job.Passing+1 >= maxTransientErrors && x.g.awaitDurability(ctx, nil) == nil: // other transactions do commit
		x.transientStreak = x.job.Passing + 1
	}
	return x.transientStreak > 0
}

func (x *deferredJob) runRecovering(ctx context.Context) (err error) {
	defer func() {
		if e := recover(); e != nil {
			err = fmt.Errorf("panic: %v\n%s", e, debug.Stack())
		}
	}()
	if x.owner = x.g.Partner(x.job.Partner); x.owner == nil {
		return fmt.Errorf("%w: partner %s", errNotConfigured, x.job.Partner)
	}
	if x.job.Lost >= maxLostLeases {
		return fmt.Errorf("the job was interrupted %d times because its process exited", x.job.Lost)
	}
	if err := x.run(ctx, x); !errors.Is(err, errNothingPending) {
		return err
	}
	if dropped, err := x.jobs.Drop(ctx, x.job); dropped || err != nil {
		return err
	}
	return lease.ErrLost // another worker finished it
}

func (x *deferredJob) selectVariant(k *dedup.Key) (*dedup.Variant, error) {
	if k != nil {
		if v := k.Find(x.job.SHA256); v != nil && v.State == dedup.Received {
			return v, nil
		}
	}
	return nil, errNothingPending
}

func (x *deferredJob) prepare(ctx context.Context) error {
	if x.in != nil {
		return nil
	}
	if err := x.load(ctx, true); err != nil {
		return err
	}
	x.in.Transport, x.in.parts[0].arrival.Worker = "worker", true
	x.faultPoint("prepared")
	return nil
}

// lock locks the key and then the job, in the same order as Discard, and checks the lease.
func (x *deferredJob) lock(ctx context.Context, tx *pgtx.Tx) error {
	if tx.Hook != nil {
		tx.Hook = x.faultPoint
	}
	if err := x.reprocessing.lock(ctx, tx); err != nil {
		return err
	}
	leased := false
	dedup.QueueJobLock(tx.Batch, x.ref, x.job.SHA256, func(j *dedup.Job) { leased = j.Lease == x.job.Lease })
	if err := tx.Flush(ctx); err != nil || leased {
		return wrap("lock the job", err)
	}
	return lease.ErrLost
}

func (x *deferredJob) faultPoint(name string) { x.g.faultPoint("job " + name) }

// faultPoint marks a fault injection point outside a transaction.
func (g *Gateway) faultPoint(point string) {
	if g.Hook != nil {
		g.Hook(point)
	}
}

// firstLine returns the message of err without any stack trace.
func firstLine(err error) string {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return line
}
