package complete

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/amounts"
	"github.com/edigw/edigw/internal/doc/codelist"
	"github.com/edigw/edigw/internal/doc/model"
)

var hundred = decimal.NewFromInt(100)

// vat is a VAT category of EN 16931 with its rate. Either may be unknown.
type vat struct {
	category string
	rate     model.Number
}

func (v vat) known() bool { return v.category != "" && v.rate.Valid() }

func (v vat) String() string {
	if !v.rate.Valid() {
		return v.category
	}
	return strings.TrimSpace(v.category + " " + v.rate.Decimal().String())
}

// zeroCategories have no tax. The value is the exemption reason for an invoice that gives none.
var zeroCategories = map[string]string{
	"Z": "", "E": "Exempt from VAT", "AE": "Reverse charge", "K": "Intra-community supply", "G": "Export outside the EU",
	outOfScope: "Not subject to VAT",
}

const outOfScope = "O"

// costTypes are the taxes and duties of UNTDID 5153 that are a cost to the buyer.
var costTypes = codelist.Of("AAA AAB AAC AAD AAE AAF AAG AAH AAI AAJ AAK AAL AAM ACT ADD BOL CAP CAR COC CST CUD CVD ENV EXC EXP FET " +
	"GCN ILL IMP IND LAC LCN LDP LOC LST MCA MCD PDB PDC PRF SCN SSS STT SUP SUR SWT TAC TOX TTA")

// gstTypes are the codes for goods and services tax, including the Canadian ones of X12 element 963.
var gstTypes = codelist.Of("GST HST CG CV")

// completeTaxes gives every line, allowance and charge a VAT category, and rebuilds the breakdown. Other taxes become
// charges. No tax amount is changed, and neither is the total.
func (c *completion) completeTaxes() {
	c.r.TaxScheme = "VAT"
	if amounts.Mentions(c.in.Document, func(kind string) bool { return gstTypes.Has(strings.ToUpper(kind)) }) {
		c.r.TaxScheme = "GST"
	}
	missing := len(c.r.Missing)
	stated := c.separateCosts()
	p := c.newTaxProblem(stated)
	if len(c.r.Missing) > missing {
		return
	}
	groups := p.solve()
	if groups == nil && c.calc.ShareBase(stated) {
		c.miss(Gap{Code: GapTax, Term: "BG-23", Text: "the invoice levies two taxes on the same goods, but EN 16931 allows one VAT rate for each line",
			Remedy: `if one of them is not deducted like VAT and has a type of its own, map that type to "charge"; otherwise ` + enterByHand})
		return
	}
	if groups == nil {
		if summary := c.summarise(stated); summary != nil {
			p = summary
			groups = p.solve()
		}
	}
	if groups == nil {
		c.missTax(p)
		return
	}
	if p.assigned {
		c.derive("BT-151", FromInvoice, "the VAT category of lines, allowances or charges that state none, confirmed by the tax amount")
	}
	c.applyTaxes(p, groups, stated)
}

