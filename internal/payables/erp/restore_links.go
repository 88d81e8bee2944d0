package erp

// A restored draft keeps its links to order lines, which another invoice may have taken since the withdrawal. The draft
// then stays withdrawn, and a new delivery gets new assignments.

import (
	"context"
	"slices"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/books"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/store/documents"
)

// linksFit reports whether the order lines of a withdrawn entry are still open for it. known is Progress.Assigned.
// Progress.Restoring already reserves the lines against later jobs.
func (r *run) linksFit(ctx context.Context, known bool, assignments []ledger.Assignment) (bool, error) {
	if !adapter.WritesAssignments(r.adapter) || known && len(assignments) == 0 {
		return true, nil
	}
	s := r.store
	destination, err := s.Destination(ctx, r.destination.Name) // the lane's copy has an earlier state of the books
	if err != nil {
		return false, err
	}
	b := &destination.Books
	if !b.HasCurrentOrders(s.Now()) {
		return false, errOrdersUnread
	}
	if !known {
		linkable, err := r.mayHaveLinks(ctx, b)
		return !linkable, err
	}
	var ids []string
	for _, x := range assignments {
		ids = append(ids, x.Order)
	}
	numbers, err := b.OrderNumbers(ctx, s.Pool, ids)
	if err != nil {
		return false, err
	}
	defer r.lane.orders.lock(numbers)()
	accounts, err := r.readAccounts(ctx, b, numbers, nil, &matching.Linked{})
	return assignmentsFit(assignments, accounts), err
}

// mayHaveLinks reports whether the ERP has an order that an entry with unknown links could bill.
func (r *run) mayHaveLinks(ctx context.Context, b *books.Books) (bool, error) {
	matched, err := matching.OrderNumbers(ctx, r.store.Pool, documents.Refs{{Partner: r.partner, ID: r.document}})
	if err != nil || len(matched) > 0 {
		return true, err
	}
	return b.HasOrdersOf(ctx, r.store.Pool, recordOf(&r.ref).Vendor)
}

// assignmentsFit reports whether the assignments bill no order line twice.
func assignmentsFit(assignments []ledger.Assignment, accounts []*chain.OrderAccount) bool {
	open := map[string]decimal.Decimal{}
	for _, x := range assignments {
		open[x.OrderLine] = open[x.OrderLine].Add(x.Quantity)
	}
	for _, a := range accounts {
		for _, order := range append(slices.Clip(a.Returns), a.Order) {
			for i := range order.Lines {
				line := &order.Lines[i]
				if quantity, assigned := open[line.ID]; assigned && !order.Cancelled && lineTakes(a, line, quantity) {
					delete(open, line.ID)
				}
			}
		}
	}
	return len(open) == 0
}

// lineTakes reports whether an order line has room for a quantity, which is negative for a credit or deduction.
func lineTakes(a *chain.OrderAccount, line *ledger.OrderLine, quantity decimal.Decimal) bool {
	others := a.Billed[line.ID]
	total := others.Add(quantity)
	if quantity.IsNegative() {
		return total.GreaterThanOrEqual(decimal.Min(decimal.Zero, line.Quantity.Decimal()))
	}
	return !others.IsPositive() || total.LessThanOrEqual(billableOf(a, line))
}

func billableOf(a *chain.OrderAccount, line *ledger.OrderLine) (quantity decimal.Decimal) {
	switch {
	case line.Received.Valid():
		return line.Received.Decimal()
	case !a.ThreeWay || line.Service || line.BilledOnOrder:
		return line.Quantity.Decimal()
	}
	for _, r := range a.Receipts {
		if r.OrderLine == line.ID && !r.Cancelled {
			quantity = quantity.Add(r.Quantity.Decimal())
		}
	}
	return quantity
}
