package purge

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/retention/inventory"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// selection names expired rows of a monthly table that do not wait for the end of their month.
type selection struct {
	kind     string
	month    time.Time                      // zero for all months that have not ended
	from     func(partner string) time.Time // if set, no row is older than this
	cutoff   func(partner string) time.Time // the rows are older than this; zero if the partner has none
	except   func(partner string, row pgpartition.Row) bool
	archived bool // the originals outlast the rows, so their copies must be verified
}

// start returns the cursor that precedes a partner's rows.
func (s selection) start(partner string) uuid.UUID {
	if s.from == nil || s.from(partner).Unix() <= 0 {
		return uuid.Nil
	}
	return journal.IDAt(s.from(partner))
}

// selections returns the rows that are beyond their partner's limit, and those that work or a hold has kept beyond their month.
func (r *run) selections() (list []selection) {
	for _, t := range monthlyTables {
		list = append(list, r.beyondLimit(t.kind))
		list = append(list, r.overdue(t.kind)...)
		if r.preview {
			list = append(list, r.overdueOnRelease(t.kind))
		}
	}
	return list
}

func (r *run) beyondLimit(kind string) selection {
	return selection{
		kind:   kind,
		cutoff: func(partner string) time.Time { return r.rules.limitCutoff(partner) },
		except: func(_ string, row pgpartition.Row) bool {
			return row.Month.Equal(pgpartition.Held) || r.hasPassed(row.Month)
		},
	}
}

// overdue selects the rows that were moved to the current month because they were needed when their own month ended.
func (r *run) overdue(kind string) (list []selection) {
	for i := range periodsFor(kind, partners.Retention{}, partners.Retention{}) {
		list = append(list, selection{
			kind:     kind,
			month:    pgpartition.Of(r.rules.Now, 0),
			archived: isPayloadKind(kind),
			from:     func(partner string) time.Time { return r.overdueSpans(kind, partner)[i].From },
			cutoff:   func(partner string) time.Time { return r.overdueSpans(kind, partner)[i].Before },
			except: func(partner string, row pgpartition.Row) bool { // beyondLimit selects these
				return idTime(row.ID).Before(r.rules.limitCutoff(partner))
			},
		})
	}
	return list
}

// overdueSpans returns the creation times at which a row in the current month is overdue: a period ended before this month, and
// none ends in it. Each period has one span, which may be zero. No row is in an earlier month than its period gives, once step 1
// has applied that period.
func (r *run) overdueSpans(kind, partner string) (spans [2]inventory.Span) {
	p := r.rules.Partners[partner]
	if p == nil || p.InForce.LegalHold || !r.applied[partner].hasApplied(p) {
		return spans
	}
	periods := periodsFor(kind, p.InForce, p.InForce)
	usual, other := periods[0].now, periods[len(periods)-1].now
	shorter, longer := min(usual, other), max(usual, other)
	if kind == kindDeliveries { // only a legal hold keeps these, and releaseRows gives them the longer period
		shorter = usual
	}
	start := pgpartition.Of(r.rules.Now, 0)
	end := start.AddDate(0, 1, 1) // an ID can be a little later than the time that chose the month
	spans[0].Before = start.Add(-longer)
	if from, before := end.Add(-longer), start.Add(-shorter); from.Before(before) {
		spans[1] = inventory.Span{From: from, Before: before}
	}
	return spans
}

// overdueOnRelease selects, for a preview, the rows that a run would release from the held partition and then delete.
func (r *run) overdueOnRelease(kind string) selection {
	return selection{
		kind:  kind,
		month: pgpartition.Held,
		cutoff: func(partner string) time.Time {
			if r.rules.legalHold(partner) {
				return time.Time{}
			}
			return r.rules.Now
		},
		except: func(partner string, row pgpartition.Row) bool {
			isBeyondLimit := idTime(row.ID).Before(r.rules.limitCutoff(partner))
			return !isBeyondLimit && !r.hasPassed(latestMonth(kind, row.ID, r.rules.Partners[partner].InForce, time.Time{}))
		},
	}
}

