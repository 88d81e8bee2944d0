package outbox

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// SQL conditions on the unfinished ordered tasks of target $1 and partner $2. Each matches one index.
const (
	inQueue = `target = $1 and partner_id = $2 and position is not null and state + 0 in (1, 2)`
	inLanes = `target || '/' || partner_id = $1::text || '/' || $2::text and position is not null and state + 0 in (1, 2)`
	// isActive selects the few tasks that are running, have failed or are collecting.
	isActive = `partner_id || '/' || target = $2::text || '/' || $1::text and position is not null and state - 0 in (1, 2)
		and (attempts > 0 or lease_id is not null or collecting)`

	endOfQueue = `1 + coalesce((select position from effect where ` + inQueue + ` order by position desc limit 1), 0)`
)

// Lane determines which tasks of an ordered queue may overtake each other.
type Lane int16

// The lanes. The values are stored.
const (
	LaneStrict Lane = iota // waits for every earlier task, and every later task waits for it
	LaneUrgent             // starts before the tasks of LaneBulk
	LaneBulk
)

// Placement is the relation of a task to the others in its queue. The zero value keeps strict order.
type Placement struct {
	Lane Lane
	// A task waits until every earlier task that provides one of the keys that it needs has ended.
	Provides, Needs []int64
	// Collect, if positive, delays the task. Until it is due, ExtendTask can add to it.
	Collect time.Duration
}

// QueuePlacedTask queues the statements that write e and put a TaskDocument for it at the end of the partner's queue
// at an ordered target. Collecting tasks that it has to wait for become due, unless it is collecting too. The caller
// must hold a lock that keeps others from adding to that queue until it commits.
func QueuePlacedTask(b *pgx.Batch, e Event, target string, p Placement) error {
	if err := QueueEvents(b, []Event{e}); err != nil {
		return err
	}
	if p.Collect <= 0 || p.Lane == LaneStrict {
		b.Queue(`
			update effect set `+stopCollecting+`
			where `+isActive+` and `+isCollecting+` and ($3 or lane = 0 or provides && $4)`,
			target, e.Partner, p.Lane == LaneStrict, p.Needs)
	}
	b.Queue(`
		insert into effect (target, partner_id, event_id, event_month, kind, position, lane, provides, needs, collecting, due_at)
		values ($1, $2, $3, $4, $5, `+endOfQueue+`, $6, $7, $8, $9, now() + $10)`,
		target, e.Partner, e.ID, e.Month, int16(TaskDocument), int16(p.Lane), p.Provides, p.Needs, p.Collect > 0, p.Collect)
	return nil
}

const (
	isCollecting   = `collecting and state = 1 and started_at is null`
	stopCollecting = `collecting = false, due_at = least(due_at, now())`
)

// ExtendTask gives a collecting task the keys of p and moves it to the end of its queue, behind everything that it may
// now need. It reports false if the task is no longer collecting, is in another lane, or has a later task waiting for
// it. Otherwise no attempt starts before tx ends. The caller must hold the lock that QueuePlacedTask requires.
func ExtendTask(ctx context.Context, tx execer, r EffectRef, p Placement) (bool, error) {
	tag, err := tx.Exec(ctx, `
		update effect e set position = `+endOfQueue+`, provides = $5, needs = $6
		where target = $1 and partner_id = $2 and event_id = $3 and lane = $4 and `+isCollecting+` and due_at > clock_timestamp()
			and not exists (
				select from effect
				where `+inQueue+` and position > e.position and (lane = 0 or e.lane = 0 or needs && e.provides) offset 0)`,
		r.Target, r.Partner, r.Event, int16(p.Lane), p.Provides, p.Needs)
	if err != nil {
		return false, fmt.Errorf("extend outbound task %s: %w", r.Event, err)
	}
	return tag.RowsAffected() > 0, nil
}

// QueueStopCollecting queues the statement that makes a collecting task due.
func QueueStopCollecting(b *pgx.Batch, r EffectRef) {
	b.Queue(`update effect set `+stopCollecting+` where target = $1 and partner_id = $2 and event_id = $3 and `+isCollecting,
		r.Target, r.Partner, r.Event)
}

// LockTask locks a task until tx ends. It returns the task's state, and whether a worker has leased it. A task that
// has been purged is Done.
func LockTask(ctx context.Context, tx rowQuerier, r EffectRef) (s State, leased bool, err error) {
	err = tx.QueryRow(ctx, `
		with task as (select state, lease_id from effect where partner_id = $1 and event_id = $2 and target = $3 for update)
		select coalesce(max(state), 3::int2), count(lease_id) > 0 from task`, r.Partner, r.Event, r.Target).Scan(&s, &leased)
	if err != nil {
		return 0, false, fmt.Errorf("lock outbound task %s: %w", r.Event, err)
	}
	return s, leased, nil
}

// QueueFinish queues the statement that ends a task without another attempt, unless a worker has leased it.
func QueueFinish(b *pgx.Batch, r EffectRef) {
	b.Queue(`
		update effect set state = 3, ended_at = now()
		where partner_id = $1 and event_id = $2 and target = $3 and state <> 3 and lease_id is null`, r.Partner, r.Event, r.Target)
}

// QueueRetryNow queues the statements that end the retry delays of a partner's queue at an ordered target. A paused
// queue sends one task, and resumes if that succeeds.
func QueueRetryNow(b *pgx.Batch, partner, target string) {
	b.Queue(endRetryDelays, target, partner, true)
	b.Queue(`update effect_pause set due_at = now() where target = $1 and partner_id = $2`, target, partner)
}

// endRetryDelays makes the failed tasks due, including those that are set aside if $3 is true.
const endRetryDelays = `
	update effect set due_at = now() where target = $1 and partner_id = $2 and event_id = any(array(
		select event_id from effect where ` + isActive + ` and attempts > 0 and lease_id is null and due_at > now() and ($3 or not set_aside)
		for update skip locked))`

// placeCollecting is the place of a task that was collecting when the backup was taken. Its message may have left with
// more content than the database has, so a repeat would not be a copy.
const placeCollecting = "collecting"

// DoubtDocumentsTx marks every waiting TaskDocument as Started, because it may have been sent before a restore.
func DoubtDocumentsTx(ctx context.Context, tx pgx.Tx) error {
	// A gateway checks for a restore before it migrates the schema, so the column collecting may not exist.
	if _, err := tx.Exec(ctx, `
		update effect e set state = 2, due_at = least(due_at, now()),
			place = case when to_jsonb(e) @> '{"collecting": true}' then $2 else place end
		where state = 1 and kind = $1`, int16(TaskDocument), placeCollecting); err != nil {
		return fmt.Errorf("mark outbound documents as possibly sent: %w", err)
	}
	return nil
}
