package chain_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
)

// parse builds a document from "KIND NUMBER key=value …; line; line". A line is "ITEM QUANTITY key=value …", where
// ITEM is a GTIN or "-". Documents cite the order PO unless they have order=.
func parse(t testing.TB, position int, text string) *chain.Document {
	t.Helper()
	number := func(s string) model.Number { return model.NumberOf(decimal.RequireFromString(s)) }
	parts := strings.Split(text, ";")
	head := strings.Fields(parts[0])
	kind := map[string][2]string{"order": {"order", "220"}, "response": {"order_response", "231"}, "despatch": {"despatch", "351"},
		"invoice": {"invoice", "380"}, "credit": {"invoice", "381"}, "change": {"order_change", "230"}}[head[0]]
	d := &model.Document{ID: uuid.UUID{15: byte(position + 1)}, Class: kind[0], TypeCode: kind[1], Number: head[1],
		IssueDate: "2026-03-01", Currency: "EUR", OrderReference: "PO", MessageType: "INVOIC D.96A"}
	state, sent := chain.Live, false
	var ssccs []string
	for _, option := range head[2:] {
		switch key, value, _ := strings.Cut(option, "="); key {
		case "order":
			d.OrderReference, _, _ = strings.Cut(value, ",")
			for order := range strings.SplitSeq(value, ",") {
				d.Detail.References = append(d.Detail.References, model.Reference{Role: "order", Qualifier: "ON", Number: order})
			}
		case "invoice", "despatch_advice", "delivery_note", "order_release", "order_change", "bill_of_lading":
			d.Detail.References = append(d.Detail.References, model.Reference{Role: key, Number: value})
		case "date":
			d.IssueDate = value
		case "type":
			d.TypeCode = value
		case "function":
			d.Function = value
		case "currency":
			d.Currency = value
		case "total":
			d.Totals.TaxInclusive = number(value)
		case "net":
			d.Totals.TaxExclusive = number(value)
		case "prepaid":
			d.Totals.Prepaid, d.Totals.Payable = number(value), model.NumberOf(d.Totals.TaxInclusive.Decimal().Sub(number(value).Decimal()))
		case "charges":
			d.Totals.Charges = number(value)
		case "allowances":
			d.Totals.Allowances = number(value)
		case "percent_off":
			d.Detail.Order = &model.Order{AllowanceCharges: []model.AllowanceCharge{{Percent: number(value)}}}
		case "due":
			d.Totals.Payable = number(value)
		case "class":
			d.Class = value
		case "status":
			d.Detail.Order = &model.Order{Status: value}
		case "buyer":
			d.Buyer.ID = value
		case "supplier":
			d.Supplier.ID = value
		case "state":
			state = chain.State(value)
		case "sscc":
			ssccs = append(ssccs, value)
		case "sent":
			sent = true
		default:
			t.Fatalf("unknown option %s", option)
		}
	}
	for i, part := range parts[1:] {
		fields := strings.Fields(part)
		l := model.Line{No: fmt.Sprint(i + 1), GTIN: strings.Trim(fields[0], "-"), Price: number("10"), Detail: &model.LineDetail{}}
		if fields[1] != "-" {
			l.Quantity = number(fields[1])
		}
		for _, option := range fields[2:] {
			switch key, value, _ := strings.Cut(option, "="); key {
			case "labels":
				for label := range strings.SplitSeq(value, ",") {
					l.Detail.Identifiers = append(l.Detail.Identifiers, model.Identifier{Scheme: "ML", Value: "1000" + label})
				}
			case "vat":
				l.TaxRate = number(value)
			case "unit":
				l.Unit = value
			case "price":
				if l.Price = (model.Number{}); value != "" {
					l.Price = number(value)
				}
			case "gross":
				l.Detail.Prices = []model.Price{{Role: "gross", Price: number(value)}}
			case "per":
				basis, unit, _ := strings.Cut(value, ":")
				l.PriceBasis, l.PriceUnit = number(basis), unit
			case "amount":
				l.NetAmount = number(value)
			case "allowance", "charge":
				a := model.AllowanceCharge{Charge: key == "charge"}
				if percent, ok := strings.CutSuffix(value, "%"); ok {
					a.Percent = number(percent)
				} else if value != "" {
					a.Amount = number(value)
				}
				l.Detail.AllowanceCharges = append(l.Detail.AllowanceCharges, a)
			case "no":
				l.No = value
			case "ordered":
				l.Ordered = number(value)
			case "IA", "BP", "IB", "IH", "IR", "IP", "IQ", "DR":
				part := model.Schedule{RawStatus: key, Status: map[string]string{
					"IA": "accepted", "BP": "changed", "IB": "backordered", "IH": "received", "IR": "rejected",
					"IP": "changed", "IQ": "changed", "DR": "changed"}[key]}
				if value != "" {
					part.Quantity = number(value)
				}
				l.Detail.Schedules = append(l.Detail.Schedules, part)
			case "order":
				l.OrderReference = value
			case "line":
				l.OrderLine = value
			case "supplier_item":
				l.SupplierItem = value
			case "text":
				l.Description = value
			case "status":
				l.Detail.Status = value
			case "sub":
				l.SubOf = value
			case "action":
				l.Detail.Action = value
			case "MF", "IS", "HS", "SK":
				l.Detail.Items = append(l.Detail.Items, model.Identifier{Scheme: key, Value: value})
			case "despatch_advice", "order_release":
				l.Detail.References = []model.Reference{{Role: key, Number: value}}
			case "delivered", "per_package", "backorder":
				quantity, unit, _ := strings.Cut(value, ":")
				l.Detail.Quantities = append(l.Detail.Quantities, model.Quantity{Role: key, Quantity: number(quantity), Unit: unit})
			default:
				t.Fatalf("unknown option %s", option)
			}
		}
		d.Lines = append(d.Lines, l)
	}
	s := chain.Summarise(d)
	s.SSCCs = ssccs
	if s.State, s.Stamp = state, fmt.Sprintf("%03d", position); sent {
		s.Message = d.ID
	}
	return s
}

