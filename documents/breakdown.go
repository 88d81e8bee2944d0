package documents

import (
	"cmp"
	"slices"
)

// Figure is an amount that the sender stated or that was calculated from other values. Value is absent if it is unknown.
type Figure struct {
	Value   Number
	Derived bool
}

// Adjustment is an allowance or charge with its effect on the total, which is negative for an allowance.
type Adjustment struct {
	Figure
	Source *AllowanceCharge
}

// BreakdownLine is an invoice line with its net amount.
type BreakdownLine struct {
	Figure
	Line        *Line
	Adjustments []Adjustment
	Excluded    bool // not part of the sum: a sub-line, or an amount in another currency
}

// The kinds of Step. The first four are subtotals; the others add to the running sum.
const (
	StepLines        = "lines"
	StepTaxExclusive = "tax_exclusive"
	StepTaxInclusive = "tax_inclusive"
	StepPayable      = "payable"
	StepLineSum      = "line_sum" // the sum of the lines, if the stated line total differs from it
	StepAllowance    = "allowance"
	StepCharge       = "charge"
	StepTax          = "tax"
	StepTaxTotal     = "tax_total"
	StepPrepaid      = "prepaid"
	StepRounding     = "rounding"
	StepUnexplained  = "unexplained" // the difference between the running sum and the stated subtotal that follows
)

// Step is one row of the calculation that leads from an invoice's lines to its amount due.
type Step struct {
	Figure
	Kind       string
	Adjustment *AllowanceCharge // set for a single allowance or charge
	Tax        *Tax             // set for a single tax
	Excluded   bool             // for information only; not part of the sum
}

// Subtotal reports whether s repeats the running sum instead of adding to it.
func (s Step) Subtotal() bool {
	return s.Kind == StepLines || s.Kind == StepTaxExclusive || s.Kind == StepTaxInclusive || s.Kind == StepPayable
}

// Breakdown explains the amount due of an invoice. Stated amounts are never changed: wherever they do not add up, a
// step of kind StepUnexplained holds the difference.
type Breakdown struct {
	Lines []BreakdownLine
	Steps []Step
}

// Breakdown calculates the amount due of an invoice from its lines, allowances, charges and taxes.
//
// Implementation guides disagree on which amounts count towards the totals. If the reading of EN 16931 leaves a
// remainder, Breakdown uses another common reading, but only one that explains the totals except for rounding.
func (d *Document) Breakdown() Breakdown {
	c := calculation{doc: d, invoice: cmp.Or(d.Detail.Invoice, &Invoice{}), places: d.amountPlaces()}
	var best Breakdown
	var least Number
	tolerance := Number{small: int64(len(d.Lines) + 1), scale: 2, valid: true}
	for _, reading := range []struct{ subLines, lineAdjustments bool }{{false, true}, {false, false}, {true, true}, {true, false}} {
		lines, sum := c.lines(reading.subLines, reading.lineAdjustments)
		for adjustments := range adjustmentReadings {
			for taxes := range taxReadings {
				steps, remainder := c.steps(lines, sum, adjustments, taxes)
				if best.Steps == nil || remainder.minus(least).Sign() < 0 && near(remainder, Number{}, tolerance) {
					best, least = Breakdown{lines, steps}, remainder
				}
				if least.Sign() == 0 {
					return best
				}
			}
		}
	}
	return best
}

// Adjustments returns the document-level allowances and charges. It does not need the lines, so a percentage without a
// basis has an amount only if the document states its line total. As in Breakdown, the stated totals decide whether
// such percentages compound.
func (d *Document) Adjustments() (list []Adjustment) {
	if d.Detail.Invoice == nil || len(d.Detail.Invoice.AllowanceCharges) == 0 {
		return nil
	}
	summary := Document{Totals: d.Totals, Lines: []Line{{NetAmount: d.Totals.Lines}}}
	summary.Detail.Invoice = &Invoice{AllowanceCharges: d.Detail.Invoice.AllowanceCharges}
	for _, s := range summary.Breakdown().Steps {
		if s.Adjustment != nil {
			list = append(list, Adjustment{s.Figure, s.Adjustment})
		}
	}
	return list
}

// amountPlaces returns the number of decimal places of derived amounts: two, or three if the total has three.
func (d *Document) amountPlaces() int32 {
	if max(d.Totals.Payable.scale, d.Totals.TaxInclusive.scale) == 3 {
		return 3
	}
	return 2
}

func roundTo(n Number, places int32) Number {
	if !n.Valid() {
		return n
	}
	return NumberOf(n.Decimal().Round(places))
}

