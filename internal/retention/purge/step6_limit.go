package purge

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/store/expiry"
)

// limitCutoff returns the time before which retention.at_most leaves nothing of a partner. It is the zero time if the
// partner has no limit or is under legal hold.
func (r rules) limitCutoff(partner string) time.Time {
	p := r.Partners[partner]
	if p == nil || p.InForce.AtMost == 0 || p.InForce.LegalHold {
		return time.Time{}
	}
	return r.today().Add(-p.InForce.AtMost)
}

func (r rules) isLimited(partner string) bool { return !r.limitCutoff(partner).IsZero() }

func (r *run) limitedPartners() []string {
	return slices.DeleteFunc(r.partnerIDs(), func(id string) bool { return !r.rules.isLimited(id) })
}

// limitStoredKeys makes stored keys due at their partner's limit. Their stored dates ignore the limit.
func (r *run) limitStoredKeys(ctx context.Context) error {
	due, err := r.findDue(ctx, r.withLateStoredKeys)
	if err != nil {
		return err
	}
	for _, partner := range due {
		after := ""
		if err := r.inBatches(ctx, func(tx pgx.Tx, t tally) (bool, error) {
			next, more, err := r.rescheduleStoredKeys(ctx, tx, t, partner, after)
			r.onCommit = func() { after = next }
			return more, err
		}); err != nil {
			return err
		}
	}
	return nil
}

// limitDriftCopies deletes a batch of the drift copies whose partner's limit is shorter than their fixed period.
func (r *run) limitDriftCopies(ctx context.Context, tx pgx.Tx, t tally) (more bool, err error) {
	s := expiry.Sweep{Before: r.rules.cutoffs(r.rules.limitCutoff), Limit: r.batchSize(), Preview: r.preview}
	if len(s.Before) == 0 {
		return false, nil
	}
	counts, err := dedup.ExpireCopies(ctx, tx, s)
	for _, c := range counts {
		t.add(c.Owner, "drift_copies", "", pgpartition.Has{Rows: c.Rows, Bytes: c.Bytes})
	}
	return len(counts) > 0, err
}
