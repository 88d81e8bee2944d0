package segments

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
)

// level is one HL.
type level struct {
	kind    string // HL03
	parent  int    // in levels, from 1; 0 for a root
	pack    int    // the package that it is, from 1; 0 for none
	line    int    // the line that it is, from 1; 0 for none
	labels  int    // the number of SSCCs on the level
	goods   int    // the last line opened on it, whatever its kind, from 1
	order   string // its PRF01, or else its REF*PO
	release string // its PRF02

	inferred bool // HL02 does not give its parent
	repeats  bool // its package has been listed under another order

	nearest [len(levelKinds) + 1]int // the nearest level of each kind among it and those it stands beneath, from 1, of others last; 0 for none
}

func (l *level) isPackage() bool { return l.kind == "T" || l.kind == "P" }

// levelKinds are the kinds that stand in structures.
const levelKinds = "SOTPI"

// Structures of BSN05: the order in which levels stand beneath each other.
var structures = map[string]string{
	"0001": "SOTPI", "0002": "SOITP", "0003": "STPOI", "0004": "SOI", "0005": "SOI",
}

// structure ranks the levels as BSN05 orders them; as the message does where that is
// not known.
func (m *x856) structure(code string) {
	order, ok := structures[code]
	if m.structured = ok; !ok {
		if order = m.usual; order == "" {
			order = structures["0001"]
		}
	}
	m.rank = [256]int{}
	for i := range len(order) {
		m.rank[order[i]] = i + 1
	}
}

// structureOf tells the structure by the order in which kinds of levels follow each
// other: packages before any order hold orders, and packages that follow items alone
// are those items'.
func structureOf(kinds []string) string {
	pack, order, item, direct := false, false, false, false
	for i, kind := range kinds {
		switch kind {
		case "T", "P":
			direct = direct || i > 0 && (kinds[i-1] == "S" || kinds[i-1] == "O")
			pack = true
		case "O":
			if pack && !order {
				return structures["0003"]
			}
			order = true
		case "I":
			item = true
		}
	}
	if pack && item && !direct {
		return structures["0002"]
	}
	return structures["0001"]
}

// foresee reads how the levels number themselves, before they are read: one may name a
// parent that stands behind it.
func (m *x856) foresee(b *edi.Body) {
	n := countSegments(b, "HL")
	if n == 0 {
		return
	}
	m.levels = make([]level, 0, n)
	members, kinds := make([]numbered, 0, n), make([]string, 0, n)
	for i := range b.Segments {
		if s := &b.Segments[i]; s.Is("HL") {
			members = append(members, numbered{model.TrimBlanks(s.Get(1, 1)), model.TrimBlanks(s.Get(2, 1))})
			kinds = append(kinds, s.Get(3, 1))
		}
	}
	m.kin, m.usual = kinOf(members), structureOf(kinds)
}

// placeLevels gives every level its parent and its role. It needs the structure from BSN05.
func (m *x856) placeLevels() {
	for i := range m.Places.Body.Segments {
		s := &m.Places.Body.Segments[i]
		if !s.Is("HL") {
			continue
		}
		last, of := len(m.levels), m.kin[len(m.levels)]
		l := level{kind: s.Get(3, 1), parent: of.parent}
		isRoot := of.tie == tieNone && (last == 0 || m.rankOf(l.kind) == 1)
		switch l.inferred = of.parent == 0 && !isRoot; {
		case !l.inferred:
		case m.rankOf(l.kind) == 0 && last > 0 && m.levels[last-1].kind == l.kind: // such as a series of lots
			l.parent = m.levels[last-1].parent
		default:
			l.parent = m.above(l.kind)
		}
		if l.parent > 0 && l.parent <= last {
			l.nearest = m.levels[l.parent-1].nearest
		}
		l.nearest[kindAt(l.kind)] = last + 1
		m.levels = append(m.levels, l)
		if l.kind == "O" {
			m.orders++
		}
	}
	if m.hasNestedGoods() {
		m.classifyLevels()
	}
}

