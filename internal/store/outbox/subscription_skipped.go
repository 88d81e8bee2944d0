package outbox

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
)

// countEarlier returns the number of documents that precede the start of a subscription, and that a backfill would send. It counts
// up to MaxBackfill.
func countEarlier(ctx context.Context, tx pgx.Tx, name string) (n int, err error) {
	var text []byte
	err = tx.QueryRow(ctx, `select spec from subscription where name = $1 for update`, name).Scan(&text)
	if errors.Is(err, pgx.ErrNoRows) {
		return 0, ErrNoSubscription
	}
	var spec Spec
	if err == nil {
		spec, err = decodeSpec(text)
	}
	if err == nil && slices.Contains(spec.BackfillTypes(), DocumentCreated) {
		err = tx.QueryRow(ctx, `
			select count(*) from (
				select from subscription s cross join partner p cross join lateral (
					select from outbox where partner_id = p.partner_id and xid < s.from_xid and type = $2
						and coalesce(body ->> 'type', '') <> all($3::text[]) and (not $4 or `+hasEffect+`) limit $5) as o
				where s.name = $1 and `+covers("p.partner_id")+` limit $5) as earlier`,
			name, DocumentCreated, spec.skippedTypes(), spec.Originals, MaxBackfill).Scan(&n)
	}
	if err != nil {
		return 0, fmt.Errorf("count the documents that precede subscription %s: %w", name, err)
	}
	return n, nil
}

// noteSkipped stores how many documents precede a new subscription. The number outlasts their events.
func noteSkipped(ctx context.Context, tx pgx.Tx, name string) error {
	n, err := countEarlier(ctx, tx, name)
	if err == nil && n > 0 {
		_, err = tx.Exec(ctx, `update subscription set skipped = $2 where name = $1`, name, n)
	}
	return err
}

// ReducingSkipped returns a backfill that also deducts the documents that it queues from Subscription.Skipped.
func ReducingSkipped(name string, backfill Change) Change {
	return func(ctx context.Context, tx pgx.Tx) error {
		before, err := countEarlier(ctx, tx, name)
		if err != nil {
			return err
		}
		if err := backfill(ctx, tx); err != nil {
			return err
		}
		after, err := countEarlier(ctx, tx, name)
		if err == nil {
			_, err = tx.Exec(ctx, `update subscription set skipped = greatest(skipped - $2, $3) where name = $1 and skipped > 0`,
				name, before-after, after)
		}
		return err
	}
}
