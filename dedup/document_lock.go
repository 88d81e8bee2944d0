package dedup

import (
	"cmp"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/lineage"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// NumberLock identifies the lock on one of a partner's document numbers. Transactions that post documents with the
// same number take this lock, so that each sees the other's document even if the document keys differ.
type NumberLock struct {
	Partner string
	Hash    uint64 // see model.Document.NumberHash
}

// Compare defines the order in which locks are taken.
func (l NumberLock) Compare(o NumberLock) int {
	return cmp.Or(cmp.Compare(l.Partner, o.Partner), cmp.Compare(l.Hash, o.Hash))
}

// QueueNumberLocks takes the locks and holds them until the transaction ends. It also looks up each key in probes; if
// the key was imported, it passes the key's index to the "imported" callback. Locking and lookup share a statement
// because every delivery needs both.
//
// A lock is taken by inserting a row and deleting it again. PostgreSQL makes a conflicting insert wait until the
// transaction ends, by which time the row has been deleted.
func QueueNumberLocks(b *pgx.Batch, locks []NumberLock, probes []lineage.Ref, imported func(i int)) {
	slices.SortFunc(locks, NumberLock.Compare)
	var partner, hash pgbulk.Column
	for _, l := range slices.Compact(locks) {
		partner.Text(l.Partner)
		hash.Int8(int64(l.Hash))
	}
	pgbulk.Queue(b, `insert into document_lock (partner_id, number_hash) select unnest($1::text[]), unnest($2::int8[])`,
		&partner, &hash)
	probePartner, probeKey := guardRefColumns(probes)
	// The statistics always call the table empty, so a plain join would scan all its dead rows. The lateral subquery
	// forces one index probe per lock. The subselects hide the array lengths, so that the generic plan is kept.
	pgbulk.Queue(b, `
		with released as (
			delete from document_lock l
			where array_position((select $3::text[]), l.partner_id) is not null and l.ctid = any (array (
				select held.ctid
				from (select unnest((select $3::text[])), unnest((select $4::int8[]))) as n (partner_id, number_hash)
				cross join lateral (
					select l.ctid from document_lock l
					where l.partner_id = n.partner_id collate "C" and l.number_hash = n.number_hash offset 0) held)))`+selectImported,
		probePartner, probeKey, &partner, &hash,
	).Query(places(imported))
}

// QueueImported calls the "imported" callback with the index of each key in refs that was imported from a former
// gateway. A key without a partner matches that of any partner.
func QueueImported(b *pgx.Batch, refs []lineage.Ref, imported func(i int)) {
	if len(refs) > 0 {
		partner, key := guardRefColumns(refs)
		pgbulk.Queue(b, selectImported, partner, key).Query(places(imported))
	}
}

// selectImported finds a key of any partner by a range, because only an ordered scan is certain to use that index: the
// planner has no statistics on it, and would expect a table scan to reach a match early.
const selectImported = `
		select k.place from unnest((select $1::text[]), (select $2::bytea[])) with ordinality as k (partner_id, document_key, place)
		where case when k.partner_id = '' then k.document_key = (
			select anywhere.document_key from document_key anywhere
			where anywhere.document_key || ''::bytea >= k.document_key and anywhere.imported
			order by anywhere.document_key || ''::bytea limit 1)
		else exists (
			select from document_key g
			where g.partner_id = k.partner_id collate "C" and g.document_key = k.document_key and g.imported
			offset 0) end`

func guardRefColumns(refs []lineage.Ref) (partner, key *pgbulk.Column) {
	partner, key = &pgbulk.Column{}, &pgbulk.Column{}
	for i := range refs {
		partner.Text(refs[i].Partner)
		key.Bytes(refs[i].Key[:])
	}
	return partner, key
}

// places scans 1-based ordinals and passes them on as indexes.
func places(each func(i int)) func(pgx.Rows) error {
	return func(rows pgx.Rows) error {
		var place int
		_, err := pgx.ForEachRow(rows, []any{&place}, func() error {
			each(place - 1)
			return nil
		})
		return err
	}
}

// QueueGuardRelease deletes document keys that this transaction has claimed with QueueGuards.
func QueueGuardRelease(b *pgx.Batch, refs []lineage.Ref) {
	if len(refs) > 0 {
		partner, key := guardRefColumns(refs)
		pgbulk.Queue(b, `
			delete from document_key g using unnest($1::text[], $2::bytea[]) as k (partner_id, document_key)
			where g.partner_id = k.partner_id collate "C" and g.document_key = k.document_key`, partner, key)
	}
}