// parents returns the parent of each level, without circles.
func (m *x856) parents() []int {
	parents := make([]int, len(m.levels))
	for i := range m.levels {
		parents[i] = m.levels[i].parent
	}
	cutCircles(parents) // a level that was put by its kind may have closed one
	return parents
}

// rankOf is the rank of a level by its code; 0 of one that has none.
func (m *x856) rankOf(kind string) int {
	if len(kind) != 1 {
		return 0
	}
	return m.rank[kind[0]]
}

// openLevel reads HL: 01 its number, 02 that of its parent, 03 what it is.
func (m *x856) openLevel(s *segment) {
	id, parentID := model.TrimBlanks(s.get(1, 1)), model.TrimBlanks(s.get(2, 1))
	if m.opened == 0 {
		m.placeLevels()
	}
	m.opened++
	m.at = m.opened
	l, of, kind := &m.levels[m.at-1], m.kin[m.at-1], model.Shorten(s.get(3, 1))
	switch {
	case of.tie == tieBehind:
		m.Note("level-order", s.Location(2, 1), "parent level %s occurs after this level", model.Shorten(parentID))
	case of.tie == tieMissing:
		m.Warn("level-parent", s.Location(2, 1), "parent level %s does not exist; the position of this level was inferred from its level code %s", model.Shorten(parentID), kind)
	case of.tie == tieLoop:
		m.Warn("level-parent", s.Location(2, 1), "parent level %s is the level itself or one of its descendants; the position of this level was inferred from its level code %s", model.Shorten(parentID), kind)
	case l.inferred: // QUIRK: HL02 is left out by senders whose order of levels says it all.
		report := m.Warn
		if m.structured { // HL02 is optional, and the declared structure leaves no doubt
			report = m.Note
		}
		report("level-parent", s.Location(2, 1), "HL02 is missing; the position of this level was inferred from its level code %s", kind)
	}
	switch {
	case l.kind == "":
		m.Warn("level-kind", s.Location(3, 1), "HL03 has no level code")
	case kindAt(l.kind) == len(levelKinds) && (m.uses == nil || m.uses[m.at-1].role == roleOther):
		m.Note("level-kind", s.Location(3, 1), "level code %s is unknown; the level is used only to group the levels below it", kind)
	}
	if kindAt(l.kind) == len(levelKinds) {
		s.unread(3, 1)
	}
	m.Line, m.PackageAt, m.goods, m.part, m.described = nil, 0, 0, nil, false
	s.code(4, 1, "0", "1") // whether the level has children
	if l.isPackage() {
		m.openPackage(id, parentID)
	}
	m.openGoodsOfLevel(s)
	if of.again {
		m.Warn("level-repeated", s.Location(1, 1), "level %s occurs more than once", model.Shorten(id))
	}
}

// above finds the level under which one of a kind belongs where HL02 does not say so:
// the last one, or the nearest above it, that ranks before the kind. A level knows the
// nearest of each kind, so no chain of parents is climbed, which may be as long as the
// notice.
func (m *x856) above(kind string) int {
	rank, last := m.rankOf(kind), len(m.levels)
	if rank == 0 || last == 0 {
		return last
	}
	nearest := &m.levels[last-1].nearest
	at := nearest[len(levelKinds)] // without a rank
	for i := range len(levelKinds) {
		if m.rank[levelKinds[i]] < rank { // parents stand before their children
			at = max(at, nearest[i])
		}
	}
	return at
}

// kindAt is the place of a kind in levelKinds, behind its last for others.
func kindAt(kind string) int {
	if at := strings.Index(levelKinds, kind); at >= 0 && len(kind) == 1 {
		return at
	}
	return len(levelKinds)
}

func (m *x856) openPackage(id, parent string) {
	l := &m.levels[m.at-1]
	if l.pack = m.earlierPackage(); l.pack > 0 {
		l.repeats = true
		m.PackageAt = l.pack
		return
	}
	p := model.Package{HierarchyID: id, HierarchyParent: parent, Level: "1"} // 7075: inner
	if l.kind == "T" {
		p.Level = "3" // outer
	}
	p.Detail = &model.PackageDetail{RawLevel: l.kind}
	l.pack = m.AddPackage(p)
	m.PackageAt = l.pack
}

