package documents

import (
	"cmp"
	"strings"

	"github.com/edigw/edigw/edi"
)

// ublDespatch maps a UBL 2.1 DespatchAdvice.
type ublDespatch struct {
	*xmlMapping
	despatch *Despatch
	packages map[string]int // position in Document.Packages, by identifier
}

func mapUBLDespatch(ic *edi.Interchange, i int, b *edi.Body, by *Reading) (*Document, []*edi.Error) {
	m := ublDespatch{beginXML(ic, i, b, ClassDespatch, by), &Despatch{}, map[string]int{}}
	if !m.treeFits() {
		return m.end()
	}
	d, root := m.doc, m.root
	d.TypeCode, d.Detail.Despatch = "351", m.despatch
	m.ublHead()
	switch status := root.Child("DocumentStatusCode"); strings.ToLower(status.Text()) {
	case "revised":
		d.Function = "5"
		m.take(status)
	case "cancelled":
		d.Function = "1"
		m.take(status)
	}
	m.ublReferences()
	m.parties()
	m.shipment(m.one(root, "Shipment"))
	m.makeLines(root, "DespatchLine")
	for e := range root.All("DespatchLine") {
		m.line(e)
	}
	d.Issuer, d.Supplier, d.Buyer = m.xmlIssuer("supplier"), m.short("supplier"), m.short("buyer")
	m.finish()
	m.check()
	return m.end()
}

// parties reads the parties. The despatching and receiving parties are also the supplier and the buyer, unless the
// document names those separately.
func (m ublDespatch) parties() {
	for _, x := range [...]struct{ trader, role, handler, handlerRole string }{
		{"SellerSupplierParty", "supplier", "DespatchSupplierParty", "ship_from"},
		{"BuyerCustomerParty", "buyer", "DeliveryCustomerParty", "consignee"},
	} {
		trader, handler := m.one(m.root, x.trader, "Party"), m.one(m.root, x.handler, "Party")
		if !trader.Exists() {
			trader, handler = handler, edi.Element{}
		}
		m.addParty(m.ublParty(x.role, trader))
		m.addParty(m.ublParty(x.handlerRole, handler))
	}
	m.addParty(m.ublParty("ordered_by", m.root.Child("OriginatorCustomerParty", "Party")))
}

func (m ublDespatch) shipment(e edi.Element) {
	d, delivery, weight := m.doc, e.Child("Delivery"), m.one(e, "GrossWeightMeasure")
	m.despatch.GrossWeight, m.despatch.WeightUnit = m.decimal(weight), weight.Attr("unitCode")
	m.addText(&d.Detail.Texts, "delivery", "", e.Child("Information"))
	m.addReference(&d.Detail.References, "transport_document", e.Child("Consignment", "ID"))
	m.despatch.DespatchDate = m.addDate(&d.Detail.Dates, delivery.Child("Despatch", "ActualDespatchDate"), "despatch")
	period := delivery.Child("EstimatedDeliveryPeriod")
	m.despatch.EstimatedDelivery = cmp.Or(m.addDate(&d.Detail.Dates, period.Child("StartDate"), "estimated_delivery"),
		m.addDate(&d.Detail.Dates, period.Child("EndDate"), "latest_delivery"))
	m.addDate(&d.Detail.Dates, delivery.Child("ActualDeliveryDate"), "delivery")
	m.addDate(&d.Detail.Dates, delivery.Child("RequestedDeliveryPeriod", "StartDate"), "requested_delivery")
	m.addParty(m.ublDelivery(delivery))

	carrier := m.ublParty("carrier", cmp.Or(e.Child("Consignment", "CarrierParty"), delivery.Child("CarrierParty")))
	m.addParty(carrier)
	t := Transport{Mode: m.text(e, "ShipmentStage", "TransportModeCode"), Carrier: carrier.ID, Name: carrier.Name,
		Reference: m.text(delivery, "TrackingID"),
		Vehicle:   m.text(e, "ShipmentStage", "TransportMeans", "RoadTransport", "LicensePlateID")}
	if t.Mode+t.Carrier.Value+t.Name+t.Reference+t.Vehicle != "" {
		m.despatch.Transport = []Transport{t}
	}
	for unit := range e.All("TransportHandlingUnit") {
		m.unit(unit, 0)
	}
}

