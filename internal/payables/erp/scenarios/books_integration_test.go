//go:build integration && long

package scenarios_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

func TestBooksThatCannotBeReadKeepInvoicesPending(t *testing.T) {
	r := newBooksRig(t)
	r.settle(invoice{number: "A-100", total: 10})
	r.readErr = errors.New("no right to read invoices")
	r.settle(invoice{number: "B-200", total: 20})
	r.expectPayments("A-100 released", "B-200 pending books-outdated")
	r.expectIn(r.call(http.StatusOK, http.MethodGet, "/queue", nil), "books-failed")
	r.expectIn(r.call(http.StatusOK, http.MethodGet, "/payments?status=pending", nil), "B-200")
	r.readErr = nil
	r.settle()
	r.expect("A-100 delivered, B-200 delivered", "A-100=10 B-200=20")
}

func TestBooksAreAskedAgainBeforeTheDelivery(t *testing.T) {
	r := newBooksRig(t)
	r.receive(invoice{number: "S-4713", total: 10})
	r.read()
	r.expectPayments("S-4713 released")
	draft := r.key("4713", 10)
	r.HandOver()
	r.expect("S-4713 unknown other-entry", "")

	r.decide(http.StatusOK, erp.Resend, r.latest("S-4713"))
	r.resendAs(accounts.Approver, "S-4713", http.StatusOK)
	draft.Entry, draft.Status = "PI-77", ledger.Posted
	r.settle()
	r.settle()
	r.expect("S-4713 delivered", "S-4713=10")
}

func TestBooksEntryThatAnOperatorHasAcceptedStopsNothing(t *testing.T) {
	r := newBooksRig(t)
	r.key("", 10)
	r.settle(invoice{number: "S-4713", total: 10})
	r.MustExec(`update payment set due = true, decision = jsonb_build_object('action', 'release', 'accepted', reasons)`)
	r.settle()
	r.settle()
	r.expect("S-4713 delivered", "S-4713=10")
}

func TestBooksShowACopyThatIsKeyedAfterTheHandover(t *testing.T) {
	r := newBooksRig(t)
	r.settle(invoice{number: "S-4713", total: 10})
	keyed := r.key("S 4713", 10)
	r.settle()
	r.expect("S-4713 delivered duplicate-entry", "S-4713=10")
	r.expectIn(r.call(http.StatusOK, http.MethodGet, "/queue", nil), "entry PI-1 (S-4713", "entry K1 (S 4713")

	keyed.Status = ledger.Cancelled
	r.settle()
	r.expect("S-4713 delivered", "S-4713=10")

	keyed = r.key("4713", 10)
	r.settle()
	r.decide(http.StatusOK, erp.Done, r.latest("S-4713"))
	keyed.Status = ledger.Paid
	r.settle()
	r.expect("S-4713 delivered", "S-4713=10")
}

func TestBooksDoNotBlockTheirOwnInvoicesAfterARestore(t *testing.T) {
	r := newBooksRig(t)
	r.settle(invoice{number: "A-100", total: 10})
	restore := r.backup()
	r.settle(invoice{number: "B-200", total: 20}, invoice{number: "C-300", total: 30}, invoice{number: "D-4000", total: 40})
	restore()
	r.settle(invoice{number: "B-200", total: 20}, invoice{number: "C-300", total: 30, account: "DE02120300000000202051"},
		invoice{number: "D-4000A", total: 40})
	r.expect("A-100 delivered, B-200 delivered, D-4000A unknown other-entry", "A-100=10 B-200=20 C-300=30 D-4000=40")
	r.expectIn(r.call(http.StatusOK, http.MethodGet, "/queue", nil), "(C-300, 70012 ACME")

	r.settle(invoice{number: "A-100", total: 9, function: "5"})
	r.expectIn(fmt.Sprint(r.ERP.Bookings[len(r.ERP.Bookings)-1].Total), "9")
}

func TestBooksBlockAVendor(t *testing.T) {
	r := newBooksRig(t)
	r.settle(invoice{number: "A-100", total: 10})
	r.records = []ledger.Record{&ledger.Block{Vendor: acmeVendor, Reason: "in dispute"}}
	r.settle(invoice{number: "B-200", total: 20})
	r.expectPayments("A-100 blocked supplier-blocked", "B-200 blocked supplier-blocked")
	r.records = nil
	r.settle()
	r.expect("A-100 delivered, B-200 delivered", "A-100=10 B-200=20")
}

func TestBooksIgnoreTheBlockOfARetiredSecondRecord(t *testing.T) {
	r := newBooksRig(t)
	r.ERP.Vendors = append(r.ERP.Vendors, acme)
	_, err := r.Services.ERP.LoadSuppliers(t.Context())
	r.check(err)
	retired := acmeVendor
	retired.Number = "79999"
	r.records = []ledger.Record{&ledger.Block{Vendor: retired}}
	r.settle(invoice{number: "A-100", total: 10})
	r.expectPayments("A-100 released")
}

