package purge

import (
	"context"
	"fmt"
	"math"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/expiry"
)

// reportRetention is how long reports are kept.
const reportRetention = `interval '400 days'`

// purgeReports deletes expired reports, but never that of the current run.
func (r *run) purgeReports(ctx context.Context) error {
	if _, err := r.Pool.Exec(ctx, `
		with old as (delete from purge_run where started_at < now() - `+reportRetention+` and run_id <> $1 returning run_id)
		delete from purge_step where run_id in (select run_id from old)`, r.id); err != nil {
		return fmt.Errorf("delete old purge reports: %w", err)
	}
	return nil
}

// expireReports deletes a partner's lines from the reports, if its period for records is shorter than theirs.
func expireReports(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	s.Limit = math.MaxInt32 // there are few
	_, err := expiry.Rows{Table: "purge_step", Time: `(select started_at from purge_run r where r.run_id = t.run_id)`}.Expire(ctx, tx, s)
	return nil, err // counting them would add the partner to this report
}
