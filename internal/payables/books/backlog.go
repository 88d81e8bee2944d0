package books

// Matching many orders in one transaction would delay the event feed. They are matched a page at a time instead, and the
// books count as outdated until the last page.

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

const ordersPerPage = 500

// ErrPostpone is the result with which the function passed to Purchases moves its orders to the backlog.
var ErrPostpone = errors.New("the orders are to be matched later")

func (u *Update) postponeOrders(ctx context.Context, orders []string) error {
	var b pgx.Batch
	for numbers := range slices.Chunk(orders, ordersPerPage) {
		b.Queue(`insert into books_load (load_id, destination, orders) values (gen_random_uuid(), $1, $2)`, u.Destination, numbers)
		u.Backlog++
	}
	if err := u.tx.SendBatch(ctx, &b).Close(); err != nil {
		return fmt.Errorf("store the orders that wait for matching: %w", err)
	}
	return nil
}

// TakeBacklog adds up to the given number of pages to the orders that Purchases passes on.
func (u *Update) TakeBacklog(ctx context.Context, pages int) error {
	taken, err := pgrows.All(ctx, u.tx, pgx.RowTo[[]string], `
		delete from books_load
		where load_id = any (array(select load_id from books_load where destination = $1 and orders is not null limit $2))
		returning orders`, u.Destination, pages)
	if err != nil {
		return fmt.Errorf("take the orders that wait for matching: %w", err)
	}
	for _, number := range slices.Concat(taken...) {
		u.orders[number] = true
	}
	u.Backlog = max(u.Backlog-pages, 0)
	return nil
}
