package segments

import (
	"cmp"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
)

// x856 maps the X12 ship notice, 856. Its hierarchical levels are told by HL03: S is
// the shipment, O an order, T and P packages, I an item; others hold what stands
// beneath them.
type x856 struct {
	reader
	despatch *model.Despatch

	levels []level  // all of them, once the first is read
	kin    []kin    // of levels
	usual  string   // structure of the message, where BSN05 does not say it
	rank   [256]int // of HL03 in the structure of BSN05; see structure
	opened int      // the number of levels that have been read
	at     int      // the level that is read, from 1; 0 before the first
	inN1   bool
	party  *model.Party

	uses      []levelGoods // of each level; nil if the item levels are the lines and have no parts
	products  map[int][]itemNumber
	goods     int         // the line, from 1, that LIN, SN1 and PID describe if the level is not that line's item level
	part      *levelGoods // the current level, if it is a part of that line other than a package
	described bool        // the current line has had its LIN
	placed    []placedLine

	markings     markings // batch numbers and dates of levels that are not lines
	labels       mapping.LineLabels
	levelParties map[int][]int // indexes in Detail.Parties, by level
	releases     int           // the number of levels with a release number

	orders int                   // the number of order levels
	units  map[sharedUnit]*level // the latest level of each package; see earlierPackage

	structured bool // BSN05 names a known structure
	refused    bool // BSN07 rejects the whole shipment

	begun bool
	bsnAt edi.Location
	lines int
	count edi.Location
}

// mapX856 reads an 856 as a despatch advice.
func mapX856(ic *edi.Interchange, i int, b *edi.Body, by *mapping.Reading) (*model.Document, []*edi.Error) {
	m := x856{reader: begin(ic, i, model.ClassDespatch, by), despatch: &model.Despatch{}, lines: -1}
	d := m.Doc
	d.TypeCode = "351"
	d.Detail.Despatch = m.despatch
	if !m.reserveLevels(b) {
		return m.End()
	}
	m.foresee(b)
	m.structure("")
	if !m.read(b, m.segment) {
		return m.End()
	}
	if !m.begun {
		m.Report(edi.SeverityError, "bsn-missing", "13", m.headAt("BSN"), "the transaction set has no BSN segment and therefore no document number")
	}
	m.finish()
	return m.End()
}

func (m *x856) segment(s *segment, _ int) {
	if m.inN1 && (s.tag != "REF" || !m.IdentifiesGoods(s.peek(1, 1))) {
		if m.underN1(m.party, s) {
			return
		}
		m.inN1 = false
	}
	switch s.tag {
	case "ST", "SE":
		s.read.exempt = true
	case "BSN":
		m.bsn(s)
	case "HL":
		m.openLevel(s)
	case "N1":
		m.openParty(s)
	case "PER":
		m.Doc.Detail.Parties = append(m.Doc.Detail.Parties, model.Party{Contacts: []model.Contact{per(s)}})
	case "REF":
		m.ref(s)
	case "DTM":
		m.dtm(s)
	case "PRF":
		m.prf(s)
	case "TD1":
		m.td1(s)
	case "TD5":
		if m.Line != nil || m.CurrentPackage() != nil {
			m.other(s)
		} else {
			m.despatch.Transport = append(m.despatch.Transport, td5(s))
		}
	case "TD3":
		m.td3(s)
	case "MAN":
		m.man(s)
	case "PAL":
		m.pal(s)
	case "PKG":
		m.packaging(s)
	case "PO4":
		m.po4(s)
	case "MEA":
		m.mea856(s)
	case "LIN":
		m.lin856(s)
	case "SN1":
		m.sn1(s)
	case "PID":
		if l := m.current(); l != nil {
			pid(l, s)
			return
		}
		m.other(s)
	case "SDQ":
		m.sdq(s)
	case "NTE", "MSG":
		m.addText(m.noteX12(s))
	case "FOB":
		m.Doc.Detail.DeliveryTerms = append(m.Doc.Detail.DeliveryTerms, fob(s))
	case "CTT":
		m.Line, m.PackageAt, m.at, m.goods, m.part = nil, 0, 0, 0, nil
		m.lines, m.count = m.ctt(s)
	default:
		m.other(s)
	}
}

// bsn reads BSN: 01 purpose, 02 number, 03 and 04 date and time, 05 structure, 07 status reason.
func (m *x856) bsn(s *segment) {
	if m.begun {
		m.Report(edi.SeverityWarning, "bsn-repeated", "35", s.Location(0, 0), "BSN occurs more than once; the first is used")
		return
	}
	m.begun, m.bsnAt = true, s.Location(3, 1)
	m.functionX12(s, 1)
	m.numberX12(s, 2)
	if value, ok := m.dateX12(s, 3, 4); ok {
		m.Doc.IssueDate = day(value)
		m.Doc.Detail.Dates = append(m.Doc.Detail.Dates, model.Date{Role: "issue", Qualifier: "BSN03", Value: value, Raw: strings.TrimSpace(s.get(3, 1) + " " + s.get(4, 1))})
	}
	m.structure(s.code(5, 1, "0001", "0002", "0003", "0004", "0005"))
	m.refused = s.peek(7, 1) == "REJ"
}

