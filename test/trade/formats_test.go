//go:build integration

package trade_test

import (
	"fmt"
	"math/big"
	"strings"
	"time"
)

const homeGLN, warehouseGLN = "9520002000019", "9520002000026"

func withCheckDigit(digits string) string {
	sum := 0
	for i := range digits {
		sum += int(digits[len(digits)-1-i]-'0') * (3 - i%2*2)
	}
	return fmt.Sprint(digits, (10-sum%10)%10)
}

// vatID returns a German VAT identifier, whose check digit follows ISO 7064 MOD 11,10.
func vatID(n int) string {
	digits, product := fmt.Sprint(21_000_000+3571*n), 10
	for _, c := range digits {
		product = 2 * ((int(c-'0')+product+9)%10 + 1) % 11
	}
	return fmt.Sprint("DE", digits, (11-product)%10)
}

func iban(n int) string {
	account := fmt.Sprintf("37040044%010d", 532_000_000+1013*n)
	number, _ := new(big.Int).SetString(account+"131400", 10)
	return fmt.Sprintf("DE%02d%s", 98-number.Mod(number, big.NewInt(97)).Int64(), account)
}

// text collects segments or elements.
type text []string

func (t *text) add(format string, args ...any) { *t = append(*t, fmt.Sprintf(format, args...)) }

// addIf adds a segment or element for a value that is not empty.
func (t *text) addIf(format, value string) {
	if value != "" {
		t.add(format, value)
	}
}

// statedDate returns the date in the message, with a time of day only if the message has one.
func (m *message) statedDate() time.Time {
	if d := m.document; d.supplier.dating == statesDate || m.sent.format == x12 && d.class != despatch {
		return m.dated.Truncate(day)
	}
	return m.dated.Truncate(time.Minute)
}

// render returns the bytes of a transmission.
func (t *transmission) render() string {
	switch t.format {
	case edifact:
		return t.edifact()
	case x12:
		return t.x12()
	case bareUBL:
		return t.messages[0].ubl()
	}
	return fmt.Sprintf(`<StandardBusinessDocument xmlns="http://www.unece.org/cefact/namespaces/StandardBusinessDocumentHeader">`+
		`<StandardBusinessDocumentHeader><Sender><Identifier>%s</Identifier></Sender><Receiver><Identifier>0088:%s</Identifier>`+
		`</Receiver><DocumentIdentification><InstanceIdentifier>%d</InstanceIdentifier><CreationDateAndTime>%s`+
		`</CreationDateAndTime></DocumentIdentification></StandardBusinessDocumentHeader>%s</StandardBusinessDocument>`,
		t.channel.address(), homeGLN, t.reference, t.stamped.Format(time.RFC3339), t.messages[0].ubl())
}

func (t *transmission) edifact() string {
	var out text
	out.add("UNB+UNOC:3+%s:ZZ+HOME:ZZ+%s+%d", t.channel.address(), t.stamped.Format("060102:1504"), t.reference)
	for i, m := range t.messages {
		body := m.edifact()
		out.add("UNH+%d+%s:D:01B:UN", i+1, map[string]string{invoice: "INVOIC", despatch: "DESADV", order: "ORDERS"}[m.document.class])
		out = append(out, body...)
		out.add("UNT+%d+%d", len(body)+2, i+1)
	}
	out.add("UNZ+%d+%d'", len(t.messages), t.reference)
	return strings.Join(out, "'")
}

func (m *message) edifact() (out text) {
	d, p, l := m.document, m.party, m.line
	out.add("BGM+%d+%s+%d", map[string]int{invoice: 380, despatch: 351, order: 220}[d.class], d.number,
		map[string]int{original: 9, replacement: 5, cancellation: 1}[m.function])
	if d.supplier.dating == statesDate {
		out.add("DTM+137:%s:102", m.statedDate().Format("20060102"))
	} else {
		out.add("DTM+137:%s:203", m.statedDate().Format("200601021504"))
	}
	if m.withoutParties {
		if d.class != despatch {
			out.add("UNS+S")
		}
		return out
	}
	if d.class == despatch {
		out.add("DTM+11:%s:102", d.versions[0].made.Format("20060102"))
	}
	out.addIf("RFF+ON:%s", d.order)
	issuer, recipient, id := "SU", "BY", ""
	if d.class == order {
		issuer, recipient = recipient, issuer
	}
	if p.gln != "" {
		id = p.gln + "::9"
	} else if p.vendor != "" {
		id = p.vendor + "::92"
	}
	out.add("%s", strings.TrimRight(fmt.Sprintf("NAD+%s+%s++%s", issuer, id, p.name), "+"))
	if d.class == invoice {
		out.addIf("FII+RB+%s", p.iban)
		out.addIf("RFF+VA:%s", p.vat)
	}
	out.add("NAD+%s+%s::9", recipient, homeGLN)
	if d.class == despatch {
		out.add("NAD+DP+%s::9", warehouseGLN)
		out.add("CPS+1")
	} else {
		out.add("CUX+2:EUR:%d", map[string]int{invoice: 4, order: 9}[d.class])
	}
	if d.supplier.goods != noLines {
		out.addIf("LIN+1++%s:SA", l.item)
		out.addIf("LIN+1++%s:EN", l.gtin)
		if l.text != "" {
			out.add("LIN+1")
			out.add("IMD+F++:::%s", l.text)
		}
		out.add("QTY+%d:%d:PCE", map[string]int{invoice: 47, despatch: 12, order: 21}[d.class], l.quantity)
		if d.class == invoice {
			out.add("MOA+203:%d", l.quantity*l.price)
		}
		if d.class != despatch {
			out.add("PRI+AAA:%d", l.price)
		}
	}
	if d.class != despatch {
		out.add("UNS+S")
	}
	if d.class == invoice {
		out.add("MOA+77:%d", l.quantity*l.price)
	}
	return out
}

