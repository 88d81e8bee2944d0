package expiry

import (
	"context"
	"encoding/binary"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Cutoffs has, for each partner, the time before which its rows are due for some work.
type Cutoffs map[string]time.Time

// Due returns, in order, the partners for which a query has a row. It uses one statement, so that a job need not visit the
// others. In the query, due.partner is the partner, due.before is its cutoff, and due.before_id is the lowest UUIDv7 of that
// time. The args are numbered from $4.
func (c Cutoffs) Due(ctx context.Context, q pgrows.Querier, query string, args ...any) ([]string, error) {
	if len(c) == 0 {
		return nil, nil
	}
	var partners []string
	var times []time.Time
	var ids []uuid.UUID
	for partner, before := range c {
		var id uuid.UUID
		binary.BigEndian.PutUint64(id[:8], uint64(max(before.UnixMilli(), 0))<<16)
		partners = append(partners, partner)
		times = append(times, before)
		ids = append(ids, id)
	}
	list, err := pgrows.All(ctx, q, pgx.RowTo[string], `
		select partner from (
			select partner collate "C", before, before_id
			from unnest($1::text[], $2::timestamptz[], $3::uuid[]) as c (partner, before, before_id)) as due
		where exists (`+query+` offset 0) order by 1`, append([]any{partners, times, ids}, args...)...)
	if err != nil {
		return nil, fmt.Errorf("find the partners that have work: %w", err)
	}
	return list, nil
}
