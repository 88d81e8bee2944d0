package msgtype

// The formats.
const (
	EDIFACT  = "EDIFACT"
	X12      = "X12"
	UBL      = "UBL"
	CII      = "CII"
	ZUGFeRD1 = "ZUGFeRD 1.0" // the older CII syntax D13B

	FatturaPA = "FatturaPA"
)

// The names of the XML message types.
const (
	UBLInvoice        = "UBL-INVOICE"
	UBLCreditNote     = "UBL-CREDITNOTE"
	UBLDespatchAdvice = "UBL-DESPATCHADVICE"
	UBLOrder          = "UBL-ORDER"
	UBLOrderChange    = "UBL-ORDERCHANGE"
	UBLOrderResponse  = "UBL-ORDERRESPONSE"
	CIIInvoice        = "CII-INVOICE"

	UBLApplicationResponse = "UBL-APPLICATIONRESPONSE" // such as a Peppol Invoice Response

	FatturaOrdinary   = "FATTURAPA"
	FatturaSimplified = "FATTURAPA-SIMPLIFIED"
)

// Types lists the message types that have a reader. Other EDIFACT and X12 types are stored as generic documents.
var Types = []Type{
	{Name: "INVOIC", Format: EDIFACT, Class: Invoice},
	{Name: "DESADV", Format: EDIFACT, Class: Despatch},
	{Name: "ORDERS", Format: EDIFACT, Class: Order},
	{Name: "ORDCHG", Format: EDIFACT, Class: OrderChange},
	{Name: "ORDRSP", Format: EDIFACT, Class: OrderResponse},

	{Name: "810", Format: X12, Class: Invoice},
	{Name: "880", Format: X12, Class: Invoice, WasGeneric: true},
	{Name: "856", Format: X12, Class: Despatch},
	{Name: "850", Format: X12, Class: Order},
	{Name: "860", Format: X12, Class: OrderChange},
	{Name: "855", Format: X12, Class: OrderResponse},

	{Name: UBLInvoice, Format: UBL, Class: Invoice, XML: ublDocument("Invoice", "InvoiceLine", "ID")},
	{Name: UBLCreditNote, Format: UBL, Class: Invoice, TypeCode: "381",
		XML: ublDocument("CreditNote", "CreditNoteLine", "ID")},
	{Name: UBLDespatchAdvice, Format: UBL, Class: Despatch, XML: ublDocument("DespatchAdvice", "DespatchLine", "ID")},
	{Name: UBLOrder, Format: UBL, Class: Order, XML: ublDocument("Order", "OrderLine", "LineItem/ID")},
	{Name: UBLOrderChange, Format: UBL, Class: OrderChange, XML: ublDocument("OrderChange", "OrderLine", "LineItem/ID")},
	{Name: UBLOrderResponse, Format: UBL, Class: OrderResponse, XML: ublDocument("OrderResponse", "OrderLine", "LineItem/ID")},
	{Name: UBLApplicationResponse, Format: UBL,
		XML: &XML{Namespace: UBLSpace + "ApplicationResponse-2", Root: "ApplicationResponse", Vocabulary: &ubl}},

	{Name: CIIInvoice, Format: CII, Class: Invoice,
		XML: ciiDocument(ciiSpace+"CrossIndustryInvoice:100", "CrossIndustryInvoice", nil,
			ciiSpace+"ReusableAggregateBusinessInformationEntity:100", ciiSpace+"UnqualifiedDataType:100",
			ciiSpace+"QualifiedDataType:100")},
	{Name: CIIInvoice, Version: "D", Release: "13B", Format: ZUGFeRD1, Class: Invoice,
		XML: ciiDocument("urn:ferd:CrossIndustryDocument:invoice:1p0", "CrossIndustryDocument", zugferd1Name,
			ciiSpace+"ReusableAggregateBusinessInformationEntity:12", ciiSpace+"UnqualifiedDataType:15",
			ciiSpace+"QualifiedDataType:12")},

	{Name: FatturaOrdinary, Format: FatturaPA, Class: Invoice, XML: &XML{
		Namespace: fatturaSpace + "v1.2", Root: "FatturaElettronica", Line: "DettaglioLinee", LineNumber: path("NumeroLinea"),
		Vocabulary: fattura("v1.2", "FatturaElettronicaBody/DatiBeniServizi", "ImportoTotaleDocumento")}},
	{Name: FatturaSimplified, Format: FatturaPA, Class: Invoice, XML: &XML{
		Namespace: fatturaSpace + "v1.0", Root: "FatturaElettronicaSemplificata", Line: "DatiBeniServizi",
		Vocabulary: fattura("v1.0", "FatturaElettronicaBody", "Importo")}}, // its total is the sum of these amounts
}