// findings lists "NUMBER[/LINE] CODE [ACTUAL>EXPECTED]", without the note that an order has no despatch advice.
func findings(links []chain.Link) (list []string) {
	for _, l := range links {
		for _, f := range l.Findings {
			if f.Code == chain.DespatchNotCompared && f.Line == "" {
				continue
			}
			text := strings.TrimSuffix(l.Document.Number+"/"+f.Line, "/") + " " + f.Code
			if f.Actual.Valid() {
				text += fmt.Sprintf(" %s>%s", f.Actual, f.Expected)
			}
			list = append(list, text)
		}
	}
	return list
}

var twoPercent = chain.Options{Tolerance: decimal.NewFromInt(2)}

func TestFindingsAreTheSameInEveryOrder(t *testing.T) {
	const (
		po         = "order PO; A 10"
		releases   = "order PO order_release=001; A 2 | order PO order_release=002; A 8"
		deliveries = po + "| despatch D; A 4 | despatch E; A 6"
		billed     = po + "| invoice 1 total=100; A 10"
		partial    = po + "| invoice 1 type=875 total=40; A 4"
	)
	for _, c := range []struct{ name, docs, want string }{
		{"partial invoices within the order", po + "| invoice 1; A 4 | invoice 2; A 6", ""},
		{"same goods under a new number", po + "| despatch D; A 10 | invoice R9; A 10 | invoice R10; A 10",
			"R10/1 quantity-exceeds-order 20>10, R10/1 quantity-exceeds-despatch 20>10"},
		{"issue date decides before the number", po + "| invoice 2; A 10 | invoice 1 date=2026-03-02; A 1", "1/1 quantity-exceeds-order 11>10"},
		{"more than despatched", po + "| despatch D; A 3 | despatch E; A 4 | invoice 1; A 8", "1/1 quantity-exceeds-despatch 8>7"},
		{"lots as sub-lines count once", po + "| despatch D; A 6; A 2 sub=1; A 4 sub=1 | invoice 1; A 8", "1/1 quantity-exceeds-despatch 8>6"},
		{"item missing from the despatch advice", "order PO; A 10; B 5 | despatch D; A 10 | invoice 1; B 5", "1/1 quantity-exceeds-despatch 5>0"},
		{"item repeated within an invoice", po + "| invoice 1; A 6; A 6", "1/2 quantity-exceeds-order 12>10"},
		{"item not ordered", po + "| invoice 1; B 1", "1/1 item-not-ordered"},
		{"documents that are not live", po + "| invoice 1 state=superseded; A 10 | invoice 2 state=held; A 10 | " +
			"invoice 3 state=cancelled; A 10 | invoice 4; A 10", ""},
		{"cancelled order", "order PO state=cancelled; A 10 | invoice 1; A 1", "1 quantity-exceeds-order"},
		{"undelivered order", "order PO sent state=undelivered; A 10 | invoice 1; A 1", "1 order-not-compared"},
		{"replaced order", "order PO state=superseded; A 5 | order PO function=5; A 8 | invoice 1; A 9", "1/1 quantity-exceeds-order 9>8"},
		{"amended order", "order PO; A 5; B 5 | order PO function=4; B 9 price=11 | invoice 1; A 5; B 9 price=11", ""},

		{"credit and new invoice", po + "| invoice 1; A 10 | credit C; A 10 | invoice 2; A 10", ""},
		{"later credit settles the excess", po + "| invoice 1; A 12 | credit C date=2026-04-01; A 2", ""},
		{"credit applies to the invoice that it cites", po + "| invoice 1; A 10 | invoice 2; A 10 | invoice 3; A 10 | credit C order= invoice=3; A 10",
			"2/1 quantity-exceeds-order 20>10"},
		{"credit note with negative lines", po + "| invoice 1; A 12 | credit C total=-20; A -2 amount=-20", ""},
		{"invoice with negative lines", po + "| invoice 1; A 12 | invoice 2 total=-20; A -2 amount=-20", ""},
		{"return within an invoice", po + "| invoice 1 total=100; A 12 amount=120; A 2 amount=-20", ""},
		{"price credit frees no quantity", po + "| invoice 1; A 10 | credit C invoice=1; A 10 price=0.5 | invoice 2; A 10",
			"2/1 quantity-exceeds-order 20>10, C/1 not-counted"},
		{"full credit ends a price warning", po + "| invoice 1; A 10 price=12 | credit C invoice=1; A 10 price=12", ""},
		{"pro forma and prepayment invoices", po + "| invoice 1 type=325; A 10 | invoice 2 type=386 total=100; A 10 | invoice 3 total=100 prepaid=100; A 10",
			"1 not-counted, 2 not-counted"},
		{"free goods and components", po + "| invoice 1; A 10; A 2 price=0; B 60 sub=1 price=", ""},

		{"response lowers the quantity", po + "| response R; A 8 status=changed | invoice 1; A 9", "1/1 quantity-exceeds-order 9>8"},
		{"response raises the quantity", po + "| response R; A 12 status=changed | invoice 1; A 12", "1/1 quantity-raised 12>10"},
		{"response rejects a line", po + "| response R; A - status=rejected | invoice 1; A 1", "1/1 quantity-exceeds-order 1>0"},
		{"response rejects the order", po + "| response R status=rejected | invoice 1; A 1", "1/1 quantity-exceeds-order 1>0"},
		{"later response prevails", po + "| response Z; A 2 status=changed | response B; A 10 status=accepted | invoice 1; A 10", ""},
		{"back order still counts", po + "| response R; A 6 status=changed backorder=4 | invoice 1; A 10", ""},
		{"response names a substitute", po + "| response R; B 10 line=1 status=changed | invoice 1; B 10", ""},
		{"response cannot change the price", po + "| response R; A 10 price=11 status=changed | invoice 1; A 10 price=11",
			"1/1 price-differs 11.00>10.00"},
		{"response supplies a missing price", "order PO; A 10 price= | response R; A 10 | invoice 1; A 10 price=11", "1/1 price-differs 11.00>10.00"},

		{"matched by order line", "order PO; A 10; B 5 | invoice 1; - 6 line=002", "1/1 quantity-exceeds-order 6>5"},
		{"item overrides a wrong order line", "order PO; A 10; B 5 | invoice 1; A 10 line=2", ""},
		{"matched by padded GTIN, supplier number and description", "order PO; 123 1; - 1 supplier_item=x; - 1 text=Tea | " +
			"invoice 1; 0123 1; - 1 supplier_item=X; - 1 text=TEA", ""},
		{"order lines for one item add up", "order PO; A 10; A 5 price=9 | invoice 1; A 15 price=9 | invoice 2; A 1 line=1", "2/1 quantity-exceeds-order 16>15"},
		{"number shared by different items", "order PO; A 1 supplier_item=S; B 1 supplier_item=S | invoice 1; - 1 supplier_item=S", "1/1 line-not-compared"},
		{"line without an item", po + "| invoice 1; - 1 text=Freight", "1/1 line-not-compared"},
		{"invoice without lines", po + "| invoice 1 total=100", "1 line-not-compared"},
		{"despatch line without an item", po + "| despatch D; - 10 | invoice 1; A 10", "D/1 line-not-compared, 1/1 despatch-not-compared"},

		{"codes for a piece", "order PO; A 10 unit=PCE | invoice 1; A 5 unit=EA | invoice 2; A 6", "2/1 quantity-exceeds-order 11>10"},
		{"kilograms and grams", "order PO; A 2 unit=KGM | invoice 1; A 2500 unit=GRM price=0.01", "1/1 quantity-exceeds-order 2.5>2"},
		{"an ERP's word for pieces", "order PO; A 10 unit=PCS price=1 | invoice 1; A 5 unit=PCE price=2", "1/1 price-differs 2.00>1.00"},
		{"dozens", "order PO; A 1 unit=DZN price=12 | invoice 1; A 4 unit=PCE price=1 | invoice 2; A 8 unit=PCE price=1", ""},
		{"cartons with their content", "order PO; A 2 unit=CT per_package=3 price=30 | invoice 1; A 2 unit=PCE | invoice 2; A 2 unit=PCE | " +
			"invoice 3; A 2 unit=PCE | invoice 4; A 3 unit=PCE", "4/1 quantity-exceeds-order 3>2"},
		{"variable weight", "order PO; A 10 price=4 per=1:KGM | invoice 1; A 25.4 unit=KGM delivered=10 price=4", ""},
		{"units that do not convert", "order PO; A 10 unit=CT price=120 | invoice 1; A 120 unit=PCE", "1/1 quantity-not-compared, 1/1 price-not-compared"},
		{"order without a quantity", "order PO; A - | invoice 1; A 5", "1/1 quantity-not-compared"},

		{"prices at the tolerance", po + "| invoice 1; A 1 price=10.20; A 1 price=9.80", ""},
		{"prices beyond the tolerance", po + "| invoice 1; A 1 price=10.21 | invoice 2; A 1 price=9.79", "1/1 price-differs 10.21>10.00"},
		{"price bases", "order PO; A 10 price=250 per=100 | invoice 1; A 1 price=2.5; A 1 price=3000 per=1000", "1/2 price-differs 300.00>250.00"},
		{"gross price with its discount", po + "| invoice 1; A 10 price= gross=12.5 allowance amount=100", ""},
		{"ordered discount is missing", "order PO; A 10 allowance amount=90 | invoice 1; A 10 amount=100", "1/1 price-differs 100.00>90.00"},
		{"charge is not a price", po + "| invoice 1; A 10 charge amount=120", "1 amount-exceeds-order 120.00>100.00"},
		{"other currency", po + "| invoice 1 currency=USD; A 11", "1/1 quantity-exceeds-order 11>10, 1/1 price-not-compared"},
		{"order without a price", "order PO; A 10 price= | invoice 1; A 10", "1/1 price-not-compared"},

		{"discount on an ordered gross price", "order PO; A 10 price= gross=10 allowance=10% | invoice 1; A 1 price=9 | invoice 2; A 1",
			"2/1 price-differs 100.00>90.00"},
		{"discount as an amount", "order PO; A 10 allowance=10 | invoice 1; A 5 allowance=10% | invoice 2; A 5", "2/1 price-differs 100.00>90.00"},
		{"discount that the net price includes", "order PO; A 10 price=9 gross=10 allowance=10% | invoice 1; A 10 price=9", ""},
		{"charges beside a discount", "order PO; A 10 allowance=10 charge=20 | invoice 1; A 5 price=9 | invoice 2; A 5 price=9 charge=3 amount=48", ""},
		{"discount in an amendment", po + "| order PO function=4; A 20 allowance=10% | invoice 1; A 20 price=9", ""},
		{"higher of two prices for everything", "order PO; A 10; A 140 price=8 | invoice 1; A 150 line=1", "1/1 price-differs 10.00>8.00"},
		{"higher of two prices twice", "order PO; A 10; A 140 price=8 | invoice 1; A 10 | invoice 2; A 130 price=8 | invoice 3; A 10",
			"3/1 price-differs 10.00>8.00"},
		{"two prices after a credit", "order PO; A 10; A 140 price=8 | invoice 1; A 150 | credit C; A 140 | invoice 2; A 140 price=8", ""},
		{"debit note for a price difference", po + "| invoice 1; A 10 price=9.9 | invoice 2 type=383 invoice=1; A 10 price=0.1", "2/1 not-counted"},
		{"debit note above the ordered price", po + "| invoice 1; A 10 | invoice 2 type=383; A 10 price=1", "2/1 price-differs 11.00>10.00, 2/1 not-counted"},
		{"debit note that is credited", po + "| invoice 1; A 10 | invoice 2 type=383; A 10 price=1 | credit C invoice=2; A 10 price=1", "C/1 not-counted"},
		{"debit note for goods", po + "| invoice 1; A 10 | invoice 2 type=383; A 1", "2/1 quantity-exceeds-order 11>10"},

		{"response before a lower replacement", "order PO sent; A 10 | response R date=2026-03-02; A 10 | order PO sent function=5 date=2026-03-04; A 5 | " +
			"invoice 1; A 10", "R response-outdated, 1/1 quantity-exceeds-order 10>5"},
		{"response before a higher replacement", "order PO sent; A 10 | response R date=2026-03-02; A 8 | order PO sent function=5 date=2026-03-04; A 15 | " +
			"invoice 1; A 15", "R response-outdated"},
		{"response after a replacement", "order PO sent; A 10 | order PO sent function=5 date=2026-03-04; A 15 | response R date=2026-03-05; A 10 | " +
			"invoice 1; A 15", "1/1 quantity-exceeds-order 15>10"},
		{"replacement repeats the order date", "order PO state=superseded; A 10 | response R date=2026-03-02; A 10 | order PO function=5; A 15 | " +
			"invoice 1; A 15", "R response-outdated"},
		{"response before an amendment", "order PO; A 10; B 10 | response R; A 10; B 8 | order PO function=4 date=2026-03-04; A 5 | invoice 1; A 6; B 9",
			"R response-outdated, 1/1 quantity-exceeds-order 6>5, 1/2 quantity-exceeds-order 9>8"},
		{"acknowledged back order", po + "| response R; A 6 status=changed IA=6 IB=3 IR=1 | invoice 1; A 10", "1/1 quantity-exceeds-order 10>9"},
		{"back order and rejection", po + "| response R; A - status=changed IB=6 IR=4 | invoice 1; A 7", "1/1 quantity-exceeds-order 7>6"},
		{"part on hold", po + "| response R; A 6 status=changed IA=6 IH=4 | invoice 1; A 10", ""},
		{"balance backordered", po + "| response R; A 6 ordered=10 status=changed BP=6 | invoice 1; A 10", ""},
		{"back order without a quantity", po + "| response R; A 6 ordered=10 status=changed IA=6 IB | invoice 1; A 10", ""},
		{"changed despatch advice", po + "| despatch D; A 6 | despatch D; A 5 | invoice 1; A 10", "D despatch-repeated, 1/1 quantity-exceeds-despatch 10>5"},
		{"package under a new number", po + "| despatch D; A 5 labels=1 | despatch E; A 4 labels=1 | invoice 1; A 9",
			"D despatch-repeated, 1/1 quantity-exceeds-despatch 9>4"},
		{"one of two packages twice more", po + "| despatch D; A 6 labels=1,2 | despatch E; A 3 labels=1 | despatch F; A 3 labels=1 | invoice 1; A 9",
			"D despatch-repeated, E despatch-repeated, 1/1 quantity-exceeds-despatch 9>6"},
		{"package again on a further page", po + "| despatch D; A 5 labels=1 | despatch D function=2; A 5 labels=1 | invoice 1; A 10",
			"1/1 quantity-exceeds-despatch 10>5"},
		{"one invoice for each copy", po + "| despatch D; A 3 labels=1 | despatch E; A 3 labels=1 | despatch F; A 4 labels=2 " +
			"| invoice 1 despatch_advice=D; A 3 | invoice 2 despatch_advice=E; A 3", "D despatch-repeated, 2/1 quantity-exceeds-despatch 6>3"},
		{"delivery note under a new number", po + "| despatch D delivery_note=N1; A 5 | despatch E delivery_note=N1; A 5 | invoice 1; A 10",
			"D despatch-repeated, 1/1 quantity-exceeds-despatch 10>5"},
		{"delivery note on two lorries", po + "| despatch D delivery_note=N1; A 5 labels=1 | despatch E delivery_note=N1; A 5 labels=2 | invoice 1; A 10", ""},
		{"container that came back", po + "| despatch D delivery_note=N1; A 5 labels=1 | despatch E delivery_note=N2 date=2026-03-20; A 5 labels=1 | invoice 1; A 10", ""},
		{"pages with other SSCCs", po + "| despatch D sscc=1; A 6 | despatch D sscc=2; A 4 | invoice 1; A 10", "D despatch-repeated"},
		{"version with the same SSCC", po + "| despatch D sscc=1; A 6 | despatch D sscc=1 sscc=2; A 8 | invoice 1; A 10",
			"D despatch-repeated, 1/1 quantity-exceeds-despatch 10>8"},
		{"pages of a despatch advice", "order PO; A 10; B 5 | despatch D; A 4 | despatch D; B 5 | despatch D; A 3 no=2 | despatch D function=2; A 3 | " +
			"invoice 1; A 10; B 5", ""},

		{"invoice for several orders", po + "| invoice 1 order=; A 11 order=PO; A 50 order=Q; B 1 order=Q", "1/1 quantity-exceeds-order 11>10"},
		{"several orders only in the header", po + "| invoice 1 order=Q,PO; A 50", "1/1 line-not-compared"},
		{"credit for an invoice with several orders", po + "| invoice 1 order=; A 12 order=PO; B 5 order=Q | credit C order= invoice=1; A 2; B 5", ""},
		{"linked through the despatch advice", po + "| despatch D; A 10 | invoice 1 order= despatch_advice=D; A 12 | credit 0 order= invoice=1; A 1",
			"1/1 quantity-exceeds-order 11>10, 1/1 quantity-exceeds-despatch 11>10"},
		{"collective invoice cites despatch advices by line", po + "| despatch D; A 10 | invoice 1 order=; A 10 despatch_advice=D; A 7 despatch_advice=E", ""},

		{"change lowers the quantity", po + "| change C; A 4 | invoice 1; A 5", "1/1 quantity-exceeds-order 5>4"},
		{"change raises the quantity and price", po + "| change C; A 15 price=12 | invoice 1; A 15 price=12", ""},
		{"changes apply in the order of their serials", po + "| change A order_change=10; A 4 | change B order_change=9; A 20 | invoice 1; A 5",
			"1/1 quantity-exceeds-order 5>4"},
		{"change cancels the order", po + "| change C function=1 | invoice 1; A 1", "1 quantity-exceeds-order"},
		{"credit for a cancelled order", po + "| change C status=rejected | invoice 1 total=10; A 1 | credit G invoice=1 total=10", ""},
		{"change deletes and adds lines", po + "| change C; A - action=2; B 5 action=1 | invoice 1; A 1; B 5", "1/1 quantity-exceeds-order 1>0"},
		{"added line is repeated", po + "| change C; B 5 no=2 action=1 | change D; B 5 no=2 action=1 | invoice 1; B 6", "1/1 quantity-exceeds-order 6>5"},
		{"change lists the whole order", "order PO; A 10; B 5 | change C function=5; B 6 no=2 | invoice 1; A 1; B 6", "1/1 quantity-exceeds-order 1>0"},
		{"old price ends with its change", po + "| invoice 1; A 5 | change C date=2026-03-05; A 10 price=8 | invoice 2 date=2026-03-06; A 5",
			"2/1 price-differs 10.00>8.00"},
		{"change before a replacement", "order PO state=superseded; A 10 | change C; A 2 | order PO function=5 date=2026-03-04; A 8 | invoice 1; A 8", ""},
		{"change for an unknown item", po + "| change C; B 1 no=7 | invoice 1; A 10", "C/7 line-not-compared, 1 order-change-not-applied"},
		{"change with an unknown action", po + "| change C; A 1 action=? | invoice 1; A 10", "C/1 line-not-compared, 1 order-change-not-applied"},
		{"change that is not mapped", po + "| change C class=generic | invoice 1; A 10", "C line-not-compared, 1 order-change-not-applied"},

		{"each release has its invoice", releases + "| invoice 1 order_release=1; A 2 | invoice 2 order_release=002; A 8", ""},
		{"release is billed twice", releases + "| invoice 1 order_release=1; A 2 | invoice 2; A 2 order_release=1", "2/1 quantity-exceeds-order 4>2"},
		{"credit follows its invoice's release", releases + "| invoice 1 order_release=1; A 3 | credit C invoice=1; A 1", ""},
		{"invoice for all releases", releases + "| invoice 1; A 2 order_release=1; A 8 order_release=2", ""},
		{"invoice without a release, then with one", releases + "| invoice 1; A 10 | invoice 2 order_release=1; A 2", "2/1 quantity-exceeds-order 12>10"},
		{"despatch advice without a release", releases + "| despatch D; A 1 | invoice 1 order_release=1; A 2", "1/1 quantity-exceeds-despatch 2>1"},
		{"release is not on record", releases + "| invoice 1 order_release=3; A 2", "1 order-not-compared"},
		{"blanket order adds nothing to its releases", releases + "| order PO type=221; A 100 | invoice 1; A 11", "1/1 quantity-exceeds-order 11>10"},
		{"only the blanket order is on record", "order PO type=221; A 10 | invoice 1 order_release=1; A 6 | invoice 2 order_release=2; A 6",
			"2/1 quantity-exceeds-order 12>10"},
		{"one release is cancelled", releases + "| change C order_release=1 function=1 | invoice 1 order_release=1; A 2 | invoice 2 order_release=2; A 8",
			"1 quantity-exceeds-order"},
		{"sent releases do not replace each other", "order PO sent order_release=1; A 2 | order PO sent order_release=2; A 8 | " +
			"invoice 1 order_release=1; A 3", "1/1 quantity-exceeds-order 3>2"},

		{"manufacturer's number", "order PO; - 10 MF=x; - 1 MF=y | invoice 1; - 11 MF=X", "1/1 quantity-exceeds-order 11>10"},
		{"number of another type", "order PO; - 10 MF=12345 | invoice 1; - 11 supplier_item=12345", "1/1 quantity-exceeds-order 11>10"},
		{"second number of a type", "order PO; - 10 supplier_item=Q SK=7 | invoice 1; - 10 supplier_item=7", ""},
		{"tariff code identifies no item", "order PO; A 10 HS=090121 | invoice 1; B 1 HS=090121", "1/1 item-not-ordered"},
		{"order number in other spellings", po + "| invoice 1 order=po; A 10 | invoice 2 order=; A 1 order=P-O", "2/1 quantity-exceeds-order 11>10"},
		{"pack size from the despatch advice", "order PO; A 2 unit=CT price=30 | despatch D; A 2 unit=CT per_package=3 | invoice 1; A 7 unit=PCE",
			"1/1 quantity-exceeds-order 2.333333>2, 1/1 quantity-exceeds-despatch 2.333333>2"},

		{"delivery is billed twice", deliveries + "| invoice 1 despatch_advice=D; A 4 | invoice 2; A 4 despatch_advice=d", "2/1 quantity-exceeds-despatch 8>4"},
		{"delivery is cited by its delivery note", po + "| despatch D delivery_note=L; A 4 | despatch E; A 6 | invoice 1 delivery_note=L; A 5",
			"1/1 quantity-exceeds-despatch 5>4"},
		{"deliveries are cited together and apart", deliveries + "| invoice 1 despatch_advice=D despatch_advice=E; A 6 | invoice 2 despatch_advice=D; A 4", ""},
		{"delivery is billed after a collective invoice", "order PO; A 20 | despatch D; A 4 | despatch E; A 6 | despatch F; A 10 | " +
			"invoice 1 despatch_advice=D despatch_advice=E; A 10 | invoice 2 despatch_advice=D; A 4", "2/1 quantity-exceeds-despatch 14>10"},
		{"delivery is billed again after a credit", deliveries + "| invoice 1 despatch_advice=D; A 4 | credit C; A 4 | invoice 2 despatch_advice=D; A 4", ""},
		{"delivery is billed twice by value", deliveries + "| invoice 1 despatch_advice=D; A 4 | invoice 2 despatch_advice=D total=40",
			"2 value-exceeds-despatch 80.00>40.00, 2 line-not-compared"},

		{"unknown line after the goods", po + "| invoice 1; A 10 | invoice 2; - 10", "2 value-exceeds-order 200.00>100.00, 2/1 line-not-compared"},
		{"goods after an unknown line", po + "| invoice 1; - 10 | invoice 2; A 10", "1/1 line-not-compared, 2 value-exceeds-order 200.00>100.00"},
		{"ordered freight", "order PO charges=15; A 10 | invoice 1; A 10; - 1 price=15", "1/2 line-not-compared"},
		{"item is billed twice in a unit that does not convert", "order PO; A 1 unit=CT price=40; B 100 | invoice 1; A 4 unit=PCE | invoice 2; A 1 unit=CT price=40",
			"1/1 quantity-not-compared, 1/1 price-not-compared, 2/1 value-exceeds-order 80.00>40.00"},
		{"lump sum", "order PO; A - price= amount=500 | invoice 1; A 60",
			"1 value-exceeds-order 600.00>500.00, 1/1 quantity-not-compared, 1/1 price-not-compared"},
		{"order with only a total", "order PO total=100; A 10 price= | invoice 1; A 10 price=11",
			"1 value-exceeds-order 110.00>100.00, 1/1 price-not-compared"},
		{"financial debit", po + "| invoice 1; A 10 | invoice 2 type=84 total=50", "2 value-exceeds-order 150.00>100.00, 2 not-counted"},
		{"prepayment is not deducted", po + "| invoice 1 type=386 total=30 | invoice 2 total=100; A 10", "1 not-counted, 2 value-exceeds-order 130.00>100.00"},
		{"debit note without an invoice", po + "| invoice 1 type=383; A 5 price=1", "1/1 price-differs 1.00>10.00"},
		{"debit note for more than the invoice", po + "| invoice 1; A 10 price=9.9 | invoice 2 type=383; A 50 price=0.1",
			"2/1 quantity-exceeds-order 60>10, 2/1 price-differs 0.10>10.00"},
		{"new price and date for the same goods", po + "| response R; A 20 ordered=10 IP=10 DR=10 | invoice 1; A 11", "1/1 quantity-exceeds-order 11>10"},
		{"new quantity and date for the same goods", po + "| response R; A 16 ordered=10 IQ=8 DR=8 | invoice 1; A 9", "1/1 quantity-exceeds-order 9>8"},

		{"full credit with a text line", billed + "| credit C invoice=1 total=100; - 1 price=100 | invoice 2; A 10", ""},
		{"full credit in two parts", billed + "| credit C invoice=1 total=60 | credit D order= invoice=1 total=40 | invoice 2; A 10", ""},
		{"partial credit without items", billed + "| credit C invoice=1 total=50 | invoice 2; A 5", "2/1 quantity-exceeds-order 15>10, C line-not-compared"},
		{"credit for an invoice that is not on record", billed + "| credit C invoice=0; A 10 | invoice 2; A 10", "2/1 quantity-exceeds-order 20>10, C/1 not-counted"},
		{"cumulative invoices", partial + "| invoice 2 type=875 invoice=1 total=70 prepaid=40; A 7 | invoice 3 type=877 invoice=2 total=100 prepaid=70; A 10",
			"2 not-counted, 3 not-counted"},
		{"final invoice deducts in a line", partial + "| invoice 2 type=877 total=60; A 10; - -1 price=40", "2/2 line-not-compared, 2 not-counted"},
		{"final invoice after one without lines", po + "| invoice 1 type=875 total=40 | invoice 2 type=877 invoice=1 total=100 prepaid=40; A 10",
			"1 line-not-compared, 2 not-counted"},
		{"final invoice deducts nothing", partial + "| invoice 2 type=877 invoice=1 total=100; A 10", "2/1 quantity-exceeds-order 14>10"},
		{"final invoice is issued twice", partial + "| invoice 2 type=877 invoice=1 total=100 prepaid=40; A 10 | invoice 3 type=877 invoice=1 total=100 prepaid=40; A 10",
			"2 not-counted, 3/1 quantity-exceeds-order 16>10, 3 not-counted"},

		{"sent invoice counts once", po + "| invoice 1 sent; A 10 | invoice 1 sent; A 10", ""},
		{"sent invoice is cancelled", po + "| invoice 1 sent; A 10 | invoice 1 sent function=1 order= | invoice 2 sent; A 10", ""},
		{"sent invoice is corrected", po + "| invoice 1 sent; A 10 | invoice 2 sent type=384 invoice=1; A 9", ""},
		{"sent order is replaced", "order PO sent; A 10 | order PO sent function=5; A 4 | invoice 1; A 5", "1/1 quantity-exceeds-order 5>4"},
		{"both parties use the number", "order PO sent; A 10 | order PO; B 1 | invoice 1; A 10 | invoice 2 sent; B 2", "2/1 quantity-exceeds-order 2>1"},
		{"invoice of the opposite trade", "order PO buyer=them supplier=us; A 1 | invoice 1 buyer=us supplier=them; B 1", ""},
		{"number is used again", "order PO date=2025-01-01; A 10 | invoice 1 date=2025-02-01; A 10 | order PO; A 5 | invoice 2; A 6",
			"2/1 quantity-exceeds-order 6>5"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var docs []*chain.Document
			for i, text := range strings.Split(c.docs, "|") {
				docs = append(docs, parse(t, i, text))
			}
			first := chain.Compare("PO", docs, twoPercent)
			if got := strings.Join(findings(first), ", "); got != c.want {
				t.Fatalf("got  %s\nwant %s", got, c.want)
			}
			random := rand.New(rand.NewPCG(41, 0))
			for range 20 {
				random.Shuffle(len(docs), func(i, j int) { docs[i], docs[j] = docs[j], docs[i] })
				if diff := cmp.Diff(fmt.Sprint(first), fmt.Sprint(chain.Compare("PO", docs, twoPercent))); diff != "" {
					t.Fatal(diff)
				}
			}
		})
	}
}

