package chain_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
)

func count(value int) model.Number { return model.NumberOf(decimal.NewFromInt(int64(value))) }

func goodsLine(id, gtin string, quantity, price int) ledger.OrderLine {
	return ledger.OrderLine{ID: id, Item: ledger.Item{GTIN: gtin}, Quantity: count(quantity), Unit: "C62", Price: count(price)}
}

// newAccount returns the order PO, of which everything has been received.
func newAccount(lines ...ledger.OrderLine) *chain.OrderAccount {
	a := &chain.OrderAccount{Billed: map[string]decimal.Decimal{}, Booked: map[uuid.UUID]bool{},
		Purchase: chain.Purchase{ThreeWay: true, Order: &ledger.Order{ID: "1", Number: "PO", Currency: "EUR", Lines: lines}}}
	for _, l := range lines {
		a.Receipts = append(a.Receipts, &ledger.Receipt{Number: "IN-1", Date: "2026-03-01", OrderLine: l.ID, Quantity: l.Quantity})
	}
	return a
}

// postingsOf returns the lines of a document in the notation of parse. The summary of an invoice omits its free lines, so they
// are read as those of an order.
func postingsOf(t *testing.T, text string) (list []chain.Posting) {
	_, lines, _ := strings.Cut(text, ";")
	for i, l := range parse(t, 0, "order PO;"+lines).Lines {
		quantity := l.Quantities[0].Value
		if l.Negative != strings.HasPrefix(text, "credit") {
			quantity = quantity.Neg()
		}
		list = append(list, chain.Posting{Part: ledger.Line, Index: i, No: l.No, OrderLine: l.OrderLine, Item: ledger.Item(l.Item),
			Quantity: quantity, Unit: l.Quantities[0].Unit, Amount: quantity.Mul(l.Net.Amount)})
	}
	return list
}

func describeAssignments(list []ledger.Assignment, unassigned []chain.Unassigned) string {
	var parts []string
	for _, a := range list {
		parts = append(parts, strings.TrimSpace(fmt.Sprintf("%s=%s %s", a.OrderLine, a.Quantity, a.Receipt)))
	}
	for _, u := range unassigned {
		parts = append(parts, []string{"no line", "no unit", "not open", "not returned"}[u.Cause])
	}
	return strings.Join(parts, ", ")
}

