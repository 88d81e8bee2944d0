package chain

import (
	"cmp"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
)

// countParts sets the quantity of a response line to the sum of the parts that the supplier has not rejected. The
// source line counts only the parts that are accepted now, without those that are backordered or on hold.
func (l *Line) countParts(source *model.Line) {
	const balanceBackordered = "BP" // ACK01: the stated quantity is shipped, and the rest follows
	const quantityChanged = "IQ"
	var kept, rejected, restated, largest decimal.Decimal
	changed := false
	stated, rest, unit := false, false, source.Unit
	parts := cmp.Or(source.Detail, &noDetail).Schedules
	for _, part := range parts {
		if part.Status == "" {
			continue
		}
		if unit = cmp.Or(unit, part.Unit); unitOf(cmp.Or(part.Unit, unit)) != unitOf(unit) {
			return
		}
		if part.Status == model.StatusRejected {
			rejected = rejected.Add(part.Quantity.Decimal())
			continue
		}
		kept, stated = kept.Add(part.Quantity.Decimal()), stated || part.Quantity.Valid()
		largest, changed = decimal.Max(largest, part.Quantity.Decimal()), changed || part.RawStatus == quantityChanged
		if part.RawStatus == "IP" || part.RawStatus == "DR" { // a new price or date
			restated = restated.Add(part.Quantity.Decimal())
		}
		rest = rest || part.RawStatus == balanceBackordered || !part.Quantity.Valid() && len(parts) > 1
	}
	if rest && source.Ordered.Valid() {
		kept, stated = decimal.Max(kept, source.Ordered.Decimal().Sub(rejected)), true
	}
	// Answers about the price and the date can be about the same goods as another answer. They never raise the quantity.
	overlap := restated.IsPositive() && source.Ordered.Valid() && kept.Add(rejected).GreaterThan(source.Ordered.Decimal())
	switch {
	case overlap && changed:
		kept = kept.Sub(restated)
	case overlap:
		kept = decimal.Max(largest, kept.Sub(restated), source.Ordered.Decimal().Sub(rejected))
	}
	switch {
	case !stated:
	case len(l.Quantities) == 0:
		l.Quantities = []Quantity{{kept, unit}}
	case kept.GreaterThan(l.Quantities[0].Value), overlap:
		l.Quantities, l.Amount = []Quantity{{kept, unit}}, model.Number{} // the amount was for the other quantity
	}
}
