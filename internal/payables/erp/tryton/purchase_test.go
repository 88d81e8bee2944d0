//go:build integration && long

package tryton_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/tryton/rpc"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

// order buys 100 beans at 10.00.
func (r *rig) order(t *testing.T, method string) string {
	t.Helper()
	number, err := r.server.OrderWith(t.Context(), method, "70012", beansGTIN, 100, decimal.NewFromInt(10))
	must(t, err)
	return number
}

func citing(order string) string { return "<OrderReference><ID>" + order + "</ID></OrderReference>" }

// beans bills a multiple of ten.
func beans(order string, quantity int) sample {
	net := fmt.Sprint(quantity * 10)
	return sample{payable: fmt.Sprint(quantity / 10 * 119), body: citing(order) + taxTotal(net, fmt.Sprint(quantity/10*19), "S 19") +
		line(fmt.Sprint(quantity), "H87", net, "S 19", beansGTIN)}
}

// assign assigns a quantity of a document's only line, which has whole, to the only line of a purchase.
func (r *rig) assign(t *testing.T, in *adapter.Invoice, order string, quantity, whole int64) *adapter.Invoice {
	t.Helper()
	id := r.id(t, "select id from purchase_purchase where number = $1", order)
	in.Assignments = append(in.Assignments, ledger.Assignment{Part: ledger.Line, Order: fmt.Sprint(id),
		OrderLine: fmt.Sprint(r.id(t, "select id from purchase_line where purchase = $1", id)),
		Quantity:  decimal.NewFromInt(quantity), Share: decimal.NewFromInt(quantity).Div(decimal.NewFromInt(whole))})
	return in
}

// linked returns an invoice that is assigned to its purchase.
func (r *rig) linked(t *testing.T, order, number string, quantity int64) *adapter.Invoice {
	t.Helper()
	return r.assign(t, beans(order, int(quantity)).invoice(number), order, quantity, quantity)
}

// expectPayables compares the invoices of a purchase, and returns the ID of the first.
func (r *rig) expectPayables(t *testing.T, order, want string) (first int64) {
	t.Helper()
	all, err := r.server.Invoices(t.Context())
	must(t, err)
	var got []string
	for _, i := range all {
		if i.State != "cancelled" && (i.Order == order || strings.HasPrefix(i.Reference, order)) {
			if got = append(got, strings.TrimPrefix(i.Reference, order)+"="+i.Total.String()); first == 0 {
				first = i.ID
			}
		}
	}
	if strings.Join(got, " ") != want {
		t.Fatalf("purchase %s has the invoices %q, want %q", order, got, want)
	}
	return first
}

func (r *rig) testPartialInvoices(t *testing.T) {
	// Only despatch advices need the group Stock.
	user, stock := r.id(t, "select id from res_user where login = 'edigw'"), r.id(t, "select id from res_group where name = 'Stock'")
	membership := func(action string) {
		must(t, r.server.Client.Do(t.Context(), "res.user", "write", user, rpc.Values{"groups": []any{[]any{action, []int64{stock}}}}))
	}
	membership("remove")
	defer membership("add")
	for method, rest := range map[string]string{"order": " =476", "fulfillment": ""} {
		t.Run(method, func(t *testing.T) {
			order := r.order(t, method)
			must(t, r.server.Receive(t.Context(), order, 30))
			must(t, r.server.Receive(t.Context(), order, 30))
			r.deliver(t, r.linked(t, order, order+"A", 60))
			r.expectPayables(t, order, "A=714"+rest)
			must(t, r.server.Receive(t.Context(), order, 40))
			if e := r.deliver(t, r.linked(t, order, order+"B", 40)); e.Unresolved != "" {
				t.Error(e.Unresolved)
			}
			credit := beans(order, 10)
			credit.credit = true
			r.deliver(t, credit.invoice(order+"C"))
			r.posted(t, order+"B") // Tryton then bills whatever it considers open
			r.expectPayables(t, order, "A=714 B=476 C=-119")
		})
	}
	for kind, want := range map[ledger.Kind]int{ledger.Orders: 2, ledger.Receipts: 6} {
		if page, err := r.ReadBooks(t.Context(), adapter.BooksQuery{Kind: kind}); err != nil || len(page.Records) != want {
			t.Errorf("reading all %s gives %+v, %v", kind, page, err)
		}
	}
}

