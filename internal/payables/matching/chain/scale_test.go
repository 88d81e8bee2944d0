package chain_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/payables/matching/chain"
)

func TestTotalsWhoseRatioRoundsToZeroAreCompared(t *testing.T) {
	links := invoiceLinks("PO", []*chain.Document{
		parse(t, 0, "order PO; A 36"),
		parse(t, 1, "invoice I net=99999999999999999999 total=428.40 prepaid=100; A 36"),
		parse(t, 2, "invoice J; A 1"),
	})
	if got := findings([]chain.Link{links["I"], links["J"]}); !cmp.Equal(got, []string{"J/1 quantity-exceeds-order 37>36"}) {
		t.Errorf("findings: %q", got)
	}
}

// repeated returns n lines.
func repeated(n int, line func(i int) string) string {
	var text strings.Builder
	for i := range n {
		text.WriteString("; " + line(i))
	}
	return text.String()
}

func TestRebateFreesNoQuantityButAReturnDoes(t *testing.T) {
	const n = 3600
	for price, want := range map[string]string{"0.03": "3600", "1.50": "0", "1.20": "0"} {
		docs := []*chain.Document{
			parse(t, 0, "order PO; A 3600 price=1.50"),
			parse(t, 1, "invoice I"+repeated(n-1, func(int) string { return "A 1 price=1.50" })+"; A 1 price=1.20"),
			parse(t, 2, "credit C invoice=I"+repeated(n, func(int) string { return "A 1 price=" + price })),
		}
		links := chain.Compare("PO", docs, twoPercent)
		if got := links[0].Totals[0].Invoiced.String(); got != want || links[1].Result != chain.Matched {
			t.Errorf("credit at %s: %s invoiced and result %s, want %s and a match", price, got, links[1].Result, want)
		}
	}
}

// collective returns n orders of five lines, and one invoice for all of them.
func collective(t testing.TB, n int) (orders []*chain.Document, invoice *chain.Document) {
	for i := range n {
		orders = append(orders, parse(t, 0, fmt.Sprint("order PO-", i)+repeated(5, func(j int) string { return fmt.Sprintf("A%d 2", 5*i+j) })))
	}
	lines := repeated(5*n, func(i int) string { return fmt.Sprintf("A%d 2 amount=20 order=PO-%d", i, i/5) })
	return orders, parse(t, 1, "invoice I order= charges=1 allowances=2"+lines)
}

func TestEachOrderOfACollectiveInvoiceReadsOnlyItsLines(t *testing.T) {
	orders, invoice := collective(t, 250)
	var comparer chain.Comparer
	for _, order := range orders {
		docs := []*chain.Document{order, invoice}
		links := comparer.Compare(order.Number, docs, twoPercent)
		if links[1].Result != chain.Matched || links[0].Totals[4].Invoiced.String() != "2" {
			t.Fatalf("order %s: %+v", order.Number, links)
		}
		if size := comparer.Size(order.Number, docs); size != 2+5+5 {
			t.Fatalf("order %s has the size %d", order.Number, size)
		}
	}
}

func TestOneItemAtManyPricesIsBilledTierByTier(t *testing.T) {
	const n = 200
	order := parse(t, 0, "order PO"+repeated(n, func(i int) string { return fmt.Sprint("A 1 price=", 1+i*7%n) }))
	lines := repeated(n-1, func(i int) string { return fmt.Sprint("A 1 price=", n-i) })
	for price, want := range map[string][]string{"1": nil, "0.5": nil, "5": {"I/200 price-differs 5.00>1.00"}} {
		links := chain.Compare("PO", []*chain.Document{order, parse(t, 1, "invoice I"+lines+"; A 1 price="+price)}, chain.Options{})
		if diff := cmp.Diff(want, findings([]chain.Link{{Document: links[1].Document, Findings: chain.Warnings(links[1].Findings)}})); diff != "" {
			t.Errorf("last line at %s: %s", price, diff)
		}
	}
}

func TestDebitAfterManyCreditsOfUncertainOrderIsNotCompared(t *testing.T) {
	invoice := parse(t, 1, "invoice I order=PO,P2"+repeated(100, func(int) string { return "A -1" })+"; A 200")
	links := chain.Compare("PO", []*chain.Document{parse(t, 0, "order PO; A 200"), invoice}, twoPercent)
	if links[1].Result != chain.NotCompared {
		t.Errorf("result %s, want %s", links[1].Result, chain.NotCompared)
	}
}

func TestCopyOfAnERPOrderWithOneDescriptionInEveryLine(t *testing.T) {
	lines := repeated(100, func(int) string { return "- 1 text=bolt no=" })
	purchase := parse(t, 0, "order PO"+repeated(100, func(int) string { return "A 1 text=bolt no=" }))
	purchase.Books = &chain.Books{}
	docs := []*chain.Document{purchase, parse(t, 1, "order PO sent"+lines), parse(t, 2, "invoice I"+lines)}
	if link := invoiceLinks("PO", docs)["I"]; link.Result != chain.Matched {
		t.Errorf("result %s: %s", link.Result, link.Reason)
	}
}
