package billing

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/model"
)

func amount(s string) model.Number {
	n, _ := model.ParseNumber(s) // an empty text gives an absent number
	return n
}

// bill reads "NUMBER MM-DD key=value ... | ITEM AMOUNT key=value ... | ...". An unknown key is the role of a reference.
// The default is one line of 100. The result has passed through its stored form.
func bill(text string) *Bill {
	if !strings.Contains(text, "|") {
		text += " | A 100"
	}
	d := &model.Document{Class: model.ClassInvoice, TypeCode: "380", Currency: "EUR"}
	terms := &model.Invoice{}
	for i, section := range strings.Split(text, "|") {
		words, x := strings.Fields(section), &model.LineDetail{}
		var description string
		for _, word := range words[2:] {
			switch key, value, _ := strings.Cut(word, "="); key {
			case "type":
				d.TypeCode = value
			case "prepaid":
				d.Totals.Prepaid = amount(value)
			case "charge":
				d.Totals.Charges = amount(value)
			case "tax":
				d.Totals.Tax = amount(value)
			case "allowance", "discount":
				d.Totals.Allowances = amount(value)
				terms.AllowanceCharges = []model.AllowanceCharge{{Amount: amount(value), Code: map[string]string{"discount": "95"}[key]}}
			case "text":
				description = strings.ReplaceAll(value, "_", " ")
			case "period", "delivery":
				from, to, _ := strings.Cut(value, "/")
				x.Dates = append(x.Dates, model.Date{Role: key, Value: "2026-" + from, End: "2026-" + to})
			case "remark":
				x.Texts = []model.Text{{Text: strings.ReplaceAll(value, "_", " ")}}
			case "department":
				x.Parties = append(x.Parties, model.Party{Role: "buyer", References: []model.Reference{{Role: "customer_reference", Number: value}}})
			case "street":
				x.Parties = append(x.Parties, model.Party{Role: "delivery", Street: []string{value}})
			case "buyer", "store":
				x.Parties = append(x.Parties, model.Party{Role: key, ID: model.Identifier{Value: value}})
			default:
				x.References = append(x.References, model.Reference{Role: strings.Replace(key, "note", "delivery_note", 1), Number: value})
			}
		}
		if i == 0 {
			d.Number, d.IssueDate = words[0], "2026-"+words[1]
			d.Detail = model.Detail{References: x.References, Dates: x.Dates, Parties: x.Parties, Texts: x.Texts, Invoice: terms}
			continue
		}
		d.Lines = append(d.Lines, model.Line{SupplierItem: strings.Trim(words[0], "-"), Description: description, NetAmount: amount(words[1]), Detail: x})
		d.Totals.Lines = model.Add(d.Totals.Lines, amount(words[1]))
	}
	d.Totals.TaxExclusive = model.Add(model.Sub(d.Totals.Lines, d.Totals.Allowances), d.Totals.Charges)
	d.Totals.TaxInclusive = model.Add(d.Totals.TaxExclusive, d.Totals.Tax)
	d.Totals.Payable = model.Sub(d.Totals.TaxInclusive, d.Totals.Prepaid)
	b, err := Decode(Of(d).Encode())
	if err != nil {
		panic(err)
	}
	return b
}

// check compares two bills in both orders, and looks the later one up. want is the first reason of a duplicate, or "".
func check(t *testing.T, earlier, later *Bill, s Suppliers, want string) {
	t.Helper()
	r, got := Compare(earlier, later, s), ""
	if r.Duplicate() {
		got = r.Reasons[0].Code
	}
	if reversed := Compare(later, earlier, s); got != want || reversed.Verdict != r.Verdict {
		t.Errorf("got %+v, and reversed %+v; want %q", r, reversed, want)
	}
	var index Index[int]
	index.Add(fmt.Sprint(SameSupplier), earlier, 0)
	if found := index.Find(fmt.Sprint(s), later); (found != nil) != r.Duplicate() {
		t.Errorf("the index finds %v, but the result is %+v", found, r)
	}
}

const (
	october  = " period=10-01/10-31"
	november = " period=11-01/11-30"
)

