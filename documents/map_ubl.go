package documents

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
)

// mapUBLInvoice reads a UBL 2.1 Invoice or CreditNote, following the binding of CEN/TS 16931-3-2.
func mapUBLInvoice(ic *edi.Interchange, i int, b *edi.Body, by *Reading) (*Document, []*edi.Error) {
	m := beginXML(ic, i, b, ClassInvoice, by)
	if !m.treeFits() {
		return m.end()
	}
	d, root := m.doc, m.root
	m.ublHead()
	m.ublType()
	d.Currency = m.take(m.one(root, "DocumentCurrencyCode"))
	if d.Currency == "" { // optional outside EN 16931, where every amount has a currency
		d.Currency = root.Child("LegalMonetaryTotal", "PayableAmount").Attr("currencyID")
	}
	m.invoice.TaxCurrency = m.text(root, "TaxCurrencyCode")
	d.DueDate = m.addDate(&d.Detail.Dates, m.one(root, "DueDate"), "due")
	m.addDate(&d.Detail.Dates, root.Child("TaxPointDate"), "tax_point")
	for period := range root.All("InvoicePeriod") {
		m.ublPeriod(&d.Detail.Dates, period)
		m.first(&m.invoice.TaxPoint, period.Child("DescriptionCode"))
	}
	m.ublReferences()
	m.ublInvoiceParties()
	m.ublTerms()
	m.taxType = root.Child("TaxTotal", "TaxSubtotal", "TaxCategory", "TaxScheme", "ID").Text()
	for e := range root.All("AllowanceCharge") {
		m.invoice.AllowanceCharges = append(m.invoice.AllowanceCharges, m.ublAllowance(e))
	}
	m.ublTaxes()
	m.ublTotals("LegalMonetaryTotal")
	line := root.Name() + "Line"
	m.makeLines(root, line)
	for e := range root.All(line) {
		m.ublLine(e, "")
	}
	return m.finishInvoice()
}

// ublHead reads the elements that begin every UBL document.
func (m *xmlMapping) ublHead() {
	d, root := m.doc, m.root
	m.setNumber(m.one(root, "ID"))
	m.setCopy(root.Child("CopyIndicator"))
	m.take(root.Child("UBLVersionID"))
	m.setSpecification(root.Child("CustomizationID"), root.Child("ProfileID"))
	d.IssueDate = m.addDate(&d.Detail.Dates, m.one(root, "IssueDate"), "issue")
	for note := range root.All("Note") {
		m.ublNote(&d.Detail.Texts, note)
	}
	for order := range root.All("OrderReference") {
		if r := m.addReference(&d.Detail.References, "order", order.Child("ID")); r != nil {
			d.OrderReference = cmp.Or(d.OrderReference, r.Number)
			m.addDate(&r.Dates, order.Child("IssueDate"), "reference")
		}
		m.addReference(&d.Detail.References, "supplier_order", order.Child("SalesOrderID"))
	}
}

// ublNote reads a note, which may begin with its subject (BT-21), as in #AAI#.
func (m *xmlMapping) ublNote(list *[]Text, e edi.Element) {
	n := len(*list)
	if m.addText(list, "note", "", e); len(*list) == n {
		return
	}
	t := &(*list)[n]
	if len(t.Text) > 5 && t.Text[0] == '#' && t.Text[4] == '#' && strings.Trim(t.Text[1:4], "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == "" {
		t.Subject, t.Text = t.Text[1:4], t.Text[5:]
	}
}

// ublType reads BT-3. The root element decides whether the document is a credit note, so a code that contradicts it
// would reverse the sign of a payment.
func (m *xmlMapping) ublType() {
	d, credit := m.doc, m.root.Name() == "CreditNote"
	e, usual := m.one(m.root, m.root.Name()+"TypeCode"), "380"
	if credit {
		usual = "381"
	}
	switch d.TypeCode = cmp.Or(m.take(e), usual); {
	case credit && !credits(d.TypeCode):
		if !slices.Contains(m.profile.CreditTypes, d.TypeCode) {
			m.warn("type-unknown", e.Location(), "%s is not a credit note type, so the CreditNote is stored with type 381",
				shorten(d.TypeCode))
		}
		m.invoice.RawType, d.TypeCode = d.TypeCode, usual
	case !credit && credits(d.TypeCode) && !m.profile.CreditAsInvoice:
		m.warn("type-unknown", e.Location(), "the Invoice has the credit note type %s, and is stored as a credit note",
			d.TypeCode)
	default:
		m.checkType(e)
	}
}

