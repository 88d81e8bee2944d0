package purge

import (
	"context"
	"fmt"
)

// reportRetention is how long reports are kept.
const reportRetention = `interval '400 days'`

// purgeReports is step 7. It deletes expired reports, but never that of the current run.
func (r *run) purgeReports(ctx context.Context) error {
	if _, err := r.Pool.Exec(ctx, `
		with old as (delete from purge_run where started_at < now() - `+reportRetention+` and run_id <> $1 returning run_id)
		delete from purge_step where run_id in (select run_id from old)`, r.id); err != nil {
		return fmt.Errorf("delete old purge reports: %w", err)
	}
	return nil
}