func (m *x856) openItem() {
	m.Doc.Lines = append(m.Doc.Lines, model.Line{})
	m.OpenedLine()
	m.levels[m.at-1].line, m.levels[m.at-1].goods = len(m.Doc.Lines), len(m.Doc.Lines)
	m.Line = &m.Doc.Lines[len(m.Doc.Lines)-1]
}

// inherited is what a level has of those that it stands in.
type inherited struct {
	pack, line     int // the nearest, from 1; a line that holds the package is none
	order, release string
	item           int // the nearest line, also above other packages
}

// settle puts packages and lines where their levels stand, once all are read. It returns the parties that apply to
// the whole document.
func (m *x856) settle() []model.Party {
	parents := m.parents()
	m.completeLines()
	within := make([]inherited, len(m.levels))
	mapping.RootsFirst(parents, func(i int) {
		l, in := &m.levels[i], inherited{}
		if parents[i] > 0 {
			in = within[parents[i]-1]
		}
		if l.order != "" {
			in.order, in.release = l.order, l.release
		}
		switch {
		case l.pack > 0:
			p := &m.Doc.Packages[l.pack-1]
			p.Parent, p.Detail.Line = in.pack, in.line
			in.pack, in.line = l.pack, 0
		case l.line > 0:
			line := &m.Doc.Lines[l.line-1]
			line.Package = in.pack
			if line.OrderReference == "" {
				line.OrderReference = in.order
			}
		}
		if l.goods > 0 {
			in.line, in.item = l.goods, l.goods
		}
		within[i] = in
	})
	levelOf := make([]int, len(m.Doc.Lines))
	for i := range m.levels {
		if line := m.levels[i].line; line > 0 {
			levelOf[line-1] = i + 1
		} else if item, marks := within[i].item, m.markings[i+1]; item > 0 && m.levels[i].goods == 0 && marks != nil { // a package below its item
			d := model.EnsureLineDetail(&m.Doc.Lines[item-1])
			d.Batches = append(d.Batches, mergeBatches(marks)...)
			delete(m.markings, i+1)
		}
	}
	for _, p := range m.placed {
		levelOf[p.line-1] = p.level
	}
	containers := m.containersOf(levelOf, parents)
	for i := range m.uses { // a line has the release and the parties of its only destination
		if u := &m.uses[i]; u.role == rolePart && u.destination != "" && !m.uses[u.owner-1].scattered && m.lineOf(u.owner) > 0 {
			levelOf[m.lineOf(u.owner)-1] = i + 1
		}
	}
	m.placeLines(within)
	m.checkRestatedTotals(parents, func(line int) int { return containers[line] })
	m.unpack()
	m.settleTares()
	m.markings.handDown(m.Doc.Lines, parents, func(line int) int { return levelOf[line] })
	for i := 0; i < len(levelOf) && m.releases > 1; i++ { // a single release is the document's
		if at := levelOf[i]; at > 0 && within[at-1].release != "" {
			d := model.EnsureLineDetail(&m.Doc.Lines[i])
			d.References = append(d.References, releaseOf(within[at-1].release))
		}
	}
	return m.handDownParties(parents, levelOf)
}

// containersOf returns the level that contains each line, given the level that describes it. An item level is contained
// in its parent, unless it is one share of that parent's goods.
func (m *x856) containersOf(levelOf, parents []int) []int {
	containers := slices.Clone(levelOf)
	for line, at := range levelOf {
		if at == 0 || m.levels[at-1].kind != "I" {
			continue
		}
		parent := parents[at-1]
		if isShare := m.uses != nil && parent > 0 && m.uses[parent-1].divided; !isShare {
			containers[line] = parent
		}
	}
	return containers
}