// lines repeats a line for each number in a range.
func lines(format string, from, to int) string {
	var text strings.Builder
	for n := from; n <= to; n++ {
		text.WriteString("| " + strings.ReplaceAll(format, "#", fmt.Sprint(n)))
	}
	return text.String()
}

func TestABillBeyondTheLimitsSaysSo(t *testing.T) {
	for i, c := range []struct {
		lines string
		want  bool
	}{
		{lines("A 1 note=#", 1, maxMarks), false},
		{lines("A 1 note=#", 1, maxMarks+maxParts), true},
		{lines("A 1 invoice=#", 1, maxMarks+1), true},
		{lines("A 1 meter=#"+october, 1, 1000), false},
		{lines("A 1 meter=# period=01-01/12-31", 1, 1000), true},
	} {
		if got := bill("R-1 10-12" + c.lines).Truncated(); got != c.want {
			t.Errorf("case %d: truncated is %t", i, got)
		}
	}
}

func TestInvoices(t *testing.T) {
	const first, second = "R-1 10-01" + october, "R-2 11-16" + october
	for _, c := range []struct{ name, earlier, later, want string }{
		{"resend", "R-1 10-12", "r/001 10-12", SameNumber},
		{"redated resend", "R-1 10-12", "R-1 12-12", SameNumber},
		{"numbers start again", "R-1 01-02", "R-1 12-31", ""},
		{"number names its year", "R-2026-1 01-02", "R-2026-1 12-31", SameNumber},
		{"number with a new date and total", "R-1 10-12", "R-1 10-19 | A 90", SameNumber},
		{"debit notes have their own numbers", "R-1 10-12", "R-1 10-19 type=383 | A 9", ""},
		{"period reworded", first + "| - 100 text=Rent_October_2026", second + "| - 100 text=Office_rent_10/2026", SamePeriod},
		{"date of a coded item respelled", first + "| A 100 text=October_2026", second + "| A 100 text=2026-10", SamePeriod},
		{"meter reworded", first + " meter=1 | - 100 text=Power", second + " meter=1 | - 104 text=Electricity", SamePeriod},
		{"two services in one billing run", first + "| - 100 text=North", "R-2 10-01" + october + "| - 100 text=South", ""},
		{"two vans on two days", first + "| - 100 text=van_101", second + "| - 100 text=van_102", ""},
		{"period repriced", first, second + "| A 103", SamePeriod},
		{"quarter includes a month", first, "R-2 12-31 period=10-01/12-31 | A 300", SamePeriod},
		{"rent again beside a larger item", first, second + "| A 100 | B 900", SamePeriod},
		{"long invoice again with another item", first + lines("A# 1", 1, 60), second + lines("A# 1", 1, 60) + "| B 90", SamePeriod},
		{"item of a very long invoice", first + lines("A# 1", 1, maxItems+1), second + "| A7 1", SamePeriod},
		{"one of many sites again", first + lines("A # store=#", 1, 200), second + "| A 190 store=190", SamePeriod},
		{"long invoices share a site", first + lines("A # store=#", 1, 200),
			second + lines("A # store=#", 201, 400) + "| A 190 store=190", SamePeriod},
		{"long invoices for other sites", first + lines("A 9 store=#", 1, 200), second + lines("A 9 store=#", 201, 400), ""},
		{"delivery address corrected", "R-1 10-12 note=4 street=Markt1", "R-2 10-19 note=4 street=AmMarkt1", SameDelivery},
		{"one delivery to two addresses", "R-1 10-12 note=4 street=Markt1", "R-2 10-12 note=4 street=Markt2 | A 60", ""},
		{"deposit prepaid without its tax", "R-1 10-12 type=386 tax=6 | D 30", "R-2 11-16 invoice=R-1 tax=20 prepaid=30", NotDeducted},
		{"deposit prepaid with its tax", "R-1 10-12 type=386 tax=6 | D 30", "R-2 11-16 invoice=R-1 tax=20 prepaid=36", ""},
		{"deposit as an allowance", "R-1 10-12 type=386 tax=6 | D 30", "R-2 11-16 invoice=R-1 tax=14 allowance=30", ""},
		{"discount is no deduction", "R-1 10-12 type=386 | D 30", "R-2 11-16 invoice=R-1 discount=40", NotDeducted},
		{"freight added in another format", "R-1 10-12 note=4", "R-2 11-16 note=4 | - 100 text=Bolts | - 9 text=Freight", SameDelivery},
		{"standing invoice", "R-1 10-01" + october, "R-1 11-01" + november, ""},
		{"order number added", "R-1 10-12", "R-2 10-12 order=7", SameContent},
		{"placeholders", "R-1 10-12 note=n/a", "R-2 10-13 note=n/a", ""},
		{"repeat purchase", "R-1 10-12 order=7", "R-2 10-13 order=7", ""},
		{"two orders", "R-1 10-12 order=7", "R-2 10-12 order=8", ""},
		{"other goods", "R-1 10-12", "R-2 10-12 | B 100", ""},
		{"suffix", "R-1 10-12", "R-1A 11-16", SimilarNumber},
		{"numeric suffix", "R-1 10-12", "R-1/2 11-16", SimilarNumber},
		{"suffix for another delivery", "R-1 10-12 note=1", "R-1A 11-16 note=2", ""},
		{"letter for the month", "4711A 10-12", "4711B 11-12", ""},
		{"next number", "R-1 10-12", "R-11 10-13", ""},
		{"order and delivery date", "R-1 10-12 order=7 delivery=10-09", "R-2 11-16 order=7 delivery=10-09", SameDelivery},
		{"another delivery date", "R-1 10-12 order=7 delivery=10-08", "R-2 10-12 order=7 delivery=10-09", ""},
		{"bill of lading", "R-1 10-12 bill_of_lading=5", "R-2 11-16 bill_of_lading=5", SameDelivery},
		{"load repriced", "R-1 10-12 bill_of_lading=5", "R-2 10-21 bill_of_lading=5 | A 95", SameShipment},
		{"order and date repriced", "R-1 10-12 order=7 delivery=10-09", "R-2 10-21 order=7 delivery=10-09 | A 95", SameShipment},
		{"other items of a load", "R-1 10-12 bill_of_lading=5", "R-2 10-21 bill_of_lading=5 | B 95", ""},
		{"order of a load corrected", "R-1 10-12 bill_of_lading=5 order=7", "R-2 10-21 bill_of_lading=5 order=8", SameShipment},
		{"one truck for two orders", "R-1 10-12 bill_of_lading=5 order=7", "R-2 10-12 bill_of_lading=5 order=8 | A 60", ""},
		{"one truck for two stores' orders", "R-1 10-12 bill_of_lading=5 order=7 store=1", "R-2 10-13 bill_of_lading=5 order=8 store=2", ""},
		{"two trucks on one day", "R-1 10-12 order=7 delivery=10-09 bill_of_lading=5", "R-2 10-12 order=7 delivery=10-09 bill_of_lading=6", ""},
		{"equal orders for one day", "R-1 10-12 order=7 delivery=10-09", "R-2 10-21 order=8 delivery=10-09", ""},
		{"equal shares of an order for two stores", "R-1 10-12 order=7 delivery=10-09 store=1", "R-2 10-21 order=7 delivery=10-09 store=2", ""},
		{"store corrected", "R-1 10-12 note=4 store=1", "R-2 10-21 note=4 store=2", SameShipment},
		{"debit notes for goods", "R-1 10-12 note=4 type=383", "R-2 10-21 note=4 type=383 | A 95", SameShipment},
		{"freight charged and billed", "R-1 10-12 note=4 charge=9", "R-2 10-21 note=4 | - 9 text=Freight", SameShipment},
		{"freight beside another charge", "R-1 10-12 note=4 charge=5", "R-2 10-21 note=4 | - 9 text=Freight", ""},
		{"one truck for two stores", "R-1 10-12 bill_of_lading=5 store=1", "R-2 10-12 bill_of_lading=5 store=2", ""},
		{"freight added", "R-1 10-12 note=4", "R-2 11-16 note=4 | A 100 | F 9", SameDelivery},
		{"cent added", "R-1 10-12 note=4", "R-2 11-16 note=4 | A 100.01", SameDelivery},
		{"freight alone", "R-1 10-12 note=4", "R-2 11-16 note=4 invoice=R-1 | F 9", ""},
		{"debit note", "R-1 10-12 note=4", "R-2 11-16 note=4 invoice=R-1 type=383 | A 9", ""},
		{"delivery billed by order", "R-1 10-12 note=4 order=7", "R-2 10-12 note=4 order=8 | A 60", ""},
		{"order number corrected", "R-1 10-12 note=4 order=7", "R-2 10-19 note=4 order=8", SameDelivery},
		{"delivery in another format", "R-1 10-12 note=LS-4", "R-2 10-19 despatch_advice=LS4 | - 100 text=Bolts", SameDelivery},
		{"delivery with a new advice", "R-1 10-12 note=4 despatch_advice=1", "R-2 10-19 note=4 despatch_advice=2", SameDelivery},
		{"delivery billed to a sister", "R-1 10-12 note=4 buyer=1", "R-2 10-12 note=4 buyer=2", SameDelivery},
		{"subscriptions of two sisters", "R-1 10-12 buyer=1" + october, "R-2 10-12 buyer=2" + october, ""},
		{"two deliveries with a fee", "R-1 10-12 | A 100 note=1 | F 5", "R-2 10-12 | A 100 note=2 | F 5", ""},
		{"monthly invoice repeats a delivery", "R-1 10-31" + october + "| A 7 note=3 | A 9 note=4",
			"R-2 11-30" + november + "| A 9 note=4 | A 50 note=5", SameDelivery},
		{"long invoice repeats a delivery", "R-1 10-12 note=190 | A 10", "R-2 10-31" + lines("A 10 note=#", 1, 3*maxParts), SameDelivery},
		{"hire cites its delivery", "R-1 10-31 note=4" + october, "R-2 11-30 note=4" + november, ""},
		{"rent", "R-1 10-01 order=7" + october, "R-2 11-01 order=7" + november, ""},
		{"rent twice", "R-1 10-01 order=7" + october, "R-2 11-01 order=7" + october, SamePeriod},
		{"rent twice with a fee", "R-1 10-01" + october, "R-2 11-01" + october + "| A 100 | F 5", SamePeriod},
		{"line period", "R-1 10-12 | A 100" + october, "R-2 11-16 | A 100" + october + "| A 100" + november, SamePeriod},
		{"other line periods", "R-1 10-12 | A 100" + october, "R-2 10-12 | A 100" + november, ""},
		{"weekly goods within a month", "R-1 10-05" + october, "R-2 10-12" + october + "| A 70", ""},
		{"overlapping readings", "R-1 11-01 meter=1" + october, "R-2 11-16 meter=1 period=10-15/11-15 | A 131", SamePeriod},
		{"adjoining readings", "R-1 11-01 meter=1" + october, "R-2 12-01 meter=1 period=10-31/11-30 invoice=R-1", ""},
		{"settlement deducts", "R-1 11-01 meter=1" + october, "R-2 12-31 meter=1 period=01-01/12-31 prepaid=1200 | A 1300", ""},
		{"two meters", "R-1 10-12 meter=1" + october, "R-2 10-12 meter=2" + october, ""},
		{"two accounts", "R-1 10-12 customer_account=1" + october, "R-2 10-12 customer_account=2" + october, ""},
		{"two buyer references", "R-1 10-12 customer_reference=North" + october, "R-2 10-12 customer_reference=South" + october, ""},
		{"two addresses", "R-1 10-12 street=Marktweg1", "R-2 10-12 street=Marktweg2", ""},
		{"address respelled", "R-1 10-12 street=Hauptstr.1", "R-2 10-12 street=Hauptstrasse1", SameContent},
		{"two vans with one item code", "R-1 10-12" + october + "| L 100 text=van101", "R-2 10-12" + october + "| L 100 text=van102", ""},
		{"rebill cites the first", "R-1 10-12", "R-2 11-16 invoice=R-1 | A 90", NotDeducted},
		{"deposit ignored", "R-1 10-12 type=386 | D 30", "R-2 11-16 invoice=R-1", NotDeducted},
		{"deposit prepaid", "R-1 10-12 type=386 | D 30", "R-2 11-16 invoice=R-1 prepaid=30", ""},
		{"deposit as a negative line", "R-1 10-12 type=386 | D 30", "R-2 11-16 invoice=R-1 | A 100 | D -30", ""},
		{"second deposit", "R-1 10-12 type=386 | D 30", "R-2 11-16 type=386 invoice=R-1 | D 30", ""},
		{"consolidation of new deliveries", "R-1 10-12 note=1", "S-1 10-31 type=385 note=2 note=3", ""},
		{"credit", "R-1 10-12 note=4", "R-1 10-12 note=4 type=381", ""},
		{"credit twice", "G-1 10-12 type=381 invoice=R-1", "G-2 10-12 type=381 invoice=R-1", SameContent},
		{"credits for two invoices", "G-1 10-12 type=381 invoice=R-1", "G-2 10-12 type=381 invoice=R-2", ""},
	} {
		t.Run(c.name, func(t *testing.T) { check(t, bill(c.earlier), bill(c.later), SameSupplier, c.want) })
	}
}

