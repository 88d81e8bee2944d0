package msgtype

// Effect is the effect of an invoice on the amount that the buyer owes.
type Effect string

// The effects.
const (
	Debit      Effect = "debit"       // the buyer owes the amount
	Credit     Effect = "credit"      // the buyer is owed the amount
	NotPayable Effect = "not_payable" // the document requests no payment from its recipient
	Unknown    Effect = "unknown"     // a person must decide
)

// Trait is a set of properties of an invoice type.
type Trait uint8

// The traits. A type that has none of Corrective, Cumulative and Prepayment, and requests payment, is final.
const (
	SelfBilled Trait = 1 << iota // the buyer issues and numbers it, and sends it to the seller
	Corrective                   // it replaces or amends the invoice that it cites
	Cumulative                   // it may restate earlier invoices and deduct them
	Prepayment                   // it is settled by a later invoice
	DebitNote                    // it often has its own number range. Document keys depend on this trait.
	Financial                    // it adjusts an amount and bills no goods

	// KeyedAsUnknown marks a type that had no meaning in an earlier release. Its stored digests still treat it so.
	KeyedAsUnknown
)

// Meaning is the meaning of an invoice type.
type Meaning struct {
	Name   string // empty if the code has no entry
	Effect Effect // between buyer and seller, if the total is positive
	Traits Trait
}

// Is reports whether the type has any of the traits.
func (m Meaning) Is(t Trait) bool { return m.Traits&t != 0 }

// MeaningOf returns the meaning of a stored type code. A code without an entry has the effect Unknown.
func MeaningOf(typeCode string) Meaning {
	if m, ok := invoiceTypes[typeCode]; ok {
		return m
	}
	return Meaning{Effect: Unknown}
}

// EffectOf returns the effect that an invoice of the given type has if its total is positive.
func EffectOf(typeCode string) Effect { return MeaningOf(typeCode).Effect }

// TypeOfX12 returns the stored type code for a code of X12 element 640. The result is part of stored keys.
func TypeOfX12(code string) string {
	switch code {
	case "", "DI", "PR", "FB", "DO": // debit invoice, product, final bill, drop shipment
		return "380"
	case "CR", "CN", "CC": // credit memo, credit invoice, commission credit
		return "381"
	case "CE", "CG": // consolidated credit invoice and memo
		return "262"
	case "DR": // debit memo
		return "383"
	case "CI", "CD": // consolidated invoices
		return "385"
	}
	return "x12:" + code
}

// TypeOfFatturaPA returns the UNTDID 1001 code for a TipoDocumento that is a bill or a credit note, and otherwise "".
func TypeOfFatturaPA(code string) string {
	switch code {
	case "TD01", "TD06", "TD07", // invoice, fee note, simplified invoice
		"TD24", "TD25", "TD26": // deferred invoices, sale of depreciable assets
		return "380"
	case "TD02", "TD03": // advance payments
		return "386"
	case "TD04", "TD08": // credit notes
		return "381"
	case "TD05", "TD09": // debit notes
		return "383"
	}
	return ""
}

