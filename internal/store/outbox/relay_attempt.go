package outbox

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/platform/lease"
)

// leasedTask is one attempt at a task. It implements lease.Piece.
type leasedTask struct {
	relay     *Relay
	task      *Effect
	previous  State // the state before the lease: Pending, or Started if an earlier attempt may have arrived
	step      *Step // nil until the event has been read
	takenOver bool  // the lease of an earlier attempt expired
	cause     error // why this attempt failed
	term      time.Duration

	partnerFailures int           // consecutive failures of the partner's target before this attempt
	health          health        // what this attempt showed about the partner's target
	retryAfter      time.Duration // the delay that the target asked for

	queue    *queueState // before this attempt; nil unless the target is ordered
	setAside bool
}

// String identifies the task in logs.
func (t *leasedTask) String() string {
	return fmt.Sprintf("%s/%s at %s", t.task.Partner, t.task.Event, t.task.Target)
}

// Do determines the result of any earlier attempt, then sends the task if necessary. Every statement that changes the
// task's state also checks the lease.
func (t *leasedTask) Do(ctx context.Context) (err error) {
	defer func() {
		t.relay.active.release(t.task.Partner)
		if t.queue != nil { // see recordHealth
			return
		}
		if err := t.updateBackoff(context.WithoutCancel(ctx)); err != nil {
			t.relay.Log.Warn("failed to update the retry delay for the target", "effect", t, "err", err)
		}
	}()
	defer func() {
		if e := recover(); e != nil {
			err = t.retryInDoubt(ctx, fmt.Errorf("panic: %v\n%s", e, debug.Stack()))
		}
	}()

	if err := t.markIfSuperseded(ctx); err != nil {
		return err
	}
	if withdrawn, err := t.withdrawIfSuperseded(ctx); withdrawn || err != nil {
		return err
	}
	t.step, err = loadStep(ctx, t.relay.Pool, t.task)
	switch {
	case errors.Is(err, ErrNoEvent) && t.previous == Pending:
		return t.finish(ctx, GivenUp, err)
	case errors.Is(err, ErrNoEvent):
		return t.finish(ctx, Unknown, err)
	case err != nil:
		return err // the task is due again when the lease expires
	}
	t.step.Doubtful, t.step.Interrupted, t.step.still = t.previous == Started, t.takenOver, t.checkLease
	if omitted, err := t.omitIfDelivered(ctx); omitted || err != nil {
		return err
	}
	if t.step.Doubtful {
		if resend, err := t.reconcile(ctx, t.step); !resend || err != nil {
			return err
		}
	}

	err = t.relay.Target.Send(ctx, t.step)
	t.relay.hook("effect sent")
	if errors.Is(err, lease.ErrLost) {
		return err
	}
	t.logAttempt(ctx, t.step, err)
	t.noteRetryAfter(err)
	later, async := errors.AsType[*Later](err)
	switch {
	case err == nil:
		t.health = healthy
		return t.finish(ctx, Done, nil)
	case async:
		return t.awaitResult(ctx, later)
	case errors.Is(err, ErrInconclusive) && t.task.Kind.IsReply():
		return t.finishUnconfirmed(ctx, err)
	case errors.Is(err, ErrInconclusive):
		if t.queue != nil {
			t.health = failing
		}
		return t.finish(ctx, Unknown, err)
	case errors.Is(err, ErrFinal):
		t.health = failing // the partner may reject its other tasks too, so try them one at a time
		return t.finish(ctx, GivenUp, err)
	case errors.Is(err, ErrUnexplained):
		return t.retryUnexplained(ctx, err)
	case errors.Is(err, ErrNotDone):
		return t.retry(ctx, Pending, GivenUp, err)
	}
	return t.retryInDoubt(ctx, err)
}

