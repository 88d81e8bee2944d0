package documents

import (
	"cmp"
	"strings"

	"github.com/edigw/edigw/edi"
)

// mapCII reads a UN/CEFACT CrossIndustryInvoice, following the binding of CEN/TS 16931-3-3.
func mapCII(ic *edi.Interchange, i int, b *edi.Body, by *Reading) (*Document, []*edi.Error) {
	m := beginXML(ic, i, b, ClassInvoice, by)
	if !m.treeFits() {
		return m.end()
	}
	m.cii = true
	d, trade := m.doc, m.one(m.root, "SupplyChainTradeTransaction")
	agreement, delivery := m.one(trade, "ApplicableHeaderTradeAgreement"), m.one(trade, "ApplicableHeaderTradeDelivery")
	settlement := m.one(trade, "ApplicableHeaderTradeSettlement")
	m.ciiHead()
	d.Currency, m.invoice.TaxCurrency = m.take(m.one(settlement, "InvoiceCurrencyCode")), m.text(settlement, "TaxCurrencyCode")
	m.addDate(&d.Detail.Dates, delivery.Child("ActualDeliverySupplyChainEvent", "OccurrenceDateTime"), "delivery")
	m.ciiPeriod(&d.Detail.Dates, settlement.Child("BillingSpecifiedPeriod"))
	m.ciiReferences(agreement, delivery, settlement)
	m.ciiParties(agreement, delivery, settlement)
	m.ciiTerms(settlement)
	m.taxType = settlement.Child("ApplicableTradeTax", "TypeCode").Text()
	for e := range settlement.All("SpecifiedTradeAllowanceCharge") {
		m.invoice.AllowanceCharges = append(m.invoice.AllowanceCharges, m.ciiAllowance(e))
	}
	for e := range settlement.All("SpecifiedLogisticsServiceCharge") { // Factur-X EXTENDED counts it among the charges
		tax := m.ciiCategory(e.Child("AppliedTradeTax"))
		m.usualTax(e.Child("AppliedTradeTax", "TypeCode"))
		m.invoice.AllowanceCharges = append(m.invoice.AllowanceCharges, AllowanceCharge{Charge: true,
			Reason: m.text(e, "Description"), Amount: m.amount(e, "AppliedAmount"), TaxCategory: tax.Category, TaxRate: tax.Rate})
	}
	m.ciiTaxes(settlement)
	m.ciiTotals(m.one(settlement, "SpecifiedTradeSettlementHeaderMonetarySummation"))
	m.makeLines(trade, "IncludedSupplyChainTradeLineItem")
	for e := range trade.All("IncludedSupplyChainTradeLineItem") {
		m.ciiLine(e)
	}
	return m.finishInvoice()
}

func (m *xmlMapping) ciiHead() {
	d, context, e := m.doc, m.root.Child("ExchangedDocumentContext"), m.one(m.root, "ExchangedDocument")
	m.setNumber(m.one(e, "ID"))
	m.setCopy(e.Child("CopyIndicator", "Indicator"))
	if m.flag(context.Child("TestIndicator", "Indicator")) {
		d.Test = true
	}
	m.setSpecification(context.Child("GuidelineSpecifiedDocumentContextParameter", "ID"),
		context.Child("BusinessProcessSpecifiedDocumentContextParameter", "ID"))
	code := m.one(e, "TypeCode")
	d.TypeCode = m.take(code)
	m.checkType(cmp.Or(code, e, m.root))
	d.IssueDate = m.addDate(&d.Detail.Dates, m.one(e, "IssueDateTime"), "issue")
	m.ciiNotes(&d.Detail.Texts, e)
}

func (m *xmlMapping) ciiNotes(list *[]Text, e edi.Element) {
	for note := range e.All("IncludedNote") {
		subject := note.Child("SubjectCode")
		code := repeatable(subject.Token())
		for content := range note.All("Content") {
			if m.addText(list, "note", code, content); code != "" && content.Text() != "" {
				m.take(subject)
			}
		}
	}
}

func (m *xmlMapping) ciiPeriod(list *[]Date, period edi.Element) {
	m.addDate(list, period.Child("StartDateTime"), "period_start")
	m.addDate(list, period.Child("EndDateTime"), "period_end")
}

