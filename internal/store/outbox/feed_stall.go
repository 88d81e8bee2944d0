package outbox

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// stallAfter is how long an open transaction may withhold an event before that counts as a stall.
const stallAfter = time.Minute

// Stalled reports an open transaction that has withheld events from consumers or from the payment checks for more
// than a minute. since is the time of the first such event, and holder is as for [Subscriptions.Holder]. Without a stall,
// and while the feed's index is being built, holder is empty.
//
// The age is taken from the event, because PostgreSQL hides the start of another role's transaction.
func (f Feed) Stalled(ctx context.Context) (since time.Time, holder string, err error) {
	err = f.Pool.QueryRow(ctx, `
		select created_at from (
			select created_at from outbox
			where `+feedIndexed+` and `+inFeed+`
				and xid >= `+slowestHorizon+` and xid < pg_snapshot_xmax(pg_current_snapshot())
			order by xid limit 1) as withheld
		where created_at < now() - $1::interval`, stallAfter).Scan(&since)
	if errors.Is(err, pgx.ErrNoRows) {
		return time.Time{}, "", nil
	} else if err != nil {
		return time.Time{}, "", fmt.Errorf("look for withheld events: %w", err)
	}
	holder, err = Subscriptions(f).Holder(ctx)
	return since, holder, err
}

// Withheld counts the documents whose events wait for an open transaction, up to 10,000.
func (f Feed) Withheld(ctx context.Context) (documents int, err error) {
	err = f.Pool.QueryRow(ctx, `
		select count(*) from (
			select from outbox where `+inFeed+` and xid >= `+slowestHorizon+` and type = $1 order by xid limit $2) as withheld`,
		DocumentCreated, maxCounted).Scan(&documents)
	if err != nil {
		return 0, fmt.Errorf("count the withheld documents: %w", err)
	}
	return documents, nil
}
