package payment

import (
	"context"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// probe asks for the bills that share a key with a document.
type probe struct {
	search   int
	key      int64
	document uuid.UUID
}

// The statements read some documents of each key, before or after an ID. With an equality on the key, the planner would
// expect few rows, and might read and sort them all.
const (
	keyScans = `
		select k.place, string_agg(uuid_send(c.document_id), '')
		from unnest($1::int8[], $2::uuid[], $3::int4[]) with ordinality as k (key, id, n, place) cross join lateral (
			select document_id from payment_bill_key where `
	scanBefore = keyScans + `(bill_key, document_id) < (k.key, k.id) and bill_key >= k.key
			order by bill_key desc, document_id desc limit k.n) as c group by 1`
	scanAfter = keyScans + `(bill_key, document_id) > (k.key, k.id) and bill_key <= k.key
			order by bill_key, document_id limit k.n) as c group by 1`
)

// keyScan is a range of one key's documents.
type keyScan struct {
	key   int64
	from  uuid.UUID // exclusive
	limit int
	found []uuid.UUID
}

// eachNearest visits the bills with each probe's key that were received just before and after its document, up to
// billing.MaxCandidates on each side. Later arrivals thus never displace the original of an invoice that is assessed again.
//
// Most documents are the newest under their keys, so one scan from the end of a key serves all its probes. Only the others
// need two scans of their own.
func eachNearest(ctx context.Context, tx pgx.Tx, probes []probe, visit func(probe, []uuid.UUID)) error {
	var newest, before, after []*keyScan
	byKey := make(map[int64]*keyScan, len(probes))
	for _, p := range probes {
		if byKey[p.key] == nil {
			byKey[p.key] = &keyScan{key: p.key, from: uuid.Max, limit: billing.MaxCandidates}
			newest = append(newest, byKey[p.key])
		}
		byKey[p.key].limit++
	}
	if err := scanKeys(ctx, tx, newest, nil); err != nil {
		return err
	}
	var older []probe
	for _, p := range probes {
		ids := byKey[p.key].found
		at, listed := slices.BinarySearchFunc(ids, p.document, compareIDs)
		if at < billing.MaxCandidates && len(ids) == byKey[p.key].limit { // earlier ones may be missing
			older = append(older, p)
			before = append(before, &keyScan{key: p.key, from: p.document, limit: billing.MaxCandidates})
			after = append(after, &keyScan{key: p.key, from: p.document, limit: billing.MaxCandidates})
			continue
		}
		later := ids[at:]
		if listed {
			later = later[1:]
		}
		visit(p, slices.Concat(ids[max(at-billing.MaxCandidates, 0):at], later[:min(len(later), billing.MaxCandidates)]))
	}
	if err := scanKeys(ctx, tx, before, after); err != nil {
		return err
	}
	for i, p := range older {
		visit(p, slices.Concat(before[i].found, after[i].found))
	}
	return nil
}

func compareIDs(x, y uuid.UUID) int { return slices.Compare(x[:], y[:]) }

// scanKeys sets the documents of each scan, oldest first.
func scanKeys(ctx context.Context, tx pgx.Tx, before, after []*keyScan) error {
	var b pgx.Batch
	queueScans(&b, scanBefore, before)
	if queueScans(&b, scanAfter, after); b.Len() == 0 {
		return nil
	}
	return tx.SendBatch(ctx, &b).Close()
}

func queueScans(b *pgx.Batch, sql string, scans []*keyScan) {
	if len(scans) == 0 {
		return
	}
	var key, from, limit pgbulk.Column
	for _, s := range scans {
		key.Int8(s.key)
		from.UUID(s.from)
		limit.Int4(int32(s.limit))
	}
	pgbulk.Queue(b, sql, &key, &from, &limit).Query(func(rows pgx.Rows) error {
		var place int
		var ids []byte
		_, err := pgx.ForEachRow(rows, []any{&place, &ids}, func() error {
			s := scans[place-1]
			for id := range slices.Chunk(ids, len(uuid.Nil)) {
				s.found = append(s.found, uuid.UUID(id))
			}
			slices.SortFunc(s.found, compareIDs)
			return nil
		})
		return err
	})
}
