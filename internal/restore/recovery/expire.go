package recovery

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/expiry"
)

// ExpireMessages ends the wait for a partner's missing messages once the latest restore is older than the period. They go
// together, because resending the rest would otherwise count as having resent all.
func ExpireMessages(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	const waitEnded = `t.partner_id not in (
		select partner_id from recovery_message where restored_at >= (@before::jsonb ->> partner_id)::timestamptz)`
	messages, err := expiry.Rows{Table: "recovery_message", Time: "t.restored_at", Where: waitEnded}.Expire(ctx, tx, s)
	if err != nil {
		return nil, err
	}
	contents, err := expiry.Rows{Table: "recovery_content", Time: "t.restored_at", Where: waitEnded}.Expire(ctx, tx, s)
	return append(messages, contents...), err
}

// ExpireDeliveries forgets which acknowledgements, notices and originals were delivered before a restore.
func ExpireDeliveries(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	return expiry.Rows{Table: "recovery_delivery", Time: "t.restored_at"}.Expire(ctx, tx, s)
}

// ExpireDecisions deletes the expired decisions that a restore had removed. One that has yet to be applied is kept, unless
// it only waits for a refused payload to be resent.
func ExpireDecisions(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	return expiry.Rows{Table: "recovery_decision", Owner: `coalesce(t.decision ->> 'partner', '')`, Time: "t.at",
		Where: `t.outcome <> 'waiting' or t.decision ? 'refused'`}.Expire(ctx, tx, s)
}
