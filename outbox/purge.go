package outbox

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/months"
)

// Table is the outbox table, which is partitioned by purge month.
var Table = months.Table{Name: "outbox", ID: "event_id"}

// Needed is an event that cannot be purged yet, with the reason.
type Needed struct {
	Partner string
	ID      uuid.UUID
	Reason  string // undelivered_effect, undelivered_event, unread_event
	Bytes   int64
}

// NeededIn returns the events in a partition that cannot be purged yet: events with an unfinished delivery task,
// parked events, and events that a subscription has not yet read. The results are ordered by partner and ID, and start
// after the given position. The parameter named configured lists the partners whose events the subscriptions read.
//
// NeededIn runs while the lock for dropping the partition is held, so it must be quick. It therefore reads the outbox
// in lateral subqueries with an ORDER BY or LIMIT clause, which the planner cannot turn into a join.
func NeededIn(ctx context.Context, q months.Querier, month time.Time, configured []string, afterPartner string, after uuid.UUID, limit int) ([]Needed, error) {
	rows, err := q.Query(ctx, `
		with passed as materialized (
			select p.id, slowest.xid, slowest.event_id
			from unnest($2::text[]) as p (id) cross join lateral (
				select coalesce(t.xid, s.from_xid) as xid, coalesce(t.event_id, '00000000-0000-0000-0000-000000000000') as event_id
				from subscription s left join subscription_stream t on t.partner_id = p.id and t.subscription = s.name
				where coalesce(jsonb_array_length(nullif(s.spec->'partners', 'null')), 0) = 0 or s.spec->'partners' ? p.id
				order by 1, 2 limit 1) as slowest),
		needed as (
			select partner_id, event_id, 'undelivered_effect' as reason from effect where event_month = $1 and state <> 3
			union all
			select partner_id, event_id, 'undelivered_event' from subscription_event where event_month = $1
			union all
			select o.partner_id, o.event_id, 'unread_event'
			from passed p cross join lateral (
				select partner_id, event_id from outbox
				where partner_id = p.id and purge_month = $1 and (xid, event_id) > (p.xid, p.event_id)
				order by xid, event_id) as o)
		select n.partner_id, n.event_id, n.reason, o.bytes
		from (
			select partner_id, event_id, min(reason) as reason from needed
			where (partner_id, event_id) > ($3 collate "C", $4) group by partner_id, event_id order by partner_id, event_id) as n
		cross join lateral (
			select pg_column_size(body) + 120 as bytes from outbox
			where partner_id = n.partner_id and event_id = n.event_id and purge_month = $1 limit 1) as o
		order by n.partner_id, n.event_id limit $5`, month, configured, afterPartner, after, limit)
	if err != nil {
		return nil, fmt.Errorf("find the events that must be retained: %w", err)
	}
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (n Needed, err error) {
		return n, row.Scan(&n.Partner, &n.ID, &n.Reason, &n.Bytes)
	})
	if err != nil {
		return nil, fmt.Errorf("find the events that must be retained: %w", err)
	}
	return list, nil
}

// MoveEvents moves a partner's events to another partition and updates the rows that refer to them.
func MoveEvents(ctx context.Context, tx pgx.Tx, partner string, ids []uuid.UUID, from, to time.Time) (int64, error) {
	n, err := Table.Move(ctx, tx, partner, ids, from, to)
	if err != nil {
		return 0, err
	}
	for _, table := range []string{"effect", "subscription_event", "functional_acknowledgement"} {
		if _, err := tx.Exec(ctx, `
			update `+table+` set event_month = $4 where partner_id = $1 and event_id = any($2) and event_month = $3`, partner, ids, from, to); err != nil {
			return 0, fmt.Errorf("move events of %s: %w", partner, err)
		}
	}
	return n, nil
}

// NeededOf reports which of a partner's events, in any partition, cannot be purged.
func NeededOf(ctx context.Context, q months.Querier, partner string, configured bool, ids []uuid.UUID) (map[uuid.UUID]bool, error) {
	rows, err := q.Query(ctx, `
		select event_id from effect where partner_id = $1 and event_id = any($2) and state <> 3
		union
		select event_id from subscription_event where partner_id = $1 and event_id = any($2)
		union
		select o.event_id
		from outbox o cross join subscription s left join subscription_stream t on t.partner_id = $1 and t.subscription = s.name
		where $3 and o.partner_id = $1 and o.event_id = any($2)
			and (coalesce(jsonb_array_length(nullif(s.spec->'partners', 'null')), 0) = 0 or s.spec->'partners' ? $1)
			and (o.xid, o.event_id) > (coalesce(t.xid, s.from_xid), coalesce(t.event_id, '00000000-0000-0000-0000-000000000000'))`, partner, ids, configured)
	if err != nil {
		return nil, fmt.Errorf("find the events that must be retained for partner %s: %w", partner, err)
	}
	needed := map[uuid.UUID]bool{}
	var id uuid.UUID
	if _, err = pgx.ForEachRow(rows, []any{&id}, func() error {
		needed[id] = true
		return nil
	}); err != nil {
		return nil, fmt.Errorf("find the events that must be retained for partner %s: %w", partner, err)
	}
	return needed, nil
}

// Key identifies the interchange or transport message that an acknowledgement answers.
type Key struct{ Partner, ID string }

