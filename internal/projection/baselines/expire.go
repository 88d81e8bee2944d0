package baselines

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/expiry"
)

// ExpireSeries deletes the series of references that have not been used within the period, unless a gap is open or due.
func ExpireSeries(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	return expiry.Rows{Table: "habit_series", Time: "t.last_at", Where: `t.due_at is null and not exists (
		select from sequence_gap g where g.partner_id = t.partner_id and g.series = t.series and g.closed_at is null)`,
	}.Expire(ctx, tx, s)
}

// ExpireEvidence clears the traffic baseline of the partners that have sent nothing within the period. The row stays,
// because it also says which deliveries have been counted.
func ExpireEvidence(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	return expiry.Rows{Table: "habit", Time: `(t.evidence ->> 'last')::timestamptz`, Where: `t.evidence -> 'deliveries' <> '0'`,
		Set: `evidence = '{}'`}.Expire(ctx, tx, s)
}
