// Package erptest has an ERP in memory, with an adapter whose faults a test scripts, and the interface to the real ERPs
// that tests start.
package erptest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/store/documents"
)

// Fault is what happens to one delivery.
type Fault int

// The faults.
const (
	None         Fault = iota
	Down               // the connection is refused
	LostRequest        // a timeout, and the ERP gets nothing
	LostResponse       // a timeout, although the ERP has booked it
	SlowCommit         // a timeout; the ERP books it at the next call of Settle
	CrashBefore        // the adapter panics, as if the process had died
	CrashAfter
	Refuse
)

// The values of the setting "answers".
const (
	Lookup     = "lookup"     // the ERP can be asked, can withdraw invoices and lists its suppliers
	Repeatable = "repeatable" // it ignores a repeated ID
	Blind      = "blind"
)

// Booking is an entry of the ERP.
type Booking struct {
	adapter.Entry
	Invoice adapter.Invoice
}

// Live reports whether the entry can be paid.
func (b *Booking) Live() bool { return b.Status != documents.Refused }

// ERP books whatever it receives. Set its fields, and use the bookings, only while no adapter is running.
type ERP struct {
	Next       func(*adapter.Invoice) Fault // called for each delivery; nil means no faults
	Committed  func(*Booking)               // may be nil
	LookupErr  error
	Vendors    []suppliers.Supplier
	Bookings   []*Booking
	Deliveries []adapter.Invoice // every attempt
	Blocks     bool              // a posted invoice can be given a payment block
	// Changed, if not nil, is called after a withdrawal or a change of a block. An error stands for a lost response.
	Changed func() error

	mu         sync.Mutex
	processing []adapter.Invoice
	idempotent bool
}

// Kind returns the adapter for the ERP.
func (e *ERP) Kind() adapter.Kind {
	return adapter.WithAdvices(adapter.Kind{Name: "scripted", Title: "Scripted", Help: "An ERP in memory.", ListsSuppliers: true,
		Fields: []adapter.Field{
			{Name: "company", Label: "Company", Type: adapter.Text, Place: true},
			{Name: "answers", Label: "Answers", Type: adapter.Choice, Choices: []string{Lookup, Repeatable, Blind}, Default: Lookup},
			{Name: "password", Label: "Password", Type: adapter.Secret},
		},
		AdviceSettings: map[string]string{},
		Open: func(s adapter.Settings, _ adapter.Env) (adapter.Adapter, error) {
			if s["answers"] == Lookup {
				return asking{blind{e, false}}, nil
			}
			return blind{e, s["answers"] == Repeatable}, nil
		}})
}

// Settle completes the slow commits.
func (e *ERP) Settle() {
	for _, invoice := range e.processing {
		e.commit(invoice)
	}
	e.processing = nil
}

// Find returns the first booking that matches, or nil.
func (e *ERP) Find(match func(*Booking) bool) *Booking {
	if i := slices.IndexFunc(e.Bookings, match); i >= 0 {
		return e.Bookings[i]
	}
	return nil
}

func (e *ERP) commit(invoice adapter.Invoice) adapter.Entry {
	if known := e.Find(func(b *Booking) bool { return b.Invoice.ID == invoice.ID }); known != nil && e.idempotent {
		return known.Entry
	}
	id := strconv.Itoa(len(e.Bookings) + 1)
	b := &Booking{adapter.Entry{ID: id, Number: "PI-" + id, Status: documents.Taken, Total: invoice.Total, Currency: invoice.Currency}, invoice}
	if e.Bookings = append(e.Bookings, b); e.Committed != nil {
		e.Committed(b)
	}
	return b.Entry
}

type blind struct {
	*ERP
	repeatable bool
}

var errTimeout = errors.New("timeout")

func (a blind) Deliver(_ context.Context, invoice *adapter.Invoice) (adapter.Entry, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.Deliveries, a.idempotent = append(a.Deliveries, *invoice), a.repeatable
	fault := None
	if a.Next != nil {
		fault = a.Next(invoice)
	}
	switch fault {
	case None:
		return a.commit(*invoice), nil
	case Down:
		return adapter.Entry{}, fmt.Errorf("%w: connection refused", adapter.ErrNotDone)
	case Refuse:
		return adapter.Entry{}, fmt.Errorf("%w: unknown unit", adapter.ErrFinal)
	case SlowCommit:
		a.processing = append(a.processing, *invoice)
	case LostResponse, CrashAfter:
		a.commit(*invoice)
	}
	if fault == CrashBefore || fault == CrashAfter {
		panic("scripted crash")
	}
	return adapter.Entry{}, errTimeout
}

func (a blind) Lookup(context.Context, *adapter.Ref) (adapter.Result, error) {
	if a.repeatable {
		return adapter.Result{Presence: adapter.Repeatable}, nil
	}
	return adapter.Result{}, nil
}

func (blind) Can(adapter.Ability) bool { return false }

type asking struct{ blind }

func (a asking) Can(ability adapter.Ability) bool { return ability != adapter.Block || a.Blocks }

// Lookup waits for a slow commit only if the caller says that there was an attempt, as a real adapter must.
func (a asking) Lookup(_ context.Context, ref *adapter.Ref) (adapter.Result, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	own := a.Find(func(b *Booking) bool { return b.Invoice.ID == ref.ID })
	other := a.Find(func(b *Booking) bool { return b.Live() && b.Invoice.Number == ref.Number })
	switch {
	case a.LookupErr != nil:
		return adapter.Result{}, a.LookupErr
	case own != nil && !own.Live() && other != nil:
		return adapter.Result{Presence: adapter.Found, Entry: own.Entry, Other: new(other.Entry)}, nil
	case own != nil:
		return adapter.Result{Presence: adapter.Found, Entry: own.Entry}, nil
	case !ref.Attempted.IsZero() && slices.ContainsFunc(a.processing, func(i adapter.Invoice) bool { return i.Key == ref.Key }):
		return adapter.Result{}, errors.New("an attempt may still be in progress")
	case other != nil:
		return adapter.Result{Presence: adapter.Other, Entry: other.Entry}, nil
	}
	return adapter.Result{Presence: adapter.Absent}, nil
}

func (a asking) Withdraw(_ context.Context, ref *adapter.Ref) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch b := a.Find(func(b *Booking) bool { return b.Invoice.ID == ref.ID }); {
	case b == nil:
	case b.Status.InBooks():
		return fmt.Errorf("%w: it has been posted", adapter.ErrFinal)
	default:
		b.Status = documents.Refused
	}
	return a.changed()
}

func (a asking) SetBlock(_ context.Context, ref *adapter.Ref, blocked bool) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch b := a.Find(func(b *Booking) bool { return b.Invoice.ID == ref.ID }); {
	case b == nil || b.Status != documents.Posted:
		return fmt.Errorf("%w: it is not posted", adapter.ErrFinal)
	case blocked:
		b.Payment = adapter.PaymentBlocked
	default:
		b.Payment = adapter.PaymentAllowed
	}
	return a.changed()
}

func (a asking) changed() error {
	if a.Changed == nil {
		return nil
	}
	return a.Changed()
}

func (a asking) Test(context.Context) (string, error) { return "The company is North.", a.LookupErr }

func (a asking) Suppliers(context.Context) ([]suppliers.Supplier, error) {
	return a.Vendors, a.LookupErr
}
