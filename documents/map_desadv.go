package documents

import (
	"cmp"

	"github.com/edigw/edigw/edi"
)

// desadv maps DESADV.
type desadv struct {
	edifactMapping
	despatch *Despatch

	cps      int              // the package that the following lines are in, from 1; 0 before the first CPS
	outer    int              // the last package of the current CPS that is not inside another of its packages, or 0
	group    int              // the package of the current CPS if it has several such packages, or 0
	groups   []int            // all of those
	marked   map[string]int   // the package of each SSCC that was read from marks
	inMarks  int              // the last package that has such an SSCC
	children map[int]int      // packages made for further SSCCs, by the package they were split from
	nodes    []int            // the packages of CPS, in their order
	ranges   int              // SSCCs that ranges stood for
	labelled int              // the last package that was given a label by GIN+ML or GIN+BJ
	contents []content        // labels that packages list as their contents
	marks    map[int][]string // of packages, by their position
	markings markings         // batch numbers and dates, by the package of their CPS
	labels   lineLabels

	inPCI bool // the line's last batch is open for the segments of its PCI group
}

// mapDesadv reads a DESADV as a despatch advice.
func mapDesadv(ic *edi.Interchange, i int, b *edi.Body, by *Reading) (*Document, []*edi.Error) {
	m := desadv{edifactMapping: beginEDIFACT(ic, i, b, ClassDespatch, by), despatch: &Despatch{}}
	d := m.doc
	d.Detail.Despatch = m.despatch
	m.consignment = consignment{list: &m.despatch.Transport, doc: d}
	if !m.reserve(countSegments(b, "LIN"), countSegments(b, "CPS")) {
		return m.end()
	}
	m.nodes = make([]int, 0, cap(d.Packages))
	if !m.read(b, m.segment) {
		return m.end()
	}
	m.closeLine()
	m.finish()
	return m.end()
}

func (m *desadv) segment(s *segment, _ int) {
	switch s.tag {
	case "DTM":
		m.dtm(s)
	case "RFF":
		if m.rff(s); m.line == nil && (m.place != placeParty || m.partyRFF == rffOfGoods) && m.reference.Role == roleBatch {
			m.markings.add(m.cps, Batch{Number: m.reference.Number})
		}
	case "SGP":
		m.openOther(s)
	case "LOC":
		m.loc(s)
	case "HAN":
		m.han(s)
	case "CPS":
		m.openCPS(s)
	case "PAC":
		m.pac(s)
	case "PCI":
		m.pci(s)
	case "GIN":
		m.gin(s)
	case "GIR":
		m.gir(s)
	case "MEA":
		m.measure(s)
	case "QTY":
		m.qty(s)
	case "LIN":
		m.closeLine()
		m.beginLine(s)
		m.line.Package = m.cps
	case "UNS", "CNT":
		m.closeLine()
		m.place, m.pkg = placeOpen, 0
		m.common(s)
	default:
		m.common(s)
	}
}

// loc reads LOC of the line, the document, or the group that was opened last.
func (m *desadv) loc(s *segment) {
	switch {
	case m.line != nil:
		m.line.detail().Locations = append(m.line.detail().Locations, loc(s))
	case m.pkg > 0 || m.place == placeOther || m.place == placeParty:
		m.inGroup(s)
	default:
		m.doc.Detail.Locations = append(m.doc.Detail.Locations, loc(s))
	}
}

// han reads HAN, how a package is to be handled.
func (m *desadv) han(s *segment) {
	if m.line != nil || m.pkg == 0 {
		m.other(s)
		return
	}
	p := m.pack().detail()
	p.Handling = append(p.Handling, Text{Code: s.get(1, 1), Text: s.get(1, 4)})
}

func (m *desadv) dtm(s *segment) {
	date, ok := m.date(s)
	if !ok {
		return
	}
	d := m.doc
	if b, ok := shelfLife(date); ok && m.line == nil && m.pkg > 0 {
		m.markings.add(m.cps, b)
	}
	switch {
	case m.place == placeParty && date.Role == "reference" && m.datePartyReference(date):
	case m.line != nil:
		m.lineDate(date)
	case m.place == placeReference && (m.pkg > 0 || date.Role != "despatch" && date.Role != "estimated_delivery"):
		m.reference.Dates = append(m.reference.Dates, date)
	case m.pkg > 0:
		p := m.pack().detail()
		p.Dates = append(p.Dates, date)
	case m.place == placeOther:
		if !m.consignment.dated(date) {
			m.other(s)
		}
	default:
		d.Detail.Dates = append(d.Detail.Dates, date)
		switch { // of those that say a day the first counts
		case date.Role == "issue":
			m.issuedOn(date)
		case date.Role == "despatch" && m.despatch.DespatchDate == "":
			m.despatch.DespatchDate = date.Day()
		case date.Role == "estimated_delivery" && m.despatch.EstimatedDelivery == "":
			m.despatch.EstimatedDelivery = date.Day()
		}
	}
}

