package ubl

import (
	"cmp"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/xmlmap"
)

// packageKey identifies a package within its parent. With parent -1, it denotes the first package that has the ID.
type packageKey struct {
	parent int
	id     string
}

// shippedGoods is a description of goods outside the lines, with the package that holds them.
type shippedGoods struct {
	element edi.Element
	pack    int
}

// contents reads the packages, SSCCs and batches at any depth inside e. UBL allows them in many places, and a scan or a
// recall must find the document whichever the partner chose.
func (m *ublDespatch) contents(e edi.Element, at mapping.Enclosure) {
	for c := range e.Children() {
		inner := at
		switch name := c.Name(); {
		case m.TooLarge:
			return
		case xmlmap.IsUnit(name):
			m.Leniently(func() { inner.Pack = m.unit(c, at.Pack) })
			if at.Pack == 0 {
				m.pack(at.Line, inner.Pack)
			}
		case at.Line == 0 && (name == "GoodsItem" || name == "ContainedGoodsItem" || name == "HandlingUnitDespatchLine"):
			m.goods = append(m.goods, shippedGoods{c, at.Pack})
		case at.Line > 0 && name == "Item" && e != m.Places.Elements[at.Line-1]:
			m.Leniently(func() { m.moreInstances(at.Line, c) })
		case name == "AdditionalItemProperty" && strings.EqualFold(c.Child("Name").Text(), "SSCC"):
			m.pack(at.Line, m.label(c.Child("Value"), at.Pack))
		case m.TextLeft(c) && (xmlmap.MarksSSCC(c) || strings.HasSuffix(name, "TraceID") && model.ValidSSCC(model.TrimSSCC(c.Text()))):
			m.pack(at.Line, m.label(c, at.Pack))
		}
		m.contents(c, inner)
	}
}

// unit reads a logistic unit and returns its position in Document.Packages. Peppol repeats a unit under every line that
// it carries, so a known identifier denotes the same unit. Values that contradict its first description stay unmapped.
func (m *ublDespatch) unit(e edi.Element, parent int) int {
	id := e.Child("ID")
	at := 0
	if id.Text() == "" {
		at = m.knownUnit(e)
	}
	if at == 0 {
		at = m.packageFor(e, m.Take(id), parent)
	}
	if at == 0 {
		return 0
	}
	p := &m.Doc.Packages[at-1]
	m.sameOrFirst(&p.Quantity, e.Child("Quantity"))
	m.First(&p.Marks, e.Child("ShippingMarks"))
	m.First(&p.Type, e.Child("TransportHandlingUnitTypeCode"))
	m.First(&p.Type, e.Child("PackagingTypeCode"))
	for _, label := range [...]edi.Element{id, e.Child("TraceID"), e.Child("ShippingMarks")} {
		if sscc := model.TrimSSCC(label.Token()); model.ValidSSCC(sscc) || xmlmap.MarksSSCC(label) {
			m.setSSCC(at, label)
		}
	}
	for dimension := range e.All("MeasurementDimension") {
		kind, measure := dimension.Child("AttributeID"), dimension.Child("Measure")
		if kind.Text() == "AAB" && m.sameOrFirst(&p.GrossWeight, measure) { // UNTDID 6313: gross weight
			if m.Take(kind); p.WeightUnit == "" || p.WeightUnit == measure.Attr("unitCode") {
				p.WeightUnit = m.Attr(measure, "unitCode")
			}
		} else if m.Packed[at-1] == e && measure.Text() != "" && m.addMeasure(&model.EnsurePackageDetail(p).Measures, kind.Token(), measure) {
			m.Take(kind)
		}
	}
	return at
}

// knownUnit returns the position of the package that an SSCC shows a unit to be, or 0. That is its own SSCC or, if the unit has
// no identifier at all, the SSCC of something inside it.
func (m *ublDespatch) knownUnit(e edi.Element) int {
	bySSCC := func(label edi.Element) (at int, isSSCC bool) {
		sscc := model.TrimSSCC(label.Token())
		return m.packages[packageKey{-1, sscc}], sscc != "" && (model.ValidSSCC(sscc) || xmlmap.MarksSSCC(label))
	}
	for _, label := range [...]edi.Element{e.Child("ID"), e.Child("TraceID"), e.Child("ShippingMarks")} {
		if at, isSSCC := bySSCC(label); isSSCC {
			return at
		}
	}
	if e.Child("ID").Text() != "" {
		return 0
	}
	for c := range e.Children() {
		if !xmlmap.IsUnit(c.Name()) {
			continue
		}
		if inner := m.knownUnit(c); inner > 0 {
			return m.Doc.Packages[inner-1].Parent
		}
	}
	return 0
}

