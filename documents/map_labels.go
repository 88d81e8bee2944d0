package documents

import "github.com/edigw/edigw/edi"

// lineLabels collects the SSCCs that are sent under lines (EANCOM DESADV segment group 23; MAN on an 856 item level).
// They become packages once all others are known, because a line may repeat the SSCC of its own or a shared pallet.
type lineLabels []lineLabel

type lineLabel struct {
	Unit
	to            string // the end of a range
	line, segment int    // indexes in Document.Lines and in the message
}

// add records an SSCC of the line that m is reading.
func (l *lineLabels) add(m *mapping, sscc, to string, at edi.Location) {
	*l = append(*l, lineLabel{Unit{sscc, at}, to, len(m.doc.Lines) - 1, m.places.now})
}

// packLabelledLines adds a package for each new SSCC, inside the package of its line. A line with exactly one SSCC is
// assigned to that package.
func (m *mapping) packLabelledLines(labels lineLabels) {
	if len(labels) == 0 {
		return
	}
	d := m.doc
	bySSCC := make(map[string]int, len(d.Packages)+len(labels))
	for i := len(d.Packages); i > 0; i-- {
		bySSCC[d.Packages[i-1].SSCC] = i
	}
	only := map[int]int{} // the package of each line, or -1 if it has several
	for _, label := range labels {
		at, known := bySSCC[label.SSCC]
		if !known {
			if !m.fits(len(d.Lines), len(d.Packages)+1) {
				return
			}
			m.places.now = label.segment
			at = m.addPackage(Package{Parent: d.Lines[label.line].Package, SSCC: label.SSCC, SSCCValid: validSSCC(label.SSCC),
				Detail: &PackageDetail{Line: label.line + 1, SSCCTo: label.to}})
			bySSCC[label.SSCC], m.places.units = at, append(m.places.units, label.Unit)
		}
		if before := only[label.line]; before != 0 && before != at || label.to != "" {
			at = -1
		}
		only[label.line] = at
	}
	for line, at := range only {
		// An SSCC that is also on a package of the hierarchy may be that of an outer package.
		if l := &d.Lines[line]; at > 0 && (l.Package == 0 || d.Packages[at-1].HierarchyID == "") {
			l.Package = at
		}
	}
}

// addPackage appends a package that was not counted in advance, and returns its position from 1.
func (m *mapping) addPackage(p Package) int {
	m.doc.Packages = appendUpTo(m.doc.Packages, p, maxPackages)
	m.openedPackage()
	return len(m.doc.Packages)
}
