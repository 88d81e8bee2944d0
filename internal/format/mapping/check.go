package mapping

import (
	"strconv"

	"github.com/edigw/edigw/internal/doc/model"
)

// Check compares what a document says with itself. The checks look at the document,
// so that every syntax has the same ones, and at its message for the place alone.
// They change no value: an invalid value is reported and stored as sent. A message that
// is refused is not compared, since what could not be read would be missed.
func (m *State) Check() {
	if m.Refused > 0 {
		return
	}
	switch m.Doc.Class {
	case model.ClassInvoice:
		m.WholeUnits = InWholeUnits(m.Doc)
		m.checkCurrency()
		m.CheckInvoiceDates()
		m.checkPrices()
		m.CheckLineAmounts()
		m.CheckRepeatedLines()
		m.CheckTotals()
		m.CheckSign()
		m.CheckCurrencies()
		m.checkCoverage()
	case model.ClassDespatch:
		m.checkDespatchDates()
		m.checkUnits()
		m.checkPackages()
		m.checkQuantities()
		m.CheckRepeatedLines()
		m.checkCoverage()
	case model.ClassOrder, model.ClassOrderChange, model.ClassOrderResponse:
		m.checkOrder()
	}
}

// checkCurrency: amounts without a currency are worth nothing (BT-5). X12 has the
// currency agreed where CUR is left out.
func (m *State) checkCurrency() {
	d := m.Doc
	if d.Currency != "" || m.Interchange.Syntax == "x12" {
		return
	}
	worth := d.Totals != model.Totals{} || len(d.Detail.Amounts) > 0
	for i := 0; i < len(d.Lines) && !worth; i++ {
		worth = d.Lines[i].NetAmount.Valid() || d.Lines[i].Price.Valid()
	}
	if worth {
		m.warnAt("currency-missing", m.head, "the document has no currency (CUX)")
	}
}

// WarnOfLine reports a warning about line i. The text follows the name of the line.
func (m *State) WarnOfLine(code string, i int, format string, args ...any) {
	m.warnAt(code, m.InLine(i, quantitySpots), "line %s: "+format, append([]any{m.lineName(i)}, args...)...)
}

// lineName names line i in a sentence.
func (m *State) lineName(i int) string {
	if no := m.Doc.Lines[i].No; no != "" {
		return model.Shorten(no)
	}
	return "at position " + strconv.Itoa(i+1)
}
