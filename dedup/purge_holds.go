package dedup

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgpartition"
)

// Placed is a key whose payloads and acknowledgements must be kept, because it has a hold bit or a legal hold.
type Placed struct {
	Ref
	Hold     int16
	Legal    bool // the key is under legal hold
	Gone     bool // the key itself has been purged; the legal hold covers its remaining data
	Payloads []uuid.UUID
	Acks     []uuid.UUID
}

// misplacedPayloads selects the payloads of keys with a hold that are not in the held partition: those recorded in
// month $1, and all those of the partners in $2, whose rows were moved between partitions.
const misplacedPayloads = `
	select partner_id, message_id, payload_id from inbox
	where hold <> 0 and payload_month <> '9999-01-01' and payload_month = $1
	union all
	select partner_id, message_id, payload_id from inbox
	where hold <> 0 and payload_month <> '9999-01-01' and partner_id = any($2) and payload_month <> $1
	union all
	select v.partner_id, v.message_id, v.payload_id
	from variant v join inbox i on i.partner_id = v.partner_id and i.message_id = v.message_id
	where v.payload_month <> '9999-01-01' and v.payload_month = $1 and i.hold <> 0
	union all
	select v.partner_id, v.message_id, v.payload_id
	from variant v join inbox i on i.partner_id = v.partner_id and i.message_id = v.message_id
	where v.payload_month <> '9999-01-01' and v.partner_id = any($2) and v.payload_month <> $1 and i.hold <> 0`

// HeldIn returns keys that have a hold, starting after the given key. For each key, it lists the payloads that may be
// in the partition for the given month. The moved argument lists partners whose payloads might not be in the partition
// recorded in their keys; for these partners, HeldIn returns every payload outside the held partition.
func HeldIn(ctx context.Context, q pgpartition.Querier, month time.Time, moved []string, after Ref, limit int) ([]Placed, error) {
	rows, err := q.Query(ctx, `
		select e.partner_id, e.message_id, i.hold,
			exists (select from legal_hold h where h.partner_id = e.partner_id and h.message_id = e.message_id),
			array_agg(distinct e.payload_id)
		from (`+misplacedPayloads+`) as e join inbox i on i.partner_id = e.partner_id and i.message_id = e.message_id
		where (e.partner_id, e.message_id) > ($3 collate "C", $4 collate "C")
		group by e.partner_id, e.message_id, i.hold order by 1, 2 limit $5`, month, append([]string{}, moved...), after.Partner, after.ID, limit)
	if err != nil {
		return nil, fmt.Errorf("read the keys that are on hold: %w", err)
	}
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (p Placed, err error) {
		return p, row.Scan(&p.Partner, &p.ID, &p.Hold, &p.Legal, &p.Payloads)
	})
	if err != nil {
		return nil, fmt.Errorf("read the keys that are on hold: %w", err)
	}
	return list, nil
}

// HeldLegally returns keys under legal hold, starting after the given one, with their payloads and acknowledgements.
func HeldLegally(ctx context.Context, q pgpartition.Querier, after Ref, limit int) ([]Placed, error) {
	rows, err := q.Query(ctx, `
		select k.partner_id, k.message_id,
			not exists (select from inbox i where i.partner_id = k.partner_id and i.message_id = k.message_id),
			array(select payload_id from inbox i where i.partner_id = k.partner_id and i.message_id = k.message_id and payload_id is not null
				union select payload_id from variant v where v.partner_id = k.partner_id and v.message_id = k.message_id and payload_id is not null),
			array(select ack_id from inbox i where i.partner_id = k.partner_id and i.message_id = k.message_id and ack_id is not null
				union select ack_id from variant v where v.partner_id = k.partner_id and v.message_id = k.message_id and ack_id is not null)
		from legal_hold k where (k.partner_id, k.message_id) > ($1 collate "C", $2 collate "C") order by 1, 2 limit $3`, after.Partner, after.ID, limit)
	if err != nil {
		return nil, fmt.Errorf("read the keys that are under legal hold: %w", err)
	}
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (p Placed, err error) {
		p.Legal = true
		return p, row.Scan(&p.Partner, &p.ID, &p.Gone, &p.Payloads, &p.Acks)
	})
	if err != nil {
		return nil, fmt.Errorf("read the keys that are under legal hold: %w", err)
	}
	return list, nil
}