// ciiReferences reads BT-11 to BT-18, BT-83, BG-3 and BG-24.
func (m *xmlMapping) ciiReferences(agreement, delivery, settlement edi.Element) {
	d := m.doc
	list := &d.Detail.References
	add := func(role string, e edi.Element) {
		if r := m.addReference(list, role, e.Child("IssuerAssignedID")); r != nil {
			m.addDate(&r.Dates, e.Child("FormattedIssueDateTime"), "reference")
		}
	}
	order := agreement.Child("BuyerOrderReferencedDocument")
	d.OrderReference = m.text(order, "IssuerAssignedID")
	add("order", order)
	add("supplier_order", agreement.Child("SellerOrderReferencedDocument"))
	for e := range settlement.All("InvoiceReferencedDocument") {
		add("invoice", e)
	}
	add("despatch_advice", delivery.Child("DespatchAdviceReferencedDocument"))
	add("receiving_advice", delivery.Child("ReceivingAdviceReferencedDocument"))
	add("delivery_note", delivery.Child("DeliveryNoteReferencedDocument"))
	add("contract", agreement.Child("ContractReferencedDocument"))
	for e := range agreement.All("AdditionalReferencedDocument") {
		code, file := e.Child("TypeCode"), e.Child("AttachmentBinaryObject")
		if role := additionalRole(code.Text(), "tender"); role != "" && !file.Exists() {
			m.take(code)
			add(role, e)
			continue
		}
		m.implied(code, "916") // a related document
		s := Supporting{ID: m.text(e, "IssuerAssignedID"), Description: m.text(e, "Name"), Location: m.text(e, "URIID")}
		for more := true; more; more = file.Exists() {
			entry := s
			m.attach(&entry, file)
			m.addSupporting(entry)
			file = file.Next()
			s = Supporting{ID: repeatable(s.ID), Description: repeatable(s.Description), Location: repeatable(s.Location)}
		}
	}
	m.addReference(list, "project", agreement.Child("SpecifiedProcuringProject", "ID"))
	m.addReference(list, "payment", settlement.Child("PaymentReference"))
}

// ciiParties reads the parties with their payment instructions (BG-16).
func (m *xmlMapping) ciiParties(agreement, delivery, settlement edi.Element) {
	seller, payeeElement := m.one(agreement, "SellerTradeParty"), m.one(settlement, "PayeeTradeParty")
	supplier, buyer := m.ciiParty("supplier", seller), m.ciiParty("buyer", m.one(agreement, "BuyerTradeParty"))
	named := m.ciiParty("payee", payeeElement)
	m.addText(&m.doc.Detail.Texts, "legal_information", "REG", seller.Child("Description"))
	m.addReference(&buyer.References, "customer_reference", agreement.Child("BuyerReference"))
	m.addReference(&buyer.References, "buyer_accounting", settlement.Child("ReceivableSpecifiedTradeAccountingAccount", "ID"))
	m.addReference(&buyer.References, "mandate", settlement.Child("SpecifiedTradePaymentTerms", "DirectDebitMandateID"))
	paid := payee(&supplier, &named, payeeElement)
	m.addReference(&paid.References, "creditor", settlement.Child("CreditorReferenceID"))
	for means := range settlement.All("SpecifiedTradeSettlementPaymentMeans") {
		m.addPaymentMeans(m.text(means, "TypeCode"))
		var bank Identifier
		if means.Child("PayeePartyCreditorFinancialAccount").Exists() {
			bank = m.identifier(means.Child("PayeeSpecifiedCreditorFinancialInstitution", "BICID"))
		}
		for account := range means.All("PayeePartyCreditorFinancialAccount") {
			m.ciiAccount(paid, account, bank)
			bank = Identifier{Value: repeatable(bank.Value), Scheme: repeatable(bank.Scheme)}
		}
		m.ciiAccount(&buyer, means.Child("PayerPartyDebtorFinancialAccount"), Identifier{})
	}
	m.addParty(supplier)
	m.addParty(buyer)
	m.addParty(named)
	m.addParty(m.ciiParty("tax_representative", agreement.Child("SellerTaxRepresentativeTradeParty")))
	m.addParty(m.ciiParty("delivery", delivery.Child("ShipToTradeParty")))
	m.addParty(m.ciiParty("invoicee", settlement.Child("InvoiceeTradeParty")))
}

