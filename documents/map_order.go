package documents

import "slices"

// settleOrders fills empty order references from the less usual places: a reference that follows a party, and an item
// number of type ON or PO (UNCL 7143, X12 element 235). The latter ranks last because drop-ship guides use ON for the
// consumer's order. A despatch advice or order response whose lines all cite one order gets that order.
func (m *mapping) settleOrders() {
	d := m.doc
	for i := 0; i < len(d.Detail.Parties) && d.OrderReference == ""; i++ {
		if p := &d.Detail.Parties[i]; p.Role == "buyer" || p.Role == "supplier" {
			d.OrderReference = orderIn(p.References)
		}
	}
	if d.OrderReference != "" {
		return
	}
	only, several := "", false
	for i := range d.Lines {
		l := &d.Lines[i]
		if l.OrderReference == "" && l.Detail != nil {
			if at := slices.IndexFunc(l.Detail.Items, isCustomerOrder); at >= 0 {
				l.OrderReference = l.Detail.Items[at].Value
				l.Detail.Items = slices.Delete(l.Detail.Items, at, at+1)
			}
		}
		if l.OrderReference != "" {
			only, several = l.OrderReference, several || only != "" && only != l.OrderReference
		}
	}
	if d.Class != ClassInvoice && !several {
		d.OrderReference = only
	}
}

func isCustomerOrder(id Identifier) bool {
	return (id.Scheme == "ON" || id.Scheme == "PO") && id.Function == ""
}

// orderIn returns the number of the first order among references, or "".
func orderIn(references []Reference) string {
	for i := range references {
		if references[i].Role == "order" {
			return references[i].Number
		}
	}
	return ""
}
