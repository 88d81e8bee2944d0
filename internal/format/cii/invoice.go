package cii

import (
	"cmp"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/xmlmap"
)

// mapCII reads a UN/CEFACT CrossIndustryInvoice, following the binding of CEN/TS 16931-3-3.
func mapCII(ic *edi.Interchange, i int, b *edi.Body, by *mapping.Reading) (*model.Document, []*edi.Error) {
	m := begin(ic, i, b, model.ClassInvoice, by)
	if !m.TreeFits() {
		return m.End()
	}
	d, trade := m.Doc, m.One(m.Root, "SupplyChainTradeTransaction")
	agreement, delivery := m.One(trade, "ApplicableHeaderTradeAgreement"), m.One(trade, "ApplicableHeaderTradeDelivery")
	settlement := m.One(trade, "ApplicableHeaderTradeSettlement")
	m.ciiHead()
	d.Currency, m.Invoice.TaxCurrency = m.Take(m.One(settlement, "InvoiceCurrencyCode")), m.Text(settlement, "TaxCurrencyCode")
	m.AddDate(&d.Detail.Dates, delivery.Child("ActualDeliverySupplyChainEvent", "OccurrenceDateTime"), "delivery")
	m.ciiPeriod(&d.Detail.Dates, settlement.Child("BillingSpecifiedPeriod"))
	m.ciiReferences(agreement, delivery, settlement)
	m.ciiParties(agreement, delivery, settlement)
	m.ciiTerms(settlement)
	m.TaxType = settlement.Child("ApplicableTradeTax", "TypeCode").Text()
	for e := range settlement.All("SpecifiedTradeAllowanceCharge") {
		m.Invoice.AllowanceCharges = append(m.Invoice.AllowanceCharges, m.ciiAllowance(e))
	}
	for e := range settlement.All("SpecifiedLogisticsServiceCharge") { // Factur-X EXTENDED counts it among the charges
		tax := m.ciiCategory(e.Child("AppliedTradeTax"))
		m.UsualTax(e.Child("AppliedTradeTax", "TypeCode"))
		m.Invoice.AllowanceCharges = append(m.Invoice.AllowanceCharges, model.AllowanceCharge{Charge: true,
			Reason: m.Text(e, "Description"), Amount: m.Amount(e, "AppliedAmount"), TaxCategory: tax.Category, TaxRate: tax.Rate})
	}
	m.ciiTaxes(settlement)
	m.ciiTotals(m.One(settlement, "SpecifiedTradeSettlementHeaderMonetarySummation"))
	m.MakeLines(trade, "IncludedSupplyChainTradeLineItem")
	for e := range trade.All("IncludedSupplyChainTradeLineItem") {
		m.ciiLine(e)
	}
	return m.FinishInvoice()
}

func (m *reader) ciiHead() {
	d, context, e := m.Doc, m.Root.Child("ExchangedDocumentContext"), m.One(m.Root, "ExchangedDocument")
	m.SetNumber(m.One(e, "ID"))
	m.SetCopy(e.Child("CopyIndicator", "Indicator"))
	if m.Flag(context.Child("TestIndicator", "Indicator")) {
		d.Test = true
	}
	m.SetSpecification(context.Child("GuidelineSpecifiedDocumentContextParameter", "ID"),
		context.Child("BusinessProcessSpecifiedDocumentContextParameter", "ID"))
	code := m.One(e, "TypeCode")
	d.TypeCode = m.Take(code)
	m.ApplyTypeRole(d.TypeCode)
	m.CheckType(cmp.Or(code, e, m.Root))
	d.IssueDate = m.AddDate(&d.Detail.Dates, m.One(e, "IssueDateTime"), "issue")
	m.ciiNotes(&d.Detail.Texts, e)
}

func (m *reader) ciiNotes(list *[]model.Text, e edi.Element) {
	for note := range e.All("IncludedNote") {
		subject := note.Child("SubjectCode")
		code := mapping.Repeatable(subject.Token())
		for content := range note.All("Content") {
			if m.AddText(list, "note", code, content); code != "" && content.Text() != "" {
				m.Take(subject)
			}
		}
	}
}

func (m *reader) ciiPeriod(list *[]model.Date, period edi.Element) {
	m.AddDate(list, period.Child("StartDateTime"), "period_start")
	m.AddDate(list, period.Child("EndDateTime"), "period_end")
}