// invoiceTypes holds the invoice part of UNTDID 1001, and the types of other standards under a prefix. Document keys
// contain the effect, so a new entry for a code that a release has stored needs KeyedAsUnknown.
var invoiceTypes = map[string]Meaning{
	"71":  {"request for payment", Debit, 0},
	"80":  {"debit note for goods or services", Debit, DebitNote},
	"81":  {"credit note for goods or services", Credit, 0},
	"82":  {"metered services invoice", Debit, 0},
	"83":  {"credit note for a financial adjustment", Credit, Financial},
	"84":  {"debit note for a financial adjustment", Debit, DebitNote | Financial},
	"102": {"tax notification", Debit, 0},
	"130": {"invoicing data sheet", NotPayable, 0},
	"202": {"direct payment valuation", NotPayable, 0},
	"203": {"provisional payment valuation", NotPayable, 0},
	"204": {"payment valuation", NotPayable, 0},
	"211": {"interim application for payment", Debit, Cumulative},
	"218": {"final payment request", Debit, Cumulative},
	"219": {"payment request for completed units", Debit, 0},
	"261": {"self-billed credit note", Credit, SelfBilled},
	"262": {"consolidated credit note", Credit, 0},
	"295": {"price variation invoice", Debit, 0},
	"296": {"credit note for a price variation", Credit, 0},
	"308": {"delcredere credit note", Credit, 0},
	"325": {"pro forma invoice", NotPayable, 0},
	"326": {"partial invoice", Debit, 0},
	"331": {"commercial invoice with a packing list", Debit, 0},
	"380": {"commercial invoice", Debit, 0},
	"381": {"credit note", Credit, 0},
	"382": {"commission note", Debit, 0},
	"383": {"debit note", Debit, DebitNote},
	"384": {"corrected invoice", Debit, Corrective},
	"385": {"consolidated invoice", Debit, 0},
	"386": {"prepayment invoice", Debit, Prepayment},
	"387": {"hire invoice", Debit, 0},
	"388": {"tax invoice", Debit, 0},
	"389": {"self-billed invoice", Debit, SelfBilled},
	"390": {"delcredere invoice", Debit, 0},
	"393": {"factored invoice", Debit, 0},
	"394": {"lease invoice", Debit, 0},
	"395": {"consignment invoice", Debit, 0},
	"396": {"factored credit note", Credit, 0},
	"420": {"OCR payment credit note", Credit, 0},
	"456": {"debit advice", Debit, 0},
	"457": {"reversal of a debit", Unknown, 0}, // EN 16931 lists 457 and 458 on the side opposite to their names
	"458": {"reversal of a credit", Unknown, 0},
	"471": {"self-billed corrective invoice", Debit, SelfBilled | Corrective},
	"472": {"factored corrective invoice", Debit, Corrective},
	"473": {"self-billed factored corrective invoice", Debit, SelfBilled | Corrective},
	"500": {"self-billed prepayment invoice", Debit, SelfBilled | Prepayment},
	"501": {"self-billed factored invoice", Debit, SelfBilled},
	"502": {"self-billed factored credit note", Credit, SelfBilled},
	"503": {"prepayment credit note", Credit, Prepayment},
	"527": {"self-billed debit note", Debit, SelfBilled}, // its stored keys are those of an invoice
	"532": {"forwarder's credit note", Credit, 0},
	"553": {"forwarder's invoice discrepancy report", Debit, 0},
	"575": {"insurer's invoice", Debit, 0},
	"623": {"forwarder's invoice", Debit, 0},
	"633": {"port charges document", NotPayable, 0},
	"751": {"invoice information for accounting", Debit, 0}, // in Factur-X, often an invoice's only structured form
	"780": {"freight invoice", Debit, 0},
	"817": {"claim notification", Debit, 0},
	"870": {"consular invoice", Debit, 0},
	"875": {"partial construction invoice", Debit, Cumulative},
	"876": {"partial final construction invoice", Debit, Cumulative},
	"877": {"final construction invoice", Debit, Cumulative},
	"935": {"customs invoice", NotPayable, 0},

	// The billing codes of X12 element 640 that TypeOfX12 does not convert.
	"x12:CO": {"corrected invoice", Debit, Corrective},
	"x12:AI": {"adjusted invoice", Debit, Corrective | KeyedAsUnknown},
	"x12:RE": {"rebill", Debit, Corrective | KeyedAsUnknown},
	"x12:RG": {"revised final bill", Debit, Corrective | KeyedAsUnknown},
	"x12:CF": {"consolidated debit memo", Debit, DebitNote | KeyedAsUnknown},
	"x12:PA": {"progress payment invoice", Debit, Cumulative | KeyedAsUnknown},
	"x12:MC": {"material credit invoice", Credit, KeyedAsUnknown},
	"x12:20": {"air export waybill and invoice", Debit, KeyedAsUnknown},
	"x12:21": {"air import invoice", Debit, KeyedAsUnknown},
	"x12:22": {"ocean export direct invoice", Debit, KeyedAsUnknown},
	"x12:23": {"ocean export indirect invoice", Debit, KeyedAsUnknown},
	"x12:24": {"ocean export brokerage invoice", Debit, KeyedAsUnknown},
	"x12:25": {"ocean import invoice", Debit, KeyedAsUnknown},
	"x12:26": {"miscellaneous services invoice", Debit, KeyedAsUnknown},
	"x12:27": {"warehouse services invoice", Debit, KeyedAsUnknown},
	"x12:BX": {"not-for-resale invoice", Debit, KeyedAsUnknown},
	"x12:BZ": {"freight invoice", Debit, KeyedAsUnknown},
	"x12:CT": {"cost type invoice", Debit, KeyedAsUnknown},
	"x12:DC": {"commission invoice", Debit, KeyedAsUnknown},
	"x12:FD": {"consolidated final bill", Debit, KeyedAsUnknown},
	"x12:JR": {"rental bill", Debit, KeyedAsUnknown},
	"x12:MS": {"final bill for material", Debit, KeyedAsUnknown},
	"x12:PB": {"partial bill", Debit, KeyedAsUnknown},
	"x12:SV": {"supplemental invoice", Debit, KeyedAsUnknown},
	"x12:VJ": {"commercial invoice", Debit, KeyedAsUnknown},
	"x12:X1": {"consolidator's invoice", Debit, KeyedAsUnknown},
	"x12:FI": {"first cost invoice", Debit, KeyedAsUnknown},
	"x12:FP": {"flat rate bill", Debit, KeyedAsUnknown},
	"x12:DB": {"detour bill", Debit, KeyedAsUnknown},
	"x12:DF": {"diesel fuel bill", Debit, KeyedAsUnknown},
	"x12:HP": {"horsepower equalisation bill", Debit, KeyedAsUnknown},
	"x12:JM": {"maintenance and operations bill", Debit, KeyedAsUnknown},
	"x12:JO": {"joint facility bill", Debit, KeyedAsUnknown},
	"x12:PI": {"personal injury bill", Debit, KeyedAsUnknown},
	"x12:EB": {"final bill for engineering", Debit, KeyedAsUnknown},
	"x12:EF": {"final bill for engineering, installation and right to use", Debit, KeyedAsUnknown},
	"x12:EI": {"final bill for engineering and installation", Debit, KeyedAsUnknown},
	"x12:ER": {"final bill for engineering and right to use", Debit, KeyedAsUnknown},
	"x12:IB": {"final bill for installation", Debit, KeyedAsUnknown},
	"x12:IF": {"final bill for material, engineering and installation", Debit, KeyedAsUnknown},
	"x12:IR": {"final bill for installation and right to use", Debit, KeyedAsUnknown},
	"x12:IU": {"final bill for material, installation and right to use", Debit, KeyedAsUnknown},
	"x12:MF": {"final bill for material and engineering", Debit, KeyedAsUnknown},
	"x12:MI": {"final bill for material and installation", Debit, KeyedAsUnknown},
	"x12:MR": {"final bill for material and right to use", Debit, KeyedAsUnknown},
	"x12:RF": {"final bill for material, engineering and right to use", Debit, KeyedAsUnknown},
	"x12:UF": {"final bill for material, engineering, installation and right to use", Debit, KeyedAsUnknown},
	"x12:QA": {"coupon invoice of a clearing house", Debit, KeyedAsUnknown},
	"x12:QB": {"coupon invoice of a retailer", Debit, KeyedAsUnknown},
	"x12:QC": {"coupon invoice of a clearing house for direct payment", Debit, KeyedAsUnknown},
	"x12:QE": {"coupon invoice after scan validation", Debit, KeyedAsUnknown},
	"x12:QP": {"coupon invoice for quick payment", Debit, KeyedAsUnknown},
	"x12:BD": {"statement of the balance due", NotPayable, KeyedAsUnknown},
	"x12:SB": {"second notice of the balance due", NotPayable, KeyedAsUnknown},
	"x12:EM": {"estimate", NotPayable, KeyedAsUnknown},
	"x12:P1": {"preliminary invoice", NotPayable, KeyedAsUnknown},
	"x12:BA": {"backbill invoice", Unknown, 0}, // these may or may not state a new debt
	"x12:BB": {"billback", Unknown, 0},
	"x12:CA": {"cash sale", Unknown, 0},
	"x12:DU": {"duplicate", Unknown, 0},
	"x12:FE": {"final memorandum", Unknown, 0},
	"x12:ME": {"memorandum", Unknown, 0},
	"x12:PP": {"prepaid invoice", Unknown, 0},
	"x12:RA": {"request for credit", Unknown, 0},
	"x12:SG": {"sample goods invoice", Unknown, 0},
	"x12:AB": {"advance shipment and billing notice", Unknown, 0},
	"x12:BH": {"bill and hold", Unknown, 0},
	"x12:CV": {"cost voucher", Unknown, 0},
	"x12:FL": {"final notice", Unknown, 0},
	"x12:UP": {"unsaleable product invoice", Unknown, 0},
	"x12:VH": {"public voucher", Unknown, 0},

	// Sales invoices of UBL 2.0, whose senders copy the code in its examples, UBL-TR and PINT. A national code that
	// another country uses differently, such as 02, has no entry.
	"SalesInvoice": {"sales invoice", Debit, KeyedAsUnknown},
	"SATIS":        {"sales invoice", Debit, KeyedAsUnknown},
	"TEVKIFAT":     {"sales invoice with withheld VAT", Debit, KeyedAsUnknown},
	"ISTISNA":      {"sales invoice that is exempt from VAT", Debit, KeyedAsUnknown},
	"OZELMATRAH":   {"sales invoice with a special tax base", Debit, KeyedAsUnknown},
	"IHRACKAYITLI": {"sales invoice for goods to be exported", Debit, KeyedAsUnknown},
	"480":          {"invoice outside the scope of tax", Debit, KeyedAsUnknown},

	// FatturaPA self-invoices and integrations, which only account for VAT.
	"sdi:TD16": {"VAT self-invoice or integration", NotPayable, 0},
	"sdi:TD17": {"VAT self-invoice or integration", NotPayable, 0},
	"sdi:TD18": {"VAT self-invoice or integration", NotPayable, 0},
	"sdi:TD19": {"VAT self-invoice or integration", NotPayable, 0},
	"sdi:TD20": {"VAT self-invoice or integration", NotPayable, 0},
	"sdi:TD21": {"VAT self-invoice or integration", NotPayable, 0},
	"sdi:TD22": {"VAT self-invoice or integration", NotPayable, 0},
	"sdi:TD23": {"VAT self-invoice or integration", NotPayable, 0},
	"sdi:TD27": {"VAT self-invoice or integration", NotPayable, 0},
	"sdi:TD28": {"VAT self-invoice or integration", NotPayable, 0},
	"sdi:TD29": {"VAT self-invoice or integration", NotPayable, 0},
}
