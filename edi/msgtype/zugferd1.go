package msgtype

import "strings"

// ZUGFeRD 1.0 is a subset of CII D13B. It has the same structure as D16B, but some elements have other names. The parser
// gives them their D16B names, so that mapping, checks and comparison treat both versions alike.

var zugferd1Names = map[string]string{
	"CrossIndustryDocument":                "CrossIndustryInvoice",
	"SpecifiedExchangedDocumentContext":    "ExchangedDocumentContext",
	"HeaderExchangedDocument":              "ExchangedDocument",
	"SpecifiedSupplyChainTradeTransaction": "SupplyChainTradeTransaction",
	"ApplicableSupplyChainTradeAgreement":  "ApplicableHeaderTradeAgreement",
	"ApplicableSupplyChainTradeDelivery":   "ApplicableHeaderTradeDelivery",
	"ApplicableSupplyChainTradeSettlement": "ApplicableHeaderTradeSettlement",
	"SpecifiedSupplyChainTradeAgreement":   "SpecifiedLineTradeAgreement",
	"SpecifiedSupplyChainTradeDelivery":    "SpecifiedLineTradeDelivery",
	"SpecifiedSupplyChainTradeSettlement":  "SpecifiedLineTradeSettlement",
	"SpecifiedTradeAccountingAccount":      "ReceivableSpecifiedTradeAccountingAccount",
	"ApplicablePercent":                    "RateApplicablePercent",
}

// zugferd1Name returns the D16B name of a ZUGFeRD 1.0 element, given the D16B name of its parent.
func zugferd1Name(parent, name string) string {
	switch reference := strings.HasSuffix(parent, "ReferencedDocument"); {
	case reference && name == "ID":
		return "IssuerAssignedID"
	case reference && name == "IssueDateTime":
		return "FormattedIssueDateTime"
	case name == "SpecifiedTradeSettlementMonetarySummation" && parent == "SpecifiedLineTradeSettlement":
		return "SpecifiedTradeSettlementLineMonetarySummation"
	case name == "SpecifiedTradeSettlementMonetarySummation":
		return "SpecifiedTradeSettlementHeaderMonetarySummation"
	}
	if renamed, ok := zugferd1Names[name]; ok {
		return renamed
	}
	return name
}
