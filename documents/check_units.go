package documents

// checkUnits looks at the SSCCs of a notice. They are stored as sent and flagged: a
// gateway mends no check digits and merges no pallets.
func (m *mapping) checkUnits() {
	units := m.places.units
	m.doc.units = units
	var seen map[string]int
	if len(units) > 1 {
		seen = make(map[string]int, len(units))
	}
	for i := range units {
		u := &units[i]
		if !validSSCC(u.SSCC) {
			m.warn("sscc-check-digit", u.At, "%s is not a valid SSCC: %s", shorten(u.SSCC), ssccFault(u.SSCC))
		}
		if seen == nil || u.SSCC == noSSCC {
			continue
		}
		if first, ok := seen[u.SSCC]; ok && u.At.Line > 0 {
			m.warn("sscc-repeated", u.At, "SSCC %s already occurs in line %d", shorten(u.SSCC), units[first].At.Line)
			continue
		} else if ok {
			m.warn("sscc-repeated", u.At, "SSCC %s already occurs in segment %d", shorten(u.SSCC), units[first].At.Segment)
			continue
		}
		seen[u.SSCC] = i
	}
}

func ssccFault(s string) string {
	switch {
	case !isDigits(s):
		return "it contains characters other than digits"
	case len(s) != 18:
		return "it does not have 18 digits"
	case s == noSSCC:
		return "it is all zeros"
	}
	return "its check digit is wrong"
}
