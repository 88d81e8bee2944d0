package purge

import (
	"context"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/postgres/pgpartition"
)

// purgeMonth returns the month in which a row expires under the periods in force. A row does not record which period
// applies to it, so that is inferred from its present month and every period that the partner has had. If several
// periods explain the month, the latest result is used, so that nothing is deleted early. If none does, as for a
// payload that was once held, the row never moves to an earlier month.
func (r *run) purgeMonth(partner, kind string, row pgpartition.Row) time.Time {
	p := r.rules.Partners[partner]
	if p == nil || row.Month.Equal(pgpartition.Held) {
		return row.Month
	}
	at := idTime(row.ID)
	var to time.Time
	for _, old := range p.Ever() {
		for _, c := range periodsFor(kind, old, p.InForce) {
			if m := pgpartition.Of(at, c.now); pgpartition.Of(at, c.old).Equal(row.Month) && m.After(to) {
				to = m
			}
		}
	}
	if to.IsZero() {
		return latestMonth(kind, row.ID, p.InForce, row.Month)
	}
	return to
}

// relocation is a set of rows with the same present and new month.
type relocation struct {
	from, to time.Time
	ids      []uuid.UUID
	size     pgpartition.Has
}

// planRelocation returns the rows that must move to another month, and those that have expired under the new periods
// although their present month has not ended. It omits rows that are already in the right month, and rows that must be
// kept; step 5 deals with those when their month ends.
func (r *run) planRelocation(ctx context.Context, q pgpartition.Querier, partner, kind string, rows []pgpartition.Row) (moves []*relocation, expired []pgpartition.Row, err error) {
	current := pgpartition.Of(r.rules.Now, 0)
	var candidates []uuid.UUID
	to := make([]time.Time, len(rows))
	for i, row := range rows {
		if to[i] = r.purgeMonth(partner, kind, row); to[i].Before(current) || isPayloadKind(kind) && !to[i].Equal(row.Month) {
			candidates = append(candidates, row.ID)
		}
	}
	var keep map[uuid.UUID]bool
	if len(candidates) > 0 {
		if keep, err = r.retainedIDs(ctx, q, partner, kind, candidates); err != nil {
			return nil, nil, err
		}
	}
	var owed map[string]map[uuid.UUID]string
	if len(candidates) > 0 && isPayloadKind(kind) {
		if owed, err = r.owedPayloads(ctx, q); err != nil {
			return nil, nil, err
		}
	}
	move := func(row pgpartition.Row, to time.Time) {
		for _, p := range moves {
			if p.from.Equal(row.Month) && p.to.Equal(to) {
				p.ids, p.size = append(p.ids, row.ID), p.size.Plus(row.Has)
				return
			}
		}
		moves = append(moves, &relocation{row.Month, to, []uuid.UUID{row.ID}, row.Has})
	}
	for i, row := range rows {
		switch {
		case row.Month.Equal(pgpartition.Held):
		case to[i].Before(current):
			// If the present month has ended too, step 5 drops the row.
			if !row.Month.Before(current) && !keep[row.ID] && owed[partner][row.ID] == "" && !r.rules.legalHold(partner) {
				expired = append(expired, row)
			}
		case r.rules.legalHold(partner) && row.Month.Before(current), isPayloadKind(kind) && keep[row.ID]: // step 5 moves it to the held partition
		case !to[i].Equal(row.Month):
			move(row, to[i])
		}
	}
	return moves, expired, nil
}
