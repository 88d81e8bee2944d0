package ubl

import (
	"github.com/edigw/edigw/internal/doc/model"
)

// foreignTotal returns the total with the given role if it was sent only in another currency, and otherwise nil.
func (o *out) foreignTotal(role string) *model.Amount {
	for i := range o.invoice.ForeignTotals {
		if a := &o.invoice.ForeignTotals[i]; a.Role == role {
			return a
		}
	}
	return nil
}

// foreignPayable returns the amount due in another currency. The total with tax serves if nothing is deducted from it.
func (o *out) foreignPayable() *model.Amount {
	t := &o.d.Totals
	if a := o.foreignTotal("payable"); a != nil || t.Prepaid.Sign() != 0 || t.Rounding.Sign() != 0 ||
		o.foreignTotal("prepaid") != nil || o.foreignTotal("rounding") != nil {
		return a
	}
	return o.foreignTotal("tax_inclusive")
}

// total writes n in the invoice currency or, if n is absent, foreign in its own.
func (o *out) total(name string, n model.Number, foreign *model.Amount) {
	if !n.Valid() && foreign != nil {
		o.x.number(name, foreign.Amount, "currencyID", foreign.Currency)
		return
	}
	o.amount(name, n)
}
