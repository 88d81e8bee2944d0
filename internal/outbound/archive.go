package outbound

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Finished identifies a message of which nothing more is expected, and says since when.
type Finished struct {
	At time.Time
	ID uuid.UUID
}

// FinishedBetween returns up to limit of a partner's messages that still have their content, and that finished after the
// given message and before the given time, in that order.
func FinishedBetween(ctx context.Context, q pgpartition.Querier, partner string, after Finished, before time.Time, limit int) ([]Finished, error) {
	list, err := pgrows.All(ctx, q, pgx.RowToStructByPos[Finished], `
		select m.* from unnest($2::text[]) as c (class), lateral (
			select finished_at, outbound_id from outbound_message
			where partner_id = $1 and (content_id is null) = false and class = c.class and finished_at >= $3 and finished_at < $5
				and (finished_at, outbound_id) > ($3, $4)
			order by 1, 2 limit $6) as m
		order by 1, 2 limit $6`, partner, append(msgtype.ClassNames(), ""), after.At, after.ID, before, limit)
	if err != nil {
		return nil, fmt.Errorf("list the finished outbound messages of %s: %w", partner, err)
	}
	return list, nil
}

// WithEvidence returns the IDs of the history entries of m that have evidence, in order.
func (s *Store) WithEvidence(ctx context.Context, m *Message) ([]uuid.UUID, error) {
	ids, err := pgrows.All(ctx, s.Pool, pgx.RowTo[uuid.UUID], `
		select entry_id from outbound_entry where partner_id = $1 and outbound_id = $2 and evidence is not null order by 1`, m.Partner, m.ID)
	if err != nil {
		return nil, fmt.Errorf("list the evidence of outbound message %s: %w", m.ID, err)
	}
	return ids, nil
}
