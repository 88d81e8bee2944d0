package outbox

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/platform/breaker"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// The thresholds that tell a broken connection from a bad task.
const (
	suspectAfter = 3 // failures after which other tasks are tried
	widenEvery   = 8 // failures after which one more task is tried, in case all the failing ones are bad
)

// pauseRow is a queue's row in effect_pause.
type pauseRow struct {
	failures  int // see breaker.Count
	abandoned int
	waiting   bool // the delay after the last failure has not passed
}

// recordHealth updates the breaker of an ordered queue in the transaction that moves the task to state s, so that no
// other task starts between a failure and its delay.
func (t *leasedTask) recordHealth(ctx context.Context, tx pgx.Tx, s State) error {
	q, target, partner := t.queue, t.task.Target, t.task.Partner
	var b pgx.Batch
	switch {
	case q == nil:
		return nil
	case t.health == healthy && q.failures > 0:
		b.Queue(endRetryDelays, target, partner, false)
		b.Queue(`delete from effect_pause where target = $1 and partner_id = $2`, target, partner)
	case t.health == failing:
		count, delay := breaker.Count{Failures: q.failures, Abandoned: q.abandoned}.After(breaker.Failure{
			Proven: q.retrying() >= breaker.Witnesses, Abandoned: s == GivenUp || s == Unknown, RetryAfter: t.retryAfter,
		}, t.relay.Target.backoff)
		b.Queue(`
			insert into effect_pause as p (target, partner_id, failures, abandoned, due_at, failure, revision)
			values ($1, $2, $3, $4, now() + $5, left($6, 1000), $7)
			on conflict (partner_id, target) do update set failures = greatest(p.failures, $3), abandoned = greatest(p.abandoned, $4),
				due_at = greatest(p.due_at, excluded.due_at), failure = excluded.failure, revision = $7`,
			target, partner, count.Failures, count.Abandoned, delay, firstLine(t.cause), q.Revision)
	default:
		return nil
	}
	if err := tx.SendBatch(ctx, &b).Close(); err != nil {
		return fmt.Errorf("save the health status of target %s for partner %s: %w", target, partner, err)
	}
	return nil
}

// Queues reads and resumes the queues of one ordered target.
type Queues struct {
	Pool   *pgxpool.Pool
	Target string
}

// QueueStatus describes a partner's queue.
type QueueStatus struct {
	Partner  string    `json:"partner"`
	Waiting  int       `json:"waiting"` // unfinished tasks, including those in flight or set aside
	InFlight int       `json:"in_flight"`
	SetAside int       `json:"set_aside"`
	Oldest   time.Time `json:"oldest_at"`

	Paused       bool       `json:"paused"`
	Failures     int        `json:"failures"` // consecutive
	Failure      string     `json:"failure,omitempty"`
	FailingSince *time.Time `json:"failing_since,omitempty"`
	NextAttempt  *time.Time `json:"next_attempt_at,omitempty"` // the earliest time; set only while Failures is positive
}

// List returns the queues that have unfinished tasks, ordered by partner. If failing is set, it returns only those whose
// last attempt failed, and reads no others.
func (s Queues) List(ctx context.Context, failing bool) ([]QueueStatus, error) {
	which := ``
	if failing {
		which = `and partner_id = any(array(select partner_id from effect_pause where target = $1))`
	}
	list, err := pgrows.All(ctx, s.Pool, pgx.RowToStructByPos[QueueStatus], `
		select q.partner_id, q.waiting, q.in_flight, q.set_aside, q.oldest, coalesce(p.failures >= $2 or p.abandoned >= $3, false),
			coalesce(p.failures, 0), coalesce(p.failure, ''), p.since, case when p.failures > 0 then greatest(p.due_at, q.retry) end
		from (
			select partner_id, count(*) as waiting, count(lease_id) as in_flight, count(*) filter (where set_aside) as set_aside,
				min(created_at) as oldest, min(due_at) as retry
			from effect where target = $1 and position is not null and state + 0 in (1, 2) `+which+` group by partner_id) as q
			left join effect_pause p on p.target = $1 and p.partner_id = q.partner_id
		order by q.partner_id`, s.Target, breaker.PauseAfter, breaker.PauseAfterAbandoned)
	if err != nil {
		return nil, fmt.Errorf("list the queues of target %s: %w", s.Target, err)
	}
	for i := range list {
		for _, t := range []*time.Time{&list[i].Oldest, list[i].FailingSince, list[i].NextAttempt} {
			if t != nil {
				*t = t.UTC()
			}
		}
	}
	return list, nil
}

// RetryChanged ends the retry delays of the failing queues whose settings have changed since their last failure. It
// reports whether there was one.
func (s Queues) RetryChanged(ctx context.Context, settings func(partner string) QueueSettings) (bool, error) {
	type failed struct {
		Partner  string
		Revision int32
	}
	list, err := pgrows.All(ctx, s.Pool, pgx.RowToStructByPos[failed], `select partner_id, revision from effect_pause where target = $1`, s.Target)
	if err != nil {
		return false, fmt.Errorf("look up the failing queues of target %s: %w", s.Target, err)
	}
	changed := false
	for _, f := range list {
		if now := settings(f.Partner).Revision; now > f.Revision {
			var b pgx.Batch
			QueueRetryNow(&b, f.Partner, s.Target)
			b.Queue(`update effect_pause set revision = $3 where target = $1 and partner_id = $2`, s.Target, f.Partner, now)
			if err := s.Pool.SendBatch(ctx, &b).Close(); err != nil {
				return changed, fmt.Errorf("retry the queue of partner %s: %w", f.Partner, err)
			}
			changed = true
		}
	}
	return changed, nil
}