// purchase orders 100 pieces at 10.00, and receives some.
func (r *booksRig) purchase(number string, received int) *ledger.Order {
	order := &ledger.Order{ID: number, Number: number, Vendor: acmeVendor, Date: time.Now().AddDate(0, 0, -20).Format(time.DateOnly), Currency: "EUR",
		Lines: []ledger.OrderLine{{ID: "1", Item: ledger.Item{GTIN: "4006381333931"}, Quantity: amount(100), Unit: "PCE", Price: amount(10)}}}
	r.records = append(r.records, order)
	if received > 0 {
		r.takeIn(number, received)
	}
	return order
}

func (r *booksRig) takeIn(order string, quantity int) {
	r.records = append(r.records, &ledger.Receipt{ID: fmt.Sprint(len(r.records)), Order: order, OrderLine: "1", Quantity: amount(quantity)})
}

// bill receives an invoice for an order, which is due in 20 days.
func (r *booksRig) bill(number, order string, quantity, price int) {
	r.T.Helper()
	due := time.Now().AddDate(0, 0, 20).Format("20060102")
	r.Receive("acme", "", strings.NewReplacer("NAD+SU", "DTM+13:"+due+":102'RFF+ON:"+order+"'NAD+SU", "UNT+16", "UNT+18",
		"QTY+47:1:", fmt.Sprintf("QTY+47:%d:", quantity), fmt.Sprint("AAA:", quantity*price), fmt.Sprint("AAA:", price),
	).Replace(r.text(invoice{number: number, total: quantity * price})))
}

func TestBooksLimitPaymentsToOrderedAndReceivedGoods(t *testing.T) {
	r := newBooksRig(t)
	r.purchase("P-11", 60)
	r.purchase("P-22", 60)
	r.purchase("P-33", 100)
	r.purchase("P-44", 0).Lines[0].Service = true
	r.key("paper", 1190).Lines = []ledger.InvoiceLine{{Order: "P-33", OrderLine: "1", Quantity: amount(100), Net: amount(1000)}}
	r.bill("DEAR-1", "P-11", 100, 13)
	r.bill("RIGHT-2", "P-22", 60, 10)
	r.bill("AGAIN-3", "P-33", 99, 10)
	r.bill("SERVICE-4", "P-44", 98, 10)
	r.bill("UNORDERED-5", "X-9876", 5, 10)
	r.settle()
	r.settle()
	r.expectPayments("DEAR-1 blocked order-mismatch", "RIGHT-2 released", "AGAIN-3 blocked order-mismatch", "SERVICE-4 released",
		"UNORDERED-5 blocked order-mismatch")
	if reasons := r.One(`select reasons::text from payment where number = 'DEAR-1'`); !strings.Contains(reasons, "has received 60") {
		t.Errorf("the wrong price hides the missing goods: %s", reasons)
	}
}

func TestBooksMakeAnInvoiceWaitForItsGoods(t *testing.T) {
	r := newBooksRig(t)
	for i, number := range []string{"EARLY-1", "SHORT-2", "WAIVED-3"} {
		r.bill(number, r.purchase(fmt.Sprint("P-", 11*(i+1)), 60).Number, 100-i, 10)
	}
	r.settle()
	r.expectPayments("EARLY-1 pending awaiting-receipt", "SHORT-2 pending awaiting-receipt", "WAIVED-3 pending awaiting-receipt")
	if n := r.One(`select count(*)::text from payment where attention or due`); n != "0" {
		t.Errorf("%s waiting invoices cause work", n)
	}
	r.takeIn("P-11", 40)
	r.decidePayment("release", r.latest("WAIVED-3"))
	r.settle()
	r.expect("EARLY-1 delivered, WAIVED-3 delivered", "EARLY-1=1000 WAIVED-3=980")

	later := func() time.Time { return time.Now().AddDate(0, 0, 16) }
	r.Services.Payments.Now, r.Services.ERP.Now = later, later
	r.read()
	r.expectPayments("EARLY-1 released", "SHORT-2 blocked order-mismatch", "WAIVED-3 released")
	r.takeIn("P-22", 40)
	r.read()
	r.expectPayments("EARLY-1 released", "SHORT-2 released", "WAIVED-3 released")
}

