//go:build integration && long && linux

package erp_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/testkit/erptest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// testOrders follows purchases through the gateway, and checks the order lines in the ERP's tables. Each part has prices
// of its own, so that no invoice resembles another.
func (s *site) testOrders(t *testing.T) {
	x := &purchases{site: s, reference: 5000}
	var parts sync.WaitGroup
	start := func(name string, test func(*testing.T)) {
		parts.Go(func() {
			t.Run(name, func(t *testing.T) {
				x.turn.Lock()
				defer x.turn.Unlock()
				test(t)
			})
		})
	}
	start("return after the release", x.testReturn)
	start("corrected receipt", x.testCorrectedReceipt)
	start("second bill", x.testSecondBill)
	start("return after the payment", x.testReturnAfterPayment)
	start("no order number", x.testNoOrderNumber)
	start("cartons, other words and freight", x.testMixedLines)
	start("packs", x.testPacks)
	start("list of orders", x.testListOfOrders)
	start("credit before its invoice", x.testEarlyCredit)
	start("two invoices at once", x.testSimultaneousInvoices)
	start("order line taken during a block", x.testLineTakenDuringBlock)
	start("late advice", x.testLateAdvice)
	start("excessive advice", x.testExcessiveAdvice)
	if s.kind.Name == "odoo" {
		start("control policy", x.testOdooControlPolicy)
		start("down payment", x.testOdooDownPayment)
	}
	parts.Wait()
	// These change all orders, or the destination.
	start("corrected barcode", x.testCorrectedBarcode)
	parts.Wait()
	start("without the three-way match", x.testTwoWay)
	parts.Wait()
}

// purchases is shared by tests that take turns to act, and wait together. One read of the ERP's books then serves many.
type purchases struct {
	*site
	turn      sync.Mutex
	reference int // of the last interchange
	latest    *listing
}

type listing struct {
	payments           []api.Payment
	handovers, advices []api.ERPHandover
}

// until gives up the turn until poll reports done. poll sees only listings that were read after the call.
func (x *purchases) until(t *testing.T, description string, poll func(*listing) (progress string, done bool)) {
	t.Helper()
	seen := x.latest
	x.turn.Unlock()
	defer x.turn.Lock()
	wait.Progress(t, description, func() (string, bool) {
		time.Sleep(200 * time.Millisecond)
		x.turn.Lock()
		defer x.turn.Unlock()
		if x.latest == seen {
			x.latest = &listing{list[api.Payment](t, x.site, "/payments?partner="+vendors[0].partner()+"&"),
				list[api.ERPHandover](t, x.site, "/erp/handovers?partner="+vendors[0].partner()+"&"),
				list[api.ERPHandover](t, x.site, "/erp/handovers?advices=true&")}
		}
		seen = x.latest
		return poll(seen)
	})
}

// goodsLine is a line of an invoice or despatch advice. The default is pieces of stockGTIN.
type goodsLine struct {
	gtin, text, unit string
	quantity         int
	price            cents
}

// trade is an EDIFACT invoice, credit note or despatch advice of the first vendor, with 19% VAT.
type trade struct {
	number, order string
	credits       string // the invoice that a credit note cites
	lines         []goodsLine
	freight       cents
}

func piecesOf(number, order string, quantity int, price cents) trade {
	return trade{number: number, order: order, lines: []goodsLine{{quantity: quantity, price: price}}}
}

func (d trade) credit(invoice string) trade {
	d.credits = invoice
	return d
}

func (x *purchases) invoice(t *testing.T, d trade) {
	t.Helper()
	b := plainBill(d.number, 0, 0)
	b.credit = d.credits != ""
	var e text
	e.add("UNH+1+INVOIC:D:96A:UN:EAN008'BGM+%d+%s+9'DTM+137:%s:102'", b.typeCode(), d.number, b.issued.Format(compactDate))
	e.addIf(d.order != "", "RFF+ON:%s'", d.order)
	e.addIf(b.credit, "RFF+IV:%s'", d.credits)
	e.add("NAD+SU+%s::9'FII+RB+%s'NAD+BY+%s::9'CUX+2:EUR:4'PAT+1'DTM+13:%s:102'", b.gln(), b.account, buyerGLN, b.due().Format(compactDate))
	e.addIf(d.freight != 0, "ALC+C++++FC'MOA+23:%s'TAX+7+VAT+++:::19+S'", d.freight)
	var sum cents
	for n, l := range d.lines {
		if l.text != "" {
			e.add("LIN+%d'IMD+F++:::%s'", n+1, l.text)
		} else {
			e.add("LIN+%d++%s:EN'", n+1, cmp.Or(l.gtin, stockGTIN))
		}
		amount := l.price * cents(l.quantity)
		e.add("QTY+47:%d:%s'MOA+203:%s'PRI+AAA:%s'TAX+7+VAT+++:::19+S'", l.quantity, cmp.Or(l.unit, "PCE"), amount, l.price)
		sum += amount
	}
	net := sum + d.freight
	e.add("UNS+S'MOA+79:%s'MOA+125:%s'MOA+124:%s'MOA+77:%s'TAX+7+VAT+++:::19+S'MOA+125:%[2]s'MOA+124:%[3]s'",
		sum, net, net.percent(19), net+net.percent(19))
	x.reference++
	x.send(t, b.partner(), []byte(b.interchange(&e, x.reference)))
}

