package segments

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
)

// placedLine is a line that is not a level of its own.
type placedLine struct{ line, level int } // positions from 1

// current returns the line that LIN, SN1 and PID describe, or nil.
func (m *x856) current() *model.Line {
	if m.goods > 0 {
		return &m.Doc.Lines[m.goods-1]
	}
	return m.Line
}

// openGoods starts a line on the current level. The level's other segments keep describing the package or the order.
func (m *x856) openGoods() {
	l := model.AddLine(m.Doc)
	m.OpenedLine()
	if m.Line != nil {
		m.Line = l
	}
	m.goods, m.described = len(m.Doc.Lines), false
	if m.at > 0 {
		m.levels[m.at-1].goods = m.goods
		m.placed = append(m.placed, placedLine{m.goods, m.at})
	}
}

// holdsLines reports whether goods on the current level are lines.
func (m *x856) holdsLines() bool {
	return m.Line != nil || len(m.kin) == 0 || m.at > 0 && m.uses != nil && m.uses[m.at-1].role == roleLine
}

// lineOf returns the last line of a level, or 0. Both count from 1.
func (m *x856) lineOf(level int) int { return m.levels[level-1].goods }

// openGoodsOfLevel starts the line or the part that the level in s is, unless it waits for its LIN.
func (m *x856) openGoodsOfLevel(s *segment) {
	l := &m.levels[m.at-1]
	if m.uses == nil {
		if l.kind == "I" {
			m.openItem()
		}
		return
	}
	u := &m.uses[m.at-1]
	if u.owner > 0 && l.kind == "I" && m.uses[u.parent-1].childless {
		m.Warn("quantity-ambiguous", s.Location(2, 1), "the item is counted as part of the item above it, although HL04 of its parent denies that it has children")
	}
	switch {
	case u.role == rolePart:
		m.openPart(u, l)
	case u.role == roleLine && l.kind == "I":
		m.openItem()
	case u.role == roleLine && u.lin == nil:
		m.openGoods()
	}
}

// openPart makes the segments of the current level describe the line above it. A level with a lot is a batch, unless it
// is inside one.
func (m *x856) openPart(u *levelGoods, l *level) {
	u.batch = m.uses[u.parent-1].batch
	if l.isPackage() || m.lineOf(u.owner) == 0 {
		return
	}
	m.goods, m.part = m.lineOf(u.owner), u
	if l.kind == "I" {
		m.Line = m.current()
	}
	if u.lot && u.batch == 0 {
		if b := m.openBatch(); !u.quantity.Valid() {
			b.Quantity, b.Unit = u.total.Number, u.total.unit
		}
	}
}

func (m *x856) openBatch() *model.Batch {
	d := model.EnsureLineDetail(m.current())
	d.Batches = append(d.Batches, model.Batch{})
	m.part.batch = len(d.Batches)
	return m.batch()
}

// batch returns the batch that the current level describes, or nil.
func (m *x856) batch() *model.Batch {
	if m.part == nil || m.part.batch == 0 {
		return nil
	}
	return &m.current().Detail.Batches[m.part.batch-1]
}

// addToBatch adds a lot or serial number to the current batch. A further lot number begins a further batch.
func (m *x856) addToBatch(number string, isSerial bool) {
	switch b := m.batch(); {
	case isSerial:
		b.Serials = append(b.Serials, number)
	case b.Number == "" || b.Number == number:
		b.Number = number
	default:
		m.openBatch().Number = number
	}
}

// lin856 reads LIN: 01 line number, then pairs of qualifier and item number. A further LIN on one level is a further
// line, unless it only adds a lot number.
func (m *x856) lin856(s *segment) {
	if m.part != nil {
		m.partLIN(s)
		return
	}
	if !m.holdsLines() {
		m.containerLIN(s)
		return
	}
	if l := m.current(); l == nil {
		m.openGoods()
	} else if m.described && l.Quantity.Valid() && namesProduct(itemNumbers(s.Segment)) {
		m.openGoods()
	}
	l := m.current()
	m.lineNumber(l, s)
	m.described = true
	itemsX12(l, s, 2)
}

// partLIN adds the numbers of a part to its batch or line, except those that the levels above it have.
func (m *x856) partLIN(s *segment) {
	known := m.productAbove(m.part)
	eachItemX12(s, 2, func(value, kind string) {
		switch value = model.TrimBlanks(value); {
		case m.batch() != nil && (isLotX12(kind) || kind == "SN"):
			m.addToBatch(value, kind == "SN")
		case isProductNumber(kind) && slices.Contains(known, itemNumber{kind, value}):
		case isProductNumber(kind) && m.uses[m.part.owner-1].assorted: // it does not identify the whole line
			listItemX12(m.current(), value, kind)
		default:
			itemX12(m.current(), value, kind)
		}
	})
}