func (m *xmlMapping) ciiAccount(p *Party, e edi.Element, bank Identifier) {
	a := Account{Account: m.take(m.one(e, "IBANID")), Holder: m.text(e, "AccountName"), Institution: bank}
	if m.first(&a.Account, e.Child("ProprietaryID")); a != (Account{}) {
		p.Accounts = append(p.Accounts, a)
	}
}

func (m *xmlMapping) ciiParty(role string, e edi.Element) Party {
	p := Party{Role: role}
	if !e.Exists() {
		return p
	}
	for c := range e.Children() {
		switch c.Name() {
		case "ID", "GlobalID":
			m.identify(&p, c)
		case "DefinedTradeContact":
			name := m.text(c, "PersonName")
			m.first(&name, c.Child("DepartmentName"))
			p.addContact(name, m.text(c, "TelephoneUniversalCommunication", "CompleteNumber"),
				m.text(c, "EmailURIUniversalCommunication", "URIID"))
		case "SpecifiedTaxRegistration":
			if id := c.Child("ID"); strings.HasPrefix(id.Attr("schemeID"), "VA") && p.TaxID == "" {
				if p.TaxID = m.take(id); id.Attr("schemeID") == "VA" {
					m.attr(id, "schemeID")
				}
			} else if number := m.take(id); number != "" {
				p.References = append(p.References,
					Reference{Role: "tax_registration", Qualifier: m.attr(id, "schemeID"), Number: number})
			}
		}
	}
	legal, address := e.Child("SpecifiedLegalOrganization"), e.Child("PostalTradeAddress")
	trading := m.text(legal, "TradingBusinessName")
	if p.Name = cmp.Or(m.text(e, "Name"), trading); trading != p.Name {
		p.MoreNames = addLines(nil, trading)
	}
	m.addReference(&p.References, "company_registration", legal.Child("ID"))
	p.Endpoint = m.identifier(e.Child("URIUniversalCommunication", "URIID"))
	p.Street = addLines(nil, m.text(address, "LineOne"), m.text(address, "LineTwo"), m.text(address, "LineThree"))
	p.City, p.Postcode = m.text(address, "CityName"), m.text(address, "PostcodeCode")
	p.Region, p.Country = m.text(address, "CountrySubDivisionName"), m.text(address, "CountryID")
	return p
}

// ciiAllowance reads BG-20, BG-21, BG-27 or BG-28.
func (m *xmlMapping) ciiAllowance(e edi.Element) AllowanceCharge {
	category := m.ciiCategory(e.Child("CategoryTradeTax"))
	m.usualTax(e.Child("CategoryTradeTax", "TypeCode"))
	return AllowanceCharge{
		Charge: m.ciiCharges(e), Code: m.text(e, "ReasonCode"), Reason: m.text(e, "Reason"),
		Percent: m.value(e, "CalculationPercent"), Amount: m.amount(e, "ActualAmount"), Basis: m.amount(e, "BasisAmount"),
		TaxCategory: category.Category, TaxRate: category.Rate,
	}
}

func (m *xmlMapping) ciiCharges(e edi.Element) bool {
	indicator := m.one(e, "ChargeIndicator")
	return m.charges(e, cmp.Or(indicator.Child("Indicator"), indicator.Child("IndicatorString")))
}

// ciiCategory reads the category and rate of a tax.
func (m *xmlMapping) ciiCategory(e edi.Element) Tax {
	return Tax{Category: m.text(e, "CategoryCode"), Rate: m.value(e, "RateApplicablePercent")}
}

// ciiTaxes reads BG-23, with BT-7 and BT-8.
func (m *xmlMapping) ciiTaxes(settlement edi.Element) {
	var dated Date
	for e := range settlement.All("ApplicableTradeTax") {
		t := m.typed(m.ciiCategory(e), e.Child("TypeCode"))
		t.Basis, t.Amount = m.amount(e, "BasisAmount"), m.amount(e, "CalculatedAmount")
		t.Exemption, t.ExemptionCode = m.text(e, "ExemptionReason"), m.text(e, "ExemptionReasonCode")
		m.invoice.Taxes, m.places.taxes = append(m.invoice.Taxes, t), append(m.places.taxes, e.Location())
		if date := e.Child("TaxPointDate"); dated.Raw == "" {
			if m.addDate(&m.doc.Detail.Dates, date, "tax_point") != "" {
				dated = m.doc.Detail.Dates[len(m.doc.Detail.Dates)-1]
			}
		} else if date.Child("DateString").Text() == dated.Raw { // each tax may repeat the date
			m.leniently(func() { m.day(date, "") })
		}
		code := e.Child("DueDateTypeCode")
		if point := taxPointOf(code.Text()); point != "" && cmp.Or(m.invoice.TaxPoint, point) == point {
			m.invoice.TaxPoint = point
			m.take(code)
		}
	}
}

