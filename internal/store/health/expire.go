package health

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/expiry"
)

// ExpireFailures clears the failures of services that have not been tried within every partner's period. Their text may
// quote a document.
func ExpireFailures(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	return expiry.Rows{Table: "service_health", Owner: "''::text", Time: "t.due_at", Where: `t.failure <> '' or t.witnesses <> '{}'`,
		Set: `failure = '', witnesses = '{}'`}.Expire(ctx, tx, s)
}