func (m *x856) ref(s *segment) {
	r := m.refX12(s)
	switch l := m.current(); {
	case m.batch() != nil && r.Number != "" && (r.Role == "batch" || r.Role == "serial"):
		m.addToBatch(r.Number, r.Role == "serial")
		onlyNumberRead(s)
		return
	case m.part != nil && r.Role == "order":
		m.levels[m.at-1].order = cmp.Or(m.levels[m.at-1].order, r.Number)
	case l != nil && (r.Role == "batch" || r.Role == "serial"), m.Line != nil:
		lineReference(l, r, s)
		return
	case r.Role == "batch":
		m.markings.add(m.at, model.Batch{Number: r.Number})
	case r.Role == "order" && m.at > 0 && m.levels[m.at-1].order == "":
		m.levels[m.at-1].order = r.Number
	}
	list := &m.Doc.Detail.References
	if m.PackageAt > 0 {
		list = &model.EnsurePackageDetail(m.CurrentPackage()).References
	}
	*list = append(*list, r)
}

func (m *x856) dtm(s *segment) {
	date, ok := m.dtmX12(s)
	if !ok {
		return
	}
	l := m.Line
	if m.batch() != nil || date.Role == "expiry" || date.Role == "best_before" || date.Role == "production" {
		l = m.current()
	}
	if b, ok := shelfLife(date); ok && l == nil {
		m.markings.add(m.at, b)
	}
	switch {
	case l != nil && takeShelfLife(l, date, m.batch()):
	case l != nil:
		model.EnsureLineDetail(l).Dates = append(model.EnsureLineDetail(l).Dates, date)
	case m.CurrentPackage() != nil:
		p := model.EnsurePackageDetail(m.CurrentPackage())
		p.Dates = append(p.Dates, date)
	default:
		m.Doc.Detail.Dates = append(m.Doc.Detail.Dates, date)
		switch {
		case date.Role == "despatch" && m.despatch.DespatchDate == "":
			m.despatch.DespatchDate = date.Day()
		case date.Role == "estimated_delivery" && m.despatch.EstimatedDelivery == "":
			m.despatch.EstimatedDelivery = date.Day()
		}
	}
}

// prf reads PRF, the order: 01 number, 02 release, 04 date, 05 line, 06 contract.
func (m *x856) prf(s *segment) {
	number, list := model.TrimBlanks(s.get(1, 1)), &m.Doc.Detail.References
	r := model.Reference{Role: "order", Qualifier: "PRF01", Number: number, Line: model.TrimBlanks(s.get(5, 1))}
	release := model.TrimBlanks(s.get(2, 1))
	switch l := m.Line; {
	case l != nil && (m.part == nil || number == ""):
		m.lineOrder(r)
		if release == "" && s.peek(6, 1) == "" {
			return
		}
		list = &model.EnsureLineDetail(l).References
	case number == "":
		m.other(s)
		return
	default:
		if value, ok := m.dateX12(s, 4, 0); ok {
			r.Dates = []model.Date{{Role: "reference", Qualifier: "PRF04", Value: value, Raw: s.get(4, 1)}}
		}
		if m.at > 0 {
			m.levels[m.at-1].order, m.levels[m.at-1].release = number, mapping.Repeatable(release)
			m.releases += min(len(release), 1)
		}
		if l := m.current(); l != nil && l.OrderLine == "" {
			l.OrderLine = r.Line
		}
		*list, m.Doc.OrderReference = append(*list, r), cmp.Or(m.Doc.OrderReference, number)
	}
	if release != "" {
		*list = append(*list, releaseOf(release))
	}
	if contract := model.TrimBlanks(s.get(6, 1)); contract != "" {
		*list = append(*list, model.Reference{Role: "contract", Qualifier: "PRF06", Number: contract})
	}
}

func releaseOf(number string) model.Reference {
	return model.Reference{Role: "order_release", Qualifier: "PRF02", Number: number}
}

// lineOrder puts the order of a PRF into the columns of the current line. An order that it displaces is kept as a
// reference.
func (m *x856) lineOrder(r model.Reference) {
	l := m.Line
	number, line := cmp.Or(r.Number, l.OrderReference), cmp.Or(r.Line, l.OrderLine)
	if l.OrderReference != "" && l.OrderReference != number || l.OrderLine != "" && l.OrderLine != line {
		model.EnsureLineDetail(l).References = append(model.EnsureLineDetail(l).References, model.Reference{Role: "order", Number: l.OrderReference, Line: l.OrderLine})
	}
	l.OrderReference, l.OrderLine = number, line
}

