package due

import (
	"maps"
	"slices"

	"github.com/edigw/edigw/internal/doc/amounts"
	"github.com/edigw/edigw/internal/doc/model"
)

// Instalment is a part of the amount due with its own due date.
type Instalment struct {
	DueDate string // CCYY-MM-DD
	Amount  model.Number
}

func (i Instalment) String() string { return i.DueDate + " " + i.Amount.String() }

// maxInstalments allows monthly payments for ten years.
const maxInstalments = 120

// shareOf returns the part of the amount due that a term covers. It is absent if the term does not say.
func (c *calculation) shareOf(t *model.PaymentTerm) model.Number {
	for _, a := range t.Amounts {
		if !slices.Contains([]string{"deferred", "discount", "discount_basis"}, a.Role) && (a.Currency == "" || a.Currency == c.d.Currency) {
			return a.Amount
		}
	}
	if t.Percent.Sign() > 0 && (t.Of == "" || t.Of == "7") { // UNTDID 5245: percentage of the invoice
		return amounts.PercentOf(c.payable, t.Percent)
	}
	return model.Number{}
}

// isPartial reports whether a term may cover less than the amount due.
func (c *calculation) isPartial(t model.PaymentTerm) bool {
	share := c.shareOf(&t)
	return t.Type == termInstalment || c.format == model.FormatX12 && t.Code == "04" ||
		dayOf(t.Dates, "deferred") != "" || model.AmountWithRole(t.Amounts, "deferred").Valid() ||
		share.Valid() && !share.Decimal().Abs().Equal(c.payable.Decimal().Abs())
}

// instalmentsOf returns the payments that the terms request, by date. It returns nil unless each has a date and they add
// up to the amount due. One of several may omit its amount.
func (c *calculation) instalmentsOf(terms []model.PaymentTerm) (list []Instalment) {
	byDay := map[string]model.Number{}
	rest := c.payable
	var open []string
	add := func(day string, amount model.Number) {
		if !amount.Valid() {
			open = append(open, day)
		}
		byDay[day] = model.Add(byDay[day], amount)
		rest = model.Sub(rest, amount)
	}
	for i := range terms {
		t := &terms[i]
		day, _ := c.dueByTerm(t)
		share := c.shareOf(t)
		if later, amount := dayOf(t.Dates, "deferred"), model.AmountWithRole(t.Amounts, "deferred"); later != "" || amount.Valid() {
			if day == "" && !amount.Valid() {
				amount = share
			}
			if later == "" && t.Code != "04" && model.Sub(amount, c.payable).Sign() == 0 {
				add(day, amount) // ITD10 only repeats the total of an ordinary term
				continue
			}
			add(later, amount)
			if day == "" {
				continue
			}
		}
		add(day, share)
	}
	days := slices.Sorted(maps.Keys(byDay))
	switch {
	case days[0] == "" || len(days) > maxInstalments:
		return nil
	case len(open) == 1 && len(days) > 1:
		add(open[0], rest)
	case len(open) == 0 && model.Near(rest, model.Number{}, model.NewNumber(int64(len(terms)), 2)):
		add(days[len(days)-1], rest)
	default:
		return nil
	}
	for _, day := range days {
		if byDay[day].Sign() <= 0 {
			return nil
		}
		list = append(list, Instalment{day, byDay[day]})
	}
	return list
}
