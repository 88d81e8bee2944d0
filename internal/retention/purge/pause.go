package purge

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/outbox"
)

// Errors for operator actions that would change nothing.
var (
	ErrPausedAlready = errors.New("the purge is already paused")
	ErrNotPaused     = errors.New("the purge is not paused")
	ErrNotJumped     = errors.New("no database clock jump is awaiting confirmation")
)

// Pause returns an audited change that calls PauseTx. The change fails with an error that wraps ErrPausedAlready if
// the purge is already paused.
func Pause(by, reason string) outbox.Change {
	return requireChange(ErrPausedAlready, func(ctx context.Context, tx pgx.Tx) (bool, error) { return PauseTx(ctx, tx, by, reason) })
}

// Resume returns an audited change that calls ResumeTx. The change fails with an error that wraps ErrNotPaused if the
// purge is not paused.
func Resume() outbox.Change { return requireChange(ErrNotPaused, ResumeTx) }

func requireChange(unchanged error, do func(context.Context, pgx.Tx) (bool, error)) outbox.Change {
	return func(ctx context.Context, tx pgx.Tx) error {
		done, err := do(ctx, tx)
		if err == nil && !done {
			return unchanged
		}
		return err
	}
}

// PauseTx stops the purge after its current transaction and prevents new runs until ResumeTx. It returns false if the
// purge was already paused.
func PauseTx(ctx context.Context, tx pgx.Tx, by, reason string) (bool, error) {
	tag, err := tx.Exec(ctx, `update purge set paused_at = now(), paused_by = $1, paused_for = $2 where paused_at is null`, by, reason)
	if err != nil {
		return false, fmt.Errorf("pause the purge: %w", err)
	}
	return tag.RowsAffected() == 1, nil
}

// ResumeTx ends a pause. It returns false if the purge was not paused.
func ResumeTx(ctx context.Context, tx pgx.Tx) (bool, error) {
	tag, err := tx.Exec(ctx, `update purge set paused_at = null, paused_by = '', paused_for = '' where paused_at is not null`)
	if err != nil {
		return false, fmt.Errorf("resume the purge: %w", err)
	}
	return tag.RowsAffected() == 1, nil
}
