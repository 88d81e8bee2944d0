package documents

// rankVAT is the rank of value added tax, which BT-151 and BT-152 describe.
const rankVAT = 2

// taxRank orders the taxes that compete for the category and rate of a line: VAT, then other taxes on sales. Duties,
// fees and excise taxes have rank 0 and never qualify.
func taxRank(t *Tax) int {
	switch t.Type {
	case "VAT", "GST":
		return rankVAT
	case "EXC", "ENV", "ACT", "CUD", "ADD", "CVD", "IMP", "SUR", "CAR", "CST", "AAA", "AAB", "AAC", "AAD", // UNCL 5153
		"ET", "EV", "FT": // X12 963: energy, environmental and federal excise tax
		return 0
	}
	if t.Function == "5" || t.Function == "6" { // UNCL 5283: customs duty, fee
		return 0
	}
	return 1
}

// lineTax describes the tax in the columns of the current line.
type lineTax struct {
	rank           int
	function, kind string
	inDetail       bool // the tax is also in the line's detail
}

// offer puts t into the line's columns if it outranks the tax there, which moves to the detail.
func (c *lineTax) offer(l *Line, t *Tax) bool {
	rank, filled := taxRank(t), l.TaxCategory != "" || l.TaxRate.Valid()
	if rank == 0 || filled && rank <= c.rank {
		return false
	}
	if filled && !c.inDetail {
		l.detail().Taxes = append(l.detail().Taxes, Tax{Function: c.function, Type: c.kind, Category: l.TaxCategory, Rate: l.TaxRate})
	}
	l.TaxCategory, l.TaxRate = t.Category, t.Rate
	*c = lineTax{rank: rank, function: t.Function, kind: t.Type}
	return true
}

// allTaxes is the code of X12 element 963 for the sum of all taxes.
const allTaxes = "TX"

// taxSum returns the index of the entry that is the sum of the other taxes, or -1 if there is none.
func taxSum(taxes []Tax) int {
	at := -1
	for i := range taxes {
		if taxes[i].Type != allTaxes || !taxes[i].Amount.Valid() {
			continue
		}
		if at >= 0 { // one entry per rate: none of them is the sum
			return -1
		}
		at = i
	}
	if len(taxes) < 2 {
		return -1
	}
	return at
}
