package ubl

import (
	"fmt"

	"github.com/edigw/edigw/internal/doc/amounts"
)

// derive calculates every amount that the schema or EN 16931 demands.
func (o *out) derive() error {
	o.calc = amounts.Calculate(o.d, amounts.Export)
	c := &o.calc
	if c.Unconfirmed() {
		return &Unfit{fmt.Sprintf("line %d has neither an amount nor a price with a quantity in the same unit", c.Unpriced)}
	}
	if !c.Totals.Payable.Valid() && o.foreignPayable() == nil {
		return &Unfit{"the amount due is missing and cannot be calculated, because the document's amounts are in different currencies"}
	}
	for i := range o.d.Lines {
		if c.Tree.Omits(i) {
			o.add(LeftOut, "BG-25", i, "a group or information line, because its amount does not count towards the totals")
		}
	}
	if c.Flattened {
		o.tell(LeftOut, "", "the sub-line hierarchy (each sub-line is written as an ordinary line, because the line total includes the sub-lines)")
	}
	if c.MixedCurrencies {
		o.tell(Missing, "BT-5", "a common currency for all amounts (each amount keeps its original currency, so the amounts are not added up)")
	}
	c.Explain(func(term string, line int, text string) { o.add(Derived, term, line, text) })
	return nil
}
