package dedup

import (
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/edigw/edigw/internal/doc/lineage"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// guardBatch bounds the document keys in one statement. Consecutive statements preserve the lock order.
const guardBatch = 20_000

// QueueGuards inserts document keys, each with its first document. The keys must be sorted and distinct. The "inserted"
// callback is called for each key that did not already exist.
func QueueGuards(b *pgx.Batch, guards []*lineage.Lineage, inserted func(lineage.Ref)) {
	for part := range slices.Chunk(guards, guardBatch) {
		var partner, key, contents, document, messageID, stamp, purgeOn pgbulk.Column
		for _, g := range part {
			partner.Text(g.Partner)
			key.Bytes(g.Key[:])
			contents.Bytes(g.Contents[0][:])
			document.UUID(g.Documents[0])
			messageID.Text(g.MessageID)
			stamp.Text(g.Stamp)
			purgeOn.Date(g.PurgeOn)
		}
		pgbulk.Queue(b, `
			insert into document_key (partner_id, document_key, contents, document_ids, message_id, stamp, purge_on)
			select unnest($1::text[]), unnest($2::bytea[]), unnest($3::bytea[]), array[unnest($4::uuid[])], unnest($5::text[]), unnest($6::text[]),
				unnest($7::date[])
			on conflict do nothing
			returning partner_id, document_key`, &partner, &key, &contents, &document, &messageID, &stamp, &purgeOn,
		).Query(func(rows pgx.Rows) error {
			defer rows.Close()
			var r lineage.Ref
			var k []byte
			for rows.Next() {
				if err := rows.Scan(&r.Partner, &k); err != nil {
					return err
				}
				r.Key = [32]byte(k)
				inserted(r)
			}
			return rows.Err()
		})
	}
}

// QueueGuardLock locks the existing rows of the given document keys, which must be sorted. Read the rows with
// QueueGuardRead afterwards.
func QueueGuardLock(b *pgx.Batch, refs []lineage.Ref) {
	for part := range slices.Chunk(refs, guardBatch) {
		partner, key := splitGuards(part)
		b.Queue(`select g.partner_id from `+eachGuard(` for update`), partner, key)
	}
}

// eachGuard returns a FROM clause that looks up the keys in $1 and $2 one by one, in order. With a join, the planner would
// read the whole table while that is small.
func eachGuard(lock string) string {
	return `unnest((select $1::text[]), (select $2::bytea[])) as k (partner_id, document_key) cross join lateral (
		select * from document_key d
		where d.partner_id = k.partner_id collate "C" and ` + pgrows.Seek("d.document_key", "k.document_key") + lock + `) as g`
}

// QueueGuardRead reads the existing rows of the given document keys and stores them in guards.
func QueueGuardRead(b *pgx.Batch, refs []lineage.Ref, guards map[lineage.Ref]*lineage.Lineage) {
	for part := range slices.Chunk(refs, guardBatch) {
		partner, key := splitGuards(part)
		b.Queue(`
			select g.partner_id, g.document_key, g.contents, g.document_ids, coalesce(g.message_id, ''), g.stamp, g.imported, g.purge_on
			from `+eachGuard(""), partner, key,
		).Query(func(rows pgx.Rows) error {
			defer rows.Close()
			for rows.Next() {
				var g lineage.Lineage
				var key, contents []byte
				if err := rows.Scan(&g.Partner, &key, &contents, &g.Documents, &g.MessageID, &g.Stamp, &g.Imported, &g.PurgeOn); err != nil {
					return err
				}
				g.Key = [32]byte(key)
				for c := range slices.Chunk(contents, 32) {
					g.Contents = append(g.Contents, [32]byte(c))
				}
				guards[g.Ref] = &g
			}
			return rows.Err()
		})
	}
}

// QueueGuardChanges updates the rows of the keys that have changed.
func QueueGuardChanges(b *pgx.Batch, guards []*lineage.Lineage) {
	for _, g := range guards {
		if !g.Changed() {
			continue
		}
		contents := []byte{} // the column is not null, and an imported key has no contents
		for _, c := range g.Contents {
			contents = append(contents, c[:]...)
		}
		b.Queue(`
			update document_key set contents = $3, document_ids = $4, stamp = $5, purge_on = greatest(purge_on, $6),
				seen_at = case when not imported then now() end
			where partner_id = $1 and document_key = $2`,
			g.Partner, g.Key[:], contents, g.Documents, g.Stamp, g.PurgeOn)
	}
}

func splitGuards(refs []lineage.Ref) (partners []string, keys pgtype.FlatArray[[]byte]) {
	partners, keys = make([]string, len(refs)), make(pgtype.FlatArray[[]byte], len(refs))
	for i := range refs {
		partners[i], keys[i] = refs[i].Partner, refs[i].Key[:]
	}
	return partners, keys
}
