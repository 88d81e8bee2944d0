package segments

import (
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
)

// The checks in this file compare the lines of a DESADV or 856, and report those that make an item's total uncertain.

// lineItem holds the GTIN, the supplier's number and the buyer's number of a line.
type lineItem [3]string

func itemOfLine(l *model.Line) lineItem { return lineItem{l.GTIN, l.SupplierItem, l.BuyerItem} }

// matches reports whether the items have a number in common, and differ in none.
func (a lineItem) matches(b lineItem) (shared bool) {
	for i := range a {
		if a[i] == "" || b[i] == "" {
			continue
		}
		if a[i] != b[i] {
			return false
		}
		shared = true
	}
	return shared
}

func namesNoItem(l *model.Line) bool {
	return itemOfLine(l) == lineItem{} && l.Description == "" && model.LineDetailOf(l).Items == nil
}

// checkSubLines reports sub-lines without a unique parent, and compares each parent with the sub-lines that divide it.
func (m *reader) checkSubLines() {
	lines := m.Doc.Lines
	type numberUse struct{ count, first int }
	numbers := map[string]numberUse{} // only those that sub-lines cite
	for i := range lines {
		if lines[i].SubOf != "" {
			numbers[lines[i].SubOf] = numberUse{}
		}
	}
	if len(numbers) == 0 {
		return
	}
	for i := len(lines) - 1; i >= 0; i-- {
		if use, cited := numbers[lines[i].No]; cited {
			numbers[lines[i].No] = numberUse{use.count + 1, i}
		}
	}
	parts := map[int]breakdown{}
	for i := range lines {
		l := &lines[i]
		switch parent := numbers[l.SubOf]; {
		case l.SubOf == "":
		case parent.count > 1:
			m.WarnOfLine("quantity-ambiguous", i, "it is a sub-line of line %s, but %d lines have that number",
				model.Shorten(l.SubOf), parent.count)
		case parent.count == 0 || parent.first >= i:
			m.WarnOfLine("quantity-ambiguous", i, "it is a sub-line of line %s, but no earlier line has that number",
				model.Shorten(l.SubOf))
		case namesNoItem(l) || itemOfLine(l).matches(itemOfLine(&lines[parent.first])):
			b := parts[parent.first]
			b.add(partKind{tag: "LIN"}, measured{l.Quantity, l.Unit})
			parts[parent.first] = b
		}
	}
	for i := range lines {
		if b := parts[i]; b != nil && lines[i].Quantity.Valid() { // otherwise the sub-lines count
			m.settleQuantity(i, b)
		}
	}
}

// maxOuterContainers bounds the containers with lines that are examined around each line.
const maxOuterContainers = 8

// checkRestatedTotals reports a line whose item recurs further inside the line's container, which is a package or an HL
// level. The line may be a total or loose goods. The quantities cannot tell which, because a total may be wrong.
//
// Containers count from 1. Container 0 is the message, which holds all others.
func (m *reader) checkRestatedTotals(parents []int, containerOf func(line int) int) {
	lines := m.Doc.Lines
	counts := func(i int) bool { return lines[i].SubOf == "" && lines[i].Quantity.Sign() != 0 }
	loaded := make([]bool, len(parents)+1)
	for i := range lines {
		if counts(i) {
			loaded[containerOf(i)] = true
		}
	}
	const none = -1
	outer := make([]int, len(parents)+1) // the nearest container around each that has lines
	outer[0] = none
	nested := false
	mapping.RootsFirst(parents, func(i int) {
		if outer[i+1] = outer[parents[i]]; loaded[parents[i]] {
			outer[i+1] = parents[i]
		}
		nested = nested || loaded[i+1] && outer[i+1] != none
	})
	if !nested {
		return
	}
	type goods struct {
		container int
		number    string
	}
	firstLine := map[goods]int{}
	for i := len(lines) - 1; i >= 0; i-- {
		for _, number := range itemOfLine(&lines[i]) {
			if number != "" && counts(i) {
				firstLine[goods{containerOf(i), number}] = i
			}
		}
	}
	reported := make([]bool, len(lines))
	for i := range lines {
		item := itemOfLine(&lines[i])
		for at, n := outer[containerOf(i)], 0; at != none && n < maxOuterContainers && counts(i); at, n = outer[at], n+1 {
			for _, number := range item {
				total, found := firstLine[goods{at, number}]
				if found && !reported[total] && item.matches(itemOfLine(&lines[total])) {
					reported[total] = true
					m.WarnOfLine("quantity-ambiguous", total, "packages or levels further inside list the same item; "+
						"if the line is their total, the goods are counted twice")
				}
			}
		}
	}
}
