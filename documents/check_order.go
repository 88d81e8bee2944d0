package documents

// checkOrder checks an order or an order response. It does not check the totals, which are only a forecast.
func (m *mapping) checkOrder() {
	d := m.doc
	m.whole = d.inWholeUnits()
	m.checkCurrency()
	m.checkDates()
	m.checkPrices()
	m.checkCurrencies()
	complete := d.Revision() == RevisionOriginal || d.Revision() == RevisionReplace || d.Revision() == RevisionCopy
	c := coverage{m: m}
	if m.isResponse() {
		if d.OrderReference == "" && !d.linesCiteOrders() {
			m.warnAt("order-missing", m.head, "the response names no order (RFF+ON); if the partner uses another "+
				"qualifier for the order, map it in documents.roles.references")
		}
	} else {
		m.checkLineAmounts()
		if complete && len(d.Lines) == 0 {
			m.warnAt("lines-missing", m.head, "the order has no lines")
		}
	}
	for i := range d.Lines {
		c.orderLine(i, &d.Lines[i], complete && !m.isResponse())
	}
	c.report()
}

func (d *Document) linesCiteOrders() bool {
	for i := range d.Lines {
		if d.Lines[i].OrderReference != "" {
			return true
		}
	}
	return false
}