func TestBooksOfAnExistingDestinationMatchOnlyAfterOptingIn(t *testing.T) {
	r := newBooksRig(t)
	r.MustExec(`delete from books`) // as an earlier release leaves it
	r.read()
	r.connect(erptest.Lookup)
	r.bill("BEFORE-1", r.purchase("P-11", 0).Number, 100, 10)
	r.settle()
	r.expectPayments("BEFORE-1 released")

	r.takeIn("P-11", 100)
	r.call(http.StatusOK, http.MethodPut, "/erp/destinations/books", api.ERPSettings{Kind: "scripted", ThreeWay: new(true)})
	r.bill("AFTER-2", r.purchase("P-22", 0).Number, 90, 10)
	r.settle()
	r.expectPayments("BEFORE-1 released", "AFTER-2 pending awaiting-receipt")

	r.call(http.StatusNoContent, http.MethodDelete, "/erp/destinations/books", nil)
	r.Assess()
	r.expectPayments("BEFORE-1 released", "AFTER-2 blocked order-not-compared")
	if n := r.One(`select ((select count(*) from books_key) + (select count(*) from books_record) + count(*))::text from books`); n != "0" {
		t.Errorf("the deleted destination has left %s rows", n)
	}
}

func (r *rig) upload(want int, query string, rows ...string) string {
	r.T.Helper()
	file := strings.ReplaceAll(strings.Join(rows, "\n"), "DATE", issued())
	a := r.Ask(r.Tokens[accounts.Admin], http.MethodPost, "/erp/destinations/books/books/import?"+query, file)
	if a.Status != want {
		r.T.Fatalf("status %d, want %d: %s", a.Status, want, a.Body)
	}
	r.reconcile()
	return a.Body
}

func TestBooksFromAFileCountEachInvoiceOnce(t *testing.T) {
	const header, own = "Vendor name,Invoice number,Invoice date,Amount", "ACME,S-4711,DATE,10.00"
	r := newRig(t, erptest.Blind)
	r.receive(invoice{number: "S-4711", total: 10})
	r.upload(http.StatusOK, "", header, own, "ACME,4712,DATE,20.00")
	r.receive(invoice{number: "S-4712", total: 20})
	r.expectPayments("S-4711 released", "S-4712 blocked possible-duplicate")
	r.expect("S-4711 delivered", "S-4711=10")

	r.upload(http.StatusUnprocessableEntity, "replace=true", header, own, "ACME,9,DATE,twenty")
	r.upload(http.StatusUnprocessableEntity, "replace=true", "Vendor name,Foo,Invoice date,Bar", own)
	r.upload(http.StatusConflict, "replace=true", header)
	r.expectPayments("S-4711 released", "S-4712 blocked possible-duplicate")

	r.upload(http.StatusOK, "replace=true", header, own, own)
	r.HandOver()
	r.expect("S-4711 delivered duplicate-entry, S-4712 delivered", "S-4711=10 S-4712=20")
}

func TestPaymentBeforeTheFirstCheckIsCriticalWhileGoodsAreMissing(t *testing.T) {
	r := newBooksRig(t)
	r.purchase("P-11", 60)
	r.settle()
	r.bill("EARLY-1", "P-11", 100, 10)
	r.reportPaid(http.StatusOK, "EARLY-1")
	r.settle()
	r.expectPayments("EARLY-1 pending awaiting-receipt")
	r.expectItems("critical paid-unreleased")

	r.takeIn("P-11", 40)
	r.settle()
	r.expectPayments("EARLY-1 released")
	r.expect("EARLY-1 manual", "")
}

func TestBooksFromTheAPIAreMatched(t *testing.T) {
	r := &booksRig{rig: newRig(t, erptest.Lookup)}
	load := func(want int, body api.ERPBooksLoad) {
		t.Helper()
		r.call(want, http.MethodPost, "/erp/destinations/books/books", body)
		r.HandOver()
	}
	load(http.StatusOK, api.ERPBooksLoad{Orders: []ledger.Order{*r.purchase("P-11", 0)}, Receipts: []ledger.Receipt{}})
	r.bill("A-100", "P-11", 100, 10)
	half := ledger.Receipt{Order: "P-11", OrderLine: "1", Quantity: amount(50)}
	load(http.StatusUnprocessableEntity, api.ERPBooksLoad{Receipts: []ledger.Receipt{half, half}, Blocks: []ledger.Block{{}}})
	r.expectPayments("A-100 pending awaiting-receipt")
	load(http.StatusOK, api.ERPBooksLoad{Receipts: []ledger.Receipt{half, half}})
	r.expect("A-100 delivered", "A-100=1000")

	// The ERP's export now has the same invoice, without its hand-over ID.
	load(http.StatusOK, api.ERPBooksLoad{Invoices: []ledger.Invoice{{Vendor: acmeVendor, Number: "A-100", Date: issued(), Total: amount(1000), Order: "P-11"}}})
	r.expect("A-100 delivered", "A-100=1000")
}

func TestBooksShowAMistypedCopyBeforeAndAfterTheHandover(t *testing.T) {
	r := newBooksRig(t)
	r.key("RE-70761", 10)
	r.settle(invoice{number: "RE-70716", total: 10}, invoice{number: "RE-70918", total: 20})
	r.expectPayments("RE-70716 blocked possible-duplicate", "RE-70918 released")
	r.key("RE-70981", 20)
	r.settle()
	r.expect("RE-70918 delivered duplicate-entry", "RE-70918=20")
}
