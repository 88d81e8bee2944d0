package chain

import (
	"cmp"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
)

// respond applies a response. A confirmed quantity replaces the ordered one. A confirmed price does not, because the
// buyer has not agreed to it.
func (o *order) respond(m *member) {
	before := make([]decimal.Decimal, len(o.lines))
	for i, line := range o.lines {
		before[i] = line.confirmed
	}
	o.applyResponse(m)
	for i, confirmed := range before {
		o.lines[i].discardOutdated(m, confirmed)
	}
}

func (o *order) applyResponse(m *member) {
	for _, line := range o.lines {
		switch {
		case m.Status == model.StatusRejected:
			line.confirmed = decimal.Zero
		case m.Status == model.StatusAccepted && len(m.lines) == 0:
			line.confirmed = line.ordered
		}
	}
	answered := map[*orderLine]bool{}
	cursors := lineCursors{}
	for _, l := range m.lines {
		status := cmp.Or(l.Status, m.Status)
		if status == model.StatusReceived {
			continue
		}
		found := o.answeredBy(l)
		if len(found) == 0 {
			if status == model.StatusAdded || status == model.StatusChanged && l.itemKey() != (ItemNumber{}) {
				added := o.add(m, l)
				added.added = true
				added.ordered, answered[added] = decimal.Zero, true
			} else if !l.Component {
				m.note(l, LineNotCompared, "the line matches no line of order %s", o.number)
			}
			continue
		}
		line := cursors.firstUnused(found, answered)
		o.index(line, l)
		if l.priced() {
			line.answer, line.answerCurrency = l, cmp.Or(l.Currency, m.Currency)
		}
		quantity, ok := l.quantityFor(line.Line)
		switch {
		case status == model.StatusRejected:
			quantity = decimal.Zero
		case status == model.StatusBackordered && !answered[line]:
			quantity = decimal.Max(quantity, line.ordered)
		case ok:
		case len(l.Quantities) > 0:
			m.noteUnit(l, line)
			continue
		case status == model.StatusAccepted && !answered[line]:
			quantity = line.ordered
		default:
			continue
		}
		if answered[line] { // the response splits the line
			quantity = quantity.Add(line.confirmed)
		}
		line.confirmed, answered[line] = quantity, true
	}
}

// answeredBy returns the order lines that a response line can refer to. Responses usually repeat the order's line
// numbers, and may name a substitute for the ordered item.
func (o *order) answeredBy(l *Line) []*orderLine {
	no := cmp.Or(l.OrderLine, l.No)
	if l.Status == model.StatusAdded {
		no = ""
	}
	found, _ := o.find(l, no)
	if len(found) == 0 && l.Status != model.StatusAdded {
		return o.byNo[trimZeros(l.OrderLine)]
	}
	return found
}
