package invoic

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// twentyLine matches a line of twenty-lines.edi without its line breaks.
var twentyLine = regexp.MustCompile(`LIN\+\d+\+\+(\d+):EN'PIA\+1\+([^:]+):SA\+([^:]+):IN'IMD\+F\+\+:::([^']+)'QTY\+47:(\d+):PCE'` +
	`MOA\+203:(\d+)\.(\d\d)'PRI\+AAA:([\d.]+)[^']*'RFF[^']*'TAX\+7\+VAT\+\+\+:::(\d+)`)

// UBL returns invoice n as an indented UBL 2.1 Invoice in an SBDH. Its lines repeat those of TwentyLines, and it embeds
// the attachment unless that is empty. The number n appears as 12 digits after each "RE".
func UBL(n int64, lines int, attachment []byte) []byte {
	items := twentyLine.FindAllStringSubmatch(strings.ReplaceAll(string(twenty), "\n", ""), -1)
	money := func(cents int) string { return fmt.Sprintf("%d.%02d", cents/100, cents%100) }
	var body, taxes bytes.Buffer
	var bases [100]int // by rate
	for i := range lines {
		item := items[i%len(items)]
		cents, _ := strconv.Atoi(item[6] + item[7]) // the expression matches only digits
		rate, _ := strconv.Atoi(item[9])
		bases[rate] += cents
		fmt.Fprintf(&body, ublLine, i+1, item[5], money(cents), item[4], item[3], item[2], item[1], rate, item[8])
	}
	net, tax := 0, 0
	for rate, basis := range bases {
		if amount := (basis*rate + 50) / 100; basis > 0 {
			net, tax = net+basis, tax+amount
			fmt.Fprintf(&taxes, ublTax, money(basis), money(amount), rate)
		}
	}
	var file []byte
	if len(attachment) > 0 {
		file = slices.Concat([]byte(ublFileStart), base64.StdEncoding.AppendEncode(nil, attachment), []byte(ublFileEnd))
	}
	return slices.Concat(fmt.Appendf(nil, ublHead, Sender, Recipient, n), file,
		fmt.Appendf(nil, ublParty, "Supplier", Sender, "Kaistrasse 14", "Luebeck", "23552", "DE999999999", "Brennholm Feinkost GmbH"),
		fmt.Appendf(nil, ublParty, "Customer", Recipient, "Am Markt 1", "Kiel", "24103", "DE999999998", "Nordhafen Handel KG"),
		fmt.Appendf(nil, ublTotals, money(tax), &taxes, money(net), money(net+tax)), body.Bytes(),
		[]byte("</Invoice>\n</StandardBusinessDocument>"))
}