// separateCosts turns the taxes that are not VAT into charges, and returns the others.
func (c *completion) separateCosts() (stated []model.Tax) {
	v, salesTax := c.d.Detail.Invoice, amounts.HasSalesTax(c.in.Document)
	list := v.Taxes
	if !slices.ContainsFunc(list, func(t model.Tax) bool { return t.Amount.Sign() != 0 }) && c.d.Totals.Tax.Sign() != 0 {
		list = append(slices.Clip(list), model.Tax{Amount: c.d.Totals.Tax})
	}
	costs := false
	for _, t := range list {
		code := cmp.Or(t.Type, UnspecifiedTax)
		target, mapped := c.mapped(Tax, code)
		switch {
		case mapped && target != AsCharge && t.Type != "" && t.Type != "VAT":
			to := parseVAT(target)
			t.Category, t.Rate, salesTax = to.category, cmp.Or(t.Rate, to.rate), false
			c.derive("BT-118", FromMapping, "VAT category %s for the tax %s", to.category, code)
			stated = append(stated, t)
		case mapped && target == AsCharge && (t.Type != "" || !t.Rate.Valid()):
			costs = c.addCost(t, FromMapping) || costs
		case !mapped && t.Type == "" && c.hasBareTaxInDollars():
			costs = c.addCost(t, FromInvoice) || costs
		case amounts.IsVAT(t.Type), !salesTax && (t.Type == "" || t.Type == model.AllTaxes && c.format == model.FormatX12):
			stated = append(stated, t)
		case c.hasUSTaxes() && t.Type != harmonizedSalesTax || costTypes.Has(t.Type):
			costs = c.addCost(t, FromInvoice) || costs
		case t.Amount.Sign() == 0:
		case t.Type == "" && mapped:
			stated = append(stated, t)
		case t.Type == "":
			c.miss(Gap{Code: GapTax, Term: "BG-23", Text: "it is unknown whether the tax total is VAT",
				Remedy:  `add a tax mapping from "` + UnspecifiedTax + `" to the rate, such as "S 13", if it is, and otherwise to "charge"`,
				Mapping: c.mappingFor(Tax, UnspecifiedTax)})
		default:
			c.miss(Gap{Code: GapTax, Term: "BG-23", Text: fmt.Sprintf("it is unknown whether the tax of type %.40q is VAT", t.Type),
				Remedy: remedyForType(c.calc.ShareBase(list)), Mapping: c.mappingFor(Tax, t.Type)})
		}
	}
	// Without VAT, the rates of the lines are those of the other taxes.
	if len(stated) == 0 && (salesTax || costs) {
		reset := func(category *string, rate *model.Number) {
			if salesTax || !amounts.Untaxed(*category) {
				*category, *rate = "", model.Number{}
			}
		}
		for i := range c.d.Lines {
			reset(&c.d.Lines[i].TaxCategory, &c.d.Lines[i].TaxRate)
		}
		for i := range v.AllowanceCharges {
			reset(&v.AllowanceCharges[i].TaxCategory, &v.AllowanceCharges[i].TaxRate)
		}
		v.DefaultTaxes = nil
	}
	return stated
}

// remedyForType says what to do about a tax of an unknown type, which may be levied on goods that also bear another.
func remedyForType(sharesBase bool) string {
	if sharesBase {
		return `the same goods bear another tax, so add a tax mapping from it to "charge" if it is not VAT; otherwise ` + enterByHand
	}
	return `add a tax mapping from it to "S" if it is, and otherwise to "charge"`
}

// harmonizedSalesTax is the code of Canada's HST in X12 element 963.
const harmonizedSalesTax = "BE"

// hasUSTaxes reports whether the invoice is in X12, and neither its currency nor an address points outside the United
// States. Only there is every tax a cost. Canadian senders state recoverable tax under codes such as BE, ZZ or TX.
func (c *completion) hasUSTaxes() bool {
	otherCurrency := c.d.Currency != "USD" && c.d.Currency != unknownCurrency
	registeredInCanada := c.in.Supplier != nil && codelist.Country(c.in.Supplier.Country) == "CA"
	abroad := registeredInCanada || slices.ContainsFunc(c.in.Document.Detail.Parties, isOutsideUS)
	return c.format == model.FormatX12 && !otherCurrency && !abroad
}

// hasBareTaxInDollars reports whether an invoice in US dollars has only a tax total, and no sign of VAT.
func (c *completion) hasBareTaxInDollars() bool {
	seller := c.party("supplier")
	return c.d.Currency == "USD" && seller.TaxID == "" && cmp.Or(seller.Country, "US") == "US" &&
		!amounts.Mentions(c.in.Document, func(string) bool { return true })
}

