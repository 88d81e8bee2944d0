package chain

import (
	"fmt"
	"slices"
)

// lineList holds indexes of a document's lines in ascending order.
type lineList struct {
	all    []int
	debits []int // those that take no goods back
}

func (list *lineList) add(d *Document, i int) {
	list.all = append(list.all, i)
	if !d.credits(&d.Lines[i]) {
		list.debits = append(list.debits, i)
	}
}

// sample returns the lines that matter if all but the given number get the same finding: as many as are reported, and the
// first debit, which decides the result.
func (list *lineList) sample(except int) []int {
	return slices.Concat(list.all[:min(len(list.all), except+maxPerCode)], list.debits[:min(len(list.debits), except+1)])
}

// lineGroup holds the lines that name no order and cite the same documents, themselves or in the header. Those for one item
// have the same relation to an order.
type lineGroup struct {
	lineList
	document *Document
	cites    map[Reference]bool

	byItem map[ItemNumber]*lineList // see items
	notIn  map[string]*lineList     // see missingFrom
}

func newLineGroup(d *Document, cites []Reference) *lineGroup {
	g := &lineGroup{document: d, cites: make(map[Reference]bool, len(cites))}
	for _, r := range cites {
		g.cites[r] = true
	}
	return g
}

// items returns the lines for each itemKey.
func (g *lineGroup) items() map[ItemNumber]*lineList {
	if g.byItem == nil {
		g.byItem = map[ItemNumber]*lineList{}
		for _, i := range g.all {
			item := g.document.Lines[i].itemKey()
			if g.byItem[item] == nil {
				g.byItem[item] = &lineList{}
			}
			g.byItem[item].add(g.document, i)
		}
	}
	return g.byItem
}

// missingFrom returns the lines for the items that none of the other documents has.
func (g *lineGroup) missingFrom(others []*member) *lineList {
	names := make([]string, len(others))
	for i, m := range others {
		names[i] = fmt.Sprintf("%p", m.index)
	}
	slices.Sort(names)
	key := fmt.Sprint(names)
	if g.notIn[key] == nil {
		list := &lineList{}
		for _, i := range g.all {
			item := g.document.Lines[i].itemKey()
			if !slices.ContainsFunc(others, func(m *member) bool { return m.index.itemCounts()[item] > 0 }) {
				list.add(g.document, i)
			}
		}
		if g.notIn == nil {
			g.notIn = map[string]*lineList{}
		}
		g.notIn[key] = list
	}
	return g.notIn[key]
}
