package segments

import (
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
)

// The actions of a line in an order change (UNTDID 1229).
const (
	actionAdded   = "1"
	actionDeleted = "2"
	actionChanged = "3"
	actionNone    = "4"
)

func mapX860(ic *edi.Interchange, i int, b *edi.Body, by *mapping.Reading) (*model.Document, []*edi.Error) {
	return readX850(ic, i, b, model.ClassOrderChange, "BCH", by)
}

// bch reads the rest of BCH: 02 the type of order, 04 its release, 05 the number of the change, 06 the date of the order,
// 07 the request, 08 the contract, 09 the seller's order, 11 the date of the change.
func (m *x850) bch(s *segment) {
	d := m.Doc
	d.TypeCode, m.order.RawType = mapping.TypeOrderChange, s.get(2, 1)
	if d.Function == "1" || d.Function == "17" {
		m.CancelOrder(m.order, s.get(1, 1))
	}
	m.headOrder(s, 3, 6)
	m.headReference(s, 4, "order_release")
	m.headReference(s, 5, "order_change")
	m.headReference(s, 7, "")
	m.headReference(s, 8, "contract")
	m.headReference(s, 9, "supplier_order")
	if m.issueDate(s, 11); d.IssueDate == "" {
		m.issueDate(s, 6)
	}
}

// poc reads POC: 01 the line of the order, 02 the kind of change, 03 the quantity ordered, 04 the quantity left to
// receive, 05 their unit, 06 and 07 the price and its basis, and from 08 on item numbers in pairs.
func (m *x850) poc(s *segment) {
	l := m.addItem()
	l.No, l.Price = model.TrimBlanks(s.get(1, 1)), m.real(s, 6)
	m.unit(l, s.get(5, 1))
	m.priceBasis(l, s.get(7, 1))
	itemsX12(l, s, 8)

	code, ordered, left := s.get(2, 1), m.real(s, 3), m.real(s, 4)
	d := model.EnsureLineDetail(l)
	d.Action, l.Quantity = changeOfLine(code, ordered, left, m.Guide.Profile == "retail-x12")
	if d.Action == "" {
		d.Action = "x12:" + code
		m.Warn("status-unknown", s.Location(2, 1), "change type %q with these quantities has no certain meaning, so the new "+
			"quantity of the line is unknown; ask the partner to send it in both POC03 and POC04", model.Shorten(code))
	} else {
		s.code(2, 1, "AI", "DI", "NC", "CA", "PC", "PQ", "QI", "QD")
	}
	for i, n := range [...]model.Number{ordered, left} {
		if n.Valid() && n != l.Quantity {
			d.Quantities = append(d.Quantities, model.Quantity{Role: "information", Qualifier: elementName(s, 3+i), Quantity: n, Unit: l.Unit})
		}
	}
}

// changeOfLine interprets POC02 (element 670) with POC03 and POC04. It returns the action, which is empty if it is
// uncertain, and the new quantity of the line, which is absent if it does not change. Guides disagree on which of the
// two elements has the new quantity. Retail guides may also put the size of an increase or decrease in POC04.
func changeOfLine(code string, ordered, left model.Number, retail bool) (action string, quantity model.Number) {
	switch code {
	case "DI", "CF": // CF cancels the order that was sent before
		return actionDeleted, quantity
	case "NC":
		return actionNone, quantity
	case "PC", "PR", "CT", "RS", "CB", "CC", "CE", "CG", "RA": // of the price, dates, terms, allowances or mode of shipment
		return actionChanged, quantity
	case "AI":
		action = actionAdded
	case "CA", "MU", "PQ", "RQ", "RZ", "QI", "QD":
		action = actionChanged
	default:
		return "", quantity
	}
	stepped, direction := code == "QI" || code == "QD", model.Sub(left, ordered).Sign()
	switch {
	case !left.Valid(), left.Sign() == 0 && !stepped:
		return action, ordered
	case stepped && retail:
	case ordered.Sign() == 0, direction == 0, code == "QI" && direction > 0, code == "QD" && direction < 0 && left.Sign() > 0:
		return action, left
	}
	return "", quantity
}
