// Package twin writes one test invoice in each of the formats that edigw reads.
package twin

import (
	"cmp"
	"fmt"
	"strings"
	"sync/atomic"
)

// Formats lists the names that Invoice.In accepts.
var Formats = []string{"EDIFACT", "X12", "UBL", "CII"}

// Invoice is a tax-free invoice from GLN 9520001000010 to GLN 9520002000019. Empty fields have defaults, and "-" omits
// a value. EDIFACT and X12 identify the supplier by GLN, and UBL and CII by VAT identifier.
type Invoice struct {
	Number, Type, Date, Currency string // the date is YYYY-MM-DD
	Function                     string // EDIFACT only
	Name, VAT                    string // of the supplier; EDIFACT has no VAT identifier by default
	Endpoint                     string // the supplier's GLN as an electronic address; UBL and CII only
	Account                      string // X12 has none
	GLN                          string // of the supplier; EDIFACT and X12 only
	Issuer                       string // a GLN in NAD+II; EDIFACT only
	Sender                       string // the GLN in the envelope; EDIFACT and X12 only
	Order                        string
	Lines                        string // amounts, separated by spaces
	Total                        string // with two decimal places for X12
}

var reference atomic.Int64

// In returns the invoice as a payload that differs from every earlier one.
func (v Invoice) In(format string) string {
	v.Type, v.Date, v.Currency = cmp.Or(v.Type, "380"), cmp.Or(v.Date, "2026-11-27"), cmp.Or(v.Currency, "EUR")
	v.Name, v.Account = cmp.Or(v.Name, "Acme GmbH"), cmp.Or(v.Account, "DE02120300000000202051")
	v.GLN, v.Sender = cmp.Or(v.GLN, "9520001000010"), cmp.Or(v.Sender, "9520001000010")
	v.Lines, v.Total = cmp.Or(v.Lines, "100.00 50.00"), cmp.Or(v.Total, "150.00")
	write := map[string]func(int64) string{"EDIFACT": v.edifact, "X12": v.x12, "UBL": v.ubl, "CII": v.cii}[format]
	return write(reference.Add(1))
}

func optional(format, value string) string {
	if value == "" || value == "-" {
		return ""
	}
	return fmt.Sprintf(format, value)
}

func (v Invoice) lines(format string) string {
	var b strings.Builder
	for i, amount := range strings.Fields(v.Lines) {
		fmt.Fprintf(&b, format, i+1, amount)
	}
	return b.String()
}

func (v Invoice) day() string { return strings.ReplaceAll(v.Date, "-", "") }

func (v Invoice) edifact(ref int64) string {
	text := fmt.Sprintf("UNH+1+INVOIC:D:96A:UN'BGM+%s+%s+%s'DTM+137:%s:102'%sNAD+SU+%s%s'%s%s%sCUX+2:%s:4'%sUNS+S'MOA+77:%s'",
		v.Type, v.Number, cmp.Or(v.Function, "9"), v.day(), optional("RFF+ON:%s'", v.Order), optional("%s::9", v.GLN),
		optional("++%s", v.Name), optional("FII+RB+%s'", v.Account),
		optional("RFF+VA:%s'", v.VAT), optional("NAD+II+%s::9'", v.Issuer), v.Currency, v.lines("LIN+%d'QTY+47:1'MOA+203:%[2]s'PRI+AAA:%[2]s'"), v.Total)
	return fmt.Sprintf("UNB+UNOC:3+"+v.Sender+":14+9520002000019:14+261129:%s+T%d'%sUNT+%d+1'UNZ+1+T%[2]d'",
		map[bool]string{true: "1015", false: "1100"}[v.Function == ""], ref, text, strings.Count(text, "'")+1)
}

func (v Invoice) x12(ref int64) string {
	text := fmt.Sprintf("ST*810*0001~BIG*%s*%s**%s***%s~CUR*SE*%s~N1*SU*%s%s~%sTDS*%s~", v.day(), v.Number, v.Order,
		cmp.Or(map[string]string{"380": "DI", "381": "CR", "385": "CI"}[v.Type], "DU"), v.Currency, optional("%s", v.Name),
		optional("*UL*%s", v.GLN), v.lines("IT1*%d*1*EA*%s~"),
		strings.Replace(v.Total, ".", "", 1))
	return fmt.Sprintf("ISA*00*          *00*          *14*"+v.Sender+"  *14*9520002000019  *261129*1015*U*00401*%09d*0*P*>~"+
		"GS*IN*A*B*20261129*1015*1*X*004010~%sSE*%d*0001~GE*1*1~IEA*1*%09[1]d~", ref, text, strings.Count(text, "~")+1)
}

