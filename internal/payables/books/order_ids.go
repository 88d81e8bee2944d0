package books

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// OrderNumbers returns the numbers of the stored orders with the given IDs. A return stands for its order.
func (b *Books) OrderNumbers(ctx context.Context, q pgrows.Querier, ids []string) ([]string, error) {
	refs := make([]int64, len(ids))
	for i, id := range ids {
		refs[i] = recordRef(b.Destination, ledger.Orders, id)
	}
	numbers, err := pgrows.All(ctx, q, pgx.RowTo[string], `
		select distinct coalesce(record ->> 'return_of', record ->> 'number') from books_record
		where ref = any ($1) and `+isPublished, refs)
	if err != nil {
		return nil, fmt.Errorf("read the numbers of the orders: %w", err)
	}
	return numbers, nil
}

// HasOrdersOf reports whether any order of a vendor is stored.
func (b *Books) HasOrdersOf(ctx context.Context, q pgrows.Querier, vendor ledger.Vendor) (bool, error) {
	keys, err := pgrows.All(ctx, q, pgx.RowTo[int64], `select key from books_key where key = any ($1) limit 1`,
		vendorKeys(ledger.Orders, b.Organisation, AliasesOf(vendor)))
	if err != nil {
		return false, fmt.Errorf("look for the vendor's orders: %w", err)
	}
	return len(keys) > 0, nil
}
