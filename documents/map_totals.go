package documents

import (
	"slices"

	"github.com/edigw/edigw/documents/roles"
	"github.com/edigw/edigw/edi"
)

// totalKind is one amount of BG-22.
type totalKind int

const (
	totalLines totalKind = iota
	totalAllowances
	totalCharges
	totalTaxExclusive
	totalTax
	totalTaxInclusive
	totalPrepaid
	totalRounding
	totalPayable
	totalKinds
)

// total is what the message said of one kind, and where.
type total struct {
	Amount
	at   edi.Location
	rank uint8
}

// totalWords are the roles of the kinds.
var totalWords = [totalKinds]string{
	totalLines: "lines", totalAllowances: "allowances", totalCharges: "charges",
	totalTaxExclusive: "tax_exclusive", totalTax: "tax", totalTaxInclusive: "tax_inclusive",
	totalPrepaid: "prepaid", totalRounding: "rounding", totalPayable: "payable",
}

// totalOf gives the kind a qualifier of 5025 stands for in the summary, and its rank;
// rank 0 is none.
func (m *mapping) totalOf(qualifier string) (kind totalKind, rank uint8) {
	role, rank := m.guide.Role(roles.Totals, qualifier)
	if role == "" {
		return 0, 0
	}
	for totalWords[kind] != role {
		if kind++; kind == totalKinds {
			return 0, 0
		}
	}
	return kind, rank
}

// total takes an amount of the summary that is outside any TAX or ALC group.
func (m *invoic) total(a Amount, at edi.Location) {
	kind, rank := m.totalOf(a.Qualifier)
	t, rest := &m.totals[kind], &m.doc.Detail.Amounts
	switch {
	case rank > 0 && m.isForeign(&a):
		m.foreign = append(m.foreign, total{a, at, rank})
		*rest = append(*rest, a)
	case rank == 0 || rank < t.rank:
		*rest = append(*rest, a)
	case rank == t.rank && kind == totalPrepaid: // one amount per instalment
		if !m.instalments {
			*rest, m.instalments = append(*rest, t.Amount), true
		}
		*rest = append(*rest, a)
		t.Amount.Amount = t.Amount.Amount.plus(a.Amount)
	case rank == t.rank:
		at.Component = 1
		m.warn("total-repeated", at, "MOA+%s occurs more than once; the first is used", shorten(a.Qualifier))
		*rest = append(*rest, a)
	default:
		if t.rank > 0 {
			*rest = append(*rest, t.Amount)
		}
		*t = total{a, at, rank}
	}
}

// nestedTotal is an amount with the qualifier of a total that was sent inside a group of the summary.
type nestedTotal struct {
	total
	kind totalKind
	tax  int // index in Invoice.Taxes, or outsideTax
}

const outsideTax = -1

// promoteNested fills missing totals from amounts inside groups. Under the only TAX group, a subtotal is the total.
// Under one of several it is a subtotal of that rate, unless the sender put all totals after the last group.
func (m *invoic) promoteNested() {
	m.dropRecapTax()
	taxes := m.invoice.Taxes
	trailing := m.totals == [totalKinds]total{}
	var perRate [totalKinds]bool
	for _, n := range m.nested {
		perRate[n.kind] = perRate[n.kind] || n.tax != outsideTax && n.tax < len(taxes)-1
	}
	var found [totalKinds]total
	for _, n := range m.nested {
		f := &found[n.kind]
		documentWide := n.tax == outsideTax || len(taxes) == 1 || trailing && !perRate[n.kind]
		switch {
		case m.isForeign(&n.Amount):
			if documentWide {
				m.foreign = append(m.foreign, n.total)
			}
			continue
		case n.kind == totalPrepaid && f.rank > 0:
			f.Amount.Amount = f.Amount.Amount.plus(n.Amount.Amount)
		case (documentWide || n.kind == totalPrepaid) && n.rank > f.rank:
			*f = n.total
		}
		if n.kind == totalTax && n.tax != outsideTax && !taxes[n.tax].Amount.Valid() && (len(taxes) == 1 || !documentWide) {
			taxes[n.tax].Amount = n.Amount.Amount // MOA+176 is also used for the tax of one rate
		}
	}
	for kind := range found {
		if m.totals[kind].rank == 0 {
			m.totals[kind] = found[kind]
		}
	}
}

