package purge

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/platform/expiry"
	"github.com/edigw/edigw/months"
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

// purgeBeyondLimit deletes the rows of the monthly tables that are older than their partner's limit, although their month
// has not ended. Their originals have expired too, so the archive needs no copy.
func (r *run) purgeBeyondLimit(ctx context.Context) error {
	for _, table := range monthlyTables {
		due, err := r.withRowsBeyondLimit(ctx, r.Pool, table.table)
		if err != nil {
			return err
		}
		for _, partner := range due {
			after := uuid.Nil
			if err := r.inBatches(ctx, func(tx pgx.Tx, t tally) (bool, error) {
				rows, last, err := r.pageBeyondLimit(ctx, tx, partner, table.kind, after)
				if err != nil {
					return false, err
				}
				for _, row := range rows {
					t.add(partner, table.kind, "", row.Has)
				}
				r.onCommit = func() { after = last }
				if err := deleteAnyMonth(ctx, tx, table.kind, partner, rows); err != nil {
					return false, err
				}
				err = r.checkNoneRetained(ctx, tx, partner, table.kind, idsOf(rows))
				if errors.Is(err, errRetained) { // a hold has appeared since the page was read
					return false, errRulesChanged
				}
				return last != uuid.Nil, err
			}); err != nil {
				return err
			}
		}
	}
	return nil
}

// pageBeyondLimit returns the next rows that purgeBeyondLimit may delete, and a cursor that is uuid.Nil at the end.
func (r *run) pageBeyondLimit(ctx context.Context, tx pgx.Tx, partner, kind string, after uuid.UUID) ([]months.Row, uuid.UUID, error) {
	rows, err := readBatch(ctx, tx, kind, partner, time.Time{}, after)
	cutoff := r.rules.limitCutoff(partner)
	rows = slices.DeleteFunc(rows, func(row months.Row) bool { return !idTime(row.ID).Before(cutoff) })
	if err != nil || len(rows) == 0 {
		return nil, uuid.Nil, err
	}
	last := rows[len(rows)-1].ID
	needed, err := r.neededRows(ctx, tx, partner, kind, idsOf(rows))
	return slices.DeleteFunc(rows, func(row months.Row) bool {
		return needed[row.ID] || row.Month.Equal(months.Held) || r.hasPassed(row.Month)
	}), last, err
}

func deleteAnyMonth(ctx context.Context, tx pgx.Tx, kind, partner string, rows []months.Row) error {
	byMonth := map[time.Time][]uuid.UUID{}
	for _, row := range rows {
		byMonth[row.Month] = append(byMonth[row.Month], row.ID)
	}
	for month, ids := range byMonth {
		if _, err := deleteRows(ctx, tx, kind, partner, ids, month); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) previewBeyondLimit(ctx context.Context, tx pgx.Tx, changed []string) error {
	for _, table := range monthlyTables {
		due, err := r.withRowsBeyondLimit(ctx, tx, table.table)
		if err != nil {
			return err
		}
		for _, partner := range due {
			for after, more := uuid.Nil, true; more; more = after != uuid.Nil {
				rows, last, err := r.pageBeyondLimit(ctx, tx, partner, table.kind, after)
				if err != nil {
					return err
				}
				for _, row := range rows {
					deletedByStep1 := slices.Contains(changed, partner) && r.hasPassed(r.purgeMonth(partner, table.kind, row))
					if !deletedByStep1 {
						r.tally.add(partner, table.kind, "", row.Has)
					}
				}
				after = last
			}
		}
	}
	return nil
}

// limitStoredKeys makes stored keys due at their partner's limit. They are written with twice the deduplication window.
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
		t.add(c.Owner, "drift_copies", "", months.Has{Rows: c.Rows, Bytes: c.Bytes})
	}
	return len(counts) > 0, err
}