func TestLedgerEntries(t *testing.T) {
	for _, c := range []struct {
		number, date, amount string
		vendor               Suppliers
		want                 string
	}{
		{"re 4713", "2026-10-12", "100.00", SameSupplier, SameNumber},
		{"RE004713", "2026-10-20", "84.03", SameSupplier, SameNumber},
		{"RE-004713", "", "", SameSupplier, SameNumber},
		{"RE-004713", "2025-10-12", "70", SameSupplier, ""},
		{"RE-004713", "2026-10-12", "-100", SameSupplier, ""},
		{"004713", "2026-10-15", "100", SameSupplier, SimilarNumber},
		{"4713", "2026-10-12", "70", SameSupplier, ""},
		{"RE-004713A", "2026-10-12", "100", SameSupplier, SimilarNumber},
		{"RE-004714", "2026-10-12", "100", SameSupplier, ""},
		{"", "2026-10-12", "100", SameSupplier, MissingNumber},
		{"n/a", "2026-10-12", "100", SameSupplier, MissingNumber},
		{"12.10.26", "2026-10-12", "100", SameSupplier, MissingNumber},
		{"", "2026-09-12", "100", SameSupplier, ""},
		{"RE 4713", "2026-10-12", "100", OtherVendor, SameNumber},
		{"RE-004713", "2026-10-12", "70", OtherVendor, ""},
		{"", "2026-10-12", "100", OtherVendor, ""},
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			check(t, OfEntry(Entry{Number: c.number, Date: c.date, Amount: amount(c.amount)}), bill("RE-004713 10-12"), c.vendor, c.want)
		})
	}
}