// adjustmentsOf prices each entry of list like adjust. If compound is true, a percentage applies to the result of the
// entries before it. Each such percentage can multiply the result, so those beyond maxCompounded get no amount.
func adjustmentsOf(list []AllowanceCharge, of, quantity Number, places int32, compound bool) (out []Adjustment) {
	for i := range list {
		if compound && i == maxCompounded {
			of = Number{}
		}
		a := Adjustment{Figure{adjust(list[i:i+1], of, quantity).all, !list[i].Amount.Valid()}, &list[i]}
		if a.Derived {
			if inPrice(a.Source) {
				continue
			}
			a.Value = roundTo(a.Value, places)
		}
		if compound && of.Valid() {
			of = of.plus(a.Value)
		}
		a.Derived = a.Derived && a.Value.Valid()
		out = append(out, a)
	}
	return out
}

// The readings of document-level allowances and charges, the usual one first.
const (
	adjustAll          = iota
	adjustFlat         // every percentage applies to the line total
	adjustSettled      // entries that are billed back do not count (UNTDID 4471)
	adjustUndiscounted // a discount only repeats the payment terms
	adjustStatedTotals // only the stated allowance and charge totals count
	adjustNone         // the entries only repeat those of the lines
	adjustmentReadings
)

// The readings of taxes, the usual one first.
const (
	taxEntries    = iota
	taxStatedOnly // only the stated tax total counts
	taxWithLines  // the taxes of the lines are due in addition to those of the document
	taxReadings
)

type calculation struct {
	doc     *Document
	invoice *Invoice
	places  int32
}

// lines returns the lines and their sum. The arguments say whether sub-lines count, and whether a derived amount
// includes the line's allowances and charges.
func (c *calculation) lines(subLines, adjusted bool) (lines []BreakdownLine, sum Number) {
	lines = make([]BreakdownLine, len(c.doc.Lines))
	for i := range lines {
		l := &c.doc.Lines[i]
		out := BreakdownLine{Line: l, Figure: Figure{Value: l.NetAmount}}
		currency, priced := l.Currencies()
		var goods Number
		if !l.NetAmount.Valid() || l.Detail != nil {
			goods = l.pricing().goods()
		}
		if l.Detail != nil {
			out.Adjustments = adjustmentsOf(l.Detail.AllowanceCharges, goods, l.Quantity, c.places, true)
		}
		if !l.NetAmount.Valid() && goods.Valid() {
			out.Figure, currency = Figure{roundTo(goods, c.places), true}, priced
			for _, a := range out.Adjustments {
				if adjusted {
					out.Value = out.Value.plus(a.Value)
				}
			}
		}
		if out.Excluded = currency != "" || l.SubOf != "" && !subLines; !out.Excluded && out.Value.Valid() {
			sum = sum.plus(out.Value)
		}
		lines[i] = out
	}
	return lines, sum
}

// ledger collects steps and keeps their running sum.
type ledger struct {
	steps          []Step
	sum, remainder Number // remainder adds up the absolute unexplained amounts
}

func (l *ledger) add(s Step) {
	if l.steps = append(l.steps, s); !s.Excluded && s.Value.Valid() {
		l.sum = l.sum.plus(s.Value)
	}
}

// addStated adds a stated amount if it is present and not zero.
func (l *ledger) addStated(kind string, n Number) {
	if n.Sign() != 0 {
		l.add(Step{Kind: kind, Figure: Figure{Value: n}})
	}
}

// subtotal adds the stated subtotal after any difference to the running sum. If none was stated, it is derived.
func (l *ledger) subtotal(kind string, stated Number) {
	if !stated.Valid() {
		l.steps = append(l.steps, Step{Kind: kind, Figure: Figure{l.sum, l.sum.Valid()}})
		return
	}
	if difference := stated.minus(l.sum); difference.Sign() != 0 {
		l.add(Step{Kind: StepUnexplained, Figure: Figure{difference, true}})
		l.remainder = l.remainder.plus(NumberOf(difference.Decimal().Abs()))
	}
	l.sum = stated
	l.steps = append(l.steps, Step{Kind: kind, Figure: Figure{Value: stated}})
}

func (c *calculation) steps(lines []BreakdownLine, sum Number, adjustments, taxes int) ([]Step, Number) {
	t, l := c.doc.Totals, &ledger{sum: sum}
	if t.Lines.Valid() && !near(t.Lines, sum, Number{}) {
		l.steps = append(l.steps, Step{Kind: StepLineSum, Figure: Figure{sum, sum.Valid()}})
	}
	l.subtotal(StepLines, t.Lines)
	c.addAdjustments(l, adjustments)
	l.subtotal(StepTaxExclusive, t.TaxExclusive)
	c.addTaxes(l, lines, taxes)
	inclusive := t.TaxInclusive
	if t.Prepaid.Sign() == 0 && t.Rounding.Sign() == 0 && !inclusive.Valid() {
		inclusive = t.Payable
	}
	l.subtotal(StepTaxInclusive, inclusive)
	l.addStated(StepPrepaid, t.Prepaid.negated())
	l.addStated(StepRounding, t.Rounding)
	l.subtotal(StepPayable, t.Payable)
	return l.steps, l.remainder
}

