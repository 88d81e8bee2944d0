package amounts

import (
	"slices"

	"github.com/edigw/edigw/internal/doc/model"
)

// Difference is a stated total that its parts do not yield.
type Difference struct {
	Sum                Sum
	Calculated, Stated model.Number
	Reversed           bool  // only the sign differs
	Doubt              Doubt // if set, Calculated is an estimate
}

// Sum identifies a comparison.
type Sum uint8

// The comparisons.
const (
	LineTotal Sum = iota
	AllowanceTotal
	ChargeTotal
	AdjustmentTotal // allowances and charges together
	NetTotal
	TaxTotal
	GrossTotal
	AmountDue
	GrossFromLines // of an invoice that states no subtotals
	DueFromLines
)

// Doubt is the reason why a sum is only an estimate.
type Doubt struct {
	Cause Cause
	Line  int // the index of the line, if the cause refers to one
}

// Cause is a kind of Doubt.
type Cause uint8

// The causes.
const (
	NoDoubt Cause = iota
	NoLineAmount
	PriceUnit
	LineAllowance
	ForeignLine
	DocumentAllowance
	NoTaxAmount
	ForeignTotal
)

func (c *Calculation) expect(sum Sum, calculated, stated model.Number, roundings int, doubt Doubt) {
	if within := c.tolerance(roundings); stated.Valid() && !model.Near(calculated, stated, within) {
		reversed := model.Near(calculated, model.Neg(stated), within)
		c.Differences = append(c.Differences, Difference{sum, calculated, stated, reversed, doubt})
	}
}

// compare compares each stated total with its parts (BR-CO-10 to BR-CO-16). It continues from the stated value, so that
// a fault is reported once.
func (c *Calculation) compare() {
	t := &c.stated
	sum, roundings, doubt := c.lines.total, len(c.doc.Lines), c.lines.doubt
	adjustmentsCompared := false
	step := func(kind Sum, stated model.Number) {
		if !stated.Valid() {
			return
		}
		if kind != LineTotal && !adjustmentsCompared {
			adjustmentsCompared = true
			c.confirmed = model.Near(sum, stated, c.tolerance(max(roundings, len(c.doc.Lines))))
		}
		c.expect(kind, sum, stated, roundings, doubt)
		sum, roundings, doubt = stated, 0, Doubt{}
	}
	step(LineTotal, t.Lines)

	c.compareAdjustments()
	if doubt.Cause == NoDoubt && model.Adjust(c.invoice.AllowanceCharges, sum, absent).Estimated {
		doubt.Cause = DocumentAllowance
	}
	sum = model.Add(sum, EffectOf(c.Adjustments))
	taxes := sumOfTaxes(c.Taxes)
	tax := or(t.Tax, taxes)
	if !c.statesTaxableAsNet(sum, tax) {
		step(NetTotal, t.TaxExclusive)
	}

	var unknownTax Doubt
	unstated := func(t model.Tax) bool { return !t.Amount.Valid() && (t.Rate.Sign() != 0 || t.RawRate != "") }
	if slices.ContainsFunc(c.Taxes, unstated) || !tax.Valid() && (c.lines.rated || slices.ContainsFunc(c.invoice.DefaultTaxes, unstated)) {
		unknownTax.Cause = NoTaxAmount
	}
	if taxes.Valid() {
		c.expect(TaxTotal, taxes, t.Tax, len(c.Taxes), unknownTax)
	}
	if doubt.Cause == NoDoubt && !t.Tax.Valid() {
		doubt = unknownTax
	}
	if len(c.invoice.ForeignTotals) > 0 {
		doubt.Cause = ForeignTotal
	}
	sum = model.Add(sum, tax)
	roundings = max(roundings, len(c.Taxes))
	gross, due := GrossTotal, AmountDue
	if !t.Lines.Valid() && !t.TaxExclusive.Valid() {
		gross = GrossFromLines
		if !t.TaxInclusive.Valid() {
			due = DueFromLines
		}
	}
	step(gross, t.TaxInclusive)
	sum = model.Add(sum, model.Sub(c.Totals.Rounding, c.Totals.Prepaid))
	step(due, t.Payable)
}

// statesTaxableAsNet reports whether the stated total without tax is the amount that bears VAT, while net and tax yield
// the total. MOA+125 has both meanings; they differ by zero-rated goods, deposits and duties.
func (c *Calculation) statesTaxableAsNet(net, tax model.Number) bool {
	stated, gross := c.stated.TaxExclusive, c.statedGross()
	if c.format != model.FormatEDIFACT || !stated.Valid() || equal(stated, net) || !gross.Valid() ||
		!model.Near(model.Add(net, tax), gross, c.tolerance(0)) {
		return false
	}
	taxable := zero
	for _, t := range c.Taxes {
		if c.isVAT(t.Type) && t.Amount.Sign() != 0 {
			basis := or(t.Basis, stated)
			if !model.Near(PercentOf(basis, t.Rate), t.Amount, c.tolerance(0)) {
				return false
			}
			taxable = model.Add(taxable, basis)
		}
	}
	return equal(taxable, stated) && (taxable.Sign() != 0 || tax.Sign() == 0)
}

// compareAdjustments compares the document's allowances and charges with their totals (BR-CO-11, BR-CO-12), in which
// some senders include those of the lines.
func (c *Calculation) compareAdjustments() {
	list := c.invoice.AllowanceCharges
	unknown := func(a model.AllowanceCharge) bool { return !a.Amount.Valid() && !model.InPrice(&a) }
	if len(list) == 0 || slices.ContainsFunc(list, unknown) {
		return
	}
	var lineAllowances, lineCharges model.Number
	for i := range c.doc.Lines {
		if l := c.doc.Lines[i].Detail; l != nil {
			if slices.ContainsFunc(l.AllowanceCharges, unknown) {
				return
			}
			allowances, charges := sumsOf(l.AllowanceCharges)
			lineAllowances = model.Add(lineAllowances, allowances)
			lineCharges = model.Add(lineCharges, charges)
		}
	}
	expect := func(sum Sum, own, ofLines, stated model.Number) {
		if !model.Near(model.Add(own, ofLines), stated, c.tolerance(len(list))) {
			c.expect(sum, own, stated, len(list), Doubt{})
		}
	}
	allowances, charges := sumsOf(list)
	expect(AllowanceTotal, allowances, lineAllowances, c.stated.Allowances)
	expect(ChargeTotal, charges, lineCharges, c.stated.Charges)
	expect(AdjustmentTotal, model.Sub(charges, allowances), model.Sub(lineCharges, lineAllowances), c.statedNetEffect())
}