// reconcile asks the target for the result of an earlier attempt, and reports whether to send the task again. If not,
// it has recorded the task's new state.
func (t *leasedTask) reconcile(ctx context.Context, s *Step) (resend bool, err error) {
	if t.relay.Target.Ask == nil {
		return false, t.finish(ctx, Unknown, errors.New("the delivery was started, but the target cannot be queried for the result"))
	}
	if t.task.Place == placeTaken {
		return false, t.finishUnconfirmed(ctx, fmt.Errorf("no valid receipt arrived in time: %s", t.task.Failure))
	}
	if t.task.Place == placeCollecting {
		return false, t.finish(ctx, Unknown, errors.New("the interchange was still collecting documents when the backup "+
			"was taken, so it may have been sent with more of them; ask the partner whether it arrived"))
	}
	if t.task.Place != t.relay.Target.Place {
		return false, t.finish(ctx, Unknown, fmt.Errorf("the delivery was started with a different %s from the one that this process "+
			"uses, so the result is unknown", t.task.Target))
	}
	outcome, err := t.relay.Target.Ask(ctx, s)
	t.noteRetryAfter(err)
	switch {
	case errors.Is(err, lease.ErrLost):
		return false, err
	case err != nil:
		return false, t.retry(ctx, Started, Unknown, fmt.Errorf("query the result: %w", err))
	case outcome == WasDone:
		t.logAttempt(ctx, s, nil)
		return false, t.finish(ctx, Done, nil)
	case outcome == NotDone:
		return true, nil
	}
	if t.queue != nil && t.partnerFailures > 0 && t.task.Attempts == 1 {
		t.health = failing // one failure has ended the task, and would end the next one too
	}
	return false, t.finish(ctx, Unknown, errors.New("the delivery was started, but the target cannot confirm the result"))
}

// awaitResult leaves the task Started until Awaited.Settle records its result or later.In has passed.
func (t *leasedTask) awaitResult(ctx context.Context, later *Later) error {
	t.health = healthy
	n, state := t.task.Attempts+1, Started
	if n >= t.relay.Target.maxAttempts() {
		state = Unknown
	}
	return t.release(ctx, state, `attempts = $6, due_at = now() + $7, failure = left($8, 1000),
		place = case when $9 then '`+placeTaken+`' else place end`, n, later.In, firstLine(later), t.task.Kind.IsReply())
}

// placeTaken marks an acknowledgement that the partner's server has taken without a valid receipt. It is sent again only if
// the partner rejects it or an operator asks for that.
const placeTaken = "taken"

// finishUnconfirmed ends such an acknowledgement as Unknown. The server is reachable, so the later ones do not wait.
func (t *leasedTask) finishUnconfirmed(ctx context.Context, cause error) error {
	t.health, t.cause = healthy, cause
	t.relay.Log.Warn("the partner took an acknowledgement without confirming it", "effect", t, "err", cause)
	return t.release(ctx, Unknown, `attempts = greatest(attempts, 1), failure = left($6, 1000), place = $7`, firstLine(cause), placeTaken)
}

// retryInDoubt handles an attempt that may have arrived. The task stays Started, so the next attempt first asks the
// target for the result. It ends as Unknown if the target cannot be asked or no attempt is left.
func (t *leasedTask) retryInDoubt(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	t.health = failing
	if t.relay.Target.Ask == nil {
		return t.finish(ctx, Unknown, err)
	}
	return t.retry(ctx, Started, Unknown, err)
}

// Some partners reject without a reason when the content is invalid, others when their own database is down. A
// rejection that persists for this many attempts, about an hour, is treated as permanent.
const (
	maxUnexplained   = 12
	unexplainedDelay = 5 * time.Minute // before the retry of a task that was rejected asynchronously
)

// retryUnexplained retries after a rejection without a reason, up to maxUnexplained times. Some partners reject
// duplicates that way, so the task ends as Unknown if an earlier attempt may have arrived.
func (t *leasedTask) retryUnexplained(ctx context.Context, cause error) error {
	next, last := Pending, GivenUp
	if t.step.Doubtful {
		next, last = Started, Unknown
	}
	n, err := countRejection(ctx, t.relay.Pool, t.step, t.step.Attempts == 0)
	if err != nil {
		return err // the task is due again when the lease expires
	}
	if n >= maxUnexplained {
		t.health = failing
		return t.finish(ctx, last, cause)
	}
	return t.retry(ctx, next, last, cause)
}

// retry counts a failed attempt and schedules another after a backoff, in state next. If no attempt is left, the task
// ends in state last.
func (t *leasedTask) retry(ctx context.Context, next, last State, cause error) error {
	t.health, t.cause = failing, cause
	n, limit := t.task.Attempts+1, t.relay.Target.maxAttempts()
	if n >= limit {
		next = last
	}
	if t.queue != nil && t.partnerFailures == 0 && t.task.Attempts >= suspectAfter {
		t.setAside, t.health = true, notContacted // other tasks have succeeded since its last attempt
	}
	t.relay.Log.Warn("delivery attempt failed", "effect", t, "attempts", n, "left", max(0, limit-n), "err", cause)
	return t.release(ctx, next, `attempts = $6, due_at = now() + $7, failure = left($8, 1000),
		place = case when $5::int2 = 2 then place else '' end, set_aside = $9`,
		n, max(t.relay.Target.backoff(n), t.retryAfter), firstLine(cause), t.setAside)
}