// unpack puts lines into the package that stands beneath them, where it is a single one
// and they stand in none.
func (m *x856) unpack() {
	beneath := make(map[int]int)
	for i := range m.Doc.Packages {
		if line := m.Doc.Packages[i].Detail.Line; line > 0 {
			if _, several := beneath[line]; several {
				beneath[line] = 0
				continue
			}
			beneath[line] = i + 1
		}
	}
	for line, at := range beneath {
		if l := &m.Doc.Lines[line-1]; l.Package == 0 {
			l.Package = at
		}
	}
}

// man reads MAN, marks: an SSCC (GM with its application identifier, AA and AI), and
// numbers of carriers and senders. A second pair may stand beside the first.
func (m *x856) man(s *segment) {
	for _, e := range [...]int{1, 4} {
		from := model.TrimBlanks(s.get(e+1, 1))
		if from == "" {
			continue
		}
		kind, to := s.get(e, 1), model.TrimBlanks(s.get(e+2, 1))
		if end := model.TrimSSCC(to); model.ValidSSCC(end) && end < model.TrimSSCC(from) { // QUIRK: a second mark, not the end of a range
			m.mark(kind, from, "", s, e)
			m.mark(kind, to, "", s, e+1)
		} else {
			m.mark(kind, from, to, s, e)
		}
	}
}

// mark stores the mark or range that follows element e of a MAN.
func (m *x856) mark(kind, from, to string, s *segment, e int) {
	sscc, p := model.TrimSSCC(from), m.CurrentPackage()
	labelled := marksSSCC(kind)
	isSSCC := labelled && len(sscc) == 18 && model.IsDigits(sscc)
	if p != nil && m.levels[m.at-1].labels == 0 && m.Line == nil { // a package's own label is checked even if it is malformed
		isSSCC = labelled && len(sscc) <= model.MaxIndexed
	}
	switch {
	case m.Line != nil:
		model.EnsureLineDetail(m.Line).Identifiers = appendRange(model.EnsureLineDetail(m.Line).Identifiers, kind, from, to)
		if isSSCC {
			m.labels.Add(&m.State, cmp.Or(m.goods, len(m.Doc.Lines))-1, sscc, model.TrimSSCC(to), s.Location(e+1, 1))
		}
	case isSSCC && p != nil && p.SSCC == sscc && m.levels[m.at-1].repeats:
	case isSSCC && (p == nil || p.SSCC != sscc):
		m.unit(sscc, model.TrimSSCC(to), s.Location(e+1, 1))
	case p != nil:
		model.EnsurePackageDetail(p).Identifiers = appendRange(model.EnsurePackageDetail(p).Identifiers, kind, from, to)
	default: // such as the tracking number of a shipment
		m.Doc.Detail.References = append(m.Doc.Detail.References, model.Reference{Qualifier: "MAN " + kind, Number: from})
		if to != "" {
			s.unread(e+2, 1)
		}
	}
}

// unit gives the current package an SSCC. If it has several, each becomes a package inside it. On a shipment or order
// level, a single SSCC becomes the package of the level's goods.
func (m *x856) unit(sscc, to string, at edi.Location) {
	holder, labels := m.PackageAt, 1
	if m.at > 0 {
		m.levels[m.at-1].labels++
		labels = m.levels[m.at-1].labels
	}
	switch {
	case m.PackageAt == 0:
		holder = m.AddPackage(model.Package{Detail: &model.PackageDetail{}})
		if m.at > 0 && labels == 1 {
			m.levels[m.at-1].pack = holder
		} else if m.at > 0 {
			m.levels[m.at-1].pack = 0 // the goods may be in any of them
		}
	case labels > 1:
		if p := m.CurrentPackage(); labels == 2 {
			first := model.Package{Parent: m.PackageAt, SSCC: p.SSCC, SSCCValid: p.SSCCValid, Detail: &model.PackageDetail{SSCCTo: p.Detail.SSCCTo}}
			p.SSCC, p.SSCCValid, p.Detail.SSCCTo = "", false, ""
			m.AddPackage(first)
		}
		holder = m.AddPackage(model.Package{Parent: m.PackageAt, Detail: &model.PackageDetail{}})
	}
	p := &m.Doc.Packages[holder-1]
	p.SSCC, p.SSCCValid, p.Detail.SSCCTo = sscc, model.ValidSSCC(sscc), to
	m.Places.Units = append(m.Places.Units, model.Unit{SSCC: sscc, At: at})
}

