package model

// PerOne is the basis of a price per unit.
var PerOne = Number{small: 1, valid: true}

// Pricing is a price with its basis and the line's quantity in the unit of the price.
type Pricing struct{ Price, Basis, Quantity Number }

// Goods returns quantity × price ÷ basis, or an absent Number if either is unknown.
func (p Pricing) Goods() Number {
	if !p.Price.Valid() || !p.Quantity.Valid() {
		return Number{}
	}
	return Div(Mul(p.Quantity, p.Price), p.Basis)
}

func (l *Line) priced(price, basis Number, unit string) Pricing {
	if basis.Sign() <= 0 {
		basis = PerOne
	}
	p := Pricing{price, basis, l.quantityIn(unit)}
	if l.Detail == nil || !l.Quantity.Valid() {
		return p
	}
	if duration := l.quantityWithRole("duration"); duration != nil {
		p = l.prorated(p, duration, unit)
	}
	if factor := l.quantityWithRole("factor"); factor != nil && p.Quantity.Valid() {
		p.Quantity = Mul(p.Quantity, factor.Quantity)
	}
	return p
}

func (l *Line) quantityWithRole(role string) *Quantity {
	for i := range l.Detail.Quantities {
		if q := &l.Detail.Quantities[i]; q.Role == role {
			return q
		}
	}
	return nil
}

// timeRatios lists how many of the first unit the second can have, the usual number first.
var timeRatios = map[[2]string][]int64{
	{"DAY", "DAY"}: {1}, {"MON", "MON"}: {1}, {"ANN", "ANN"}: {1},
	{"DAY", "MON"}: {30, 31, 28, 29}, {"DAY", "ANN"}: {365, 366}, {"MON", "ANN"}: {12},
}

// prorated applies a price per unit of time to a duration. The line amount shows which length of the month or year the
// sender used.
func (l *Line) prorated(p Pricing, duration *Quantity, per string) Pricing {
	result := p
	for i, ratio := range timeRatios[[2]string{duration.Unit, per}] {
		candidate := Pricing{p.Price, Mul(p.Basis, NewNumber(ratio, 0)), Mul(l.Quantity, duration.Quantity)}
		if Near(candidate.Goods(), l.NetAmount, Hundredth) {
			return candidate
		}
		if i == 0 {
			result = candidate
		}
	}
	return result
}

// PricingOf returns the line's net price, or its gross price if it has none.
func PricingOf(l *Line) Pricing {
	if !l.Price.Valid() {
		return GrossPricingOf(l)
	}
	return l.priced(l.Price, l.PriceBasis, l.PriceUnit)
}

func GrossPricingOf(l *Line) Pricing {
	if l.Detail != nil {
		for i := range l.Detail.Prices {
			if p := &l.Detail.Prices[i]; p.Role == "gross" {
				return l.priced(p.Price, p.Basis, p.Unit)
			}
		}
	}
	return Pricing{}
}

// MisstatesPriceBasis reports whether the base quantity of the net price merely repeats the price or the quantity, while
// the line amount shows that the price is for one unit. A customary base quantity, such as 100, is always believed,
// because ignoring one is a common way to bill too much.
func (l *Line) MisstatesPriceBasis() bool {
	p := PricingOf(l)
	if !l.Price.Valid() || !l.NetAmount.Valid() || !p.Quantity.Valid() || l.PriceBasis.Sign() <= 0 ||
		!Near(p.Basis, p.Price, Number{}) && !Near(p.Basis, p.Quantity, Number{}) {
		return false
	}
	for _, customary := range [...]int64{1, 10, 12, 100, 144, 1000, 10000} {
		if Near(p.Basis, NewNumber(customary, 0), Number{}) {
			return false
		}
	}
	fits := func(goods Number) bool {
		adjusted := Add(goods, Adjust(LineDetailOf(l).AllowanceCharges, goods, l.Quantity).All)
		return Near(goods, l.NetAmount, Hundredth) || Near(adjusted, l.NetAmount, Hundredth)
	}
	return fits(Mul(p.Quantity, p.Price)) && !fits(p.Goods())
}

// ExplainsByRounding reports whether a price that rounds to p.price would give the stated amount instead of the
// calculated one. Prices are taken to have at least two decimal places.
func (p Pricing) ExplainsByRounding(calculated, stated, within Number) bool {
	slack := Div(Mul(Number{small: 5, scale: max(p.Price.scale, 2) + 1, valid: true}, p.Quantity), p.Basis)
	if slack.Sign() < 0 {
		slack = Neg(slack)
	}
	return p.Price.Sign() != 0 && Near(calculated, stated, Add(slack, within))
}

