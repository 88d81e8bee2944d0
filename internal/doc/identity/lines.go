package identity

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/shipment"
)

// line is a line item. Its value is the net amount in an invoice, and the quantity in other documents.
type line struct {
	no, gtin, item, description, unit string
	buyerItem                         string
	value                             model.Number
	statedPrice                       model.Number // of an invoice line; it only explains a different value
	quantity                          string       // of an invoice line; unsigned, because a credit may have its sign on the price
	batch                             string
	invoiced                          bool
	counts                            bool   // towards the totals of an invoice
	price, delivery                   string // of a line of an order or response; the price is per unit
}

func linesOf(d *model.Document) (lines []line) {
	payable := msgtype.ClassOf(d.Class).Payable
	subLines := model.SubLinesOf(d, func(i int) model.Number { return d.Lines[i].NetAmount }) != model.SubLinesExcluded
	for i := range d.Lines {
		l := &d.Lines[i]
		if l.SubOf != "" && !l.NetAmount.Valid() {
			continue
		}
		x := line{no: cmp.Or(l.No, strconv.Itoa(i+1)), gtin: strings.TrimLeft(l.GTIN, "0"), item: identifier(l.SupplierItem),
			description: l.Description, unit: unit(l.Unit), value: l.Quantity, batch: l.Batch, buyerItem: identifier(l.BuyerItem)}
		if payable {
			x.value, x.quantity, x.batch = netAmount(l), strings.TrimPrefix(plain(l.Quantity), "-"), ""
			x.invoiced = true
			x.statedPrice, x.counts = l.Price, model.Counts(l, subLines)
		}
		if d.Detail.Order != nil {
			x.price, x.delivery = unitPrice(l), deliveryOf(l)
		}
		lines = append(lines, x)
	}
	return lines
}

// countedOf returns the lines that count, which may be the argument itself.
func countedOf(lines []line) []line {
	skipped := func(l line) bool { return !l.counts }
	switch {
	case !slices.ContainsFunc(lines, skipped):
		return lines
	case !slices.ContainsFunc(lines, func(l line) bool { return l.counts }):
		return nil
	}
	return slices.DeleteFunc(slices.Clone(lines), skipped)
}

func unitPrice(l *model.Line) string {
	if l.Price.Valid() && l.PriceBasis.Sign() > 0 {
		return l.Price.Decimal().Div(l.PriceBasis.Decimal()).String()
	}
	return plain(l.Price)
}

// deliveryOf lists the requested delivery dates of a line, and its schedules.
func deliveryOf(l *model.Line) string {
	if l.Detail == nil {
		return ""
	}
	var parts []string
	for _, date := range l.Detail.Dates {
		if date.Role == "requested_delivery" {
			parts = append(parts, date.Day())
		}
	}
	for _, s := range l.Detail.Schedules {
		part := plain(s.Quantity) + " " + s.Location.Value
		if len(s.Dates) > 0 {
			part += " " + s.Dates[0].Day()
		}
		parts = append(parts, strings.Join(strings.Fields(part), " "))
	}
	return strings.Join(parts, ", ")
}

// netAmount returns the line's net amount. An 810 rarely states one, so it is calculated where quantity and price
// determine it.
func netAmount(l *model.Line) model.Number {
	if l.NetAmount.Valid() {
		return l.NetAmount
	}
	quantity := l.PricedQuantity()
	if !quantity.Valid() || !l.Price.Valid() || hasBillableAdjustment(l) {
		return l.NetAmount
	}
	amount := quantity.Decimal().Mul(l.Price.Decimal())
	if l.PriceBasis.Sign() > 0 {
		amount = amount.Div(l.PriceBasis.Decimal())
	}
	return model.NumberOf(amount.Round(2))
}

// piece is the one code for the several that mean a piece.
const piece = "C62"

func unit(code string) string {
	if shipment.IsPiece(code) {
		return piece
	}
	return code
}

var (
	amountField   = field{"lines.net_amount", "BT-131", "net amount", compare.Amount}
	quantityField = field{"lines.quantity", "BT-129", "quantity", compare.Quantity}
	itemField     = field{"lines.gtin", "BT-157", "item", compare.Item}
	priceField    = field{"lines.price", "BT-146", "price", compare.Price}
	batchField    = field{"lines.batch", "lot", "lot", compare.Item}
)

// diffLines compares the lines of two whole documents. Formats number and order lines differently, so lines are paired
// by the best evidence available. An invoice without lines, which only states its totals, differs from none.
// Across formats, it is enough that the lines that count are equal, because a converter may drop the others.
func diffLines(a, b *Facts) []compare.Change {
	x, y, payable := a.body, b.body, msgtype.ClassOf(a.Class).Payable
	changes := diffLineLists(x.lines, y.lines, payable)
	if len(changes) > 0 && a.Format != b.Format && len(x.counted) > 0 && len(y.counted) > 0 &&
		len(x.counted)+len(y.counted) < len(x.lines)+len(y.lines) {
		return diffLineLists(x.counted, y.counted, payable)
	}
	return changes
}

