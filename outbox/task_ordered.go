package outbox

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// inQueue selects the unfinished ordered tasks of target $1 and partner $2. It matches the index effect_queue.
const inQueue = `target = $1 and partner_id = $2 and position is not null and state + 0 in (1, 2)`

// QueueDocumentTask queues the statements that write e and put a TaskDocument for it at the end of the partner's queue
// at an ordered target. The caller must hold a lock that keeps others from adding to that queue until it commits.
func QueueDocumentTask(b *pgx.Batch, e Event, target string) error {
	if err := QueueEvents(b, []Event{e}); err != nil {
		return err
	}
	b.Queue(`
		insert into effect (target, partner_id, event_id, event_month, kind, position)
		values ($1, $2, $3, $4, $5, 1 + coalesce((select position from effect where `+inQueue+` order by position desc limit 1), 0))`,
		target, e.Partner, e.ID, e.Month, int16(TaskDocument))
	return nil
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

// QueueRetryNow queues the statements that end the retry delay of a partner's queue at an ordered target.
func QueueRetryNow(b *pgx.Batch, partner, target string) {
	b.Queue(`update effect set due_at = now() where `+inQueue+` and lease_id is null and due_at > now()`, target, partner)
	b.Queue(`delete from effect_pause where target = $1 and partner_id = $2`, target, partner)
}

// DoubtDocumentsTx marks every waiting TaskDocument as Started, because it may have been sent before a restore.
func DoubtDocumentsTx(ctx context.Context, tx pgx.Tx) error {
	if _, err := tx.Exec(ctx, `update effect set state = 2 where state = 1 and kind = $1`, int16(TaskDocument)); err != nil {
		return fmt.Errorf("mark outbound documents as possibly sent: %w", err)
	}
	return nil
}
