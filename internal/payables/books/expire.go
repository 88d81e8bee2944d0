package books

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/expiry"
)

// ForgetOrders removes some of a destination's orders from matching.
type ForgetOrders func(ctx context.Context, tx pgx.Tx, organisation, destination string, numbers []string) error

// Expire returns the function that deletes the invoices, orders and receipts that were loaded by API or file before their
// organisation's period. The books that an adapter reads follow the ERP instead, and vendor blocks last until lifted.
func Expire(forget ForgetOrders) expiry.Func {
	return func(ctx context.Context, tx pgx.Tx, s expiry.Sweep) (counts []expiry.Count, err error) {
		list, err := InUse(ctx, tx)
		if err != nil {
			return nil, err
		}
		for _, b := range list {
			owner := expiry.OrganisationPrefix + b.Organisation
			before, limited := s.Before[owner]
			if !limited || b.Source != "" {
				continue
			}
			n, err := b.expire(ctx, tx, s, before, forget)
			if err != nil {
				return nil, fmt.Errorf("purge the books of %s: %w", b.Destination, err)
			}
			if n > 0 {
				counts = append(counts, expiry.Count{Owner: owner, Rows: int64(n)})
			}
			if n >= s.Limit && !s.Preview { // keep the transaction short
				break
			}
		}
		return counts, nil
	}
}

func (b *Books) expire(ctx context.Context, tx pgx.Tx, s expiry.Sweep, before time.Time, forget ForgetOrders) (int, error) {
	expired, err := b.expired(ctx, tx, s, before)
	if err != nil || s.Preview || len(expired) == 0 {
		return len(expired), err
	}
	// A load holds the lock for minutes. It may also change what has expired, so look again.
	var locked bool
	if err := tx.QueryRow(ctx, `select pg_try_advisory_xact_lock(`+lockKey+`)`, b.Destination).Scan(&locked); err != nil || !locked {
		return 0, err
	}
	if expired, err = b.expired(ctx, tx, s, before); err != nil || len(expired) == 0 {
		return 0, err
	}
	u := &Update{tx: tx, orders: map[string]bool{}, touched: map[ledger.Kind][]int64{}}
	if err := tx.QueryRow(ctx, `select `+Column+` from (select $1::text as name) as d`, b.Destination).Scan(&u.Books); err != nil {
		return 0, err
	}
	n, err := u.remove(ctx, expired)
	if err != nil {
		return 0, err
	}
	if len(u.orders) > 0 {
		if err := forget(ctx, tx, b.Organisation, b.Destination, slices.Collect(maps.Keys(u.orders))); err != nil {
			return 0, err
		}
	}
	return n, u.Save(ctx)
}

// expired returns about Limit expired records, or all for a preview. The records of an order expire together, and the order
// first, because it would seem unbilled without its invoices. A record that is dated up to a year after the end of the
// period waits, because the horizon would not cover it.
func (b *Books) expired(ctx context.Context, tx pgx.Tx, s expiry.Sweep, before time.Time) (expired []int64, err error) {
	old, err := pgrows.All(ctx, tx, pgx.RowTo[int64], `
		select ref from books_record
		where destination = $1 and kind <> $2 and stored_at < $3 and day not between $4 + 1 and $4 + 366 and `+isPublished+`
		order by kind <> $5, ref`, b.Destination, ledger.Blocks, before, before.Unix()/(24*60*60), ledger.Orders)
	if err != nil {
		return nil, err
	}
	isOld := make(map[int64]bool, len(old))
	for _, ref := range old {
		isOld[ref] = true
	}
	for part := range slices.Chunk(old, chunkRecords) {
		records, err := pgrows.All(ctx, tx, scanStored, `select `+storedColumns+` from books_record where ref = any ($1)`, part)
		if err != nil {
			return nil, err
		}
		var keys []int64
		for _, r := range records {
			for _, number := range ordersOf(r.record) {
				keys = append(keys, orderKey(b.Destination, number))
			}
		}
		found, err := find(ctx, tx, keys, unlimited)
		if err != nil {
			return nil, err
		}
		inUse := func(number string) bool {
			return number != "" && slices.ContainsFunc(found[orderKey(b.Destination, number)], func(r *stored) bool { return !isOld[r.ref] })
		}
		for _, r := range records {
			if !slices.ContainsFunc(ordersOf(r.record), inUse) {
				expired = append(expired, r.ref)
			}
		}
		if len(expired) >= s.Limit && !s.Preview {
			break
		}
	}
	return expired, nil
}