func TestACreditCancelsOneInvoiceInFull(t *testing.T) {
	first, second := bill("R-1 10-12 note=4"), bill("R-2 10-13 note=4")
	for text, want := range map[string]bool{
		"invoice=R-1": true, "note=4": true, "invoice=R-1 | A 60; invoice=R-1 | A 40": true,
		"invoice=R-1 | A 99": false, "invoice=R-9 note=4": false, "invoice=R-1 invoice=R-2": false, "note=5": false,
	} {
		var credits Credits
		for note := range strings.SplitSeq(text, ";") {
			credits = append(credits, bill("G-1 11-01 type=381 "+note))
		}
		if got := credits.Cancel(first); got != want || credits.Cancel(second) {
			t.Errorf("%s: cancels the first: %t, want %t, and never the second", text, got, want)
		}
	}
}

// The oracle is the set of supplies that have been billed.
func TestExactlyTheInvoicesThatRepeatASupplyAreFound(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	var index Index[int]
	billed := map[string]bool{}
	for i := range 1000 {
		text, repeats := fmt.Sprintf("R-%d 12-%02d", i+1, 1+random.IntN(3)), false
		text += []string{"", " order=7", " contract=3"}[random.IntN(3)]
		var supplies []string
		for range 1 + random.IntN(3) {
			period := fmt.Sprintf("period=%02d-01/%02[1]d-28", 1+random.IntN(11))
			supply := []string{
				fmt.Sprint("GOODS 100 note=", 1+random.IntN(3000)),
				fmt.Sprint("POWER 100 ", period, " meter=", 1+random.IntN(300)),
				fmt.Sprint("RENT 100 ", period, " store=", 1+random.IntN(300)),
			}[random.IntN(3)]
			supplies = append(supplies, supply)
			repeats = repeats || billed[supply]
		}
		text += " | " + strings.Join(supplies, " | ") + []string{"", " | FEE 5"}[random.IntN(2)]
		b := bill(text)
		if found := index.Find("", b); (found != nil) != repeats {
			t.Fatalf("%s: found %v, but repeats is %t", text, found, repeats)
		}
		index.Add("", b, i)
		for _, supply := range supplies {
			billed[supply] = true
		}
	}
}

