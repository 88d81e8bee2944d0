package doctor

import (
	"context"

	"github.com/jackc/pgx/v5/pgxpool"
)

// payables runs the checks of accounts payable, unless every organisation has payment checks off.
func (d *doctor) payables(ctx context.Context, pool *pgxpool.Pool) {
	organisations, err := d.partners(pool).Organisations(ctx)
	if err != nil {
		d.Fail("organisations", "try again", "%v", err)
		return
	}
	checking := map[string]bool{}
	for _, o := range organisations {
		if o.ChecksPayments() {
			checking[o.ID] = true
		}
	}
	if len(checking) > 0 {
		d.erpDestinations(ctx, pool)
		d.unguardedRoutes(ctx, pool, checking)
	}
}