// advise sends a despatch advice, and returns its hand-over once that has ended.
func (x *purchases) advise(t *testing.T, number, order string, quantity int) (h api.ERPHandover) {
	t.Helper()
	b := plainBill(number, quantity, 0)
	b.order = order
	x.reference++
	x.send(t, b.partner(), []byte(b.desadv(x.reference)))
	x.until(t, "advice "+b.advice()+" is handed over", func(l *listing) (string, bool) {
		h = handoverOf(l.advices, b.advice())
		return h.State + " " + h.Detail, h.State == "delivered" || h.State == "failed"
	})
	return h
}

func handoverOf(all []api.ERPHandover, number string) api.ERPHandover {
	if at := slices.IndexFunc(all, func(h api.ERPHandover) bool { return h.Number == number }); at >= 0 {
		return all[at]
	}
	return api.ERPHandover{}
}

// expect waits until an invoice has a payment status with its reasons, followed by the state and problem of its hand-over.
// A hand-over that has sent nothing is omitted.
func (x *purchases) expect(t *testing.T, number, want string) {
	t.Helper()
	x.until(t, number+" is "+want, func(l *listing) (string, bool) {
		var got, texts []string
		for _, p := range l.payments {
			if p.Number == number {
				got = append(got, p.Status)
				for _, r := range p.Reasons {
					got, texts = append(got, r.Code), append(texts, r.Text)
				}
			}
		}
		h := handoverOf(l.handovers, number)
		if h.State != "not_sent" {
			got = append(got, h.State, h.Problem)
		}
		status := strings.TrimSpace(strings.Join(slices.Compact(got), " "))
		return fmt.Sprint(status, texts, h.Detail), status == want
	})
}

const (
	delivered = "released delivered"
	waiting   = "pending awaiting-receipt"
	stopped   = "blocked order-mismatch withdrawn"
)

func (x *purchases) purchase(t *testing.T, lines ...erptest.PurchaseLine) string {
	t.Helper()
	order, err := x.Purchase(t.Context(), vendors[0].Code, lines...)
	must(t, err)
	return order
}

func beans(quantity int, price cents) erptest.PurchaseLine {
	return erptest.PurchaseLine{Product: stockGTIN, Quantity: quantity, Price: price.decimal()}
}

func (x *purchases) received(t *testing.T, lines ...erptest.PurchaseLine) string {
	t.Helper()
	order := x.purchase(t, lines...)
	must(t, x.ReceiveAll(t.Context(), order))
	return order
}

// handedOver orders, receives and invoices 100 pieces.
func (x *purchases) handedOver(t *testing.T, number string, price cents) (order string) {
	t.Helper()
	order = x.received(t, beans(100, price))
	x.invoice(t, piecesOf(number, order, 100, price))
	x.expect(t, number, delivered)
	return order
}

// expectBilled checks the billed quantities of an order, and that the ERP finds nothing else to bill.
func (x *purchases) expectBilled(t *testing.T, order string, want ...float64) {
	t.Helper()
	must(t, x.CreateBills(t.Context(), order))
	lines, err := x.OrderLines(t.Context(), order)
	must(t, err)
	if !slices.EqualFunc(lines, want, func(l erptest.OrderLine, billed float64) bool { return l.Billed == billed && l.Drafted == 0 }) {
		t.Errorf("order %s has the lines %+v, want %v billed and nothing drafted", order, lines, want)
	}
}

func (x *purchases) expectNoEntry(t *testing.T, number string) {
	t.Helper()
	if rows := x.live(t, number); len(rows) > 0 {
		t.Errorf("the ERP can still pay %+v", rows)
	}
}

