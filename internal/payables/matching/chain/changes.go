package chain

import (
	"cmp"
	"fmt"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
)

// Line.Status of a change whose action is not known.
const statusUnknown = "unknown"

// pastPrice is a price that a change ended.
type pastPrice struct {
	line     *Line
	currency string
	until    string // the date of the change
}

// amend applies an order change, or an order that lists only changed lines.
func (o *order) amend(m *member) {
	switch {
	case m.Change != "" && o.replaced && m.IssueDate != "" && m.IssueDate < o.date:
		return // the replacement includes it
	case m.Change == msgtype.Generic:
		o.notApplied(m, nil, "its message type is not mapped for this partner")
		return
	case m.doubtful:
		o.notApplied(m, nil, "it does not say which of several orders it is for")
		return
	case m.Status == model.StatusRejected:
		o.cancelled = true
		return
	}
	if m.Charges.Valid() {
		o.charges = m.Charges.Decimal()
	}
	if !m.Allowances.IsZero() || !m.Rate.IsZero() {
		o.allowances, o.rate = m.Allowances, m.Rate
	}
	listed := map[*orderLine]bool{}
	cursors := lineCursors{}
	for _, l := range m.lines {
		no := cmp.Or(l.OrderLine, l.No)
		found, _ := o.find(l, no)
		var line *orderLine
		if len(found) > 0 {
			line = cursors.firstUnused(found, listed)
		}
		const addition = "2" // UNTDID 1225
		isNew := m.Function == addition || line == nil && (m.Change == "" || m.Whole) || m.Whole && listed[line] ||
			l.Status == model.StatusAdded && (line == nil || trimZeros(line.No) != trimZeros(no))
		switch {
		case l.Status == statusUnknown:
			o.notApplied(m, l, "its action is not known")
		case isNew:
			listed[o.add(m, l)] = true
		case line == nil:
			o.notApplied(m, l, "it matches no line of the order")
		default:
			o.changeLine(m, l, line)
			listed[line] = true
		}
	}
	for _, line := range o.lines {
		if m.Whole && len(m.lines) > 0 && !listed[line] {
			o.setQuantity(m, line, decimal.Zero)
		}
	}
	o.stated = model.Number{}
	if m.Whole {
		o.stated = m.value()
	}
}

func (o *order) changeLine(m *member, l *Line, line *orderLine) {
	const deletion = "3" // UNTDID 1225
	quantity, ok := l.quantityFor(line.Line)
	switch {
	case m.Function == deletion || l.Status == model.StatusRejected:
		o.setQuantity(m, line, decimal.Zero)
		line.deleted = true
	case ok:
		o.setQuantity(m, line, quantity)
	case len(l.Quantities) > 0:
		o.notApplied(m, l, fmt.Sprintf("its unit %s cannot be converted to the order's", l.unit()))
	}
	o.index(line, l)
	changed := *line.Line
	if l.Total.Valid() {
		changed.Total = l.Total
	}
	if l.priced() {
		line.past = append(line.past, pastPrice{line.Line, line.currency, m.IssueDate})
		changed.Net, changed.Gross, changed.Amount, changed.Charges = l.Net, l.Gross, model.Number{}, model.Number{}
		if l.unit() != "" { // a price without a unit refers to the unit of its own line
			changed.Net, changed.Gross = l.Net.per(l.unit()), l.Gross.per(l.unit())
			changed.Quantities = withPackSizes(line.Line, l)
		}
		if ok && l.effective() != nil && quantity.IsPositive() {
			own, _ := changed.quantityFor(&changed) // the quantity that its amount refers to
			changed.Amount = model.NumberOf(l.Amount.Decimal().Mul(own).Div(quantity))
			changed.Charges = model.NumberOf(l.Charges.Decimal().Mul(own).Div(quantity))
		}
		line.currency = cmp.Or(l.Currency, m.Currency, line.currency)
	}
	line.Line = &changed
}

// per returns p with the given unit, unless it has one.
func (p *Price) per(unit string) *Price {
	if p == nil {
		return nil
	}
	return &Price{p.Amount, Quantity{p.Per.Value, cmp.Or(p.Per.Unit, unit)}}
}

func (o *order) setQuantity(m *member, line *orderLine, quantity decimal.Decimal) {
	before := line.ordered
	if line.ordered, line.confirmed = quantity, quantity; !before.Equal(quantity) {
		line.revise(m, o.date, before)
	}
}

// notApplied records that change m, or its line l, could not be applied. The order is then not known for certain.
func (o *order) notApplied(m *member, l *Line, cause string) {
	m.note(l, LineNotCompared, "the change was not applied: %s", cause)
	if l != nil {
		cause = fmt.Sprintf("line %s: %s", l.label(), cause)
	}
	o.unapplied = cmp.Or(o.unapplied, cause)
}

// priceOn returns the line whose price applied on the given date, and its currency. The price of a response is used
// only if the order has none.
func (line *orderLine) priceOn(date string) (*Line, string) {
	for _, p := range line.past {
		if date != "" && date < p.until && p.line.priced() {
			return p.line, p.currency
		}
	}
	if !line.priced() && line.answer != nil {
		return line.answer, line.answerCurrency
	}
	return line.Line, line.currency
}
