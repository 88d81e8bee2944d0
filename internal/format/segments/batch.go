package segments

import (
	"cmp"
	"slices"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
)

// AddBatch adds a batch number to the line. The first is the line's own; if there are several, all are listed in the
// detail.
func addBatch(l *model.Line, number string) {
	switch {
	case number == "" || number == l.Batch:
	case l.Batch == "":
		l.Batch = number
	default:
		d := model.EnsureLineDetail(l)
		if len(d.Batches) == 0 {
			d.Batches = append(d.Batches, model.Batch{Number: l.Batch, BestBefore: l.BestBefore, Expiry: d.Expiry})
		}
		d.Batches = append(d.Batches, model.Batch{Number: number})
	}
}

// shelfLife returns a batch that holds only the best-before or expiry date, and false for any other date.
func shelfLife(date model.Date) (model.Batch, bool) {
	switch day := date.Day(); {
	case day == "": // such as a month, which a column of days cannot hold
	case date.Role == "best_before":
		return model.Batch{BestBefore: day}, true
	case date.Role == "expiry":
		return model.Batch{Expiry: day}, true
	}
	return model.Batch{}, false
}

// takeShelfLife sets the best-before or expiry date of b, or of the line if b is nil, unless it has one. A date that
// follows the line's second batch number belongs to that batch if the first batch had a date too. The result reports
// whether nothing is left of the date to store.
func takeShelfLife(l *model.Line, date model.Date, b *model.Batch) bool {
	day, ok := shelfLife(date)
	if !ok {
		return false
	}
	own := model.Batch{BestBefore: l.BestBefore}
	if d := l.Detail; d != nil {
		if own.Expiry = d.Expiry; b == nil && len(d.Batches) > 1 && batchesOverlap(&d.Batches[0], &day) {
			b = &d.Batches[len(d.Batches)-1]
		}
	}
	switch {
	case b != nil && !batchesOverlap(b, &day):
		fillBatch(b, &day)
	case b == nil && !batchesOverlap(&own, &day):
		fillLine(l, &day)
	default:
		return false
	}
	return date.Value == date.Day() && date.End == "" && date.Zone == ""
}

// batchesOverlap reports whether both batches have a value in the same field.
func batchesOverlap(b *model.Batch, o *model.Batch) bool {
	return b.Number != "" && o.Number != "" || b.BestBefore != "" && o.BestBefore != "" || b.Expiry != "" && o.Expiry != "" ||
		b.Quantity.Valid() && o.Quantity.Valid()
}

// batchesAgree reports whether the two may describe the same goods: no field has two different values, and at most one has a
// quantity.
func batchesAgree(b *model.Batch, o *model.Batch) bool {
	same := func(x, y string) bool { return x == "" || y == "" || x == y }
	return same(b.Number, o.Number) && same(b.BestBefore, o.BestBefore) && same(b.Expiry, o.Expiry) &&
		!(b.Quantity.Valid() && o.Quantity.Valid())
}

// fillBatch copies the values of o to the empty fields of b.
func fillBatch(b *model.Batch, o *model.Batch) {
	b.Number, b.BestBefore, b.Expiry = cmp.Or(b.Number, o.Number), cmp.Or(b.BestBefore, o.BestBefore), cmp.Or(b.Expiry, o.Expiry)
	if !b.Quantity.Valid() {
		b.Quantity, b.Unit = o.Quantity, o.Unit
	}
	b.Serials = append(b.Serials, o.Serials...)
}

// fillLine copies the number and dates of b to the empty fields of the line.
func fillLine(l *model.Line, b *model.Batch) {
	l.Batch, l.BestBefore = cmp.Or(l.Batch, b.Number), cmp.Or(l.BestBefore, b.BestBefore)
	if b.Expiry != "" && model.EnsureLineDetail(l).Expiry == "" {
		l.Detail.Expiry = b.Expiry
	}
}

