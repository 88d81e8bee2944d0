package ubl

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/xmlmap"
)

// mapUBLInvoice reads a UBL 2.1 Invoice or CreditNote, following the binding of CEN/TS 16931-3-2.
func mapUBLInvoice(ic *edi.Interchange, i int, b *edi.Body, by *mapping.Reading) (*model.Document, []*edi.Error) {
	m := begin(ic, i, b, model.ClassInvoice, by)
	if !m.TreeFits() {
		return m.End()
	}
	d, root := m.Doc, m.Root
	m.ublHead()
	m.ublType()
	d.Currency = m.Take(m.One(root, "DocumentCurrencyCode"))
	if d.Currency == "" { // optional outside EN 16931, where every amount has a currency
		d.Currency = root.Child("LegalMonetaryTotal", "PayableAmount").Attr("currencyID")
	}
	m.Invoice.TaxCurrency = m.Text(root, "TaxCurrencyCode")
	d.DueDate = m.AddDate(&d.Detail.Dates, m.One(root, "DueDate"), "due")
	m.AddDate(&d.Detail.Dates, root.Child("TaxPointDate"), "tax_point")
	for period := range root.All("InvoicePeriod") {
		m.ublPeriod(&d.Detail.Dates, period)
		m.First(&m.Invoice.TaxPoint, period.Child("DescriptionCode"))
	}
	m.ublReferences()
	m.ublInvoiceParties()
	m.ublTerms()
	m.TaxType = root.Child("TaxTotal", "TaxSubtotal", "TaxCategory", "TaxScheme", "ID").Text()
	for e := range root.All("AllowanceCharge") {
		m.Invoice.AllowanceCharges = append(m.Invoice.AllowanceCharges, m.ublAllowance(e))
	}
	m.ublTaxes()
	m.ublTotals("LegalMonetaryTotal")
	if m.Profile.AddsThirdPartyPayments() {
		m.ublThirdPartyPayments()
	}
	line := root.Name() + "Line"
	m.MakeLines(root, line)
	for e := range root.All(line) {
		m.ublLine(e, "")
	}
	return m.FinishInvoice()
}

// ublHead reads the elements that begin every UBL document.
func (m *reader) ublHead() {
	d, root := m.Doc, m.Root
	number := m.One(root, "ID")
	if !number.Exists() && m.IsChange() { // its own number is optional
		number = root.Child("OrderReference", "ID")
	}
	m.SetNumber(number)
	m.SetCopy(root.Child("CopyIndicator"))
	m.Take(root.Child("UBLVersionID"))
	m.SetSpecification(root.Child("CustomizationID"), root.Child("ProfileID"))
	d.IssueDate = m.AddDate(&d.Detail.Dates, m.One(root, "IssueDate"), "issue")
	for note := range root.All("Note") {
		m.ublNote(&d.Detail.Texts, note)
	}
	for order := range root.All("OrderReference") {
		if r := m.AddReference(&d.Detail.References, "order", order.Child("ID")); r != nil {
			d.OrderReference = cmp.Or(d.OrderReference, r.Number)
			m.AddDate(&r.Dates, order.Child("IssueDate"), "reference")
		}
		m.AddReference(&d.Detail.References, "supplier_order", order.Child("SalesOrderID"))
	}
}

// ublNote reads a note, which may begin with its subject (BT-21), as in #AAI#.
func (m *reader) ublNote(list *[]model.Text, e edi.Element) {
	n := len(*list)
	if m.AddText(list, "note", "", e); len(*list) == n {
		return
	}
	t := &(*list)[n]
	if len(t.Text) > 5 && t.Text[0] == '#' && t.Text[4] == '#' && strings.Trim(t.Text[1:4], "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == "" {
		t.Subject, t.Text = t.Text[1:4], t.Text[5:]
	}
}

