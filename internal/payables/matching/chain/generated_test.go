package chain_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/payables/matching/chain"
)

var generatedOrders = []string{"PO", "P-2", "p2", "P3"}

// generate returns documents that mix orders, citations, units and ways to state a price. With extreme, some of their
// numbers are zero, tiny or huge.
func generate(t *testing.T, seed uint64, extreme bool) ([]*chain.Document, chain.Options, string) {
	r := rand.New(rand.NewPCG(seed, 1))
	pick := func(list ...string) string { return list[r.IntN(len(list))] }
	number := func(list ...string) string {
		if extreme && r.IntN(3) == 0 {
			return pick("0", "0.000000000000000001", "99999999999999999999", "-99999999999999999999", "-1")
		}
		return pick(list...)
	}
	variety := 2 + r.IntN(12)
	sometimes := func(text string) string {
		if r.IntN(variety) == 0 {
			return " " + text
		}
		return ""
	}
	price := func() string {
		return number("10", "10", "0.3", "0.303", "0.31", "1", "9", "9.18", "9.19", "11", "108")
	}
	lines := func(billing bool) (text string) {
		for range r.IntN(7) {
			text += "; " + pick("A", "A", "A", "B", "-") + " " + number("1", "1", "2", "3", "12") + " price=" + price() +
				sometimes("price=") + sometimes("gross="+price()) + sometimes("amount="+price()) +
				sometimes("allowance="+number("1", "2")) + sometimes("charge="+number("1", "20")) +
				sometimes("unit="+pick("DZN", "CT", "KGM")) + sometimes("per="+number("1", "12")+":"+pick("", "C62", "CT")) +
				sometimes("per_package="+number("12", "6")+":C62") + sometimes("no="+pick("", "7", "8"))
			if billing {
				text += sometimes("order="+pick(generatedOrders...)) + sometimes("despatch_advice="+pick("D0", "D1", "D9"))
			}
		}
		return text
	}
	var texts []string
	for _, order := range generatedOrders[:1+r.IntN(len(generatedOrders))] {
		texts = append(texts, "order "+order+sometimes("allowances="+price())+"; A "+number("20", "50")+lines(false))
	}
	orders := func() string { return sometimes("order="+pick("P2", "PO,P3", "P3")) + sometimes("order=") }
	for range r.IntN(3) {
		texts = append(texts, "despatch "+pick("D0", "D1")+orders()+lines(true))
	}
	for i := range 2 + r.IntN(5) {
		kind := pick("invoice %s", "invoice %s", "credit %s", "invoice %s type=383")
		text := fmt.Sprintf(kind, fmt.Sprint("I", i)) + orders() + sometimes("currency=USD") + sometimes("charges="+price()) +
			sometimes("despatch_advice="+pick("D0", "D1")) +
			sometimes("net="+number("100")+" total="+number("119")+pick("", " prepaid="+number("119", "10")))
		for range r.IntN(3) {
			text += fmt.Sprint(" invoice=I", r.IntN(i+1))
		}
		texts = append(texts, text+lines(true)+sometimes("; A -1 price="+price()))
	}
	var docs []*chain.Document
	for i, text := range texts {
		d := parse(t, i, text)
		for j := range d.Lines {
			if d.Class == "invoice" && r.IntN(2*variety) == 0 {
				d.Lines[j].Cites = []chain.Reference{{Class: "invoice", Number: fmt.Sprint("I", r.IntN(3))}}
			}
		}
		docs = append(docs, d)
	}
	options := chain.Options{Tolerance: decimal.NewFromInt(int64(2 * r.IntN(2)))}
	return docs, options, strings.Join(texts, "\n")
}

func TestExtremeNumbersAreComparedAlikeWithASharedComparer(t *testing.T) {
	for seed := range uint64(300) {
		docs, options, text := generate(t, seed, true)
		var shared chain.Comparer
		for _, order := range generatedOrders {
			alone := findings(chain.Compare(order, docs, options))
			if diff := cmp.Diff(alone, findings(shared.Compare(order, docs, options))); diff != "" {
				t.Fatalf("seed %d, order %s:\n%s\n%s", seed, order, text, diff)
			}
		}
	}
}
