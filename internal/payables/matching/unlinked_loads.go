package matching

import (
	"cmp"
	"context"
	"slices"

	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/shipment"
	"github.com/edigw/edigw/internal/store/documents"
)

// needsLoads reports whether only the despatch advices of u's order can show what was despatched for it.
func (u *Unlinked) needsLoads() bool {
	citesNoDelivery := u.onRecord != nil && len(u.onRecord) == 0
	citesOnlyOrder := citesNoDelivery && u.Invoice.OrderReference != ""
	namesLoad := u.summary.Consignment.Ladings != nil || u.Overlaps
	return citesOnlyOrder && namesLoad && !u.Settled
}

// findLoads sets the despatch advices of the invoices that cite none, but have their order and their bill of lading or
// delivery date.
func (x *investigation) findLoads(ctx context.Context) error {
	var orders documents.Refs
	citing := map[documents.Ref][]*Unlinked{}
	for _, u := range x.list {
		if !u.needsLoads() {
			continue
		}
		for _, partner := range slices.Compact(slices.Sorted(slices.Values(append([]string{u.Invoice.Partner}, u.Routes...)))) {
			order := documents.Ref{Partner: partner, Number: u.Invoice.OrderReference}
			if citing[order] == nil {
				orders = append(orders, order)
			}
			citing[order] = append(citing[order], u)
		}
	}
	if orders == nil {
		return nil
	}
	advices := map[documents.Ref]documents.Refs{}
	if err := orders.EachCiting(ctx, x.tx, func(order documents.Ref, d *model.Document) {
		if d.Class == model.ClassDespatch && !shipment.IsReturn(d.TypeCode) && docnumber.Same(order.Number, d.OrderReference) {
			advices[order] = append(advices[order], documents.Ref{Partner: order.Partner, ID: d.ID})
		}
	}); err != nil {
		return err
	}
	for _, order := range orders {
		refs := advices[order]
		if refs == nil {
			continue
		}
		slices.SortFunc(refs, func(a, b documents.Ref) int { return slices.Compare(b.ID[:], a.ID[:]) })
		if err := x.searchLoads(ctx, citing[order], refs); err != nil {
			return err
		}
	}
	return nil
}

func (x *investigation) searchLoads(ctx context.Context, invoices []*Unlinked, advices documents.Refs) error {
	for chunk := range slices.Chunk(advices, headersAtOnce) {
		headers, err := chunk.Load(ctx, x.tx, documents.WithDetail)
		if err != nil {
			return err
		}
		for _, u := range invoices {
			for i := range headers {
				x.considerLoad(u, &headers[i])
			}
		}
	}
	return nil
}

func (x *investigation) considerLoad(u *Unlinked, advice *documents.Stored) {
	stated, advised := u.summary.Consignment, shipment.ConsignmentOf(&advice.Document)
	stated.Date = cmp.Or(stated.Date, u.Invoice.IssueDate)
	advised.Date = cmp.Or(advised.Date, advice.IssueDate)
	basis := stated.Bills(advised)
	if basis == shipment.Unrelated || !u.mayBill(&advice.Document) {
		return
	}
	if !x.isFromSupplier(u, &documents.Candidate{Document: advice.Document, Partner: advice.Partner}) {
		return
	}
	ref := documents.Ref{Partner: advice.Partner, ID: advice.ID}
	cancelled := advice.CancelledBy != nil
	switch {
	case basis == shipment.ByLading && (advice.Live || cancelled):
		u.byLading = true
		u.addAdvice(ref, &advice.Document)
	case u.Overlaps && advice.Live:
		u.sameDay = append(u.sameDay, ref)
		u.names = append(u.names, AdviceNames(&advice.Document)...)
	}
}
