package complete

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/doc/amounts"
	"github.com/edigw/edigw/internal/doc/model"
)

// calculate returns a copy of the invoice with explicit amounts. If it has no lines or too many, or only its totals add
// up, the copy has one line for each VAT rate. The result is nil if too many lines cannot be summarised.
func (c *completion) calculate() *model.Document {
	c.calc = amounts.Calculate(c.in.Document, amounts.Book)
	merge := len(c.in.Document.Lines) > MaxLines
	usable := c.calc.Balanced
	if usable && len(c.calc.Differences) > 0 {
		_, usable = c.calc.VAT()
	}
	if c.fromTotal && !c.calc.MixedCurrencies {
		c.calc = c.calculateFromTotal()
		merge = false
	} else if !usable {
		if summary, verified := amounts.Summary(c.in.Document, amounts.Book); verified {
			c.calc = summary
			merge = false
		}
	}
	c.calc.Explain(func(term string, _ int, text string) { c.derive(term, FromInvoice, "%s", text) })
	if merge {
		return c.mergeLines()
	}
	d := c.calc.Resolved()
	if len(d.Lines) == 0 && c.in.Document.Totals.Due().Valid() {
		d.Lines = c.divideTotal(d)
	}
	return d
}

// lineRates returns the categories and rates as the lines state them, up to one more than amounts.MaxRates.
func (c *completion) lineRates() (list []vat) {
	for i := range c.in.Document.Lines {
		if l := &c.in.Document.Lines[i]; len(list) <= amounts.MaxRates && indexOfRate(list, l) < 0 {
			list = append(list, vat{l.TaxCategory, l.TaxRate})
		}
	}
	return list
}

func indexOfRate(list []vat, l *model.Line) int {
	return slices.IndexFunc(list, func(v vat) bool {
		return v.category == l.TaxCategory && v.rate.Valid() == l.TaxRate.Valid() && model.Sub(v.rate, l.TaxRate).Sign() == 0
	})
}

// mergeLines returns the calculated invoice with the lines of each VAT rate added up, or nil if that is impossible.
func (c *completion) mergeLines() *model.Document {
	rates := c.lineRates()
	if c.calc.MixedCurrencies || len(rates) > amounts.MaxRates {
		return nil
	}
	sums := make([]model.Number, len(rates))
	for i := range c.in.Document.Lines {
		if !c.calc.Tree.Detail(i) {
			at := indexOfRate(rates, &c.in.Document.Lines[i])
			sums[at] = model.Add(sums[at], c.calc.Net(i))
		}
	}
	d := c.calc.Header()
	for i, sum := range sums {
		if sum.Valid() {
			d.Lines = append(d.Lines, c.summaryLine(len(d.Lines)+1, rates[i], sum))
		}
	}
	d.LineCount = len(d.Lines)
	return d
}

// divideTotal returns lines for the line total of d. If only unpriced lines state rates, the net total and the tax
// determine the amounts of up to two rates, except for the rounding of the tax.
func (c *completion) divideTotal(d *model.Document) []model.Line {
	rates, net, v := c.lineRates(), d.Totals.Lines, d.Detail.Invoice
	rated := func(t model.Tax) bool { return t.Rate.Valid() || t.Type != "" && !amounts.IsVAT(t.Type) }
	unclear := func(of vat) bool { return !of.rate.Valid() || amounts.Untaxed(of.category) && of.rate.Sign() != 0 }
	switch {
	case slices.ContainsFunc(rates, unclear), slices.ContainsFunc(slices.Concat(v.Taxes, v.DefaultTaxes), rated):
	case len(rates) == 1:
		return []model.Line{c.summaryLine(1, rates[0], net)}
	case len(rates) == 2 && len(v.AllowanceCharges) == 0:
		if first, second, ok := amounts.Divide(net, d.Totals.Tax, rates[0].rate, rates[1].rate); ok {
			c.derive("BT-116", FromInvoice, "the taxable amounts of the two VAT rates, calculated from the net total and the tax")
			return []model.Line{c.summaryLine(1, rates[0], first), c.summaryLine(2, rates[1], second)}
		}
	}
	return []model.Line{c.summaryLine(1, vat{}, net)}
}

// summaryLine returns a line that stands for all items with one VAT rate.
func (c *completion) summaryLine(number int, of vat, amount model.Number) model.Line {
	l := model.Line{No: strconv.Itoa(number), Description: "Invoice " + c.in.Document.Number, Quantity: model.PerOne,
		Unit: unitOne, Price: amount, NetAmount: amount, TaxCategory: of.category, TaxRate: of.rate}
	if amount.Sign() < 0 {
		l.Quantity, l.Price = model.Neg(l.Quantity), model.Neg(amount)
	}
	sent := c.in.Document.Lines
	if len(sent) == 0 {
		c.derive("BG-25", FromInvoice, "one line for each VAT rate, because the invoice has no lines")
		return l
	}
	if len(sent) > MaxLines {
		c.derive("BG-25", FromInvoice, "one line for each VAT rate, because the invoice has more than %d lines", MaxLines)
	} else {
		c.derive("BG-25", FromInvoice, "one line for each VAT rate, because the invoice's lines do not give its taxable amounts")
	}
	if number == 1 {
		var names []string
		for _, item := range sent[:min(len(sent), maxNoted)] {
			names = append(names, cmp.Or(item.Description, item.SupplierItem, item.GTIN, item.BuyerItem, "line "+item.No))
		}
		addLineNote(&l, "The items of the invoice include: "+strings.Join(names, "; "))
	}
	return l
}

// summarise replaces the lines, allowances and charges by one line for each entry of the VAT breakdown, and returns the
// tax problem for them. It returns nil if the invoice does not determine the breakdown.
func (c *completion) summarise(stated []model.Tax) *taxProblem {
	taxable, consistent := c.calc.VAT()
	if !c.calc.Balanced || !consistent {
		return nil
	}
	d, v := c.d, c.d.Detail.Invoice
	var breakdown []model.Tax
	for _, t := range taxable {
		if c.reversed {
			t.Basis, t.Tax = model.Neg(t.Basis), model.Neg(t.Tax)
		}
		breakdown = append(breakdown, model.Tax{Category: t.Category, Rate: t.Rate, Basis: t.Basis, Amount: t.Tax})
	}
	for _, t := range stated {
		if t.Rate.Sign() == 0 && t.Amount.Sign() == 0 {
			breakdown = append(breakdown, t)
		}
	}
	d.Lines = nil
	rest := d.Totals.TaxExclusive
	for _, t := range breakdown {
		rest = model.Sub(rest, amounts.Cents(t.Basis))
	}
	for _, t := range breakdown {
		if amount := amounts.Cents(t.Basis); amount.Sign() != 0 {
			if model.Near(rest, model.Number{}, amounts.Tolerance(false, 0)) {
				amount = model.Add(amount, rest)
				rest = model.Number{}
			}
			d.Lines = append(d.Lines, c.summaryLine(len(d.Lines)+1, vat{t.Category, t.Rate}, amount))
		}
	}
	if rest.Sign() != 0 || len(d.Lines) == 0 {
		d.Lines = append(d.Lines, c.summaryLine(len(d.Lines)+1, vat{}, rest))
	}
	d.LineCount = len(d.Lines)
	d.Totals.Lines = d.Totals.TaxExclusive
	d.Totals.Allowances, d.Totals.Charges = model.Number{}, model.Number{}
	v.AllowanceCharges = nil
	v.DefaultTaxes = nil
	return c.newTaxProblem(breakdown)
}