// adjustment is the sum of allowances (negative) and charges under each reading that guides use.
type adjustment struct {
	All       Number // each percentage is taken from the result of the entries before it
	Flat      Number // each percentage is taken from the original amount
	Settled   Number // without those that are billed back (UNCL 4471)
	Charges   Number // without allowances
	Recap     Number // the entries that only sum up others (MOA+131), which the fields above omit
	Estimated bool   // an entry has no amount, so a mismatch proves nothing
}

// maxCompounded bounds the percentages that are applied in sequence, since each adds decimal places.
const maxCompounded = 8

// Adjust adds up allowances and charges. A percentage without a basis applies to of, and a rate without a quantity to
// quantity; either may be absent. Entries that only describe the price (MOA+509, BT-147) are ignored.
func Adjust(list []AllowanceCharge, of, quantity Number) (sum adjustment) {
	for i := range list {
		a := &list[i]
		amount, flat := a.Amount, a.Amount
		switch recap := AmountWithRole(a.Amounts, "allowances_and_charges"); {
		case amount.Valid():
		case InPrice(a):
			continue
		case a.Percent.Valid() && a.Basis.Valid():
			amount = Mul(Mul(a.Basis, a.Percent), Hundredth)
			flat = amount
		case a.Percent.Valid() && of.Valid() && i < maxCompounded:
			amount, flat = Mul(Mul(Add(of, sum.All), a.Percent), Hundredth), Mul(Mul(of, a.Percent), Hundredth)
			sum.Estimated = sum.Estimated || len(list) > 1 || !quantity.Valid()
		case a.Rate.Valid() && (a.Quantity.Valid() || quantity.Valid()):
			if amount = Mul(a.Rate, quantity); a.Quantity.Valid() {
				amount = Mul(a.Rate, a.Quantity)
			}
			if a.RateBasis.Sign() > 0 {
				amount = Div(amount, a.RateBasis)
			}
			flat, sum.Estimated = amount, true
		case recap.Valid():
			if !a.Charge && recap.Sign() > 0 {
				recap = Neg(recap)
			}
			sum.Recap = Add(sum.Recap, recap)
			continue
		default:
			sum.Estimated = true
			continue
		}
		if a.Charge {
			sum.Charges = Add(sum.Charges, amount)
		} else {
			amount, flat = Neg(amount), Neg(flat)
		}
		sum.All, sum.Flat = Add(sum.All, amount), Add(sum.Flat, flat)
		if a.Settlement != "1" && a.Settlement != "01" {
			sum.Settled = Add(sum.Settled, amount)
		}
	}
	return sum
}

// InPrice reports whether an allowance or charge describes the price rather than the line.
func InPrice(a *AllowanceCharge) bool { return AmountWithRole(a.Amounts, "price_discount").Valid() }

// SettledOutside reports whether the settlement code of an allowance or charge (UNTDID 4471) is neither "off invoice" nor
// "to be paid by the customer".
func SettledOutside(a *AllowanceCharge) bool {
	return a.Settlement != "" && a.Settlement != "2" && a.Settlement != "6"
}

func AmountWithRole(list []Amount, role string) Number {
	for i := range list {
		if list[i].Role == role {
			return list[i].Amount
		}
	}
	return Number{}
}

var Hundredth = Number{small: 1, scale: 2, valid: true}

// AdjustedAmount returns the line's amount after its allowances and charges, and the part of that amount that is
// charges. If the line states no amount, it is calculated from the quantity and price. It is absent if the line has no
// allowance or charge with a value, or if the net price already reflects them.
func (l *Line) AdjustedAmount() (amount, charges Number) {
	if l.Detail == nil || len(l.Detail.AllowanceCharges) == 0 {
		return Number{}, Number{}
	}
	goods, gross := PricingOf(l).Goods(), GrossPricingOf(l).Goods()
	a := Adjust(l.Detail.AllowanceCharges, goods, l.Quantity)
	switch {
	case l.NetAmount.Valid():
		return l.NetAmount, a.Charges
	case !goods.Valid() || !a.Settled.Valid() || gross.Valid() && !Near(gross, goods, Number{}):
		return Number{}, Number{}
	}
	return Add(goods, a.Settled), a.Charges
}

// AllTaxes is the code of X12 element 963 for the sum of all taxes.
const AllTaxes = "TX"

// TaxSum returns the index of the entry that is the sum of the other taxes, or -1 if there is none.
func TaxSum(taxes []Tax) int {
	at := -1
	for i := range taxes {
		if taxes[i].Type != AllTaxes || !taxes[i].Amount.Valid() {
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

// ImpliedAmount returns the amount that follows from the line's quantity, price, allowances and charges, rounded to two
// decimal places. It is absent if the line has no quantity or no price.
func (l *Line) ImpliedAmount() Number {
	goods := PricingOf(l).Goods()
	if !goods.Valid() {
		return Number{}
	}
	return NumberOf(Add(goods, Adjust(LineDetailOf(l).AllowanceCharges, goods, l.Quantity).All).Decimal().Round(2))
}