// taxPointOf converts BT-8 from UNTDID 2475, which CII uses, to UNTDID 2005.
func taxPointOf(code string) string {
	switch code {
	case "5":
		return "3" // invoice date
	case "29":
		return "35" // delivery date
	case "72":
		return "432" // payment date
	}
	return ""
}

// ciiTotals reads BG-22.
func (m *xmlMapping) ciiTotals(e edi.Element) {
	t := &m.doc.Totals
	t.Lines = m.total(totalLines, m.one(e, "LineTotalAmount"))
	t.Charges = m.total(totalCharges, m.one(e, "ChargeTotalAmount"))
	t.Allowances = m.total(totalAllowances, m.one(e, "AllowanceTotalAmount"))
	t.TaxExclusive = m.total(totalTaxExclusive, m.one(e, "TaxBasisTotalAmount"))
	m.places.totals[totalTax] = cmp.Or(e, m.root).Location()
	for tax := range e.All("TaxTotalAmount") {
		m.taxTotal(tax)
	}
	t.Rounding = m.total(totalRounding, m.one(e, "RoundingAmount"))
	t.TaxInclusive = m.total(totalTaxInclusive, m.one(e, "GrandTotalAmount"))
	t.Prepaid = m.total(totalPrepaid, m.one(e, "TotalPrepaidAmount"))
	t.Payable = m.total(totalPayable, m.one(e, "DuePayableAmount"))
}

// ciiLine reads BG-25.
func (m *xmlMapping) ciiLine(e edi.Element) {
	head, agreement := e.Child("AssociatedDocumentLineDocument"), m.one(e, "SpecifiedLineTradeAgreement")
	settlement := m.one(e, "SpecifiedLineTradeSettlement")
	l, detail := Line{No: m.text(head, "LineID"), SubOf: m.text(head, "ParentLineID")}, LineDetail{}
	kind := head.Child("LineStatusReasonCode")
	switch kind.Text() {
	case "GROUP":
		detail.Kind = LineGroup
	case "INFORMATION":
		detail.Kind = LineInformation
	}
	if detail.Kind != "" || kind.Text() == "DETAIL" {
		m.take(kind)
	}
	m.ciiNotes(&detail.Texts, head)
	m.ciiProduct(&l, &detail, m.one(e, "SpecifiedTradeProduct"))
	order := agreement.Child("BuyerOrderReferencedDocument")
	l.OrderLine, l.OrderReference = m.text(order, "LineID"), m.text(order, "IssuerAssignedID")
	quantity := m.one(e, "SpecifiedLineTradeDelivery", "BilledQuantity")
	l.Quantity, l.Unit = m.decimal(quantity), m.attr(quantity, "unitCode")
	net := m.one(settlement, "SpecifiedTradeSettlementLineMonetarySummation", "LineTotalAmount")
	l.NetAmount, detail.NetAmountCurrency = m.decimal(net), m.ownCurrency(net)
	taxed := false
	for c := range settlement.Children() {
		switch c.Name() {
		case "ApplicableTradeTax":
			if t := m.ciiCategory(c); taxed {
				detail.Taxes = append(detail.Taxes, m.typed(t, c.Child("TypeCode")))
			} else {
				m.usualTax(c.Child("TypeCode"))
				l.TaxCategory, l.TaxRate, taxed = t.Category, t.Rate, true
			}
		case "BillingSpecifiedPeriod":
			m.ciiPeriod(&detail.Dates, c)
		case "SpecifiedTradeAllowanceCharge":
			detail.AllowanceCharges = append(detail.AllowanceCharges, m.ciiAllowance(c))
		case "AdditionalReferencedDocument":
			if code := c.Child("TypeCode"); !code.Exists() || code.Text() == "130" {
				m.take(code)
				m.addReference(&detail.References, "invoiced_object", c.Child("IssuerAssignedID"))
			}
		case "ReceivableSpecifiedTradeAccountingAccount":
			m.addReference(&detail.References, "buyer_accounting", c.Child("ID"))
		}
	}
	m.ciiPrices(&l, &detail, agreement)
	m.leniently(func() { m.ciiLineDelivery(&detail, e.Child("SpecifiedLineTradeDelivery")) })
	m.addLine(e, &l, &detail)
}