func (r *rig) testExcess(t *testing.T) {
	for _, c := range []struct {
		method   string
		received int
		want     string
	}{
		{"order", 0, "A=1309"},
		{"fulfillment", 60, "A=1309 =-476"},
	} {
		order := r.order(t, c.method)
		if c.received > 0 {
			must(t, r.server.Receive(t.Context(), order, c.received))
		}
		in := r.assign(t, beans(order, 110).invoice(order+"A"), order, 100, 110)
		in.Assignments[0].Unreceived = true
		if e := r.deliver(t, in); strings.Contains(e.Unresolved, "offsets") != strings.Contains(c.want, "-") {
			t.Errorf("%+v leaves %q to a person", c, e.Unresolved)
		}
		r.expectPayables(t, order, c.want)
	}
}

func (r *rig) testCreditAfterReturn(t *testing.T) {
	order := r.order(t, "order")
	r.deliver(t, r.linked(t, order, order+"A", 100))
	// The wizard Return Purchase makes the same copy.
	original := r.id(t, "select id from purchase_purchase where number = $1", order)
	origin := fmt.Sprint("purchase.purchase,", original)
	must(t, r.server.Client.Do(t.Context(), "purchase.purchase", "copy", original, rpc.Values{"origin": origin, "lines.quantity": -20}))
	id := r.id(t, "select id from purchase_purchase where origin = $1", origin)
	for _, button := range []string{"quote", "confirm"} {
		must(t, r.server.Client.Do(t.Context(), "purchase.purchase", button, id))
	}
	returned := r.value(t, "select number from purchase_purchase where id = $1", id)
	r.expectPayables(t, returned, "=-238")

	credit := beans(order, 30) // ten more than were returned
	credit.credit = true
	if e := r.deliver(t, r.assign(t, credit.invoice(returned+"C"), returned, -20, -30)); e.Unresolved != "" {
		t.Error(e.Unresolved)
	}
	r.posted(t, returned+"C")
	r.expectPayables(t, returned, "C=-357")
	r.expectPayables(t, order, "A=1190")
}

// testPaging reads exactly two full pages, and then two and a part.
func (r *rig) testPaging(t *testing.T) {
	ctx := t.Context()
	id, err := r.server.Key(ctx, "70013", "paged", "2026-11-27", decimal.NewFromInt(50))
	must(t, err)
	defer func() {
		_, err := r.tables.Exec(ctx, `delete from account_invoice where id > 10000`)
		must(t, err)
	}()
	for _, want := range []int{400, 401} {
		_, err := r.tables.Exec(ctx, `
			insert into account_invoice
			select c.* from account_invoice i, generate_series(10001, 10000 + $2) n,
				jsonb_populate_record(i, jsonb_build_object('id', n, 'create_date', '2100-01-02')) c
			where i.id = $1 on conflict do nothing`, id, want)
		must(t, err)
		q := adapter.BooksQuery{Kind: ledger.Invoices, Since: time.Date(2100, 1, 1, 0, 0, 0, 0, time.UTC)}
		read := 0
		for more := true; more; more = q.After != "" {
			page, err := r.ReadBooks(ctx, q)
			must(t, err)
			for _, record := range page.Records {
				if read++; record.(*ledger.Invoice).ID != fmt.Sprint(10000+read) {
					t.Fatalf("record %d is %+v", read, record)
				}
			}
			q.After = page.Next
		}
		if read != want {
			t.Errorf("%d invoices were read, want %d", read, want)
		}
	}
}

func (r *rig) testEditedDrafts(t *testing.T) {
	order := r.order(t, "order")
	in := r.linked(t, order, order+"A", 100)
	own := r.expectPayables(t, order, "=1190")
	r.create(t, "ir.note", rpc.Values{"resource": fmt.Sprint("account.invoice,", own), "message": "Ask for a discount"})
	if _, err := r.Deliver(t.Context(), in); !errors.Is(err, adapter.ErrFinal) || !strings.Contains(err.Error(), order) {
		t.Errorf("an invoice beside a draft with a note gives %v", err)
	}
	must(t, r.server.Delete(t.Context(), own))

	// A clerk edits the new draft during the hand-over.
	own = r.expectPayables(t, order, "=1190")
	late := r.cutAt(t, "model.account.invoice.delete", in)
	must(t, r.server.Client.Do(t.Context(), "account.invoice", "write", own, rpc.Values{"description": "Mine"}))
	late.Forward()
	if e := r.lookup(t, in, adapter.Found); !strings.Contains(e.Unresolved, order) {
		t.Errorf("the entry %+v does not name the remaining draft", e)
	}
	r.expectPayables(t, order, "=1190 A=1190")
}