// batch returns the batch that the current PCI group of the line describes, or nil.
func (m *desadv) batch() *Batch {
	if !m.inPCI {
		return nil
	}
	return &m.line.Detail.Batches[len(m.line.Detail.Batches)-1]
}

// lineDate adds a date to the line, its batch or its last reference.
func (m *desadv) lineDate(date Date) {
	switch l := m.line; {
	case l.takeShelfLife(date, m.batch()):
	case m.place == placeReference && m.reference != nil:
		m.reference.Dates = append(m.reference.Dates, date)
	default:
		l.detail().Dates = append(l.detail().Dates, date)
	}
}

func (m *desadv) measure(s *segment) {
	mea := m.mea(s)
	gross := mea.Value.Valid() && (mea.Dimension == "AAB" || mea.Dimension == "AAD" || mea.Dimension == "G")
	switch {
	case m.line != nil:
		m.line.detail().Measures = append(m.line.detail().Measures, mea)
	case m.pkg > 0:
		p := m.pack()
		if gross && !p.GrossWeight.Valid() {
			p.GrossWeight, p.WeightUnit = mea.Value, mea.Unit
			onlyWeightRead(s)
			return
		}
		p.detail().Measures = append(p.detail().Measures, mea)
	case m.place == placeOther:
		m.inGroup(s)
	default:
		if gross && !m.despatch.GrossWeight.Valid() {
			m.despatch.GrossWeight, m.despatch.WeightUnit = mea.Value, mea.Unit
			onlyWeightRead(s)
			return
		}
		m.doc.Detail.Measures = append(m.doc.Detail.Measures, mea)
	}
}

// onlyWeightRead leaves the values of a MEA unread that a gross weight column cannot hold.
func onlyWeightRead(s *segment) {
	s.code(1, 1, "PD", "AAE", "WT", "AAX", "AAY", "AAZ") // 6311: the usual purposes of a weight
	s.unread(2, 2, 4)
	s.unread(3, 3, 4)
}

// despatchQuantities are the roles that can give a despatch line its quantity, in ascending order of preference.
var despatchQuantities = [3]string{"invoiced", "delivered", "despatched"}

func (m *desadv) qty(s *segment) {
	q, ok := m.quantityOf(s)
	switch b := m.batch(); {
	case !ok:
	case m.line == nil && m.pkg > 0:
		m.pack().detail().Quantities = append(m.pack().detail().Quantities, q)
	case m.line == nil:
		m.other(s)
	case b != nil && m.quantityRank > 0 && !b.Quantity.Valid():
		b.Quantity, b.Unit = q.Quantity, q.Unit
		s.code(1, 1, "12")
	default:
		m.lineQuantity(q, &despatchQuantities)
	}
}

func (m *desadv) closeLine() {
	if m.inPCI = false; m.line != nil {
		m.endLine()
	}
}

// handDown gives lines the order, batch and dates of the packages that contain them.
func (m *desadv) handDown() {
	d := m.doc
	parents, orders := make([]int, len(d.Packages)), make([]string, len(d.Packages)+1)
	for i := range d.Packages {
		parents[i] = d.Packages[i].Parent
	}
	for at, order := range m.groupOrders() {
		orders[at] = repeatable(order)
	}
	rootsFirst(parents, func(i int) {
		if p := d.Packages[i].Detail; p != nil {
			orders[i+1] = repeatable(orderIn(p.References))
		}
		orders[i+1] = cmp.Or(orders[i+1], orders[parents[i]])
	})
	for i := range d.Lines {
		l := &d.Lines[i]
		l.OrderReference = cmp.Or(l.OrderReference, orders[l.Package])
	}
	m.markings.handDown(d.Lines, parents, func(line int) int { return d.Lines[line].Package })
}

func (m *desadv) finish() {
	d := m.doc
	m.finishHeader()
	m.settle()
	m.nestByLabel()
	m.setMarks()
	m.handDown()
	m.packLabelledLines(m.labels)
	m.settleOrders()
	m.indexGoods()
	d.Issuer = m.issuer("supplier", "ship_from", "consignor")
	d.Supplier = m.short("supplier", "ship_from", "consignor")
	d.Buyer = m.short("buyer", "invoicee")
	m.checkLineCount()
	m.check()
}