func TestAssign(t *testing.T) {
	plain := []ledger.OrderLine{goodsLine("a", "A", 100, 10)}
	packs := []ledger.OrderLine{{ID: "a", Item: ledger.Item{GTIN: "A"}, Quantity: count(20), Price: count(60), Factor: count(6), BaseUnit: "C62"}}
	freight := append(slices.Clip(plain), ledger.OrderLine{ID: "f", Item: ledger.Item{Description: "Freight"}, Quantity: count(1),
		Price: count(80), Service: true})
	uncoded := append(slices.Clip(plain), goodsLine("b", "", 30, 3))
	charge := func(text string, amount int64) *chain.Posting {
		return &chain.Posting{Part: ledger.Adjustment, Item: ledger.Item{Description: text}, Amount: decimal.NewFromInt(amount)}
	}
	billed := func(a *chain.OrderAccount) { a.Billed["a"] = decimal.NewFromInt(100) }
	received60 := func(a *chain.OrderAccount) { a.Receipts[0].Quantity = count(60) }
	returned40 := func(a *chain.OrderAccount) {
		a.Receipts = append(a.Receipts, &ledger.Receipt{OrderLine: "a", Quantity: count(-40)})
	}
	backOrder := func(a *chain.OrderAccount) { a.Receipts = a.Receipts[:1] }
	twiceBilled := func(quantity string) func(*chain.OrderAccount) {
		return func(a *chain.OrderAccount) {
			each := decimal.RequireFromString(quantity)
			entry := &ledger.Invoice{Lines: []ledger.InvoiceLine{{OrderLine: "a", Quantity: model.NumberOf(each)}}}
			a.Invoices, a.Billed["a"] = []*ledger.Invoice{entry, entry}, each.Add(each)
		}
	}
	for _, c := range []struct {
		name, document, want string
		lines                []ledger.OrderLine
		extra                *chain.Posting
		state                []func(*chain.OrderAccount)
	}{
		{name: "respelled order", lines: plain, document: "invoice 1 order=p-o; A 60", want: "a=60"},
		{name: "excess", lines: plain, document: "invoice 1; A 110", want: "a=100, not open"},
		{name: "billed again", lines: plain, state: with(billed), document: "invoice 1; A 100", want: "not open"},
		{name: "dozens", lines: plain, document: "invoice 1; A 5 unit=DZN price=120", want: "a=60"},
		{name: "cartons at the ordered price", lines: plain, document: "invoice 1; A 5 unit=CT price=200", want: "a=100"},
		{name: "cartons at another price", lines: plain, document: "invoice 1; A 1 unit=CT price=199", want: "no unit"},
		{name: "pieces of packs", lines: packs, document: "invoice 1; A 120 unit=PCE", want: "a=20"},
		{name: "packs called pieces", lines: packs, document: "invoice 1; A 20 unit=PCE price=60", want: "a=20"},
		{name: "two lines for one item", lines: append(slices.Clip(plain), goodsLine("b", "A", 50, 9)),
			document: "invoice 1; A 60 price=9", want: "b=50, a=10"},
		{name: "other words", lines: uncoded, document: "invoice 1; A 100; - 30 price=3", want: "a=100, b=30"},
		{name: "other words and price", lines: uncoded, document: "invoice 1; A 100; - 30 price=4", want: "a=100, no line"},
		{name: "postage on a complete order", lines: plain, document: "invoice 1; A 100; - 1 price=4", want: "a=100"},
		{name: "postage on a partial delivery", lines: uncoded, state: with(backOrder),
			document: "invoice 1; A 100; - 1 price=5.90 text=Shipping", want: "a=100"},
		{name: "postage at the price of goods", lines: uncoded, document: "invoice 1; A 100; - 1 price=3 text=Shipping", want: "a=100"},
		{name: "rest in other words", lines: plain, document: "invoice 1; A 60; - 40", want: "a=60, a=40"},
		{name: "rest as a lump sum", lines: plain, document: "invoice 1; A 60; - 1 price=400", want: "a=60, no line"},
		{name: "rest at the price of a back order", lines: append(slices.Clip(plain), goodsLine("b", "B", 50, 10)), state: with(backOrder),
			document: "invoice 1; A 60; - 40", want: "a=60, no line"},
		{name: "packaging on a partial delivery", lines: plain, state: with(received60), document: "invoice 1; A 60; - 1 price=4", want: "a=60"},
		{name: "lump sum", lines: plain, document: "invoice 1; - 1 price=1000", want: "a=100"},
		{name: "lump sum for the received goods", lines: plain, state: with(received60), document: "invoice 1; - 1 price=600", want: "a=60"},
		{name: "lump sum for something else", lines: plain, document: "invoice 1; - 1 price=80", want: "no line"},
		{name: "small charge for one ordered piece", lines: []ledger.OrderLine{goodsLine("a", "A", 1, 5000)},
			document: "invoice 1; - 1 price=80", want: "no line"},
		{name: "only line at another price", lines: plain, document: "invoice 1; - 100 price=10.10", want: "a=100"},
		{name: "invoice for freight", lines: plain, document: "invoice 1; - 1 price=80 text=Freight"},
		{name: "rebate in kind", lines: plain, document: "invoice 1; A 10 price=0; A 90", want: "a=10, a=90"},
		{name: "gift beyond the order", lines: plain, document: "invoice 1; A 10 price=0; A 100", want: "a=100"},
		{name: "gift before a back order", lines: plain, state: with(received60), document: "invoice 1; A 60; A 10 price=0", want: "a=60"},
		{name: "gift before the next invoice", lines: plain, document: "invoice 1; A 50; A 5 price=0", want: "a=50",
			state: with(func(a *chain.OrderAccount) { a.Related = append(a.Related, parse(t, 2, "invoice 2; A 50")) })},
		{name: "free goods in other words", lines: plain, document: "invoice 1; A 90; - 10 price=0", want: "a=90, no line"},
		{name: "note", lines: plain, document: "invoice 1; A 90; - 1 price=0", want: "a=90"},
		{name: "packs rounded up", lines: packs, state: with(twiceBilled("6.67")), document: "invoice 1; A 40 unit=PCE", want: "a=6.66"},
		{name: "packs rounded down", lines: packs, state: with(twiceBilled("8.33")), document: "invoice 1; A 20 unit=PCE", want: "a=3.34"},
		{name: "more than rounding", lines: packs, state: with(twiceBilled("6.67")), document: "invoice 1; A 41 unit=PCE", want: "a=6.66, not open"},
		{name: "ordered freight", lines: freight, document: "invoice 1; A 100", extra: charge("Freight", 75), want: "a=100, f=1"},
		{name: "charge of the ordered amount", lines: freight, document: "invoice 1; A 100", extra: charge("Maut", 80), want: "a=100, f=1"},
		{name: "unclear charge", lines: freight, document: "invoice 1; A 100", extra: charge("Maut", 5), want: "a=100, no line"},
		{name: "unordered freight", lines: plain, document: "invoice 1; A 60", extra: charge("Freight", 5), want: "a=60"},
		{name: "deposit", lines: plain, document: "invoice 1 type=386; A 100"},
		{name: "credit for missing goods", lines: plain, state: with(billed, received60), document: "credit C; A 40", want: "a=-40"},
		{name: "credit for more", lines: plain, state: with(billed, received60), document: "credit C; A 50", want: "a=-40, not returned"},
		{name: "credit for a price", lines: plain, state: with(billed, received60), document: "credit C; A 100 price=1"},
		{name: "lump sum for a return", lines: plain, state: with(billed, returned40), document: "credit C; - 1 price=400", want: "a=-40"},
		{name: "lump sum for a part of it", lines: plain, state: with(billed, returned40), document: "credit C; - 1 price=150", want: "no line"},
		{name: "lump sum before its invoice", lines: plain, document: "credit C; - 1 price=400", want: "a=-40",
			state: with(returned40, func(a *chain.OrderAccount) { a.Related = append(a.Related, parse(t, 2, "invoice 2; A 100")) })},
		{name: "bonus", lines: plain, state: with(billed), document: "credit C; - 1 price=400"},
		{name: "credit that cites the return", lines: plain, document: "credit C order=PO-2; A 20", want: "r=-20",
			state: with(billed, func(a *chain.OrderAccount) {
				a.Returns = []*ledger.Order{{ID: "2", Number: "PO-2", Lines: []ledger.OrderLine{goodsLine("r", "A", -20, 10)}}}
			})},
		{name: "late advice", lines: plain, state: with(received60), document: "despatch L; A 60", want: "a=60 IN-1"},
		{name: "next advice", lines: plain, state: with(received60), document: "despatch L; A 40", want: "a=40"},
		{name: "excessive advice", lines: plain, state: with(received60), document: "despatch L; A 1000", want: "a=40, not open"},
		{name: "second advice for a receipt", lines: plain, document: "despatch L; A 60", want: "a=40, not open",
			state: with(received60, func(a *chain.OrderAccount) { a.Attached = map[string]bool{"IN-1": true} })},
		{name: "equal goods after a receipt", lines: plain, document: "despatch L date=2026-03-02; A 30", want: "a=30",
			state: with(func(a *chain.OrderAccount) { a.Receipts[0].Quantity = count(30) })},
		{name: "advice for another item", lines: plain, state: with(received60), document: "despatch L; B 5", want: "no line"},
	} {
		a, d := newAccount(c.lines...), parse(t, 1, c.document)
		for _, change := range c.state {
			change(a)
		}
		postings := postingsOf(t, c.document)
		if c.extra != nil {
			postings = append(postings, *c.extra)
		}
		if got := describeAssignments(chain.Assign(d, postings, []*chain.OrderAccount{a})); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func with(changes ...func(*chain.OrderAccount)) []func(*chain.OrderAccount) { return changes }

// The supplier bills the whole order in random parts, and credits what was not received. Whichever document is handed over
// first, each order line must end up billed as received, with nothing left to a person.
func TestAssignmentsDoNotDependOnTheOrderOfHandovers(t *testing.T) {
	random := rand.New(rand.NewPCG(78, 1))
	for range 300 {
		var lines []ledger.OrderLine
		ordered := 0
		for i := range 1 + random.IntN(3) {
			quantity := 1 + random.IntN(50)
			lines = append(lines, goodsLine(fmt.Sprint(i), "A", quantity, 10))
			ordered += quantity
		}
		a, missing := newAccount(lines...), 0
		for _, r := range a.Receipts {
			whole := int(r.Quantity.Decimal().IntPart())
			short := random.IntN(2) * random.IntN(whole+1)
			r.Quantity, missing = count(whole-short), missing+short
		}
		var texts []string
		for kind, rest := range []int{ordered, missing} {
			for rest > 0 {
				part := 1 + random.IntN(rest)
				texts = append(texts, fmt.Sprintf("%s %d; A %d", []string{"invoice", "credit"}[kind], len(texts)+1, part))
				a.Related, rest = append(a.Related, parse(t, len(texts), texts[len(texts)-1])), rest-part
			}
		}
		sequence := random.Perm(len(texts))
		for _, i := range sequence {
			d := a.Related[i]
			list, unassigned := chain.Assign(d, postingsOf(t, texts[i]), []*chain.OrderAccount{a})
			if unassigned != nil || slices.ContainsFunc(list, func(x ledger.Assignment) bool { return x.Unreceived }) {
				t.Fatalf("%q in the order %v: %s gets %+v and %+v", texts, sequence, texts[i], list, unassigned)
			}
			a.Booked[d.ID] = true
			for _, x := range list {
				a.Billed[x.OrderLine] = a.Billed[x.OrderLine].Add(x.Quantity)
			}
		}
		for _, r := range a.Receipts {
			if !a.Billed[r.OrderLine].Equal(r.Quantity.Decimal()) {
				t.Fatalf("%q in the order %v: billed %v, but line %s has received %s", texts, sequence, a.Billed, r.OrderLine, r.Quantity)
			}
		}
	}
}

// The supplier bills all goods that are received and unbilled, or credits all that are billed and returned, in random parts
// and styles. Afterwards each such quantity must be linked, or the document reported. Lines
// with an item number need no person.
func TestEveryUnbilledQuantityIsLinkedOrReported(t *testing.T) {
	random := rand.New(rand.NewPCG(78, 3))
	linked, reported := 0, 0
	for range 2000 {
		var lines []ledger.OrderLine
		for i := range 1 + random.IntN(3) {
			lines = append(lines, goodsLine(fmt.Sprint(i), fmt.Sprint("G", i), 1+random.IntN(50), 10+random.IntN(3)))
		}
		a, credit := newAccount(lines...), random.IntN(4) == 0
		var parts []string
		owed, numbered := map[string]int{}, true
		for i, l := range lines {
			price := int(l.Price.Decimal().IntPart())
			high := random.IntN(int(l.Quantity.Decimal().IntPart()) + 1)
			low := random.IntN(2) * random.IntN(high+1)
			received, billed := high, low
			if credit {
				received, billed = low, high
			}
			a.Receipts[i].Quantity, a.Billed[l.ID], owed[l.ID] = count(received), decimal.NewFromInt(int64(billed)), received-billed
			mayBeFree := !credit
			for rest := high - low; rest > 0; {
				part := 1 + random.IntN(rest)
				rest -= part
				switch style := random.IntN(8); {
				case style == 0:
					parts, numbered = append(parts, fmt.Sprintf("- %d price=%d", part, price)), false
				case style == 1:
					parts, numbered = append(parts, fmt.Sprintf("- 1 price=%d", part*price)), false
				case style == 2 && mayBeFree:
					parts = append(parts, fmt.Sprintf("%s %d price=0", l.GTIN, part))
				default:
					parts = append(parts, fmt.Sprintf("%s %d price=%d", l.GTIN, part, price))
				}
			}
		}
		if !credit && random.IntN(3) == 0 {
			parts = append(parts, "- 1 price=10 text=Freight")
		}
		if parts == nil {
			continue
		}
		random.Shuffle(len(parts), func(i, j int) { parts[i], parts[j] = parts[j], parts[i] })
		text := map[bool]string{false: "invoice 1; ", true: "credit 1; "}[credit] + strings.Join(parts, "; ")
		list, unassigned := chain.Assign(parse(t, 1, text), postingsOf(t, text), []*chain.OrderAccount{a})
		left := maps.Clone(owed)
		for _, x := range list {
			left[x.OrderLine] -= int(x.Quantity.IntPart())
		}
		settled := !slices.ContainsFunc(lines, func(l ledger.OrderLine) bool { return left[l.ID] != 0 })
		if !settled && unassigned == nil || numbered && (!settled || unassigned != nil) {
			t.Fatalf("%q for %v of %+v gets %q", text, owed, lines, describeAssignments(list, unassigned))
		}
		if unassigned == nil {
			linked++
		} else {
			reported++
		}
	}
	if linked < 500 || reported < 100 {
		t.Errorf("only %d documents were linked and %d reported", linked, reported)
	}
}

func TestAnOpenOrderCoversAnInvoiceWithoutAnOrderNumber(t *testing.T) {
	order := newAccount(goodsLine("a", "A", 100, 10), goodsLine("b", "", 30, 3)).Summarise()
	open := chain.NewOpenOrder("PO", chain.Compare("PO", []*chain.Document{order}, chain.Options{})[0].Totals)
	for lines, want := range map[string][2]bool{ // some and all
		"A 100":                     {true, true},
		"A 101":                     {true, false},
		"- 30 price=3":              {true, false},
		"- 1 price=90":              {true, false},
		"X 30 price=3":              {true, false},
		"X 100":                     {false, false},
		"- 31 price=3":              {false, false},
		"- 30 price=4":              {false, false},
		"- 1 price=3 text=Shipping": {false, false},
	} {
		if some, all := open.Covers(parse(t, 1, "invoice 1; "+lines)); [2]bool{some, all} != want {
			t.Errorf("%s: got %t and %t, want %v", lines, some, all, want)
		}
	}
}

func TestAnOwnEntryCountsUnlessItsInvoiceBelongsToTheOrder(t *testing.T) {
	key := uuid.UUID{7}
	p := &newAccount(goodsLine("a", "A", 100, 10)).Purchase
	p.Invoices = []*ledger.Invoice{{Number: "edited", Handover: key, Key: key,
		Lines: []ledger.InvoiceLine{{Order: "PO", OrderLine: "a", Quantity: count(60)}}}}
	for own, want := range map[string]string{
		"invoice 1 order=; A 60":           "2/1 quantity-exceeds-order 110>100",
		"invoice 1; A 50":                  "",
		"invoice 1 state=cancelled; A 60":  "",
		"invoice 1 state=superseded; A 60": "",
	} {
		d := parse(t, 9, own)
		d.Key = key
		if got := objections(t, "invoice 2; A 50", p.Summarise(), d); got != want {
			t.Errorf("%s: got %q, want %q", own, got, want)
		}
	}
}

func TestAssignSpreadsALargeInvoiceOverEqualOrderLines(t *testing.T) {
	const n = 5000
	var lines []ledger.OrderLine
	for i := range n {
		lines = append(lines, goodsLine(fmt.Sprint(i), "A", 2, 10))
	}
	text := "invoice 1" + strings.Repeat("; A 2", n)
	list, unassigned := chain.Assign(parse(t, 1, text), postingsOf(t, text), []*chain.OrderAccount{newAccount(lines...)})
	if len(list) != n || unassigned != nil || list[n-1].OrderLine != fmt.Sprint(n-1) {
		t.Errorf("%d assignments and %d lines without one", len(list), len(unassigned))
	}
}

func TestTheERPsRulesDecideTheVerdict(t *testing.T) {
	plain := goodsLine("a", "A", 100, 10)
	packs := ledger.OrderLine{ID: "a", Item: plain.Item, Quantity: count(20), Price: count(60), Factor: count(6), BaseUnit: "C62"}
	returned := func(closed bool, entries ...*ledger.Invoice) func(*chain.Purchase) {
		return func(p *chain.Purchase) {
			p.Returns = []*ledger.Order{{Number: "PO-2", Closed: closed, Lines: []ledger.OrderLine{goodsLine("r", "A", -20, 10)}}}
			p.Receipts = append(p.Receipts, &ledger.Receipt{OrderLine: "r", Quantity: count(-20)})
			p.Invoices = entries
		}
	}
	ownCredit := &ledger.Invoice{Number: "C", Handover: uuid.Max, Total: count(-200),
		Lines: []ledger.InvoiceLine{{Order: "PO", OrderLine: "r", Quantity: count(-20)}}}
	downPayment := func(p *chain.Purchase) {
		p.Order.Lines = append(p.Order.Lines, ledger.OrderLine{ID: "d", Quantity: count(0), Price: count(300), Service: true, DownPayment: true})
		p.Invoices = []*ledger.Invoice{{Number: "D", Lines: []ledger.InvoiceLine{{Order: "PO", OrderLine: "d", Quantity: count(1), Net: count(300)}}}}
	}
	for _, c := range []struct {
		name, docs, want string
		line             ledger.OrderLine
		change           func(*chain.Purchase)
	}{
		{name: "pieces of packs", line: packs, docs: "invoice 1; A 120 unit=PCE"},
		{name: "packs", line: packs, docs: "invoice 1; A 20 unit=PK price=60"},
		{name: "pieces at the price of a pack", line: packs, docs: "invoice 1; A 20 unit=PCE price=60", want: "1/1 price-differs 360.00>60.00"},
		{name: "missing advice", line: plain, docs: "despatch L; A 60 | invoice 1; A 100"},
		{name: "one advice billed twice", line: plain, want: "2/1 quantity-exceeds-despatch 100>50",
			docs: "despatch L; A 50 | invoice 1 despatch_advice=L; A 50 | invoice 2 despatch_advice=L; A 50"},
		{name: "service billed on receipt", line: plain, docs: "invoice 1; A 100", want: "1/1 goods-not-received 100>10",
			change: func(p *chain.Purchase) {
				p.Order.Lines[0].Service, p.Order.Lines[0].Received, p.Receipts = true, count(10), nil
			}},
		{name: "goods billed on order", line: plain, docs: "invoice 1; A 100",
			change: func(p *chain.Purchase) { p.Order.Lines[0].BilledOnOrder, p.Receipts = true, nil }},
		{name: "deducted down payment", line: plain, change: downPayment, docs: "invoice 1 total=1000 prepaid=300; A 100"},
		{name: "ignored down payment", line: plain, change: downPayment, docs: "invoice 1; A 100", want: "1 value-exceeds-order 1300.00>1000.00"},
		{name: "return", line: plain, change: returned(false), docs: "invoice 1; A 100", want: "1/1 goods-not-received 100>80"},
		{name: "return that was settled otherwise", line: plain, change: returned(true), docs: "invoice 1; A 100"},
		{name: "credit that cites only the return", line: plain, change: returned(true, ownCredit), docs: "invoice 1; A 100"},
		{name: "own credit counts once", line: plain, change: returned(true, ownCredit),
			docs: "invoice 1; A 100 | credit C invoice=1; A 20 | invoice 2; A 20", want: "2/1 goods-not-received 100>80"},
	} {
		p := &newAccount(c.line).Purchase
		if c.change != nil {
			c.change(p)
		}
		if got := objections(t, c.docs, p.Summarise()); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
