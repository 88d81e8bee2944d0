package complete

import (
	"cmp"
	"slices"
	"strings"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/amounts"
	"github.com/edigw/edigw/internal/doc/model"
)

// unitOne is the unit of a quantity that counts nothing in particular.
const unitOne = "C62"

func (c *completion) completeLines() {
	for i := range c.d.Lines {
		l := &c.d.Lines[i]
		c.completePrice(l)
		c.completeUnits(l)
		c.fitPrice(l)
		if l.Detail != nil { // the quantity and price now include these
			l.Detail.Quantities = slices.DeleteFunc(slices.Clone(l.Detail.Quantities), func(q model.Quantity) bool {
				return q.Role == "factor" || q.Role == "duration"
			})
		}
		for _, code := range itemCodes(l) {
			if target, ok := c.mapped(Item, code); ok {
				l.BuyerItem = target
				c.derive("BT-156", FromMapping, "item %s for %s", target, code)
				break
			}
		}
		named := slices.ContainsFunc(model.LineDetailOf(l).Descriptions, func(t model.Text) bool { return len(strings.TrimSpace(t.Text)) > 3 })
		if !named && strings.TrimSpace(l.Description+l.GTIN+l.SupplierItem+l.BuyerItem) == "" {
			l.Description = "Line " + l.No
			c.derive("BT-153", FromInvoice, "the line number as the name of an item that has none")
		}
	}
}

// goodsOf returns the amount of a line before its allowances and charges.
func goodsOf(l *model.Line) decimal.Decimal {
	return l.NetAmount.Decimal().Sub(effectOf(model.LineDetailOf(l).AllowanceCharges))
}

// basisOf returns the quantity to which the price of a line applies.
func basisOf(l *model.Line) decimal.Decimal {
	if l.PriceBasis.Sign() > 0 {
		return l.PriceBasis.Decimal()
	}
	return decimal.NewFromInt(1)
}

// priceFor returns the price at which a quantity, which must not be zero, comes to goods within a cent.
func priceFor(goods, quantity decimal.Decimal) model.Number {
	return trimmed(goods.DivRound(quantity, max(8, int32(quantity.Truncate(0).NumDigits())+2)), 2)
}

// completePrice gives a line the quantity or price that it lacks, and moves the sign of a price to the quantity (BR-27).
func (c *completion) completePrice(l *model.Line) {
	goods := goodsOf(l)
	dropPrice := func() {
		l.Price, l.PriceBasis, l.PriceUnit = model.Number{}, model.Number{}, ""
	}
	for _, q := range model.LineDetailOf(l).Quantities {
		if q.Role == "free" && !l.Quantity.Valid() && goods.IsZero() {
			l.Quantity, l.Unit = q.Quantity, q.Unit
			dropPrice()
			c.derive("BT-129", FromInvoice, "the quantity of free goods as the quantity of their line")
		}
	}
	if !l.Quantity.Valid() && l.Price.Sign() != 0 {
		basis := basisOf(l)
		if q := goods.Mul(basis).DivRound(l.Price.Decimal(), 3); q.Mul(l.Price.Decimal()).DivRound(basis, 2).Equal(goods) {
			l.Quantity, l.Unit = trimmed(q, 0), cmp.Or(l.PriceUnit, l.Unit)
			c.derive("BT-129", FromInvoice, "the quantity of a line, calculated from its amount and price")
		}
	}
	if !l.Quantity.Valid() || l.Quantity.Sign() == 0 && !goods.IsZero() {
		l.Quantity = model.NewNumber(1, 0)
		dropPrice()
		c.derive("BT-129", FromInvoice, "quantity 1 for a line that has only an amount")
	}
	stated := l.Price
	if !stated.Valid() {
		dropPrice()
		if l.Price = model.NewNumber(0, 2); l.Quantity.Sign() != 0 {
			l.Price = priceFor(goods, l.Quantity.Decimal())
		}
		c.derive("BT-146", FromInvoice, "the price of a line, calculated from its amount and quantity")
	}
	if l.Price.Sign() < 0 {
		if l.Price = model.Neg(l.Price); l.Quantity.Sign() != goods.Sign() {
			l.Quantity = model.Neg(l.Quantity)
		}
		c.derive("BT-146", FromInvoice, "the sign of a negative price, moved to the quantity")
	}
	if stated.Sign() <= 0 && l.Price.Sign() != 0 {
		dropGrossPrice(l)
	}
}

