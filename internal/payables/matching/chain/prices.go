package chain

import (
	"cmp"
	"fmt"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
)

// verdict is the result of comparing two prices, from the worst to the best.
type verdict int

const (
	incomparable verdict = iota
	differs
	agrees
)

// priceComparison holds two prices for the same number of units, or the reason why there are none.
type priceComparison struct {
	verdict          verdict
	expected, actual decimal.Decimal
	per              Quantity
	obstacle         string
}

func (c priceComparison) higher() bool {
	return c.verdict == differs && c.actual.GreaterThan(c.expected)
}

var (
	hundred  = decimal.NewFromInt(100)
	halfCent = decimal.New(5, -3)
)

func (l *Line) priced() bool { return l.Net != nil || l.Gross != nil || l.effective() != nil }

// effective returns the price after the line's allowances and charges, or nil if the line has no Amount.
func (l *Line) effective() *Price {
	if !l.Amount.Valid() || len(l.Quantities) == 0 || l.Quantities[0].Value.IsZero() {
		return nil
	}
	return &Price{l.Amount.Decimal(), l.Quantities[0]}
}

func (l *Line) withoutCharges() *Line {
	bare := *l
	if bare.Charges = (model.Number{}); l.Amount.Valid() {
		bare.Amount = model.NumberOf(l.Amount.Decimal().Sub(l.Charges.Decimal()))
	}
	return &bare
}

// comparePrices compares the price of l with that of the order line o.
//
// The prices agree if they do after allowances and charges, so a net price matches a gross price with its discount.
// They also agree if the stated prices do and the order grants no allowance: charges on the invoice are not prices.
func comparePrices(l *Line, currency string, o *Line, orderCurrency string, tolerance decimal.Decimal) priceComparison {
	switch {
	case !o.priced():
		return priceComparison{obstacle: "the order states no price"}
	case !l.priced():
		return priceComparison{obstacle: "the line states no price"}
	case currency != "" && orderCurrency != "" && currency != orderCurrency:
		return priceComparison{obstacle: fmt.Sprintf("the price is in %s, but the order's is in %s", currency, orderCurrency)}
	}
	actual, expected := cmp.Or(l.Net, l.Gross), cmp.Or(o.Net, o.Gross)
	if o.Net == nil && o.effective() == nil && l.Gross != nil { // the order has only a list price
		return comparePair(l, l.Gross, o, expected, tolerance)
	}
	final := comparePair(l, cmp.Or(l.effective(), actual), o, cmp.Or(o.effective(), expected), tolerance)
	if final.verdict == differs && o.effective() != nil && (l.Charges.Sign() > 0 || o.Charges.Sign() > 0) {
		if c := comparePrices(l.withoutCharges(), currency, o.withoutCharges(), orderCurrency, tolerance); c.verdict == agrees {
			return c
		}
	}
	if final.verdict == agrees || actual == nil || expected == nil || final.verdict == differs && o.effective() != nil {
		return final
	}
	return comparePair(l, actual, o, expected, tolerance)
}

// comparePair converts a price of l to the basis of a price of o, and compares them.
func comparePair(l *Line, actual *Price, o *Line, expected *Price, tolerance decimal.Decimal) priceComparison {
	c := priceComparison{expected: expected.Amount, per: Quantity{expected.Per.Value, cmp.Or(expected.Per.Unit, o.unit())}}
	from := cmp.Or(actual.Per.Unit, l.unit(), o.unit())
	ours, theirs := unitOf(c.per.Unit), unitOf(from)
	quantity, ok := convert(ours.toBase(c.per.Value), ours.dimension, theirs.dimension, l, o)
	if !ok {
		c.obstacle = fmt.Sprintf("the price is per %s, but the order's is per %s", cmp.Or(from, "piece"), cmp.Or(c.per.Unit, "piece"))
		return c
	}
	basis := theirs.toBase(actual.Per.Value)
	if isShort(actual.Amount) && actual.Amount.Equal(c.expected) && quantity.Equal(basis) {
		c.actual, c.verdict = actual.Amount, agrees
		return c
	}
	c.actual, c.verdict = actual.Amount.Mul(quantity).Div(basis), differs
	allowed := c.expected.Mul(tolerance).Div(hundred)
	// A price derived from a line amount is only as exact as that amount.
	if e := l.effective(); e != nil && e.Amount.Equal(actual.Amount) {
		allowed = allowed.Add(halfCent.Mul(quantity).Div(basis))
	}
	if e := o.effective(); e != nil && e.Amount.Equal(expected.Amount) {
		allowed = allowed.Add(halfCent)
	}
	if c.actual.Sub(c.expected).Abs().Round(9).LessThanOrEqual(allowed) {
		c.verdict = agrees
	}
	return c
}

