package gateway

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/store/documents"
)

// checkERPStatus looks at the ERP's reports on the documents that a decision replaces or cancels. A booked invoice is
// noted for reversal. A paid invoice refuses the decision, because a reversal does not bring the money back and the
// replacement would be paid as well. So does a booked document of another class, whose goods have been received.
func (x *decisionTask) checkERPStatus(ctx context.Context, tx *pgtx.Tx) error {
	ended := map[string][]uuid.UUID{} // by partner
	payable := map[uuid.UUID]bool{}
	for _, s := range x.pl.check.Ended {
		ended[s.Partner] = append(ended[s.Partner], s.Old)
		payable[s.Old] = msgtype.ClassOf(s.Class).Payable
	}
	for _, d := range x.omitted() {
		ended[x.ref.Partner] = append(ended[x.ref.Partner], d.ID)
		payable[d.ID] = msgtype.ClassOf(d.Class).Payable
	}
	if len(ended) == 0 {
		return nil
	}
	x.pl.toReverse = map[uuid.UUID]bool{}
	refused := &Refusal{Code: InBooks}
	check := func(id uuid.UUID, number string, r documents.Report) {
		if payable[id] && r.Is == documents.Posted {
			x.pl.toReverse[id] = true
			return
		}
		report := fmt.Sprintf("run `edigw documents report %s refused` unless the ERP reports the reversal", id)
		remedy := "to allow this decision, reverse the document in the ERP, and then " + report
		if payable[id] {
			remedy = "keep the original and ask the supplier to credit or invoice the difference, or else undo the " +
				"payment and the entry in the ERP, and then " + report
		}
		refused.Why = append(refused.Why, fmt.Sprintf("document %s was reported as %s by %s on %s: %s",
			number, r.Is, r.By, r.At.UTC().Format(time.DateOnly), remedy))
	}
	for _, partner := range slices.Sorted(maps.Keys(ended)) {
		documents.QueueInBooks(tx.Batch, partner, ended[partner], check)
	}
	if err := tx.Flush(ctx); err != nil {
		return fmt.Errorf("read the ERP status: %w", err)
	}
	return refused.orNil()
}
