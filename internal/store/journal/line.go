package journal

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// Line returns the first journal row of the partner's delivery at.ID whose interchange number is at least at.Seq. It
// returns nil if there is no such row.
func (r Reader) Line(ctx context.Context, partner string, at Position) (*Delivery, error) {
	rows, err := r.Pool.Query(ctx, `
		select `+deliveryColumns+`
		from delivery
		where partner_id = $1 and delivery_id = $2 and seq >= $3
		order by seq limit 1`, partner, at.ID, at.Seq)
	if err != nil {
		return nil, fmt.Errorf("look for delivery %s: %w", at.ID, err)
	}
	d, err := pgx.CollectOneRow(rows, scanDelivery)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("look for delivery %s: %w", at.ID, err)
	}
	return d, nil
}