func (t *transmission) x12() string {
	var out text
	class := t.messages[0].document.class
	out.add("ISA*00*          *00*          *ZZ*%-15s*ZZ*HOME           *%s*U*00401*%09d*0*P*>", t.channel.address(),
		t.stamped.Format("060102*1504"), t.reference)
	out.add("GS*%s*%s*HOME*%s*%d*X*004010", map[string]string{invoice: "IN", despatch: "SH", order: "PO"}[class],
		t.channel.address(), t.stamped.Format("20060102*1504"), t.reference)
	for i, m := range t.messages {
		body := m.x12()
		out.add("ST*%d*%04d", map[string]int{invoice: 810, despatch: 856, order: 850}[class], i+1)
		out = append(out, body...)
		out.add("SE*%d*%04d", len(body)+2, i+1)
	}
	out.add("GE*%d*%d", len(t.messages), t.reference)
	out.add("IEA*1*%09d~", t.reference)
	return strings.Join(out, "~")
}

func (m *message) x12() (out text) {
	d, p, l := m.document, m.party, m.line
	purpose := map[string]string{original: "00", replacement: "05", cancellation: "01"}[m.function]
	date, cited := m.statedDate().Format("20060102"), d.order
	if m.withoutParties {
		cited = ""
	}
	switch d.class {
	case invoice:
		out.add("BIG*%s*%s**%s***DI*%s", date, d.number, cited, purpose)
	case despatch:
		out.add("BSN*%s*%s*%s*%s", purpose, d.number, date, m.statedDate().Format("1504"))
		out.add("HL*1**S")
	case order:
		out.add("BEG*%s*SA*%s**%s", purpose, d.number, date)
	}
	if m.withoutParties {
		if d.class == invoice {
			out.add("TDS*%d", 100*l.quantity*l.price)
		}
		return out
	}
	issuer, recipient := "VN", "BY"
	if d.class == order {
		issuer, recipient = recipient, issuer
	}
	if d.class == despatch {
		recipient = "ST"
		out.add("DTM*011*%s", d.versions[0].made.Format("20060102"))
	} else {
		out.add("CUR*SE*EUR")
	}
	out.addIf("N1*"+issuer+"**1*%s", p.duns)
	out.addIf("N1*"+issuer+"**92*%s", p.vendor)
	out.addIf("N1*"+issuer+"**UL*%s", p.gln)
	out.add("N1*%s**UL*%s", recipient, homeGLN)
	item := ""
	if l.item != "" {
		item = "**VN*" + l.item
	} else if l.gtin != "" {
		item = "**EN*" + l.gtin
	}
	switch d.class {
	case invoice:
		if d.supplier.goods != noLines {
			out.add("IT1*1*%d*EA*%d%s", l.quantity, l.price, item)
			out.addIf("PID*F****%s", l.text)
		}
		out.add("TDS*%d", 100*l.quantity*l.price)
	case despatch:
		out.add("HL*2*1*O")
		out.addIf("PRF*%s", d.order)
		out.add("HL*3*2*I")
		out.add("LIN%s", item)
		out.add("SN1**%d*EA", l.quantity)
	case order:
		out.add("PO1*1*%d*EA*%d%s", l.quantity, l.price, item)
	}
	return out
}

