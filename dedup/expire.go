package dedup

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/expiry"
)

// ExpireImportedNumbers deletes the expired document keys that were imported from a former gateway.
func ExpireImportedNumbers(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	return expiry.Rows{Table: "document_key", Time: expiry.LastVersionOf("t"), Where: "t.imported"}.Expire(ctx, tx, s)
}

// ExpireImports deletes the descriptions of the imports that are older than every partner's period.
func ExpireImports(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	return expiry.Rows{Table: "key_import", Owner: "''::text", Time: "coalesce(t.finished_at, t.started_at)"}.Expire(ctx, tx, s)
}

// UnderLegalHold returns the messages that are under legal hold, and the IDs of their alerts.
func UnderLegalHold(ctx context.Context, q pgrows.Querier) (messages []Ref, alerts []string, err error) {
	var r Ref
	var own []string
	add := func() {
		messages = append(messages, r)
		alerts = append(alerts, own...)
	}
	if err := pgrows.Each(ctx, q, []any{&r.Partner, &r.ID, &own}, add, `
		select partner_id, message_id, array(
			select alert_id::text from drift_alert a where a.partner_id = h.partner_id and a.message_id = h.message_id)
		from legal_hold h`); err != nil {
		return nil, nil, fmt.Errorf("read legal holds: %w", err)
	}
	return messages, alerts, nil
}
