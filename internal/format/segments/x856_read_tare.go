package segments

import (
	"cmp"
	"slices"

	"github.com/edigw/edigw/internal/doc/model"
)

// A tare level is not always one more package of the type in its TD1. Retail guides give a pallet's carton count there, and
// repeat a mixed pallet under each order.

const palletType = "PX"

// namesPallet reports whether a result of packageTypeOf is a pallet, skid or slip sheet.
func namesPallet(kind string) bool {
	return slices.Contains([]string{palletType, "PAT", "SKD", "SKE", "SLP"}, kind[:min(3, len(kind))])
}

// countPackages reads TD101 and TD102 of a package.
func (m *x856) countPackages(p *model.Package, s *segment, number model.Number) {
	isTare, kind := p.Detail.RawLevel == "T", packageTypeOf(s.peek(1, 1))
	switch {
	case !isTare || p.Type == "" || kind == "":
	case !namesPallet(kind) && number.Valid():
		addContents(p, packageType(s), number)
		return
	case namesPallet(kind) && !namesPallet(p.Type) && p.Quantity.Valid():
		makePallet(p)
		p.Type = ""
	}
	isRepeat := m.levels[m.at-1].repeats && kind == p.Type
	if p.Type == "" || isRepeat {
		p.Type = packageType(s)
	}
	if !p.Quantity.Valid() {
		p.Quantity = number
	} else if !isRepeat || number != p.Quantity {
		s.unread(2, 1)
	}
}

func addContents(p *model.Package, kind string, number model.Number) {
	p.Detail.Quantities = append(p.Detail.Quantities, model.Quantity{Role: "packages", Qualifier: "TD102", Quantity: number, Unit: kind})
}

// makePallet turns the type and number of a package into its contents.
func makePallet(p *model.Package) {
	addContents(p, p.Type, p.Quantity)
	p.Type, p.Quantity = palletType, model.Number{}
}

// settleTares finds the tare levels whose TD1 counts their contents: one SSCC cannot label several packages, or packages of
// that type and number are listed inside. Any other is an outer package of that type, such as a master carton.
func (m *x856) settleTares() {
	packages := m.Doc.Packages
	var inside map[int]model.Number // by the position of a tare that has a count
	for i := range packages {
		if p := &packages[i]; p.Detail.RawLevel == "T" && p.Quantity.Valid() && p.Type != "" && !namesPallet(p.Type) {
			if inside == nil {
				inside = map[int]model.Number{}
			}
			inside[i+1] = model.Number{}
		}
	}
	one := model.NewNumber(1, 0)
	for i := range packages {
		p := &packages[i]
		sum, counted := inside[p.Parent]
		if counted && p.Detail.RawLevel == "P" && (p.Type == "" || p.Type == packages[p.Parent-1].Type) {
			inside[p.Parent] = model.Add(sum, cmp.Or(p.Quantity, one))
		}
	}
	var doubtful []*model.Package // one carton in one carton, unless the sender's other tares count their contents
	countsContents := false
	for at, sum := range inside {
		p := &packages[at-1]
		several := p.Quantity.Decimal().GreaterThan(one.Decimal())
		hasOneLabel := p.SSCC != "" && p.Detail.SSCCTo == ""
		listed := sum.Decimal().Equal(p.Quantity.Decimal())
		hasContents := slices.ContainsFunc(p.Detail.Quantities, func(q model.Quantity) bool { return q.Role == "packages" })
		if hasContents || several && (hasOneLabel || listed) {
			makePallet(p)
			countsContents = true
		} else if listed {
			doubtful = append(doubtful, p)
		}
	}
	if countsContents {
		for _, p := range doubtful {
			makePallet(p)
		}
	}
}

// sharedUnit identifies a package that several orders may list.
type sharedUnit struct {
	sscc, kind string
	parent     int // the enclosing package, from 1
}

// earlierPackage returns the package that the current level repeats from another order, or 0.
func (m *x856) earlierPackage() int {
	l := &m.levels[m.at-1]
	order := l.nearest[kindAt("O")]
	if m.orders < 2 || order == 0 {
		return 0
	}
	above, parent := m.levels[order-1].parent, &m.levels[l.parent-1]
	belowShipment := above == 0 || m.levels[above-1].kind == "S" && m.levels[above-1].parent == 0
	unit := sharedUnit{sscc: m.onlySSCC(), kind: l.kind, parent: parent.pack}
	if unit.sscc == "" || !belowShipment || l.parent != order && !parent.isPackage() {
		return 0
	}
	if m.units == nil {
		m.units = map[sharedUnit]*level{}
	}
	earlier := m.units[unit]
	m.units[unit] = l
	if earlier == nil || earlier.nearest[kindAt("O")] == order {
		return 0
	}
	return earlier.pack
}

// onlySSCC returns the valid SSCC of the level that is being opened, unless it has several.
func (m *x856) onlySSCC() (sscc string) {
	for _, s := range m.Places.Body.Segments[m.Places.Now+1:] {
		if s.Is("HL") {
			break
		}
		for _, e := range [...]int{1, 4} {
			if !s.Is("MAN") || !marksSSCC(s.Get(e, 1)) {
				continue
			}
			mark := model.TrimSSCC(model.TrimBlanks(s.Get(e+1, 1)))
			if sscc != "" || s.Get(e+2, 1) != "" || !model.ValidSSCC(mark) {
				return ""
			}
			sscc = mark
		}
	}
	return sscc
}

// marksSSCC reports whether a qualifier of MAN is that of an SSCC.
func marksSSCC(qualifier string) bool {
	return qualifier == "GM" || qualifier == "AA" || qualifier == "AI"
}
