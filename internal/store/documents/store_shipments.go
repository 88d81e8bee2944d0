package documents

import (
	"context"
	"fmt"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/shipment"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// queueShipments stores the shipment keys of the despatch advices among rows.
func queueShipments(b *pgx.Batch, rows []Row, flush func() error) error {
	type keyColumns struct {
		partner, id, key pgbulk.Column
		count            int
	}
	var c *keyColumns
	insert := func() error {
		return queue(b, `
			insert into document_shipment (partner_id, document_id, shipment_key)
			select unnest($1::text[]), unnest($2::uuid[]), unnest($3::int8[])`, &c.partner, &c.id, &c.key)
	}
	for i := range rows {
		for _, key := range shipment.Keys(rows[i].Document) {
			if c == nil {
				c = &keyColumns{}
			}
			c.partner.Text(rows[i].Partner)
			c.id.UUID(rows[i].Document.ID)
			c.key.Int8(int64(key))
			if c.count++; c.count < linesAtOnce {
				continue
			}
			if err := insert(); err != nil {
				return err
			}
			if err := flush(); err != nil {
				return err
			}
			c = nil
		}
	}
	if c == nil {
		return nil
	}
	return insert()
}

// QueueShipmentCandidates queues a lookup of the despatch advices of all partners that were received in the past
// year and have one of the shipment keys. It calls found once for each advice, with the indexes of its keys in order.
//
// To limit the cost of a placeholder that occurs in all advices, a key finds only the latest 1,000 of each partner.
func QueueShipmentCandidates(b *pgx.Batch, keys []int64, found func(indexes []int32, c *Candidate)) {
	if len(keys) == 0 {
		return
	}
	var key pgbulk.Column
	for _, k := range keys {
		key.Int8(k)
	}
	pgbulk.Queue(b, `
		select hit.indexes, d.*
		from (
			select s.partner_id, s.document_id, array_agg(k.place::int - 1 order by k.place) as indexes
			from unnest((select $1::int8[])) with ordinality as k (shipment_key, place)
			cross join lateral (
				select partner_id, document_id from (
					select partner_id, document_id, row_number() over (partition by partner_id order by document_id desc) as age
					from (select partner_id, document_id from document_shipment
					      where shipment_key = k.shipment_key order by document_id desc limit 10000) latest) ranked
				where age <= 1000) s
			group by 1, 2) hit
		cross join lateral (
			select `+candidateColumns+`
			from document where partner_id = hit.partner_id and `+pgrows.Seek("document_id", "hit.document_id")+`) d
		where d.received_at > now() - interval '1 year'`, &key,
	).Query(func(rows pgx.Rows) error { return scanCandidates(rows, found) })
}

// unindexedShipment selects the despatch advices that IndexShipments has yet to index.
const unindexedShipment = `class = 'despatch' and shipment_indexed is null and received_at > now() - interval '1 year'`

// QueueUnindexedShipments queues a lookup of up to limit advices that QueueShipmentCandidates cannot find yet, because
// an earlier release wrote them. Queue it first, or an advice that is indexed between the two is missed by both.
func QueueUnindexedShipments(b *pgx.Batch, limit int, found func(*Candidate)) {
	b.Queue(`select true, `+candidateColumns+` from document where `+unindexedShipment+` order by received_at desc limit $1`, limit).
		Query(func(rows pgx.Rows) error { return scanCandidates(rows, func(_ bool, c *Candidate) { found(c) }) })
}

// IndexShipments stores the shipment keys of some of the past year's despatch advices that an earlier release has
// written, newest first. It reports whether more may be waiting. Concurrent calls are safe.
func (s Store) IndexShipments(ctx context.Context) (more bool, err error) {
	return s.IndexShipmentsOf(ctx, nil)
}

// amongAdvices restricts a query to the IDs in $1, unless that is null.
const amongAdvices = ` and ($1::uuid[] is null or array_position($1, document_id) is not null)`

// UnconvertedShipments returns the next advices for IndexShipments or, if there are none, for QueueOutdatedShipmentsOf.
// It omits the skipped ones.
func (s Store) UnconvertedShipments(ctx context.Context, skipped []uuid.UUID, limit int) (refs Refs, err error) {
	for _, condition := range []string{unindexedShipment, outdatedShipment} {
		if refs, err = pgrows.All(ctx, s.Pool, scanPartnerAndID, `
			select partner_id, document_id from document where `+condition+` and array_position($1::uuid[], document_id) is null
			order by received_at desc limit $2`, skipped, limit); err != nil {
			return nil, fmt.Errorf("look for despatch advices of earlier releases: %w", err)
		}
		if len(refs) > 0 {
			break
		}
	}
	return refs, nil
}

// IndexShipmentsOf is like IndexShipments, but considers only the given advices, unless among is nil.
func (s Store) IndexShipmentsOf(ctx context.Context, among []uuid.UUID) (more bool, err error) {
	err = pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		var partner string
		var id uuid.UUID
		var size, total int
		ids := map[string][]uuid.UUID{}
		take := func() {
			if total < linesAtOnce {
				ids[partner] = append(ids[partner], id)
				total += size
			}
		}
		if err := pgrows.Each(ctx, tx, []any{&partner, &id, &size}, take, `
			select partner_id, document_id, line_count + package_count from document
			where `+unindexedShipment+amongAdvices+`
			order by received_at desc limit least(200, cardinality($1)) for no key update skip locked`, among); err != nil {
			return err
		}
		more = len(ids) > 0
		for partner, ids := range ids {
			if err := indexShipments(ctx, tx, partner, ids); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return false, fmt.Errorf("index the shipments of earlier despatch advices: %w", err)
	}
	return more, nil
}

func indexShipments(ctx context.Context, tx pgx.Tx, partner string, ids []uuid.UUID) error {
	stored, err := Load(ctx, tx, partner, ids)
	if err != nil {
		return err
	}
	rows := make([]Row, len(stored))
	for i := range stored {
		rows[i] = Row{Partner: partner, Document: &stored[i].Document}
	}
	var b pgx.Batch
	if err := queueShipments(&b, rows, func() error { return nil }); err != nil {
		return err
	}
	b.Queue(`update document set shipment_indexed = true where partner_id = $1 and document_id = any($2)`, partner, ids)
	return tx.SendBatch(ctx, &b).Close()
}

// outdatedShipment selects the indexed despatch advices whose keys an earlier release has derived.
const outdatedShipment = `class = 'despatch' and shipment_tracked is null and shipment_indexed and received_at > now() - interval '1 year'`

// QueueOutdatedShipmentsOf queues a statement that locks up to limit despatch advices of earlier releases, newest first.
// It considers only the given advices, unless among is nil.
func QueueOutdatedShipmentsOf(b *pgx.Batch, among []uuid.UUID, limit int, found func(*Candidate)) {
	b.Queue(`select true, `+candidateColumns+` from document where `+outdatedShipment+amongAdvices+`
		order by received_at desc limit $2 for no key update skip locked`, among, limit).
		Query(func(rows pgx.Rows) error { return scanCandidates(rows, func(_ bool, c *Candidate) { found(c) }) })
}

// QueueCurrentShipment adds keys to an advice that QueueOutdatedShipmentsOf has locked, which is then no longer outdated.
func QueueCurrentShipment(b *pgx.Batch, c *Candidate, keys []shipment.Key) {
	b.Queue(`insert into document_shipment (partner_id, document_id, shipment_key)
		select $1, $2, unnest($3::int8[]) on conflict do nothing`, c.Partner, c.ID, keys)
	b.Queue(`update document set shipment_current = true, shipment_tracked = true
		where partner_id = $1 and document_id = $2`, c.Partner, c.ID)
}
