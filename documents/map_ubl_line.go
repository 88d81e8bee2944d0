package documents

import (
	"cmp"
	"strconv"

	"github.com/edigw/edigw/edi"
)

// ublLine reads BG-25, followed by the lines that detail it. parent is the number of the enclosing line, or "".
func (m *xmlMapping) ublLine(e edi.Element, parent string) {
	l, detail := Line{No: m.text(e, "ID"), SubOf: parent}, LineDetail{}
	quantity := cmp.Or(m.one(e, "InvoicedQuantity"), m.one(e, "CreditedQuantity"))
	l.Quantity, l.Unit = m.decimal(quantity), quantity.Attr("unitCode")
	net := m.one(e, "LineExtensionAmount")
	l.NetAmount, detail.NetAmountCurrency = m.decimal(net), m.foreign(net)
	detailed := false
	for c := range e.Children() {
		switch c.Name() {
		case "Note":
			m.addText(&detail.Texts, "note", "", c)
		case "AccountingCost":
			m.addReference(&detail.References, "buyer_accounting", c)
		case "InvoicePeriod":
			m.ublPeriod(&detail.Dates, c)
		case "DocumentReference":
			if code := c.Child("DocumentTypeCode"); !code.Exists() || code.Text() == "130" {
				m.take(code)
				m.addReference(&detail.References, "invoiced_object", c.Child("ID"))
			}
		case "DespatchLineReference":
			if r := m.addReference(&detail.References, "despatch_advice", c.Child("DocumentReference", "ID")); r != nil {
				r.Line = m.text(c, "LineID")
			}
		case "AllowanceCharge":
			detail.AllowanceCharges = append(detail.AllowanceCharges, m.ublAllowance(c))
		case "SubInvoiceLine", "SubCreditNoteLine":
			detailed = true
		}
	}
	m.ublOrderLine(&l, e)
	m.ublItem(&l, &detail, m.one(e, "Item"))
	m.ublPrice(&l, &detail, m.one(e, "Price"))
	m.addLine(e, &l, &detail)
	if !detailed {
		return
	}
	number := cmp.Or(repeatable(l.No), strconv.Itoa(len(m.doc.Lines)))
	for sub := range e.All("Sub" + m.root.Name() + "Line") {
		m.ublLine(sub, number)
	}
}

func (m *xmlMapping) ublOrderLine(l *Line, line edi.Element) {
	order := line.Child("OrderLineReference")
	l.OrderLine, l.OrderReference = m.text(order, "LineID"), m.text(order, "OrderReference", "ID")
}

// ublItem reads BG-30, BG-31 and BG-32.
func (m *xmlMapping) ublItem(l *Line, detail *LineDetail, item edi.Element) {
	taxed := false
	for e := range item.Children() {
		switch e.Name() {
		case "Name":
			m.first(&l.Description, e)
		case "Description":
			m.addText(&detail.Descriptions, "", "", e)
		case "SellersItemIdentification":
			m.first(&l.SupplierItem, e.Child("ID"))
		case "BuyersItemIdentification":
			m.first(&l.BuyerItem, e.Child("ID"))
		case "StandardItemIdentification":
			if l.GTIN == "" {
				m.setStandardItem(l, detail, e.Child("ID"))
			}
		case "OriginCountry":
			m.first(&detail.Origin, e.Child("IdentificationCode"))
		case "CommodityClassification":
			m.addClassification(detail, e.Child("ItemClassificationCode"))
		case "ClassifiedTaxCategory":
			if t := m.ublCategory(e); taxed {
				detail.Taxes = append(detail.Taxes, t)
			} else {
				l.TaxCategory, l.TaxRate, taxed = t.Category, t.Rate, true
			}
		case "AdditionalItemProperty":
			detail.Attributes = append(detail.Attributes, Attribute{Name: m.text(e, "Name"), Value: m.text(e, "Value")})
		}
	}
	if l.Description == "" && len(detail.Descriptions) == 1 {
		l.Description, detail.Descriptions = detail.Descriptions[0].Text, nil
	}
}

// first takes the text of e for a field that is still empty. Otherwise e remains unmapped.
func (m *xmlMapping) first(field *string, e edi.Element) {
	if *field == "" {
		*field = m.take(e)
	}
}

// addClassification reads BT-158.
func (m *xmlMapping) addClassification(detail *LineDetail, e edi.Element) {
	if code := m.take(e); code != "" {
		detail.Items = append(detail.Items, Identifier{Value: code, Scheme: e.Attr("listID")})
	}
}

// ublPrice reads BG-29.
func (m *xmlMapping) ublPrice(l *Line, detail *LineDetail, e edi.Element) {
	price, basis := m.one(e, "PriceAmount"), m.one(e, "BaseQuantity")
	l.Price, detail.PriceCurrency = m.decimal(price), m.foreign(price)
	l.PriceBasis, l.PriceUnit = m.decimal(basis), basis.Attr("unitCode")
	for a := range e.All("AllowanceCharge") {
		detail.addPriceDiscount(m.charges(a, a.Child("ChargeIndicator")), m.value(a, "Amount"))
		if gross := m.value(a, "BaseAmount"); gross.Valid() {
			detail.Prices = append(detail.Prices,
				Price{Role: "gross", Price: gross, Basis: l.PriceBasis, Unit: repeatable(l.PriceUnit)})
		}
	}
}

// addPriceDiscount adds BT-147, which the net price already includes.
func (d *LineDetail) addPriceDiscount(charge bool, amount Number) {
	if amount.Valid() {
		d.AllowanceCharges = append(d.AllowanceCharges,
			AllowanceCharge{Charge: charge, Amounts: []Amount{{Role: "price_discount", Amount: amount}}})
	}
}
