package scan

import (
	"slices"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
)

// excess is what an invoice bills beyond its order or despatches, together with other invoices.
type excess struct {
	first  chain.Finding
	amount model.Number // an estimate, with tax
}

func excessesIn(links []chain.Link) map[*chain.Document]excess {
	excesses := map[*chain.Document]excess{}
	var totals []chain.Total
	for _, l := range links { // each order precedes its documents
		if l.Document.ID == l.Order {
			totals = l.Totals
		}
		if findings := slices.DeleteFunc(chain.Warnings(l.Findings), func(f chain.Finding) bool { return !f.Shared }); len(findings) > 0 {
			excesses[l.Document] = excess{findings[0], excessOf(l.Document, findings, totals)}
		}
	}
	return excesses
}

// excessOf returns the share of an invoice's total that the findings concern. If that is unknown, it returns the total.
func excessOf(d *chain.Document, findings []chain.Finding, totals []chain.Total) model.Number {
	if d.NetTotal.Sign() == 0 {
		return d.GrossTotal
	}
	byLine := map[string]decimal.Decimal{} // a line may exceed both the order and the despatches
	for _, f := range findings {
		over := f.Actual.Decimal().Sub(f.Expected.Decimal())
		if f.Code == chain.ExceedsOrder || f.Code == chain.ExceedsDespatch {
			line := lineOf(d, f)
			if line == nil || !line.Total.Valid() {
				return d.GrossTotal
			}
			over = valueOf(over, line, f.OrderLine, totals)
		}
		byLine[f.Line] = decimal.Max(byLine[f.Line], over)
	}
	net := decimal.Zero
	for _, value := range byLine {
		net = net.Add(value)
	}
	return model.NumberOf(net.Mul(d.GrossTotal.Decimal()).DivRound(reportedValue(d, findings), 2))
}

// reportedValue returns the net total of d. Findings stop at a limit, and then it returns only the value of the lines up to
// the last finding, so that the others count at the same rate.
func reportedValue(d *chain.Document, findings []chain.Finding) decimal.Decimal {
	const limit = 50 // for each code
	last := findings[len(findings)-1]
	value, line := decimal.Zero, lineOf(d, last)
	if line != nil && len(slices.DeleteFunc(slices.Clone(findings), func(f chain.Finding) bool { return f.Code != last.Code })) == limit {
		for i := 0; i < len(d.Lines) && d.Lines[i].Position <= line.Position; i++ {
			value = value.Add(d.Lines[i].Total.Decimal())
		}
	}
	if value.IsZero() {
		return d.NetTotal.Decimal()
	}
	return value
}

// valueOf returns the part of a line's amount that bills a quantity in the unit of an order line. For another unit, it returns
// the whole amount.
func valueOf(quantity decimal.Decimal, line *chain.Line, orderLine string, totals []chain.Total) decimal.Decimal {
	i := slices.IndexFunc(totals, func(t chain.Total) bool { return slices.Contains(t.OrderLines, orderLine) })
	for _, q := range line.Quantities {
		if i >= 0 && q.Unit == totals[i].Unit && q.Value.GreaterThan(quantity) {
			return line.Total.Decimal().Mul(quantity).Div(q.Value)
		}
	}
	return line.Total.Decimal()
}