// ublType reads BT-3. The root element decides whether the document is a credit note, so a code that contradicts it
// would reverse the sign of a payment.
func (m *reader) ublType() {
	d, credit := m.Doc, m.Root.Name() == "CreditNote"
	e, usual := m.One(m.Root, m.Root.Name()+"TypeCode"), "380"
	if credit {
		usual = "381"
	}
	d.TypeCode = cmp.Or(m.Take(e), usual)
	m.ApplyTypeRole(d.TypeCode)
	switch {
	case credit && !model.IsCreditType(d.TypeCode):
		if !slices.Contains(m.Profile.CreditTypes, d.TypeCode) {
			m.Warn("type-unknown", e.Location(), "%s is not a credit note type, so the CreditNote is stored with type 381",
				model.Shorten(d.TypeCode))
		}
		m.Invoice.RawType = cmp.Or(m.Invoice.RawType, d.TypeCode)
		d.TypeCode = usual
	case !credit && model.IsCreditType(d.TypeCode) && !m.Profile.CreditAsInvoice:
		m.Warn("type-unknown", e.Location(), "the Invoice has the credit note type %s, and is stored as a credit note",
			d.TypeCode)
	default:
		m.CheckType(e)
	}
}

func (m *reader) ublPeriod(list *[]model.Date, period edi.Element) {
	m.AddDate(list, period.Child("StartDate"), "period_start")
	m.AddDate(list, period.Child("EndDate"), "period_end")
}

// ublReferences reads BT-11 to BT-18, BG-3 and BG-24.
func (m *reader) ublReferences() {
	list := &m.Doc.Detail.References
	add := func(role string, e edi.Element) {
		if r := m.AddReference(list, role, e.Child("ID")); r != nil {
			m.AddDate(&r.Dates, e.Child("IssueDate"), "reference")
		}
	}
	for e := range m.Root.Children() {
		switch e.Name() {
		case "BillingReference":
			add("invoice", e.Child("InvoiceDocumentReference"))
		case "DespatchDocumentReference":
			add("despatch_advice", e)
		case "ReceiptDocumentReference":
			add("receiving_advice", e)
		case "OriginatorDocumentReference":
			add("tender", e)
		case "ContractDocumentReference":
			add("contract", e)
		case "ProjectReference":
			add("project", e)
		case "AdditionalDocumentReference":
			code, attachment := e.Child("DocumentTypeCode"), e.Child("Attachment")
			if role := xmlmap.AdditionalRole(code.Text(), "project"); role != "" && !attachment.Exists() {
				m.Take(code)
				add(role, e)
				continue
			}
			s := model.Supporting{ID: m.Text(e, "ID"), Description: m.Text(e, "DocumentDescription"),
				Location: m.Text(attachment, "ExternalReference", "URI")}
			m.Attach(&s, attachment.Child("EmbeddedDocumentBinaryObject"))
			m.AddSupporting(s)
		}
	}
}

