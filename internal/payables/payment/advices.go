package payment

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/shipment"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/store/documents"
)

// advicePeriod is how long after its receipt a released invoice is compared with a despatch advice that arrives late.
const advicePeriod = 30 * 24 * time.Hour

// queueInvoicesOfAdvices marks the invoices that may bill newly arrived despatch advices. Matching reports only those
// whose order is on record.
func (b *batch) queueInvoicesOfAdvices(ctx context.Context, writes *pgx.Batch, advices documents.Refs) error {
	const headersAtOnce = 100
	var keys []int64
	for chunk := range slices.Chunk(advices, headersAtOnce) {
		headers, err := chunk.Load(ctx, b.tx, documents.WithDetail)
		if err != nil {
			return err
		}
		a := &assessment{tx: b.tx, partners: b.partners, register: map[uuid.UUID]suppliers.Resolved{}}
		if err := a.findSuppliers(ctx, headers); err != nil {
			return err
		}
		if err := a.findScopes(ctx); err != nil {
			return err
		}
		for i := range headers {
			d := &headers[i]
			names := matching.AdviceNames(&d.Document)
			day := cmp.Or(shipment.ConsignmentOf(&d.Document).Date, d.IssueDate)
			for _, scope := range a.scopes[d.ID] {
				keys = append(keys, billing.DeliveryProbes(scope.organisation, scope.supplier, names)...)
				keys = append(keys, billing.LoadProbes(scope.organisation, scope.supplier, d.OrderReference, day)...)
			}
		}
	}
	if len(keys) > 0 { // the range on the key has the same purpose as in keyScans
		writes.Queue(`
			update payment set due = true
			where not due and (status <> 'released' or received_at > $3) and document_id = any (array(
				select c.document_id from unnest($1::int8[]) as key cross join lateral (
					select document_id from payment_bill_key where bill_key between key and key
					order by bill_key desc, document_id desc limit $2) as c))`,
			keys, billing.MaxCrowd, b.Now().Add(-advicePeriod))
	}
	return nil
}