func (r *rig) testPurchaseAfterWithdrawal(t *testing.T) {
	order := r.order(t, "order")
	first := r.linked(t, order, order+"A", 100)
	r.cutAt(t, "model.account.invoice.delete", first)
	r.lookup(t, first, adapter.Found)
	r.expectPayables(t, order, "A=1190")
	must(t, r.Withdraw(t.Context(), &first.Ref))
	r.deliver(t, r.linked(t, order, order+"B", 100))
	r.posted(t, order+"B")
	r.expectPayables(t, order, "B=1190")
	if got := r.value(t, "select invoice_state from purchase_purchase where number = $1", order); got != "awaiting payment" {
		t.Errorf("the purchase is %s", got)
	}
}

func (r *rig) advice(t *testing.T, order, suffix string, quantities ...int64) *adapter.Invoice {
	t.Helper()
	key := uuid.New()
	a := &adapter.Invoice{Shipment: &adapter.Shipment{Arrival: "2027-01-04"},
		Ref: adapter.Ref{Key: key, ID: key, Advice: true, Supplier: "Muster Kaffee GmbH", VendorNumber: "70012", Number: order + suffix}}
	a.Remember = func(_ context.Context, notes []string) error {
		a.Notes = notes
		return nil
	}
	for i, q := range quantities {
		a.Shipment.Lines = append(a.Shipment.Lines, adapter.ShipmentLine{Order: order, Item: ledger.Item{GTIN: beansGTIN},
			Quantity: model.NumberOf(decimal.NewFromInt(q)), Unit: "H87"})
		r.assign(t, a, order, q, q)
		a.Assignments[i].Index = i
	}
	return a
}

// expectShipments also checks that the purchase's moves still add up to the ordered quantity.
func (r *rig) expectShipments(t *testing.T, order, want string) {
	t.Helper()
	all, err := r.server.Shipments(t.Context())
	must(t, err)
	var got []string
	for _, s := range all {
		if suffix, ok := strings.CutPrefix(s.Advice, order); ok {
			got = append(got, fmt.Sprint(suffix, " ", s.State, " ", s.Quantity))
		}
	}
	sum := r.value(t, `select sum(m.quantity) from stock_move m join purchase_line l on m.origin = 'purchase.line,' || l.id
		join purchase_purchase p on p.id = l.purchase where p.number = $1 and m.state <> 'cancelled'`, order)
	if strings.Join(got, ", ") != want || sum != "100" {
		t.Fatalf("the shipments are %q, and all moves add up to %s; want %q", got, sum, want)
	}
}

func (r *rig) testShipments(t *testing.T) {
	ctx, order := t.Context(), r.order(t, "order")
	send := func(a *adapter.Invoice, want error) {
		t.Helper()
		if _, err := r.DeliverAdvice(ctx, a); !errors.Is(err, want) {
			t.Fatalf("advice %s gives %v, want %v", a.Number, err, want)
		}
	}
	first, second := r.advice(t, order, "A", 20, 40), r.advice(t, order, "B", 40)
	send(first, nil)
	send(second, nil)
	send(r.advice(t, order, "C", 10), adapter.ErrFinal)
	send(r.advice(t, order, "D"), adapter.ErrFinal)
	r.expectShipments(t, order, "A expected 60, B expected 40")
	if got, err := r.LookupAdvice(ctx, &r.advice(t, order, "a").Ref); err != nil || got.Presence != adapter.Other {
		t.Errorf("another advice with a known number gives %+v, %v", got, err)
	}
	must(t, r.WithdrawAdvice(ctx, &second.Ref))
	must(t, r.server.Receive(ctx, order, 60))
	send(r.advice(t, order, "B", 30), nil)
	if err := r.WithdrawAdvice(ctx, &first.Ref); !errors.Is(err, adapter.ErrFinal) {
		t.Errorf("withdrawing a received shipment gives %v", err)
	}
	r.expectShipments(t, order, "A received 60, B cancelled 0, B expected 30")
	r.deliver(t, r.linked(t, order, order+"A", 60)) // the shipments do not count as edits of Tryton's draft
	r.expectPayables(t, order, "A=714 =476")
}