func TestTotalsAreInTheUnitOfTheOrder(t *testing.T) {
	var docs []*chain.Document
	for i, text := range []string{"order PO; A 2 unit=TNE", "response R; A 1500 unit=KGM status=changed", "despatch D; A 1200 unit=KGM",
		"invoice 1; A 1 unit=TNE", "credit C; A 0.25 unit=TNE"} {
		docs = append(docs, parse(t, i, text))
	}
	total := chain.Compare("PO", docs, twoPercent)[0].Totals[0]
	if got := fmt.Sprint(total.Ordered, total.Confirmed, total.Despatched, total.Invoiced); got != "2 1.5 1.2 0.75" {
		t.Errorf("ordered, confirmed, despatched and invoiced: %s", got)
	}
}

func TestIncompleteComparisonsAreNoted(t *testing.T) {
	docs := []*chain.Document{parse(t, 0, "order PO; A 10"), parse(t, 1, "invoice 1; A 11 price=20")}
	for _, c := range []struct {
		options chain.Options
		want    []string
	}{
		{chain.Options{}, []string{chain.ExceedsOrder, chain.PriceDiffers, chain.DespatchNotCompared}},
		{chain.Options{Purged: true}, []string{chain.PriceDiffers, chain.ChainIncomplete}},
		{chain.Options{TooLarge: true}, []string{chain.ChainIncomplete}},
	} {
		var got []string
		for _, f := range chain.Compare("PO", docs, c.options)[1].Findings {
			got = append(got, f.Code)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%+v: got %v, want %v", c.options, got, c.want)
		}
	}
}

