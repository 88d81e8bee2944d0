package purge

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/outbox"
)

// Errors for operator actions that would change nothing.
var (
	ErrPausedAlready = errors.New("the purge is already paused")
	ErrNotPaused     = errors.New("the purge is not paused")
	ErrNotJumped     = errors.New("no database clock jump is awaiting confirmation")
)

// Pause returns an audited change that calls PauseTx. The change fails with an error that wraps ErrPausedAlready if
// the purge is already paused.
func Pause(by, why string) outbox.Change {
	return orElse(ErrPausedAlready, func(ctx context.Context, tx pgx.Tx) (bool, error) { return PauseTx(ctx, tx, by, why) })
}

// Resume returns an audited change that calls ResumeTx. The change fails with an error that wraps ErrNotPaused if the
// purge is not paused.
func Resume() outbox.Change { return orElse(ErrNotPaused, ResumeTx) }

// Confirm returns an audited change that calls ConfirmTx. The change fails with an error that wraps ErrNotJumped if
// there is no clock jump to confirm.
func Confirm() outbox.Change { return orElse(ErrNotJumped, ConfirmTx) }

func orElse(not error, do func(context.Context, pgx.Tx) (bool, error)) outbox.Change {
	return func(ctx context.Context, tx pgx.Tx) error {
		done, err := do(ctx, tx)
		if err == nil && !done {
			return not
		}
		return err
	}
}