// packageFor returns the position of the package with the identifier, which it adds if necessary. Numbers such as 1
// may recur in different parents, but an SSCC is unique. The result is 0 if the document has too many packages.
func (m *ublDespatch) packageFor(e edi.Element, id string, parent int) int {
	d, sscc := m.Doc, model.TrimSSCC(id)
	key, first := packageKey{parent, sscc}, packageKey{-1, sscc}
	at := m.packages[key]
	if at == 0 && (parent == 0 || model.ValidSSCC(sscc)) {
		at = m.packages[first]
	}
	if at > 0 || !m.Fits(len(d.Lines), len(d.Packages)+1) {
		return at
	}
	d.Packages, m.Packed = model.AppendUpTo(d.Packages, model.Package{Parent: parent, HierarchyID: id}, model.MaxPackages), append(m.Packed, e)
	if at = len(d.Packages); id != "" {
		m.packages[key], m.packages[first] = at, cmp.Or(m.packages[first], at)
	}
	return at
}

// setSSCC gives a package the SSCC in e, unless it has another. It reports whether the package now has that SSCC.
func (m *ublDespatch) setSSCC(at int, e edi.Element) bool {
	p, sscc := &m.Doc.Packages[at-1], model.TrimSSCC(e.Token())
	if sscc == "" || len(sscc) > model.MaxIndexed || p.SSCC != "" && p.SSCC != sscc {
		return false
	}
	if p.SSCC == "" {
		p.SSCC, p.SSCCValid = sscc, model.ValidSSCC(sscc)
		m.Places.Units = append(m.Places.Units, model.Unit{SSCC: sscc, At: e.Location()})
		m.packages[packageKey{-1, sscc}] = cmp.Or(m.packages[packageKey{-1, sscc}], at)
	}
	if m.Take(e); strings.EqualFold(e.Attr("schemeID"), "SSCC") {
		m.Attr(e, "schemeID")
	}
	return true
}

// label reads an SSCC that is not the identifier of a unit, and returns the position of its package, or 0.
func (m *ublDespatch) label(e edi.Element, parent int) int {
	if e.Text() == "" || len(e.Text()) > model.MaxIndexed {
		return 0
	}
	at := m.packageFor(e, e.Token(), parent)
	if at > 0 {
		m.setSSCC(at, e)
	}
	return at
}

// pack records that a line is in a package. Either may be 0. A line has a field for one package, and a package for one
// line; further pairs are listed among the line's identifiers.
func (m *ublDespatch) pack(line, at int) {
	if line == 0 || at == 0 {
		return
	}
	switch l, p := &m.Doc.Lines[line-1], &m.Doc.Packages[at-1]; {
	case l.Package == 0 || l.Package == at:
		l.Package = at
	case model.EnsurePackageDetail(p).Line == 0 || p.Detail.Line == line:
		p.Detail.Line = line
	default:
		model.EnsureLineDetail(l).Identifiers = append(model.EnsureLineDetail(l).Identifiers,
			model.Identifier{Value: cmp.Or(p.SSCC, p.HierarchyID), Scheme: mapping.PackageScheme})
	}
}

// addMeasure appends the measurement in e, and reports whether there is one.
func (m *reader) addMeasure(list *[]model.Measure, dimension string, e edi.Element) bool {
	n := m.Decimal(e)
	if n.Valid() {
		*list = append(*list, model.Measure{Dimension: dimension, Value: n, Unit: m.Attr(e, "unitCode")})
	}
	return n.Valid()
}