// ublInvoiceParties reads the parties with their payment instructions (BG-16) and the delivery (BG-13).
func (m *reader) ublInvoiceParties() {
	d, root := m.Doc, m.Root
	supplier := m.ublParty("supplier", m.One(root, "AccountingSupplierParty", "Party"))
	buyer := m.ublParty("buyer", m.One(root, "AccountingCustomerParty", "Party"))
	payeeElement := m.One(root, "PayeeParty")
	named := m.ublParty("payee", payeeElement)
	m.AddText(&d.Detail.Texts, "legal_information", "REG",
		root.Child("AccountingSupplierParty", "Party", "PartyLegalEntity", "CompanyLegalForm"))
	m.AddReference(&buyer.References, "customer_reference", root.Child("BuyerReference"))
	m.AddReference(&buyer.References, "buyer_accounting", root.Child("AccountingCost"))
	paid, remittance := xmlmap.Payee(&supplier, &named, payeeElement), ""
	remit := func(e edi.Element) *model.Reference { // each means of payment may repeat the reference
		if e.Text() == "" || m.Take(e) == remittance {
			return nil
		}
		remittance = e.Token()
		return m.AddReference(&d.Detail.References, "payment", e)
	}
	for means := range root.All("PaymentMeans") {
		m.AddPaymentMeans(m.Text(means, "PaymentMeansCode"))
		if due := means.Child("PaymentDueDate"); d.DueDate == "" {
			d.DueDate = m.AddDate(&d.Detail.Dates, due, "due")
		} else if due.Text() == d.DueDate {
			m.Take(due)
		}
		for id := range means.All("PaymentID") {
			if !m.isSlip(id) {
				remit(id)
			}
		}
		if id := means.Child("PaymentID"); id.Text() == "" || m.isSlip(id) {
			if r := remit(means.Child("InstructionID")); r != nil && id.Text() != "" {
				r.Also = append(r.Also, model.Identifier{Value: m.Take(id), Scheme: "payment_slip"})
			}
		}
		if creditor := m.Text(means, "CreditAccount", "AccountID"); creditor != "" {
			paid.Accounts = append(paid.Accounts, model.Account{Account: creditor})
		}
		for account := range means.All("PayeeFinancialAccount") {
			m.ublAccount(paid, account)
		}
		m.AddReference(&buyer.References, "mandate", means.Child("PaymentMandate", "ID"))
		m.ublAccount(&buyer, means.Child("PaymentMandate", "PayerFinancialAccount"))
	}
	m.AddParty(supplier)
	m.AddParty(buyer)
	m.AddParty(named)
	m.AddParty(m.ublParty("tax_representative", root.Child("TaxRepresentativeParty")))
	for delivery := range root.All("Delivery") {
		m.AddDate(&d.Detail.Dates, delivery.Child("ActualDeliveryDate"), "delivery")
		m.AddParty(m.ublDelivery(delivery))
	}
}

// isSlip reports whether a PaymentID names the kind of a Danish payment slip. InstructionID is then the reference.
func (m *reader) isSlip(id edi.Element) bool {
	return strings.HasPrefix(id.Attr("schemeID"), "urn:oioubl:id:paymentid") || slices.Contains(m.Profile.PaymentSlips, id.Text())
}

// ublDelivery reads the place of a delivery.
func (m *reader) ublDelivery(delivery edi.Element) model.Party {
	p, place := m.ublParty("delivery", delivery.Child("DeliveryParty")), delivery.Child("DeliveryLocation")
	m.Identify(&p, place.Child("ID"))
	if p.Street == nil && p.City == "" {
		m.ublAddress(&p, cmp.Or(place.Child("Address"), delivery.Child("DeliveryAddress")))
	}
	return p
}

func (m *reader) ublParty(role string, e edi.Element) model.Party {
	p := model.Party{Role: role}
	if !e.Exists() {
		return p
	}
	p.Endpoint = m.Identifier(e.Child("EndpointID"))
	for id := range e.All("PartyIdentification") {
		m.Identify(&p, id.Child("ID"))
	}
	legal, trading := e.Child("PartyLegalEntity"), m.Text(e, "PartyName", "Name")
	if p.Name = cmp.Or(m.Text(legal, "RegistrationName"), trading); trading != p.Name {
		p.MoreNames = mapping.AddLines(nil, trading)
	}
	m.ublAddress(&p, e.Child("PostalAddress"))
	for tax := range e.All("PartyTaxScheme") {
		if scheme := tax.Child("TaxScheme", "ID"); p.TaxID == "" && m.Implied(scheme, "VAT") {
			p.TaxID = m.Text(tax, "CompanyID")
		} else if r := m.AddReference(&p.References, "tax_registration", tax.Child("CompanyID")); r != nil {
			r.Qualifier = m.Take(scheme)
		}
	}
	m.AddReference(&p.References, "company_registration", legal.Child("CompanyID"))
	contact := e.Child("Contact")
	xmlmap.AddContact(&p, m.Text(contact, "Name"), m.Text(contact, "Telephone"), m.Text(contact, "ElectronicMail"))
	return p
}