func TestResultOfTheLastInvoice(t *testing.T) {
	const po = "order PO; A 100"
	overDelivery := chain.Options{QuantityTolerance: decimal.NewFromInt(5)}
	for _, c := range []struct {
		name, docs string
		options    chain.Options
		want       chain.Result
	}{
		{"compared by lines", po + "| invoice 1; A 100", twoPercent, chain.Matched},
		{"compared by value", po + "| invoice 1; - 102", twoPercent, chain.Matched},
		{"value beyond the tolerance", po + "| invoice 1; - 103", twoPercent, chain.Mismatch},
		{"quantity at the tolerance", po + "| despatch D; A 100 | invoice 1 despatch_advice=D; A 105", overDelivery, chain.Matched},
		{"quantity beyond the tolerance", po + "| invoice 1; A 106", overDelivery, chain.Mismatch},
		{"quantity that only the supplier raised", po + "| response R; A 200 | invoice 1; A 200", twoPercent, chain.Mismatch},
		{"order without prices", "order PO; A 10 price= | invoice 1; A 10", twoPercent, chain.Matched},
		{"order without quantities", "order PO; A - | invoice 1; A 10", twoPercent, chain.Matched},
		{"order with neither", "order PO; A - price= | invoice 1; A 10", twoPercent, chain.NotCompared},
		{"unknown line and no order value", "order PO; A 10 price= | invoice 1; - 10", twoPercent, chain.NotCompared},
		{"unit that does not convert and no order value", "order PO; A 10 unit=CT price= | invoice 1; A 10 unit=PCE", twoPercent, chain.NotCompared},
		{"other currency", po + "| invoice 1 currency=USD; A 10", twoPercent, chain.NotCompared},
		{"no price", po + "| invoice 1; A 10 price=", twoPercent, chain.NotCompared},
		{"price in another unit, with a fitting amount", po + "| invoice 1; A 10 per=1:KGM amount=100", twoPercent, chain.Matched},
		{"price in another unit, with a higher amount", po + "| invoice 1; A 10 per=1:KGM amount=200", twoPercent, chain.Mismatch},
		{"neither lines nor a total", po + "| invoice 1", twoPercent, chain.NotCompared},
		{"unknown effect", po + "| invoice 1 type=999; A 1", twoPercent, chain.NotCompared},
		{"line for one of several orders", po + "| invoice 1 order=Q,PO; A 1", twoPercent, chain.NotCompared},
		{"spelling that fits two orders", po + "| invoice 1 order=po; A 1", chain.Options{Others: []string{"P-O"}}, chain.NotCompared},
		{"purged documents", po + "| invoice 1; A 1", chain.Options{Purged: true}, chain.NotCompared},
		{"credit that cannot be compared", po + "| credit C currency=USD; - 1", twoPercent, chain.Matched},
	} {
		var docs []*chain.Document
		for i, text := range strings.Split(c.docs, "|") {
			docs = append(docs, parse(t, i, text))
		}
		links := chain.Compare("PO", docs, c.options)
		if l := links[len(links)-1]; l.Result != c.want || (l.Reason == "") != (c.want == chain.Matched) {
			t.Errorf("%s: %s (%s), want %s", c.name, l.Result, l.Reason, c.want)
		}
	}
}