// lineNumber takes the line's number from element 1, unless the line has a different one.
func (m *x856) lineNumber(l *model.Line, s *segment) {
	if no := model.TrimBlanks(s.peek(1, 1)); l.No == "" || l.No == no {
		l.No = model.TrimBlanks(s.get(1, 1))
	}
}

// containerLIN reads a LIN that summarises the goods of a package or order. Its lot numbers apply to that level.
func (m *x856) containerLIN(s *segment) {
	list, found := &m.Doc.Detail.References, false
	if m.PackageAt > 0 {
		list = &model.EnsurePackageDetail(m.CurrentPackage()).References
	}
	for e := 2; e < min(s.elements(), maxTracked); e += 2 {
		if isLotX12(s.peek(e, 1)) && model.TrimBlanks(s.peek(e+1, 1)) != "" {
			r := model.Reference{Role: "batch", Qualifier: s.get(e, 1), Number: model.TrimBlanks(s.get(e+1, 1))}
			*list, found = append(*list, r), true
			m.markings.add(m.at, model.Batch{Number: r.Number})
		}
	}
	if !found {
		m.other(s)
	}
}

// sn1 reads SN1: 01 line number, 02 and 03 quantity shipped and its unit, 04 shipped to date, 05 ordered.
func (m *x856) sn1(s *segment) {
	shipped, unit := m.real(s, 2), s.get(3, 1)
	if m.current() == nil && m.holdsLines() {
		m.openGoods()
	}
	l, p := m.current(), m.CurrentPackage()
	m.shipmentStatus(s, l != nil && m.part == nil && !l.Quantity.Valid())
	switch {
	case m.part != nil && shipped.Valid():
		m.partQuantity(model.Quantity{Role: "despatched", Qualifier: "SN102", Quantity: shipped, Unit: unitX12(unit)})
		return
	case l == nil && p != nil && shipped.Valid():
		model.EnsurePackageDetail(p).Quantities = append(model.EnsurePackageDetail(p).Quantities, model.Quantity{Role: "despatched", Qualifier: "SN102", Quantity: shipped, Unit: unitX12(unit)})
		return
	case l != nil && l.Quantity.Valid() && shipped.Valid() && sameMeasure(l.Unit, unitX12(unit)):
		m.warnOfSecondQuantity(s.Location(2, 1), shipped, l.Quantity)
		m.other(s)
		m.keep(m.wholeSegment(s))
		s.read.exempt = true // it has been reported
		return
	case l == nil || m.part != nil || l.Quantity.Valid():
		if m.other(s); shipped.Valid() {
			m.Note("quantity-unmapped", s.Location(2, 1), "SN102 quantity %s does not belong to a line, or its line already has a quantity; the segment cannot be mapped and is stored in the field \"other\"", shipped)
			m.keep(m.wholeSegment(s))
			s.read.exempt = true // it has been reported
		}
		return
	}
	m.lineNumber(l, s)
	if l.Unit = unitX12(unit); l.Unit != unit {
		model.EnsureLineDetail(l).RawUnit = unit
	}
	l.Quantity, l.Ordered = shipped, m.real(s, 5)
	if unit := unitX12(s.getIf(l.Ordered.Valid(), 6, 1)); unit != "" && unit != l.Unit {
		model.EnsureLineDetail(l).Quantities = append(model.EnsureLineDetail(l).Quantities, model.Quantity{Role: "ordered", Qualifier: "SN105", Quantity: l.Ordered, Unit: unit})
	}
	if soFar := m.real(s, 4); soFar.Valid() {
		model.EnsureLineDetail(l).Quantities = append(model.EnsureLineDetail(l).Quantities, model.Quantity{Role: "despatched_to_date", Qualifier: "SN104", Quantity: soFar, Unit: l.Unit})
	}
}

// shipmentStatus interprets SN108, which has the codes of ACK01. The code itself remains unmapped. wholeLine says that the
// segment describes the current line, rather than a part or a total of lines.
func (m *x856) shipmentStatus(s *segment, wholeLine bool) {
	code := model.TrimBlanks(s.peek(8, 1))
	switch status := itemStatus(code); {
	case code == "":
	case status == "":
		m.Warn("status-unknown", s.Location(8, 1), "line status %q is unknown; the quantity counts as despatched", model.Shorten(code))
	case wholeLine:
		mapping.SetDespatchStatus(m.current(), status)
	case mapping.WithholdsGoods(status):
		m.Warn("quantity-ambiguous", s.Location(8, 1), "status %s says that these goods were not despatched, but they are "+
			"not one whole line, so no quantity is reduced", code)
	}
}

