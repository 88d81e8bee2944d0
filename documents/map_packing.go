package documents

import (
	"strings"

	"github.com/edigw/edigw/edi"
)

// openCPS reads CPS: one node of the packaging hierarchy. What stands in what is known
// when all are read; see settle.
func (m *desadv) openCPS(s *segment) {
	m.closeLine()
	m.place, m.outer, m.group = placePackage, 0, 0
	m.doc.Packages = append(m.doc.Packages, Package{HierarchyID: trimBlanks(s.get(1, 1)), HierarchyParent: trimBlanks(s.get(2, 1)), Level: s.get(3, 1)})
	m.openedPackage()
	m.cps = len(m.doc.Packages)
	m.pkg = m.cps
	m.nodes = append(m.nodes, m.cps)
}

// settle puts the packages of CPS into each other.
func (m *desadv) settle() {
	members := make([]numbered, len(m.nodes))
	for i, at := range m.nodes {
		p := &m.doc.Packages[at-1]
		members[i] = numbered{p.HierarchyID, p.HierarchyParent}
	}
	odd := false
	all := kinOf(members)
	for i, k := range all {
		if k.parent > 0 {
			m.doc.Packages[m.nodes[i]-1].Parent = m.nodes[k.parent-1]
		}
		odd = odd || k.again || k.tie > tieBefore
	}
	if odd {
		m.tellKin(all)
	}
}

// tellKin finds the CPS again of whose kin there is something to say.
func (m *desadv) tellKin(all []kin) {
	at := 0
	for i := range m.body.Segments {
		s := &m.body.Segments[i]
		if !s.Is("CPS") {
			continue
		}
		k, p := all[at], &m.doc.Packages[m.nodes[at]-1]
		switch at++; k.tie {
		case tieBehind:
			m.note("package-order", s.Location(2, 1), "parent package %s occurs after this package", shorten(p.HierarchyParent))
		case tieMissing:
			m.warn("package-parent", s.Location(2, 1), "parent package %s does not exist", shorten(p.HierarchyParent))
		case tieLoop:
			m.warn("package-parent", s.Location(2, 1), "circular package hierarchy: parent %s is this package or one of its descendants", shorten(p.HierarchyParent))
		}
		if k.again {
			m.warn("package-repeated", s.Location(1, 1), "package %s occurs more than once", shorten(p.HierarchyID))
		}
	}
}

// inside adds a package inside or beside the CPS's own.
func (m *desadv) inside(parent int) {
	m.pkg = m.addPackage(Package{Parent: parent})
}

// pac reads PAC. The first describes the CPS's own package; further ones are packages beside or inside it.
func (m *desadv) pac(s *segment) {
	// QUIRK: a PAC after a line is that line's packaging, unless it continues a series of labelled packages.
	sibling := m.besideOuter(s)
	if m.line != nil && (!sibling || m.doc.Packages[m.outer-1].SSCC == "" || s.peek(3, 1) == "") {
		m.other(s)
		return
	}
	m.place = placePackage
	switch {
	case sibling:
		m.openSibling()
	case m.outer > 0:
		m.inside(m.outer)
	case m.cps == 0: // QUIRK: PAC without CPS
		m.inside(0)
		m.cps, m.outer = m.pkg, m.pkg
	default:
		m.pkg, m.outer = m.cps, m.cps
	}
	p := m.pack()
	p.Quantity = m.number(s, 1, 1)
	p.Type = s.get(3, 1)
	if level := s.peek(2, 1); p.Level == "" || p.Level == level {
		p.Level = s.get(2, 1)
	}
	if related := s.get(2, 2); related != "" {
		p.detail().Related = related
	}
	if back := s.get(5, 1); back != "" {
		p.detail().Return = back
	}
	if text := s.get(3, 4); text != "" {
		p.detail().Text = text
		m.markedSSCC(s, 3, 4)
	}
}

// pci reads PCI: the marks of a package, or a marking of a line, which opens a batch.
func (m *desadv) pci(s *segment) {
	marks, marking := values(s, 2, 1, 10), s.peek(1, 1)
	if m.line == nil && m.pkg == 0 {
		m.other(s)
		return
	}
	isBatch := kindOfMarking(marking) == batchValue
	if m.line != nil {
		l := m.line.detail()
		l.Batches, m.inPCI = append(l.Batches, Batch{}), true
		if len(marks) == 0 {
			s.code(1, 1, markingsOfGS1...)
			return
		}
		l.Identifiers = append(l.Identifiers, Identifier{Value: strings.Join(marks, " "), Scheme: s.get(1, 1)})
		for _, mark := range marks {
			if sscc := trimSSCC(trimBlanks(mark)); validSSCC(sscc) && (!isBatch || len(marks) > 1) {
				m.labels.add(&m.mapping, sscc, "", s.Location(2, 1))
			} else if isBatch {
				m.lineIdentity("BX", trimBlanks(mark), "")
			}
		}
		return
	}
	p := m.pack()
	if marking != "" && (p.detail().Marking == "" || p.Detail.Marking == marking) {
		p.Detail.Marking = s.get(1, 1)
	} else {
		s.code(1, 1, markingsOfGS1...)
	}
	if len(marks) == 0 {
		return
	}
	for _, mark := range marks {
		if mark = trimBlanks(mark); isBatch && (len(marks) == 1 || !validSSCC(trimSSCC(mark))) {
			m.packageIdentity("BX", mark, "")
		}
	}
	if m.marks == nil {
		m.marks = map[int][]string{}
	}
	m.marks[m.pkg] = append(m.marks[m.pkg], marks...)
	for c := 1; c <= 10; c++ {
		m.markedSSCC(s, 2, c)
	}
}

