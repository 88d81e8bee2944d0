package segments

import (
	"slices"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
)

// A QTY after the LOC, SGP or PCI of a line belongs to that segment group (D.96A groups 18 to 20), and states the part of
// the line that goes to one place, is in one container or has one marking. EANCOM requires the parts to add up.

// despatchQuantities are the roles that can give a despatch line its quantity, in ascending order of preference.
var despatchQuantities = [3]string{"invoiced", "delivered", "despatched"}

// linePart is the segment group of a line that is being read.
type linePart struct {
	partKind                 // its tag is "" before the line's first group
	quantity  model.Quantity // its first despatched quantity
	location  model.Identifier
	firstDate int // the index in LineDetail.Dates of its first date
}

// openPart begins a segment group of the current line, if there is one.
func (m *desadv) openPart(s *segment) {
	if m.Line == nil {
		return
	}
	m.closePart()
	m.part.tag = s.tag
	if s.tag == "LOC" || s.tag == "PCI" {
		m.part.code = s.peek(1, 1)
	}
	if d := m.Line.Detail; d != nil {
		m.part.firstDate = len(d.Dates)
	}
}

func (m *desadv) closePart() {
	p := m.part
	m.part = linePart{}
	if p.tag == "" || p.tag == "DGS" { // dangerous goods need not be all of the line
		return
	}
	q := measured{p.quantity.Quantity, p.quantity.Unit}
	m.parts.add(p.partKind, q)
	if p.tag != "LOC" || !q.Valid() {
		return
	}
	d := model.EnsureLineDetail(m.Line)
	mapping.AddSchedule(m.Line, model.Schedule{Quantity: q.Number, Unit: q.unit, Location: p.location,
		Dates: append([]model.Date(nil), d.Dates[p.firstDate:]...)})
	if d.Dates = d.Dates[:p.firstDate]; p.firstDate == 0 {
		d.Dates = nil
	}
}

func (m *desadv) qty(s *segment) {
	q, ok := m.quantityOf(s)
	switch l := m.Line; {
	case !ok:
	case l == nil && m.PackageAt > 0:
		p := model.EnsurePackageDetail(m.CurrentPackage())
		p.Quantities = append(p.Quantities, q)
	case l == nil:
		m.other(s)
	case m.part.tag != "":
		m.partQuantity(q, s)
	default:
		if m.quantityRank > 0 && q.Qualifier == m.quantityBy && sameMeasure(q.Unit, l.Unit) {
			m.warnOfSecondQuantity(s.Location(1, 2), q.Quantity, l.Quantity)
		}
		m.lineQuantity(q, &despatchQuantities)
	}
}

// partQuantity reads a QTY in a segment group of a line.
func (m *desadv) partQuantity(q model.Quantity, s *segment) {
	const splitQuantity = "11" // UNTDID 6063
	l, first := m.Line, &m.part.quantity
	despatched := slices.Contains(despatchQuantities[:], q.Role) || q.Qualifier == splitQuantity && q.Role == "information"
	b := m.batch()
	ofBatch := m.part.tag == "PCI" && b != nil && !b.Quantity.Valid()
	switch {
	case q.Role == "ordered":
		m.orderedParts.add(m.part.partKind, measured{q.Quantity, q.Unit})
		d := model.EnsureLineDetail(l)
		d.Quantities = append(d.Quantities, q)
	case !despatched: // such as the contents of each marked package
		m.lineQuantity(q, &despatchQuantities)
	case ofBatch:
		b.Quantity, b.Unit = q.Quantity, q.Unit
		s.code(1, 1, "12")
		if first.Quantity.Valid() { // a further batch of the same PCI
			m.parts.add(m.part.partKind, measured{first.Quantity, first.Unit})
		}
		*first = q
	case first.Quantity.Valid():
		restates := q.Qualifier != first.Qualifier && model.Sub(q.Quantity, first.Quantity).Sign() == 0
		if sameMeasure(q.Unit, first.Unit) && !restates {
			m.warnOfSecondQuantity(s.Location(1, 2), q.Quantity, first.Quantity)
		}
		listPartQuantity(l, q)
	case m.part.tag == "LOC":
		*first = q
		s.code(1, 1, splitQuantity, "12")
	default:
		*first = q
		listPartQuantity(l, q)
	}
}

// settleParts completes and checks the quantities of the current line.
func (m *desadv) settleParts() {
	m.closePart()
	m.settleQuantity(len(m.Doc.Lines)-1, m.parts)
	if ordered := m.orderedParts.total(); !m.Line.Ordered.Valid() && sameMeasure(ordered.unit, m.Line.Unit) {
		m.Line.Ordered = ordered.Number
	}
	m.parts, m.orderedParts = m.parts[:0], m.orderedParts[:0]
}

// linkSubLine gives a line that is marked as a sub-line (5495), but names no parent, the last main line.
func (m *desadv) linkSubLine(s *segment) {
	switch l := m.Line; {
	case l.SubOf != "":
	case s.peek(4, 1) != "1":
		m.mainLine = l.No
	case m.mainLine == "":
		m.Warn("quantity-ambiguous", s.Location(4, 1), "the sub-line has no numbered main line, so it counts as a line of its own")
	default:
		l.SubOf = mapping.Repeatable(m.mainLine)
		s.get(4, 1)
	}
}
