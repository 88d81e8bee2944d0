package mapping

import "github.com/edigw/edigw/internal/doc/model"

// checkUnits looks at the SSCCs of a notice. They are stored as sent and flagged: a
// gateway mends no check digits and merges no pallets.
func (m *State) checkUnits() {
	units := m.Places.Units
	model.SetUnits(m.Doc, units)
	var seen map[string]int
	if len(units) > 1 {
		seen = make(map[string]int, len(units))
	}
	for i := range units {
		u := &units[i]
		if !model.ValidSSCC(u.SSCC) {
			m.Warn("sscc-check-digit", u.At, "%s is not a valid SSCC: %s", model.Shorten(u.SSCC), ssccFault(u.SSCC))
		}
		if seen == nil || u.SSCC == model.NoSSCC {
			continue
		}
		if first, ok := seen[u.SSCC]; ok && u.At.Line > 0 {
			m.Warn("sscc-repeated", u.At, "SSCC %s already occurs in line %d", model.Shorten(u.SSCC), units[first].At.Line)
			continue
		} else if ok {
			m.Warn("sscc-repeated", u.At, "SSCC %s already occurs in segment %d", model.Shorten(u.SSCC), units[first].At.Segment)
			continue
		}
		seen[u.SSCC] = i
	}
}

func ssccFault(s string) string {
	switch {
	case !model.IsDigits(s):
		return "it contains characters other than digits"
	case len(s) != 18:
		return "it does not have 18 digits"
	case s == model.NoSSCC:
		return "it is all zeros"
	}
	return "its check digit is wrong"
}