// addCost moves a tax from the tax total to the charges, and reports whether it has an amount.
func (c *completion) addCost(t model.Tax, from Source) bool {
	if t.Amount.Sign() == 0 {
		return false
	}
	name := "Tax"
	if c.format == model.FormatX12 && slices.Contains([]string{"", "TX", "ST", "LS", "SU", "SL", "LT", "CT", "CP", "CA", "CS"}, t.Type) {
		name = "Sales tax"
	}
	if name = strings.TrimSpace(name + " " + t.Type); t.Rate.Valid() {
		name += " " + t.Rate.Decimal().String() + "%"
	}
	v, totals := c.d.Detail.Invoice, &c.d.Totals
	v.AllowanceCharges = append(v.AllowanceCharges, model.AllowanceCharge{Charge: true, Reason: name, Amount: t.Amount})
	totals.Charges, totals.TaxExclusive = model.Add(totals.Charges, t.Amount), model.Add(totals.TaxExclusive, t.Amount)
	totals.Tax = model.Sub(totals.Tax, t.Amount)
	c.derive("BG-21", from, "the charge %q for a tax that is not VAT", name)
	return true
}

// vatOf returns the category and rate of EN 16931 for those that an invoice states.
func (c *completion) vatOf(category string, rate model.Number) vat {
	v := vat{category, rate}
	for _, code := range []string{v.String(), category} {
		if target, ok := c.mapped(Tax, code); ok && target != AsCharge {
			to := parseVAT(target)
			v = vat{to.category, cmp.Or(rate, to.rate)}
			c.derive("BT-151", FromMapping, "VAT category %s for %s", v, code)
			break
		}
	}
	switch {
	case amounts.Untaxed(v.category):
		v.rate = model.NewNumber(0, 0) // a nominal rate is dropped; the tax amount must confirm that
	case v.category == "S" && v.rate.Valid() && v.rate.Sign() == 0:
		v.category = "Z"
		c.derive("BT-151", FromInvoice, "VAT category Z for the rate 0")
	case codelist.VATCategories.Has(v.category):
	case v.rate.Sign() > 0:
		v.category = "S" // in EN 16931 this covers reduced rates too
		c.derive("BT-151", FromInvoice, "VAT category S for a rate above zero")
	case v.category != "":
		c.miss(Gap{Code: GapTax, Term: "BT-151", Text: fmt.Sprintf("the tax category %.40q is not one of EN 16931", category),
			Remedy: `add a tax mapping from it to a category such as "E" (exempt) or "S 19"`, Mapping: c.mappingFor(Tax, category)})
	}
	return v
}

// newTaxProblem collects what the invoice says about VAT.
func (c *completion) newTaxProblem(stated []model.Tax) *taxProblem {
	v := c.d.Detail.Invoice
	p := &taxProblem{fits: c.calc.TaxFits, total: c.d.Totals.Tax.Decimal(), untaxed: vat{outOfScope, model.NewNumber(0, 0)}}
	if target, ok := c.mapped(Tax, Untaxed); ok {
		p.untaxed.category = parseVAT(target).category
	}
	rated := slices.ContainsFunc(c.d.Lines, func(l model.Line) bool { return l.TaxRate.Sign() > 0 })
	for i := range stated {
		t := &stated[i]
		if !t.Rate.Valid() && !rated {
			if t.Rate = c.impliedRate(t, len(stated) == 1); t.Rate.Valid() {
				c.derive("BT-119", FromInvoice, "VAT rate %s, calculated from the tax and the taxable amount", t.Rate)
			}
		}
		of := c.vatOf(t.Category, t.Rate)
		if t.Category, t.Rate = of.category, of.rate; of.known() {
			p.addStated(of, t.Basis, t.Amount)
		}
	}
	var defaults []vat
	for _, t := range v.DefaultTaxes {
		if t.Type == "" || amounts.IsVAT(t.Type) {
			if of := c.vatOf(t.Category, t.Rate); of.known() && !slices.ContainsFunc(defaults, of.same) {
				defaults = append(defaults, of)
			}
		}
	}
	p.candidates = append(p.candidates, defaults...)
	if target, ok := c.mapped(Tax, UnspecifiedTax); ok && parseVAT(target).known() {
		p.mapped = parseVAT(target)
	}
	item := func(category string, rate model.Number, amount decimal.Decimal) taxedItem {
		of := c.vatOf(category, rate)
		if of.category == "" && of.rate.Valid() { // the rate is zero
			zero := slices.DeleteFunc(slices.Clone(p.candidates), func(v vat) bool { return v.rate.Sign() != 0 })
			if of.category = "Z"; len(zero) > 0 {
				of = vat{} // the breakdown has the category
			} else {
				c.derive("BT-151", FromInvoice, "VAT category Z for the rate 0")
			}
			if len(zero) == 1 {
				of = zero[0]
			}
		}
		return taxedItem{of, amount}
	}
	for _, l := range c.d.Lines {
		it := item(l.TaxCategory, l.TaxRate, l.NetAmount.Decimal())
		if len(defaults) == 1 && !l.TaxRate.Valid() && (it.category == "" || it.category == defaults[0].category) {
			it.vat = defaults[0]
		}
		p.lines = append(p.lines, it)
	}
	for i, a := range v.AllowanceCharges {
		p.adjustments = append(p.adjustments, []taxedItem{item(a.TaxCategory, a.TaxRate, effectOf(v.AllowanceCharges[i:i+1]))})
	}
	return p
}

