package outbox

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/months"
)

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
// unfinished outbound task. The results are ordered by ID and start after the given ID.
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
