package xmlmap

import (
	"slices"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/amounts"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
)

// checkInvoice runs the consistency checks on an XML invoice: the rules of the profile that it declares,
// and those checks of the other formats that no rule of the profile covers.
func (m *State) checkInvoice() {
	d, p := m.Doc, m.Profile
	if p == nil {
		stated := d.Totals
		d.Totals = m.comparableTotals()
		m.Check()
		d.Totals = stated
		return
	}
	m.validate()
	m.WholeUnits = mapping.InWholeUnits(d)
	switch {
	case len(d.Lines) > 0 || p.Adopts("BR-16"):
	case p.NoLines:
		m.Note("profile-without-lines", m.At, "the invoice has no lines, because the profile %s has none", p.Name)
	default:
		m.Warn("lines-missing", m.At, "the invoice has no lines")
	}
	if d.Currency == "" && !p.Adopts("BR-05") {
		m.Warn("currency-missing", m.At, "the invoice has no currency")
	}
	if p.Arithmetic {
		m.checkArithmetic()
	} else if !p.Adopts("BR-CO-17") {
		m.checkTaxAmounts()
	}
	m.CheckInvoiceDates()
	m.CheckLineAmounts()
	m.CheckRepeatedLines()
	m.CheckSign()
	m.CheckCurrencies()
}

// checkTaxAmounts checks the entries of the tax breakdown, but not their total. Some jurisdictions state the rate of a
// tax that the seller does not charge, as with a reverse charge, so an amount of zero is accepted.
func (m *State) checkTaxAmounts() {
	for i := range m.Invoice.Taxes {
		if m.Invoice.Taxes[i].Amount.Sign() != 0 {
			m.CheckTax(i)
		}
	}
	m.CheckTaxBases()
}

// checkArithmetic checks the totals of an invoice whose profile does not define them as EN 16931 does.
func (m *State) checkArithmetic() {
	stated := m.Doc.Totals
	m.Doc.Totals = m.comparableTotals()
	m.CheckTotals()
	m.Doc.Totals = stated
}

// comparableTotals returns the totals as EN 16931 would state them. Plain UBL also allows the total with tax to include
// the rounding or a withheld tax, and the amount due to exclude that tax. If no such reading adds up, the result is the
// totals as stated.
func (m *State) comparableTotals() model.Totals {
	stated := m.Doc.Totals
	if !stated.TaxInclusive.Valid() || !stated.Payable.Valid() {
		return stated
	}
	var withheld model.Number
	if m.binding.Withheld != nil {
		withheld = m.binding.Withheld(m.Root)
	}
	for _, excess := range [...]struct{ inclusive, payable model.Number }{
		{}, {inclusive: stated.Rounding}, {inclusive: withheld}, {payable: model.Neg(withheld)},
	} {
		t := stated
		t.TaxInclusive, t.Payable = model.Sub(t.TaxInclusive, excess.inclusive), model.Sub(t.Payable, excess.payable)
		if model.Near(model.Add(model.Sub(t.TaxInclusive, t.Prepaid), t.Rounding), t.Payable, model.Number{}) &&
			(!t.TaxExclusive.Valid() || model.Near(model.Add(t.TaxExclusive, t.Tax), t.TaxInclusive, m.Tolerance(0))) {
			if excess.payable.Sign() != 0 { // the calculation needs it to arrive at the stated amount due
				m.Doc.Detail.Amounts = append(m.Doc.Detail.Amounts, model.Amount{Role: amounts.Withholding, Amount: withheld})
			}
			return t
		}
	}
	return stated
}

// CheckType warns unless the type code, which is in e, says whether the document is a debit or a credit.
func (m *State) CheckType(e edi.Element) {
	switch code := m.Doc.TypeCode; {
	case msgtype.EffectOf(code) != msgtype.Unknown, m.Ruled && slices.Contains(m.Profile.InvoiceTypes, code):
	case code != "":
		m.Warn("type-unknown", e.Location(), "the type %q is not a known invoice or credit note type, so it is unclear "+
			"whether the document is a debit or a credit", model.Shorten(code))
	case !m.Ruled || !m.Profile.Adopts("BR-04"):
		m.Warn("type-missing", e.Location(), "the invoice has no type code")
	}
}