func branches(n int) *Index[int] {
	index := &Index[int]{}
	for i := range n {
		index.Add("", bill(fmt.Sprintf("R-%d 10-01 store=%[1]d", i+1)+october), i+1)
	}
	return index
}

func TestARepeatIsFoundAmongEqualInvoicesWithFewComparisons(t *testing.T) {
	index := branches(1000)
	for _, text := range []string{"X 10-01 store=7 order=1", "X 11-16 store=7" + october, "X 11-16 store=7 order=1" + october + "| A 100 | F 5"} {
		b := bill(text)
		found, compared := index.Find("", b), len(index.candidates("", b))
		if len(found) != 1 || found[0].Value != 7 || compared > 2*MaxCandidates {
			t.Errorf("%s: found %v among %d candidates", text, found, compared)
		}
	}
}

func BenchmarkFindAmongEqualInvoices(b *testing.B) {
	for _, n := range []int{10_000, 100_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			index, next := branches(n), bill("X 10-01 store=new"+october)
			for b.Loop() {
				index.Find("", next)
			}
		})
	}
}

// Bills and their keys are stored, so a change would hide every earlier invoice.
func TestStoredFormAndKeysDoNotChange(t *testing.T) {
	b := bill("R-1 10-12 note=4 meter=5 store=6 order=7 delivery=10-09 invoice=R-9" + october)
	sum := sha256.Sum256(fmt.Append(b.Encode(), b.Keys("north", "id:1"), b.VendorlessKeys("north")))
	if got := fmt.Sprintf("%x", sum[:8]); got != "55ed0ee5d4e69b91" {
		t.Errorf("the digest is %s", got)
	}
}