func (m *reader) ublAddress(p *model.Party, e edi.Element) {
	if !e.Exists() {
		return
	}
	street := strings.Join(mapping.AddLines(nil, m.Text(e, "StreetName"), m.Text(e, "BuildingNumber")), " ")
	p.Street = mapping.AddLines(nil, street, m.Text(e, "AdditionalStreetName"))
	for line := range e.All("AddressLine") {
		p.Street = mapping.AddLines(p.Street, m.Text(line, "Line"))
	}
	p.City, p.Postcode, p.Region = m.Text(e, "CityName"), m.Text(e, "PostalZone"), m.Text(e, "CountrySubentity")
	p.Country = m.Text(e, "Country", "IdentificationCode")
}

func (m *reader) ublAccount(p *model.Party, e edi.Element) {
	branch := e.Child("FinancialInstitutionBranch")
	a := model.Account{Account: m.Take(m.One(e, "ID")), Holder: m.Text(e, "Name"),
		Institution: m.Identifier(cmp.Or(branch.Child("FinancialInstitution", "ID"), branch.Child("ID")))}
	if a != (model.Account{}) {
		p.Accounts = append(p.Accounts, a)
	}
}

// ublAllowance reads BG-20, BG-21, BG-27 or BG-28.
func (m *reader) ublAllowance(e edi.Element) model.AllowanceCharge {
	category := m.ublCategory(e.Child("TaxCategory"))
	m.UsualTax(e.Child("TaxCategory", "TaxScheme", "ID"))
	return model.AllowanceCharge{
		Charge: m.Charges(e, m.One(e, "ChargeIndicator")),
		Code:   m.Text(e, "AllowanceChargeReasonCode"), Reason: m.Text(e, "AllowanceChargeReason"),
		Percent: m.Value(e, "MultiplierFactorNumeric"), Amount: m.Amount(e, "Amount"), Basis: m.Amount(e, "BaseAmount"),
		TaxCategory: category.Category, TaxRate: category.Rate,
	}
}

// ublCategory reads the category and rate of a tax.
func (m *reader) ublCategory(e edi.Element) model.Tax {
	return model.Tax{Category: m.Text(e, "ID"), Rate: m.Value(e, "Percent")}
}

// ublTaxes reads BT-110, BT-111 and BG-23.
func (m *reader) ublTaxes() {
	m.Places.Totals[mapping.TotalTax] = m.At
	breakdown := func(total edi.Element) {
		for e := range total.All("TaxSubtotal") {
			m.AddTax(m.ublSubtotal(e), e)
		}
	}
	tax := &m.Doc.Totals.Tax
	var parts []model.Amount                               // of a tax total that is a sum
	for _, withBreakdown := range [...]bool{true, false} { // BT-110 accompanies the breakdown, wherever that is
		for total := range m.Root.All("TaxTotal") {
			if total.Child("TaxSubtotal").Exists() != withBreakdown {
				continue
			}
			amount := m.One(total, "TaxAmount")
			if withBreakdown && m.Profile.Arithmetic && tax.Valid() && m.Foreign(amount) == "" {
				m.Leniently(func() { // outside EN 16931, each type of tax may have its own total
					if n := m.Decimal(amount); n.Valid() {
						if parts == nil {
							parts = []model.Amount{{Role: "tax", Amount: *tax}}
						}
						*tax, parts = model.Add(*tax, n), append(parts, model.Amount{Role: "tax", Amount: n})
					}
					breakdown(total)
				})
			} else if m.TaxTotal(amount) {
				breakdown(total)
			}
		}
	}
	m.Doc.Detail.Amounts = append(m.Doc.Detail.Amounts, parts...)
}

// ublSubtotal reads a TaxSubtotal. UBL allows the rate both inside and beside the category.
func (m *reader) ublSubtotal(e edi.Element) model.Tax {
	category := m.One(e, "TaxCategory")
	t := m.Typed(m.ublCategory(category), category.Child("TaxScheme", "ID"))
	m.Leniently(func() { m.sameOrFirst(&t.Rate, e.Child("Percent")) })
	t.Basis, t.Amount = m.Amount(e, "TaxableAmount"), m.Amount(e, "TaxAmount")
	t.Exemption, t.ExemptionCode = m.Text(category, "TaxExemptionReason"), m.Text(category, "TaxExemptionReasonCode")
	return t
}

