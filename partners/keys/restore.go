package keys

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
)

// RetireAgainTx repeats a retirement that a restore has undone, or returns ErrUnknown if no such key is in use. Unlike
// [Store.RetireTx], it ignores routes that name the key: the restore has undone their change too, and the key may be
// compromised.
func RetireAgainTx(ctx context.Context, tx pgx.Tx, id uuid.UUID, at time.Time) error {
	if err := alone(ctx, tx); err != nil {
		return err
	}
	tag, err := tx.Exec(ctx, `
		with predecessor as (
			update private_key set use_until = null
			where key_id in (select successor_of from private_key where key_id = $1 and retired_at is null)
				and retired_at is null and use_until > $2)
		update private_key set retired_at = $2 where key_id = $1 and retired_at is null`, id, at)
	if err != nil {
		return fmt.Errorf("retire key %s again: %w", id, err)
	}
	if tag.RowsAffected() == 0 {
		return ErrUnknown
	}
	return nil
}