// ciiLineDelivery reads the delivery date and documents that Factur-X EXTENDED allows on a line.
func (m *xmlMapping) ciiLineDelivery(detail *LineDetail, delivery edi.Element) {
	for e := range delivery.Children() {
		role := "delivery_note"
		switch e.Name() {
		case "ActualDeliverySupplyChainEvent":
			m.addDate(&detail.Dates, e.Child("OccurrenceDateTime"), "delivery")
		case "DespatchAdviceReferencedDocument":
			role = "despatch_advice"
			fallthrough
		case "DeliveryNoteReferencedDocument":
			if r := m.addReference(&detail.References, role, e.Child("IssuerAssignedID")); r != nil {
				r.Line = m.text(e, "LineID")
				m.addDate(&r.Dates, e.Child("FormattedIssueDateTime"), "reference")
			}
		}
	}
}

// ciiPrices reads BG-29.
func (m *xmlMapping) ciiPrices(l *Line, detail *LineDetail, agreement edi.Element) {
	net, gross := m.one(agreement, "NetPriceProductTradePrice"), m.one(agreement, "GrossPriceProductTradePrice")
	price, basis := m.one(net, "ChargeAmount"), m.one(net, "BasisQuantity")
	l.Price, detail.PriceCurrency = m.decimal(price), m.ownCurrency(price)
	grossBasis := gross.Child("BasisQuantity")
	basis = cmp.Or(basis, grossBasis) // BT-149 applies to both prices
	l.PriceBasis, l.PriceUnit = m.decimal(basis), m.attr(basis, "unitCode")
	for a := range gross.All("AppliedTradeAllowanceCharge") {
		if amount := m.value(a, "ActualAmount"); amount.Valid() {
			detail.addPriceDiscount(a.Child("ChargeIndicator").Exists() && m.ciiCharges(a), amount)
		}
	}
	if n := m.value(gross, "ChargeAmount"); n.Valid() {
		p := Price{Role: "gross", Price: n, Basis: l.PriceBasis, Unit: l.PriceUnit}
		if grossBasis.Exists() && grossBasis != basis {
			p.Basis, p.Unit = m.decimal(grossBasis), m.attr(grossBasis, "unitCode")
		}
		detail.Prices = append(detail.Prices, p)
	}
}

// ciiProduct reads BG-31 and BG-32.
func (m *xmlMapping) ciiProduct(l *Line, detail *LineDetail, product edi.Element) {
	for e := range product.Children() {
		switch e.Name() {
		case "GlobalID":
			if l.GTIN == "" {
				m.setStandardItem(l, detail, e)
			}
		case "SellerAssignedID":
			m.first(&l.SupplierItem, e)
		case "BuyerAssignedID":
			m.first(&l.BuyerItem, e)
		case "Name":
			m.first(&l.Description, e)
		case "Description":
			m.addText(&detail.Descriptions, "", "", e)
		case "ApplicableProductCharacteristic":
			detail.Attributes = append(detail.Attributes, Attribute{Name: m.text(e, "Description"), Value: m.text(e, "Value")})
		case "DesignatedProductClassification":
			m.addClassification(detail, e.Child("ClassCode"))
		case "IndividualTradeProductInstance":
			detail.Serials = addLines(detail.Serials, m.text(e, "SupplierAssignedSerialID"), m.text(e, "SerialID"))
			for id := range e.All("BatchID") {
				m.addBatch(len(m.doc.Lines), l, detail, Batch{Number: m.take(id)})
			}
		case "BatchID":
			m.addBatch(len(m.doc.Lines), l, detail, Batch{Number: m.take(e)})
		case "OriginTradeCountry":
			m.first(&detail.Origin, e.Child("ID"))
		}
	}
}
