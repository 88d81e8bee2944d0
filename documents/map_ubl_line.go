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
	l.Quantity, l.Unit = m.decimal(quantity), m.attr(quantity, "unitCode")
	net := m.one(e, "LineExtensionAmount")
	l.NetAmount, detail.NetAmountCurrency = m.decimal(net), m.ownCurrency(net)
	detailed, taxed := false, false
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
		case "TaxTotal":
			taxed = true
		case "Delivery":
			m.leniently(func() { m.addDate(&detail.Dates, c.Child("ActualDeliveryDate"), "delivery") })
			for unit := range c.Descendants() {
				if id := unit.Child("ID"); isUnit(unit.Name()) && id.Text() != "" {
					detail.Identifiers = append(detail.Identifiers, Identifier{Value: m.take(id), Scheme: packageScheme})
				}
			}
		}
	}
	m.ublOrderLine(&l, e)
	item := m.one(e, "Item")
	if m.ublItem(&l, &detail, item) {
		m.leniently(func() { m.ublInstances(len(m.doc.Lines), &l, &detail, item) })
	}
	if taxed {
		m.leniently(func() { m.ublLineTaxes(&l, &detail, e) })
	}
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

// ublLineTaxes reads the TaxTotal of a line, where invoices outside EN 16931 often state the category and rate.
func (m *xmlMapping) ublLineTaxes(l *Line, detail *LineDetail, line edi.Element) {
	for total := range line.All("TaxTotal") {
		if n := m.decimal(total.Child("TaxAmount")); n.Valid() {
			detail.Amounts = append(detail.Amounts, Amount{Role: "tax", Amount: n, Currency: m.ownCurrency(total.Child("TaxAmount"))})
		}
		for e := range total.All("TaxSubtotal") {
			t := m.ublSubtotal(e)
			if !l.TaxRate.Valid() && (l.TaxCategory == "" || l.TaxCategory == t.Category) {
				l.TaxCategory, l.TaxRate = t.Category, t.Rate
			}
			detail.Taxes = append(detail.Taxes, t)
		}
	}
}

// ublItem reads BG-30, BG-31 and BG-32. It reports whether the item has instances, which it does not read.
func (m *xmlMapping) ublItem(l *Line, detail *LineDetail, item edi.Element) (instances bool) {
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
			if t, kind := m.ublCategory(e), e.Child("TaxScheme", "ID"); taxed {
				detail.Taxes = append(detail.Taxes, m.typed(t, kind))
			} else {
				m.usualTax(kind)
				l.TaxCategory, l.TaxRate, taxed = t.Category, t.Rate, true
			}
		case "AdditionalItemProperty":
			detail.Attributes = append(detail.Attributes, Attribute{Name: m.text(e, "Name"), Value: m.text(e, "Value")})
		case "ItemInstance":
			instances = true
		}
	}
	if l.Description == "" && len(detail.Descriptions) == 1 {
		if l.Description = detail.Descriptions[0].Text; detail.Descriptions[0].Language == "" {
			detail.Descriptions = nil
		}
	}
	return instances
}

// first takes the text of e for a field that is still empty. If the field has another value, e remains unmapped.
func (m *xmlMapping) first(field *string, e edi.Element) {
	if *field == "" || *field == e.Token() {
		*field = m.take(e)
	}
}

// sameOrFirst reads the number in e into a field that is still empty. If the field has another value, e remains
// unmapped. It reports whether e was taken.
func (m *xmlMapping) sameOrFirst(field *Number, e edi.Element) bool {
	if !field.Valid() {
		*field = m.decimal(e)
		return field.Valid()
	}
	n, _ := xmlDecimal(e.Text())
	return n.Valid() && near(n, *field, Number{}) && m.take(e) != ""
}

// addClassification reads BT-158.
func (m *xmlMapping) addClassification(detail *LineDetail, e edi.Element) {
	if code := m.take(e); code != "" {
		detail.Items = append(detail.Items, Identifier{Value: code, Scheme: m.attr(e, "listID")})
	}
}

// ublPrice reads BG-29.
func (m *xmlMapping) ublPrice(l *Line, detail *LineDetail, e edi.Element) {
	price, basis := m.one(e, "PriceAmount"), m.one(e, "BaseQuantity")
	l.Price, detail.PriceCurrency = m.decimal(price), m.ownCurrency(price)
	l.PriceBasis, l.PriceUnit = m.decimal(basis), m.attr(basis, "unitCode")
	for a := range e.All("AllowanceCharge") {
		if amount := m.value(a, "Amount"); amount.Valid() {
			detail.addPriceDiscount(m.charges(a, a.Child("ChargeIndicator")), amount)
		}
		if gross := m.value(a, "BaseAmount"); gross.Valid() {
			detail.Prices = append(detail.Prices,
				Price{Role: "gross", Price: gross, Basis: l.PriceBasis, Unit: repeatable(l.PriceUnit)})
		}
	}
}

// addPriceDiscount adds BT-147, which the net price already includes.
func (d *LineDetail) addPriceDiscount(charge bool, amount Number) {
	d.AllowanceCharges = append(d.AllowanceCharges,
		AllowanceCharge{Charge: charge, Amounts: []Amount{{Role: "price_discount", Amount: amount}}})
}