func (r *rig) testLateShipments(t *testing.T) {
	ctx, order := t.Context(), r.order(t, "manual")
	a := r.advice(t, order, "A", 10)
	cut := func() *erptest.Call {
		var held atomic.Pointer[erptest.Call]
		r.link.Intercept(func(c *erptest.Call) bool {
			return c.Method != "model.stock.shipment.in.create" || !held.CompareAndSwap(nil, c)
		})
		defer r.link.Intercept(nil)
		if _, err := r.DeliverAdvice(ctx, a); err == nil || errors.Is(err, adapter.ErrNotDone) || held.Load() == nil {
			t.Fatalf("a lost request gives %v, want an uncertain result", err)
		}
		return held.Load()
	}
	late := cut()
	if got, err := r.LookupAdvice(ctx, &a.Ref); err != nil || got.Presence != adapter.Absent {
		t.Fatalf("the lookup gives %+v, %v", got, err)
	}
	late.Forward()
	r.expectShipments(t, order, "")

	var racing sync.WaitGroup
	for _, call := range []*erptest.Call{cut(), cut(), cut()} {
		racing.Go(call.Forward)
	}
	racing.Wait()
	r.expectShipments(t, order, "A expected 10")
}

func (r *rig) testBooks(t *testing.T) {
	ctx, admin := t.Context(), r.server.Client
	since := time.Now().Truncate(time.Second).Add(time.Second)
	time.Sleep(time.Until(since))
	order := r.order(t, "order")
	_, err := r.DeliverAdvice(ctx, r.advice(t, order, "A", 70))
	must(t, err)
	must(t, r.server.Receive(ctx, order, 60))
	in := r.linked(t, order, "read", 60)
	r.deliver(t, in)
	own := r.only(t, in.Number).ID
	must(t, admin.Do(ctx, "account.invoice", "copy", own, rpc.Values{"reference": "copied"}))
	keyed, err := r.server.Key(ctx, "70013", "S 4713", "2026-11-27", decimal.NewFromInt(50))
	must(t, err)
	must(t, admin.Do(ctx, "party.party", "write", r.id(t, "select id from party_party where code = '70015'"), rpc.Values{"active": false}))

	for _, c := range []struct {
		kind    ledger.Kind
		foreign bool
		want    string
	}{
		{ledger.Invoices, false, "read 714.00 ours P:60;  476.00 expected P:40; copied 714.00; S 4713 50.00"},
		{ledger.Invoices, true, " 476.00 expected P:40; copied 714.00; S 4713 50.00"},
		{ledger.Orders, false, "P 70012 EUR " + beansGTIN + " 100 C62 10 false"},
		{ledger.Receipts, false, "P PA 60"},
		{ledger.Blocks, false, "70015"},
	} {
		page, err := r.ReadBooks(ctx, adapter.BooksQuery{Kind: c.kind, Since: since, Foreign: c.foreign})
		var got []string
		for _, record := range page.Records {
			got = append(got, strings.ReplaceAll(describe(record, in.ID), order, "P"))
		}
		if strings.Join(got, "; ") != c.want || err != nil {
			t.Errorf("%+v gives %q, %v", c, got, err)
		}
	}
	must(t, r.server.Delete(ctx, keyed))
	if got, err := r.Deleted(ctx, []string{fmt.Sprint(own), fmt.Sprint(keyed)}); err != nil || strings.Join(got, " ") != fmt.Sprint(keyed) {
		t.Errorf("the deleted invoices are %v, %v; want %d", got, err, keyed)
	}
}

func describe(record ledger.Record, handover uuid.UUID) (text string) {
	switch x := record.(type) {
	case *ledger.Invoice:
		text = x.Number + " " + x.Total.Decimal().StringFixed(2)
		if x.Handover == handover {
			text += " ours"
		} else if x.Expected {
			text += " expected"
		}
		for _, l := range x.Lines {
			text += fmt.Sprint(" ", l.Order, ":", l.Quantity)
		}
	case *ledger.Order:
		l := x.Lines[0]
		text = fmt.Sprintln(x.Number, x.Vendor.Number, x.Currency, l.GTIN, l.Quantity.Decimal(), l.Unit, l.Price.Decimal(), l.Service)
	case *ledger.Receipt:
		text = fmt.Sprintln(x.Order, x.Delivery, x.Quantity)
	case *ledger.Block:
		text = x.Vendor.Number
	}
	return strings.TrimSuffix(text, "\n")
}