// isStandardRate reports whether a rate is the seller's standard rate, and no line states another.
func (c *completion) isStandardRate(rate model.Number) bool {
	other := func(of vat) bool { return of.rate.Sign() > 0 && model.Sub(of.rate, rate).Sign() != 0 }
	return amounts.IsStandardRate(c.d, rate) && !slices.ContainsFunc(c.lineRates(), other)
}

// impliedRate returns the rate of a tax that states none. Without a taxable amount, the only tax of an invoice must be
// exactly the standard rate of the net total, because a mixture of rates can yield any other.
func (c *completion) impliedRate(t *model.Tax, only bool) model.Number {
	if _, mapped := c.mapped(Tax, UnspecifiedTax); t.Basis.Valid() || mapped || !only || len(c.d.Detail.Invoice.DefaultTaxes) > 0 {
		return exactRate(t)
	}
	rate := exactRate(&model.Tax{Basis: c.calc.Totals.TaxExclusive, Amount: t.Amount})
	if maybeSalesTax := t.Type == "" && c.d.Currency == "USD"; maybeSalesTax || !c.isStandardRate(rate) {
		return model.Number{}
	}
	return rate
}

// exactRate returns the rate with at most one decimal place that yields a tax exactly. Below a taxable amount of 20,
// several rates can.
func exactRate(t *model.Tax) model.Number {
	basis, amount := t.Basis.Decimal().Abs(), t.Amount.Decimal().Abs()
	if basis.LessThan(decimal.NewFromInt(20)) || amount.IsZero() {
		return model.Number{}
	}
	if rate := amount.Mul(hundred).DivRound(basis, 1); taxOn(basis, rate).Equal(amount) {
		return trimmed(rate, 0)
	}
	return model.Number{}
}

func (c *completion) missTax(p *taxProblem) {
	if !slices.ContainsFunc(p.candidates, func(v vat) bool { return v.rate.Sign() > 0 }) && !p.total.IsZero() {
		c.miss(Gap{Code: GapTax, Term: "BT-119", Text: "the invoice has a tax amount, but no rate that yields it",
			Remedy: `add a tax mapping from "` + UnspecifiedTax + `" to the rate, such as "S 19", or to "charge" if the tax is not VAT; ` +
				"if the invoice has several rates, " + enterByHand,
			Mapping: c.mappingFor(Tax, UnspecifiedTax)})
		return
	}
	text := "the VAT rates of the lines, allowances and charges do not yield the tax that the invoice states"
	if slices.ContainsFunc(p.lines, func(it taxedItem) bool { return !it.known() }) {
		text = "some lines have no VAT rate, and no single rate for them yields the tax that the invoice states"
	}
	c.miss(Gap{Code: GapTax, Term: termTaxAmount, Text: text, Remedy: askSupplier})
}

