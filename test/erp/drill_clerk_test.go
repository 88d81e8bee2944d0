//go:build integration && long && linux

package erp_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

// order is an order to place, and the events that follow once it has a number.
type order struct {
	erptest.Purchase
	placed func(number string)
}

// place confirms orders in one batch.
func (d *drill) place(t *testing.T, orders []order) {
	var purchases []erptest.Purchase
	for _, o := range orders {
		purchases = append(purchases, o.Purchase)
	}
	numbers, err := d.bulk.PurchaseAll(t.Context(), vendors[0].Code, purchases)
	must(t, err)
	for i, o := range orders {
		o.placed(numbers[i])
	}
}

// purchase returns an order for 100 units that the supplier will announce.
func (d *drill) purchase(t *testing.T) order {
	n := d.counts["purchases"]
	d.counts["purchases"]++
	b := plainBill(fmt.Sprint("K", 50000+137*n), 100, cents(1000+37*n))
	line := erptest.PurchaseLine{Product: stockGTIN, Quantity: 100, Price: b.items[0].price.decimal()}
	return order{erptest.Purchase{Lines: []erptest.PurchaseLine{line}, Drafted: true}, func(number string) {
		b.order = number
		d.ship(t, b, n)
	}}
}

// ship has the supplier announce the goods of purchase n. A resend of the advice follows in the next round, and
// the goods once the ERP expects them.
func (d *drill) ship(t *testing.T, b bill, n int) {
	fate := []struct {
		announced, received int
		early               bool // the invoice precedes the goods
	}{{100, 100, true}, {100, 100, false}, {100, 60, true}, {60, 60, false}}[n%4]
	b.items[0].quantity = fate.announced
	announce := func() {
		d.reference++
		d.transmit(t, delivery{b.partner(), []byte(b.desadv(d.reference))})
	}
	announce()
	d.advices[b.advice()] = &erptest.Shipment{Advice: b.advice(), Order: b.order, State: "received", Quantity: fate.received}
	r := &record{entry: b.entry(), order: b.order, final: true, stopped: "awaiting-receipt"}
	d.ledger[b.number] = r
	if fate.early {
		d.deliver(t, b)
	}
	d.later = append(d.later, announce)
	d.waiting = append(d.waiting, func(v *view) (done bool) {
		if advice := v.advices[b.advice()]; advice.Problem != "" {
			t.Fatalf("the advice needs an operator: %+v", advice)
		} else if advice.State != "delivered" {
			return false
		}
		if got := d.shipments(t, b.advice()); len(got) != 1 || got[0].State != "expected" || got[0].Quantity != fate.announced {
			t.Fatalf("the ERP has %+v for an advice of %d units", got, fate.announced)
		}
		if fate.early {
			d.rows(t) // the invoice must have waited
		}
		must(t, d.Receive(t.Context(), b.order, fate.received))
		if fate.received < 100 {
			d.counts["short deliveries"]++
		}
		if fate.received == fate.announced {
			r.versions, r.live, r.stopped = 1, true, ""
		}
		d.changed = time.Now()
		if !fate.early {
			d.deliver(t, b)
		}
		return true
	})
}

// key enters a copy of an invoice such as S-4713, under the nth of the spellings that clerks use.
func (d *drill) key(t *testing.T, b bill, n int) int64 {
	prefix, digits, _ := strings.Cut(b.number, "-")
	spelling := []string{prefix + " " + digits, digits, "", prefix + digits, b.number}[n%5]
	id, err := d.Key(t.Context(), b.Code, spelling, b.issued.Format(time.DateOnly), b.total().decimal())
	must(t, err)
	d.keyed[id] = true
	d.counts["keyed copies"]++
	return id
}

// keyBefore has the clerk key an invoice from paper just before its file arrives.
func (d *drill) keyBefore(t *testing.T, n int) {
	b := plainBill(fmt.Sprint("S-", 4713+211*n), 3+n, cents(4100+53*n))
	d.key(t, b, n)
	d.ledger[b.number] = &record{entry: b.entry(), stopped: "possible-duplicate"}
	d.counts["blocked invoices"]++
	d.deliver(t, b)
}

// keyAfter has the clerk key an invoice that the ERP already has, and delete the copy once the work queue shows it.
func (d *drill) keyAfter(t *testing.T) {
	b := plainBill("T-880412", 7, 6150)
	d.ledger[b.number] = &record{entry: b.entry(), versions: 1, live: true}
	d.deliver(t, b)
	d.settle(t, b.entry())
	expect := func(problem string) {
		d.refresh(t)
		await(t, fmt.Sprintf("the problem of %s is %q", b.number, problem), func() (string, bool) {
			return "", slices.ContainsFunc(list[api.ERPHandover](t, d.site, "/erp/handovers?partner="+b.partner()+"&"), func(h api.ERPHandover) bool {
				return h.Number == b.number && h.Problem == problem
			})
		})
	}
	id := d.key(t, b, 0)
	expect("duplicate-entry")
	must(t, d.Delete(t.Context(), id))
	expect("")
}

// comparePurchases checks that each advice has one shipment, that no order is payable twice, and that invoices were
// stopped for the right reason.
func (d *drill) comparePurchases(t *testing.T) {
	for number, want := range d.advices {
		if got := d.shipments(t, number); len(got) != 1 || got[0] != *want {
			t.Errorf("the ERP has the shipments %+v, want %+v", got, *want)
		}
	}
	payments := list[api.Payment](t, d.site, "/payments?")
	for number, r := range d.ledger {
		if r.stopped != "" && !slices.ContainsFunc(payments, func(p api.Payment) bool { return p.Number == number && hasReason(p, r.stopped) }) {
			t.Errorf("%s was not stopped as %s", number, r.stopped)
		}
		if r.order == "" || !r.live {
			continue
		}
		// The ERP may have a draft for the units that have not been billed.
		sum := decimal.Zero
		payables := d.payables(t, r.order)
		for _, i := range payables {
			sum = sum.Add(i.Total)
		}
		billed := decimal.NewFromInt(int64(d.advices[bill{number: number}.advice()].Quantity))
		if units := sum.Mul(billed).DivRound(r.Total, 0).IntPart(); units > 100 {
			t.Errorf("%d of the 100 units of order %s are payable: %+v", units, r.order, payables)
		}
	}
}