// pal reads PAL, a pallet: 01 its type, 03 pallets, 11 and 12 weight.
func (m *x856) pal(s *segment) {
	p := m.CurrentPackage()
	if p == nil {
		m.other(s)
		return
	}
	if p.Type == "" {
		p.Type = "PX"
	}
	if weight := m.real(s, 11); weight.Valid() && !p.GrossWeight.Valid() {
		p.GrossWeight, p.WeightUnit = weight, unitX12(s.get(12, 1))
	} else {
		s.unread(11, 1)
	}
	model.EnsurePackageDetail(p).Texts = append(model.EnsurePackageDetail(p).Texts, model.Text{Subject: "PAL01", Code: s.get(1, 1)})
}

// packaging reads PKG, packaging in words or by code.
func (m *x856) packaging(s *segment) {
	t := model.Text{Subject: strings.TrimSpace(s.get(1, 1) + " " + s.get(2, 1)), Code: s.get(4, 1), Text: model.TrimBlanks(s.get(5, 1))}
	p := m.CurrentPackage()
	if m.Line != nil || p == nil {
		m.other(s)
		return
	}
	model.EnsurePackageDetail(p).Texts = append(model.EnsurePackageDetail(p).Texts, t)
}

// po4 reads the PO4 of a line or package. That of a package has its contents in 01, and its gross weight in 06 and 07.
func (m *x856) po4(s *segment) {
	p := m.CurrentPackage()
	switch {
	case m.Line != nil:
		m.linePacking(m.Line, s)
		return
	case p == nil:
		m.other(s)
		return
	}
	if n := m.real(s, 1); n.Valid() {
		model.EnsurePackageDetail(p).Quantities = append(model.EnsurePackageDetail(p).Quantities, model.Quantity{Role: "per_package", Qualifier: "PO401", Quantity: n})
	}
	if list := m.measures(nil, s, po4Measures...); list != nil {
		model.EnsurePackageDetail(p).Measures = append(model.EnsurePackageDetail(p).Measures, list...)
	}
	if weight := m.real(s, 6); weight.Valid() && !p.GrossWeight.Valid() {
		p.GrossWeight, p.WeightUnit = weight, unitX12(s.get(7, 1))
	} else {
		s.unread(6, 1)
	}
}

func (m *x856) mea856(s *segment) {
	mea := m.meaX12(s)
	switch p := m.CurrentPackage(); {
	case m.Line != nil:
		model.EnsureLineDetail(m.Line).Measures = append(model.EnsureLineDetail(m.Line).Measures, mea)
	case p != nil && mea.Dimension == "G" && mea.Value.Valid() && !p.GrossWeight.Valid():
		p.GrossWeight, p.WeightUnit = mea.Value, mea.Unit
		s.code(1, 1, "PD", "WT")
		s.unreadElements(5, 6)
	case p != nil:
		model.EnsurePackageDetail(p).Measures = append(model.EnsurePackageDetail(p).Measures, mea)
	case mea.Dimension == "G" && mea.Value.Valid() && !m.despatch.GrossWeight.Valid():
		m.despatch.GrossWeight, m.despatch.WeightUnit = mea.Value, mea.Unit
		s.code(1, 1, "PD", "WT")
		s.unreadElements(5, 6)
	default:
		m.Doc.Detail.Measures = append(m.Doc.Detail.Measures, mea)
	}
}

// reserveLevels is reserve for an 856. Every level that is not an item counts as a package.
func (m *x856) reserveLevels(b *edi.Body) bool {
	items, packages, others := 0, 0, 0
	for i := range b.Segments {
		if s := &b.Segments[i]; s.Is("HL") {
			switch string(s.RawValue(3, 1, 1)) {
			case "I":
				items++
			case "T", "P":
				packages++
			default:
				others++
			}
		}
	}
	return m.Fits(items, packages+others) && m.Reserve(items, packages)
}