// eachSelection calls each for every selection and partner that may have rows.
func (r *run) eachSelection(ctx context.Context, q pgpartition.Querier, each func(selection, string) error) error {
	for _, s := range r.selections() {
		due, err := r.withSelectedRows(ctx, q, s)
		if err != nil {
			return err
		}
		for _, partner := range due {
			if err := each(s, partner); err != nil {
				return err
			}
		}
	}
	return nil
}

// purgeRows deletes the selections, except for the rows that are still needed.
func (r *run) purgeRows(ctx context.Context) error {
	return r.eachSelection(ctx, r.Pool, func(s selection, partner string) error {
		after := s.start(partner)
		return r.inBatches(ctx, func(tx pgx.Tx, t tally) (bool, error) {
			rows, last, err := r.selectedPage(ctx, tx, s, partner, after)
			if err == nil && s.archived {
				err = r.requireSecured(partner, idsOf(rows))
			}
			if err != nil {
				return false, err
			}
			r.onCommit = func() { after = last }
			return last != uuid.Nil, r.deleteUnneeded(ctx, tx, t, s.kind, partner, rows)
		})
	})
}

// selectedPage returns the next rows that purgeRows may delete, and a cursor that is uuid.Nil at the end.
func (r *run) selectedPage(ctx context.Context, tx pgx.Tx, s selection, partner string, after uuid.UUID) ([]pgpartition.Row, uuid.UUID, error) {
	rows, err := readBatch(ctx, tx, s.kind, partner, s.month, after)
	cutoff := s.cutoff(partner)
	rows = slices.DeleteFunc(rows, func(row pgpartition.Row) bool { return !idTime(row.ID).Before(cutoff) })
	if err != nil || len(rows) == 0 {
		return nil, uuid.Nil, err
	}
	last := rows[len(rows)-1].ID
	rows = slices.DeleteFunc(rows, func(row pgpartition.Row) bool { return s.except(partner, row) })
	if len(rows) == 0 {
		return nil, last, nil
	}
	needed, err := r.neededRows(ctx, tx, partner, s.kind, idsOf(rows))
	var referenced map[uuid.UUID]bool // see releaseRows
	if err == nil && s.month.Equal(pgpartition.Held) {
		referenced, err = dedup.PointedAt(ctx, tx, partner, idsOf(rows))
	}
	return slices.DeleteFunc(rows, func(row pgpartition.Row) bool { return needed[row.ID] || referenced[row.ID] }), last, err
}

// deleteUnneeded deletes and counts rows of any months. It returns errRulesChanged if a hold has appeared since they were read.
func (r *run) deleteUnneeded(ctx context.Context, tx pgx.Tx, t tally, kind, partner string, rows []pgpartition.Row) error {
	if len(rows) == 0 {
		return nil
	}
	for _, row := range rows {
		t.add(partner, kind, "", row.Has)
	}
	if err := deleteAnyMonth(ctx, tx, kind, partner, rows); err != nil {
		return err
	}
	err := r.checkNoneRetained(ctx, tx, partner, kind, idsOf(rows))
	if errors.Is(err, errRetained) {
		return errRulesChanged
	}
	return err
}

func (r *run) previewRows(ctx context.Context, tx pgx.Tx, changed []string) error {
	return r.eachSelection(ctx, tx, func(s selection, partner string) error {
		for after, more := s.start(partner), true; more; more = after != uuid.Nil {
			rows, last, err := r.selectedPage(ctx, tx, s, partner, after)
			if err != nil {
				return err
			}
			for _, row := range rows {
				deletedByStep1 := slices.Contains(changed, partner) && r.hasPassed(r.purgeMonth(partner, s.kind, row))
				if !deletedByStep1 {
					r.tally.add(partner, s.kind, "", row.Has)
				}
			}
			after = last
		}
		return nil
	})
}