func (m *xmlMapping) ublPeriod(list *[]Date, period edi.Element) {
	m.addDate(list, period.Child("StartDate"), "period_start")
	m.addDate(list, period.Child("EndDate"), "period_end")
}

// ublReferences reads BT-11 to BT-18, BG-3 and BG-24.
func (m *xmlMapping) ublReferences() {
	list := &m.doc.Detail.References
	add := func(role string, e edi.Element) {
		if r := m.addReference(list, role, e.Child("ID")); r != nil {
			m.addDate(&r.Dates, e.Child("IssueDate"), "reference")
		}
	}
	for e := range m.root.Children() {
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
			if role := additionalRole(code.Text(), "project"); role != "" && !attachment.Exists() {
				m.take(code)
				add(role, e)
				continue
			}
			s := Supporting{ID: m.text(e, "ID"), Description: m.text(e, "DocumentDescription"),
				Location: m.text(attachment, "ExternalReference", "URI")}
			m.attach(&s, attachment.Child("EmbeddedDocumentBinaryObject"))
			m.addSupporting(s)
		}
	}
}

// additionalRole returns the role of an additional reference with a UNTDID 1001 code, or "" for a supporting document.
// The syntaxes disagree on the meaning of code 50.
func additionalRole(code, role50 string) string {
	switch code {
	case "130":
		return "invoiced_object"
	case "50":
		return role50
	}
	return ""
}

func (m *xmlMapping) addSupporting(s Supporting) {
	switch {
	case s == Supporting{}:
	case m.invoice != nil:
		m.invoice.Supporting = append(m.invoice.Supporting, s)
	default:
		m.doc.Detail.Despatch.Supporting = append(m.doc.Detail.Despatch.Supporting, s)
	}
}

// ublInvoiceParties reads the parties with their payment instructions (BG-16) and the delivery (BG-13).
func (m *xmlMapping) ublInvoiceParties() {
	d, root := m.doc, m.root
	supplier := m.ublParty("supplier", m.one(root, "AccountingSupplierParty", "Party"))
	buyer := m.ublParty("buyer", m.one(root, "AccountingCustomerParty", "Party"))
	payeeElement := m.one(root, "PayeeParty")
	named := m.ublParty("payee", payeeElement)
	m.addText(&d.Detail.Texts, "legal_information", "REG",
		root.Child("AccountingSupplierParty", "Party", "PartyLegalEntity", "CompanyLegalForm"))
	m.addReference(&buyer.References, "customer_reference", root.Child("BuyerReference"))
	m.addReference(&buyer.References, "buyer_accounting", root.Child("AccountingCost"))
	paid, remittance := payee(&supplier, &named, payeeElement), ""
	remit := func(e edi.Element) *Reference { // each means of payment may repeat the reference
		if e.Text() == "" || m.take(e) == remittance {
			return nil
		}
		remittance = e.Token()
		return m.addReference(&d.Detail.References, "payment", e)
	}
	for means := range root.All("PaymentMeans") {
		m.addPaymentMeans(m.text(means, "PaymentMeansCode"))
		if due := means.Child("PaymentDueDate"); d.DueDate == "" {
			d.DueDate = m.addDate(&d.Detail.Dates, due, "due")
		} else if due.Text() == d.DueDate {
			m.take(due)
		}
		for id := range means.All("PaymentID") {
			if !m.isSlip(id) {
				remit(id)
			}
		}
		if id := means.Child("PaymentID"); id.Text() == "" || m.isSlip(id) {
			if r := remit(means.Child("InstructionID")); r != nil && id.Text() != "" {
				r.Also = append(r.Also, Identifier{Value: m.take(id), Scheme: "payment_slip"})
			}
		}
		if creditor := m.text(means, "CreditAccount", "AccountID"); creditor != "" {
			paid.Accounts = append(paid.Accounts, Account{Account: creditor})
		}
		for account := range means.All("PayeeFinancialAccount") {
			m.ublAccount(paid, account)
		}
		m.addReference(&buyer.References, "mandate", means.Child("PaymentMandate", "ID"))
		m.ublAccount(&buyer, means.Child("PaymentMandate", "PayerFinancialAccount"))
	}
	m.addParty(supplier)
	m.addParty(buyer)
	m.addParty(named)
	m.addParty(m.ublParty("tax_representative", root.Child("TaxRepresentativeParty")))
	for delivery := range root.All("Delivery") {
		m.addDate(&d.Detail.Dates, delivery.Child("ActualDeliveryDate"), "delivery")
		m.addParty(m.ublDelivery(delivery))
	}
}