// ciiReferences reads BT-11 to BT-18, BT-83, BG-3 and BG-24.
func (m *reader) ciiReferences(agreement, delivery, settlement edi.Element) {
	d := m.Doc
	list := &d.Detail.References
	add := func(role string, e edi.Element) {
		if r := m.AddReference(list, role, e.Child("IssuerAssignedID")); r != nil {
			m.AddDate(&r.Dates, e.Child("FormattedIssueDateTime"), "reference")
		}
	}
	order := agreement.Child("BuyerOrderReferencedDocument")
	d.OrderReference = m.Text(order, "IssuerAssignedID")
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
		if role := xmlmap.AdditionalRole(code.Text(), "tender"); role != "" && !file.Exists() {
			m.Take(code)
			add(role, e)
			continue
		}
		m.Implied(code, "916") // a related document
		s := model.Supporting{ID: m.Text(e, "IssuerAssignedID"), Description: m.Text(e, "Name"), Location: m.Text(e, "URIID")}
		for more := true; more; more = file.Exists() {
			entry := s
			m.Attach(&entry, file)
			m.AddSupporting(entry)
			file = file.Next()
			s = model.Supporting{ID: mapping.Repeatable(s.ID), Description: mapping.Repeatable(s.Description), Location: mapping.Repeatable(s.Location)}
		}
	}
	m.AddReference(list, "project", agreement.Child("SpecifiedProcuringProject", "ID"))
	m.AddReference(list, "payment", settlement.Child("PaymentReference"))
}

// ciiParties reads the parties with their payment instructions (BG-16).
func (m *reader) ciiParties(agreement, delivery, settlement edi.Element) {
	seller, payeeElement := m.One(agreement, "SellerTradeParty"), m.One(settlement, "PayeeTradeParty")
	supplier, buyer := m.ciiParty("supplier", seller), m.ciiParty("buyer", m.One(agreement, "BuyerTradeParty"))
	named := m.ciiParty("payee", payeeElement)
	m.AddText(&m.Doc.Detail.Texts, "legal_information", "REG", seller.Child("Description"))
	m.AddReference(&buyer.References, "customer_reference", agreement.Child("BuyerReference"))
	m.AddReference(&buyer.References, "buyer_accounting", settlement.Child("ReceivableSpecifiedTradeAccountingAccount", "ID"))
	m.AddReference(&buyer.References, "mandate", settlement.Child("SpecifiedTradePaymentTerms", "DirectDebitMandateID"))
	paid := xmlmap.Payee(&supplier, &named, payeeElement)
	m.AddReference(&paid.References, "creditor", settlement.Child("CreditorReferenceID"))
	for means := range settlement.All("SpecifiedTradeSettlementPaymentMeans") {
		m.AddPaymentMeans(m.Text(means, "TypeCode"))
		var bank model.Identifier
		if means.Child("PayeePartyCreditorFinancialAccount").Exists() {
			bank = m.Identifier(means.Child("PayeeSpecifiedCreditorFinancialInstitution", "BICID"))
		}
		for account := range means.All("PayeePartyCreditorFinancialAccount") {
			m.ciiAccount(paid, account, bank)
			bank = model.Identifier{Value: mapping.Repeatable(bank.Value), Scheme: mapping.Repeatable(bank.Scheme)}
		}
		m.ciiAccount(&buyer, means.Child("PayerPartyDebtorFinancialAccount"), model.Identifier{})
	}
	m.AddParty(supplier)
	m.AddParty(buyer)
	m.AddParty(named)
	m.AddParty(m.ciiParty("tax_representative", agreement.Child("SellerTaxRepresentativeTradeParty")))
	m.AddParty(m.ciiParty("delivery", delivery.Child("ShipToTradeParty")))
	m.AddParty(m.ciiParty("invoicee", settlement.Child("InvoiceeTradeParty")))
}

func (m *reader) ciiAccount(p *model.Party, e edi.Element, bank model.Identifier) {
	a := model.Account{Account: m.Take(m.One(e, "IBANID")), Holder: m.Text(e, "AccountName"), Institution: bank}
	if m.First(&a.Account, e.Child("ProprietaryID")); a != (model.Account{}) {
		p.Accounts = append(p.Accounts, a)
	}
}

