package chain

import (
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
)

// maxTaxRate is the percentage that is allowed if the order states no tax. It is the highest VAT rate in the EU.
var maxTaxRate = decimal.NewFromInt(27)

func (d *Document) noteTaxRate(rate model.Number) {
	if rate.Sign() > 0 {
		d.TaxRate = decimal.Max(d.TaxRate, rate.Decimal())
	}
}

// excessTax returns the tax that an invoice charges beyond what the order allows. An order without tax, or with a rate of
// zero, often only leaves it to the supplier.
func (o *order) excessTax(m *member) decimal.Decimal {
	if !m.NetTotal.Valid() || !m.Bills() {
		return decimal.Zero
	}
	net := decimal.Max(m.NetTotal.Decimal(), m.Balance.Add(m.Adjustment)) // the taxable amount can omit untaxed lines
	allowed := net.Mul(maxTaxRate).Shift(-2)
	if head := o.head; len(m.lines) == len(m.Lines) { // otherwise its other orders may have higher rates
		if head.TaxRate.IsPositive() {
			allowed = net.Mul(head.TaxRate).Shift(-2)
		}
		if factor := head.taxFactor(); factor.GreaterThan(one) {
			// A part of the order can have more than its share of the tax, but not more than all of it.
			ordered := head.GrossTotal.Decimal().Sub(head.NetTotal.Decimal())
			allowed = decimal.Max(decimal.Min(allowed, ordered), net.Mul(factor.Sub(one)))
		}
	}
	return decimal.Max(decimal.Zero, m.GrossTotal.Decimal().Sub(net).Sub(allowed).Truncate(2))
}
