package docwrite

import (
	"cmp"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/draft"
)

// partSum adds up the lots or schedules of a line.
type partSum struct {
	sum  decimal.Decimal
	n    int
	open bool // a part has no quantity, or another unit than the line
}

func (s *partSum) add(l *model.Line, quantity model.Number, unit string) {
	s.n++
	if !quantity.Valid() || unit != "" && cmp.Or(synonyms[unit], unit) != cmp.Or(synonyms[l.Unit], l.Unit) {
		s.open = true
		return
	}
	s.sum = s.sum.Add(quantity.Decimal())
}

func (s *partSum) fits(l *model.Line) bool {
	order := s.sum.Abs().Cmp(l.Quantity.Decimal().Abs())
	return s.n == 0 || order == 0 || order < 0 && s.open
}

// checkParts rejects lots and schedules that contradict the quantity of their line.
func (j *job) checkParts(l *model.Line) {
	if l.Detail == nil || !l.Quantity.Valid() {
		return
	}
	const text = "the %s add up to %s, but the quantity of the line is %s; correct one of them"
	var lots, schedules, byPlace, byDate partSum
	for _, b := range l.Detail.Batches {
		lots.add(l, b.Quantity, b.Unit)
	}
	if !lots.fits(l) {
		j.report(&l.Detail.Batches, draft.Inconsistent, text, "lots", lots.sum, l.Quantity)
	}
	for _, s := range l.Detail.Schedules {
		if schedules.add(l, s.Quantity, s.Unit); s.Location.Value != "" {
			byPlace.add(l, s.Quantity, s.Unit)
		} else {
			byDate.add(l, s.Quantity, s.Unit)
		}
	}
	// An order may split the whole quantity twice, by destination and by date.
	if !schedules.fits(l) && (!byPlace.fits(l) || !byDate.fits(l)) {
		j.report(&l.Detail.Schedules, draft.Inconsistent, text, "schedules", schedules.sum, l.Quantity)
	}
}