func (m *reader) ciiParty(role string, e edi.Element) model.Party {
	p := model.Party{Role: role}
	if !e.Exists() {
		return p
	}
	for c := range e.Children() {
		switch c.Name() {
		case "ID", "GlobalID":
			m.Identify(&p, c)
		case "DefinedTradeContact":
			name := m.Text(c, "PersonName")
			m.First(&name, c.Child("DepartmentName"))
			xmlmap.AddContact(&p, name, m.Text(c, "TelephoneUniversalCommunication", "CompleteNumber"),
				m.Text(c, "EmailURIUniversalCommunication", "URIID"))
		case "SpecifiedTaxRegistration":
			if id := c.Child("ID"); strings.HasPrefix(id.Attr("schemeID"), "VA") && p.TaxID == "" {
				if p.TaxID = m.Take(id); id.Attr("schemeID") == "VA" {
					m.Attr(id, "schemeID")
				}
			} else if number := m.Take(id); number != "" {
				p.References = append(p.References,
					model.Reference{Role: "tax_registration", Qualifier: m.Attr(id, "schemeID"), Number: number})
			}
		}
	}
	legal, address := e.Child("SpecifiedLegalOrganization"), e.Child("PostalTradeAddress")
	trading := m.Text(legal, "TradingBusinessName")
	if p.Name = cmp.Or(m.Text(e, "Name"), trading); trading != p.Name {
		p.MoreNames = mapping.AddLines(nil, trading)
	}
	m.AddReference(&p.References, "company_registration", legal.Child("ID"))
	p.Endpoint = m.Identifier(e.Child("URIUniversalCommunication", "URIID"))
	p.Street = mapping.AddLines(nil, m.Text(address, "LineOne"), m.Text(address, "LineTwo"), m.Text(address, "LineThree"))
	p.City, p.Postcode = m.Text(address, "CityName"), m.Text(address, "PostcodeCode")
	p.Region, p.Country = m.Text(address, "CountrySubDivisionName"), m.Text(address, "CountryID")
	return p
}

// ciiAllowance reads BG-20, BG-21, BG-27 or BG-28.
func (m *reader) ciiAllowance(e edi.Element) model.AllowanceCharge {
	category := m.ciiCategory(e.Child("CategoryTradeTax"))
	m.UsualTax(e.Child("CategoryTradeTax", "TypeCode"))
	return model.AllowanceCharge{
		Charge: m.ciiCharges(e), Code: m.Text(e, "ReasonCode"), Reason: m.Text(e, "Reason"),
		Percent: m.Value(e, "CalculationPercent"), Amount: m.Amount(e, "ActualAmount"), Basis: m.Amount(e, "BasisAmount"),
		TaxCategory: category.Category, TaxRate: category.Rate,
	}
}

func (m *reader) ciiCharges(e edi.Element) bool {
	indicator := m.One(e, "ChargeIndicator")
	return m.Charges(e, cmp.Or(indicator.Child("Indicator"), indicator.Child("IndicatorString")))
}

// ciiCategory reads the category and rate of a tax.
func (m *reader) ciiCategory(e edi.Element) model.Tax {
	return model.Tax{Category: m.Text(e, "CategoryCode"), Rate: m.Value(e, "RateApplicablePercent")}
}