func (v Invoice) ubl(ref int64) string {
	const space = "urn:oasis:names:specification:ubl:schema:xsd:"
	root, quantity := "Invoice", "InvoicedQuantity"
	if v.Type == "381" {
		root, quantity = "CreditNote", "CreditedQuantity"
	}
	in := ` currencyID="` + v.Currency + `">`
	return fmt.Sprintf(`<%s xmlns="%s%[1]s-2" xmlns:a="%[2]sCommonAggregateComponents-2" xmlns:b="%[2]sCommonBasicComponents-2">`+
		`<!-- %d --><b:ID>%s</b:ID><b:IssueDate>%s</b:IssueDate><b:%[1]sTypeCode>%[6]s</b:%[1]sTypeCode>`, root, space, ref, v.Number, v.Date, v.Type) +
		`<b:DocumentCurrencyCode>` + v.Currency + `</b:DocumentCurrencyCode>` +
		optional(`<a:OrderReference><b:ID>%s</b:ID></a:OrderReference>`, v.Order) + `<a:AccountingSupplierParty><a:Party>` +
		optional(`<b:EndpointID schemeID="0088">%s</b:EndpointID>`, v.Endpoint) +
		optional(`<a:PartyTaxScheme><b:CompanyID>%s</b:CompanyID><a:TaxScheme><b:ID>VAT</b:ID></a:TaxScheme></a:PartyTaxScheme>`, cmp.Or(v.VAT, "DE999999999")) +
		optional(`<a:PartyLegalEntity><b:RegistrationName>%s</b:RegistrationName></a:PartyLegalEntity>`, v.Name) +
		`</a:Party></a:AccountingSupplierParty>` +
		optional(`<a:PaymentMeans><b:PaymentMeansCode>58</b:PaymentMeansCode><a:PayeeFinancialAccount><b:ID>%s</b:ID>`+
			`</a:PayeeFinancialAccount></a:PaymentMeans>`, v.Account) +
		`<a:LegalMonetaryTotal><b:TaxInclusiveAmount` + in + v.Total + `</b:TaxInclusiveAmount><b:PayableAmount` + in + v.Total +
		`</b:PayableAmount></a:LegalMonetaryTotal>` +
		v.lines(`<a:`+root+`Line><b:ID>%d0</b:ID><b:`+quantity+` unitCode="C62">1</b:`+quantity+`><b:LineExtensionAmount`+in+
			`%s</b:LineExtensionAmount></a:`+root+`Line>`) + `</` + root + `>`
}

func (v Invoice) cii(ref int64) string {
	const space = "urn:un:unece:uncefact:data:standard:"
	return fmt.Sprintf(`<r:CrossIndustryInvoice xmlns:r="%sCrossIndustryInvoice:100" xmlns:u="%[1]sUnqualifiedDataType:100" `+
		`xmlns="%[1]sReusableAggregateBusinessInformationEntity:100"><!-- %d --><r:ExchangedDocument><ID>%s</ID><TypeCode>%s</TypeCode>`+
		`<IssueDateTime><u:DateTimeString format="102">%s</u:DateTimeString></IssueDateTime></r:ExchangedDocument>`,
		space, ref, v.Number, v.Type, v.day()) + `<r:SupplyChainTradeTransaction>` +
		v.lines(`<IncludedSupplyChainTradeLineItem><AssociatedDocumentLineDocument><LineID>%d</LineID></AssociatedDocumentLineDocument>`+
			`<SpecifiedLineTradeSettlement><SpecifiedTradeSettlementLineMonetarySummation><LineTotalAmount>%s</LineTotalAmount>`+
			`</SpecifiedTradeSettlementLineMonetarySummation></SpecifiedLineTradeSettlement></IncludedSupplyChainTradeLineItem>`) +
		`<ApplicableHeaderTradeAgreement><SellerTradeParty>` + optional(`<Name>%s</Name>`, v.Name) +
		optional(`<URIUniversalCommunication><URIID schemeID="0088">%s</URIID></URIUniversalCommunication>`, v.Endpoint) +
		optional(`<SpecifiedTaxRegistration><ID schemeID="VA">%s</ID></SpecifiedTaxRegistration>`, cmp.Or(v.VAT, "DE999999999")) +
		`</SellerTradeParty>` + optional(`<BuyerOrderReferencedDocument><IssuerAssignedID>%s</IssuerAssignedID></BuyerOrderReferencedDocument>`, v.Order) +
		`</ApplicableHeaderTradeAgreement><ApplicableHeaderTradeSettlement><InvoiceCurrencyCode>` + v.Currency +
		`</InvoiceCurrencyCode>` +
		optional(`<SpecifiedTradeSettlementPaymentMeans><TypeCode>58</TypeCode><PayeePartyCreditorFinancialAccount><IBANID>%s</IBANID>`+
			`</PayeePartyCreditorFinancialAccount></SpecifiedTradeSettlementPaymentMeans>`, v.Account) +
		`<SpecifiedTradeSettlementHeaderMonetarySummation><GrandTotalAmount>` + v.Total + `</GrandTotalAmount><DuePayableAmount>` + v.Total +
		`</DuePayableAmount></SpecifiedTradeSettlementHeaderMonetarySummation></ApplicableHeaderTradeSettlement>` +
		`</r:SupplyChainTradeTransaction></r:CrossIndustryInvoice>`
}
