package doccheck

import (
	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/lineage"
)

// queuePurgedVersions marks the earlier versions that have been purged as replaced. Each version expires on its own, so a
// key can outlive the rows that record which of its documents have ended. Only the last one may then still be live.
func queuePurgedVersions(b *pgx.Batch, guards map[lineage.Ref]*lineage.Lineage) {
	of := map[uuid.UUID]*lineage.Lineage{}
	var partners []string
	var ids []uuid.UUID
	for _, gd := range guards {
		for _, id := range gd.Documents[:max(0, len(gd.Documents)-1)] {
			of[id] = gd
			partners, ids = append(partners, gd.Partner), append(ids, id)
		}
	}
	if len(ids) == 0 {
		return
	}
	b.Queue(`
		select k.document_id from unnest($1::text[], $2::uuid[]) as k (partner_id, document_id)
		where not exists (
			select from document d where d.partner_id = k.partner_id collate "C" and d.document_id = k.document_id offset 0)`,
		partners, ids,
	).Query(func(rows pgx.Rows) error {
		var id uuid.UUID
		_, err := pgx.ForEachRow(rows, []any{&id}, func() error {
			of[id].Over(id, lineage.End{Superseded: true})
			return nil
		})
		return err
	})
}