// UBLSpace is the common prefix of the UBL namespaces.
const UBLSpace = "urn:oasis:names:specification:ubl:schema:xsd:"

func ublDocument(root, line, lineNumber string) *XML {
	return &XML{Namespace: UBLSpace + root + "-2", Root: root, Line: line, LineNumber: path(lineNumber), Vocabulary: &ubl}
}

var ubl = Vocabulary{
	Namespaces: []string{
		UBLSpace + "CommonBasicComponents-2", UBLSpace + "CommonAggregateComponents-2",
		UBLSpace + "CommonExtensionComponents-2",
	},
	Files:       en16931Files,
	Number:      path("ID"),
	Order:       path("OrderReference/ID"),
	Date:        path("IssueDate"),
	Time:        path("IssueTime"),
	Identifying: paths("ID", "UUID", "IssueDate", "IssueTime", "DueDate"),
	Ignored:     paths("CopyIndicator"),
	SubLines:    []string{"SubInvoiceLine", "SubCreditNoteLine"},
	Packages:    []string{"TransportHandlingUnit", "Package", "ActualPackage", "ContainedPackage"},
	Charges:     []string{"AllowanceCharge"},
	Comparison:  en16931Comparison,
}

const ciiSpace = "urn:un:unece:uncefact:data:standard:"

func ciiDocument(namespace, root string, rename func(parent, name string) string, components ...string) *XML {
	const trade = "SupplyChainTradeTransaction"
	return &XML{
		Namespace: namespace, Root: root,
		Line: "IncludedSupplyChainTradeLineItem", LineNumber: path("AssociatedDocumentLineDocument/LineID"),
		Vocabulary: &Vocabulary{
			Namespaces: append(components, namespace),
			Rename:     rename,
			Files:      en16931Files,
			Number:     path("ExchangedDocument/ID"),
			Order:      path(trade + "/ApplicableHeaderTradeAgreement/BuyerOrderReferencedDocument/IssuerAssignedID"),
			Date:       path("ExchangedDocument/IssueDateTime/DateTimeString"),
			Test:       path("ExchangedDocumentContext/TestIndicator/Indicator"),
			Identifying: paths("ExchangedDocument/ID", "ExchangedDocument/IssueDateTime",
				trade+"/ApplicableHeaderTradeSettlement/SpecifiedTradePaymentTerms/DueDateDateTime"),
			Ignored:    paths("ExchangedDocument/CopyIndicator"),
			LineParent: path(trade),
			Charges:    []string{"SpecifiedTradeAllowanceCharge", "AppliedTradeAllowanceCharge"},
			Comparison: en16931Comparison,
		},
	}
}

// UBL and CII, the two syntaxes of EN 16931, share the following.
var (
	en16931Files = []string{"EmbeddedDocumentBinaryObject", "AttachmentBinaryObject"}

	en16931Comparison = Comparison{
		Facets: []FacetRule{
			{"total", []string{"MonetaryTotal/TaxInclusiveAmount", "HeaderMonetarySummation/GrandTotalAmount"}},
			{"due", []string{"MonetaryTotal/PayableAmount", "HeaderMonetarySummation/DuePayableAmount"}},
			{"account", []string{"FinancialAccount", "FinancialInstitution", "FinancialCard", "CardAccount",
				"PaymentMeansCode", "PaymentMeans/TypeCode"}},
			{"payee", []string{"PayeeParty", "PayeeTradeParty", "AccountingSupplierParty", "SellerTradeParty"}},
			{"document", []string{"InvoiceTypeCode", "CreditNoteTypeCode", "ExchangedDocument/TypeCode", "TestIndicator"}},
			{"function", []string{"CopyIndicator", "DocumentStatusCode"}},
			{"currency", []string{"CurrencyCode"}},
			{"party", []string{"Party", "DeliveryLocation", "DeliveryAddress"}},
			{"price", []string{"Price"}},
			{"allowance", []string{"AllowanceCharge", "ServiceCharge"}},
			{"amount", []string{"Amount"}},
			{"quantity", []string{"Quantity"}},
			{"date", []string{"Date", "Time"}},
			{"tax", []string{"TaxCategory", "TaxSubtotal", "TaxTotal", "TradeTax"}},
			{"reference", []string{"Reference", "ExchangedDocument/ID", "PaymentID"}},
			{"item", []string{"Item/", "TradeProduct"}},
		},
		Items: []string{"StandardItemIdentification/ID", "Product/GlobalID", "SellersItemIdentification/ID",
			"Product/SellerAssignedID", "Item/Name", "Product/Name"},
		Currencies: []string{"DocumentCurrencyCode", "InvoiceCurrencyCode"},
		PayeeNames: []string{"Party/Name", "PartyName/Name", "/RegistrationName"},
	}
)

