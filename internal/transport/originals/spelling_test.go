package originals_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// bill is the meaning of an invoice. Two messages are unchanged exactly if they were written from equal bills.
type bill struct {
	number, order, item, account string
	quantity, price              int
}

func (b bill) total() int { return b.quantity * b.price }

// speller writes bills in a random notation.
type speller struct{ *rand.Rand }

func (s speller) oneOf(choices ...string) string { return choices[s.IntN(len(choices))] }

func (s speller) decimal(n int, mark string) string {
	return s.oneOf("", "", "0", "00") + fmt.Sprint(n) + s.oneOf("", "", mark+"0", mark+"00")
}

func (s speller) clock() string { return fmt.Sprintf("%02d%02d", s.IntN(24), s.IntN(60)) }

func (s speller) lineBreak() string { return s.oneOf("", "\n", "\r\n") }

func (s speller) edifact(reference int, bills []bill) string {
	mark := s.oneOf(".", ",")
	text := fmt.Sprintf("UNB+%s:3+9520001000010:14+9520002000019:14+261128:%s+%d'", s.oneOf("UNOB", "UNOC"), s.clock(), reference)
	first := 1 + s.IntN(3)
	for i, at := range s.Perm(len(bills)) {
		b := bills[at]
		text += fmt.Sprintf("UNH+%d+INVOIC:D:96A:UN:EAN008'BGM+380+%s+%s'DTM+137:20261127%s'RFF+ON:%s'", first+i, b.number,
			s.oneOf("9", "9", "7", "31"), s.oneOf(":102", s.clock()+":203"), b.order)
		text += fmt.Sprintf("NAD+SU+9520001000010::9++Mill%s'FII+RB+%s'NAD+BY+9520002000019::9%s'CUX+2:EUR:4'",
			s.oneOf("", "  "), b.account, s.oneOf("", "+"))
		text += fmt.Sprintf("LIN+1++%s:SA'QTY+47:%s:PCE'MOA+203:%s'PRI+AAA:%s'", b.item, s.decimal(b.quantity, mark),
			s.decimal(b.total(), mark), s.decimal(b.price, mark))
		text += fmt.Sprintf("UNS+S'CNT+2:%s'MOA+79:%s'MOA+77:%s'UNT+%s+%d'", s.oneOf("1", "01"), s.decimal(b.total(), mark),
			s.decimal(b.total(), mark), s.oneOf("17", "017"), first+i)
	}
	text += fmt.Sprintf("UNZ+%d+%d'", len(bills), reference)
	if mark == "." && s.IntN(2) == 0 {
		return strings.ReplaceAll(text, "'", "'"+s.lineBreak())
	}
	return strings.NewReplacer(":", s.oneOf(":", ">"), "+", s.oneOf("+", "|"), "'", s.oneOf("'", "~")+s.lineBreak()).
		Replace("UNA:+" + mark + "? '" + text)
}

func (s speller) x12(reference int, bills []bill) string {
	group, first := 1+s.IntN(99), 1+s.IntN(3)
	text := fmt.Sprintf("ISA*00*          *00*          *14*9520001000010  *14*9520002000019  *261128*%s*U*00401*%09d*0*P*>~"+
		"GS*IN*MILL*HOME*20261128*%s*%d*X*004010~", s.clock(), reference, s.clock(), group)
	for i, at := range s.Perm(len(bills)) {
		b := bills[at]
		text += fmt.Sprintf("ST*810*%04d~BIG*20261127*%s**%s%s~CUR*SE*EUR~REF*PY*%s~N1*SE*Mill%s*92*MILL~", first+i, b.number, b.order,
			s.oneOf("", "****00", "****07"), b.account, s.oneOf("", "  "))
		text += fmt.Sprintf("IT1*1*%s*EA*%s**VN*%s~TDS*%s%d00~CTT*%s~SE*9*%04d~", s.decimal(b.quantity, "."), s.decimal(b.price, "."),
			b.item, s.oneOf("", "00"), b.total(), s.oneOf("1", "001"), first+i)
	}
	text += fmt.Sprintf("GE*%d*%d~IEA*1*%09d~", len(bills), group, reference)
	return strings.NewReplacer("*", s.oneOf("*", "|"), ">", s.oneOf(">", ":"), "~", s.oneOf("~", "!")+s.lineBreak()).Replace(text)
}