// ciiTaxes reads BG-23, with BT-7 and BT-8.
func (m *reader) ciiTaxes(settlement edi.Element) {
	var dated model.Date
	for e := range settlement.All("ApplicableTradeTax") {
		t := m.Typed(m.ciiCategory(e), e.Child("TypeCode"))
		t.Basis, t.Amount = m.Amount(e, "BasisAmount"), m.Amount(e, "CalculatedAmount")
		t.Exemption, t.ExemptionCode = m.Text(e, "ExemptionReason"), m.Text(e, "ExemptionReasonCode")
		m.AddTax(t, e)
		if date := e.Child("TaxPointDate"); dated.Raw == "" {
			if m.AddDate(&m.Doc.Detail.Dates, date, "tax_point") != "" {
				dated = m.Doc.Detail.Dates[len(m.Doc.Detail.Dates)-1]
			}
		} else if date.Child("DateString").Text() == dated.Raw { // each tax may repeat the date
			m.Leniently(func() { m.Day(date, "") })
		}
		code := e.Child("DueDateTypeCode")
		if point := taxPointOf(code.Text()); point != "" && cmp.Or(m.Invoice.TaxPoint, point) == point {
			m.Invoice.TaxPoint = point
			m.Take(code)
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
func (m *reader) ciiTotals(e edi.Element) {
	t := &m.Doc.Totals
	t.Lines = m.Total(mapping.TotalLines, m.One(e, "LineTotalAmount"))
	t.Charges = m.Total(mapping.TotalCharges, m.One(e, "ChargeTotalAmount"))
	t.Allowances = m.Total(mapping.TotalAllowances, m.One(e, "AllowanceTotalAmount"))
	t.TaxExclusive = m.Total(mapping.TotalTaxExclusive, m.One(e, "TaxBasisTotalAmount"))
	m.Places.Totals[mapping.TotalTax] = cmp.Or(e, m.Root).Location()
	for tax := range e.All("TaxTotalAmount") {
		m.TaxTotal(tax)
	}
	t.Rounding = m.Total(mapping.TotalRounding, m.One(e, "RoundingAmount"))
	t.TaxInclusive = m.Total(mapping.TotalTaxInclusive, m.One(e, "GrandTotalAmount"))
	t.Prepaid = m.Total(mapping.TotalPrepaid, m.One(e, "TotalPrepaidAmount"))
	t.Payable = m.Total(mapping.TotalPayable, m.One(e, "DuePayableAmount"))
}

// ciiLine reads BG-25.
func (m *reader) ciiLine(e edi.Element) {
	head, agreement := e.Child("AssociatedDocumentLineDocument"), m.One(e, "SpecifiedLineTradeAgreement")
	settlement := m.One(e, "SpecifiedLineTradeSettlement")
	l, detail := model.Line{No: m.Text(head, "LineID"), SubOf: m.Text(head, "ParentLineID")}, model.LineDetail{}
	m.SetLineKind(&detail, head.Child("LineStatusReasonCode"))
	m.ciiNotes(&detail.Texts, head)
	m.ciiProduct(&l, &detail, m.One(e, "SpecifiedTradeProduct"))
	order := agreement.Child("BuyerOrderReferencedDocument")
	l.OrderLine, l.OrderReference = m.Text(order, "LineID"), m.Text(order, "IssuerAssignedID")
	quantity := m.One(e, "SpecifiedLineTradeDelivery", "BilledQuantity")
	l.Quantity, l.Unit = m.Decimal(quantity), m.Attr(quantity, "unitCode")
	net := m.One(settlement, "SpecifiedTradeSettlementLineMonetarySummation", "LineTotalAmount")
	l.NetAmount, detail.NetAmountCurrency = m.Decimal(net), m.OwnCurrency(net)
	taxed := false
	for c := range settlement.Children() {
		switch c.Name() {
		case "ApplicableTradeTax":
			if t := m.ciiCategory(c); taxed {
				detail.Taxes = append(detail.Taxes, m.Typed(t, c.Child("TypeCode")))
			} else {
				m.UsualTax(c.Child("TypeCode"))
				l.TaxCategory, l.TaxRate, taxed = t.Category, t.Rate, true
			}
		case "BillingSpecifiedPeriod":
			m.ciiPeriod(&detail.Dates, c)
		case "SpecifiedTradeAllowanceCharge":
			detail.AllowanceCharges = append(detail.AllowanceCharges, m.ciiAllowance(c))
		case "AdditionalReferencedDocument":
			if code := c.Child("TypeCode"); !code.Exists() || code.Text() == "130" {
				m.Take(code)
				m.AddReference(&detail.References, "invoiced_object", c.Child("IssuerAssignedID"))
			}
		case "ReceivableSpecifiedTradeAccountingAccount":
			m.AddReference(&detail.References, "buyer_accounting", c.Child("ID"))
		}
	}
	m.ciiPrices(&l, &detail, agreement)
	m.Leniently(func() { m.ciiLineDelivery(&detail, e.Child("SpecifiedLineTradeDelivery")) })
	m.AddLine(e, &l, &detail)
}

// ciiLineDelivery reads the delivery date and documents that Factur-X EXTENDED allows on a line.
func (m *reader) ciiLineDelivery(detail *model.LineDetail, delivery edi.Element) {
	for e := range delivery.Children() {
		role := "delivery_note"
		switch e.Name() {
		case "ActualDeliverySupplyChainEvent":
			m.AddDate(&detail.Dates, e.Child("OccurrenceDateTime"), "delivery")
		case "DespatchAdviceReferencedDocument":
			role = "despatch_advice"
			fallthrough
		case "DeliveryNoteReferencedDocument":
			if r := m.AddReference(&detail.References, role, e.Child("IssuerAssignedID")); r != nil {
				r.Line = m.Text(e, "LineID")
				m.AddDate(&r.Dates, e.Child("FormattedIssueDateTime"), "reference")
			}
		}
	}
}

// ciiPrices reads BG-29.
func (m *reader) ciiPrices(l *model.Line, detail *model.LineDetail, agreement edi.Element) {
	net, gross := m.One(agreement, "NetPriceProductTradePrice"), m.One(agreement, "GrossPriceProductTradePrice")
	price, basis := m.One(net, "ChargeAmount"), m.One(net, "BasisQuantity")
	l.Price, detail.PriceCurrency = m.Decimal(price), m.OwnCurrency(price)
	grossBasis := gross.Child("BasisQuantity")
	basis = cmp.Or(basis, grossBasis) // BT-149 applies to both prices
	l.PriceBasis, l.PriceUnit = m.Decimal(basis), m.Attr(basis, "unitCode")
	for a := range gross.All("AppliedTradeAllowanceCharge") {
		if amount := m.Value(a, "ActualAmount"); amount.Valid() {
			xmlmap.AddPriceDiscount(detail, a.Child("ChargeIndicator").Exists() && m.ciiCharges(a), amount)
		}
	}
	if n := m.Value(gross, "ChargeAmount"); n.Valid() {
		p := model.Price{Role: "gross", Price: n, Basis: l.PriceBasis, Unit: l.PriceUnit}
		if grossBasis.Exists() && grossBasis != basis {
			p.Basis, p.Unit = m.Decimal(grossBasis), m.Attr(grossBasis, "unitCode")
		}
		detail.Prices = append(detail.Prices, p)
	}
}

// ciiProduct reads BG-31 and BG-32.
func (m *reader) ciiProduct(l *model.Line, detail *model.LineDetail, product edi.Element) {
	for e := range product.Children() {
		switch e.Name() {
		case "GlobalID":
			if l.GTIN == "" {
				m.SetStandardItem(l, detail, e)
			}
		case "SellerAssignedID":
			m.First(&l.SupplierItem, e)
		case "BuyerAssignedID":
			m.First(&l.BuyerItem, e)
		case "Name":
			m.First(&l.Description, e)
		case "Description":
			m.AddText(&detail.Descriptions, "", "", e)
		case "ApplicableProductCharacteristic":
			detail.Attributes = append(detail.Attributes, model.Attribute{Name: m.Text(e, "Description"), Value: m.Text(e, "Value")})
		case "DesignatedProductClassification":
			m.AddClassification(detail, e.Child("ClassCode"))
		case "IndividualTradeProductInstance":
			detail.Serials = mapping.AddLines(detail.Serials, m.Text(e, "SupplierAssignedSerialID"), m.Text(e, "SerialID"))
			for id := range e.All("BatchID") {
				m.AddBatch(len(m.Doc.Lines), l, detail, model.Batch{Number: m.Take(id)})
			}
		case "BatchID":
			m.AddBatch(len(m.Doc.Lines), l, detail, model.Batch{Number: m.Take(e)})
		case "OriginTradeCountry":
			m.First(&detail.Origin, e.Child("ID"))
		}
	}
}

// ciiTerms reads BT-9 and BT-20, and the coded terms of Factur-X EXTENDED.
func (m *reader) ciiTerms(settlement edi.Element) {
	var terms []xmlmap.Term
	for e := range settlement.All("SpecifiedTradePaymentTerms") {
		var t xmlmap.Term
		for text := range e.All("Description") {
			m.AddText(&m.Doc.Detail.Texts, "payment_terms", "AAB", text)
			t.Described = true
		}
		t.Date, _ = m.Day(e.Child("DueDateDateTime"), "due")
		coded := func(kind string, e edi.Element, amount string) *model.PaymentTerm {
			return m.CodedTerm(kind, e.Child("CalculationPercent"), e.Child(amount), e.Child("BasisAmount"),
				e.Child("BasisPeriodMeasure"), e.Child("BasisDateTime"))
		}
		m.Leniently(func() {
			t.Discount = coded(mapping.TermDiscount, e.Child("ApplicableTradePaymentDiscountTerms"), "ActualDiscountAmount")
			t.Penalty = coded(mapping.TermPenalty, e.Child("ApplicableTradePaymentPenaltyTerms"), "ActualPenaltyAmount")
			t.Part = m.TermAmount("", e.Child("PartialPaymentAmount"))
		})
		terms = append(terms, t)
	}
	m.AddTerms(terms)
}