// assignGoods links the goods that the shipment describes to their lines, and gives those lines the batches. Goods are
// matched by an item number, by the line number, or by being in a package or document with only one line. If no line
// matches, their batches become references of their package.
func (m *ublDespatch) assignGoods() {
	if len(m.goods) == 0 {
		return
	}
	d := m.Doc
	type key struct {
		field, value string
		pack         int
	}
	lines := map[key]int{} // positions from 1, or -1 if several lines match
	for i := range d.Lines {
		l := &d.Lines[i]
		for _, k := range [...]key{{"gtin", l.GTIN, 0}, {"seller", l.SupplierItem, 0}, {"buyer", l.BuyerItem, 0},
			{"line", l.No, 0}, {"package", "any", l.Package}, {"document", "any", 0}} {
			if lines[k] != 0 {
				lines[k] = -1
			} else if k.value != "" && (k.field != "package" || k.pack > 0) {
				lines[k] = i + 1
			}
		}
	}
	for _, g := range m.goods {
		item, id := g.element.Child("Item"), g.element.Child("ID")
		keys := []key{
			{"gtin", item.Child("StandardItemIdentification", "ID").Token(), 0},
			{"seller", item.Child("SellersItemIdentification", "ID").Token(), 0},
			{"buyer", item.Child("BuyersItemIdentification", "ID").Token(), 0},
			{"line", id.Token(), 0},
		}
		if keys[0].value+keys[1].value+keys[2].value == "" {
			keys = append(keys, key{"package", "any", g.pack}, key{"document", "any", 0})
		}
		line := 0
		for i := 0; i < len(keys) && line <= 0; i++ {
			line = lines[keys[i]]
		}
		if line <= 0 {
			m.looseBatches(g.element, g.pack)
			continue
		}
		m.pack(line, g.pack)
		m.Implied(id, d.Lines[line-1].No)
		for item := range g.element.All("Item") {
			m.moreInstances(line, item)
		}
	}
}

// looseBatches adds the batches inside e that no line took to the references of a package, or else of the document.
func (m *ublDespatch) looseBatches(e edi.Element, pack int) {
	for inner := range e.Descendants() {
		number := inner
		if inner.Name() == "AdditionalItemProperty" && mapping.NamesBatch(inner.Child("Name").Text()) {
			number = inner.Child("Value")
		} else if inner.Name() != "LotNumberID" {
			continue
		}
		if !number.Exists() || !m.TextLeft(number) {
			continue
		}
		list := &m.Doc.Detail.References
		if pack > 0 {
			list = &model.EnsurePackageDetail(&m.Doc.Packages[pack-1]).References
		}
		r := m.AddReference(list, "batch", number)
		m.AddDate(&r.Dates, number.Parent().Child("ExpiryDate"), "expiry")
	}
}

// moreInstances is ublInstances for a line that is already in the document.
func (m *ublDespatch) moreInstances(line int, item edi.Element) {
	if l := &m.Doc.Lines[line-1]; item.Child("ItemInstance").Exists() || item.Child("AdditionalItemProperty").Exists() {
		m.ublInstances(line-1, l, model.EnsureLineDetail(l), item)
	}
}

// ublInstances reads the batches, dates and serial numbers of an item into the line with index i.
func (m *reader) ublInstances(i int, l *model.Line, detail *model.LineDetail, item edi.Element) {
	property := func(e edi.Element) (number string) { // QUIRK: some name the batch only in an item property
		for p := range e.All("AdditionalItemProperty") {
			if name := p.Child("Name"); number == "" && mapping.NamesBatch(name.Text()) {
				m.Take(name)
				number = m.Text(p, "Value")
			}
		}
		return number
	}
	for e := range item.All("ItemInstance") {
		detail.Serials = mapping.AddLines(detail.Serials, m.Text(e, "SerialID"))
		m.Leniently(func() { m.AddDate(&detail.Dates, e.Child("ManufactureDate"), "production") })
		bestBefore, _ := m.Day(e.Child("BestBeforeDate"), "best_before")
		add := func(lot edi.Element) {
			expiry, _ := m.Day(lot.Child("ExpiryDate"), "expiry")
			b := model.Batch{Number: m.Text(lot, "LotNumberID"), BestBefore: bestBefore.Day(), Expiry: expiry.Day()}
			if b.Number == "" {
				b.Number = property(e)
			}
			m.AddBatch(i, l, detail, b)
		}
		lot := e.Child("LotIdentification")
		for add(lot); lot.Next().Exists(); { // QUIRK: the schema allows only one
			lot = lot.Next()
			m.Leniently(func() { add(lot) })
		}
	}
	if number := property(item); number != l.Batch {
		m.AddBatch(i, l, detail, model.Batch{Number: number})
	}
}
