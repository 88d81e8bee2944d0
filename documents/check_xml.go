package documents

// checkInvoice runs the consistency checks on a mapped UBL or CII invoice.
func (m *xmlMapping) checkInvoice() { m.check() }
