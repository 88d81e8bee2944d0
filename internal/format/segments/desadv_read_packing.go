package segments

import (
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
)

// openCPS reads CPS: one node of the packaging hierarchy. What stands in what is known
// when all are read; see settle.
func (m *desadv) openCPS(s *segment) {
	m.closeLine()
	m.place, m.outer, m.group = placePackage, 0, 0
	m.Doc.Packages = append(m.Doc.Packages, model.Package{HierarchyID: model.TrimBlanks(s.get(1, 1)), HierarchyParent: model.TrimBlanks(s.get(2, 1)), Level: s.get(3, 1)})
	m.OpenedPackage()
	m.cps = len(m.Doc.Packages)
	m.PackageAt = m.cps
	m.nodes = append(m.nodes, m.cps)
}

// settle puts the packages of CPS into each other.
func (m *desadv) settle() {
	members := make([]numbered, len(m.nodes))
	for i, at := range m.nodes {
		p := &m.Doc.Packages[at-1]
		members[i] = numbered{p.HierarchyID, p.HierarchyParent}
	}
	odd := false
	all := kinOf(members)
	for i, k := range all {
		if k.parent > 0 {
			m.Doc.Packages[m.nodes[i]-1].Parent = m.nodes[k.parent-1]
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
		k, p := all[at], &m.Doc.Packages[m.nodes[at]-1]
		switch at++; k.tie {
		case tieBehind:
			m.Note("package-order", s.Location(2, 1), "parent package %s occurs after this package", model.Shorten(p.HierarchyParent))
		case tieMissing:
			m.Warn("package-parent", s.Location(2, 1), "parent package %s does not exist", model.Shorten(p.HierarchyParent))
		case tieLoop:
			m.Warn("package-parent", s.Location(2, 1), "circular package hierarchy: parent %s is this package or one of its descendants", model.Shorten(p.HierarchyParent))
		}
		if k.again {
			m.Warn("package-repeated", s.Location(1, 1), "package %s occurs more than once", model.Shorten(p.HierarchyID))
		}
	}
}

// inside adds a package inside or beside the CPS's own.
func (m *desadv) inside(parent int) {
	m.PackageAt = m.AddPackage(model.Package{Parent: parent})
}

// pac reads PAC. The first describes the CPS's own package; further ones are packages beside or inside it.
func (m *desadv) pac(s *segment) {
	// QUIRK: a PAC after a line is that line's packaging, unless it continues a series of labelled packages.
	sibling := m.besideOuter(s)
	if m.Line != nil && (!sibling || m.Doc.Packages[m.outer-1].SSCC == "" || s.peek(3, 1) == "") {
		m.openPart(s)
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
		m.cps, m.outer = m.PackageAt, m.PackageAt
	default:
		m.PackageAt, m.outer = m.cps, m.cps
	}
	p := m.CurrentPackage()
	p.Quantity = m.number(s, 1, 1)
	p.Type = s.get(3, 1)
	if level := s.peek(2, 1); p.Level == "" || p.Level == level {
		p.Level = s.get(2, 1)
	}
	if related := s.get(2, 2); related != "" {
		model.EnsurePackageDetail(p).Related = related
	}
	if back := s.get(5, 1); back != "" {
		model.EnsurePackageDetail(p).Return = back
	}
	if text := s.get(3, 4); text != "" {
		model.EnsurePackageDetail(p).Text = text
		m.markedSSCC(s, 3, 4)
	}
}

// pci reads PCI: the marks of a package, or a marking of a line, which opens a batch.
func (m *desadv) pci(s *segment) {
	marks, marking := values(s, 2, 1, 10), s.peek(1, 1)
	if m.Line == nil && m.PackageAt == 0 {
		m.other(s)
		return
	}
	isBatch := kindOfMarking(marking) == mapping.BatchValue
	if m.Line != nil {
		m.openPart(s)
		l := model.EnsureLineDetail(m.Line)
		l.Batches, m.inPCI = append(l.Batches, model.Batch{}), true
		if len(marks) == 0 {
			s.code(1, 1, markingsOfGS1...)
			return
		}
		l.Identifiers = append(l.Identifiers, model.Identifier{Value: strings.Join(marks, " "), Scheme: s.get(1, 1)})
		for _, mark := range marks {
			if sscc := model.TrimSSCC(model.TrimBlanks(mark)); model.ValidSSCC(sscc) && (!isBatch || len(marks) > 1) {
				m.labels.Add(&m.State, len(m.Doc.Lines)-1, sscc, "", s.Location(2, 1))
			} else if isBatch {
				m.lineIdentity("BX", model.TrimBlanks(mark), "")
			}
		}
		return
	}
	p := m.CurrentPackage()
	if marking != "" && (model.EnsurePackageDetail(p).Marking == "" || p.Detail.Marking == marking) {
		p.Detail.Marking = s.get(1, 1)
	} else {
		s.code(1, 1, markingsOfGS1...)
	}
	if len(marks) == 0 {
		return
	}
	for _, mark := range marks {
		if mark = model.TrimBlanks(mark); isBatch && (len(marks) == 1 || !model.ValidSSCC(model.TrimSSCC(mark))) {
			m.packageIdentity("BX", mark, "")
		}
	}
	if m.marks == nil {
		m.marks = map[int][]string{}
	}
	m.marks[m.PackageAt] = append(m.marks[m.PackageAt], marks...)
	for c := 1; c <= 10; c++ {
		m.markedSSCC(s, 2, c)
	}
}

// setMarks gives packages the marks of all their PCI, put together once: there may be
// as many PCI as the message has room for.
func (m *desadv) setMarks() {
	for at, marks := range m.marks {
		m.Doc.Packages[at-1].Marks = strings.Join(marks, " ")
	}
}

// markedSSCC takes an SSCC that is written where marks or types are.
// QUIRK: some write it into PCI or PAC instead of GIN; only one whose check digit
// is right is taken for an SSCC there. If GIN has labelled the package, IndexGoods takes any others as its contents.
func (m *desadv) markedSSCC(s *segment, e, c int) {
	sscc := model.TrimSSCC(model.TrimBlanks(s.get(e, c)))
	if !model.ValidSSCC(sscc) || m.inMarks != m.PackageAt && (m.CurrentPackage().SSCC != "" || m.children[m.PackageAt] > 0) {
		return
	}
	if m.marked == nil {
		m.marked = map[string]int{}
	}
	m.unit(sscc, "", s.Location(e, c))
	m.marked[sscc], m.inMarks = m.PackageAt, m.PackageAt
}

// markingsOfGS1 are the codes of 4233 that only announce the SSCC, batch number or date that follows.
var markingsOfGS1 = []string{"33E", "36E", "38E", "39E"}

// gin reads GIN: identifiers of one kind. A pair of components is a range.
func (m *desadv) gin(s *segment) {
	for e := 2; e <= min(s.elements(), 6); e++ {
		from := model.TrimBlanks(s.get(e, 1))
		if from == "" {
			continue
		}
		kind, to := s.get(1, 1), model.TrimBlanks(s.get(e, 2))
		if end := model.TrimSSCC(to); model.ValidSSCC(end) && end < model.TrimSSCC(from) { // QUIRK: a second label, not the end of a range
			m.identity(kind, from, "", s, e)
			from, to = to, ""
		}
		m.identity(kind, from, to, s, e)
	}
}

// gir reads GIR: related identifiers, each with its kind. Odette guides send labels and batch numbers this way.
func (m *desadv) gir(s *segment) {
	if m.Line == nil && m.PackageAt == 0 {
		m.other(s)
		return
	}
	s.code(1, 1, "1", "3") // 7297: product, package
	for e := 2; e <= min(s.elements(), 6); e++ {
		if value := model.TrimBlanks(s.get(e, 1)); value != "" {
			m.identity(s.get(e, 2), value, "", s, e)
		}
	}
}

// identity stores an identifier or range of a kind of UNCL 7405, which was read from element e.
func (m *desadv) identity(kind, from, to string, s *segment, e int) {
	if m.Line == nil && (kind == "ML" || kind == "BJ") {
		m.labelled = m.PackageAt
	}
	if kind == "BX" {
		m.batchRange(from, to, s.Location(e, 2))
	}
	// AW is the package's own SSCC, unless it already has a label: VDA 4987 then lists the contained packages.
	listsContents := kind == "AW" && m.Line == nil && m.PackageAt > 0 && m.labelled == m.PackageAt
	sscc := model.TrimSSCC(from)
	isSSCC := len(sscc) <= model.MaxIndexed && (kind == "BJ" || (kind == "ML" || kind == "SS") && model.ValidSSCC(sscc)) ||
		kind == "AW" && !listsContents && len(sscc) == 18 && model.IsDigits(sscc)
	switch {
	case m.Line != nil:
		if m.lineIdentity(kind, from, to); isSSCC {
			m.labels.Add(&m.State, len(m.Doc.Lines)-1, sscc, model.TrimSSCC(to), s.Location(e, 1))
		}
	case isSSCC:
		current := m.PackageAt
		if current == 0 { // QUIRK: an SSCC in the header, to which the following segments still belong
			m.inside(0)
		}
		m.unit(sscc, model.TrimSSCC(to), s.Location(e, 1))
		m.PackageAt = current
	case m.PackageAt > 0:
		m.packageIdentity(kind, from, to)
	case kind == "BX":
		for _, number := range mapping.AddLines(nil, from, to) {
			m.Doc.Detail.References = append(m.Doc.Detail.References, model.Reference{Role: mapping.RoleBatch, Qualifier: kind, Number: number})
		}
		m.place = placeOpen
	case !s.read.whole:
		m.other(s)
	}
}

func (m *desadv) packageIdentity(kind, from, to string) {
	p := model.EnsurePackageDetail(m.CurrentPackage())
	p.Identifiers = appendRange(p.Identifiers, kind, from, to)
	for _, value := range [...]string{from, to} {
		switch {
		case value == "":
		case kind == "AW":
			m.contents = append(m.contents, content{m.PackageAt, value})
		case kind == "BX":
			m.markings.add(m.cps, model.Batch{Number: value})
		}
	}
}

// appendRange appends an identifier, and the end of its range if it has one.
func appendRange(list []model.Identifier, kind, from, to string) []model.Identifier {
	if list = append(list, model.Identifier{Value: from, Scheme: kind}); to != "" {
		list = append(list, model.Identifier{Value: to, Scheme: kind, Raw: "to"})
	}
	return list
}

// lineIdentity adds a batch number, serial number or other identifier to the line or its current batch.
func (m *desadv) lineIdentity(kind, from, to string) {
	l, b := m.Line, m.batch()
	switch {
	case kind == "BX" && to != "":
		m.lineIdentity(kind, from, "")
		m.lineIdentity(kind, to, "")
	case kind == "BX" && b == nil:
		addBatch(l, from)
	case kind == "BX" && (b.Number == "" || b.Number == from):
		b.Number = from
	case kind == "BX":
		l.Detail.Batches = append(l.Detail.Batches, model.Batch{Number: from})
	case (kind == "BN" || kind == "SN") && b != nil && to == "":
		b.Serials = append(b.Serials, from)
	case (kind == "BN" || kind == "SN") && to == "":
		model.EnsureLineDetail(l).Serials = append(model.EnsureLineDetail(l).Serials, from)
	default:
		model.EnsureLineDetail(l).Identifiers = appendRange(model.EnsureLineDetail(l).Identifiers, kind, from, to)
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
	if to == "" && m.marked[sscc] == m.PackageAt { // it repeats the package's marks
		return
	}
	valid := model.ValidSSCC(sscc)
	m.Places.Units = append(m.Places.Units, model.Unit{SSCC: sscc, At: at})
	if p := m.CurrentPackage(); p.SSCC == "" && m.children[m.PackageAt] == 0 {
		p.SSCC, p.SSCCValid = sscc, valid
		if to != "" {
			model.EnsurePackageDetail(p).SSCCTo = to
		}
		return
	}
	holder := m.PackageAt
	if m.children == nil {
		m.children = map[int]int{}
	}
	if m.children[holder] == 0 { // the first SSCC moves into a package of its own
		m.inside(holder)
		p, child := &m.Doc.Packages[holder-1], m.CurrentPackage()
		child.Type, child.SSCC, child.SSCCValid = p.Type, p.SSCC, p.SSCCValid
		if p.Detail != nil && p.Detail.SSCCTo != "" {
			model.EnsurePackageDetail(child).SSCCTo, p.Detail.SSCCTo = p.Detail.SSCCTo, ""
		}
		p.SSCC, p.SSCCValid = "", false
		m.children[holder] = 1
	}
	m.children[holder]++
	m.inside(holder)
	child := m.CurrentPackage()
	child.Type, child.SSCC, child.SSCCValid = m.Doc.Packages[holder-1].Type, sscc, valid
	if to != "" {
		model.EnsurePackageDetail(child).SSCCTo = to
	}
	m.PackageAt = holder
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
	packages := m.Doc.Packages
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