func (x *purchases) testReturn(t *testing.T) {
	order := x.handedOver(t, "RET-A", 1500)
	draft := x.only(t, "RET-A").ID
	must(t, x.Return(t.Context(), order, 30))
	x.refresh(t)
	x.expect(t, "RET-A", stopped)
	x.expectNoEntry(t, "RET-A")

	x.invoice(t, piecesOf("RET-CREDIT", order, 30, 1500).credit("RET-A"))
	x.expect(t, "RET-CREDIT", delivered)
	x.expect(t, "RET-A", delivered)
	x.expectBilled(t, order, 70)
	if got := x.only(t, "RET-A").ID; got != draft {
		t.Errorf("the ERP has the draft %d, want %d again", got, draft)
	}
}

func (x *purchases) testCorrectedReceipt(t *testing.T) {
	order := x.handedOver(t, "CORRECTED", 4700)
	must(t, x.CorrectReceipt(t.Context(), order, 10))
	x.refresh(t)
	x.expect(t, "CORRECTED", stopped)
	x.expectNoEntry(t, "CORRECTED")
}

func (x *purchases) testSecondBill(t *testing.T) {
	order := x.handedOver(t, "TWICE", 2200)
	_, err := x.KeyForOrder(t.Context(), order, "AB-88017", time.Now().AddDate(0, 0, -9).Format(time.DateOnly), 100)
	must(t, err)
	x.refresh(t)
	x.expect(t, "TWICE", stopped)
	x.expectNoEntry(t, "TWICE")
}

func (x *purchases) testReturnAfterPayment(t *testing.T) {
	order := x.handedOver(t, "PAID", 1700)
	must(t, x.Pay(t.Context(), x.only(t, "PAID").ID))
	x.refresh(t)
	x.until(t, "the gateway shows the payment", func(l *listing) (string, bool) {
		return "", handoverOf(l.handovers, "PAID").ERPStatus == "paid"
	})
	must(t, x.Return(t.Context(), order, 20))
	x.refresh(t)
	x.expect(t, "PAID", "released overpaid order-mismatch delivered")

	x.invoice(t, piecesOf("PAID-CREDIT", order, 20, 1700).credit("PAID"))
	x.expect(t, "PAID-CREDIT", delivered)
	x.expect(t, "PAID", delivered)
	x.expectBilled(t, order, 80)
}

func (x *purchases) testNoOrderNumber(t *testing.T) {
	gtin := withCheckDigit("952000000777")
	must(t, x.AddProduct(t.Context(), "Cocoa", gtin))
	cocoa := erptest.PurchaseLine{Product: gtin, Quantity: 100, Price: cents(1800).decimal()}
	order := x.purchase(t, cocoa)
	x.invoice(t, trade{number: "BARE", lines: []goodsLine{{gtin: gtin, quantity: 100, price: 1800}}})
	x.expect(t, "BARE", waiting)

	x.purchase(t, cocoa) // later orders do not change the choice
	x.purchase(t, cocoa)
	must(t, x.ReceiveAll(t.Context(), order))
	x.refresh(t)
	x.expect(t, "BARE", delivered)
	x.expectBilled(t, order, 100)

	x.invoice(t, trade{number: "AMBIGUOUS", lines: []goodsLine{{gtin: gtin, quantity: 70, price: 1800}}})
	x.invoice(t, trade{number: "RENT", lines: []goodsLine{{text: "Rent of a silo", quantity: 1, price: 31733}}})
	x.expect(t, "AMBIGUOUS", "blocked order-not-compared")
	x.expect(t, "RENT", delivered)
}

func (x *purchases) testMixedLines(t *testing.T) {
	gtin := withCheckDigit("952000000778")
	must(t, x.AddProduct(t.Context(), "Sugar", gtin))
	must(t, x.AddUncodedProduct(t.Context(), "Filter paper"))
	must(t, x.AddService(t.Context(), "Freight"))
	order := x.received(t, beans(10, 1900), erptest.PurchaseLine{Product: gtin, Quantity: 120, Price: cents(500).decimal()},
		erptest.PurchaseLine{Product: "Filter paper", Quantity: 30, Price: cents(250).decimal()},
		erptest.PurchaseLine{Product: "Freight", Quantity: 1, Price: cents(8000).decimal()})
	x.invoice(t, trade{number: "MIXED", order: order, freight: 8000, lines: []goodsLine{{quantity: 10, price: 1900},
		{gtin: gtin, quantity: 10, unit: "CT", price: 6000}, {text: "Filtertueten Gr. 4", quantity: 30, price: 250}}})
	x.expect(t, "MIXED", delivered)
	x.expectBilled(t, order, 10, 120, 30, 1)
	if got := x.only(t, "MIXED").Total; !got.Equal(cents(112455).decimal()) {
		t.Errorf("the total is %s, want 1124.55", got)
	}

	// Nothing shows which order line this is, so a person has to link it.
	order = x.received(t, beans(10, 1950), erptest.PurchaseLine{Product: "Filter paper", Quantity: 40, Price: cents(250).decimal()})
	x.invoice(t, trade{number: "UNCLEAR", order: order, lines: []goodsLine{{quantity: 10, price: 1950},
		{text: "Filtertueten", quantity: 4, unit: "CT", price: 2500}}})
	x.expect(t, "UNCLEAR", delivered+" entry-differs")
}