// Undelivered reports which of the keys have an acknowledgement that is still being sent or requires operator action.
func Undelivered(ctx context.Context, q months.Querier, keys []Key) (map[Key]bool, error) {
	partners, ids := splitKeys(keys)
	rows, err := q.Query(ctx, `
		select distinct f.partner_id, f.message_id
		from unnest($1::text[], $2::text[]) as k (partner_id, message_id)
			join functional_acknowledgement f on f.partner_id = k.partner_id collate "C" and f.message_id = k.message_id collate "C"
			join effect e on e.partner_id = f.partner_id and e.event_id = f.event_id
		where e.state <> 3`, partners, ids)
	if err != nil {
		return nil, fmt.Errorf("read undelivered acknowledgements: %w", err)
	}
	found := map[Key]bool{}
	var k Key
	if _, err = pgx.ForEachRow(rows, []any{&k.Partner, &k.ID}, func() error {
		found[k] = true
		return nil
	}); err != nil {
		return nil, fmt.Errorf("read undelivered acknowledgements: %w", err)
	}
	return found, nil
}

func splitKeys(keys []Key) (partners, ids []string) {
	for _, k := range keys {
		partners, ids = append(partners, k.Partner), append(ids, k.ID)
	}
	return partners, ids
}

// OldAcknowledgement is a sent acknowledgement and the key of the message that it acknowledges.
type OldAcknowledgement struct {
	Event     uuid.UUID
	MessageID string
}

// OldAcknowledgements returns the acknowledgements to a partner that were created before the given time and have no
// unfinished delivery task. The results are ordered by ID and start after the given ID.
func OldAcknowledgements(ctx context.Context, q months.Querier, partner string, before time.Time, after uuid.UUID, limit int) ([]OldAcknowledgement, error) {
	rows, err := q.Query(ctx, `
		select f.event_id, f.message_id from functional_acknowledgement f
		where f.partner_id = $1 and f.event_id > $2 and f.created_at < $3
			and not exists (select from effect e where e.partner_id = f.partner_id and e.event_id = f.event_id and e.state <> 3)
		order by f.event_id limit $4`, partner, after, before, limit)
	if err == nil {
		var list []OldAcknowledgement
		if list, err = pgx.CollectRows(rows, func(row pgx.CollectableRow) (s OldAcknowledgement, err error) {
			return s, row.Scan(&s.Event, &s.MessageID)
		}); err == nil {
			return list, nil
		}
	}
	return nil, fmt.Errorf("list the old acknowledgements for partner %s: %w", partner, err)
}

// ForgetSent deletes the records of acknowledgements sent to a partner and of the responses to them. If dry is set, it
// counts the records without deleting them.
func ForgetSent(ctx context.Context, q months.Querier, partner string, events []uuid.UUID, dry bool) (acks, answers months.Has, err error) {
	for _, t := range []struct {
		table string
		has   *months.Has
	}{{"functional_answer", &answers}, {"functional_acknowledgement", &acks}} {
		sql := `with gone as (delete from ` + t.table + ` t where partner_id = $1 and event_id = any($2) returning pg_column_size(t.*) as bytes)
			select count(*), coalesce(sum(bytes), 0)::bigint from gone`
		if dry {
			sql = `select count(*), coalesce(sum(pg_column_size(t.*)), 0)::bigint from ` + t.table + ` t where partner_id = $1 and event_id = any($2)`
		}
		if err := q.QueryRow(ctx, sql, partner, events).Scan(&t.has.Rows, &t.has.Bytes); err != nil {
			return acks, answers, fmt.Errorf("purge the acknowledgements sent to partner %s: %w", partner, err)
		}
	}
	return acks, answers, nil
}

// ForgetAcknowledgements deletes the acknowledgement records that belong to purged keys, together with the partners'
// responses. It returns the number of rows and bytes for each partner. If dry is set, it counts the records without
// deleting them.
func ForgetAcknowledgements(ctx context.Context, q months.Querier, keys []Key, dry bool) (acks, answers map[string]months.Has, err error) {
	partners, ids := splitKeys(keys)
	const of = `
		from functional_acknowledgement f join unnest($1::text[], $2::text[]) as k (partner_id, message_id)
			on f.partner_id = k.partner_id collate "C" and f.message_id = k.message_id collate "C"`
	count := func(sql string) (map[string]months.Has, error) {
		rows, err := q.Query(ctx, sql, partners, ids)
		if err != nil {
			return nil, fmt.Errorf("purge sent acknowledgements: %w", err)
		}
		has := map[string]months.Has{}
		var partner string
		var h months.Has
		if _, err := pgx.ForEachRow(rows, []any{&partner, &h.Rows, &h.Bytes}, func() error {
			has[partner] = h
			return nil
		}); err != nil {
			return nil, fmt.Errorf("purge sent acknowledgements: %w", err)
		}
		return has, nil
	}
	if dry {
		if answers, err = count(`select t.partner_id, count(*), sum(pg_column_size(t.*))::bigint from functional_answer t
			where exists (select ` + of + ` where f.partner_id = t.partner_id and f.event_id = t.event_id) group by 1`); err != nil {
			return nil, nil, err
		}
		acks, err = count(`select f.partner_id, count(*), sum(pg_column_size(f.*))::bigint ` + of + ` group by 1`)
		return acks, answers, err
	}
	if answers, err = count(`with gone as (delete from functional_answer t
		where exists (select ` + of + ` where f.partner_id = t.partner_id and f.event_id = t.event_id) returning t.partner_id, pg_column_size(t.*) as bytes)
		select partner_id, count(*), sum(bytes)::bigint from gone group by 1`); err != nil {
		return nil, nil, err
	}
	acks, err = count(`with gone as (delete from functional_acknowledgement f using unnest($1::text[], $2::text[]) as k (partner_id, message_id)
		where f.partner_id = k.partner_id collate "C" and f.message_id = k.message_id collate "C" returning f.partner_id, pg_column_size(f.*) as bytes)
		select partner_id, count(*), sum(bytes)::bigint from gone group by 1`)
	return acks, answers, err
}