// dropRecapTax removes a last TAX group that only introduces the totals: it has no amount or basis of its own, repeats
// a rate or has none, and its MOA+176 is the sum of the other groups.
func (m *invoic) dropRecapTax() {
	taxes := m.invoice.Taxes
	last := len(taxes) - 1
	if last < 1 || taxes[last].Amount.Valid() || taxes[last].Basis.Valid() {
		return
	}
	sum, repeats := Number{}, !taxes[last].Rate.Valid()
	for _, t := range taxes[:last] {
		sum = sum.plus(t.Amount)
		repeats = repeats || t.Type == taxes[last].Type && near(t.Rate, taxes[last].Rate, Number{})
	}
	if !repeats || !slices.ContainsFunc(m.nested, func(n nestedTotal) bool {
		return n.tax == last && n.kind == totalTax && !m.isForeign(&n.Amount) && near(n.Amount.Amount, sum, Number{})
	}) {
		return
	}
	for i := range m.nested {
		if m.nested[i].tax == last {
			m.nested[i].tax = outsideTax
		}
	}
	m.doc.Detail.Amounts = append(m.doc.Detail.Amounts, taxes[last].Amounts...)
	m.keepSegmentAt(m.places.taxes[last])
	m.invoice.Taxes, m.places.taxes = taxes[:last], m.places.taxes[:last]
}

// messageTotal is the qualifier that senders use both for the total with tax and for the amount due.
const messageTotal = "86"

// resolveMessageTotal decides what MOA+86 means on an invoice with a prepaid amount. It is the amount due only if the
// other totals show that the prepaid amount was deducted (BR-CO-16).
func (m *invoic) resolveMessageTotal() {
	t := &m.totals
	prepaid, payable, inclusive := t[totalPrepaid].Amount.Amount, &t[totalPayable], &t[totalTaxInclusive]
	if prepaid.Sign() == 0 {
		return
	}
	if _, rank := m.totalOf(messageTotal); rank == roles.RankOfSettings {
		return
	}
	if payable.Qualifier != messageTotal {
		for _, a := range m.doc.Detail.Amounts {
			if a.Qualifier == messageTotal && inclusive.rank == 0 && !m.isForeign(&a) && !near(a.Amount, payable.Amount.Amount, Number{}) {
				*inclusive = total{a, m.inMessage([]spot{{"MOA", messageTotal, 1, 2}})(), 1}
			}
		}
		return
	}
	if inclusive.rank > 0 {
		if near(inclusive.Amount.Amount, payable.Amount.Amount, Number{}) {
			m.doc.Detail.Amounts = append(m.doc.Detail.Amounts, payable.Amount)
			*payable = total{}
		}
		return
	}
	gross := t[totalTaxExclusive].Amount.Amount
	if !gross.Valid() {
		if gross = t[totalLines].Amount.Amount; !gross.Valid() {
			gross = worthOf(m.doc).own
		}
		gross = gross.plus(t[totalCharges].Amount.Amount).minus(t[totalAllowances].Amount.Amount)
	}
	tax := t[totalTax].Amount.Amount
	if !tax.Valid() {
		tax = m.taxes().document
	}
	if !near(gross.plus(tax).minus(prepaid).plus(t[totalRounding].Amount.Amount), payable.Amount.Amount, m.tolerance(len(m.doc.Lines))) {
		*inclusive, *payable = *payable, total{}
	}
}

// setTotals fills the document's totals.
func (m *invoic) setTotals() {
	if len(m.nested) > 0 {
		m.promoteNested()
	}
	m.resolveMessageTotal()
	d := &m.doc.Totals
	for kind, column := range [totalKinds]*Number{
		&d.Lines, &d.Allowances, &d.Charges, &d.TaxExclusive, &d.Tax, &d.TaxInclusive, &d.Prepaid, &d.Rounding, &d.Payable,
	} {
		*column = m.totals[kind].Amount.Amount
		m.places.totals[kind] = m.totals[kind].at
	}
	// With a single tax, many guides send its amount only under TAX. It is then the total (BR-CO-14).
	if taxes := m.invoice.Taxes; !d.Tax.Valid() && len(taxes) == 1 {
		d.Tax = taxes[0].Amount
	}
	m.keepForeignTotals()
}

// keepForeignTotals records and reports the totals that exist only in another currency. A total that is repeated in a
// second currency, such as the tax in the tax currency, is ordinary.
func (m *invoic) keepForeignTotals() {
	var kept [totalKinds]bool
	for _, t := range m.foreign {
		kind, _ := m.totalOf(t.Qualifier)
		if kept[kind] || m.totals[kind].rank > 0 || kind == totalTax && m.doc.Totals.Tax.Valid() {
			continue
		}
		kept[kind], t.Role = true, totalWords[kind]
		m.invoice.ForeignTotals = append(m.invoice.ForeignTotals, t.Amount)
		m.warn("currency-mismatch", t.at, "MOA+%s is %s %s, but the invoice currency is %s; the amount is stored in foreign_totals instead of totals.%s",
			shorten(t.Qualifier), t.Amount.Amount, shorten(t.Currency), shorten(m.doc.Currency), t.Role)
	}
}
