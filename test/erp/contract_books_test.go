//go:build integration && long && linux

package erp_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

// records reads all pages of a query, and returns the records that keep selects.
func records[R ledger.Record](t *testing.T, c *contract, q adapter.BooksQuery, keep func(R) bool) (list []R) {
	t.Helper()
	var kind R
	for q.Kind = kind.Kind(); ; {
		page, err := c.ReadBooks(t.Context(), q)
		must(t, err)
		for _, r := range page.Records {
			if keep(r.(R)) {
				list = append(list, r.(R))
			}
		}
		if q.After = page.Next; q.After == "" {
			return list
		}
	}
}

func oneRecord[R ledger.Record](t *testing.T, c *contract, q adapter.BooksQuery, keep func(R) bool) R {
	t.Helper()
	list := records(t, c, q, keep)
	if len(list) != 1 {
		t.Fatalf("the books have %d such records: %+v", len(list), list)
	}
	return list[0]
}

// fromNow returns a query for the changes from now on. It waits for a full second, the precision of a cursor.
func fromNow() adapter.BooksQuery {
	next := time.Now().Truncate(time.Second).Add(time.Second)
	time.Sleep(time.Until(next))
	return adapter.BooksQuery{Since: next}
}

func is(n model.Number, want int64) bool {
	return n.Valid() && n.Decimal().Equal(decimal.NewFromInt(want))
}

func (c *contract) testKeyedInvoice(t *testing.T) {
	today := time.Now().UTC().Format(time.DateOnly)
	kept, err := c.Key(t.Context(), vendors[0].Code, "S 4713", today, decimal.NewFromInt(250))
	must(t, err)
	keyed := func(i *ledger.Invoice) bool { return i.ID == fmt.Sprint(kept) }
	if i := oneRecord(t, c, adapter.BooksQuery{Foreign: true}, keyed); i.Number != "S 4713" || i.Vendor.Number != vendors[0].Code ||
		i.Date != today || i.Currency != "EUR" || !is(i.Total, 250) || i.Status != ledger.Draft || i.Handover != uuid.Nil || i.Expected {
		t.Errorf("the books have %+v", i)
	}
	must(t, c.Post(t.Context(), kept))
	changes := fromNow()
	if list := records(t, c, changes, keyed); len(list) > 0 {
		t.Error("an unchanged invoice is read again")
	}
	must(t, c.Pay(t.Context(), kept))
	if i := oneRecord(t, c, changes, keyed); i.Status != ledger.Paid || i.Entry == "" {
		t.Errorf("after the payment, the books have %+v", i)
	}
	gone, err := c.Key(t.Context(), vendors[0].Code, "S 4714", today, decimal.NewFromInt(251))
	must(t, err)
	must(t, c.Delete(t.Context(), gone))
	ids := []string{fmt.Sprint(kept), fmt.Sprint(gone)}
	if deleted, err := c.Deleted(t.Context(), ids); err != nil || !slices.Equal(deleted, []string{fmt.Sprint(gone)}) {
		t.Errorf("of %v, %v are deleted, %v", ids, deleted, err)
	}
}

// assigned assigns the first line of a document to the first line of an order.
func (c *contract) assigned(t *testing.T, in *adapter.Invoice, number string, quantity int64) *adapter.Invoice {
	t.Helper()
	order := oneRecord(t, c, adapter.BooksQuery{}, func(o *ledger.Order) bool { return o.Number == number })
	in.Assignments = []ledger.Assignment{{Part: ledger.Line, Share: decimal.NewFromInt(1), Order: order.ID,
		OrderLine: order.Lines[0].ID, Quantity: decimal.NewFromInt(quantity)}}
	return in
}

func (c *contract) testPurchase(t *testing.T) {
	changes := fromNow()
	b := c.ordered(t, plainBill("ORDERED", 100, 1000))
	order := oneRecord(t, c, changes, func(o *ledger.Order) bool { return o.Number == b.order })
	if len(order.Lines) != 1 || order.Vendor.Number != b.Code || order.Currency != "EUR" || order.Cancelled {
		t.Fatalf("the order is %+v", order)
	}
	line := order.Lines[0]
	if line.GTIN != stockGTIN || !is(line.Quantity, 100) || !is(line.Price, 10) || line.Unit != "C62" || line.Service {
		t.Errorf("its line is %+v", line)
	}
	if own := oneRecord(t, c, changes, func(*ledger.Invoice) bool { return true }); !own.Expected {
		t.Errorf("the ERP's own draft counts as an invoice: %+v", own)
	}
	must(t, c.Receive(t.Context(), b.order, 60))
	if r := oneRecord(t, c, changes, func(r *ledger.Receipt) bool { return !r.Cancelled }); r.Order != b.order || r.OrderLine != line.ID ||
		!is(r.Quantity, 60) {
		t.Errorf("the receipt is %+v", r)
	}

	in := c.assigned(t, b.handover(), b.order, 100)
	c.interrupt(t, in, c.creates).Forward()
	if e := c.lookup(t, in, adapter.Found, documents.Taken); e.Unresolved != "" {
		t.Error(e.Unresolved)
	}
	c.posted(t, b.entry())
	if rows := c.payables(t, b.order); len(rows) != 1 || rows[0].Reference != b.number || rows[0].Products != 1 {
		t.Errorf("the order has the payables %+v", rows)
	}
	if i := oneRecord(t, c, changes, func(i *ledger.Invoice) bool { return i.Number == b.number }); i.Handover != in.ID ||
		len(i.Lines) != 1 || i.Lines[0].OrderLine != line.ID || !is(i.Lines[0].Quantity, 100) {
		t.Errorf("the books have %+v", i)
	}
}

