package docwrite_test

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
)

// generator makes random documents that a format can carry.
type generator struct {
	*rand.Rand
	x12, ubl bool
	alphabet []rune
}

func newGenerator(format string, seed uint64) *generator {
	return &generator{rand.New(rand.NewPCG(seed, 41)), strings.HasPrefix(format, "x12"), format == "peppol-ubl", []rune(latin1 + "Łж茶𠮷")}
}

// classesOf returns the document classes that can be written in a format.
func classesOf(format string) []string {
	if format == "peppol-ubl" {
		return []string{model.ClassInvoice}
	}
	return []string{model.ClassOrder, model.ClassInvoice, model.ClassDespatch}
}

// latin1 has letters and the usual delimiters of EDIFACT, X12 and XML.
const latin1 = `abcdefXYZ0189+:'?*~^>|\<&".,-äßÉø`

// text returns between 4 and most characters, with single spaces inside.
func (g *generator) text(most int) string {
	runes := make([]rune, 4+g.IntN(most-3))
	for i := range runes {
		if runes[i] = g.alphabet[g.IntN(len(g.alphabet))]; i > 0 && i < len(runes)-1 && runes[i-1] != ' ' && g.IntN(7) == 0 {
			runes[i] = ' '
		}
	}
	return string(runes)
}

func (g *generator) chance() bool { return g.IntN(2) == 0 }

func (g *generator) maybe(s string) string { return g.oneOf(s, "") }

func (g *generator) oneOf(values ...string) string { return values[g.IntN(len(values))] }

func (g *generator) day(year int) string {
	return fmt.Sprintf("%d-%02d-%02d", year, 1+g.IntN(12), 1+g.IntN(28))
}

// number returns a positive number below limit with the given decimal places.
func (g *generator) number(limit int, places int32) model.Number {
	units := decimal.NewFromInt(int64(limit)).Shift(places).IntPart()
	return model.NumberOf(decimal.New(1+g.Int64N(units-1), -places))
}

// gs1 returns a GS1 key of n digits, including its check digit.
func (g *generator) gs1(n int) string {
	digits, sum := []byte("952"), 0
	for len(digits) < n-1 {
		digits = append(digits, byte('0'+g.IntN(10)))
	}
	for i, d := range digits {
		sum += int(d-'0') * (1 + 2*((len(digits)-i)%2))
	}
	return string(digits) + strconv.Itoa((10-sum%10)%10)
}

func (g *generator) party(role string) model.Party {
	p := model.Party{
		Role: role, ID: model.Identifier{Value: g.gs1(13), Scheme: "0088"}, Name: g.text(35),
		Street: []string{g.text(35), g.text(35)}[:1+g.IntN(2)], City: g.text(30), Postcode: strconv.Itoa(1000 + g.IntN(9000)),
		Country: g.oneOf("AT", "FR", "PL"),
	}
	if role == "supplier" || role == "buyer" {
		p.TaxID = p.Country + strconv.Itoa(10_000_000+g.IntN(80_000_000))
		p.Contacts = []model.Contact{{Name: g.text(35), Phone: "+43 1 555", Email: g.maybe("edi@example.com")}}[:g.IntN(2)]
	}
	return p
}

func (g *generator) document(class string) *model.Document {
	d := &model.Document{Class: class, Number: g.text(22), IssueDate: g.day(2025)}
	delivery := "delivery"
	if g.x12 {
		delivery = "ship_to"
	}
	d.Detail.Parties = []model.Party{g.party("supplier"), g.party("buyer"), g.party(delivery)}[:2+g.IntN(2)]
	d.Detail.References = []model.Reference{{Role: "contract", Number: g.text(30)}}[:g.IntN(2)]
	if class != model.ClassDespatch {
		d.Currency = g.oneOf("EUR", "USD")
		longest := 350
		if g.x12 {
			longest = 80
		}
		d.Detail.Texts = []model.Text{{Role: "note", Text: g.text(longest)}}[:g.IntN(2)]
	}
	for i := range 1 + g.IntN(6) {
		d.Lines = append(d.Lines, model.Line{
			No: strconv.Itoa(10 * (i + 1)), GTIN: g.gs1(12 + g.IntN(3)), SupplierItem: g.maybe(g.text(35)), BuyerItem: g.maybe(g.text(35)),
			Description: g.text(70), Quantity: g.number(500, g.Int32N(4)), Unit: g.oneOf("EA", "KGM", "LTR", "MTR"),
			Detail: &model.LineDetail{},
		})
	}
	switch class {
	case model.ClassOrder:
		g.order(d)
	case model.ClassInvoice:
		g.invoice(d)
	default:
		g.despatch(d)
	}
	return d
}

func (g *generator) order(d *model.Document) {
	d.TypeCode, d.OrderReference = g.oneOf("220", "224"), d.Number
	d.Detail.Order = &model.Order{RequestedDelivery: g.maybe(g.day(2026)), AllowanceCharges: g.adjustments()}
	for i := range d.Lines {
		l := &d.Lines[i]
		if g.chance() {
			l.Price = g.number(100, 2+g.Int32N(3))
		}
		located := g.chance()
		for range g.IntN(3) {
			s := model.Schedule{Quantity: g.number(100, 0), Unit: l.Unit}
			if located {
				s.Location = model.Identifier{Value: g.gs1(13), Scheme: "0088"}
			} else {
				s.Dates = []model.Date{{Role: "requested_delivery", Value: g.day(2026)}}
			}
			l.Quantity, l.Detail.Schedules = withPart(l, len(l.Detail.Schedules), s.Quantity), append(l.Detail.Schedules, s)
		}
	}
}