const (
	ublHead = `<?xml version="1.0" encoding="UTF-8"?>
<StandardBusinessDocument xmlns="http://www.unece.org/cefact/namespaces/StandardBusinessDocumentHeader">
<StandardBusinessDocumentHeader>
  <HeaderVersion>1.0</HeaderVersion>
  <Sender><Identifier Authority="iso6523-actorid-upis">0088:%[1]s</Identifier></Sender>
  <Receiver><Identifier Authority="iso6523-actorid-upis">0088:%[2]s</Identifier></Receiver>
  <DocumentIdentification>
    <Standard>urn:oasis:names:specification:ubl:schema:xsd:Invoice-2</Standard>
    <TypeVersion>2.1</TypeVersion>
    <InstanceIdentifier>RE%012[3]d</InstanceIdentifier>
    <Type>Invoice</Type>
    <CreationDateAndTime>2026-11-29T09:15:00Z</CreationDateAndTime>
  </DocumentIdentification>
</StandardBusinessDocumentHeader>
<Invoice xmlns="urn:oasis:names:specification:ubl:schema:xsd:Invoice-2"
  xmlns:cac="urn:oasis:names:specification:ubl:schema:xsd:CommonAggregateComponents-2"
  xmlns:cbc="urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2">
  <cbc:CustomizationID>urn:cen.eu:en16931:2017</cbc:CustomizationID>
  <cbc:ID>RE%012[3]d</cbc:ID>
  <cbc:IssueDate>2026-11-28</cbc:IssueDate>
  <cbc:DueDate>2026-12-28</cbc:DueDate>
  <cbc:InvoiceTypeCode>380</cbc:InvoiceTypeCode>
  <cbc:DocumentCurrencyCode>EUR</cbc:DocumentCurrencyCode>
  <cac:OrderReference><cbc:ID>BE-2026-88213</cbc:ID></cac:OrderReference>
  <cac:DespatchDocumentReference><cbc:ID>LS-77120</cbc:ID></cac:DespatchDocumentReference>
`
	ublFileStart = `  <cac:AdditionalDocumentReference><cbc:ID>scan</cbc:ID><cac:Attachment>
    <cbc:EmbeddedDocumentBinaryObject mimeCode="application/pdf" filename="scan.pdf">`
	ublFileEnd = `</cbc:EmbeddedDocumentBinaryObject>
  </cac:Attachment></cac:AdditionalDocumentReference>
`
	ublParty = `  <cac:Accounting%[1]sParty>
    <cac:Party>
      <cac:PartyIdentification><cbc:ID schemeID="0088">%[2]s</cbc:ID></cac:PartyIdentification>
      <cac:PostalAddress>
        <cbc:StreetName>%[3]s</cbc:StreetName>
        <cbc:CityName>%[4]s</cbc:CityName>
        <cbc:PostalZone>%[5]s</cbc:PostalZone>
        <cac:Country><cbc:IdentificationCode>DE</cbc:IdentificationCode></cac:Country>
      </cac:PostalAddress>
      <cac:PartyTaxScheme>
        <cbc:CompanyID>%[6]s</cbc:CompanyID>
        <cac:TaxScheme><cbc:ID>VAT</cbc:ID></cac:TaxScheme>
      </cac:PartyTaxScheme>
      <cac:PartyLegalEntity><cbc:RegistrationName>%[7]s</cbc:RegistrationName></cac:PartyLegalEntity>
    </cac:Party>
  </cac:Accounting%[1]sParty>
`
	ublTotals = `  <cac:Delivery>
    <cbc:ActualDeliveryDate>2026-11-26</cbc:ActualDeliveryDate>
    <cac:DeliveryLocation><cbc:ID schemeID="0088">9520002000026</cbc:ID></cac:DeliveryLocation>
  </cac:Delivery>
  <cac:TaxTotal>
    <cbc:TaxAmount currencyID="EUR">%[1]s</cbc:TaxAmount>
%[2]s  </cac:TaxTotal>
  <cac:LegalMonetaryTotal>
    <cbc:LineExtensionAmount currencyID="EUR">%[3]s</cbc:LineExtensionAmount>
    <cbc:TaxExclusiveAmount currencyID="EUR">%[3]s</cbc:TaxExclusiveAmount>
    <cbc:TaxInclusiveAmount currencyID="EUR">%[4]s</cbc:TaxInclusiveAmount>
    <cbc:PayableAmount currencyID="EUR">%[4]s</cbc:PayableAmount>
  </cac:LegalMonetaryTotal>
`
	ublTax = `    <cac:TaxSubtotal>
      <cbc:TaxableAmount currencyID="EUR">%s</cbc:TaxableAmount>
      <cbc:TaxAmount currencyID="EUR">%s</cbc:TaxAmount>
      <cac:TaxCategory>
        <cbc:ID>S</cbc:ID>
        <cbc:Percent>%d</cbc:Percent>
        <cac:TaxScheme><cbc:ID>VAT</cbc:ID></cac:TaxScheme>
      </cac:TaxCategory>
    </cac:TaxSubtotal>
`
	ublLine = `  <cac:InvoiceLine>
    <cbc:ID>%[1]d</cbc:ID>
    <cbc:InvoicedQuantity unitCode="H87">%[2]s</cbc:InvoicedQuantity>
    <cbc:LineExtensionAmount currencyID="EUR">%[3]s</cbc:LineExtensionAmount>
    <cac:OrderLineReference><cbc:LineID>%[1]d</cbc:LineID></cac:OrderLineReference>
    <cac:Item>
      <cbc:Name>%[4]s</cbc:Name>
      <cac:BuyersItemIdentification><cbc:ID>%[5]s</cbc:ID></cac:BuyersItemIdentification>
      <cac:SellersItemIdentification><cbc:ID>%[6]s</cbc:ID></cac:SellersItemIdentification>
      <cac:StandardItemIdentification><cbc:ID schemeID="0160">%[7]s</cbc:ID></cac:StandardItemIdentification>
      <cac:ClassifiedTaxCategory>
        <cbc:ID>S</cbc:ID>
        <cbc:Percent>%[8]d</cbc:Percent>
        <cac:TaxScheme><cbc:ID>VAT</cbc:ID></cac:TaxScheme>
      </cac:ClassifiedTaxCategory>
    </cac:Item>
    <cac:Price><cbc:PriceAmount currencyID="EUR">%[9]s</cbc:PriceAmount></cac:Price>
  </cac:InvoiceLine>
`
)
