package payment

import (
	"context"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
)

// This file keeps the verdicts of an old process out of the decisions during a rolling upgrade.

// needsComparison reports whether matching may not have reached x: an old process has released it, or it comes from a
// backfill.
func (b *batch) needsComparison(x *Payment) bool {
	backfilled := x.unchecked() && precedesChecks(b.partners[x.Partner], x.ReceivedAt)
	if !x.Unverified && !backfilled || b.compared[x.Document] {
		delete(b.compared, x.Document)
		return false
	}
	b.unverified = append(b.unverified, documents.Ref{Partner: x.Partner, ID: x.Document})
	return true
}

// compareUnverified compares the orders of those invoices. It follows the transaction, because matching takes its locks first.
func (b *batch) compareUnverified(ctx context.Context) error {
	if len(b.unverified) == 0 {
		return nil
	}
	if done, err := b.Matcher.CompareNow(ctx, b.unverified); !done {
		b.Waiting = true
		return err
	}
	for _, r := range b.unverified {
		b.compared[r.ID] = true
	}
	b.More = true
	return nil
}

// awaitsVerdict reports whether an old process may have written the verdict of x, which then stays due. The pass
// lets matching catch up.
func (b *batch) awaitsVerdict(a *assessment, x *Payment) bool {
	if !a.verdicts[x.Document].Outdated || !a.invoices[x.Document].Live {
		return false
	}
	if x.isNew {
		queueInserts(&a.writes, []*Payment{x}, map[uuid.UUID]outbox.Place{})
	} else if x.Unverified {
		b.compared[x.Document] = true
	}
	b.outdated = true
	b.Waiting = true
	return true
}