// setMarks gives packages the marks of all their PCI, put together once: there may be
// as many PCI as the message has room for.
func (m *desadv) setMarks() {
	for at, marks := range m.marks {
		m.doc.Packages[at-1].Marks = strings.Join(marks, " ")
	}
}

// markedSSCC takes an SSCC that is written where marks or types are.
// QUIRK: some write it into PCI or PAC instead of GIN; only one whose check digit
// is right is taken for an SSCC there. If GIN has labelled the package, indexGoods takes any others as its contents.
func (m *desadv) markedSSCC(s *segment, e, c int) {
	sscc := trimSSCC(trimBlanks(s.get(e, c)))
	if !validSSCC(sscc) || m.inMarks != m.pkg && (m.pack().SSCC != "" || m.children[m.pkg] > 0) {
		return
	}
	if m.marked == nil {
		m.marked = map[string]int{}
	}
	m.unit(sscc, "", s.Location(e, c))
	m.marked[sscc], m.inMarks = m.pkg, m.pkg
}

// markingsOfGS1 are the codes of 4233 that only announce the SSCC, batch number or date that follows.
var markingsOfGS1 = []string{"33E", "36E", "38E", "39E"}

// gin reads GIN: identifiers of one kind. A pair of components is a range.
func (m *desadv) gin(s *segment) {
	for e := 2; e <= min(s.elements(), 6); e++ {
		from := trimBlanks(s.get(e, 1))
		if from == "" {
			continue
		}
		kind, to := s.get(1, 1), trimBlanks(s.get(e, 2))
		if end := trimSSCC(to); validSSCC(end) && end < trimSSCC(from) { // QUIRK: a second label, not the end of a range
			m.identity(kind, from, "", s, e)
			from, to = to, ""
		}
		m.identity(kind, from, to, s, e)
	}
}

// gir reads GIR: related identifiers, each with its kind. Odette guides send labels and batch numbers this way.
func (m *desadv) gir(s *segment) {
	if m.line == nil && m.pkg == 0 {
		m.other(s)
		return
	}
	s.code(1, 1, "1", "3") // 7297: product, package
	for e := 2; e <= min(s.elements(), 6); e++ {
		if value := trimBlanks(s.get(e, 1)); value != "" {
			m.identity(s.get(e, 2), value, "", s, e)
		}
	}
}

// identity stores an identifier or range of a kind of UNCL 7405, which was read from element e.
func (m *desadv) identity(kind, from, to string, s *segment, e int) {
	if m.line == nil && (kind == "ML" || kind == "BJ") {
		m.labelled = m.pkg
	}
	if kind == "BX" {
		m.batchRange(from, to, s.Location(e, 2))
	}
	// AW is the package's own SSCC, unless it already has a label: VDA 4987 then lists the contained packages.
	listsContents := kind == "AW" && m.line == nil && m.pkg > 0 && m.labelled == m.pkg
	sscc := trimSSCC(from)
	isSSCC := len(sscc) <= maxIndexed && (kind == "BJ" || (kind == "ML" || kind == "SS") && validSSCC(sscc)) ||
		kind == "AW" && !listsContents && len(sscc) == 18 && isDigits(sscc)
	switch {
	case m.line != nil:
		if m.lineIdentity(kind, from, to); isSSCC {
			m.labels.add(&m.mapping, sscc, trimSSCC(to), s.Location(e, 1))
		}
	case isSSCC:
		current := m.pkg
		if current == 0 { // QUIRK: an SSCC in the header, to which the following segments still belong
			m.inside(0)
		}
		m.unit(sscc, trimSSCC(to), s.Location(e, 1))
		m.pkg = current
	case m.pkg > 0:
		m.packageIdentity(kind, from, to)
	case kind == "BX":
		for _, number := range addLines(nil, from, to) {
			m.doc.Detail.References = append(m.doc.Detail.References, Reference{Role: roleBatch, Qualifier: kind, Number: number})
		}
		m.place = placeOpen
	case !s.read.whole:
		m.other(s)
	}
}