func (c *contract) testEditedDraft(t *testing.T) {
	b := c.ordered(t, plainBill("EDITED", 10, 1100))
	before := c.payables(t, b.order)
	must(t, c.Edit(t.Context(), before[0].ID))
	_, err := c.Deliver(t.Context(), c.assigned(t, b.handover(), b.order, 10))
	wantFinal(t, "an invoice for an edited draft", err)
	if after := c.payables(t, b.order); fmt.Sprint(after) != fmt.Sprint(before) || len(c.live(t, b.number)) > 0 {
		t.Errorf("the payables were %+v, and are %+v", before, after)
	}

	must(t, c.maintainer().SetOrderTerm(t.Context(), b.order, 7))
	order := oneRecord(t, c, adapter.BooksQuery{}, func(o *ledger.Order) bool { return o.Number == b.order })
	if order.PaymentDays == nil || *order.PaymentDays != 7 {
		t.Errorf("the order %+v lacks its term of 7 days", order)
	}
}

// announce returns an advice for a part of the bill's order.
func (b bill) announce(number string, quantity int64) *adapter.Invoice {
	key := uuid.New()
	return &adapter.Invoice{
		Ref: adapter.Ref{Key: key, ID: key, Advice: true, Supplier: b.Name, VendorNumber: b.Code, Number: number},
		UBL: []byte("<DespatchAdvice><DespatchSupplierParty><Party><PartyIdentification><ID>" + b.gln() +
			"</ID></PartyIdentification></Party></DespatchSupplierParty></DespatchAdvice>"),
		Shipment: &adapter.Shipment{Arrival: b.due().Format(time.DateOnly), Lines: []adapter.ShipmentLine{{
			Order: b.order, Item: ledger.Item{GTIN: stockGTIN}, Quantity: model.NumberOf(decimal.NewFromInt(quantity)), Unit: "H87"}}},
	}
}

func (c *contract) testAdvices(t *testing.T) {
	b := c.ordered(t, plainBill("ANNOUNCED", 100, 1200))
	expect := func(number, state string, quantity int) {
		t.Helper()
		want := erptest.Shipment{Advice: number, Order: b.order, State: state, Quantity: quantity}
		if got := c.shipments(t, number); len(got) != 1 || got[0] != want {
			t.Fatalf("the ERP has %+v, want %+v", got, want)
		}
		all, err := c.Shipments(t.Context())
		must(t, err)
		sum := 0
		for _, s := range all {
			if s.Order == b.order && s.State != "cancelled" {
				sum += s.Quantity
			}
		}
		if sum > 100 {
			t.Errorf("the ERP expects %d of 100 units: %+v", sum, all)
		}
	}
	send := func(advice *adapter.Invoice) {
		t.Helper()
		result, err := c.LookupAdvice(t.Context(), &advice.Ref)
		if err == nil && result.Presence == adapter.Absent {
			_, err = c.DeliverAdvice(t.Context(), advice)
		}
		must(t, err)
		advice.EntryID = c.lookup(t, advice, adapter.Found, documents.Taken).ID
	}
	announce := func(number string, quantity int64) *adapter.Invoice {
		return c.assigned(t, b.announce(number, quantity), b.order, quantity)
	}
	first, second, third := announce("LS-1", 60), announce("LS-2", 40), announce("LS-3", 30)
	c.interrupt(t, first, isWrite).Forward()
	send(first)
	expect("LS-1", "expected", 60)
	send(second)
	expect("LS-2", "expected", 40)
	replacement := announce("LS-2", 35)
	replacement.Key = second.Key
	c.lookup(t, replacement, adapter.Other, documents.Taken)
	received := func(r *ledger.Receipt) bool { return r.Order == b.order && !r.Cancelled }
	if list := records(t, c, adapter.BooksQuery{}, received); len(list) > 0 {
		t.Errorf("an advice has booked %+v", list[0])
	}

	for range 2 {
		must(t, c.WithdrawAdvice(t.Context(), &second.Ref))
	}
	if got := c.shipments(t, "LS-2"); len(got) > 0 {
		t.Errorf("after the withdrawal, the ERP has %+v", got)
	}
	c.lookup(t, replacement, adapter.Absent, "")
	must(t, c.Receive(t.Context(), b.order, 50))
	expect("LS-1", "received", 50)
	c.lookup(t, first, adapter.Found, documents.Posted)
	wantFinal(t, "withdrawing a received advice", c.WithdrawAdvice(t.Context(), &first.Ref))
	if r := oneRecord(t, c, adapter.BooksQuery{}, received); r.Delivery != "LS-1" || !is(r.Quantity, 50) {
		t.Errorf("the receipt is %+v", r)
	}
	send(third)
	expect("LS-3", "expected", 30)

	_, err := c.DeliverAdvice(t.Context(), b.announce("LS-4", 1))
	wantFinal(t, "an advice without assignments", err)
	_, err = c.DeliverAdvice(t.Context(), announce("LS-5", 21))
	wantFinal(t, "an advice for more than is open", err)
	outdated := announce("LS-6", 1)
	outdated.Assignments[0].OrderLine = "99999"
	if _, err := c.DeliverAdvice(t.Context(), outdated); !errors.Is(err, adapter.ErrOrderChanged) {
		t.Errorf("an advice for a deleted order line gives %v", err)
	}
}
