//go:build integration && long && linux

package erp_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit/erptest"
)

// story is a course of events around one invoice. Unless it says otherwise, 100 pieces are ordered, received and invoiced.
type story struct {
	name    string
	sound   bool             // in the end, the supplier's documents agree with the buyer's records
	prepare []func(*episode) // changes to the order and the invoice
	steps   []step
}

// The quantities of a return and of a corrected receipt.
const (
	returned  = 40
	corrected = 60
)

// shortStories is the number of stories that a short drill plays. testOrders checks the outcomes of the others.
const shortStories = 6

var stories = []story{
	{"return before release", false, with(dueSoon), []step{returnGoods, sendInvoice}},
	{"return before release, credited", true, nil, []step{returnGoods, sendInvoice, sendCredit}},
	{"return after release, credited", true, nil, []step{sendInvoice, awaitBill, returnGoods, sendCredit}},
	{"receipt corrected before release", true, with(billCorrected), []step{correctReceipt, sendInvoice}},
	{"vendor's cash discount, stated", true, with(stateVendorTerm), []step{sendInvoice}},
	{"order's cash discount, not stated", true, with(agreeOrderTerm), []step{sendInvoice}},

	{"return after release", false, with(dueSoon), []step{sendInvoice, awaitBill, returnGoods}},
	{"return after payment", false, nil, []step{sendInvoice, awaitBill, payBill, returnGoods}},
	{"return after payment, credited", true, nil, []step{sendInvoice, awaitBill, payBill, returnGoods, sendCredit}},
	{"receipt corrected after release", false, with(dueSoon), []step{sendInvoice, awaitBill, correctReceipt}},
	{"packs invoiced in pieces", true, with(orderPacks, billPieces), []step{sendInvoice}},
	{"pieces invoiced at the pack price", false, with(orderPacks), []step{sendInvoice}},
	{"ordered freight as a header charge", true, with(orderFreight), []step{sendInvoice}},
	{"no order number", true, with(omitOrder), []step{sendInvoice}},
	{"no order number and no goods", false, with(omitOrder, withholdGoods, dueSoon), []step{sendInvoice}},
}

func with(changes ...func(*episode)) []func(*episode) { return changes }

const freightService = "Freight"

var (
	vendorTerm = erptest.Term{Name: "2/7 Net 30", Days: 30, DiscountDays: 7, Percent: 2}
	orderTerm  = erptest.Term{Name: "3/10 Net 45", Days: 45, DiscountDays: 10, Percent: 3}

	// discountVendor has vendorTerm, and no orders.
	discountVendor = vendor{format: "EDIFACT", Supplier: erptest.Supplier{Code: "70101", Name: "Prompt Supplies", Currency: "EUR",
		Identifiers: []string{withCheckDigit("952019000001"), "DE891234567"}, Accounts: []string{iban(532013101)}}}
)

// episode is one run of a story.
type episode struct {
	*story
	purchase erptest.Purchase // without lines if nothing is ordered
	invoice  bill
	gtin     string
	noOrder  bool         // the invoice omits the order number
	term     erptest.Term // that the payable must have; zero if any will do
	stated   bool         // the invoice states term

	sent    []bill
	changed time.Time // when the clerk last changed its receipt
	stopped string    // the queue item that has kept it from ending

	blockedAtRestore bool // a restore lifts no block, so it may wait for a person although its cause has ended
}

// newEpisode returns episode n. The stories take turns, and no two episodes have the same price.
func newEpisode(n int) *episode {
	e := &episode{story: &stories[n%len(stories)], gtin: stockGTIN,
		invoice: plainBill(fmt.Sprint("E", 300000+1009*n), 100, cents(6000+150*n))}
	e.purchase = erptest.Purchase{Received: true,
		Lines: []erptest.PurchaseLine{{Product: stockGTIN, Quantity: 100, Price: e.invoice.items[0].price.decimal()}}}
	for _, change := range e.prepare {
		change(e)
	}
	return e
}

// dueSoon ends the time for which an invoice may wait for its goods outside the work queue.
func dueSoon(e *episode) { e.invoice.days = 3 }

func billCorrected(e *episode) { e.invoice.items[0].quantity = corrected }
func orderPacks(e *episode)    { e.purchase.Lines[0].Packs = true }
func withholdGoods(e *episode) { e.purchase.Received = false }

func billPieces(e *episode) {
	e.invoice.items[0].quantity *= erptest.PackSize
	e.invoice.items[0].price /= erptest.PackSize
}

func orderFreight(e *episode) {
	e.invoice.freight = 8500
	e.purchase.Lines = append(e.purchase.Lines,
		erptest.PurchaseLine{Product: freightService, Quantity: 1, Price: e.invoice.freight.decimal()})
}

// omitOrder also gives the order a product of its own, so that no other order fits.
func omitOrder(e *episode) {
	e.noOrder = true
	e.gtin = withCheckDigit("952009" + e.invoice.number[1:])
	e.purchase.Lines[0].Product = e.gtin
}

func stateVendorTerm(e *episode) {
	e.purchase = erptest.Purchase{}
	e.invoice.vendor, e.invoice.account, e.invoice.days = discountVendor, discountVendor.Accounts[0], 0
	e.term, e.stated = vendorTerm, true
}

func agreeOrderTerm(e *episode) {
	e.invoice.days = 0
	e.term, e.purchase.Term = orderTerm, orderTerm.Name
}

