package gateway

import (
	"context"
	"fmt"

	"github.com/edigw/edigw/internal/postgres/pgtx"
)

var errOvertaken = fmt.Errorf("a concurrent transaction has written an earlier version of a document: %w", errRestart)

// checkVersionOrder returns errOvertaken unless the plan's events will follow those of every earlier version.
func (pl *plan) checkVersionOrder(ctx context.Context, tx *pgtx.Tx) error {
	if len(pl.results) == 0 {
		return nil
	}
	partner := ""
	if pl.ruling != nil {
		partner = pl.results[0].key.Partner
	}
	overtaken, err := pl.check.Overtaken(ctx, tx, partner)
	if err == nil && overtaken {
		return errOvertaken
	}
	return err
}
