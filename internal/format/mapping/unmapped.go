package mapping

import (
	"slices"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
)

// ValueKind is what an unmapped value appears to be. Values of every kind but PlainValue raise a finding.
type ValueKind uint8

const (
	PlainValue ValueKind = iota
	AmountValue
	QuantityValue
	DateValue
	OrderValue
	BatchValue
	LabelValue
)

func (k ValueKind) String() string {
	return [...]string{"a value", "an amount, price or rate", "a quantity", "a date", "an order reference", "a batch number",
		"a package label"}[k]
}

// ReportUnmapped raises value-unmapped for a value that no field holds, once for each name and kind. The name is the
// value's path without positions. A batch number, or a package label of a despatch advice, that could not be
// indexed is a warning, because a search will not find it. Other kinds are notes, since the checks of totals and required fields warn if
// such a value was needed.
func (m *State) ReportUnmapped(kind ValueKind, name, value string, at edi.Location) {
	key := unmappedName{kind, name}
	if kind == PlainValue || slices.Contains(m.unmapped, key) {
		return
	}
	sameKind := 0
	for _, u := range m.unmapped {
		if u.kind == kind {
			sameKind++
		}
	}
	if sameKind >= MaxUnmapped {
		return
	}
	m.unmapped = append(m.unmapped, key)
	report := m.Note
	if kind == BatchValue || kind == LabelValue && m.Doc.Class == model.ClassDespatch {
		report = m.Warn
	}
	report("value-unmapped", at, "%s is %q, which looks like %s, but no field holds it; such values are stored in the "+
		"\"unmapped\" list", name, model.Shorten(value), kind)
}

type unmappedName struct {
	kind ValueKind
	name string
}
