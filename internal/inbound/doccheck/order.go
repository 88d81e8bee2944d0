package doccheck

import (
	"context"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgtx"
)

// Events are ordered by the ID of their transaction, which gets that ID before it locks a document number. So the
// transaction that locks second, and posts the later version, can have the lower ID. It then starts again, with an ID
// above that of every committed transaction.

// Overtaken reports whether the events of the check would precede those of a stored version that it ends or succeeds. partner
// owns the interchange of an operator's decision. Overtaken sends no statement if all documents are new.
func (ck *Check) Overtaken(ctx context.Context, tx *pgtx.Tx, partner string) (overtaken bool, err error) {
	var earlier storedVersions
	omitted := map[uuid.UUID]bool{}
	for _, d := range ck.Omitted() {
		earlier.add(partner, d.ID)
		omitted[d.ID] = true
	}
	for _, x := range ck.Ended {
		earlier.add(x.Partner, x.Old)
	}
	// A decision cancels an omitted document without locking its number, so only the row orders the two writers.
	earlier.queueLock(tx.Batch, func(void uuid.UUID) { overtaken = overtaken || omitted[void] })
	for _, placed := range ck.placements {
		for _, d := range placed.earlier {
			earlier.add(d.Partner, d.ID)
		}
	}
	if len(earlier.ids) == 0 {
		return false, nil
	}
	earlier.queueWrittenLater(tx.Batch, func() { overtaken = true })
	err = tx.Flush(ctx)
	return overtaken, wrap("check the order of versions", err)
}

// storedVersions lists documents in parallel slices.
type storedVersions struct {
	partners []string
	ids      []uuid.UUID
}

func (s *storedVersions) add(partner string, id uuid.UUID) {
	s.partners, s.ids = append(s.partners, partner), append(s.ids, id)
}

const fromStoredVersions = `
	from unnest($1::text[], $2::uuid[]) as k (partner_id, document_id)
	join document d on d.partner_id = k.partner_id collate "C" and d.document_id = k.document_id`

// queueLock locks the documents, and calls void for each that has been replaced or cancelled.
func (s *storedVersions) queueLock(b *pgx.Batch, void func(uuid.UUID)) {
	if len(s.ids) == 0 {
		return
	}
	b.Queue(`select d.document_id, d.superseded_by is not null or d.cancelled_by is not null`+fromStoredVersions+`
		order by d.partner_id, d.document_id for no key update of d`, s.partners, s.ids,
	).Query(func(rows pgx.Rows) error {
		var id uuid.UUID
		var isVoid bool
		_, err := pgx.ForEachRow(rows, []any{&id, &isVoid}, func() error {
			if isVoid {
				void(id)
			}
			return nil
		})
		return err
	})
}

// queueWrittenLater calls found if a transaction with a higher ID has posted or changed one of the documents. The
// function age counts from this transaction's ID. Its lower bound excludes old rows whose 32-bit ID has wrapped around.
func (s *storedVersions) queueWrittenLater(b *pgx.Batch, found func()) {
	b.Queue(`select `+fromStoredVersions+`
		where age(d.xmin) < 0 and age(d.xmin) > age(pg_snapshot_xmax(pg_current_snapshot())::xid)
		limit 1`, s.partners, s.ids,
	).Query(func(rows pgx.Rows) error {
		if rows.Next() {
			found()
		}
		return rows.Err()
	})
}
