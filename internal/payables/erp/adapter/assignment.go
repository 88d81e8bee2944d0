package adapter

import (
	"errors"
	"fmt"
)

// AssignmentWriter is a BooksReader that links its entries to orders. It writes Invoice.Assignments as they are, and never
// looks for an order, a line or a conversion itself. Its orders and receipts are read even without the three-way match.
//
// Assignments are made for each attempt, after Lookup has shown that no earlier one can arrive.
type AssignmentWriter interface {
	WritesAssignments()
}

// WritesAssignments reports whether an adapter for invoices or despatch advices is an AssignmentWriter.
func WritesAssignments(a Adapter) bool {
	var inner any = a
	if wrapped, ok := a.(advices); ok {
		inner = wrapped.AdviceReceiver
	}
	_, ok := inner.(AssignmentWriter)
	return ok
}

// ErrOrderChanged is the error of a delivery whose assignments name an order line that the ERP no longer offers. The next
// attempt gets new ones.
var ErrOrderChanged = InvoiceOnly(fmt.Errorf("%w: %w", ErrNotDone, errors.New("an order has changed since the books were read")))
