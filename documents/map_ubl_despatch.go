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
	packages map[packageKey]int // position in Document.Packages
	goods    []shippedGoods     // the goods that the shipment describes outside the lines
}

func mapUBLDespatch(ic *edi.Interchange, i int, b *edi.Body, by *Reading) (*Document, []*edi.Error) {
	m := &ublDespatch{xmlMapping: beginXML(ic, i, b, ClassDespatch, by), despatch: &Despatch{}, packages: map[packageKey]int{}}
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
	m.leniently(func() {
		m.assignGoods()
		m.looseBatches(root, 0)
	})
	d.Issuer, d.Supplier, d.Buyer = m.xmlIssuer("supplier"), m.short("supplier"), m.short("buyer")
	return m.finish(m.check)
}

// parties reads the parties. The despatching and receiving parties are also the supplier and the buyer, unless the
// document names those separately.
func (m *ublDespatch) parties() {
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

func (m *ublDespatch) shipment(e edi.Element) {
	d, delivery, weight := m.doc, e.Child("Delivery"), m.one(e, "GrossWeightMeasure")
	m.despatch.GrossWeight, m.despatch.WeightUnit = m.decimal(weight), m.attr(weight, "unitCode")
	m.addText(&d.Detail.Texts, "delivery", "", e.Child("Information"))
	m.addReference(&d.Detail.References, "transport_document", e.Child("Consignment", "ID"))
	m.despatch.DespatchDate = m.addDate(&d.Detail.Dates, delivery.Child("Despatch", "ActualDespatchDate"), "despatch")
	period := delivery.Child("EstimatedDeliveryPeriod")
	earliest := m.addDate(&d.Detail.Dates, period.Child("StartDate"), "estimated_delivery")
	latest := m.addDate(&d.Detail.Dates, period.Child("EndDate"), "latest_delivery")
	m.addDate(&d.Detail.Dates, delivery.Child("ActualDeliveryDate"), "delivery")
	m.addDate(&d.Detail.Dates, delivery.Child("RequestedDeliveryPeriod", "StartDate"), "requested_delivery")
	m.addParty(m.ublDelivery(delivery))

	carrier := m.ublParty("carrier", cmp.Or(e.Child("Consignment", "CarrierParty"), delivery.Child("CarrierParty"),
		e.Child("ShipmentStage", "CarrierParty")))
	m.addParty(carrier)
	t := Transport{Mode: m.text(e, "ShipmentStage", "TransportModeCode"), Carrier: carrier.ID, Name: carrier.Name,
		Reference: m.text(delivery, "TrackingID"),
		Vehicle:   m.text(e, "ShipmentStage", "TransportMeans", "RoadTransport", "LicensePlateID")}
	if t.Mode+t.Carrier.Value+t.Name+t.Reference+t.Vehicle != "" {
		m.despatch.Transport = []Transport{t}
	}
	m.implied(e.Child("ID"), "NA")
	m.leniently(func() {
		m.addDate(&d.Detail.Dates, delivery.Child("RequestedDeliveryPeriod", "EndDate"), "latest_delivery")
		if planned := m.addDate(&d.Detail.Dates, delivery.Child("Despatch", "EstimatedDespatchDate"), "despatch"); planned != "" {
			m.despatch.DespatchDate = cmp.Or(m.despatch.DespatchDate, planned)
		}
		for _, x := range [...]struct{ name, dimension string }{{"NetWeightMeasure", "AAC"}, {"GrossVolumeMeasure", "AAW"}} {
			m.addMeasure(&d.Detail.Measures, x.dimension, e.Child(x.name)) // UNTDID 6313
		}
		for _, name := range [...]string{"TotalGoodsItemQuantity", "TotalTransportHandlingUnitQuantity"} {
			if n := m.decimal(e.Child(name)); n.Valid() {
				d.Detail.Counts = append(d.Detail.Counts,
					Quantity{Qualifier: name, Quantity: n, Unit: m.attr(e.Child(name), "unitCode")})
			}
		}
	})
	if m.despatch.EstimatedDelivery = cmp.Or(earliest, latest); earliest < m.despatch.DespatchDate && latest != "" {
		m.despatch.EstimatedDelivery = latest // the goods left after the period began
	}
	m.contents(e, enclosure{})
}

func (m *ublDespatch) line(e edi.Element) {
	l, detail := Line{No: m.text(e, "ID")}, LineDetail{}
	quantity, item := m.one(e, "DeliveredQuantity"), m.one(e, "Item")
	l.Quantity, l.Unit = m.decimal(quantity), m.attr(quantity, "unitCode")
	for note := range e.All("Note") {
		m.addText(&detail.Texts, "note", "", note)
	}
	for _, name := range [...]string{"OutstandingQuantity", "BackorderQuantity"} {
		if q := m.one(e, name); q.Text() != "" {
			detail.Quantities = append(detail.Quantities,
				Quantity{Role: "backorder", Quantity: m.decimal(q), Unit: m.attr(q, "unitCode")})
		}
	}
	m.ublOrderLine(&l, e)
	m.ublItem(&l, &detail, item)
	m.ublInstances(len(m.doc.Lines), &l, &detail, item)
	m.addLine(e, &l, &detail)
	for shipment := range e.All("Shipment") {
		m.implied(shipment.Child("ID"), "NA") // required by the schema, and NA in Peppol
	}
	m.contents(e, enclosure{line: len(m.doc.Lines)})
}
