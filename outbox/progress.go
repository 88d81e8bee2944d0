package outbox

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
)

// Progress is the delivery state of the acknowledgements that were queued for one key. A zero State means that there
// is no such acknowledgement.
type Progress struct {
	Unsent     State  // the worst state among all undelivered acknowledgements, including application advices
	Receipt    State  // of the latest transport receipt
	Functional State  // of the latest CONTRL, TA1, 997 or 999
	Type       string // of that functional acknowledgement
}

// Querier is a pool, connection or transaction.
type Querier interface {
	Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error)
}

// ReadProgress returns the Progress of each key. partners, ids and digests are parallel slices. A non-nil digest
// restricts the result to the acknowledgements of that payload.
func ReadProgress(ctx context.Context, q Querier, partners, ids []string, digests [][]byte) ([]Progress, error) {
	// The delivery task is deleted some time after it is done.
	rows, err := q.Query(ctx, `
		select p.unsent, p.receipt, p.functional, p.type
		from unnest($1::text[], $2::text[], $3::bytea[]) with ordinality as k (partner_id, message_id, sha256, n) cross join lateral (
			select coalesce(max(state) filter (where state <> 3), 0)::int2 as unsent,
				coalesce((array_agg(state order by event_id desc) filter (where receipt))[1], 0)::int2 as receipt,
				coalesce((array_agg(state order by event_id desc) filter (where not receipt and not advice))[1], 0)::int2 as functional,
				coalesce((array_agg(type order by event_id desc) filter (where not receipt and not advice))[1], '') as type
			from (
				select a.event_id, a.type, a.type in ('MDN', $4) as receipt, a.type in ('APERAK', '824') as advice,
					coalesce((select max(state) from effect where partner_id = a.partner_id and event_id = a.event_id), 3) as state
				from functional_acknowledgement a
				where a.partner_id = k.partner_id collate "C" and a.message_id = k.message_id collate "C"
					and (k.sha256 is null or a.payload_sha256 = k.sha256) offset 0) as a) as p
		order by k.n`, partners, ids, digests, ReceiptType)
	if err != nil {
		return nil, fmt.Errorf("read acknowledgement states: %w", err)
	}
	list, err := pgx.CollectRows(rows, pgx.RowToStructByPos[Progress])
	if err != nil {
		return nil, fmt.Errorf("read acknowledgement states: %w", err)
	}
	return list, nil
}

// Progress is ReadProgress outside a transaction.
func (s Acknowledgements) Progress(ctx context.Context, partners, ids []string, digests [][]byte) ([]Progress, error) {
	return ReadProgress(ctx, s.Pool, partners, ids, digests)
}

// Handover is the state of one event at one destination.
type Handover struct {
	Subscription string     // empty for a delivery task
	Target       string     // of a delivery task
	State        string     // delivered, pending, retrying, paused, failed, not_sent or unknown
	Failure      string     // the latest error, if the event is not delivered
	At           *time.Time // when it was delivered, if that is recorded
}

// Handovers returns the state of each of the partner's document.created events at every destination that takes it:
// subscriptions other than email, and delivery tasks.
//
// A stream records only its position. An event behind that position counts as delivered if the delivery log confirms
// it, or if it has no log entry and the subscription has not changed since the event was written.
func (s Subscriptions) Handovers(ctx context.Context, partner string, events []uuid.UUID) ([]Handover, error) {
	all, err := s.List(ctx)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, sub := range all {
		if sub.Mail == nil && slices.Contains(sub.Wants(), DocumentCreated) && (len(sub.Partners) == 0 || slices.Contains(sub.Partners, partner)) {
			names = append(names, sub.Name)
		}
	}
	rows, err := s.Pool.Query(ctx, `
		select s.name, '', x.state,
			case when x.state = 'delivered' then ''
				else coalesce(nullif(e.failure, ''), nullif(a.failure, ''), case when x.state in ('retrying', 'paused')
					then coalesce(nullif(s.failure, ''), nullif(t.failure, ''), s.reason) end, '') end,
			case when x.state = 'delivered' then a.at end
		from subscription s cross join outbox o
			left join subscription_stream t on t.partner_id = o.partner_id and t.subscription = s.name
			left join subscription_event e on e.partner_id = o.partner_id and e.subscription = s.name and e.event_id = o.event_id
			left join lateral (
				select at, failure from subscription_attempt
				where partner_id = o.partner_id and event_id = o.event_id and subscription = s.name
				order by failure = '' desc, attempt_id desc limit 1) as a on true
			cross join lateral (select case
				when a.failure = '' then 'delivered'
				when e.state = 2 then 'failed'
				when e.state is null and o.xid < s.from_xid then 'not_sent'
				when e.state is null and (o.xid, o.event_id) <= (t.xid, t.event_id) then case
					when a.failure is not null then 'not_sent'
					when s.revision = 1 or s.changed_at < o.created_at then 'delivered'
					else 'unknown' end
				when s.paused_at is not null or t.paused_at is not null then 'paused'
				when s.failure <> '' or coalesce(e.attempts, t.attempts) > 0 then 'retrying'
				else 'pending' end as state) as x
		where s.name = any($3) and o.partner_id = $1 and o.event_id = any($2)
		union all
		select '', target,
			case when state = 3 then 'delivered' when state = 4 then 'failed' when state = 5 then 'unknown'
				when attempts > 0 and failure <> '' then 'retrying' else 'pending' end,
			case when state = 3 then '' else failure end, case when state = 3 then ended_at end
		from effect where partner_id = $1 and event_id = any($2)
		order by 1, 2`, partner, events, names)
	if err != nil {
		return nil, fmt.Errorf("read the delivery state of events: %w", err)
	}
	list, err := pgx.CollectRows(rows, pgx.RowToStructByPos[Handover])
	if err != nil {
		return nil, fmt.Errorf("read the delivery state of events: %w", err)
	}
	return list, nil
}