// againstOrder compares b's price with its candidate order lines, and returns the best result. An invoice that was
// issued before a price was changed may have either price.
func (o *order) againstOrder(b *billed) priceComparison {
	if len(b.found) == 1 {
		return b.bestPrice(referencesOf(b.found, b.invoice.IssueDate), o.Tolerance)
	}
	return b.bestPrice(o.pricesOf(b.found, b.invoice.IssueDate).candidatesFor(b, o.Tolerance), o.Tolerance)
}

// bestPrice returns the first of the comparisons that have the best outcome.
func (b *billed) bestPrice(references []reference, tolerance decimal.Decimal) (best priceComparison) {
	for i, r := range references {
		if c := comparePrices(b.Line, b.currency(), r.Line, r.currency, tolerance); i == 0 || c.outcome() < best.outcome() {
			best = c
		}
		if best.verdict == agrees {
			break
		}
	}
	return best
}

// checkPrice compares the price of b.
func (o *order) checkPrice(b *billed) {
	line := b.line
	c := o.againstOrder(b)
	if c.verdict != incomparable {
		line.pool.notePrices(c, cmp.Or(b.currency(), line.currency))
	}
	// A lower price in a debit note may be a surcharge on an invoice that is not on record.
	lower := !c.higher() && !b.invoice.isDebitNote()
	if c.verdict == differs && (lower || c.higher() && b.bounded && (b.invoice.bound.fair || c.actual.Equal(c.expected.Round(2)))) {
		c.verdict = agrees
	}
	switch c.verdict {
	case agrees:
		if !o.Purged { // otherwise the quantities invoiced at each price are unknown
			o.checkTiers(b, o.Tolerance)
		}
	case incomparable:
		b.invoice.add(b.Line, Finding{Code: PriceNotCompared, OrderLine: line.label()}, "%s", c.obstacle)
		// If the order states a quantity but no price, there is nothing to compare.
		reference, _ := line.priceOn("")
		if b.measured && !b.bounded && !b.byValue && (reference.priced() || line.pool.open) {
			b.invoice.unverified = cmp.Or(b.invoice.unverified, "line "+b.label()+": "+c.obstacle)
		}
	case differs:
		o.noteRepriced(b, c)
		announced := ""
		if line.answer != nil && comparePrices(b.Line, b.currency(), line.answer, line.answerCurrency, o.Tolerance).verdict == agrees {
			announced = "; the supplier's response announced the new price"
		}
		f := Finding{Code: PriceDiffers, OrderLine: line.label(), Expected: money(c.expected), Actual: money(c.actual)}
		b.invoice.add(b.Line, f, "the price is %s per %s %s, but order %s states %s (tolerance %s%%)%s",
			f.Actual, rounded(c.per.Value), cmp.Or(c.per.Unit, "piece"), o.number, f.Expected, o.Tolerance, announced)
	}
}

// money returns a price with two to six decimal places.
func money(value decimal.Decimal) model.Number {
	if isShort(value) {
		return withPlaces(value, 2)
	}
	if cents := value.Round(2); cents.Equal(value.Round(6)) {
		return model.NumberOf(decimal.RequireFromString(cents.StringFixed(2)))
	}
	return rounded(value)
}
