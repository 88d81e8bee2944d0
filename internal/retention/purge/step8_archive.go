package purge

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/projection/archive"
)

// kindOriginals is the name of archived originals in reports.
const kindOriginals = "originals"

// purgeArchive is step 8. It marks the expired packs in a transaction, which excludes new legal holds, and then deletes
// their objects.
func (r *run) purgeArchive(ctx context.Context) error {
	partners, err := r.findDue(ctx, r.withOldPacks)
	if err != nil {
		return err
	}
	for _, partner := range partners {
		if r.rules.isLimited(partner) {
			if err := r.guard.SplitAt(ctx, r.archivePolicy(partner), r.rules.limitCutoff(partner)); err != nil {
				return err
			}
		}
		if err := r.guard.SeparateHeld(ctx, r.archivePolicy(partner)); err != nil {
			return err
		}
		if err := r.inBatches(ctx, func(tx pgx.Tx, t tally) (bool, error) {
			return false, r.expireArchive(ctx, tx, t, partner)
		}); err != nil {
			return err
		}
	}
	return r.guard.DeleteExpired(ctx)
}

func (r *run) previewArchive(ctx context.Context, tx pgx.Tx) error {
	partners, err := r.withOldPacks(ctx, tx)
	if err != nil {
		return err
	}
	for _, partner := range partners {
		if err := r.expireArchive(ctx, tx, r.tally, partner); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) expireArchive(ctx context.Context, q pgpartition.Querier, t tally, partner string) error {
	if r.rules.Partners[partner] == nil { // without its settings, nothing says that its period has ended
		return nil
	}
	e, err := archive.Expire(ctx, q, archive.PolicyOf(r.rules.Retentions, partner, false), !r.preview)
	t.add(partner, kindOriginals, "", e.Deleted)
	t.add(partner, kindOriginals, LegalHold, e.Held)
	t.add(partner, kindOriginals, InForce, e.Locked)
	return err
}
