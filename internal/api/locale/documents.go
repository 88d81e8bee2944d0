package locale

import (
	"cmp"
	"strings"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/docwrite/ubl"
)

// Amount formats an amount with at least two decimal places, as in 1 670.70 EUR. It returns "" if there is no amount.
func Amount(amount model.Number, currency string) string {
	if !amount.Valid() {
		return ""
	}
	d := amount.Decimal()
	text := d.StringFixed(2)
	if !d.Equal(d.Round(2)) {
		text = d.String()
	}
	return strings.TrimSpace(Number(text) + "\u00a0" + currency)
}

// Quantity formats a quantity with the name or symbol of its unit, as in "40 pieces". A rare unit keeps its code.
func Quantity(n model.Number, unit string) string {
	key, form, number := "unit."+ubl.UnitCode(model.FormatEDIFACT, unit), ".other", ""
	if n.Valid() {
		number = Number(n)
	}
	if n.Decimal().Abs().String() == "1" {
		form = ".one"
	}
	return strings.TrimSpace(number + " " + cmp.Or(Optional(key), Optional(key+form), unit))
}

// Role names a party, date, reference or amount by its role or, if it has none, by its qualifier.
func Role(kind, role, qualifier string) string {
	if role == "" {
		return strings.TrimSpace(Say("documents.other."+kind) + " " + qualifier)
	}
	return Word("documents."+kind, role)
}

// Adjustment names an allowance or charge by the sender's text or by its code.
func Adjustment(a *model.AllowanceCharge) string {
	kind := "allowance"
	if a.Charge {
		kind = "charge"
	}
	return cmp.Or(a.Reason, Optional("documents."+kind+"."+a.Code), strings.TrimSpace(Word("documents.step", kind)+" "+a.Code))
}