func (m *desadv) packageIdentity(kind, from, to string) {
	p := m.pack().detail()
	p.Identifiers = appendRange(p.Identifiers, kind, from, to)
	for _, value := range [...]string{from, to} {
		switch {
		case value == "":
		case kind == "AW":
			m.contents = append(m.contents, content{m.pkg, value})
		case kind == "BX":
			m.markings.add(m.cps, Batch{Number: value})
		}
	}
}

// appendRange appends an identifier, and the end of its range if it has one.
func appendRange(list []Identifier, kind, from, to string) []Identifier {
	if list = append(list, Identifier{Value: from, Scheme: kind}); to != "" {
		list = append(list, Identifier{Value: to, Scheme: kind, Raw: "to"})
	}
	return list
}

// lineIdentity adds a batch number, serial number or other identifier to the line or its current batch.
func (m *desadv) lineIdentity(kind, from, to string) {
	l, b := m.line, m.batch()
	switch {
	case kind == "BX" && to != "":
		m.lineIdentity(kind, from, "")
		m.lineIdentity(kind, to, "")
	case kind == "BX" && b == nil:
		l.addBatch(from)
	case kind == "BX" && (b.Number == "" || b.Number == from):
		b.Number = from
	case kind == "BX":
		l.Detail.Batches = append(l.Detail.Batches, Batch{Number: from})
	case (kind == "BN" || kind == "SN") && b != nil && to == "":
		b.Serials = append(b.Serials, from)
	case (kind == "BN" || kind == "SN") && to == "":
		l.detail().Serials = append(l.detail().Serials, from)
	default:
		l.detail().Identifiers = appendRange(l.detail().Identifiers, kind, from, to)
	}
}

// unit gives the current package an SSCC. Where one PAC names several, each
// becomes a package of its own inside it.
func (m *desadv) unit(sscc, to string, at edi.Location) {
	if to != "" {
		if all := m.span(sscc, to); all != nil {
			for _, one := range all {
				m.unit(one, "", at)
			}
			return
		}
	}
	if to == "" && m.marked[sscc] == m.pkg { // it repeats the package's marks
		return
	}
	valid := validSSCC(sscc)
	m.places.units = append(m.places.units, Unit{sscc, at})
	if p := m.pack(); p.SSCC == "" && m.children[m.pkg] == 0 {
		p.SSCC, p.SSCCValid = sscc, valid
		if to != "" {
			p.detail().SSCCTo = to
		}
		return
	}
	holder := m.pkg
	if m.children == nil {
		m.children = map[int]int{}
	}
	if m.children[holder] == 0 { // the first SSCC moves into a package of its own
		m.inside(holder)
		p, child := &m.doc.Packages[holder-1], m.pack()
		child.Type, child.SSCC, child.SSCCValid = p.Type, p.SSCC, p.SSCCValid
		if p.Detail != nil && p.Detail.SSCCTo != "" {
			child.detail().SSCCTo, p.Detail.SSCCTo = p.Detail.SSCCTo, ""
		}
		p.SSCC, p.SSCCValid = "", false
		m.children[holder] = 1
	}
	m.children[holder]++
	m.inside(holder)
	child := m.pack()
	child.Type, child.SSCC, child.SSCCValid = m.doc.Packages[holder-1].Type, sscc, valid
	if to != "" {
		child.detail().SSCCTo = to
	}
	m.pkg = holder
}

// content is a label that a package lists as contained in it (GIN+AW).
type content struct {
	holder int // position in Document.Packages, from 1
	label  string
}

// nestByLabel puts each package whose CPS names no parent into the first package that lists its label.
func (m *desadv) nestByLabel() {
	if len(m.contents) == 0 {
		return
	}
	key := func(label string) string { return strings.TrimLeft(label, "0") }
	packages := m.doc.Packages
	byLabel := make(map[string]int, len(packages))
	parents := make([]int, len(packages))
	for i := range packages {
		p, owner := &packages[i], i
		if parents[i] = p.Parent; p.HierarchyID == "" && p.Parent > 0 { // part of its CPS
			owner = p.Parent - 1
		}
		if p.SSCC != "" {
			byLabel[key(p.SSCC)] = owner
		}
		if p.Detail == nil {
			continue
		}
		for _, id := range p.Detail.Identifiers {
			if id.Scheme == "ML" {
				byLabel[key(id.Value)] = owner
			}
		}
	}
	for _, c := range m.contents {
		if i, ok := byLabel[key(c.label)]; ok && parents[i] == 0 && i != c.holder-1 {
			parents[i] = c.holder
		}
	}
	cutCircles(parents)
	for i := range packages {
		packages[i].Parent = parents[i]
	}
}
