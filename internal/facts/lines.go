package facts

import (
	"cmp"
	"strings"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/documents"
)

// diffLines compares the values of the lines. Formats number and order lines differently, so lines are paired by the
// best evidence available. An invoice without lines, which only states its totals, differs from none.
func diffLines(a, b *Facts) (changes []compare.Change) {
	value, despatch := field{"lines.net_amount", "BT-131", "net amount", compare.Amount}, a.Class == documents.ClassDespatch
	if despatch {
		value = field{"lines.quantity", "BT-129", "quantity", compare.Quantity}
	} else if len(a.lines) == 0 || len(b.lines) == 0 {
		return nil
	}
	report := func(f field, no, before, after string) {
		c := f.change(before, after)
		c.Line = no
		changes = append(changes, c)
	}
	counterpart, taken := pairLines(a.lines, b.lines)
	for j := range b.lines {
		y := &b.lines[j]
		switch x := counterpart[j]; {
		case x == nil:
			if y.value.Sign() != 0 {
				report(value, y.no, "", y.text())
			}
		case x.value.Valid() && y.value.Valid() && !x.value.Decimal().Equal(y.value.Decimal()), differ(x.unit, y.unit):
			report(value, y.no, x.text(), y.text())
		case despatch && (differ(x.gtin, y.gtin) || differ(x.item, y.item) && (x.gtin == "" || y.gtin == "")):
			report(field{"lines.gtin", "BT-157", "item", compare.Item}, y.no, cmp.Or(x.gtin, x.item), cmp.Or(y.gtin, y.item))
		}
	}
	for i := range a.lines {
		if x := &a.lines[i]; !taken[i] && x.value.Sign() != 0 {
			report(value, x.no, x.text(), "")
		}
	}
	return changes
}

func differ(a, b string) bool { return a != b && a != "" && b != "" }

func (l *line) text() string { return strings.TrimSpace(l.value.String() + " " + l.unit) }

// amount returns the value without trailing zeros, or "" if there is none.
func (l *line) amount() string {
	if !l.value.Valid() {
		return ""
	}
	return l.value.Decimal().String()
}

// pairings give the keys by which lines are paired, from the best evidence to none. A key with an empty part pairs
// nothing. Pairing by number and item before pairing by value alone detects amounts that were swapped between lines.
var pairings = []func(*line) [2]string{
	func(l *line) [2]string { return [2]string{l.gtin, l.amount()} },
	func(l *line) [2]string { return [2]string{l.item, l.amount()} },
	func(l *line) [2]string { return [2]string{l.description, l.amount()} },
	func(l *line) [2]string { return [2]string{l.gtin, l.no} },
	func(l *line) [2]string { return [2]string{l.item, l.no} },
	func(l *line) [2]string { return [2]string{l.description, l.no} },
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