// mergeBatches joins consecutive markings into batches. EANCOM gives the number and each date a PCI group of its own, in
// either order. If joining leaves a date or quantity without a number, the grouping is unclear, and the markings stay
// apart.
func mergeBatches(marks []model.Batch) []model.Batch {
	marks = slices.DeleteFunc(marks, func(b model.Batch) bool { return !batchesOverlap(&b, &b) && b.Serials == nil })
	join := func(list []model.Batch, belongs func(b, next *model.Batch) bool) (joined []model.Batch) {
		for _, next := range list {
			if n := len(joined); n > 0 && belongs(&joined[n-1], &next) {
				fillBatch(&joined[n-1], &next)
				continue
			}
			next.Serials = slices.Clip(next.Serials)
			joined = append(joined, next)
		}
		return joined
	}
	merged := join(marks, func(b, next *model.Batch) bool { return !batchesOverlap(b, next) })
	merged = join(merged, func(b, next *model.Batch) bool { return b.Number == next.Number && batchesAgree(b, next) })
	if len(merged) > 1 && slices.ContainsFunc(merged, func(b model.Batch) bool { return b.Number == "" }) {
		return marks
	}
	return merged
}

// settleBatches merges the line's batches, and moves a single one without a quantity to the line's own fields.
func settleBatches(l *model.Line) {
	d := l.Detail
	if d == nil || d.Batches == nil {
		return
	}
	d.Batches = mergeBatches(d.Batches)
	own := model.Batch{Number: l.Batch, BestBefore: l.BestBefore, Expiry: d.Expiry}
	switch {
	case len(d.Batches) == 0:
	case len(d.Batches) == 1 && !d.Batches[0].Quantity.Valid() && batchesAgree(&own, &d.Batches[0]):
		fillLine(l, &d.Batches[0])
		d.Serials = append(d.Serials, d.Batches[0].Serials...)
	default:
		listed := slices.ContainsFunc(d.Batches, func(b model.Batch) bool { return b.Number == l.Batch })
		if l.Batch != "" && !listed && slices.ContainsFunc(d.Batches, func(b model.Batch) bool { return b.Number != "" }) {
			d.Batches = slices.Insert(d.Batches, 0, own)
		}
		model.SummarizeBatches(l)
		return
	}
	if d.Batches = nil; d.Expiry == "" && len(d.Serials) == 0 && model.IsEmptyDetail(d) {
		l.Detail = nil
	}
}

// markings collects the batch numbers and shelf-life dates of packages or levels, by position from 1.
type markings map[int][]model.Batch

func (k *markings) add(node int, b model.Batch) {
	if node == 0 || len(b.Number) > model.MaxIndexed {
		return
	}
	if *k == nil {
		*k = markings{}
	}
	(*k)[node] = append((*k)[node], b)
}

// handDown gives lines the markings of the packages or levels that contain them, if all lines in the container are of
// the same item. The markings of a mixed container cannot be attributed, and stay only with the container. Parents has
// the parent of each node, and nodeOf returns the node of a line; both count from 1, with 0 for none.
func (k markings) handDown(lines []model.Line, parents []int, nodeOf func(line int) int) {
	if len(k) == 0 {
		return
	}
	type contents struct {
		first          *model.Line
		several, mixed bool
	}
	in := make([]contents, len(parents)+1)
	for i := range lines {
		for l, at := &lines[i], nodeOf(i); at > 0 && l.SubOf == ""; at = parents[at-1] {
			c, before := &in[at], in[at]
			if c.first == nil {
				c.first = l
			} else if c.several = true; !sameItem(c.first, l) {
				c.mixed = true
			}
			if *c == before { // nor will its ancestors change
				break
			}
		}
	}
	handed := make([][]model.Batch, len(parents)+1)
	mapping.RootsFirst(parents, func(i int) {
		own, above := mergeBatches(k[i+1]), handed[parents[i]]
		switch c := in[i+1]; {
		case len(own) == 0:
			own = above
		case c.mixed, c.several && len(own) > 1:
			own = nil
		case len(own) == 1 && len(above) == 1 && batchesAgree(&own[0], &above[0]):
			fillBatch(&own[0], &above[0])
		}
		handed[i+1] = own
	})
	for i := range lines {
		l, batches := &lines[i], handed[nodeOf(i)]
		switch {
		case len(batches) == 0 || l.SubOf != "" || l.Detail != nil && len(l.Detail.Batches) > 0:
		case len(batches) == 1 && (l.Batch == "" || batches[0].Number == "" || batches[0].Number == l.Batch):
			fillLine(l, &batches[0])
		case l.Batch == "":
			model.EnsureLineDetail(l).Batches = batches
			model.SummarizeBatches(l)
		}
	}
}

func sameItem(a, b *model.Line) bool {
	return a.GTIN == b.GTIN && a.SupplierItem == b.SupplierItem && a.BuyerItem == b.BuyerItem &&
		(a.GTIN != "" || a.SupplierItem != "" || a.BuyerItem != "")
}
