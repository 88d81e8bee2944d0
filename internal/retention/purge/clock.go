package purge

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/outbox"
)

// The limits on how far the clock may move between two checks. A small step back is a normal correction, and a step
// forward may be downtime of all gateways.
const (
	maxClockBackward = `interval '5 minutes'`
	maxClockForward  = `interval '3 days'`
)

// clockJumped is the SQL condition that the clock has moved beyond those limits since purge.seen_at.
const clockJumped = `(now() < seen_at - ` + maxClockBackward + ` or now() > seen_at + ` + maxClockForward + `)`

// Look compares the database clock with its value at the previous check. A jump blocks the purge until an operator
// confirms the clock; see Confirm.
func (p *Purger) Look(ctx context.Context) error {
	if _, err := p.Pool.Exec(ctx, `
		update purge set
			jumped_from = case when jumped_at then coalesce(jumped_from, seen_at) else jumped_from end,
			jumped_to = case when jumped_at then now() else jumped_to end,
			seen_at = now()
		from (select `+clockJumped+` as jumped_at from purge) j`); err != nil {
		return fmt.Errorf("check the database clock: %w", err)
	}
	return nil
}

// ConfirmTx accepts the current database time as correct. It returns false if no jump was recorded.
func ConfirmTx(ctx context.Context, tx pgx.Tx) (bool, error) {
	tag, err := tx.Exec(ctx, `update purge set jumped_from = null, jumped_to = null, seen_at = now() where jumped_from is not null`)
	if err != nil {
		return false, fmt.Errorf("confirm the clock: %w", err)
	}
	return tag.RowsAffected() == 1, nil
}

// Confirm returns an audited change that calls ConfirmTx. The change fails with an error that wraps ErrNotJumped if
// there is no clock jump to confirm.
func Confirm() outbox.Change { return requireChange(ErrNotJumped, ConfirmTx) }
