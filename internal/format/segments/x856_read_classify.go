package segments

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/format/mapping"
)

// X12 allows LIN and SN1 in any HL loop, so several levels may describe the same goods. Exactly one level on each path
// becomes their line. The levels above it are summaries, and those below it are its parts, such as lots, serial numbers
// and packages. The roles are decided before the levels are read.

// goodsRole is the relation of a level to the lines of the document.
type goodsRole uint8

const (
	roleOther goodsRole = iota // a summary, or a level without goods
	roleLine
	rolePart
)

// levelGoods describes the goods on a level. Levels are referred to by position, from 1; 0 is none.
type levelGoods struct {
	// Stated on the level.
	lin         *edi.Segment // its last LIN that names a product
	sn1         *edi.Segment
	description string
	quantity    measured
	destination string // its orders and parties, as an opaque key
	lot         bool   // it has a lot number or a shelf-life date
	several     bool   // it lists more than one product
	hasParty    bool
	childless   bool // HL04 is 0

	// Derived from the levels above it.
	parent  int
	source  int    // the nearest level that names its goods, or adds a product number to them
	same    bool   // it describes the goods of its parent
	variant string // the product numbers that it adds to those of its parent, as an opaque key

	// Derived from the levels below it.
	parts       breakdown
	total       measured // its quantity, or else that of its parts
	destined    string   // its destination, or else the first of its parts
	partVariant string   // the variant of a part, followed by that of its parts
	linesBelow  bool
	assorted    bool // its parts add different product numbers, as the sizes of a style do
	uncounted   bool // a part has no quantity
	doubtful    bool // its total counts parts once that may be different goods
	scattered   bool // its parts have different destinations
	unallocated bool // a part has only one of a destination and a quantity

	role    goodsRole
	owner   int  // the nearest line above it
	divided bool // each of its parts is a line
	batch   int  // of a part, while it is read: its position in LineDetail.Batches, from 1
}

// itemNumber is a pair of elements 235 and 234.
type itemNumber struct{ kind, value string }

// isProductNumber reports whether a qualifier of element 235 identifies a product, rather than a lot, a serial or heat
// number, an order, an origin or an engineering change.
func isProductNumber(kind string) bool {
	return !isLotX12(kind) && !slices.Contains([]string{"SN", "HN", "PO", "PL", "VO", "ON", "CH", "EC"}, kind)
}

// itemNumbers returns the 15 pairs that a LIN may have.
func itemNumbers(lin *edi.Segment) (list []itemNumber) {
	const lastElement = 31
	kind := ""
	for v := range lin.Values() {
		switch {
		case v.Element > lastElement:
			return list
		case v.Element < 2 || v.Repetition > 1 || v.Component > 1:
		case v.Element%2 == 0:
			kind = v.Text
		case kind != "" && model.TrimBlanks(v.Text) != "":
			list = append(list, itemNumber{kind, model.TrimBlanks(v.Text)})
			kind = ""
		}
	}
	return list
}

func namesProduct(list []itemNumber) bool {
	return slices.ContainsFunc(list, func(n itemNumber) bool { return isProductNumber(n.kind) })
}

// compareProducts reports whether two LIN segments have a product number in common, and whether they have different
// numbers of one kind.
func compareProducts(a, b []itemNumber) (shared, conflict bool) {
	for _, x := range a {
		if !isProductNumber(x.kind) {
			continue
		}
		shared = shared || slices.ContainsFunc(b, func(y itemNumber) bool { return y.value == x.value && isProductNumber(y.kind) })
		conflict = conflict || !slices.Contains(b, x) && slices.ContainsFunc(b, func(y itemNumber) bool { return y.kind == x.kind })
	}
	return shared, conflict
}

// productOf returns the item numbers of a level that is a source, with those that it inherits. They are parsed once,
// however many levels ask.
func (m *x856) productOf(source int) []itemNumber {
	const maxNumbers = 20 // keeps a chain of levels from growing the list
	list, known := m.products[source]
	if u := &m.uses[source-1]; !known && u.lin != nil {
		list = itemNumbers(u.lin)
		inherited := missingFrom(list, m.productAbove(u))
		list = append(list, inherited[:min(len(inherited), maxNumbers-len(list))]...)
		m.products[source] = list
	}
	return list
}

// productAbove returns the item numbers that a level inherits from its parent.
func (m *x856) productAbove(u *levelGoods) []itemNumber {
	if !u.same {
		return nil
	}
	return m.productOf(m.uses[u.parent-1].source)
}

// missingFrom returns the numbers whose kind and value both do not occur in known.
func missingFrom(known, numbers []itemNumber) []itemNumber {
	return slices.DeleteFunc(slices.Clone(numbers), func(n itemNumber) bool {
		return slices.ContainsFunc(known, func(k itemNumber) bool {
			return k.kind == n.kind || k.value == n.value && isProductNumber(k.kind) && isProductNumber(n.kind)
		})
	})
}