// isSlip reports whether a PaymentID names the kind of a Danish payment slip. InstructionID is then the reference.
func (m *xmlMapping) isSlip(id edi.Element) bool {
	return strings.HasPrefix(id.Attr("schemeID"), "urn:oioubl:id:paymentid") || slices.Contains(m.profile.PaymentSlips, id.Text())
}

// ublDelivery reads the place of a delivery.
func (m *xmlMapping) ublDelivery(delivery edi.Element) Party {
	p, place := m.ublParty("delivery", delivery.Child("DeliveryParty")), delivery.Child("DeliveryLocation")
	m.identify(&p, place.Child("ID"))
	if p.Street == nil && p.City == "" {
		m.ublAddress(&p, cmp.Or(place.Child("Address"), delivery.Child("DeliveryAddress")))
	}
	return p
}

func (m *xmlMapping) ublParty(role string, e edi.Element) Party {
	p := Party{Role: role}
	if !e.Exists() {
		return p
	}
	p.Endpoint = m.identifier(e.Child("EndpointID"))
	for id := range e.All("PartyIdentification") {
		m.identify(&p, id.Child("ID"))
	}
	legal, trading := e.Child("PartyLegalEntity"), m.text(e, "PartyName", "Name")
	if p.Name = cmp.Or(m.text(legal, "RegistrationName"), trading); trading != p.Name {
		p.MoreNames = addLines(nil, trading)
	}
	m.ublAddress(&p, e.Child("PostalAddress"))
	for tax := range e.All("PartyTaxScheme") {
		if scheme := tax.Child("TaxScheme", "ID"); p.TaxID == "" && m.implied(scheme, "VAT") {
			p.TaxID = m.text(tax, "CompanyID")
		} else if r := m.addReference(&p.References, "tax_registration", tax.Child("CompanyID")); r != nil {
			r.Qualifier = m.take(scheme)
		}
	}
	m.addReference(&p.References, "company_registration", legal.Child("CompanyID"))
	contact := e.Child("Contact")
	p.addContact(m.text(contact, "Name"), m.text(contact, "Telephone"), m.text(contact, "ElectronicMail"))
	return p
}

func (p *Party) addContact(name, phone, email string) {
	if name != "" || phone != "" || email != "" {
		p.Contacts = append(p.Contacts, Contact{Name: name, Phone: phone, Email: email})
	}
}

func (m *xmlMapping) ublAddress(p *Party, e edi.Element) {
	if !e.Exists() {
		return
	}
	street := strings.Join(addLines(nil, m.text(e, "StreetName"), m.text(e, "BuildingNumber")), " ")
	p.Street = addLines(nil, street, m.text(e, "AdditionalStreetName"))
	for line := range e.All("AddressLine") {
		p.Street = addLines(p.Street, m.text(line, "Line"))
	}
	p.City, p.Postcode, p.Region = m.text(e, "CityName"), m.text(e, "PostalZone"), m.text(e, "CountrySubentity")
	p.Country = m.text(e, "Country", "IdentificationCode")
}

func (m *xmlMapping) ublAccount(p *Party, e edi.Element) {
	branch := e.Child("FinancialInstitutionBranch")
	a := Account{Account: m.take(m.one(e, "ID")), Holder: m.text(e, "Name"),
		Institution: m.identifier(cmp.Or(branch.Child("FinancialInstitution", "ID"), branch.Child("ID")))}
	if a != (Account{}) {
		p.Accounts = append(p.Accounts, a)
	}
}

