package chain_test

import (
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
)

func TestThreeWayMatch(t *testing.T) {
	n := func(value int64) model.Number { return model.NumberOf(decimal.NewFromInt(value)) }
	lines := []ledger.InvoiceLine{{Order: "PO", OrderLine: "17", Quantity: n(60)}}
	for _, c := range []struct {
		name, docs, want string
		entry            *ledger.Invoice
		twoWay           bool
	}{
		{name: "received goods and a service", docs: "invoice 1; A 60; S 5"},
		{name: "short delivery", docs: "invoice 1; A 100", want: "1/1 goods-not-received 100>60"},
		{name: "receipts are not used", docs: "invoice 1; A 100", twoWay: true},
		{name: "higher price", docs: "invoice 1; A 100 price=13", want: "1/1 price-differs 13.00>10.00"},
		{name: "shortfall is credited", docs: "invoice 1; A 100 | credit C invoice=1; A 40"},
		{name: "later arrival waits", docs: "invoice 2; A 60 | invoice 1; A 40", want: "1/1 goods-not-received 100>60"},
		{name: "unknown item", docs: "invoice 1; - 100", want: "1 goods-not-received 1000.00>650.00"},
		{name: "deposit", docs: "invoice 1 type=386 total=900"},
		{name: "order in both systems", docs: "order PO sent; A 100 supplier_item=Q | invoice 1; - 60 supplier_item=Q | invoice 2; A 41",
			want: "2/1 quantity-exceeds-order 101>100"},
		{name: "billed on paper", docs: "invoice 1; A 60", entry: &ledger.Invoice{Number: "7", Lines: lines},
			want: "1/1 quantity-exceeds-order 120>100"},
		{name: "received goods billed on paper", docs: "invoice 1; A 40", entry: &ledger.Invoice{Number: "7", Lines: lines},
			want: "1/1 goods-not-received 100>60"},
		{name: "entry without lines", docs: "invoice 1; A 60", entry: &ledger.Invoice{Total: n(1000)}, want: "1 value-exceeds-order 1600.00>1050.00"},
		{name: "invoice in both systems", docs: "invoice R-1; A 60", entry: &ledger.Invoice{Number: "R 01", Lines: lines}},
		{name: "the ERP's own draft", docs: "invoice 1; A 60", entry: &ledger.Invoice{Expected: true, Lines: lines}},
		{name: "our own entry", docs: "invoice 1; A 60", entry: &ledger.Invoice{Handover: uuid.Max, Lines: lines}},
	} {
		p := chain.Purchase{ThreeWay: !c.twoWay,
			Order: &ledger.Order{Number: "PO", Currency: "EUR", Lines: []ledger.OrderLine{
				{ID: "17", Item: ledger.Item{GTIN: "A"}, Quantity: n(100), Price: n(10)},
				{ID: "18", Item: ledger.Item{GTIN: "S"}, Quantity: n(5), Price: n(10), Service: true},
			}},
			Receipts: []*ledger.Receipt{
				{OrderLine: "17", Quantity: n(70)}, {Item: ledger.Item{GTIN: "A"}, Quantity: n(-10)},
				{OrderLine: "17", Quantity: n(40), Cancelled: true},
			}}
		totals := chain.Compare("PO", []*chain.Document{p.Summarise()}, chain.Options{})[0].Totals
		if goods := totals[0].Received; (goods.String() == "60") == c.twoWay || totals[1].Received.Valid() {
			t.Errorf("%s: received %s of the goods and %s of the service", c.name, goods, totals[1].Received)
		}
		if c.entry != nil {
			p.Invoices = append(p.Invoices, c.entry)
		}
		if got := objections(t, c.docs, p.Summarise()); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestACreditInTheERPFreesGoodsOnlyAtTheirPrice(t *testing.T) {
	entry := func(quantity, net int) *ledger.Invoice {
		return &ledger.Invoice{Number: "K", Total: count(net),
			Lines: []ledger.InvoiceLine{{Order: "PO", OrderLine: "a", Quantity: count(quantity), Net: count(net)}}}
	}
	const exceeds = "2/1 quantity-exceeds-order 200>100"
	for credited, want := range map[int]string{0: exceeds, 100: exceeds, 2700: "", 2800: "", 5000: exceeds} {
		p := newAccount(goodsLine("a", "A", 100, 27)).Purchase
		p.Invoices = []*ledger.Invoice{entry(100, 2800), entry(-100, -credited)}
		if got := objections(t, "invoice 2; A 100 price=27", p.Summarise()); got != want {
			t.Errorf("100 credited for %d: got %q, want %q", credited, got, want)
		}
	}
	p := newAccount(goodsLine("a", "A", 100, 10)).Purchase
	p.Receipts[0].Quantity = count(70)
	p.Invoices = []*ledger.Invoice{entry(-100, -70)}
	if got, want := objections(t, "invoice P1; A 100", p.Summarise()), "P1/1 goods-not-received 100>70"; got != want {
		t.Errorf("recount: got %q, want %q", got, want)
	}
}

func TestTheEntryOfAnInvoiceForSeveralOrdersCounts(t *testing.T) {
	p := newAccount(goodsLine("a", "A", 100, 10)).Purchase
	p.Invoices = []*ledger.Invoice{{Number: "1", Lines: []ledger.InvoiceLine{{Order: "PO", OrderLine: "a", Quantity: count(100)}}}}
	got := objections(t, "invoice 1 order=PO,P2; A 100 | invoice 2; A 100", p.Summarise())
	if !strings.Contains(got, "2/1 quantity-exceeds-order 200>100") {
		t.Errorf("got %q, want the second invoice to exceed the order", got)
	}
}

func TestAnOrderOfTheERPServesOnlyItsLegalEntity(t *testing.T) {
	order := func(id int, text string, entities ...string) *chain.Document {
		d := parse(t, id, text)
		d.Books = &chain.Books{Terms: text, Entities: entities}
		return d
	}
	const small, large = "order PO; A 1", "order PO; A 10"
	for i, c := range []struct {
		orders []*chain.Document
		entity string
		want   chain.Result
	}{
		{[]*chain.Document{order(1, large)}, "sister", chain.NotCompared},
		{[]*chain.Document{order(1, large, "sister")}, "", chain.NotCompared},
		{[]*chain.Document{order(1, large, "sister"), order(2, small)}, "sister", chain.Matched},
		{[]*chain.Document{order(1, large, "sister"), order(2, small)}, "", chain.Mismatch},
		{[]*chain.Document{order(1, large), order(2, large, "sister")}, "sister", chain.Matched},
	} {
		invoice := parse(t, 3, "invoice 1; A 10")
		invoice.Entity = c.entity
		var got chain.Result
		for _, l := range chain.Compare("PO", append(c.orders, invoice), twoPercent) {
			got += l.Result
		}
		if got != c.want {
			t.Errorf("case %d: %s, want %s", i, got, c.want)
		}
	}
}