// variantKey returns the product numbers in a list as a key that does not depend on their order.
func variantKey(numbers []itemNumber) string {
	var values []string
	for _, n := range numbers {
		if isProductNumber(n.kind) {
			values = append(values, n.value+"~")
		}
	}
	slices.Sort(values)
	return strings.Join(values, "")
}

// hasNestedGoods reports whether goods may be described on more than one level. Otherwise the item levels are the lines.
func (m *x856) hasNestedGoods() bool {
	at := 0
	for i := range m.Places.Body.Segments {
		s := &m.Places.Body.Segments[i]
		if s.Is("HL") {
			l := &m.levels[at]
			at++
			belowItem := l.parent > 0 && m.levels[l.parent-1].nearest[kindAt("I")] > 0
			if l.parent > at || belowItem && !l.isPackage() {
				return true
			}
		} else if at > 0 && m.levels[at-1].kind != "I" && (s.Is("LIN") || s.Is("SN1") || s.Is("PRF") && m.levels[at-1].isPackage()) {
			return true
		}
	}
	return false
}

// classifyLevels decides the role of each level, and reports quantities that the roles leave in doubt.
func (m *x856) classifyLevels() {
	m.uses, m.products = make([]levelGoods, len(m.levels)), map[int][]itemNumber{}
	at := 0
	for i := range m.Places.Body.Segments {
		s := &m.Places.Body.Segments[i]
		if s.Is("HL") {
			at++
		}
		if at > 0 {
			m.survey(&m.uses[at-1], &m.levels[at-1], s)
		}
	}
	order := make([]int, 0, len(m.levels))
	parents := m.parents()
	mapping.RootsFirst(parents, func(i int) {
		order = append(order, i)
		m.linkGoods(i, parents[i])
	})
	for _, i := range slices.Backward(order) {
		m.addToParent(i)
	}
	for _, i := range order {
		m.assignRole(i)
	}
	m.checkLevels(order)
}

// maxKey is the length in bytes at which a destination or variant stops growing.
const maxKey = 256

// survey records what a segment states about the goods of its level.
func (m *x856) survey(u *levelGoods, l *level, s *edi.Segment) {
	destination := ""
	switch {
	case s.Is("HL"):
		u.childless = s.Get(4, 1) == "0"
	case s.Is("LIN"):
		numbers := itemNumbers(s)
		u.lot = u.lot || slices.ContainsFunc(numbers, func(n itemNumber) bool { return isLotX12(n.kind) })
		if namesProduct(numbers) {
			u.several = u.several || u.lin != nil && u.sn1 != nil
			u.lin = s
		}
	case s.Is("SN1"):
		n, _ := model.ParseNumber(model.TrimBlanks(s.Get(2, 1))) // sn1 reports an invalid number
		switch unit := unitX12(s.Get(3, 1)); {
		case !n.Valid():
		case u.sn1 == nil:
			u.sn1, u.quantity = s, measured{n, unit}
		case sameMeasure(unit, u.quantity.unit):
			u.quantity.Number = model.Add(u.quantity.Number, n)
		}
	case s.Is("PID") && u.description == "":
		u.description = model.TrimBlanks(s.Get(5, 1))
	case s.Is("DTM"):
		role := m.Role(roles.Dates, s.Get(1, 1))
		u.lot = u.lot || role == "expiry" || role == "best_before"
	case s.Is("REF"):
		role := m.Role(roles.References, s.Get(1, 1))
		if u.lot = u.lot || role == mapping.RoleBatch; role == "order" {
			destination = s.Get(2, 1) + "**"
		}
	case s.Is("PRF"):
		destination = s.Get(1, 1) + "*" + s.Get(2, 1) + "*" + s.Get(5, 1)
	case s.Is("N1") && !l.isPackage(): // a package keeps its own parties
		u.hasParty, destination = true, s.Get(2, 1)+"*"+s.Get(4, 1)
	}
	if destination != "" && len(u.destination) < maxKey {
		u.destination += destination + "~"
	}
}

// linkGoods decides whether level i describes the same goods as its parent. The levels above it have been linked.
func (m *x856) linkGoods(i, parent int) {
	u, l := &m.uses[i], &m.levels[i]
	standsAlone := l.kind == "I" || u.lin != nil
	if l.inferred && standsAlone && parent > 0 && m.levels[parent-1].nearest[kindAt("I")] > 0 {
		parent = 0 // only HL02 can put goods inside an item
	}
	if u.parent = parent; parent > 0 && parent <= i && m.uses[parent-1].source > 0 && !u.several {
		u.source, u.same = m.uses[parent-1].source, true
		if u.lin != nil {
			own, above := itemNumbers(u.lin), m.productOf(u.source)
			shared, conflict := compareProducts(own, above)
			if u.same = !conflict && (shared || m.isLotLevel(i)); u.same {
				u.variant = variantKey(missingFrom(above, own))
			}
		}
	}
	switch {
	case u.variant != "":
		u.description = cmp.Or(u.description, m.uses[u.source-1].description)
		u.source = i + 1
	case u.same:
	case standsAlone:
		u.source = i + 1
	default:
		u.source = 0
	}
}

