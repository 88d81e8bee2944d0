package outbox

import (
	"context"
	"fmt"
	"hash/fnv"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
)

// This file keeps the last acknowledgement that a partner receives for an interchange current. The order is recorded
// under the lock of the interchange key, because neither event IDs nor timestamps follow the order of commits.

// SQL conditions on functional_acknowledgement a.
const (
	recordIsAdvice  = `a.type in ('APERAK', '824')`
	recordIsReceipt = `a.type in ('MDN', '` + ReceiptType + `')`

	recordIsFunctional = `not ` + recordIsReceipt + ` and not ` + recordIsAdvice
)

// SQL conditions on task e.
const (
	waitsForEarlier = `(e.follows is not null and exists (
		select from unnest(e.follows) as f (event_id), lateral (
			select state from effect where partner_id = e.partner_id and event_id = f.event_id offset 0) as earlier
		where earlier.state in (1, 2)))`
	isSuperseded = `exists (
		select from functional_acknowledgement a
		where a.partner_id = e.partner_id and a.event_id = e.event_id and a.superseded offset 0)`
)

// maxRejectionsFollowed bounds the list of a task for a partner that gives every group the same number. The newest
// rejections suffice, because they wait for the older ones.
const maxRejectionsFollowed = 100

// queueOrder queues the statements that make each new acknowledgement wait for the earlier ones that it could contradict.
func queueOrder(b *pgx.Batch, events []Event) {
	for i, e := range events {
		if e.Type != AcknowledgementDue || e.Acknowledges == nil {
			continue
		}
		if !e.Acknowledges.First {
			queueInterchangeOrder(b, e, events[i:])
		}
		if len(e.Acknowledges.Names) > 0 {
			queueGroupOrder(b, e)
		}
	}
}

// queueInterchangeOrder makes e wait for the acknowledgements of its interchange, except those in rest. Functional
// acknowledgements and application advices are ordered separately, because they can use different channels.
func queueInterchangeOrder(b *pgx.Batch, e Event, rest []Event) {
	var notEarlier []uuid.UUID
	for _, later := range rest {
		if later.Acknowledges != nil && later.Acknowledges.MessageID == e.Acknowledges.MessageID {
			notEarlier = append(notEarlier, later.ID)
		}
	}
	b.Queue(`
		update effect set follows = (
			select array_agg(a.event_id) from functional_acknowledgement a
			where a.partner_id = $1 and a.message_id = $3 and a.event_id <> all($5) and not `+recordIsReceipt+`
				and (`+recordIsAdvice+`) = ($4::text in ('APERAK', '824')))
		where partner_id = $1 and event_id = $2`,
		e.Partner, e.ID, e.Acknowledges.MessageID, e.Acknowledges.Type, notEarlier)
}

// queueGroupOrder makes a 997 or 999 wait for the queued rejections of the groups that it names, in any interchange,
// because it does not name the interchange. They are not withdrawn: some partners give unrelated groups the same number.
// The task of a rejection provides its groups, so that the index effect_provides finds it while it is queued.
func queueGroupOrder(b *pgx.Batch, e Event) {
	b.Queue(`
		with rejection as materialized (
			select event_id from effect where provides && $3 and state * 1 in (1, 2) and partner_id || '' = $1 and position is null)
		update effect set provides = $4, follows = follows || array(select event_id from rejection order by event_id desc limit $5)
		where partner_id = $1 and event_id = $2 and ($4::bigint[] is not null or exists (select from rejection))`,
		e.Partner, e.ID, groupKeys(e.Partner, e.Acknowledges.Names), groupKeys(e.Partner, e.Acknowledges.Rejects), maxRejectionsFollowed)
}

// groupKeys hashes a partner's groups. A collision only makes a task wait.
func groupKeys(partner string, groups []string) (keys []int64) {
	for _, group := range groups {
		h := fnv.New64a()
		h.Write([]byte(partner + "\x00" + group))
		keys = append(keys, int64(h.Sum64()>>1))
	}
	return keys
}

// QueueSupersede queues the statements that mark functional acknowledgements of a key as out of date, given a new one
// that answers the subjects of a payload. It supersedes the earlier ones of that payload, except those of the events in
// current, and those of the corrected payloads whose Subjects are all among its own.
//
// They are never sent again, and those that have not been delivered are withdrawn. An attempt in progress is withdrawn
// if it fails. The caller must hold the lock of the key.
func QueueSupersede(b *pgx.Batch, k Key, payload []byte, subjects []string, corrected [][]byte, current []uuid.UUID) {
	b.Queue(`
		update functional_acknowledgement a set superseded = true
		where a.partner_id = $1 and a.message_id = $2 and not a.superseded
			and (a.payload_sha256 = $3 or a.payload_sha256 = any($5) and a.subjects <@ $4::jsonb)
			and a.event_id <> all(coalesce($6::uuid[], '{}')) and `+recordIsFunctional,
		k.Partner, k.ID, payload, nullIfEmpty(subjects), corrected, current)
	b.Queue(withdrawal(`a.message_id = $2`, `task.lease_id is null`), k.Partner, k.ID)
}

// withdrawal returns the statement that withdraws the superseded acknowledgements a of partner $1 that meet the
// condition which, if their task meets the condition idle. It locks the other tasks too, so that a relay that ends an
// attempt meanwhile waits, and then finds the acknowledgement superseded.
//
// The task is stored as Done, so that earlier releases do not send it either.
func withdrawal(which, idle string) string {
	return `
		with task as materialized (
			select e.* from functional_acknowledgement a, lateral (
				select event_id, target, lease_id from effect
				where partner_id = $1 and event_id = a.event_id and state + 0 <> 3 for update) as e
			where a.partner_id = $1 and ` + which + ` and a.superseded),
		ended as (
			update effect e set state = 3, lease_id = null, ended_at = now(), failure = 'withdrawn: superseded by a later acknowledgement'
			where e.partner_id = $1 and e.event_id = any(array(select event_id from task where ` + idle + `))
			returning e.event_id)
		update functional_acknowledgement set withdrawn = true
		where partner_id = $1 and event_id = any(array(select event_id from ended))`
}

// withdrawIfSuperseded withdraws the task if it sends a superseded acknowledgement, unless it has been delivered or
// another attempt has leased it.
func (t *leasedTask) withdrawIfSuperseded(ctx context.Context) (withdrawn bool, err error) {
	e := t.task
	if e.Kind != TaskAcknowledgement {
		return false, nil
	}
	tag, err := t.relay.Pool.Exec(ctx, withdrawal(`a.event_id = $2`, `coalesce(task.lease_id, $3) = $3`), e.Partner, e.Event, e.Lease)
	if err != nil {
		return false, fmt.Errorf("withdraw %s: %w", t, err)
	}
	return tag.RowsAffected() > 0, nil
}

// recordLateArrival records that an acknowledgement has arrived, if it was withdrawn while its receipt was awaited.
func recordLateArrival(ctx context.Context, tx pgx.Tx, step *Step) error {
	_, err := tx.Exec(ctx, `
		with arrived as (
			update functional_acknowledgement set withdrawn = false where partner_id = $1 and event_id = $2 and withdrawn
			returning event_id)
		update effect set failure = '' where partner_id = $1 and event_id = $2 and exists (select from arrived)`, step.Partner, step.Event)
	return err
}