// HeldElsewhere returns the payloads that HeldIn would return, grouped by partner. Call it after moving those
// payloads, to find any whose keys gained a hold in the meantime.
func HeldElsewhere(ctx context.Context, q pgpartition.Querier, month time.Time, moved []string) (map[string][]uuid.UUID, error) {
	rows, err := q.Query(ctx, `select partner_id, payload_id from (`+misplacedPayloads+`) as e`, month, append([]string{}, moved...))
	if err != nil {
		return nil, fmt.Errorf("read the payloads of the keys that are on hold: %w", err)
	}
	held := map[string][]uuid.UUID{}
	var partner string
	var id uuid.UUID
	if _, err := pgx.ForEachRow(rows, []any{&partner, &id}, func() error {
		held[partner] = append(held[partner], id)
		return nil
	}); err != nil {
		return nil, fmt.Errorf("read the payloads of the keys that are on hold: %w", err)
	}
	return held, nil
}

// LockPlaced locks the keys in order and returns the set of keys that it locked. Unless wait is true, it skips keys
// that another transaction has locked.
func LockPlaced(ctx context.Context, tx pgx.Tx, list []Placed, wait bool) (map[Ref]bool, error) {
	how := "skip locked"
	if wait {
		how = ""
	}
	refs := make([]Ref, len(list))
	for i, p := range list {
		refs[i] = p.Ref
	}
	partners, ids := split(refs)
	rows, err := tx.Query(ctx, `
		select i.partner_id, i.message_id
		from unnest($1::text[], $2::text[]) as k (partner_id, message_id)
			join inbox i on i.partner_id = k.partner_id collate "C" and i.message_id = k.message_id collate "C"
		order by 1, 2 for update of i `+how, partners, ids)
	if err != nil {
		return nil, fmt.Errorf("lock the keys that are on hold: %w", err)
	}
	got := map[Ref]bool{}
	var r Ref
	if _, err := pgx.ForEachRow(rows, []any{&r.Partner, &r.ID}, func() error {
		got[r] = true
		return nil
	}); err != nil {
		return nil, fmt.Errorf("lock the keys that are on hold: %w", err)
	}
	return got, nil
}

// Keeps records that the given payloads and acknowledgements of a partner's keys are now in the held partition. The
// keys must be locked.
func Keeps(ctx context.Context, tx pgx.Tx, partner string, keys []string, payloads, acks []uuid.UUID) error {
	if len(keys) == 0 || len(payloads)+len(acks) == 0 {
		return nil
	}
	for _, table := range []string{"inbox", "variant"} {
		if _, err := tx.Exec(ctx, `
			update `+table+` set payload_month = case when payload_id = any($3) then $5 else payload_month end,
				ack_month = case when ack_id = any($4) then $5 else ack_month end
			where partner_id = $1 and message_id = any($2) and (payload_id = any($3) and payload_month <> $5 or ack_id = any($4) and ack_month <> $5)`,
			partner, keys, append([]uuid.UUID{}, payloads...), append([]uuid.UUID{}, acks...), pgpartition.Held); err != nil { // a NULL array would match nothing
			return fmt.Errorf("mark the payloads as held for partner %s: %w", partner, err)
		}
	}
	return nil
}

// HeldOf reports which of the given payloads and acknowledgements must be kept. A payload outside the held partition
// must be kept if its key has a hold. Anything that belongs to a key under legal hold must also be kept.
func HeldOf(ctx context.Context, q pgpartition.Querier, partner string, ids []uuid.UUID) (map[uuid.UUID]bool, error) {
	rows, err := q.Query(ctx, `
		select payload_id from inbox where partner_id = $1 and hold <> 0 and payload_month <> '9999-01-01' and payload_id = any($2)
		union
		select v.payload_id
		from variant v join inbox i on i.partner_id = v.partner_id and i.message_id = v.message_id
		where v.partner_id = $1 and v.payload_month <> '9999-01-01' and v.payload_id = any($2) and i.hold <> 0
		union
		select id from (
			select unnest(array[i.payload_id, i.ack_id]) as id from legal_hold k join inbox i on i.partner_id = $1 and i.message_id = k.message_id where k.partner_id = $1
			union all
			select unnest(array[v.payload_id, v.ack_id]) from legal_hold k join variant v on v.partner_id = $1 and v.message_id = k.message_id where k.partner_id = $1) as legal
		where id = any($2)`, partner, ids)
	if err != nil {
		return nil, fmt.Errorf("read the held payloads for partner %s: %w", partner, err)
	}
	needed := map[uuid.UUID]bool{}
	var id uuid.UUID
	_, err = pgx.ForEachRow(rows, []any{&id}, func() error {
		needed[id] = true
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read the held payloads for partner %s: %w", partner, err)
	}
	return needed, nil
}
