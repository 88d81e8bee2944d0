package documents

import (
	"cmp"
	"slices"
)

// The mappers of orders and order responses extend those of invoices, whose segments they share. They collect terms,
// taxes and charges in an Invoice, and moveTerms turns it into the document's Order.

// The type codes (UNTDID 1001) of messages that state none.
const (
	typeOrder         = "220"
	typeOrderResponse = "231"
)

func (m *mapping) isResponse() bool { return m.doc.Class == ClassOrderResponse }

// finishOrder derives the columns that are the same in every syntax.
func (m *mapping) finishOrder(o *Order) {
	d := m.doc
	d.LineCount = len(d.Lines)
	d.Supplier, d.Buyer = m.short("supplier"), m.short("buyer", "ordered_by", "invoicee")
	o.RequestedDelivery = firstDay(d.Detail.Dates, func(x *Date) bool { return x.Role == "requested_delivery" })
	if !m.isResponse() {
		d.OrderReference = d.Number
		return
	}
	m.settleOrders()
	o.ConfirmedDelivery = firstDay(d.Detail.Dates, isConfirmedDelivery)
}

// isConfirmedDelivery reports whether a date in a response is one on which the supplier promises or expects to deliver.
func isConfirmedDelivery(x *Date) bool {
	return x.Role == "estimated_delivery" || x.Role == "" && slices.Contains([]string{"67", "69", "76", "069"}, x.Qualifier)
}

func firstDay(dates []Date, matches func(*Date) bool) string {
	for i := range dates {
		if day := dates[i].Day(); day != "" && matches(&dates[i]) {
			return day
		}
	}
	return ""
}

// moveTerms replaces the document's Invoice with o.
func (d *Document) moveTerms(o *Order) {
	v := d.Detail.Invoice
	o.Currencies, o.PaymentMeans, o.Terms, o.Supporting = v.Currencies, v.PaymentMeans, v.Terms, v.Supporting
	o.AllowanceCharges, o.InformationalCharges = v.AllowanceCharges, v.InformationalCharges
	o.Taxes, o.DefaultTaxes, o.ForeignTotals = v.Taxes, v.DefaultTaxes, v.ForeignTotals
	d.Detail.Invoice, d.Detail.Order = nil, o
}

// addSchedule appends a part of the line's quantity.
func (l *Line) addSchedule(s Schedule) *Schedule {
	d := l.detail()
	d.Schedules = append(d.Schedules, s)
	return &d.Schedules[len(d.Schedules)-1]
}

// quantityFromSchedules gives a line without a quantity the sum of the matching schedules, unless their units differ.
func (l *Line) quantityFromSchedules(matches func(*Schedule) bool) {
	if l.Quantity.Valid() || l.Detail == nil {
		return
	}
	sum, unit := Number{}, l.Unit
	for i := range l.Detail.Schedules {
		s := &l.Detail.Schedules[i]
		if !matches(s) {
			continue
		}
		if !s.Quantity.Valid() || !sameUnit(unit, s.Unit) {
			return
		}
		sum, unit = sum.plus(s.Quantity), cmp.Or(unit, s.Unit)
	}
	l.Quantity, l.Unit = sum, unit
}

func anySchedule(*Schedule) bool { return true }

// confirmed reports whether the supplier commits to this part of the quantity.
func (s *Schedule) confirmed() bool { return s.Status == StatusAccepted || s.Status == StatusChanged }