func (g *generator) adjustments() (list []model.AllowanceCharge) {
	if g.chance() {
		list = append(list, model.AllowanceCharge{Code: "95", Reason: g.text(70), Amount: g.number(1, 2)})
	}
	if g.chance() {
		list = append(list, model.AllowanceCharge{Charge: true, Code: "FC", Reason: g.maybe(g.text(70)), Amount: g.number(50, 2)})
	}
	return list
}

func signed(a model.AllowanceCharge) decimal.Decimal {
	if a.Charge {
		return a.Amount.Decimal()
	}
	return a.Amount.Decimal().Neg()
}

func (g *generator) invoice(d *model.Document) {
	number := model.NumberOf
	d.TypeCode, d.DueDate, d.OrderReference = g.oneOf("380", "381"), g.day(2026), g.text(22)
	v := &model.Invoice{AllowanceCharges: g.adjustments()}
	d.Detail.Invoice = v
	rates := []decimal.Decimal{decimal.New(20, 0), decimal.New(55, -1)}
	var bases [2]decimal.Decimal
	var lines, allowances, charges, tax decimal.Decimal
	for i := range d.Lines {
		l, rate := &d.Lines[i], g.IntN(2)*min(i, 1)
		l.Quantity = number(l.Quantity.Decimal().Add(decimal.New(100, 0))) // keeps the amount above the allowances
		l.Price, l.OrderLine = number(g.number(100, 2+g.Int32N(3)).Decimal().Add(decimal.New(5, 0))), g.maybe(strconv.Itoa(i+1))
		l.TaxCategory, l.TaxRate, l.Detail.AllowanceCharges = "S", number(rates[rate]), g.adjustments()
		net := l.Quantity.Decimal().Mul(l.Price.Decimal())
		if g.IntN(4) == 0 {
			l.PriceBasis, net = number(decimal.New(100, 0)), net.Shift(-2)
		}
		for _, a := range l.Detail.AllowanceCharges {
			net = net.Add(signed(a))
		}
		if !g.ubl {
			l.Batch = g.maybe(g.text(20))
		}
		l.NetAmount, lines, bases[rate] = number(net.Round(2)), lines.Add(net.Round(2)), bases[rate].Add(net.Round(2))
	}
	for i := range v.AllowanceCharges {
		a := &v.AllowanceCharges[i]
		a.TaxCategory, a.TaxRate, bases[0] = "S", number(rates[0]), bases[0].Add(signed(*a))
		if a.Charge {
			charges, d.Totals.Charges = a.Amount.Decimal(), a.Amount
		} else {
			allowances, d.Totals.Allowances = a.Amount.Decimal(), a.Amount
		}
	}
	for i, basis := range bases {
		if amount := basis.Mul(rates[i]).Shift(-2).Round(2); !basis.IsZero() {
			v.Taxes = append(v.Taxes, model.Tax{Type: "VAT", Category: "S", Rate: number(rates[i]), Basis: number(basis), Amount: number(amount)})
			tax = tax.Add(amount)
		}
	}
	t, net := &d.Totals, lines.Sub(allowances).Add(charges)
	t.Lines, t.TaxExclusive, t.Tax = number(lines), number(net), number(tax)
	t.TaxInclusive, t.Payable = number(net.Add(tax)), number(net.Add(tax))
}

func (g *generator) despatch(d *model.Document) {
	d.TypeCode, d.OrderReference = "351", g.text(22)
	d.Detail.Despatch = &model.Despatch{DespatchDate: d.IssueDate, EstimatedDelivery: g.maybe(g.day(2026))}
	for i := range g.IntN(6) {
		p := model.Package{Parent: g.IntN(i + 1), Type: g.oneOf("PX", "CT"), SSCC: g.gs1(18), Quantity: model.NumberOf(decimal.New(1, 0))}
		if g.chance() {
			p.GrossWeight, p.WeightUnit = g.number(900, 1), "KGM"
		}
		d.Packages = append(d.Packages, p)
	}
	otherOrder := g.text(22)
	for i := range d.Lines {
		l := &d.Lines[i]
		l.Package, l.OrderReference, l.OrderLine = g.IntN(len(d.Packages)+1), g.oneOf("", d.OrderReference, otherOrder), g.maybe(strconv.Itoa(i+1))
		if g.chance() {
			l.Batch, l.Detail.Expiry = g.maybe(g.text(20)), g.maybe(g.day(2028))
			l.Detail.Serials = []string{g.text(20), g.text(20)}[:g.IntN(3)]
			continue
		}
		for range g.IntN(4) {
			b := model.Batch{Number: g.text(20), Quantity: g.number(100, 0), Unit: l.Unit, Expiry: g.maybe(g.day(2028))}
			if !g.x12 {
				b.BestBefore = g.maybe(g.day(2027))
			}
			l.Quantity, l.Detail.Batches = withPart(l, len(l.Detail.Batches), b.Quantity), append(l.Detail.Batches, b)
		}
	}
}

// withPart returns the quantity of a line that has n lots or schedules and gets another.
func withPart(l *model.Line, n int, part model.Number) model.Number {
	if n == 0 {
		return part
	}
	return model.NumberOf(l.Quantity.Decimal().Add(part.Decimal()))
}