func (c *calculation) addAdjustments(l *ledger, reading int) {
	t, list := c.doc.Totals, c.invoice.AllowanceCharges
	for _, a := range adjustmentsOf(list, l.sum, Number{}, c.places, reading != adjustFlat) {
		s := Step{Kind: StepAllowance, Figure: a.Figure, Adjustment: a.Source}
		if a.Source.Charge {
			s.Kind = StepCharge
		}
		s.Excluded = reading == adjustNone || reading == adjustStatedTotals ||
			reading == adjustSettled && (a.Source.Settlement == "1" || a.Source.Settlement == "01") ||
			reading == adjustUndiscounted && !a.Source.Charge && a.Source.Code == "95"
		l.add(s)
	}
	if reading != adjustStatedTotals && (len(list) > 0 || reading == adjustNone) {
		return
	}
	l.addStated(StepAllowance, t.Allowances.negated())
	l.addStated(StepCharge, t.Charges)
	if net := amountWithRole(c.doc.Detail.Amounts, "allowances_and_charges"); !t.Allowances.Valid() && !t.Charges.Valid() {
		if net.Sign() < 0 {
			l.addStated(StepAllowance, net)
		} else {
			l.addStated(StepCharge, net)
		}
	}
}

func (c *calculation) addTaxes(l *ledger, lines []BreakdownLine, reading int) {
	total, net, entries := c.doc.Totals.Tax, l.sum, c.invoice.Taxes
	var ofLines Number
	if len(entries) == 0 || reading == taxWithLines {
		ofLines = lineTaxes(c.doc.Lines)
	}
	if len(entries) == 0 && !total.Valid() && !ofLines.Valid() && reading == taxEntries {
		entries = c.taxesByRate(lines, l.steps)
	}
	var steps []Step
	var sum Number
	complete := len(entries) > 0
	for i := range entries {
		x := &entries[i]
		s := Step{Kind: StepTax, Tax: x, Figure: Figure{Value: x.Amount}}
		basis := x.Basis
		if !basis.Valid() && len(entries) == 1 {
			basis = net
		}
		if !x.Amount.Valid() && x.Rate.Valid() && basis.Valid() {
			s.Figure = Figure{roundTo(basis.times(x.Rate).times(hundredth), c.places), true}
		}
		complete, sum, steps = complete && s.Value.Valid(), sum.plus(s.Value), append(steps, s)
	}
	useTotal := total.Valid() && (!complete || reading == taxStatedOnly)
	for _, s := range steps {
		s.Excluded = useTotal
		l.add(s)
	}
	if useTotal || total.Valid() && !near(total, sum, Number{}) {
		l.add(Step{Kind: StepTaxTotal, Figure: Figure{Value: total}, Excluded: !useTotal})
	}
	if ofLines.Valid() && (reading == taxWithLines || !total.Valid()) {
		l.add(Step{Kind: StepTax, Figure: Figure{ofLines, true}})
	}
}

// lineTaxes returns the sum of the tax amounts that the lines state, or an absent Number if there are none.
func lineTaxes(lines []Line) (sum Number) {
	for i := range lines {
		if lines[i].Detail == nil {
			continue
		}
		taxes := lines[i].Detail.Taxes
		if j := taxSum(taxes); j >= 0 {
			taxes = taxes[j : j+1]
		}
		for j := range taxes {
			if taxes[j].Amount.Valid() {
				sum = sum.plus(taxes[j].Amount)
			}
		}
	}
	return sum
}

// maxDerivedRates bounds the work of taxesByRate. An invoice with more rates gets no derived taxes.
const maxDerivedRates = 20

// taxesByRate returns the taxable amount for each rate of an invoice that states rates but no tax amounts.
func (c *calculation) taxesByRate(lines []BreakdownLine, steps []Step) (taxes []Tax) {
	add := func(rate, amount Number) {
		if !rate.Valid() && len(c.invoice.DefaultTaxes) == 1 {
			rate = c.invoice.DefaultTaxes[0].Rate
		}
		if rate.Sign() == 0 || !amount.Valid() || len(taxes) > maxDerivedRates {
			return
		}
		i := slices.IndexFunc(taxes, func(t Tax) bool { return near(t.Rate, rate, Number{}) })
		if i < 0 {
			i, taxes = len(taxes), append(taxes, Tax{Rate: rate})
		}
		taxes[i].Basis = taxes[i].Basis.plus(amount)
	}
	for _, l := range lines {
		if !l.Excluded {
			add(l.Line.TaxRate, l.Value)
		}
	}
	for _, s := range steps {
		if s.Adjustment != nil && !s.Excluded {
			add(s.Adjustment.TaxRate, s.Value)
		}
	}
	if len(taxes) > maxDerivedRates {
		return nil
	}
	return taxes
}
