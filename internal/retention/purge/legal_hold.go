package purge

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/projection/archive"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
)

// Hold returns the change that places a legal hold on a message and its dependent data. If the key has been purged,
// the hold covers the remaining documents, deliveries and archived originals. The change waits for any running purge
// transaction to end,
// so all data that exists when the hold is committed is kept. The error wraps dedup.ErrHeldAlready or
// dedup.ErrNoSuchKey.
func Hold(h dedup.LegalHold) func(context.Context, pgx.Tx) error {
	return func(ctx context.Context, tx pgx.Tx) error {
		// A run locks this row before it changes any data; see renewLease.
		if _, err := tx.Exec(ctx, `select from purge for share`); err != nil {
			return fmt.Errorf("place a legal hold on message %s of partner %s: %w", h.MessageID, h.Partner, err)
		}
		done, err := dedup.HoldTx(ctx, tx, h, func(ctx context.Context, tx pgx.Tx) (bool, error) {
			found, err := documents.OfMessage(ctx, tx, h.Partner, h.MessageID)
			if err != nil || found {
				return found, err
			}
			if found, err = journal.Brought(ctx, tx, h.Partner, h.MessageID); err != nil || found {
				return found, err
			}
			return archive.HasMessage(ctx, tx, h.Partner, h.MessageID)
		})
		if err == nil && !done {
			return dedup.ErrHeldAlready
		}
		return err
	}
}
