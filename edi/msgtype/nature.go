package msgtype

// Nature tells apart the documents of one class that may share a number, such as an invoice, its cancellation and a credit note.
// The zero value is an original of unknown effect. Natures are stored, so the JSON must not change.
type Nature struct {
	Effect      Effect   `json:"effect,omitempty"` // empty unless it is known
	Revision    Revision `json:"revision,omitempty"`
	Provisional bool     `json:"provisional,omitempty"`
}

// NatureOf returns the nature of a document with the stored type and function codes. A test stands for its real counterpart.
func NatureOf(typeCode, function string) Nature {
	f := FunctionOf(function)
	n := Nature{Revision: f.Revision, Provisional: f.Stage == Provisional && !MarksTest(function)}
	if effect := EffectOf(typeCode); effect != Unknown && typeCode != "" {
		n.Effect = effect
	}
	return n
}

// IsMetBy reports whether a document with the same number takes the place of a missing one of nature n.
func (n Nature) IsMetBy(arrived Nature) bool {
	switch {
	case n.Effect != "" && arrived.Effect != "" && n.Effect != arrived.Effect, arrived.Provisional && !n.Provisional:
		return false
	case n.Revision == Cancellation:
		return arrived.Revision == Cancellation
	case n.Revision == Replacement:
		return arrived.Revision == Replacement || arrived.Revision == Cancellation
	}
	return true
}

// natureOfOpening returns the nature that the opening segment of a message states.
func natureOfOpening(s Segment, o Opening) Nature {
	switch {
	case s.Tag() == "BGM":
		return NatureOf(s.Get(1, 1), s.Get(3, 1))
	case s.Tag() == "BIG":
		return NatureOf(TypeOfX12(s.Get(7, 1)), FunctionOfX12(s.Get(o.Purpose, 1)))
	case o.Purpose > 0:
		return NatureOf("", FunctionOfX12(s.Get(o.Purpose, 1)))
	}
	return Nature{}
}