// step is an event of a story. It reports false if the event cannot happen yet.
type step func(t *testing.T, d *drill, e *episode, v *view) bool

func sendInvoice(t *testing.T, d *drill, e *episode, _ *view) bool {
	d.sendFor(t, e, e.invoice)
	return true
}

// sendCredit waits until the gateway has seen both the invoice and the return.
func sendCredit(t *testing.T, d *drill, e *episode, v *view) bool {
	if _, assessed := v.payments[e.invoice.number]; !assessed || !v.booksRead.After(e.changed) {
		return false
	}
	credit := e.invoice
	credit.number, credit.credit = "G"+e.invoice.number[1:], true
	credit.items = []item{{quantity: returned, price: e.invoice.items[0].price, rate: 19}}
	d.sendFor(t, e, credit)
	return true
}

func awaitBill(_ *testing.T, _ *drill, e *episode, v *view) bool {
	// While the drill keeps the ERP down, an item rightly says so. It ends by itself.
	isOutage := func(item string) bool { return strings.HasPrefix(item, "erp failing:") }
	e.stopped = strings.Join(slices.DeleteFunc(slices.Clone(v.items[e.invoice.number]), isOutage), "; ")
	return e.stopped == "" && v.delivered[e.invoice.number]
}

func payBill(t *testing.T, d *drill, e *episode, _ *view) bool {
	must(t, d.Pay(t.Context(), d.only(t, e.invoice.number).ID))
	return true
}

func returnGoods(t *testing.T, d *drill, e *episode, _ *view) bool {
	must(t, d.Return(t.Context(), e.invoice.order, returned))
	d.changed = time.Now()
	e.changed = d.changed
	return true
}

func correctReceipt(t *testing.T, d *drill, e *episode, _ *view) bool {
	must(t, d.CorrectReceipt(t.Context(), e.invoice.order, corrected))
	d.changed = time.Now()
	e.changed = d.changed
	return true
}

func (d *drill) sendFor(t *testing.T, e *episode, b bill) {
	d.reference++
	d.transmit(t, delivery{b.partner(), e.invoic(b, d.reference)})
	e.sent = append(e.sent, b)
	d.episodeOf[b.number] = e
}

// invoic writes the episode's invoice or credit note.
func (e *episode) invoic(b bill, reference int) []byte {
	var t text
	t.add("UNH+1+INVOIC:D:96A:UN:EAN008'BGM+%d+%s+9'DTM+137:%s:102'", b.typeCode(), b.number, b.issued.Format(compactDate))
	t.addIf(b.order != "" && !e.noOrder, "RFF+ON:%s'", b.order)
	t.addIf(b.credit, "RFF+IV:%s'", e.invoice.number)
	t.add("NAD+SU+%s::9'FII+RB+%s'NAD+BY+%s::9'CUX+2:EUR:4'", b.gln(), b.account, buyerGLN)
	t.addIf(b.days != 0, "PAT+1'DTM+13:%s:102'", b.due().Format(compactDate))
	t.addIf(e.stated, "PAT+1++5:3:D:%d'PAT+22++5:3:D:%d'PCD+12:%d'", e.term.Days, e.term.DiscountDays, e.term.Percent)
	t.addIf(b.freight != 0, "ALC+C++++FC'MOA+23:%s'TAX+7+VAT+++:::19+S'", b.freight)
	i := b.items[0]
	t.add("LIN+1++%s:EN'QTY+47:%d:PCE'MOA+203:%s'PRI+AAA:%s'TAX+7+VAT+++:::19+S'", e.gtin, i.quantity, i.amount(), i.price)
	t.add("UNS+S'MOA+79:%s'MOA+125:%s'MOA+124:%s'MOA+77:%s'", b.lines(), b.net(), b.vat(), b.total())
	t.add("TAX+7+VAT+++:::19+S'MOA+125:%s'MOA+124:%s'", b.net(), b.vat())
	return []byte(b.interchange(&t, reference))
}

// setUpStories creates the master data that the stories need.
func (d *drill) setUpStories(t *testing.T) {
	v := discountVendor
	d.apply(t, partnerYAML(v.partner(), fmt.Sprintf("identifiers: [{qualifier: '14', id: %q}]", v.gln())))
	must(t, d.AddSupplier(t.Context(), v.Supplier))
	must(t, d.AddService(t.Context(), freightService))
	_, err := d.bulk.AddTerm(t.Context(), orderTerm, "")
	must(t, err)
	d.discounts, err = d.bulk.AddTerm(t.Context(), vendorTerm, v.Code)
	must(t, err)
	d.loadRegister(t, len(vendors)+1)
}

// beginEpisodes begins further episodes until there are count, and returns their orders.
func (d *drill) beginEpisodes(t *testing.T, count int) (orders []order) {
	for len(d.episodes) < count {
		e := newEpisode(len(d.episodes))
		d.episodes = append(d.episodes, e)
		if e.gtin != stockGTIN {
			must(t, d.AddProduct(t.Context(), "Article "+e.invoice.number, e.gtin))
		}
		if e.purchase.Lines != nil {
			orders = append(orders, order{e.purchase, func(number string) { e.invoice.order = number }})
		}
		next := 0
		d.waiting = append(d.waiting, func(v *view) (done bool) {
			for next < len(e.steps) && e.steps[next](t, d, e, v) {
				next++
			}
			return next == len(e.steps) || e.stopped != ""
		})
	}
	return orders
}