func (x *purchases) testPacks(t *testing.T) {
	packs := erptest.PurchaseLine{Product: stockGTIN, Quantity: 20, Price: cents(6600).decimal(), Packs: true}
	order := x.received(t, packs)
	x.invoice(t, piecesOf("PIECES", order, 120, 1100))
	x.expect(t, "PIECES", delivered)
	x.expectBilled(t, order, 20)

	packs.Price = cents(7200).decimal()
	x.invoice(t, piecesOf("PACK-PRICE", x.received(t, packs), 20, 7200))
	x.expect(t, "PACK-PRICE", "blocked order-mismatch")
}

func (x *purchases) testListOfOrders(t *testing.T) {
	gtin := withCheckDigit("952000000782")
	must(t, x.AddProduct(t.Context(), "Milk", gtin))
	first := x.received(t, beans(10, 5300))
	second := x.received(t, erptest.PurchaseLine{Product: gtin, Quantity: 20, Price: cents(590).decimal()})
	milk := goodsLine{gtin: gtin, quantity: 20, price: 590}
	x.invoice(t, trade{number: "LIST", order: first + ", " + second, lines: []goodsLine{{quantity: 10, price: 5300}, milk}})
	blocked := x.awaitMismatch(t, "LIST")
	x.call(t, "POST", "/payments/decisions", api.PaymentRequest{Action: "release", Note: "Both orders are ours",
		Invoices: []api.PaymentTarget{{Document: blocked.Document}}}, nil)
	x.until(t, "LIST is delivered with its links", func(l *listing) (string, bool) {
		h := handoverOf(l.handovers, "LIST")
		return fmt.Sprint(h.State, h.Problem, h.Detail), h.State == "delivered" && h.Problem == ""
	})
	x.expectBilled(t, second, 20)

	x.invoice(t, trade{number: "MILK-AGAIN", order: second, lines: []goodsLine{milk}})
	x.awaitMismatch(t, "MILK-AGAIN")
	x.expectNoEntry(t, "MILK-AGAIN")
}

// awaitMismatch waits until an invoice is blocked because of its order, whatever other reasons it has.
func (x *purchases) awaitMismatch(t *testing.T, number string) (found api.Payment) {
	t.Helper()
	x.until(t, number+" does not match its order", func(l *listing) (string, bool) {
		if at := slices.IndexFunc(l.payments, func(p api.Payment) bool { return p.Number == number }); at >= 0 {
			found = l.payments[at]
		}
		return fmt.Sprint(found.Status, found.Reasons), found.Status == "blocked" && hasReason(found, "order-mismatch")
	})
	return found
}

func (x *purchases) testEarlyCredit(t *testing.T) {
	order := x.purchase(t, beans(100, 2300))
	must(t, x.Receive(t.Context(), order, 60))
	x.invoice(t, piecesOf("SHORT", order, 100, 2300))
	x.expect(t, "SHORT", waiting)
	x.invoice(t, piecesOf("SHORT-CREDIT", order, 40, 2300).credit("SHORT"))
	x.expect(t, "SHORT-CREDIT", delivered)
	x.expect(t, "SHORT", delivered)
	x.expectBilled(t, order, 60)
}

func (x *purchases) testSimultaneousInvoices(t *testing.T) {
	order := x.purchase(t, beans(50, 2900), beans(50, 2900))
	x.invoice(t, piecesOf("FIRST", order, 45, 2900))
	x.invoice(t, piecesOf("SECOND", order, 55, 2900))
	x.expect(t, "FIRST", waiting)
	x.expect(t, "SECOND", waiting)
	must(t, x.ReceiveAll(t.Context(), order))
	x.refresh(t)
	x.expect(t, "FIRST", delivered)
	x.expect(t, "SECOND", delivered)
	x.expectBilled(t, order, 50, 50)
}