func diffLineLists(before, after []line, payable bool) (changes []compare.Change) {
	value := quantityField
	if payable {
		if value = amountField; len(before) == 0 || len(after) == 0 {
			return nil
		}
	}
	report := func(f field, no, before, after string) {
		c := f.change(before, after)
		c.Line = no
		changes = append(changes, c)
	}
	text := func(l *line) string {
		if payable {
			return l.value.String()
		}
		return strings.TrimSpace(l.value.String() + " " + l.unit)
	}
	differs := func(x, y string) bool { return compareText(x, y) == differ }
	counterpart, taken := pairLines(before, after)
	causes := map[int]compare.Facet{} // by index in changes
	for j := range after {
		y := &after[j]
		switch x := counterpart[j]; {
		case x == nil:
			if y.value.Sign() != 0 {
				report(value, y.no, "", text(y))
			}
		case differs(x.amount(), y.amount()), !payable && differs(x.unit, y.unit):
			if cause, known := amountCause(x, y); known {
				causes[len(changes)] = cause
			}
			report(value, y.no, text(x), text(y))
		case differs(x.gtin, y.gtin) || differs(x.item, y.item) && (x.gtin == "" || y.gtin == ""):
			report(itemField, y.no, cmp.Or(x.gtin, x.item), cmp.Or(y.gtin, y.item))
		case differs(x.quantity, y.quantity) && cmp.Or(x.unit, piece) == cmp.Or(y.unit, piece):
			report(quantityField, y.no, x.quantity, y.quantity)
		case differs(x.batch, y.batch):
			report(batchField, y.no, x.batch, y.batch)
		case differs(x.price, y.price):
			report(priceField, y.no, x.price, y.price)
		case differs(x.delivery, y.delivery):
			report(deliveryField, y.no, x.delivery, y.delivery)
		}
	}
	for i := range before {
		if x := &before[i]; !taken[i] && x.value.Sign() != 0 {
			report(value, x.no, text(x), "")
		}
	}
	// Drifts are grouped by facet, so a price change must not stand for a line that changed in an unknown way.
	for i := range changes {
		if _, known := causes[i]; !known && changes[i].Facet == compare.Amount {
			return changes
		}
	}
	for i, cause := range causes {
		changes[i].Facet = cause
	}
	return changes
}

// amountCause reports whether the price or the quantity alone explains why the amounts of two invoice lines differ.
func amountCause(x, y *line) (cause compare.Facet, known bool) {
	price, quantity := compareText(plain(x.statedPrice), plain(y.statedPrice)), compareText(x.quantity, y.quantity)
	switch {
	case cmp.Or(x.unit, piece) != cmp.Or(y.unit, piece), compareText(x.gtin, y.gtin) == differ, compareText(x.item, y.item) == differ:
		return "", false
	case price == differ && quantity == agree:
		return compare.Price, true
	case price == agree && quantity == differ:
		return compare.Quantity, true
	}
	return "", false
}

// amount returns the value without trailing zeros, or "" if there is none.
func (l *line) amount() string { return plain(l.value) }

// pairings give the keys by which lines are paired, from the best evidence to none. A key with an empty part pairs
// nothing. Pairing by number and item before pairing by value alone detects amounts that were swapped between lines.
var pairings = []func(*line) [2]string{
	func(l *line) [2]string {
		return [2]string{cmp.Or(l.gtin, l.item), l.amount() + " " + l.quantity + " " + l.batch}
	},
	func(l *line) [2]string { return [2]string{l.gtin, l.amount()} },
	func(l *line) [2]string { return [2]string{l.item, l.amount()} },
	func(l *line) [2]string { return [2]string{l.description, l.amount()} },
	func(l *line) [2]string { return [2]string{l.gtin, l.no} },
	func(l *line) [2]string { return [2]string{l.item, l.no} },
	func(l *line) [2]string { return [2]string{l.description, l.no} },
	func(l *line) [2]string { return [2]string{l.quantity, l.amount()} },
	func(l *line) [2]string { return [2]string{"value", l.amount()} },
	func(l *line) [2]string { return [2]string{"number", l.no} },
	func(*line) [2]string { return [2]string{"any", "line"} },
}

// pairLines returns the line of a that corresponds to each line of b, or nil, and which lines of a were paired.
func pairLines(a, b []line) (counterpart []*line, taken []bool) {
	counterpart, taken = make([]*line, len(b)), make([]bool, len(a))
	for _, keyOf := range pairings {
		free := map[[2]string][]int{}
		for i := range a {
			if taken[i] {
				continue
			}
			if key := keyOf(&a[i]); key[0] != "" && key[1] != "" {
				free[key] = append(free[key], i)
			}
		}
		for j := range b {
			if counterpart[j] != nil || len(free) == 0 {
				continue
			}
			if key := keyOf(&b[j]); len(free[key]) > 0 {
				i := free[key][0]
				counterpart[j], taken[i], free[key] = &a[i], true, free[key][1:]
			}
		}
	}
	return counterpart, taken
}
