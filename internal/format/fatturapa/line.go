package fatturapa

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
)

// line reads a DettaglioLinee.
func (m *reader) line(e edi.Element) {
	l := model.Line{No: m.Text(e, "NumeroLinea"), Description: m.Text(e, "Descrizione"), Quantity: m.Value(e, "Quantita"),
		Unit: m.Text(e, "UnitaMisura"), Price: m.amount(e, "PrezzoUnitario"), NetAmount: m.amount(e, "PrezzoTotale"),
		TaxRate: m.Value(e, "AliquotaIVA")}
	if m.reversed && l.Quantity.Sign() < 0 && l.Price.Sign() < 0 { // the quantity carried the sign
		l.Quantity, l.Price = abs(l.Quantity), abs(l.Price)
	}
	var detail model.LineDetail
	if code := units[strings.ToUpper(strings.TrimSuffix(l.Unit, "."))]; code != "" {
		l.Unit, detail.RawUnit = code, l.Unit
	}
	l.TaxCategory = category(l.TaxRate, m.natura(&detail, e), m.split[rateKey(l.TaxRate)])
	if _, listed := m.split[rateKey(l.TaxRate)]; !listed && len(m.split) > 0 && l.TaxRate.Valid() && l.NetAmount.Sign() != 0 {
		m.Warn("tax-basis", e.Location(), "no DatiRiepilogo has the line's VAT rate %s", l.TaxRate)
	}
	for item := range e.All("CodiceArticolo") {
		m.item(&l, &detail, item)
	}
	m.optionalDate(&detail.Dates, e.Child("DataInizioPeriodo"), "period_start")
	m.optionalDate(&detail.Dates, e.Child("DataFinePeriodo"), "period_end")
	m.AddReference(&detail.References, "buyer_accounting", e.Child("RiferimentoAmministrazione"))
	for other := range e.All("AltriDatiGestionali") {
		value := cmp.Or(other.Child("RiferimentoTesto"), other.Child("RiferimentoNumero"), other.Child("RiferimentoData"))
		detail.Attributes = append(detail.Attributes, model.Attribute{Name: m.Text(other, "TipoDato"), Value: m.Take(value)})
		if isEnasarco(other) {
			m.enasarco = model.Add(m.enasarco, m.Value(other, "RiferimentoNumero"))
		}
	}

	// The discounts of a line apply to the unit price. A line without a quantity has one unit.
	quantity := cmp.Or(l.Quantity, model.PerOne)
	detail.AllowanceCharges = m.discounts(e)
	for i := range detail.AllowanceCharges {
		if a := &detail.AllowanceCharges[i]; a.Amount.Valid() {
			a.Rate, a.Amount = a.Amount, cents(model.Mul(a.Amount, quantity))
		}
	}
	if l.Price.Valid() && detail.AllowanceCharges != nil {
		detail.AllowanceCharges, _ = applied(detail.AllowanceCharges, model.Mul(l.Price, quantity))
	}
	m.AddLine(e, &l, &detail)
}

// isEnasarco reports whether an AltriDatiGestionali states the contribution to the fund of commercial agents, which the
// buyer withholds. The Agenzia delle Entrate recommended this form before DatiRitenuta had the type RT04.
func isEnasarco(e edi.Element) bool {
	text := strings.ToUpper(e.Child("RiferimentoTesto").Text())
	return strings.EqualFold(e.Child("TipoDato").Text(), "CASSA-PREV") &&
		(strings.Contains(text, "ENASARCO") || strings.Contains(text, "TC07"))
}

// natura reads the Natura of a line, which is finer than its tax category.
func (m *reader) natura(detail *model.LineDetail, line edi.Element) string {
	code := m.Text(line, "Natura")
	if code != "" {
		detail.Attributes = append(detail.Attributes, model.Attribute{Name: "Natura", Value: code})
	}
	return code
}

// item reads a CodiceArticolo. Its type is free text, so only the usual spellings fill a field of the line.
func (m *reader) item(l *model.Line, detail *model.LineDetail, e edi.Element) {
	value := m.Text(e, "CodiceValore")
	if value == "" {
		return
	}
	scheme := m.Text(e, "CodiceTipo")
	var field *string
	switch name := strings.ToUpper(scheme); {
	case name == "EAN", name == "EAN13", name == "GTIN":
		field = &l.GTIN
	case name == "SA", name == "ASWARTFOR", strings.Contains(name, "FORNITORE"):
		field = &l.SupplierItem
	case name == "BP", name == "ASWARTCLI", strings.Contains(name, "CLIENTE"):
		field = &l.BuyerItem
	}
	if field != nil && *field == "" {
		*field = value
	} else {
		detail.Items = append(detail.Items, model.Identifier{Value: value, Scheme: scheme})
	}
}

// discounts reads the ScontoMaggiorazione elements of a line or document.
func (m *reader) discounts(parent edi.Element) (list []model.AllowanceCharge) {
	for e := range parent.All("ScontoMaggiorazione") {
		a := model.AllowanceCharge{Percent: m.Value(e, "Percentuale"), Amount: m.amount(e, "Importo")}
		if !a.Percent.Valid() && !a.Amount.Valid() {
			continue
		}
		switch kind := m.Take(m.One(e, "Tipo")); kind {
		case "SC":
			a.Code = "95" // UNTDID 5189: discount
		case "MG":
			a.Charge, a.Reason = true, "Maggiorazione"
		default:
			m.Report(edi.SeverityError, "invalid-indicator", "", e.Location(),
				fmt.Sprintf("Tipo is %q; expected SC for a discount or MG for a surcharge", model.Shorten(kind)))
		}
		list = append(list, a)
	}
	return list
}

// applied returns a copy of list in which every percentage has an amount, and the change that the list makes to base.
// Each percentage applies to the result of the entries before it.
func applied(list []model.AllowanceCharge, base model.Number) (result []model.AllowanceCharge, change model.Number) {
	for _, a := range list {
		amount := a.Amount
		if !amount.Valid() {
			basis := model.Add(base, change)
			amount = rounded(model.Mul(model.Mul(basis, a.Percent), model.Hundredth), 8)
			a.Basis, a.Amount = cents(basis), cents(amount)
		}
		if a.Charge {
			change = model.Add(change, amount)
		} else {
			change = model.Sub(change, amount)
		}
		result = append(result, a)
	}
	return result, cents(change)
}

func cents(n model.Number) model.Number { return rounded(n, 2) }

// rounded returns n with the given decimal places. The result is absent if n is, or if it is too long to be stored.
func rounded(n model.Number, places int32) model.Number {
	r := model.NumberOf(n.Decimal().Round(places))
	if !n.Valid() || model.CountDigits(r) > model.MaxDigits {
		return model.Number{}
	}
	return r
}