// ublTotals reads BG-22 from the element with the given name.
func (m *reader) ublTotals(name string) {
	t, e := &m.Doc.Totals, m.One(m.Root, name)
	t.Lines = m.Total(mapping.TotalLines, m.One(e, "LineExtensionAmount"))
	if !m.Profile.BaseAsNetTotal {
		t.TaxExclusive = m.Total(mapping.TotalTaxExclusive, m.One(e, "TaxExclusiveAmount"))
	}
	t.TaxInclusive = m.Total(mapping.TotalTaxInclusive, m.One(e, "TaxInclusiveAmount"))
	t.Allowances = m.Total(mapping.TotalAllowances, m.One(e, "AllowanceTotalAmount"))
	t.Charges = m.Total(mapping.TotalCharges, m.One(e, "ChargeTotalAmount"))
	t.Prepaid = m.Total(mapping.TotalPrepaid, m.One(e, "PrepaidAmount"))
	t.Rounding = m.Total(mapping.TotalRounding, m.One(e, "PayableRoundingAmount"))
	t.Payable = m.Total(mapping.TotalPayable, m.One(e, "PayableAmount"))
	if m.Profile.TaxAsNetTotal && t.Tax.Valid() && t.TaxExclusive.Valid() && model.Near(t.TaxExclusive, t.Tax, model.Number{}) {
		if t.TaxExclusive = (model.Number{}); t.Lines.Valid() {
			t.TaxExclusive = model.Add(model.Sub(t.Lines, t.Allowances), t.Charges)
		}
	}
}

// ublThirdPartyPayments reads BG-DEX-09 of the XRechnung extension. Each description becomes a note.
func (m *reader) ublThirdPartyPayments() {
	detail := &m.Doc.Detail
	for e := range m.Root.All("PrepaidPayment") {
		if a := m.TermAmount(model.ThirdPartyPayment, e.Child("PaidAmount")); a.Amount.Valid() {
			a.Qualifier = m.Text(e, "ID")
			detail.Amounts = append(detail.Amounts, a)
			m.AddText(&detail.Texts, "note", "", e.Child("InstructionID"))
		}
	}
}

// ublTerms reads BT-20, and the coded terms that UBL has beyond EN 16931.
func (m *reader) ublTerms() {
	var terms []xmlmap.Term
	dated := m.Doc.DueDate != ""
	for e := range m.Root.All("PaymentTerms") {
		var t xmlmap.Term
		for note := range e.All("Note") {
			m.AddText(&m.Doc.Detail.Texts, "payment_terms", "AAB", note)
			t.Described = true
		}
		if !dated {
			t.Date, dated = m.Day(e.Child("PaymentDueDate"), "due")
		}
		m.Leniently(func() {
			if date, ok := m.Day(cmp.Or(e.Child("PaymentDueDate"), e.Child("InstallmentDueDate")), "due"); ok {
				t.Date, t.Part = date, m.TermAmount("", e.Child("Amount"))
			}
			period := e.Child("SettlementPeriod")
			t.Discount = m.CodedTerm(mapping.TermDiscount, e.Child("SettlementDiscountPercent"), e.Child("SettlementDiscountAmount"),
				edi.Element{}, period.Child("DurationMeasure"), period.Child("StartDate"))
			if t.Discount != nil {
				m.AddDate(&t.Discount.Dates, period.Child("EndDate"), "discount_until")
			}
			t.Penalty = m.CodedTerm(mapping.TermPenalty, e.Child("PenaltySurchargePercent"), e.Child("PenaltyAmount"),
				edi.Element{}, edi.Element{}, e.Child("PenaltyPeriod", "StartDate"))
		})
		terms = append(terms, t)
	}
	m.AddTerms(terms)
}