// unit reads a TransportHandlingUnit or a package inside one, and returns its position in Document.Packages. Peppol
// repeats a unit under every line that it carries, so a known identifier denotes the same unit.
func (m ublDespatch) unit(e edi.Element, parent int) int {
	d, id := m.doc, e.Child("ID")
	p := Package{Parent: parent, HierarchyID: m.take(id), Quantity: m.value(e, "Quantity"), Marks: m.text(e, "ShippingMarks"),
		Type: cmp.Or(m.text(e, "TransportHandlingUnitTypeCode"), m.text(e, "PackagingTypeCode"))}
	for measure := range e.All("MeasurementDimension") {
		if kind := measure.Child("AttributeID"); kind.Text() == "AAB" && !p.GrossWeight.Valid() { // UNTDID 6313: gross weight
			m.take(kind)
			p.GrossWeight, p.WeightUnit = m.value(measure, "Measure"), measure.Child("Measure").Attr("unitCode")
		}
	}
	at := m.packages[p.HierarchyID]
	if at == 0 {
		if sscc := trimSSCC(p.HierarchyID); validSSCC(sscc) || sscc != "" && len(sscc) <= maxIndexed && id.Attr("schemeID") == "SSCC" {
			p.SSCC, p.SSCCValid = sscc, validSSCC(sscc)
			m.places.units = append(m.places.units, Unit{SSCC: sscc, At: id.Location()})
		}
		d.Packages = append(d.Packages, p)
		if at = len(d.Packages); p.HierarchyID != "" {
			m.packages[p.HierarchyID] = at
		}
	}
	for inner := range e.Children() {
		switch inner.Name() {
		case "Package", "ActualPackage", "ContainedPackage":
			m.unit(inner, at)
		}
	}
	return at
}

func (m ublDespatch) line(e edi.Element) {
	l, detail := Line{No: m.text(e, "ID")}, LineDetail{}
	quantity, item := m.one(e, "DeliveredQuantity"), m.one(e, "Item")
	l.Quantity, l.Unit = m.decimal(quantity), quantity.Attr("unitCode")
	for note := range e.All("Note") {
		m.addText(&detail.Texts, "note", "", note)
	}
	for _, name := range [...]string{"OutstandingQuantity", "BackorderQuantity"} {
		if q := m.one(e, name); q.Text() != "" {
			detail.Quantities = append(detail.Quantities, Quantity{Role: "backorder", Quantity: m.decimal(q), Unit: q.Attr("unitCode")})
		}
	}
	m.ublOrderLine(&l, e)
	m.ublItem(&l, &detail, item)
	for instance := range item.All("ItemInstance") {
		m.instance(&l, &detail, instance)
	}
	for shipment := range e.All("Shipment") {
		m.take(shipment.Child("ID")) // required by the schema, and NA in Peppol
		for unit := range shipment.All("TransportHandlingUnit") {
			if at := m.unit(unit, 0); l.Package == 0 {
				l.Package = at
			} else if p := &m.doc.Packages[at-1]; at != l.Package && p.detail().Line == 0 { // the line spans several units
				p.Detail.Line = len(m.doc.Lines) + 1
			}
		}
	}
	m.addLine(e, &l, &detail)
}

// instance reads the batch, dates and serial number of goods.
func (m ublDespatch) instance(l *Line, detail *LineDetail, e edi.Element) {
	detail.Serials = addLines(detail.Serials, m.text(e, "SerialID"))
	lot := e.Child("LotIdentification")
	bestBefore, _ := m.day(e.Child("BestBeforeDate"), "best_before")
	expiry, _ := m.day(lot.Child("ExpiryDate"), "expiry")
	b := Batch{Number: m.text(lot, "LotNumberID"), BestBefore: bestBefore.Day(), Expiry: expiry.Day()}
	switch {
	case b.Number+b.BestBefore+b.Expiry == "":
	case l.Batch+l.BestBefore+detail.Expiry == "":
		l.Batch, l.BestBefore, detail.Expiry = b.Number, b.BestBefore, b.Expiry
	case detail.Batches != nil:
		detail.Batches = append(detail.Batches, b)
	case b.Number != l.Batch || b.BestBefore != l.BestBefore || b.Expiry != detail.Expiry:
		detail.Batches = []Batch{{Number: l.Batch, BestBefore: l.BestBefore, Expiry: detail.Expiry}, b}
	}
}
