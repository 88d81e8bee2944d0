package outbound

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// HaveOrders returns those of the partners for which an order has been submitted.
func (s *Store) HaveOrders(ctx context.Context, partners []string) ([]string, error) {
	list, err := pgrows.All(ctx, s.Pool, pgx.RowTo[string], `
		select id from unnest($1::text[]) as id where id = (
			select min(partner_id) from outbound_document
			where header ->> 'class' = 'order' and header ->> 'test' = 'false' and partner_id >= id)`, partners)
	if err != nil {
		return nil, fmt.Errorf("find the partners that were sent orders: %w", err)
	}
	return list, nil
}
