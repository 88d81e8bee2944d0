package outbox

import (
	"context"
	"fmt"
	"strconv"

	"github.com/google/uuid"
)

// Oldest examines the events of the partners that transactions from since onwards have committed, and returns the
// lowest event ID that is less than below, or uuid.Nil. Pass next as since in the following call: every transaction is
// then examined once, however late it commits.
func (f Feed) Oldest(ctx context.Context, partners []string, since uint64, below uuid.UUID) (oldest uuid.UUID, next uint64, err error) {
	var id *uuid.UUID
	if err := f.Pool.QueryRow(ctx, `
		select s.xmin, (
			select min(e.event_id::text collate "C")::uuid from unnest($1::text[]) as p (id) cross join lateral (
				select event_id from outbox
				where partner_id = p.id collate "C" and xid >= $2::text::xid8 and xid < s.xmin order by xid offset 0) as e
			where e.event_id < $3)
		from (select pg_snapshot_xmin(pg_current_snapshot()) as xmin offset 0) as s`,
		partners, strconv.FormatUint(since, 10), below).Scan(&next, &id); err != nil {
		return uuid.Nil, 0, fmt.Errorf("look for late events: %w", err)
	}
	if id != nil {
		oldest = *id
	}
	return oldest, next, nil
}
