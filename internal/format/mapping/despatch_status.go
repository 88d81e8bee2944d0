package mapping

import "github.com/edigw/edigw/internal/doc/model"

// WithholdsGoods reports whether a line of a despatch advice with the given status has not been despatched.
func WithholdsGoods(status string) bool {
	return status == model.StatusRejected || status == model.StatusBackordered || status == model.StatusReceived
}

// SetDespatchStatus gives a line of a despatch advice its status, if that withholds its goods.
func SetDespatchStatus(l *model.Line, status string) {
	if WithholdsGoods(status) {
		model.EnsureLineDetail(l).Status = status
	}
}

// ExcludeWithheldLines sets the quantity of each despatch advice line that has a status to zero, and lists the stated
// quantity in its detail. If the whole shipment is refused, every line is rejected. Call it after Check, because the
// message's own totals include the stated quantities.
func (m *State) ExcludeWithheldLines(refused bool) {
	for i := range m.Doc.Lines {
		l := &m.Doc.Lines[i]
		if refused {
			SetDespatchStatus(l, model.StatusRejected)
		}
		if l.Detail == nil || l.Detail.Status == "" || l.Quantity.Valid() && l.Quantity.Sign() == 0 {
			continue
		}
		if l.Quantity.Valid() {
			l.Detail.Quantities = append(l.Detail.Quantities,
				model.Quantity{Role: model.NotDespatched, Quantity: l.Quantity, Unit: l.Unit})
		}
		l.Quantity = model.NewNumber(0, 0)
		status := l.Detail.Status
		if status == model.StatusReceived {
			status = "on hold"
		}
		m.WarnOfLine("zero-quantity", i, "it is %s, so none of it counts as despatched", status)
	}
}
