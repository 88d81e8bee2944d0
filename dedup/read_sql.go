package dedup

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// variantColumns are the columns of variant v that scanVariants reads.
const variantColumns = `v.partner_id, v.message_id,
			v.payload_sha256, v.content_sha256, v.content_version, v.state, v.variant_epoch, v.via, v.answer, v.messages,
			v.delivery_id, v.payload_id, v.payload_month, v.payload_offset, v.payload_length, v.ack_id, v.ack_month, v.alert_id`

// QueueRead reads the keys identified by refs, with all their variants, into the keys map. Keys that do not exist are
// omitted. Call QueueMessages afterwards to read the message records of large variants.
func QueueRead(b *pgx.Batch, refs []Ref, keys map[Ref]*Key) {
	partners, ids := split(refs)
	queueKeys(b, partners, ids, keys, false)
	b.Queue(`
		select `+variantColumns+`, v.first_at
		from variant v join unnest($1::text[], $2::text[]) as k (partner_id, message_id)
			on v.partner_id = k.partner_id collate "C" and v.message_id = k.message_id collate "C"
		order by first_at, payload_sha256`, partners, ids,
	).Query(func(rows pgx.Rows) error { return scanVariants(rows, keys) })
}

// Asked is a payload digest or content digest to look for among the variants of a key.
type Asked struct {
	Ref
	SHA256 [32]byte
}

// QueueReadFor is like QueueRead, but reads a quarantined or refused variant only if its payload digest or content
// digest is listed in asked. A partner that always uses the same control reference creates such a variant with every
// file, and the cost of a delivery must not grow with the number of those variants. The current variant is always
// read, because a quarantined variant can become current only through a decision that accepts it.
//
// The outcome table gives the same result as it would after QueueRead, for two reasons:
//   - The key's own row records whether a drift alert is open (Key.Hold).
//   - If rule I1 quarantined the first variant and no variant has taken effect, the only other rule that can have added
//     a variant is I9, and variants added by I9 are always read.
//
// The second statement forces its join order, because statistics from other keys could otherwise lead the planner to
// scan all variants of a key.
func QueueReadFor(b *pgx.Batch, refs []Ref, asked []Asked, keys map[Ref]*Key) {
	partners, ids := split(refs)
	var partner, id []string
	var sum [][]byte
	for i := range asked {
		partner, id, sum = append(partner, asked[i].Partner), append(id, asked[i].ID), append(sum, asked[i].SHA256[:])
	}
	queueKeys(b, partners, ids, keys, true)
	b.Queue(`
		select `+variantColumns+`, v.first_at
		from unnest($1::text[], $2::text[]) as k (partner_id, message_id) cross join lateral (
			select `+variantColumns+`, v.first_at from variant v
			where v.partner_id = k.partner_id collate "C" and v.message_id = k.message_id collate "C" and v.state not in (6, 7)
			offset 0) as v
		union all
		select `+variantColumns+`, v.first_at
		from unnest($3::text[], $4::text[], $5::bytea[]) as k (partner_id, message_id, sha256) cross join lateral (
			select `+variantColumns+`, v.first_at from variant v
			where v.partner_id = k.partner_id collate "C" and v.message_id = k.message_id collate "C" and v.payload_sha256 = k.sha256 and v.state in (6, 7)
			limit 1) as v
		union all
		select `+variantColumns+`, v.first_at
		from unnest($3::text[], $4::text[], $5::bytea[]) as k (partner_id, message_id, sha256) cross join lateral (
			select `+variantColumns+`, v.first_at from variant v
			where v.partner_id = k.partner_id collate "C" and v.message_id = k.message_id collate "C" and v.content_sha256 = k.sha256 and v.state = 7
			limit 1) as v
		order by first_at, payload_sha256`, partners, ids, partner, id, sum,
	).Query(func(rows pgx.Rows) error { return scanVariants(rows, keys) })
}

// fewKeys is the most keys that are read with a cached plan. Planning costs more than reading that many keys, but a
// plan that was made for a small table could be slow for many.
const fewKeys = 16

// QueueKeys is like QueueRead, but reads only the first variant of each key. That is enough to recognise a new key, or
// a duplicate of the first variant.
func QueueKeys(b *pgx.Batch, refs []Ref, keys map[Ref]*Key) {
	if len(refs) > 0 {
		partners, ids := split(refs)
		queueKeys(b, partners, ids, keys, true)
	}
}

// keyColumns are the columns of key i that scanKeys reads.
const keyColumns = `i.partner_id, i.message_id, i.kind, i.epoch, i.current_sha256, i.first_at, i.last_at, i.purge_on, i.hold & 1 <> 0, i.hold & 2 <> 0,
			array_to_string(i.carried, e'\n'),
			i.payload_sha256, i.content_sha256, i.content_version, i.state, i.variant_epoch, i.via, i.answer, i.messages,
			i.delivery_id, i.payload_id, i.payload_month, i.payload_offset, i.payload_length, i.ack_id, i.ack_month, i.alert_id`

func queueKeys(b *pgx.Batch, partners, ids []string, keys map[Ref]*Key, partly bool) {
	// The subselects hide the array lengths, so that PostgreSQL keeps the generic plan.
	sql := `
		select ` + keyColumns + `
		from (select unnest((select $1::text[])), unnest((select $2::text[]))) as k (partner_id, message_id)
		cross join lateral (
			select * from inbox i
			where i.partner_id = k.partner_id collate "C" and i.message_id = k.message_id collate "C" offset 0) i`
	if len(ids) > fewKeys {
		sql = `
			select ` + keyColumns + `
			from inbox i join unnest($1::text[], $2::text[]) as k (partner_id, message_id)
				on i.partner_id = k.partner_id collate "C" and i.message_id = k.message_id collate "C"`
	}
	b.Queue(sql, partners, ids).Query(func(rows pgx.Rows) error { return scanKeys(rows, keys, partly) })
}

// Load reads keys without locking them. Rule I2 (a duplicate of an accepted payload) is the only rule that may be
// applied to the result.
func Load(ctx context.Context, q Querier, refs []Ref) (map[Ref]*Key, error) {
	keys := make(map[Ref]*Key, len(refs))
	if len(refs) == 0 {
		return keys, nil
	}
	var b pgx.Batch
	QueueRead(&b, refs, keys)
	return keys, readAll(ctx, q, &b, keys)
}

// LoadFor is like Load, but reads only the variants that QueueReadFor would read.
func LoadFor(ctx context.Context, q Querier, refs []Ref, asked []Asked) (map[Ref]*Key, error) {
	keys := make(map[Ref]*Key, len(refs))
	if len(refs) == 0 {
		return keys, nil
	}
	var b pgx.Batch
	QueueReadFor(&b, refs, asked, keys)
	return keys, readAll(ctx, q, &b, keys)
}

func readAll(ctx context.Context, q Querier, b *pgx.Batch, keys map[Ref]*Key) error {
	if err := q.SendBatch(ctx, b).Close(); err != nil {
		return fmt.Errorf("load keys: %w", err)
	}
	var more pgx.Batch
	if QueueMessages(&more, keys) {
		if err := q.SendBatch(ctx, &more).Close(); err != nil {
			return fmt.Errorf("load message states: %w", err)
		}
	}
	return nil
}
