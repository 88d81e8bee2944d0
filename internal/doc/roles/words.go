package roles

// Word is a role name with its meaning.
type Word struct {
	Role  string
	Means string
}

// List enumerates the roles that the qualifiers of one kind can have.
type List struct {
	Kind
	Name    string // the list's key under the documents.roles setting
	EDIFACT string // the segment and element that hold its qualifiers
	X12     string
	Words   []Word
}

// Lists holds the List of each kind, indexed by Kind.
var Lists = [kinds]List{
	{Parties, "parties", "NAD 3035", "N101", []Word{
		{"supplier", "seller, BG-4"},
		{"buyer", "BG-7"},
		{"invoicee", "bill-to party"},
		{"issuer", "invoice issuer"},
		{"payee", "BG-10"},
		{"payer", "paying party"},
		{"tax_representative", "BG-11"},
		{"delivery", "BG-13"},
		{"ship_to", "ship-to party"},
		{"consignee", "consignee"},
		{"ultimate_consignee", "final recipient"},
		{"ship_from", "ship-from party"},
		{"consignor", "shipper"},
		{"distributor", "distributor"},
		{"carrier", "carrier"},
		{"forwarder", "freight forwarder"},
		{"manufacturer", "manufacturer"},
		{"store", "destination store"},
		{"warehouse", "warehouse"},
		{"corporate_office", "head office"},
		{"ordered_by", "ordering party"},
		{"buyer_agent", "buyer's agent"},
		{"seller_agent", "seller's agent"},
		{"notify", "notify party"},
	}},
	{References, "references", "RFF 1153", "REF01", []Word{
		{"order", "purchase order, BT-13"},
		{"order_release", "call-off"},
		{"order_change", "sequence number of a change to the order"},
		{"supplier_order", "sales order, BT-14"},
		{"despatch_advice", "BT-16"},
		{"delivery_note", "delivery note"},
		{"receiving_advice", "BT-15"},
		{"invoice", "preceding invoice, BT-25"},
		{"contract", "BT-12"},
		{"payment", "remittance reference, BT-83"},
		{"project", "BT-11"},
		{"customer_reference", "BT-10"},
		{"bill_of_lading", "bill of lading"},
		{"transport_document", "transport document"},
		{"packing_list", "packing list"},
		{"price_list", "price list"},
		{"tax_id", "VAT identifier, BT-31, BT-48, BT-63"},
		{"tax_registration", "BT-32"},
		{"company_registration", "BT-30, BT-47, BT-61"},
		{"government_reference", "government reference"},
		{"additional_id", "additional party identifier"},
		{"tender", "BT-17"},
		{"invoiced_object", "BT-18, BT-128"},
		{"buyer_accounting", "BT-19, BT-133"},
		{"mandate", "direct debit mandate, BT-89"},
		{"creditor", "creditor identifier, BT-90"},
		{"line", "referenced line"},
		{"batch", "batch or lot"},
		{"serial", "serial number"},
		{"package_label", "SSCC or other package label"},
		{"department", "buyer's department"},
		{"promotion", "promotion"},
		{"merchandise_type", "merchandise type"},
		{"appointment", "delivery appointment"},
		{"load", "carrier's load"},
		{"meter", "a meter or metering point, also from LOC+172"},
		{"customer_account", "the buyer's account with a utility"},
	}},
	{Dates, "dates", "DTM 2005", "DTM01", []Word{
		{"issue", "document or message date, BT-2"},
		{"invoice", "invoice date, BT-2"},
		{"delivery", "BT-72"},
		{"service_completion", "end of service"},
		{"tax_point", "BT-7"},
		{"period", "date range"},
		{"period_start", "BT-73, BT-134"},
		{"period_end", "BT-74, BT-135"},
		{"due", "BT-9"},
		{"discount_until", "last discount day"},
		{"value", "value date"},
		{"rate", "exchange rate date"},
		{"reference", "referenced document's date, BT-26"},
		{"order", "order date"},
		{"despatch", "despatch date"},
		{"requested_despatch", "requested despatch"},
		{"earliest_despatch", "ship not before"},
		{"latest_despatch", "ship no later than"},
		{"estimated_delivery", "estimated delivery"},
		{"requested_delivery", "requested delivery"},
		{"latest_delivery", "latest delivery"},
		{"earliest_delivery", "earliest delivery"},
		{"best_before", "best before"},
		{"expiry", "use by"},
		{"production", "production date"},
		{"packing", "packing date"},
		{"cancel_after", "cancellation date"},
	}},
	{Amounts, "amounts", "MOA 5025 outside the summary", "AMT01, PAM04", []Word{
		{"line_net", "net line amount, BT-131"},
		{"line_inclusive", "line amount with tax"},
		{"goods", "quantity × price"},
		{"gross", "before allowances"},
		{"allowance_charge", "BT-92, BT-99, BT-136, BT-141"},
		{"basis", "base amount, BT-93, BT-100, BT-137, BT-142"},
		{"allowances_and_charges", "their net total"},
		{"price_discount", "BT-147"},
		{"tax", "BT-117"},
		{"taxable", "BT-116"},
		{"tax_in_tax_currency", "BT-111"},
		{"discount", "payment discount"},
		{"discount_basis", "its base amount"},
		{"information", "for information only"},
	}},
	{Totals, "totals", "MOA 5025 in the summary, outside TAX", "none (TDS has no qualifier)", []Word{
		{"lines", "BT-106"},
		{"allowances", "BT-107"},
		{"charges", "BT-108"},
		{"tax_exclusive", "BT-109"},
		{"tax", "BT-110"},
		{"tax_inclusive", "BT-112"},
		{"prepaid", "BT-113"},
		{"rounding", "BT-114"},
		{"payable", "BT-115"},
	}},
	{Quantities, "quantities", "QTY 6063", "QTY01", []Word{
		{"invoiced", "BT-129"},
		{"delivered", "delivered"},
		{"despatched", "despatched"},
		{"ordered", "ordered"},
		{"confirmed", "confirmed in an order response"},
		{"per_package", "in one package"},
		{"free", "free of charge"},
		{"received", "received"},
		{"returned", "returned"},
		{"backorder", "to follow"},
		{"priced", "quantity in the unit that the price refers to"},
		{"duration", "the time for which a price per day, month or year is charged"},
		{"factor", "multiplies the line amount"},
		{"information", "for information only"},
	}},
	{Prices, "prices", "PRI 5125", "CTP02", []Word{
		{"net", "BT-146"},
		{"gross", "before discounts, BT-148"},
		{"information", "for information"},
	}},
	{Texts, "texts", "FTX 4451", "NTE01", []Word{
		{"note", "BT-22, BT-127"},
		{"payment_terms", "BT-20"},
		{"exemption_reason", "BT-120"},
		{"legal_information", "BT-33"},
		{"remittance", "remittance information"},
		{"delivery", "delivery instructions"},
		{"attribute", "item attribute, BT-160, BT-161"},
		{"specification", "BT-23, BT-24"},
	}},
	{Types, "types", "BGM 1001 of an invoice", "BIG07", []Word{
		{"invoice", "read as type 380"},
		{"credit_note", "read as type 381"},
		{"debit_note", "read as type 383"},
		{"corrected_invoice", "read as type 384"},
		{"self_billed", "read as type 389"},
		{"pro_forma", "read as type 325"},
	}},
	{Functions, "functions", "BGM 1225", "BIG08, BSN01, BEG01", []Word{
		{"original", "read as function 9"},
		{"replacement", "read as function 5"},
		{"cancellation", "read as function 1"},
		{"copy", "read as function 7"},
		{"provisional", "read as function 46"},
	}},
}

// None is the setting that removes a qualifier's role.
const None = "none"

// Has reports whether word is either one of the list's roles or the constant None.
func (l *List) Has(word string) bool {
	if word == None {
		return true
	}
	for i := range l.Words {
		if l.Words[i].Role == word {
			return true
		}
	}
	return false
}