// The withdrawn draft is linked to the first line, which a keyed bill then takes.
func (x *purchases) testLineTakenDuringBlock(t *testing.T) {
	order := x.received(t, beans(50, 2700), beans(50, 2700))
	x.invoice(t, piecesOf("OUSTED", order, 50, 2700))
	x.expect(t, "OUSTED", delivered)
	earlier := time.Now().AddDate(0, 0, -9).Format(time.DateOnly)
	_, err := x.KeyForOrder(t.Context(), order, "AB-31250", earlier, 50)
	must(t, err)
	excess, err := x.KeyForOrder(t.Context(), order, "AB-77904", earlier, 10)
	must(t, err)
	x.refresh(t)
	x.expect(t, "OUSTED", stopped)
	must(t, x.Delete(t.Context(), excess))
	x.refresh(t)
	x.expect(t, "OUSTED", delivered)
	x.expectBilled(t, order, 50, 50)
}

func (x *purchases) expectOpen(t *testing.T, order string, want float64) {
	t.Helper()
	if lines, err := x.OrderLines(t.Context(), order); err != nil || lines[0].Expected != want {
		t.Errorf("order %s has the lines %+v, %v; want %v expected", order, lines, err, want)
	}
}

func (x *purchases) testLateAdvice(t *testing.T) {
	order := x.purchase(t, beans(100, 3100))
	must(t, x.Receive(t.Context(), order, 60))
	if h := x.advise(t, "LATE", order, 60); h.ERPStatus != "posted" || h.ERPNumber == "" || h.Problem != "" {
		t.Errorf("the late advice is %+v, want it attached to its receipt", h)
	}
	x.expectOpen(t, order, 40)

	// The receipts replace the missing advice.
	must(t, x.Receive(t.Context(), order, 30))
	x.invoice(t, piecesOf("UNADVISED", order, 90, 3100))
	x.expect(t, "UNADVISED", delivered)

	if h := x.advise(t, "NEXT", order, 10); h.State != "delivered" || h.Problem != "" || len(x.shipments(t, "LSNEXT")) != 1 {
		t.Errorf("the next advice is %+v", h)
	}
	x.expectOpen(t, order, 10)
}

func (x *purchases) testExcessiveAdvice(t *testing.T) {
	order := x.purchase(t, beans(100, 3300))
	if h := x.advise(t, "MUCH", order, 1000); h.Problem != "entry-differs" {
		t.Errorf("an advice for ten times the order is %+v", h)
	}
	if h := x.advise(t, "MORE", order, 7); h.Problem != "refused" {
		t.Errorf("an advice for a fully announced order is %+v", h)
	}
	x.expectOpen(t, order, 100)
}

func (x *purchases) testCorrectedBarcode(t *testing.T) {
	gtin := withCheckDigit("952000000779")
	must(t, x.AddProduct(t.Context(), "Salt", withCheckDigit("952000000780")))
	order := x.received(t, erptest.PurchaseLine{Product: "Salt", Quantity: 100, Price: cents(3700).decimal()})
	x.invoice(t, trade{number: "BARCODE", order: order, lines: []goodsLine{{gtin: gtin, quantity: 100, price: 3700}}})
	x.expect(t, "BARCODE", "blocked order-mismatch")
	for _, table := range x.orderTables { // so that no incremental read finds the order
		_, err := x.tables.Exec(t.Context(), `
			update `+table+` set create_date = create_date - interval '1 day', write_date = write_date - interval '1 day'`)
		must(t, err)
	}
	must(t, x.SetBarcode(t.Context(), "Salt", gtin))
	x.refresh(t)
	x.expect(t, "BARCODE", delivered)
	x.expectBilled(t, order, 100)
}

func (x *purchases) testTwoWay(t *testing.T) {
	settings, _ := x.destination()
	settings["despatch_advices"] = "on"
	x.call(t, "PUT", "/erp/destinations/books", api.ERPDestinationSpec{
		ERPSettings: api.ERPSettings{Kind: x.kind.Name, Settings: settings, ThreeWay: new(false)}}, nil)
	order := x.received(t, beans(100, 4100))
	x.invoice(t, piecesOf("TWO-WAY", "p-"+strings.TrimLeft(order, "P0"), 100, 4100)) // as a supplier may spell it

	gtin := withCheckDigit("952000000781")
	must(t, x.AddProduct(t.Context(), "Tea", gtin))
	uncited := x.received(t, erptest.PurchaseLine{Product: gtin, Quantity: 100, Price: cents(4300).decimal()})
	x.invoice(t, trade{number: "UNCITED", lines: []goodsLine{{gtin: gtin, quantity: 100, price: 4300}}})
	x.expect(t, "TWO-WAY", delivered)
	x.expect(t, "UNCITED", delivered)
	x.expectBilled(t, order, 100)
	x.expectBilled(t, uncited, 100)
}
