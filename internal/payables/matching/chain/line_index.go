package chain

import (
	"slices"

	"github.com/shopspring/decimal"
)

// lineIndex holds what a comparison needs to know about all lines of a document. With it, the comparison of one order of a
// collective invoice reads only the lines that may belong to that order.
type lineIndex struct {
	*Document
	orders    map[string]*orderCitation // by the number as written
	spellings numberIndex[string]       // the keys of orders

	// Indexes of the lines that name no order.
	orderless []int
	byCited   map[Reference][]int // those that cite a document
	loose     []int               // the others

	citesInvoice bool // in the header or in a line
	hasDebit     bool // a line does not take goods back

	items  map[ItemNumber]int   // see itemCounts
	byItem map[ItemNumber][]int // see looseByItem
	notIn  map[*lineIndex][]int // see looseNotIn
	total  *decimal.Decimal     // see lineSum
}

// orderCitation lists the places in a document that name one order number.
type orderCitation struct {
	inHeader int
	lines    []int
}

func indexLines(d *Document) *lineIndex {
	x := &lineIndex{Document: d, orders: map[string]*orderCitation{}}
	x.citesInvoice = slices.ContainsFunc(d.Cites, Reference.isInvoice)
	for _, number := range d.Orders {
		x.citation(number).inHeader++
	}
	for i := range d.Lines {
		l := &d.Lines[i]
		x.citesInvoice = x.citesInvoice || slices.ContainsFunc(l.Cites, Reference.isInvoice)
		x.hasDebit = x.hasDebit || !d.credits(l)
		if l.Order != "" {
			c := x.citation(l.Order)
			c.lines = append(c.lines, i)
			continue
		}
		x.orderless = append(x.orderless, i)
		if len(l.Cites) == 0 {
			x.loose = append(x.loose, i)
		}
		for _, r := range l.Cites {
			if x.byCited == nil {
				x.byCited = map[Reference][]int{}
			}
			x.byCited[r] = append(x.byCited[r], i)
		}
	}
	return x
}

func (x *lineIndex) citation(number string) *orderCitation {
	if x.orders[number] == nil {
		x.orders[number] = &orderCitation{}
	}
	return x.orders[number]
}

// spellingsOf returns the order numbers in the document that may be spellings of the given one.
func (x *lineIndex) spellingsOf(order string) (list []string) {
	if x.orders[order] != nil {
		list = []string{order}
	}
	if len(list) == len(x.orders) {
		return list
	}
	if x.spellings.spellings[0] == nil {
		for number := range x.orders {
			x.spellings.add(number, number)
		}
	}
	list = append(list, x.spellings.findAll(order)...)
	slices.Sort(list)
	return slices.Compact(list)
}

// itemCounts returns the number of lines for each itemKey.
func (x *lineIndex) itemCounts() map[ItemNumber]int {
	if x.items == nil {
		x.items = map[ItemNumber]int{}
		for i := range x.Lines {
			x.items[x.Lines[i].itemKey()]++
		}
	}
	return x.items
}

// looseByItem returns the loose lines for each itemKey.
func (x *lineIndex) looseByItem() map[ItemNumber][]int {
	if x.byItem == nil {
		x.byItem = map[ItemNumber][]int{}
		for _, i := range x.loose {
			item := x.Lines[i].itemKey()
			x.byItem[item] = append(x.byItem[item], i)
		}
	}
	return x.byItem
}

// looseNotIn returns the loose lines for the items that another document does not have, in no particular order.
func (x *lineIndex) looseNotIn(other *lineIndex) []int {
	list, known := x.notIn[other]
	if known {
		return list
	}
	for item, lines := range x.looseByItem() {
		if other.itemCounts()[item] == 0 {
			list = append(list, lines...)
		}
	}
	if x.notIn == nil {
		x.notIn = map[*lineIndex][]int{}
	}
	x.notIn[other] = list
	return list
}

// lineSum returns the sum of the stated line amounts.
func (x *lineIndex) lineSum() decimal.Decimal {
	if x.total == nil {
		var sum decimal.Decimal
		for i := range x.Lines {
			sum = sum.Add(x.Lines[i].Total.Decimal())
		}
		x.total = &sum
	}
	return *x.total
}