// td1 reads TD1: 01 kind of package, 02 how many, 06 to 08 weight, 09 and 10 volume.
func (m *x856) td1(s *segment) {
	number, weight := m.real(s, 2), m.real(s, 7)
	if m.Line != nil {
		m.other(s)
		return
	}
	measures, grossWeight, weightUnit := &m.Doc.Detail.Measures, &m.despatch.GrossWeight, &m.despatch.WeightUnit
	count := model.Quantity{Role: "packages", Qualifier: "TD102", Quantity: number}
	switch p := m.CurrentPackage(); {
	case p != nil:
		measures, grossWeight, weightUnit = &model.EnsurePackageDetail(p).Measures, &p.GrossWeight, &p.WeightUnit
		m.countPackages(p, s, number)
	case number.Valid():
		count.Unit = packageType(s)
		m.Doc.Detail.Counts = append(m.Doc.Detail.Counts, count)
	}
	if volume := m.real(s, 9); volume.Valid() {
		*measures = append(*measures, model.Measure{Purpose: "TD1", Dimension: "VOL", Value: volume, Unit: unitX12(s.get(10, 1))})
	}
	if !weight.Valid() {
		return
	}
	if kind, unit := s.get(6, 1), unitX12(s.get(8, 1)); (kind == "G" || kind == "") && !grossWeight.Valid() {
		*grossWeight, *weightUnit = weight, unit
	} else {
		*measures = append(*measures, model.Measure{Purpose: "TD1", Dimension: kind, Value: weight, Unit: unit})
	}
}

// packageType reads TD101. The code for the material, which may follow that for the form, has no field.
func packageType(s *segment) string {
	code := s.get(1, 1)
	kind := packageTypeOf(code)
	if kind != code && len(code) > 3 {
		s.unread(1, 1)
	}
	return kind
}

// packageTypeOf gives the code of 7065 for the first part of X12's 103 where one surely
// says the same, else the code as sent: CTN25 is a carton of corrugated fibre.
func packageTypeOf(code string) string {
	switch code[:min(3, len(code))] {
	case "CTN":
		return "CT"
	case "PLT":
		return "PX"
	case "BOX":
		return "BX"
	case "BAG":
		return "BG"
	case "CAS":
		return "CS"
	case "DRM":
		return "DR"
	case "ROL":
		return "RO"
	}
	return code
}

// td5 reads TD5, the carrier: 02 and 03 its code, 04 mode, 05 routing.
func td5(s *segment) model.Transport {
	t := model.Transport{Stage: transportStage(s.get(1, 1)), Mode: transportMode(s.get(4, 1)), Carrier: model.Identifier{Value: model.TrimBlanks(s.get(3, 1))}, Name: model.TrimBlanks(s.get(5, 1)), Service: s.get(12, 1)}
	if t.Stage == "" {
		s.unread(1, 1)
	}
	if t.Carrier.Value != "" {
		t.Carrier.Scheme, t.Carrier.Raw = carrierScheme(s.get(2, 1))
	}
	return t
}

// transportMode gives the code of 8067 for one of X12's 91, else the code as sent.
func transportMode(code string) string {
	switch code {
	case "S", "O":
		return "10" // sea
	case "R":
		return "20" // rail
	case "J", "M", "L", "LT":
		return "30" // road
	case "A", "AE":
		return "40" // air
	}
	return code
}

// td3 reads TD3, equipment: 02 and 03 its number, 09 the seal.
func (m *x856) td3(s *segment) {
	vehicle := model.TrimBlanks(s.get(2, 1)) + model.TrimBlanks(s.get(3, 1))
	list := m.despatch.Transport
	if vehicle == "" || len(list) == 0 || list[len(list)-1].Vehicle != "" || s.get(9, 1) != "" {
		m.Doc.Detail.Equipment = append(m.Doc.Detail.Equipment, m.equipment(s))
		return
	}
	list[len(list)-1].Vehicle = vehicle
}

func (m *x856) finish() {
	d := m.Doc
	if d.IssueDate == "" && m.begun {
		m.Warn("issue-date-missing", m.bsnAt, "BSN03 has no document date")
	}
	d.Issuer = m.Issuer("supplier", "ship_from")
	all := d.Detail.Parties
	d.Detail.Parties = m.settle()
	d.Supplier = m.NameOf("supplier", "ship_from", "consignor")
	m.supplierFromRemitTo()
	d.Buyer = m.NameOf("buyer", "invoicee")
	d.Detail.Parties = all
	m.checkSubLines()
	m.PackLabelledLines(m.labels)
	d.OrderReference = cmp.Or(d.OrderReference, mapping.OrderIn(d.Detail.References))
	m.SettleOrders()
	m.IndexGoods()
	d.LineCount = len(d.Lines)
	// QUIRK: CTT01 counts levels; many guides have it count items.
	if m.lines >= 0 && m.lines != len(m.levels) && m.lines != len(d.Lines) && m.lines != m.itemLevels() {
		m.Warn("line-count", m.count, "the count in CTT01 is %d, but the transaction set has %d HL segments and %d lines", m.lines, len(m.levels), len(d.Lines))
	}
	m.Check()
	m.ExcludeWithheldLines(m.refused)
}

func (m *x856) itemLevels() (n int) {
	for i := range m.levels {
		if m.levels[i].kind == "I" {
			n++
		}
	}
	return n
}
