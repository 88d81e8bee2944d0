package documents

import (
	"slices"

	"github.com/edigw/edigw/edi"
)

// Unmapped is a value of the message that no field holds. It is stored with its line or package, or else with the
// document.
type Unmapped struct {
	// Path names the value: a tag, element and component such as TAX.5.1, a tag alone for a whole segment, or the path
	// of an XML element or attribute.
	Path    string `json:"path"`
	Segment int    `json:"segment,omitempty"` // the number of the segment, counted from 1 at UNH or ST; absent for XML
	Value   string `json:"value"`             // the value as sent, or the elements of a whole segment
}

// valueKind is what an unmapped value appears to be. Values of every kind but plainValue raise a finding.
type valueKind uint8

const (
	plainValue valueKind = iota
	amountValue
	quantityValue
	dateValue
	orderValue
	batchValue
	labelValue
)

func (k valueKind) String() string {
	return [...]string{"a value", "an amount, price or rate", "a quantity", "a date", "an order reference", "a batch number",
		"a package label"}[k]
}

// reportUnmapped raises value-unmapped for a value that no field holds, once for each name and kind. The name is the
// value's path without positions. A batch number, or a package label of a despatch advice, that could not be
// indexed is a warning, because a search will not find it. Other kinds are notes, since the checks of totals and required fields warn if
// such a value was needed.
func (m *mapping) reportUnmapped(kind valueKind, name, value string, at edi.Location) {
	key := unmappedName{kind, name}
	if kind == plainValue || slices.Contains(m.unmapped, key) {
		return
	}
	sameKind := 0
	for _, u := range m.unmapped {
		if u.kind == kind {
			sameKind++
		}
	}
	if sameKind >= maxUnmapped {
		return
	}
	m.unmapped = append(m.unmapped, key)
	report := m.note
	if kind == batchValue || kind == labelValue && m.doc.Class == ClassDespatch {
		report = m.warn
	}
	report("value-unmapped", at, "%s is %q, which looks like %s, but no field holds it; such values are stored in the "+
		"\"unmapped\" list", name, shorten(value), kind)
}

type unmappedName struct {
	kind valueKind
	name string
}
