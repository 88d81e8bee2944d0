package baselines

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// PurgeGaps deletes the sequence gaps that were closed before the time given for their partner.
func PurgeGaps(ctx context.Context, tx pgx.Tx, before map[string]time.Time) error {
	if _, err := tx.Exec(ctx, `delete from sequence_gap where closed_at < ($1::jsonb ->> partner_id)::timestamptz`, before); err != nil {
		return fmt.Errorf("purge closed gaps: %w", err)
	}
	return nil
}
