package documents

import (
	"cmp"
	"strings"

	"github.com/edigw/edigw/edi"
)

// enclosure is the line and the package that enclose an element, as positions from 1. Zero means none.
type enclosure struct{ line, pack int }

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

// packageScheme marks an entry of LineDetail.Identifiers as the identifier of a package.
const packageScheme = "package"

// isUnit reports whether an element with the name is a logistic unit.
func isUnit(name string) bool {
	switch name {
	case "TransportHandlingUnit", "PackagedTransportHandlingUnit", "Package", "ActualPackage", "ContainedPackage",
		"ContainingPackage", "ReferencedPackage":
		return true
	}
	return false
}

// marksSSCC reports whether the name or scheme of e declares its text to be an SSCC.
func marksSSCC(e edi.Element) bool {
	return strings.EqualFold(e.Attr("schemeID"), "SSCC") || strings.EqualFold(localName(e.Name()), "SSCC")
}

// namesBatch reports whether the name of an element or item property denotes a batch number.
func namesBatch(name string) bool {
	if len(name) > len("batch or lot number") {
		return false
	}
	name = strings.ToLower(strings.Join(strings.FieldsFunc(name, func(r rune) bool { return strings.ContainsRune(" _-./", r) }), ""))
	for _, suffix := range [...]string{"id", "number", "nummer", "no", "nr", "code"} {
		name = strings.TrimSuffix(name, suffix)
	}
	switch name {
	case "lot", "batch", "batchlot", "lotbatch", "chargen", "lotto", "lote", "parti":
		return true
	}
	return false
}

// contents reads the packages, SSCCs and batches at any depth inside e. UBL allows them in many places, and a scan or a
// recall must find the document whichever the partner chose.
func (m *ublDespatch) contents(e edi.Element, at enclosure) {
	for c := range e.Children() {
		inner := at
		switch name := c.Name(); {
		case m.tooLarge:
			return
		case isUnit(name):
			m.leniently(func() { inner.pack = m.unit(c, at.pack) })
			if at.pack == 0 {
				m.pack(at.line, inner.pack)
			}
		case at.line == 0 && (name == "GoodsItem" || name == "ContainedGoodsItem" || name == "HandlingUnitDespatchLine"):
			m.goods = append(m.goods, shippedGoods{c, at.pack})
		case at.line > 0 && name == "Item" && e != m.places.elements[at.line-1]:
			m.leniently(func() { m.moreInstances(at.line, c) })
		case name == "AdditionalItemProperty" && strings.EqualFold(c.Child("Name").Text(), "SSCC"):
			m.pack(at.line, m.label(c.Child("Value"), at.pack))
		case m.textLeft(c) && (marksSSCC(c) || strings.HasSuffix(name, "TraceID") && validSSCC(trimSSCC(c.Text()))):
			m.pack(at.line, m.label(c, at.pack))
		}
		m.contents(c, inner)
	}
}

// unit reads a logistic unit and returns its position in Document.Packages. Peppol repeats a unit under every line that
// it carries, so a known identifier denotes the same unit. Values that contradict its first description stay unmapped.
func (m *ublDespatch) unit(e edi.Element, parent int) int {
	id := e.Child("ID")
	at := m.packageFor(e, m.take(id), parent)
	if at == 0 {
		return 0
	}
	p := &m.doc.Packages[at-1]
	m.sameOrFirst(&p.Quantity, e.Child("Quantity"))
	m.first(&p.Marks, e.Child("ShippingMarks"))
	m.first(&p.Type, e.Child("TransportHandlingUnitTypeCode"))
	m.first(&p.Type, e.Child("PackagingTypeCode"))
	for _, label := range [...]edi.Element{id, e.Child("TraceID"), e.Child("ShippingMarks")} {
		if sscc := trimSSCC(label.Token()); validSSCC(sscc) || marksSSCC(label) {
			m.setSSCC(at, label)
		}
	}
	for dimension := range e.All("MeasurementDimension") {
		kind, measure := dimension.Child("AttributeID"), dimension.Child("Measure")
		if kind.Text() == "AAB" && m.sameOrFirst(&p.GrossWeight, measure) { // UNTDID 6313: gross weight
			if m.take(kind); p.WeightUnit == "" || p.WeightUnit == measure.Attr("unitCode") {
				p.WeightUnit = m.attr(measure, "unitCode")
			}
		} else if m.packed[at-1] == e && measure.Text() != "" && m.addMeasure(&p.detail().Measures, kind.Token(), measure) {
			m.take(kind)
		}
	}
	return at
}

// packageFor returns the position of the package with the identifier, which it adds if necessary. Numbers such as 1
// may recur in different parents, but an SSCC is unique. The result is 0 if the document has too many packages.
func (m *ublDespatch) packageFor(e edi.Element, id string, parent int) int {
	d, sscc := m.doc, trimSSCC(id)
	key, first := packageKey{parent, sscc}, packageKey{-1, sscc}
	at := m.packages[key]
	if at == 0 && (parent == 0 || validSSCC(sscc)) {
		at = m.packages[first]
	}
	if at > 0 || !m.fits(len(d.Lines), len(d.Packages)+1) {
		return at
	}
	d.Packages, m.packed = appendUpTo(d.Packages, Package{Parent: parent, HierarchyID: id}, maxPackages), append(m.packed, e)
	if at = len(d.Packages); id != "" {
		m.packages[key], m.packages[first] = at, cmp.Or(m.packages[first], at)
	}
	return at
}

