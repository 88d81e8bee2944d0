//go:build integration && long

package scenarios_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

const featuresInUse = `select coalesce(string_agg(feature, ''), '') from features_in_use()`

func (r *booksRig) keyFor(order string, quantity int) {
	r.key("paper "+order, 1).Lines = []ledger.InvoiceLine{{Order: order, OrderLine: "1", Quantity: amount(quantity)}}
}

// Each order has its invoice, receipts, returns and keyed bills in a random sequence. The invoice is owed exactly if the kept
// goods cover both bills, whether or not it was released on the way.
func TestTheVerdictDoesNotDependOnTheOrderOfEvents(t *testing.T) {
	r, random := newBooksRig(t), rand.New(rand.NewPCG(78, 2))
	owed := map[string]bool{}
	var histories [][]func()
	for i := range 24 {
		order, number := fmt.Sprint("P-", 100+i), fmt.Sprintf("R%c-%d", 'A'+i, 1000+37*i)
		invoiced, returned, keyed := 40+i, random.IntN(3)*25, random.IntN(3)*random.IntN(40)
		r.purchase(order, 0)
		events := []func(){
			func() { r.bill(number, order, invoiced, 10) }, func() { r.takeIn(order, 70) }, func() { r.takeIn(order, 30) },
			func() { r.takeIn(order, -returned) }, func() { r.keyFor(order, keyed) },
		}
		random.Shuffle(len(events), func(a, b int) { events[a], events[b] = events[b], events[a] })
		histories, owed[number] = append(histories, events), invoiced+keyed <= 100-returned
	}
	for step := range histories[0] {
		for _, events := range histories {
			events[step]()
		}
		r.settle()
	}
	r.settle()
	for number, want := range owed {
		if status := r.One(`select status from payment where number = '` + number + `'`); (status == "released") != want {
			t.Errorf("%s is %s, but owed is %t", number, status, want)
		}
	}
	if r.One(`select count(*) from payment where was_released and status = 'blocked'`) == "0" {
		t.Error("no history took a release back")
	}
}

func TestARecountKeepsTheTermsAndAnOperatorsRelease(t *testing.T) {
	r := newBooksRig(t)
	order := r.purchase("P-11", 100)
	r.purchase("P-22", 100)
	r.bill("RE-1", "P-11", 100, 10)
	r.bill("XY-2", "P-22", 90, 10)
	r.settle()
	r.settle()
	order.Lines[0].Price = amount(5)
	r.takeIn("P-11", -10)
	r.keyFor("P-22", 100)
	r.settle()
	r.expectPayments("RE-1 blocked order-mismatch", "XY-2 blocked order-mismatch")
	r.expectIn(r.One(featuresInUse), "the orders of the ERP (invoices RE-1, XY-2)")

	r.takeIn("P-11", 10)
	r.settle()
	r.expectPayments("RE-1 released", "XY-2 blocked order-mismatch")
	r.takeIn("P-11", -10)
	r.settle()
	r.release("RE-1")
	r.takeIn("P-11", 1)
	r.settle()
	r.expectPayments("RE-1 released order-mismatch", "XY-2 blocked order-mismatch")
	r.takeIn("P-11", -2)
	r.settle()
	r.expectPayments("RE-1 blocked order-mismatch", "XY-2 blocked order-mismatch")
	r.release("RE-1")

	r.call(http.StatusOK, http.MethodPut, "/erp/destinations/books", api.ERPSettings{Kind: "scripted", ThreeWay: new(false)})
	r.settle()
	if got := r.One(`select status from payment where number = 'XY-2'`); got != "blocked" {
		t.Errorf("without the three-way match, the invoice that was billed twice is %s", got)
	}
}

func TestEndingTheWaitForGoodsCoversNoLaterReturn(t *testing.T) {
	r := newBooksRig(t)
	r.bill("RE-1", r.purchase("P-11", 98).Number, 100, 10)
	r.settle()
	r.MustExec(`update payment set reasons = reasons #- '{0,missing}'`) // as release 67662624 has stored it
	r.release("RE-1")
	r.takeIn("P-11", 1)
	r.settle()
	r.expectPayments("RE-1 released")
	r.takeIn("P-11", -99)
	r.settle()
	r.expectPayments("RE-1 blocked order-mismatch")
}

func TestOnlyAConfirmedServiceIsRecounted(t *testing.T) {
	r := newBooksRig(t)
	never, confirmed := &r.purchase("P-11", 0).Lines[0], &r.purchase("P-22", 0).Lines[0]
	never.Service = true // release 67662624 read no more than this
	confirmed.Service, confirmed.Received = true, amount(90)
	r.bill("RE-1", "P-11", 80, 10)
	r.bill("XY-2", "P-22", 90, 10)
	r.settle()
	r.expectPayments("RE-1 released", "XY-2 released")
	never.Received, confirmed.Received = amount(0), amount(0)
	r.settle()
	r.bill("NEW-3", "P-11", 20, 10)
	r.settle()
	r.expectPayments("RE-1 released", "XY-2 blocked order-mismatch", "NEW-3 pending awaiting-receipt")
}

func TestAReceiptThatALoadLacksIsNoReturn(t *testing.T) {
	r := &booksRig{rig: newRig(t, erptest.Lookup)}
	r.load("books", api.ERPBooksLoad{Orders: []ledger.Order{*r.purchase("P-11", 0), *r.purchase("P-22", 0)}})
	r.bill("RE-1", "P-11", 80, 10)
	r.bill("XY-2", "P-22", 90, 10)
	r.Assess()
	r.load("books", api.ERPBooksLoad{Receipts: []ledger.Receipt{
		{Order: "P-22", OrderLine: "1", Quantity: amount(90)}, {Order: "P-22", OrderLine: "1", Quantity: amount(-90)}}})
	r.bill("NEW-3", "P-11", 20, 10)
	r.Assess()
	r.expectPayments("RE-1 released", "XY-2 blocked order-mismatch", "NEW-3 pending awaiting-receipt")
}