// ubl writes the first bill. The file has no control reference.
func (s speller) ubl(_ int, bills []bill) string {
	b := bills[0]
	amount := func(name string, n int) string {
		return fmt.Sprintf(`<b:%s currencyID="EUR">%s</b:%[1]s>`, name, s.decimal(n, "."))
	}
	party := func(role, id, name string) string {
		return fmt.Sprintf(`<a:%s><a:Party><b:EndpointID schemeID="0088">%s</b:EndpointID><a:PartyLegalEntity>`+
			`<b:RegistrationName>%s</b:RegistrationName></a:PartyLegalEntity></a:Party></a:%[1]s>`, role, id, name)
	}
	const namespace = "urn:oasis:names:specification:ubl:schema:xsd:"
	text := `<Invoice xmlns="` + namespace + `Invoice-2" xmlns:a="` + namespace + `CommonAggregateComponents-2" xmlns:b="` +
		namespace + `CommonBasicComponents-2"><b:ID>` + b.number + `</b:ID>` + s.oneOf("", "<b:CopyIndicator>true</b:CopyIndicator>") +
		fmt.Sprintf(`<b:IssueDate>2026-11-27</b:IssueDate><b:IssueTime>09:%02d:00</b:IssueTime>`, s.IntN(60)) + s.oneOf("", "<!-- again -->") +
		`<b:InvoiceTypeCode>380</b:InvoiceTypeCode><b:DocumentCurrencyCode>EUR</b:DocumentCurrencyCode>` +
		`<a:OrderReference><b:ID>` + b.order + `</b:ID></a:OrderReference>` +
		party("AccountingSupplierParty", "9520001000010", s.oneOf("Mill", "&#77;ill", "<![CDATA[Mill]]>")) +
		party("AccountingCustomerParty", "9520002000019", "North") +
		`<a:PaymentMeans><b:PaymentMeansCode>30</b:PaymentMeansCode><a:PayeeFinancialAccount><b:ID>` + b.account +
		`</b:ID></a:PayeeFinancialAccount></a:PaymentMeans><a:LegalMonetaryTotal>` + amount("LineExtensionAmount", b.total()) +
		amount("PayableAmount", b.total()) + `</a:LegalMonetaryTotal><a:InvoiceLine><b:ID>1</b:ID><b:InvoicedQuantity unitCode="H87">` +
		s.decimal(b.quantity, ".") + `</b:InvoicedQuantity>` + amount("LineExtensionAmount", b.total()) +
		`<a:Item><b:Name>Tea</b:Name><a:SellersItemIdentification><b:ID>` + b.item + `</b:ID></a:SellersItemIdentification></a:Item>` +
		`<a:Price>` + amount("PriceAmount", b.price) + `</a:Price></a:InvoiceLine></Invoice>`
	prefix := s.oneOf("b", "cbc")
	return strings.NewReplacer("<b:", s.lineBreak()+"<"+prefix+":", "</b:", "</"+prefix+":", "xmlns:b", "xmlns:"+prefix,
		`"`, s.oneOf(`"`, "'")).Replace(text)
}

func (s speller) ublWithHeader(reference int, bills []bill) string {
	return s.oneOf("", `<?xml version="1.0" encoding="ISO-8859-1"?>`) + fmt.Sprintf(
		`<StandardBusinessDocument xmlns="http://www.unece.org/cefact/namespaces/StandardBusinessDocumentHeader">`+
			`<StandardBusinessDocumentHeader><Sender><Identifier>0088:9520001000010</Identifier></Sender>`+
			`<Receiver><Identifier>0088:9520002000019</Identifier></Receiver><DocumentIdentification>`+
			`<InstanceIdentifier>%d</InstanceIdentifier><CreationDateAndTime>2026-11-28T09:%02d:00Z</CreationDateAndTime>`+
			`</DocumentIdentification></StandardBusinessDocumentHeader>%s</StandardBusinessDocument>`, reference, s.IntN(60), s.ubl(0, bills))
}