// setSSCC gives a package the SSCC in e, unless it has another. It reports whether the package now has that SSCC.
func (m *ublDespatch) setSSCC(at int, e edi.Element) bool {
	p, sscc := &m.doc.Packages[at-1], trimSSCC(e.Token())
	if sscc == "" || len(sscc) > maxIndexed || p.SSCC != "" && p.SSCC != sscc {
		return false
	}
	if p.SSCC == "" {
		p.SSCC, p.SSCCValid = sscc, validSSCC(sscc)
		m.places.units = append(m.places.units, Unit{SSCC: sscc, At: e.Location()})
		m.packages[packageKey{-1, sscc}] = cmp.Or(m.packages[packageKey{-1, sscc}], at)
	}
	if m.take(e); strings.EqualFold(e.Attr("schemeID"), "SSCC") {
		m.attr(e, "schemeID")
	}
	return true
}

// label reads an SSCC that is not the identifier of a unit, and returns the position of its package, or 0.
func (m *ublDespatch) label(e edi.Element, parent int) int {
	if e.Text() == "" || len(e.Text()) > maxIndexed {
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
	switch l, p := &m.doc.Lines[line-1], &m.doc.Packages[at-1]; {
	case l.Package == 0 || l.Package == at:
		l.Package = at
	case p.detail().Line == 0 || p.Detail.Line == line:
		p.Detail.Line = line
	default:
		l.detail().Identifiers = append(l.detail().Identifiers,
			Identifier{Value: cmp.Or(p.SSCC, p.HierarchyID), Scheme: packageScheme})
	}
}

// addMeasure appends the measurement in e, and reports whether there is one.
func (m *xmlMapping) addMeasure(list *[]Measure, dimension string, e edi.Element) bool {
	n := m.decimal(e)
	if n.Valid() {
		*list = append(*list, Measure{Dimension: dimension, Value: n, Unit: m.attr(e, "unitCode")})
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
	d := m.doc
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
		m.implied(id, d.Lines[line-1].No)
		for item := range g.element.All("Item") {
			m.moreInstances(line, item)
		}
	}
}

// looseBatches adds the batches inside e that no line took to the references of a package, or else of the document.
func (m *ublDespatch) looseBatches(e edi.Element, pack int) {
	for inner := range e.Descendants() {
		number := inner
		if inner.Name() == "AdditionalItemProperty" && namesBatch(inner.Child("Name").Text()) {
			number = inner.Child("Value")
		} else if inner.Name() != "LotNumberID" {
			continue
		}
		if !number.Exists() || !m.textLeft(number) {
			continue
		}
		list := &m.doc.Detail.References
		if pack > 0 {
			list = &m.doc.Packages[pack-1].detail().References
		}
		r := m.addReference(list, "batch", number)
		m.addDate(&r.Dates, number.Parent().Child("ExpiryDate"), "expiry")
	}
}

// moreInstances is ublInstances for a line that is already in the document.
func (m *ublDespatch) moreInstances(line int, item edi.Element) {
	if l := &m.doc.Lines[line-1]; item.Child("ItemInstance").Exists() || item.Child("AdditionalItemProperty").Exists() {
		m.ublInstances(line-1, l, l.detail(), item)
	}
}

// ublInstances reads the batches, dates and serial numbers of an item into the line with index i.
func (m *xmlMapping) ublInstances(i int, l *Line, detail *LineDetail, item edi.Element) {
	property := func(e edi.Element) (number string) { // QUIRK: some name the batch only in an item property
		for p := range e.All("AdditionalItemProperty") {
			if name := p.Child("Name"); number == "" && namesBatch(name.Text()) {
				m.take(name)
				number = m.text(p, "Value")
			}
		}
		return number
	}
	for e := range item.All("ItemInstance") {
		detail.Serials = addLines(detail.Serials, m.text(e, "SerialID"))
		m.leniently(func() { m.addDate(&detail.Dates, e.Child("ManufactureDate"), "production") })
		bestBefore, _ := m.day(e.Child("BestBeforeDate"), "best_before")
		add := func(lot edi.Element) {
			expiry, _ := m.day(lot.Child("ExpiryDate"), "expiry")
			b := Batch{Number: m.text(lot, "LotNumberID"), BestBefore: bestBefore.Day(), Expiry: expiry.Day()}
			if b.Number == "" {
				b.Number = property(e)
			}
			m.addBatch(i, l, detail, b)
		}
		lot := e.Child("LotIdentification")
		for add(lot); lot.Next().Exists(); { // QUIRK: the schema allows only one
			lot = lot.Next()
			m.leniently(func() { add(lot) })
		}
	}
	if number := property(item); number != l.Batch {
		m.addBatch(i, l, detail, Batch{Number: number})
	}
}

// lineBatch is a batch of the line with an index.
type lineBatch struct {
	line                       int
	number, bestBefore, expiry string
}

// addBatch adds a batch to the line with index i, unless the line has it. The first fills the fields of the line, and
// LineDetail.Batches lists them all once there is a second.
func (m *xmlMapping) addBatch(i int, l *Line, detail *LineDetail, b Batch) {
	first, key := lineBatch{i, l.Batch, l.BestBefore, detail.Expiry}, lineBatch{i, b.Number, b.BestBefore, b.Expiry}
	switch none := (lineBatch{line: i}); {
	case key == none, key == first, m.batches[key]:
	case first == none:
		l.Batch, l.BestBefore, detail.Expiry = b.Number, b.BestBefore, b.Expiry
	default:
		if m.batches == nil {
			m.batches = map[lineBatch]bool{}
		}
		if detail.Batches == nil {
			detail.Batches = []Batch{{Number: l.Batch, BestBefore: l.BestBefore, Expiry: detail.Expiry}}
		}
		detail.Batches, m.batches[key] = append(detail.Batches, b), true
	}
}