func (m *message) ubl() string {
	var out text
	d, l := m.document, m.line
	root := map[string]string{invoice: "Invoice", despatch: "DespatchAdvice", order: "Order"}[d.class]
	out.add(`<%s xmlns="%s%[1]s-2" xmlns:a="%[2]sCommonAggregateComponents-2" xmlns:b="%[2]sCommonBasicComponents-2">`,
		root, "urn:oasis:names:specification:ubl:schema:xsd:")
	out.add("<b:ID>%s</b:ID><b:IssueDate>%s</b:IssueDate>", d.number, m.statedDate().Format(time.DateOnly))
	if d.supplier.dating != statesDate {
		out.add("<b:IssueTime>%s</b:IssueTime>", m.statedDate().Format(time.TimeOnly))
	}
	switch d.class {
	case invoice:
		out.add("<b:InvoiceTypeCode>380</b:InvoiceTypeCode><b:DocumentCurrencyCode>EUR</b:DocumentCurrencyCode>")
	case despatch:
		out.addIf("<b:DocumentStatusCode>%s</b:DocumentStatusCode>",
			map[string]string{replacement: "Revised", cancellation: "Cancelled"}[m.function])
	case order:
		out.add("<b:DocumentCurrencyCode>EUR</b:DocumentCurrencyCode>")
	}
	if m.withoutParties {
		return strings.Join(out, "") + "</" + root + ">"
	}
	out.addIf("<a:OrderReference><b:ID>%s</b:ID></a:OrderReference>", d.order)
	p := m.party
	if m.converted { // the hub identifies the supplier from its own records
		p = party{name: (&supplier{index: d.supplier.index}).party(0).name, vat: vatID(d.supplier.index), iban: iban(d.supplier.index)}
	}
	roles := map[string][2]string{invoice: {"AccountingSupplierParty", "AccountingCustomerParty"},
		despatch: {"DespatchSupplierParty", "DeliveryCustomerParty"}, order: {"BuyerCustomerParty", "SellerSupplierParty"}}[d.class]
	for i, p := range []party{p, {gln: homeGLN}} {
		out.add("<a:%s><a:Party>", roles[i])
		out.addIf(`<a:PartyIdentification><b:ID schemeID="0088">%s</b:ID></a:PartyIdentification>`, p.gln)
		out.addIf("<a:PartyName><b:Name>%s</b:Name></a:PartyName>", p.name)
		out.addIf("<a:PartyTaxScheme><b:CompanyID>%s</b:CompanyID><a:TaxScheme><b:ID>VAT</b:ID></a:TaxScheme></a:PartyTaxScheme>", p.vat)
		out.add("</a:Party></a:%s>", roles[i])
	}
	var item text
	item.addIf("<b:Name>%s</b:Name>", l.text)
	item.addIf("<a:SellersItemIdentification><b:ID>%s</b:ID></a:SellersItemIdentification>", l.item)
	item.addIf(`<a:StandardItemIdentification><b:ID schemeID="0160">%s</b:ID></a:StandardItemIdentification>`, l.gtin)
	goods := "<a:Item>" + strings.Join(item, "") + "</a:Item>"
	price := fmt.Sprintf(`<a:Price><b:PriceAmount currencyID="EUR">%d</b:PriceAmount></a:Price>`, l.price)
	switch d.class {
	case invoice:
		out.addIf("<a:PaymentMeans><b:PaymentMeansCode>58</b:PaymentMeansCode><a:PayeeFinancialAccount><b:ID>%s</b:ID>"+
			"</a:PayeeFinancialAccount></a:PaymentMeans>", p.iban)
		out.add(`<a:LegalMonetaryTotal><b:TaxInclusiveAmount currencyID="EUR">%d</b:TaxInclusiveAmount>`+
			`<b:PayableAmount currencyID="EUR">%[1]d</b:PayableAmount></a:LegalMonetaryTotal>`, l.quantity*l.price)
		if d.supplier.goods != noLines {
			out.add(`<a:InvoiceLine><b:ID>1</b:ID><b:InvoicedQuantity unitCode="H87">%d</b:InvoicedQuantity>`+
				`<b:LineExtensionAmount currencyID="EUR">%d</b:LineExtensionAmount>%s%s</a:InvoiceLine>`,
				l.quantity, l.quantity*l.price, goods, price)
		}
	case despatch:
		out.add("<a:Shipment><b:ID>NA</b:ID><a:Delivery><a:Despatch><b:ActualDespatchDate>%s</b:ActualDespatchDate></a:Despatch>"+
			"</a:Delivery></a:Shipment>", d.versions[0].made.Format(time.DateOnly))
		out.add(`<a:DespatchLine><b:ID>1</b:ID><b:DeliveredQuantity unitCode="H87">%d</b:DeliveredQuantity>%s</a:DespatchLine>`,
			l.quantity, goods)
	case order:
		out.add(`<a:OrderLine><a:LineItem><b:ID>1</b:ID><b:Quantity unitCode="H87">%d</b:Quantity>%s%s</a:LineItem></a:OrderLine>`,
			l.quantity, price, goods)
	}
	return strings.Join(out, "") + "</" + root + ">"
}
