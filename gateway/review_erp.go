package gateway

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/platform/pgtx"
)

// checkERPStatus refuses a decision that replaces or cancels a document which the ERP system has reported as posted or
// paid. The decision is allowed once the document is reversed there and reported as refused. A correction sent by the
// partner is held for the same reason; see package posting.
func (x *decisionTask) checkERPStatus(ctx context.Context, tx *pgtx.Tx) error {
	var ids []uuid.UUID
	for _, s := range x.pl.check.Ended {
		ids = append(ids, s.Old)
	}
	for _, d := range x.omitted() {
		ids = append(ids, d.ID)
	}
	if len(ids) == 0 {
		return nil
	}
	refused := &Refusal{Code: InBooks}
	documents.QueueInBooks(tx.Batch, x.ref.Partner, ids, func(_ uuid.UUID, number string, r documents.Report) {
		refused.Why = append(refused.Why, fmt.Sprintf("document %s was reported as %s by %s on %s: to allow this decision, reverse the document in the ERP system and report it as refused",
			number, r.Is, r.By, r.At.UTC().Format(time.DateOnly)))
	})
	if err := tx.Flush(ctx); err != nil {
		return fmt.Errorf("read the ERP status: %w", err)
	}
	return refused.orNil()
}