func TestAReplacingLoadIsCompleteFromItsFirstReceipt(t *testing.T) {
	r := &booksRig{rig: newRig(t, erptest.Lookup)}
	var books api.ERPBooksLoad
	r.bill("EARLY-0", "P-00", 70, 10)
	r.Assess()
	for i, date := range []string{"2026-05-03", "2026-03-01", "2026-05-01", "2026-05-02"} {
		order := r.purchase(fmt.Sprintf("P-%d%[1]d", i), 0)
		books.Orders = append(books.Orders, *order)
		books.Receipts = append(books.Receipts, ledger.Receipt{Order: order.Number, OrderLine: "1", Date: date, Quantity: amount(60)})
	}
	r.load("books", books)
	r.bill("OLD-1", "P-11", 60, 10)
	r.bill("CANCELLED-2", "P-22", 50, 10)
	r.bill("DELETED-3", "P-33", 40, 10)
	r.Assess()
	r.expectPayments("EARLY-0 released", "OLD-1 released", "CANCELLED-2 released", "DELETED-3 released")
	books.Receipts[2].Cancelled = true
	r.load("books", api.ERPBooksLoad{Replace: true, Receipts: []ledger.Receipt{books.Receipts[0], books.Receipts[2]}})
	r.Assess()
	r.expectPayments("EARLY-0 released", "OLD-1 released", "CANCELLED-2 blocked order-mismatch", "DELETED-3 blocked order-mismatch")
}

func (r *booksRig) billWithoutOrder() {
	r.Receive("acme", "", strings.NewReplacer("QTY+47:1:", "QTY+47:100:", "AAA:1000", "AAA:10").Replace(r.text(invoice{number: "RE-1", total: 1000})))
}

func TestAChoiceWhoseRequestWasDroppedIsStillCompared(t *testing.T) {
	r := newBooksRig(t)
	r.purchase("P-11", 100)
	r.settle()
	r.billWithoutOrder()
	r.Assess()
	r.MustExec(`insert into match_reference (partner_id, document_id, class, number)
		select partner_id, document_id, 'chosen_order', 'P-11' from payment`)
	r.settle()
	r.settle()
	r.expectPayments("RE-1 released")
	r.expectIn(r.One(`select string_agg(order_number, ' ') from match_link where verdict = 'matched'`), "P-11")
}

func TestAChoiceOfARemovedOrderIsNotRequestedForEver(t *testing.T) {
	r := newBooksRig(t)
	r.purchase("P-11", 100)
	r.settle()
	r.billWithoutOrder()
	r.Assess()
	r.MustExec(`insert into match_reference (partner_id, document_id, class, number)
		select partner_id, document_id, 'chosen_order', 'GONE-99' from payment`)
	r.settle()
	r.settle()
	r.expectPayments("RE-1 blocked order-mismatch")
	if n := r.One(`select count(*) from match_reference where class = 'rejection'`); n != "0" {
		t.Errorf("%s requests are left", n)
	}
}

func TestAMovedPartnerGetsAnOrderOnlyFromItsOrganisation(t *testing.T) {
	for name, c := range map[string]struct{ current, former, status, reason string }{
		"current": {"north", "south", "pending", "awaiting-receipt"},
		"former":  {"south", "north", "blocked", "P-11 in the ERP of the former organisation north"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newBooksRig(t)
			r.purchase("P-11", 0)
			r.settle()
			r.MustApply("kind: Organisation\nid: south\nidentifiers: [{qualifier: ZZ, id: SOUTH}]\n")
			r.billWithoutOrder()
			p := r.Directory.Partner("acme")
			p.Organisation, p.FormerOrganisations = c.current, []string{c.former}
			r.settle()
			r.settle()
			r.expectIn(r.One(`select status || reasons::text from payment`), c.status, c.reason)
			if chosen := r.One(`select count(*) from match_reference where class = 'chosen_order'`) != "0"; chosen != (name == "current") {
				t.Errorf("an order was chosen: %t", chosen)
			}
		})
	}
}

func TestAChosenOrderSurvivesARestore(t *testing.T) {
	r := newBooksRig(t)
	r.purchase("P-11", 100)
	r.settle()
	restore := r.backup()
	send := func() {
		r.billWithoutOrder()
		r.settle()
		r.settle()
	}
	const linked = `select string_agg(order_number, ' ') from match_link where verdict = 'matched'`
	send()
	r.expect("RE-1 delivered", "RE-1=1000")
	r.expectIn(r.One(linked), "P-11")

	restore()
	r.purchase("P-22", 100)
	r.linkedTo = "P-11"
	send()
	if got := r.One(linked); got != "P-11" {
		t.Errorf("after the restore, the invoice has the order %q", got)
	}
}

func TestOrdersOfAnEarlierReleaseAreReadAgainOnce(t *testing.T) {
	r := newBooksRig(t)
	r.purchase("P-11", 100)
	r.settle()
	full := 0
	r.onRead = func(q adapter.BooksQuery) {
		if q.Kind == ledger.Orders && q.Since.IsZero() {
			full++
		}
	}
	r.MustExec(`update books set state = state - 'format'`)
	r.settle()
	r.settle()
	if full != 1 {
		t.Errorf("all orders were read %d times, want once", full)
	}
}