// dropGrossPrice removes the gross price and its discount, which do not lead to a changed price.
func dropGrossPrice(l *model.Line) {
	if l.Detail != nil {
		l.Detail.Prices = nil
		l.Detail.AllowanceCharges = slices.DeleteFunc(l.Detail.AllowanceCharges, func(a model.AllowanceCharge) bool { return !a.Amount.Valid() })
	}
}

// lineTolerance is how far quantity times price may be from the amount of a line (PEPPOL-EN16931-R120).
var lineTolerance = decimal.New(2, -2)

// fitPrice makes the quantity and price of a line yield its amount. EN 16931 does not require that, but many ERPs
// multiply them and ignore the amount, and so would book a deduction as a cost.
func (c *completion) fitPrice(l *model.Line) {
	goods, product := goodsOf(l), l.Quantity.Decimal().Mul(l.Price.Decimal()).DivRound(basisOf(l), 2)
	if l.Quantity.Sign() == 0 || product.Sub(goods).Abs().LessThanOrEqual(lineTolerance) {
		return
	}
	if l.Quantity.Sign()*goods.Sign() < 0 {
		l.Quantity = model.Neg(l.Quantity)
		c.derive("BT-129", FromInvoice, "the sign of a quantity, taken from the amount of its line")
	}
	if product.Abs().Sub(goods.Abs()).Abs().GreaterThan(lineTolerance) {
		c.derive("BT-146", FromInvoice, "the price of line %s, calculated from its amount and quantity, instead of %s", l.No, l.Price)
		l.Price, l.PriceBasis, l.PriceUnit = priceFor(goods, l.Quantity.Decimal()), model.Number{}, ""
		dropGrossPrice(l)
	}
}

func (c *completion) completeUnits(l *model.Line) {
	sameUnit := l.PriceUnit != "" && model.SameUnit(l.PriceUnit, l.Unit)
	if l.Unit = cmp.Or(l.Unit, l.PriceUnit); l.Unit != "" {
		l.Unit = c.unit(l, model.LineDetailOf(l).RawUnit, l.Unit)
	} else if target, ok := c.mapped(Unit, NoUnit); ok {
		l.Unit = target
		c.derive("BT-130", FromMapping, "unit %s for a quantity without a unit", target)
	} else {
		l.Unit = unitOne
		c.derive("BT-130", FromInvoice, "unit %s (one) for a quantity without a unit", unitOne)
	}
	switch {
	case sameUnit:
		l.PriceUnit = l.Unit
	case l.PriceUnit != "":
		// An ERP multiplies the price by the invoiced quantity, so a price for another unit is recalculated.
		l.Price = model.Number{}
		c.completePrice(l)
	}
}

// effectOf returns the charges in list minus its allowances.
func effectOf(list []model.AllowanceCharge) decimal.Decimal {
	return amounts.EffectOf(list).Decimal()
}

func addLineNote(l *model.Line, text string) {
	detail := model.EnsureLineDetail(l)
	detail.Texts = append(slices.Clip(detail.Texts), model.Text{Role: "note", Text: text})
}

// trimmed returns n without trailing zeros beyond the given number of decimal places.
func trimmed(n decimal.Decimal, places int32) model.Number {
	for p := places; p < -n.Exponent(); p++ {
		if short := n.Round(p); short.Equal(n) {
			return model.NumberOf(short)
		}
	}
	return model.NumberOf(n)
}
