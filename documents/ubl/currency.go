package ubl

import (
	"cmp"

	"github.com/edigw/edigw/documents"
)

// mixedCurrencies reports whether a line or a total is not in the invoice currency.
func (o *out) mixedCurrencies() bool {
	for i := range o.d.Lines {
		if o.lineCurrency(i) != o.d.Currency {
			return true
		}
	}
	return len(o.invoice.ForeignTotals) > 0
}

// lineCurrency returns the currency of the net amount of line i. A derived amount has the currency of the price.
func (o *out) lineCurrency(i int) string {
	l := &o.d.Lines[i]
	net, price := l.Currencies()
	if !l.NetAmount.Valid() {
		net = price
	}
	return cmp.Or(net, o.d.Currency)
}

// foreignTotal returns the total with the given role if it was sent only in another currency, and otherwise nil.
func (o *out) foreignTotal(role string) *documents.Amount {
	for i := range o.invoice.ForeignTotals {
		if a := &o.invoice.ForeignTotals[i]; a.Role == role {
			return a
		}
	}
	return nil
}

// foreignPayable returns the amount due in another currency. The total with tax serves if nothing is deducted from it.
func (o *out) foreignPayable() *documents.Amount {
	t := &o.d.Totals
	if a := o.foreignTotal("payable"); a != nil || t.Prepaid.Sign() != 0 || t.Rounding.Sign() != 0 ||
		o.foreignTotal("prepaid") != nil || o.foreignTotal("rounding") != nil {
		return a
	}
	return o.foreignTotal("tax_inclusive")
}

// total writes n in the invoice currency or, if n is absent, foreign in its own.
func (o *out) total(name string, n documents.Number, foreign *documents.Amount) {
	if !n.Valid() && foreign != nil {
		o.x.number(name, foreign.Amount, "currencyID", foreign.Currency)
		return
	}
	o.amount(name, n)
}
