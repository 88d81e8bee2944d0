package outbox

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Awaited manages tasks whose target reports the result asynchronously.
type Awaited struct {
	Pool *pgxpool.Pool
}

// Expect records the digests that the target's response must contain. Find returns them in Step.Body, under "checks".
// Call Expect before sending, because the response can arrive before Send returns. It returns ErrNoEvent if the event
// has been purged.
func (s Awaited) Expect(ctx context.Context, step *Step, checks []string) error {
	return saveTaskData(ctx, s.Pool, step.ref(), taskData{Checks: checks})
}

// FindAmong returns a task in any state, or nil if it does not exist or its event has been purged. The task may also
// belong to one of the other partners.
func (s Awaited) FindAmong(ctx context.Context, others []string, r EffectRef) (*Step, error) {
	e, err := pgrows.One(ctx, s.Pool, func(row pgx.CollectableRow) (*Effect, error) { return scanTask(row) }, `
		select `+taskColumns+` from effect e
		where e.partner_id = any($1) and e.event_id = $2 and e.target = $3`, append([]string{r.Partner}, others...), r.Event, r.Target)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("look up %s: %w", r.Event, err)
	}
	step, err := loadStep(ctx, s.Pool, e)
	if errors.Is(err, ErrNoEvent) {
		return nil, nil
	}
	return step, err
}

// Settle records the result that the target reported. If result is nil, the task is marked as done. If it is ErrFinal,
// the task is abandoned, and if it is ErrUnexplained, the task is retried a limited number of times. Any other error is
// recorded, and the task keeps waiting. If the task ends unsuccessfully, Settle writes failureEvent, unless that is
// nil. A Done task is never changed. After ErrInconclusive, an acknowledgement is not sent again when its wait ends.
func (s Awaited) Settle(ctx context.Context, step *Step, result error, failureEvent *Event) error {
	err := pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		switch {
		case result == nil:
			if changed, err := recordResult(ctx, tx, step, Done, nil); changed || err != nil {
				return err
			}
			return recordLateArrival(ctx, tx, step)
		case errors.Is(result, ErrFinal):
			return abandon(ctx, tx, step, GivenUp, result, failureEvent)
		case errors.Is(result, ErrUnexplained):
			return s.settleUnexplained(ctx, tx, step, result, failureEvent)
		}
		_, err := tx.Exec(ctx, `
			update effect set failure = left($4, 1000), place = case when $5 and place = '`+placeTaken+`' then '' else place end
			where partner_id = $1 and event_id = $2 and target = $3 and state not in (3, 4)`,
			step.Partner, step.Event, step.Target, firstLine(result), !errors.Is(result, ErrInconclusive))
		return err
	})
	if err != nil {
		return fmt.Errorf("save the delivery result for event %s: %w", step.Event, err)
	}
	return nil
}

// recordResult ends a task in the given state, and reports whether that changed it. Done is final, and GivenUp can
// change only to Done.
func recordResult(ctx context.Context, tx pgx.Tx, step *Step, end State, cause error) (changed bool, err error) {
	failure := ""
	if cause != nil {
		failure = firstLine(cause)
	}
	tag, err := tx.Exec(ctx, `
		update effect set state = $4::int2, failure = left($5, 1000), lease_id = null, ended_at = case when $4::int2 = 3 then now() else ended_at end
		where partner_id = $1 and event_id = $2 and target = $3 and state <> 3 and ($4::int2 = 3 or state not in (4, $4::int2))`,
		step.Partner, step.Event, step.Target, int16(end), failure)
	return tag.RowsAffected() > 0, err
}

// abandon ends a task as GivenUp or Unknown. It writes failureEvent only if the state changed.
func abandon(ctx context.Context, tx pgx.Tx, step *Step, end State, cause error, failureEvent *Event) error {
	changed, err := recordResult(ctx, tx, step, end, cause)
	if err != nil || !changed || failureEvent == nil {
		return err
	}
	return writeEvent(ctx, tx, *failureEvent)
}

// settleUnexplained schedules a retry after an asynchronous rejection without a reason. It ignores a rejection of a
// task that is not Started, which may be a copy of one that was already counted.
func (s Awaited) settleUnexplained(ctx context.Context, tx pgx.Tx, step *Step, cause error, failureEvent *Event) error {
	var attempts int
	err := tx.QueryRow(ctx, `
		select attempts + case when lease_id is null then 0 else 1 end from effect
		where partner_id = $1 and event_id = $2 and target = $3 and state = 2
		for update`, step.Partner, step.Event, step.Target).Scan(&attempts) // includes an attempt in progress
	if errors.Is(err, pgx.ErrNoRows) {
		return nil
	}
	if err != nil {
		return err
	}
	current, err := loadStep(ctx, tx, &step.Effect) // the count may have changed before the row was locked
	if err != nil {
		return err
	}
	n, err := countRejection(ctx, tx, current, attempts == 1)
	switch {
	case err != nil:
		return err
	case n >= maxUnexplained && attempts > n: // some attempt got no response, and may have been accepted
		return abandon(ctx, tx, step, Unknown, cause, failureEvent)
	case n >= maxUnexplained:
		return abandon(ctx, tx, step, GivenUp, cause, failureEvent)
	}
	_, err = tx.Exec(ctx, `
		update effect set state = 1, attempts = $4, due_at = now() + $5, failure = left($6, 1000), lease_id = null, place = ''
		where partner_id = $1 and event_id = $2 and target = $3`, step.Partner, step.Event, step.Target, attempts, unexplainedDelay, firstLine(cause))
	return err
}
