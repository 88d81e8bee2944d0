package purge

import (
	"context"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/partners"
)

// releaseHeld is step 6. It moves rows whose hold has ended from the held partition to the month in which they expire,
// or to the current month if that has passed.
func (r *run) releaseHeld(ctx context.Context) error {
	for _, t := range monthlyTables {
		held, err := t.table.PartnersHeld(ctx, r.Pool)
		if err != nil {
			return err
		}
		for _, partner := range held {
			p := r.rules.Partners[partner]
			if p == nil || p.InForce.LegalHold {
				continue
			}
			after := uuid.Nil
			if err := r.inBatches(ctx, func(tx pgx.Tx, _ tally) (bool, error) {
				rows, err := readBatch(ctx, tx, t.kind, partner, pgpartition.Held, after)
				if err != nil || len(rows) == 0 || r.rules.legalHold(partner) {
					return false, err
				}
				r.onCommit = func() { after = rows[len(rows)-1].ID }
				return true, r.releaseRows(ctx, tx, t.kind, partner, p.InForce, idsOf(rows))
			}); err != nil {
				return err
			}
		}
	}
	return nil
}

// releaseRows moves those of the given rows that no hold covers. It leaves a payload that a key still points to in the
// held partition, because the gateway moves that when it releases the key.
func (r *run) releaseRows(ctx context.Context, tx pgx.Tx, kind, partner string, periods partners.Retention, ids []uuid.UUID) error {
	keep, err := r.retainedIDs(ctx, tx, partner, kind, ids)
	if err != nil {
		return err
	}
	referenced, err := dedup.PointedAt(ctx, tx, partner, ids)
	if err != nil {
		return err
	}
	byMonth := map[time.Time][]uuid.UUID{}
	for _, id := range ids {
		if referenced[id] || keep[id] && kind != kindEvents { // step 5 protects an undelivered event in any month
			continue
		}
		to := latestMonth(kind, id, periods, pgpartition.Of(r.rules.Now, 0))
		byMonth[to] = append(byMonth[to], id)
	}
	for to, ids := range byMonth {
		if err := moveRows(ctx, tx, kind, partner, ids, pgpartition.Held, to); err != nil {
			return err
		}
	}
	return nil
}