const fatturaSpace = "http://ivaservizi.agenziaentrate.gov.it/docs/xsd/fatture/"

// fattura returns the vocabulary of a FatturaPA schema, in which the element total states the invoice total.
func fattura(version, lineParent, total string) *Vocabulary {
	const body, document = "FatturaElettronicaBody", "FatturaElettronicaBody/DatiGenerali/DatiGeneraliDocumento"
	return &Vocabulary{
		Namespaces: []string{"", fatturaSpace + version}, // QUIRK: some senders qualify every element, not just the root
		Body:       body,
		Detached:   []string{Signature},
		Files:      []string{"Attachment"},
		Number:     path(document + "/Numero"),
		Order:      path(body + "/DatiGenerali/DatiOrdineAcquisto/IdDocumento"),
		Date:       path(document + "/Data"),
		Identifying: paths(document+"/Numero", document+"/Data",
			body+"/DatiPagamento/DettaglioPagamento/DataScadenzaPagamento"),
		Ignored:    paths("FatturaElettronicaHeader/DatiTrasmissione"),
		LineParent: path(lineParent),
		Charges:    []string{"ScontoMaggiorazione", "DatiCassaPrevidenziale"},
		Comparison: Comparison{
			Facets: []FacetRule{
				{"control", []string{"DatiTrasmissione"}},
				{"total", []string{total}},
				{"due", []string{"ImportoPagamento", "ImportoRitenuta", "EsigibilitaIVA"}},
				{"account", []string{"/IBAN", "/ABI", "/CAB", "/BIC", "IstitutoFinanziario", "ModalitaPagamento"}},
				{"payee", []string{"CedentePrestatore", "Beneficiario", "Quietanzante"}},
				{"document", []string{"TipoDocumento"}},
				{"currency", []string{"Divisa"}},
				{"party", []string{"FatturaElettronicaHeader", "DatiAnagraficiVettore", "IndirizzoResa"}},
				{"price", []string{"PrezzoUnitario"}},
				{"allowance", []string{"ScontoMaggiorazione", "DatiCassaPrevidenziale", "DatiBollo"}},
				{"amount", []string{"PrezzoTotale", "Importo", "Imposta", "Arrotondamento", "SpeseAccessorie"}},
				{"quantity", []string{"Quantita", "UnitaMisura"}},
				{"date", []string{"Data", "GiorniTerminiPagamento"}},
				{"tax", []string{"Aliquota", "Natura", "Ritenuta", "RiferimentoNormativo"}},
				{"reference", []string{"Documento/Numero", "IdDocumento", "NumItem", "NumeroDDT", "NumeroFR", "CodiceCIG",
					"CodiceCUP", "CodicePagamento", "RiferimentoNumeroLinea"}},
				{"item", []string{"CodiceArticolo", "Descrizione"}},
			},
			Items:      []string{"CodiceArticolo/CodiceValore", "Descrizione"},
			Currencies: []string{"Divisa"},
			PayeeNames: []string{"/Denominazione", "/Cognome", "/Beneficiario"},
		},
	}
}

// Acknowledgements lists the message types of functional acknowledgements. A received one is stored as a generic document.
var Acknowledgements = []string{"997", "999", "CONTRL", "TA1"}
