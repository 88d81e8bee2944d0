package mailtest

import "fmt"

// Two valid IBANs for the seller.
const (
	IBAN      = "DE02120300000000202051"
	OtherIBAN = "DE02500105170137075030"
)

// CII returns an invoice from GLN 9520001000010 to GLN 9520002000019. The seller's name is not ASCII.
func CII(number, iban string) string { return fmt.Sprintf(cii, number, iban) }

// INVOIC returns the invoice of CII as an EDIFACT interchange with the given control reference.
func INVOIC(reference int, number, iban string) string {
	return fmt.Sprintf(invoic, reference, number, iban)
}

const invoic = `UNA:+.? 'UNB+UNOW:4+9520001000010:14+9520002000019:14+20261130:0914+%[1]d'UNH+1+INVOIC:D:96A:UN:EAN008'` +
	`BGM+380+%[2]s+9'DTM+137:20261130:102'NAD+SU+9520001000010::9++Müster Kaffee GmbH+++++DE'FII+RB+%[3]s'RFF+VA:DE999999999'` +
	`NAD+BY+9520002000019::9++Nordhandel AG+++++DE'CUX+2:EUR:4'PAT+1'DTM+13:20261230:102'` +
	`LIN+1++9520000001018:EN'IMD+F++:::Roast coffee'QTY+47:10:PCE'MOA+203:100.00'PRI+AAA:10.00'TAX+7+VAT+++:::19+S'` +
	`UNS+S'MOA+79:100.00'MOA+125:100.00'MOA+124:19.00'MOA+77:119.00'MOA+9:119.00'TAX+7+VAT+++:::19+S'MOA+125:100.00'` +
	`MOA+124:19.00'UNT+26+1'UNZ+1+%[1]d'`

const cii = `<?xml version="1.0" encoding="UTF-8"?>
<rsm:CrossIndustryInvoice xmlns:rsm="urn:un:unece:uncefact:data:standard:CrossIndustryInvoice:100"
 xmlns="urn:un:unece:uncefact:data:standard:ReusableAggregateBusinessInformationEntity:100"
 xmlns:udt="urn:un:unece:uncefact:data:standard:UnqualifiedDataType:100">
<rsm:ExchangedDocumentContext><GuidelineSpecifiedDocumentContextParameter><ID>urn:cen.eu:en16931:2017</ID>
</GuidelineSpecifiedDocumentContextParameter></rsm:ExchangedDocumentContext>
<rsm:ExchangedDocument><ID>%[1]s</ID><TypeCode>380</TypeCode>
<IssueDateTime><udt:DateTimeString format="102">20261130</udt:DateTimeString></IssueDateTime></rsm:ExchangedDocument>
<rsm:SupplyChainTradeTransaction>
<IncludedSupplyChainTradeLineItem>
<AssociatedDocumentLineDocument><LineID>1</LineID></AssociatedDocumentLineDocument>
<SpecifiedTradeProduct><GlobalID schemeID="0160">9520000001018</GlobalID><Name>Roast coffee</Name></SpecifiedTradeProduct>
<SpecifiedLineTradeAgreement><NetPriceProductTradePrice><ChargeAmount>10.00</ChargeAmount></NetPriceProductTradePrice>
</SpecifiedLineTradeAgreement>
<SpecifiedLineTradeDelivery><BilledQuantity unitCode="H87">10</BilledQuantity></SpecifiedLineTradeDelivery>
<SpecifiedLineTradeSettlement>
<ApplicableTradeTax><TypeCode>VAT</TypeCode><CategoryCode>S</CategoryCode><RateApplicablePercent>19</RateApplicablePercent></ApplicableTradeTax>
<SpecifiedTradeSettlementLineMonetarySummation><LineTotalAmount>100.00</LineTotalAmount></SpecifiedTradeSettlementLineMonetarySummation>
</SpecifiedLineTradeSettlement>
</IncludedSupplyChainTradeLineItem>
<ApplicableHeaderTradeAgreement>
<SellerTradeParty><GlobalID schemeID="0088">9520001000010</GlobalID><Name>Müster Kaffee GmbH</Name>
<PostalTradeAddress><CountryID>DE</CountryID></PostalTradeAddress>
<SpecifiedTaxRegistration><ID schemeID="VA">DE999999999</ID></SpecifiedTaxRegistration></SellerTradeParty>
<BuyerTradeParty><GlobalID schemeID="0088">9520002000019</GlobalID><Name>Nordhandel AG</Name>
<PostalTradeAddress><CountryID>DE</CountryID></PostalTradeAddress></BuyerTradeParty>
</ApplicableHeaderTradeAgreement>
<ApplicableHeaderTradeDelivery/>
<ApplicableHeaderTradeSettlement><InvoiceCurrencyCode>EUR</InvoiceCurrencyCode>
<SpecifiedTradeSettlementPaymentMeans><TypeCode>58</TypeCode>
<PayeePartyCreditorFinancialAccount><IBANID>%[2]s</IBANID></PayeePartyCreditorFinancialAccount></SpecifiedTradeSettlementPaymentMeans>
<ApplicableTradeTax><CalculatedAmount>19.00</CalculatedAmount><TypeCode>VAT</TypeCode><BasisAmount>100.00</BasisAmount>
<CategoryCode>S</CategoryCode><RateApplicablePercent>19</RateApplicablePercent></ApplicableTradeTax>
<SpecifiedTradePaymentTerms><DueDateDateTime><udt:DateTimeString format="102">20261230</udt:DateTimeString></DueDateDateTime>
</SpecifiedTradePaymentTerms>
<SpecifiedTradeSettlementHeaderMonetarySummation><LineTotalAmount>100.00</LineTotalAmount><TaxBasisTotalAmount>100.00</TaxBasisTotalAmount>
<TaxTotalAmount currencyID="EUR">19.00</TaxTotalAmount><GrandTotalAmount>119.00</GrandTotalAmount><DuePayableAmount>119.00</DuePayableAmount>
</SpecifiedTradeSettlementHeaderMonetarySummation>
</ApplicableHeaderTradeSettlement>
</rsm:SupplyChainTradeTransaction>
</rsm:CrossIndustryInvoice>
`