func TestADamagedBillIsRefused(t *testing.T) {
	b := bill("R-1 10-12 note=4 invoice=R-9" + october)
	data := b.Encode()
	for n := range data {
		if _, err := Decode(data[:n]); err == nil {
			t.Errorf("%d of %d bytes were accepted", n, len(data))
		}
	}
	if again, err := Decode(data); err != nil || !bytes.Equal(again.Encode(), data) || !slices.Equal(again.keys(), b.keys()) {
		t.Errorf("the bill has changed: %+v, %v", again, err)
	}
}

func TestFeeAtAnotherRateRepeatsItsPeriod(t *testing.T) {
	fee := bill("R-100 10-31 contract=C-77 period=10-01/10-31 | FEE 100")
	for later, want := range map[string]string{
		"contract=C-77 period=10-01/10-31 | FEE 115":  SamePeriod,
		"contract=C-77 period=10-01/10-31 | FEE 15":   "",
		"contract=C-77 period=10-01/10-31 | HIRE 115": "",
		"contract=C-77 period=11-01/11-30 | FEE 115":  "",
		"contract=C-78 period=10-01/10-31 | FEE 115":  "",
	} {
		t.Run(later, func(t *testing.T) { check(t, fee, bill("R-277 11-09 "+later), SameSupplier, want) })
	}
}
