package outbox

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/platform/breaker"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// lookahead is the number of tasks in each lane among which one that is ready is sought. It bounds the cost of a lease
// when many tasks wait for another.
const lookahead = 250

// queuedTask identifies a task at its position. ExtendTask changes the position.
type queuedTask struct {
	Event    uuid.UUID
	Position int64
}

// activeTask is a task that is running or has failed.
type activeTask struct {
	queuedTask
	Running, Due, Failed, SetAside bool
}

// queueState is what decides which task of a partner's queue runs next.
type queueState struct {
	QueueSettings
	pauseRow
	active []activeTask // in order
}

// retrying returns the number of tasks that wait for a retry and are not set aside.
func (q *queueState) retrying() (n int) {
	for _, t := range q.active {
		if t.Failed && !t.Running && !t.SetAside {
			n++
		}
	}
	return n
}

// choose returns the failed task to retry, if any, and whether a task that has not failed goes first if one is ready.
//
// After a failure, one task runs at a time. The failed task keeps its place, so a short outage does not change the
// order. If it keeps failing, a few other tasks are tried to tell whether the task or the connection is at fault, but
// not many, because each attempt can leave a task in doubt.
func (q *queueState) choose() (retry *queuedTask, preferNew bool) {
	var failed, aside *queuedTask
	running := 0
	for i := range q.active {
		switch t := &q.active[i]; {
		case t.Running:
			running++
		case !t.Due || !t.Failed:
		case t.SetAside && aside == nil:
			aside = &t.queuedTask
		case !t.SetAside && failed == nil:
			failed = &t.queuedTask
		}
	}
	switch retrying := q.retrying(); {
	case q.waiting, running >= q.InFlight, q.failures > 0 && running > 0:
		return nil, false
	case retrying == 0:
		return aside, aside == nil || q.failures > 0
	default:
		return failed, q.failures >= suspectAfter && (retrying < breaker.Witnesses || q.failures%widenEvery == 0)
	}
}

// leaseFromQueue is leaseTask for an ordered target. A lock on the queue keeps the processes from exceeding InFlight
// together.
func (r *Relay) leaseFromQueue(ctx context.Context, partner string, term time.Duration) (*leasedTask, error) {
	t := &leasedTask{relay: r, term: term}
	err := pgx.BeginFunc(ctx, r.Pool, func(tx pgx.Tx) (err error) {
		if t.queue, err = r.lockQueue(ctx, tx, partner); err != nil {
			return err
		}
		next, preferNew := t.queue.choose()
		if preferNew {
			ready, err := pgrows.All(ctx, tx, pgx.RowToStructByPos[queuedTask], firstReady, r.Target.Name, partner, lookahead)
			if err != nil {
				return err
			}
			if len(ready) > 0 {
				next = &ready[0]
			}
		}
		if next == nil {
			return nil
		}
		t.task, err = pgrows.One(ctx, tx, func(row pgx.CollectableRow) (*Effect, error) {
			return scanTask(row, &t.previous, &t.takenOver, &t.setAside)
		}, leaseQueued, r.Target.Name, partner, r.NewID(), term, r.Target.Place, next.Event, next.Position)
		return err
	})
	if errors.Is(err, pgx.ErrNoRows) || err == nil && t.task == nil {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("acquire an outbound task for partner %s: %w", partner, err)
	}
	t.partnerFailures = t.queue.failures
	if r.Wake != nil && t.partnerFailures == 0 && t.queue.InFlight > 1 && r.active.hasRoom(partner, r.share(partner)) {
		r.Wake()
	}
	return t, nil
}

// lockQueue locks a partner's queue against other leases, and reads its state. It reads the breaker last, so that it
// sees the failure of every attempt that it no longer finds running.
func (r *Relay) lockQueue(ctx context.Context, tx pgx.Tx, partner string) (*queueState, error) {
	q := &queueState{QueueSettings: r.Target.queue(partner)}
	var b pgx.Batch
	b.Queue(`select pg_advisory_xact_lock(41, hashtext($1::text || '/' || $2::text))`, r.Target.Name, partner)
	b.Queue(activeTasks, r.Target.Name, partner).Query(func(rows pgx.Rows) (err error) {
		q.active, err = pgx.CollectRows(rows, pgx.RowToStructByPos[activeTask])
		return err
	})
	b.Queue(`
		select coalesce(max(failures), 0), coalesce(max(abandoned), 0), coalesce(max(due_at) > clock_timestamp(), false)
		from effect_pause where target = $1 and partner_id = $2`, r.Target.Name, partner,
	).QueryRow(func(row pgx.Row) error { return row.Scan(&q.failures, &q.abandoned, &q.waiting) })
	return q, tx.SendBatch(ctx, &b).Close()
}

// firstReady selects the first task that is due, has not failed and waits for no other. It reads at most $3 tasks of
// each lane, and usually one.
const firstReady = `
	with barrier as materialized (
		select event_id, position, attempts = 0 and due_at <= clock_timestamp() as due from effect
		where ` + inLanes + ` and lane = 0 order by position limit 1)
	(select event_id, position from barrier
		where due and position = (select position from effect where ` + inQueue + ` order by position limit 1))
	union all
	(select ready.* from (values (1::int2), (2::int2)) as lanes (id), lateral (
		select event_id, position from (
			select event_id, position, needs, attempts, due_at from effect
			where ` + inLanes + ` and lane = lanes.id and position < coalesce((select position from barrier), 9223372036854775807)
			order by position limit $3) as e
		where attempts = 0 and due_at <= clock_timestamp() and (needs is null or not exists (
			select from effect p
			where p.provides && e.needs and p.state * 1 in (1, 2) and p.position + 0 < e.position and p.partner_id || '' = $2 offset 0))
		limit 1) as ready)
	limit 1`

// activeTasks selects the rows of activeTask.
const activeTasks = `
	select event_id, position, lease_id is not null and due_at > clock_timestamp(), due_at <= clock_timestamp(), attempts > 0, set_aside
	from effect where ` + isActive + ` order by position + 0`

// leaseQueued leases task $6 if it is still due at position $7. The expressions leave the primary key as the only
// suitable index.
const leaseQueued = `
	with due as materialized (
		select state, lease_id is not null as leased from effect
		where target = $1 and partner_id = $2 and event_id = $6 and position + 0 = $7 and state::int8 < 3
			and due_at + '0' <= clock_timestamp() and ` + deliveryEnabled + `
		for update)
	update effect as e set lease_id = $3, due_at = clock_timestamp() + $4, state = 2, started_at = coalesce(e.started_at, now()),
		collecting = false, place = case when due.state = 2 then e.place else $5 end
	from due
	where e.target = $1 and e.partner_id = $2 and e.event_id = $6
	returning ` + taskColumns + `, due.state, due.leased, e.set_aside`