// isLotLevel reports whether level i has a lot and a code of the partner's choice. Element 735 has no code for a lot.
func (m *x856) isLotLevel(i int) bool {
	return m.uses[i].lot && kindAt(m.levels[i].kind) == len(levelKinds)
}

// addToParent completes level i, whose children have been added to it, and adds it to its own parent.
func (m *x856) addToParent(i int) {
	u, kind := &m.uses[i], m.levels[i].kind
	if u.total = u.quantity; !u.total.Valid() {
		u.total = u.parts.total()
	}
	u.doubtful = !u.quantity.Valid() && u.total.Valid() && (u.doubtful || u.parts.mayBeDisjoint())
	if u.destination != "" {
		u.destined = u.destination
	}
	if u.parent == 0 {
		return
	}
	p := &m.uses[u.parent-1]
	listsGoods := kind == "I" || u.lin != nil && !(u.same && m.isLotLevel(i))
	p.linesBelow = p.linesBelow || u.linesBelow || listsGoods && (!u.same || u.total.Valid())
	if !u.same {
		return
	}
	if m.levels[i].isPackage() {
		kind = "P" // a pack beside a tare is not on it, so they add up
	}
	p.parts.add(partKind{"HL", kind}, u.total)
	p.doubtful = p.doubtful || u.doubtful
	p.uncounted = p.uncounted || !u.total.Valid()
	if variant := u.variant + u.partVariant[:min(len(u.partVariant), maxKey)]; variant != "" {
		p.assorted = p.assorted || u.assorted || p.partVariant != "" && p.partVariant != variant
		p.partVariant = variant
	}
	p.unallocated = p.unallocated || u.total.Valid() != (u.destined != "")
	if u.destined != "" {
		p.scattered = p.scattered || u.scattered || p.destined != "" && p.destined != u.destined
		p.destined = u.destined
	}
}

// isDivisible reports whether the parts of a level differ in destination or product, and each has its own quantity.
func (u *levelGoods) isDivisible() bool {
	return u.scattered && !u.unallocated || u.assorted && !u.uncounted
}

// assignRole decides the role of level i. The levels above it have theirs.
func (m *x856) assignRole(i int) {
	u, isItem, p := &m.uses[i], m.levels[i].kind == "I", &levelGoods{}
	if u.parent > 0 {
		p = &m.uses[u.parent-1]
	}
	if u.owner = p.owner; p.role == roleLine {
		u.owner = u.parent
	}
	switch {
	case u.same && p.role != roleOther:
		u.role = rolePart
	case u.owner > 0:
		if isItem { // a component of a kit
			u.role = roleLine
		}
	// The parties of an item level need a line: as parties of the document, they could change its issuer.
	case u.isDivisible() && !u.several && !(isItem && u.hasParty):
		u.divided = true
	case isItem, !u.linesBelow && (u.lin != nil || u.same && p.divided && u.total.Valid()):
		u.role = roleLine
	}
}

// checkLevels compares each stated quantity with those below it. Order lists the levels, parents first.
func (m *x856) checkLevels(order []int) {
	// The quantities of the lines below each level, and of those among them that have its goods.
	type linesBelow struct{ all, same quantitySum }
	below := map[int]linesBelow{}
	for _, i := range slices.Backward(order) {
		u, lines := &m.uses[i], below[i+1]
		delete(below, i+1)
		switch {
		case u.sn1 == nil:
		case u.role != roleOther && !u.several:
			if sum := u.parts.contradiction(u.quantity); sum.Valid() {
				m.Warn("quantity-total", u.sn1.Location(2, 1), "the levels below this one add up to %s, but SN102 is %s", sum, u.quantity.Number)
			}
		case u.role == roleOther && u.source > 0 && lines.all.Valid():
			m.checkSummary(i, lines.all, lines.same)
		}
		if u.role == roleLine {
			lines.all = quantitySum{measured: u.total}
			lines.same = lines.all
		}
		if u.parent > 0 && u.owner == 0 && lines.all.Valid() {
			sums := below[u.parent]
			if sums.all.addSum(lines.all); u.same {
				sums.same.addSum(lines.same)
			}
			below[u.parent] = sums
		}
	}
}

// checkSummary reports the quantity of level i, which is not a line, unless the lines below it account for it.
func (m *x856) checkSummary(i int, all, same quantitySum) {
	u := &m.uses[i]
	switch {
	case all.comparableTo(u.quantity) && all.equals(u.quantity.Number):
	case same.comparableTo(u.quantity):
		if !same.equals(u.quantity.Number) {
			m.Warn("quantity-total", u.sn1.Location(2, 1), "the lines below this level add up to %s, but SN102 is %s", same.Number, u.quantity.Number)
		}
	case same.Valid(): // the same goods in another unit
	case m.levels[i].isPackage(): // the number of the case or container itself
	default:
		m.Warn("quantity-ambiguous", u.sn1.Location(2, 1), "SN102 quantity %s is not counted, because the levels below it list other items", u.quantity.Number)
	}
}
