package outbox

import (
	"context"
	"fmt"
	"strconv"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// Oldest examines the events of the partners that transactions from since onwards have committed, and returns the
// lowest event ID that is less than below, or uuid.Nil. Pass next as since in the following call: every transaction is
// then examined once, however late it commits.
func (f Feed) Oldest(ctx context.Context, partners []string, since uint64, below uuid.UUID) (oldest uuid.UUID, next uint64, err error) {
	type result struct {
		Next   uint64
		Oldest uuid.UUID
	}
	rows, err := pgbulk.Page(ctx, f.Pool, `
		select s.xmin, coalesce((
			select min(event_id::text collate "C")::uuid from (
				select partner_id, event_id from outbox
				where `+inFeed+` and xid >= $2::text::xid8 and xid < s.xmin order by xid offset 0) as e
			where cardinality($1::text[]) > 0 and event_id < $3 and partner_id = any($1)), $4)
		from (select pg_snapshot_xmin(pg_current_snapshot()) as xmin offset 0) as s`,
		[]any{partners, strconv.FormatUint(since, 10), below, uuid.Nil}, pgx.RowToStructByPos[result])
	if err != nil {
		return uuid.Nil, 0, fmt.Errorf("look for late events: %w", err)
	}
	return rows[0].Oldest, rows[0].Next, nil
}
