package outbound

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/expiry"
)

// ExpireForgotten deletes the expired records of the submissions that a restore has removed.
func ExpireForgotten(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	return expiry.Rows{Table: "outbound_forgotten", Time: "t.submitted_at", Then: `
		delete from outbound_forgotten_number where (partner_id, outbound_id) in (select partner_id, outbound_id from expired)`,
	}.Expire(ctx, tx, s)
}