// applyTaxes writes a solution into the document.
func (c *completion) applyTaxes(p *taxProblem, groups []*taxGroup, stated []model.Tax) {
	v := c.d.Detail.Invoice
	rateOf := func(of vat) model.Number {
		if of.category == outOfScope { // BR-O-05
			return model.Number{}
		}
		return of.rate
	}
	for i, it := range p.lines {
		l := &c.d.Lines[i]
		if l.TaxCategory, l.TaxRate = it.category, rateOf(it.vat); l.Detail != nil {
			l.Detail.Taxes = nil
		}
	}
	var adjustments []model.AllowanceCharge
	for i, parts := range p.adjustments {
		for _, it := range parts {
			a := v.AllowanceCharges[i]
			if a.TaxCategory, a.TaxRate = it.category, rateOf(it.vat); len(parts) > 1 {
				if a.Amount, a.Basis, a.Percent = model.NumberOf(it.amount), (model.Number{}), (model.Number{}); !a.Charge {
					a.Amount = model.Neg(a.Amount)
				}
				c.derive("BG-20", FromInvoice, "the shares of an allowance or charge in the VAT rates")
			}
			adjustments = append(adjustments, a)
		}
	}
	v.AllowanceCharges, v.DefaultTaxes, v.Taxes = adjustments, nil, nil
	for _, g := range groups {
		t := model.Tax{Type: "VAT", Category: g.category, Rate: rateOf(g.vat), Basis: model.NumberOf(g.basis), Amount: model.NumberOf(g.tax)}
		c.addExemption(&t, stated, p)
		v.Taxes = append(v.Taxes, t)
	}
	if p.usedMapped {
		c.derive("BT-119", FromMapping, "VAT category %s for a tax without a rate", p.mapped)
	}
	if p.usedUntaxed {
		c.derive("BT-118", FromInvoice, "VAT category %s for amounts on which the invoice charges no VAT", p.untaxed.category)
	}
	if groups[0].category == outOfScope { // BR-O-02 allows no VAT identifiers
		for i := range c.d.Detail.Parties {
			keepAsRegistration(&c.d.Detail.Parties[i])
		}
		c.d.Detail.Parties = slices.DeleteFunc(c.d.Detail.Parties, func(p model.Party) bool { return p.Role == "tax_representative" })
		c.r.Derived = slices.DeleteFunc(c.r.Derived, func(v Value) bool { return v.Term == "BT-48" })
	}
}

// addExemption gives a category without tax the reasons that the invoice states for it, or else a general one.
func (c *completion) addExemption(t *model.Tax, stated []model.Tax, p *taxProblem) {
	general := zeroCategories[t.Category]
	if general == "" {
		return
	}
	var reasons []string
	for _, s := range stated {
		if s.Category != t.Category && (s.Category != outOfScope || t.Category != "E") {
			continue
		}
		if codelist.Exemptions.Has(strings.ToUpper(s.ExemptionCode)) && s.Category == t.Category {
			t.ExemptionCode = cmp.Or(t.ExemptionCode, s.ExemptionCode)
		} else {
			s.Exemption = cmp.Or(s.Exemption, s.ExemptionCode)
		}
		if s.Exemption = strings.TrimSpace(s.Exemption); s.Exemption != "" && !slices.Contains(reasons, s.Exemption) {
			reasons = append(reasons, s.Exemption)
		}
	}
	t.Exemption = strings.Join(reasons, "; ")
	if t.Exemption+t.ExemptionCode != "" || slices.ContainsFunc(c.d.Detail.Texts, func(t model.Text) bool {
		return t.Role == "exemption_reason" && strings.TrimSpace(t.Text+t.Code) != ""
	}) {
		return
	}
	if t.Exemption = general; p.usedUntaxed && t.Category == p.untaxed.category {
		t.Exemption = "The invoice charges no VAT"
	}
	c.derive("BT-120", FromInvoice, "exemption reason %q", t.Exemption)
}