// ublAllowance reads BG-20, BG-21, BG-27 or BG-28.
func (m *xmlMapping) ublAllowance(e edi.Element) AllowanceCharge {
	category := m.ublCategory(e.Child("TaxCategory"))
	m.usualTax(e.Child("TaxCategory", "TaxScheme", "ID"))
	return AllowanceCharge{
		Charge: m.charges(e, m.one(e, "ChargeIndicator")),
		Code:   m.text(e, "AllowanceChargeReasonCode"), Reason: m.text(e, "AllowanceChargeReason"),
		Percent: m.value(e, "MultiplierFactorNumeric"), Amount: m.amount(e, "Amount"), Basis: m.amount(e, "BaseAmount"),
		TaxCategory: category.Category, TaxRate: category.Rate,
	}
}

// ublCategory reads the category and rate of a tax.
func (m *xmlMapping) ublCategory(e edi.Element) Tax {
	return Tax{Category: m.text(e, "ID"), Rate: m.value(e, "Percent")}
}

// ublTaxes reads BT-110, BT-111 and BG-23.
func (m *xmlMapping) ublTaxes() {
	m.places.totals[totalTax] = m.at
	breakdown := func(total edi.Element) {
		for e := range total.All("TaxSubtotal") {
			m.invoice.Taxes, m.places.taxes = append(m.invoice.Taxes, m.ublSubtotal(e)), append(m.places.taxes, e.Location())
		}
	}
	tax := &m.doc.Totals.Tax
	var parts []Amount                                     // of a tax total that is a sum
	for _, withBreakdown := range [...]bool{true, false} { // BT-110 accompanies the breakdown, wherever that is
		for total := range m.root.All("TaxTotal") {
			if total.Child("TaxSubtotal").Exists() != withBreakdown {
				continue
			}
			amount := m.one(total, "TaxAmount")
			if withBreakdown && m.profile.Arithmetic && tax.Valid() && m.foreign(amount) == "" {
				m.leniently(func() { // outside EN 16931, each type of tax may have its own total
					if n := m.decimal(amount); n.Valid() {
						if parts == nil {
							parts = []Amount{{Role: "tax", Amount: *tax}}
						}
						*tax, parts = tax.plus(n), append(parts, Amount{Role: "tax", Amount: n})
					}
					breakdown(total)
				})
			} else if m.taxTotal(amount) {
				breakdown(total)
			}
		}
	}
	m.doc.Detail.Amounts = append(m.doc.Detail.Amounts, parts...)
}

// ublSubtotal reads a TaxSubtotal. UBL allows the rate both inside and beside the category.
func (m *xmlMapping) ublSubtotal(e edi.Element) Tax {
	category := m.one(e, "TaxCategory")
	t := m.typed(m.ublCategory(category), category.Child("TaxScheme", "ID"))
	m.leniently(func() { m.sameOrFirst(&t.Rate, e.Child("Percent")) })
	t.Basis, t.Amount = m.amount(e, "TaxableAmount"), m.amount(e, "TaxAmount")
	t.Exemption, t.ExemptionCode = m.text(category, "TaxExemptionReason"), m.text(category, "TaxExemptionReasonCode")
	return t
}

// ublTotals reads BG-22 from the element with the given name.
func (m *xmlMapping) ublTotals(name string) {
	t, e := &m.doc.Totals, m.one(m.root, name)
	t.Lines = m.total(totalLines, m.one(e, "LineExtensionAmount"))
	if !m.profile.BaseAsNetTotal {
		t.TaxExclusive = m.total(totalTaxExclusive, m.one(e, "TaxExclusiveAmount"))
	}
	t.TaxInclusive = m.total(totalTaxInclusive, m.one(e, "TaxInclusiveAmount"))
	t.Allowances = m.total(totalAllowances, m.one(e, "AllowanceTotalAmount"))
	t.Charges = m.total(totalCharges, m.one(e, "ChargeTotalAmount"))
	t.Prepaid = m.total(totalPrepaid, m.one(e, "PrepaidAmount"))
	t.Rounding = m.total(totalRounding, m.one(e, "PayableRoundingAmount"))
	t.Payable = m.total(totalPayable, m.one(e, "PayableAmount"))
	if m.profile.TaxAsNetTotal && t.Tax.Valid() && t.TaxExclusive.Valid() && near(t.TaxExclusive, t.Tax, Number{}) {
		if t.TaxExclusive = (Number{}); t.Lines.Valid() {
			t.TaxExclusive = t.Lines.minus(t.Allowances).plus(t.Charges)
		}
	}
}