// partQuantity stores the quantity of a part with its batch and its package, or else lists it with its line.
func (m *x856) partQuantity(q model.Quantity) {
	b, parent := m.batch(), m.part.parent-1
	ofBatch := b != nil && m.part.lot && !b.Quantity.Valid()
	ofPackage := m.levels[parent].isPackage() && m.uses[parent].sn1 == nil && m.uses[parent].role == rolePart
	if ofBatch {
		b.Quantity, b.Unit = q.Quantity, q.Unit
	}
	if ofPackage {
		p := m.Doc.Packages[m.levels[parent].pack-1].Detail
		p.Quantities = append(p.Quantities, q)
	}
	if !ofBatch && !ofPackage {
		listPartQuantity(m.current(), q)
	}
}

// sdq reads SDQ, the quantities by store, for the line of the current level.
func (m *x856) sdq(s *segment) {
	line := m.Line
	if m.goods > 0 {
		m.Line = m.current()
	}
	m.other(s)
	m.Line = line
}

// completeLines gives each line the values that other levels state for it.
func (m *x856) completeLines() {
	for i := range m.uses {
		u := &m.uses[i]
		switch {
		case u.role == roleLine && m.lineOf(i+1) > 0:
			m.completeLine(m.lineOf(i+1)-1, u)
			m.linkComponents(i, u)
		case u.role == rolePart && m.levels[i].order != "" && m.lineOf(u.owner) > 0:
			m.orderFromPart(m.lineOf(u.owner)-1, m.levels[i].order, &m.uses[u.owner-1])
		}
	}
}

// completeLine gives line i the product of the summary above it and the quantity of its parts, if it lacks them.
func (m *x856) completeLine(i int, u *levelGoods) {
	l := &m.Doc.Lines[i]
	if !l.Quantity.Valid() && u.total.Valid() && !u.several {
		l.Quantity, l.Unit = u.total.Number, u.total.unit
	}
	if u.scattered {
		m.WarnOfLine("quantity-ambiguous", i, "the levels below it name several orders or parties, but its quantity cannot be divided among them")
	}
	if u.assorted {
		m.WarnOfLine("quantity-ambiguous", i, "the levels below it name several products, but its quantity cannot be divided among them")
	}
	if u.doubtful {
		m.warnOfDisjointParts(i)
	}
	if !u.same {
		return
	}
	l.Description = cmp.Or(l.Description, mapping.Repeatable(m.uses[u.source-1].description))
	inherited := m.productAbove(u)
	if u.lin != nil {
		inherited = missingFrom(itemNumbers(u.lin), inherited)
	}
	for _, weak := range [...]bool{false, true} {
		for _, n := range inherited {
			ofOrder := n.kind == "PO" && l.OrderReference == "" || n.kind == "PL" && l.OrderLine == ""
			if isWeakItem(n.kind) == weak && (isProductNumber(n.kind) || ofOrder) {
				itemX12(l, mapping.Repeatable(n.value), mapping.Repeatable(n.kind))
			}
		}
	}
}

// linkComponents makes the lines of level i sub-lines of the item above it, if there is one. LIN01 is optional, so an
// item without a number is numbered after the position of its level.
func (m *x856) linkComponents(i int, u *levelGoods) {
	if u.owner == 0 || m.lineOf(u.owner) == 0 {
		return
	}
	kit := &m.Doc.Lines[m.lineOf(u.owner)-1]
	if kit.No == "" {
		kit.No = "HL" + strconv.Itoa(u.owner)
	}
	for line := m.levels[i].line; line <= m.lineOf(i+1); line++ {
		m.Doc.Lines[line-1].SubOf = kit.No
	}
}

// orderFromPart gives line i the order that one of its parts cites.
func (m *x856) orderFromPart(i int, order string, owner *levelGoods) {
	l := &m.Doc.Lines[i]
	if l.OrderReference = cmp.Or(l.OrderReference, order); l.OrderReference != order && !owner.scattered {
		m.WarnOfLine("quantity-ambiguous", i, "it cites order %s, but a level below it cites order %s", model.Shorten(l.OrderReference), model.Shorten(order))
	}
}

// placeLines gives lines that are not levels the package and order of their level, and settles the batches and stores
// of all lines.
func (m *x856) placeLines(within []inherited) {
	for _, p := range m.placed {
		l, in := &m.Doc.Lines[p.line-1], within[p.level-1]
		if l.Package = in.pack; l.OrderReference == "" {
			l.OrderReference = in.order
		}
	}
	for i := range m.Doc.Lines {
		l := &m.Doc.Lines[i]
		settleBatches(l)
		var stores breakdown
		for _, s := range model.LineDetailOf(l).Schedules {
			stores.add(partKind{tag: "SDQ"}, measured{s.Quantity, s.Unit})
		}
		m.settleQuantity(i, stores)
		if l.Quantity.Valid() && namesNoItem(l) {
			m.WarnOfLine("quantity-ambiguous", i, "no level names the item of the quantity %s", l.Quantity)
		}
	}
}