// finish ends the task as Done, GivenUp or Unknown.
func (t *leasedTask) finish(ctx context.Context, s State, cause error) error {
	failure := t.task.Failure
	if cause != nil {
		failure, t.cause = firstLine(cause), cause
		t.relay.Log.Error("outbound task requires operator action", "effect", t, "state", s, "err", cause)
	}
	return t.release(ctx, s, `failure = left($6, 1000), ended_at = case when $5::int2 = 3 then now() end`, failure)
}

// release ends the lease and moves the task to state s, which is $5 in the further assignments in set. An undelivered
// acknowledgement that was superseded during the attempt is then withdrawn.
func (t *leasedTask) release(ctx context.Context, s State, set string, args ...any) error {
	if err := t.saveResult(ctx, s, set, args); err != nil || s == Done {
		return err
	}
	_, err := t.withdrawIfSuperseded(ctx)
	return err
}

// saveResult stores the result of release. If s requires operator action, the Target.Failed event is written in the
// same transaction.
func (t *leasedTask) saveResult(ctx context.Context, s State, set string, args []any) error {
	set, args = `state = $5::int2, lease_id = null, `+set, append([]any{int16(s)}, args...)
	if t.relay.Target.Record != nil && t.step != nil {
		return t.record(ctx, s, set, args)
	}
	var event *Event
	if (s == GivenUp || s == Unknown) && t.step != nil && t.relay.Target.Failed != nil {
		event = t.relay.Target.Failed(t.step)
	}
	if event == nil && t.queue == nil {
		return t.update(ctx, t.relay.Pool, set, args...)
	}
	return pgx.BeginFunc(ctx, t.relay.Pool, func(tx pgx.Tx) error {
		if err := t.update(ctx, tx, set, args...); err != nil {
			return err
		}
		if err := t.recordHealth(ctx, tx, s); err != nil || event == nil {
			return err
		}
		return writeEvent(ctx, tx, *event)
	})
}

// record is saveResult for a target that has a Record function. A successful attempt is recorded even if the lease has
// been lost, because the delivery took place.
func (t *leasedTask) record(ctx context.Context, s State, set string, args []any) error {
	if s == GivenUp || s == Unknown {
		args[0] = int16(Done)
	}
	t.step.SetAside = t.setAside && (s == Pending || s == Started)
	return pgx.BeginFunc(ctx, t.relay.Pool, func(tx pgx.Tx) error {
		if err := t.relay.Target.Record(ctx, tx, t.step, s, t.cause); err != nil {
			return err
		}
		if err := t.update(ctx, tx, set, args...); err != nil && (s != Done || !errors.Is(err, lease.ErrLost)) {
			return err
		}
		return t.recordHealth(ctx, tx, s)
	})
}

// update applies the assignments in set, whose parameters start at $5. It returns lease.ErrLost if the lease has been
// taken over or revoked.
func (t *leasedTask) update(ctx context.Context, db execer, set string, args ...any) error {
	e := t.task
	tag, err := db.Exec(ctx, `
		update effect set `+set+`
		where partner_id = $1 and event_id = $2 and target = $3 and lease_id = $4`,
		append([]any{e.Partner, e.Event, e.Target, e.Lease}, args...)...)
	if err != nil {
		return fmt.Errorf("save the result of %s: %w", t, err)
	}
	if tag.RowsAffected() == 0 {
		return lease.ErrLost
	}
	return nil
}

// checkLease implements Step.Still by renewing the lease.
func (t *leasedTask) checkLease(ctx context.Context) error {
	kept, err := t.Renew(ctx, t.term)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrNotDone, err)
	}
	if !kept {
		return lease.ErrLost
	}
	return nil
}

// Renew extends the lease.
func (t *leasedTask) Renew(ctx context.Context, term time.Duration) (bool, error) {
	err := t.update(ctx, t.relay.Pool, `due_at = greatest(due_at, now() + $5)`, term)
	if errors.Is(err, lease.ErrLost) {
		return false, nil
	}
	if err == nil && t.partnerFailures > 0 && t.queue == nil {
		err = t.relay.extendProbe(ctx, t.task.Partner, term)
	}
	return err == nil, err
}

// Return releases the lease and leaves the task in the Started state.
func (t *leasedTask) Return(ctx context.Context) error {
	err := t.update(ctx, t.relay.Pool, `due_at = now(), lease_id = null`)
	if errors.Is(err, lease.ErrLost) {
		return nil
	}
	return err
}
