package x12

import "fmt"

// SegmentName describes a segment, for example "party" for N1. It returns the tag if the segment is unknown.
func SegmentName(tag string) string {
	if n, ok := segmentNames[tag]; ok {
		return n
	}
	return tag
}

// ElementName describes element e of a segment. For example, it returns "invoice number" for BIG02. Components are
// identified by number rather than by name. For an unknown position it returns text such as "element 2".
func ElementName(tag string, e, c int) string {
	n := fmt.Sprintf("element %d", e)
	if list := elementNames[tag]; e >= 1 && e <= len(list) && list[e-1] != "" {
		n = list[e-1]
	} else if first, step := pairsFrom(tag); first > 0 && e >= first {
		n = [2]string{"item number type", "item number"}[(e-first)%step]
	}
	if c > 1 {
		return fmt.Sprintf("%s, component %d", n, c)
	}
	return n
}

// pairsFrom returns the first element of a segment's 235/234 pairs.
func pairsFrom(tag string) (first, step int) {
	switch tag {
	case "IT1", "PO1":
		return 6, 2
	case "LIN":
		return 2, 2
	}
	return 0, 1
}

// Positions are those of 004010 and 005010.
var segmentNames = map[string]string{
	"ISA": "interchange header", "IEA": "interchange trailer", "GS": "group header", "GE": "group trailer",
	"ST": "transaction set header", "SE": "transaction set trailer", "TA1": "interchange response",
	"AK1": "group response", "AK2": "transaction set response", "AK3": "segment in error", "AK4": "element in error",
	"AK5": "set acknowledgement code", "AK9": "group acknowledgement code", "IK3": "segment in error", "IK4": "element in error",
	"IK5": "set acknowledgement code", "CTX": "context of the error",
	"BIG": "invoice", "BSN": "ship notice", "BEG": "purchase order", "BAK": "purchase order acknowledgement",
	"NTE": "note", "CUR": "currency", "REF": "reference", "PER": "contact person", "N1": "party", "N2": "further names",
	"N3": "street", "N4": "city and country", "ITD": "payment terms", "DTM": "date", "FOB": "terms of delivery",
	"PID": "item description", "MEA": "measurement", "PKG": "packaging", "PWK": "paperwork", "PAM": "amount", "IT1": "invoice line",
	"IT3": "further line data", "PO1": "order line", "PO4": "pack", "TXI": "tax", "CTP": "price", "SAC": "allowance or charge",
	"SLN": "sub-line", "TDS": "total", "CAD": "carrier", "AMT": "amount", "ISS": "shipment summary", "CTT": "totals",
	"HL": "level", "LIN": "item", "SN1": "shipped quantity", "PRF": "order", "MAN": "marks and numbers", "PAL": "pallet",
	"TD1": "packages and weight", "TD3": "equipment", "TD4": "dangerous goods", "TD5": "routing", "QTY": "quantity",
	"SDQ": "quantities by destination", "CLD": "load", "BPR": "payment order", "N9": "reference", "MSG": "text", "LS": "loop start", "LE": "loop end",
	"V1": "vessel", "R4": "port", "BIN": "binary object", "BDS": "binary object",
}

// elementNames lists the names by position.
var elementNames = map[string][]string{
	"ISA": {"authorisation type", "authorisation", "security type", "security", "sender identifier type", "sender",
		"recipient identifier type", "recipient", "date of preparation", "time of preparation", "repetition separator or standards identifier",
		"control version", "interchange control number", "acknowledgement requested", "usage", "component separator"},
	"IEA": {"count of groups", "interchange control number"},
	"GS":  {"group type", "sending application", "receiving application", "date of preparation", "time of preparation", "group control number", "agency", "version"},
	"GE":  {"count of transaction sets", "group control number"},
	"ST":  {"transaction set type", "transaction set control number", "implementation guide"},
	"SE":  {"count of segments", "transaction set control number"},
	"TA1": {"interchange control number", "interchange date", "interchange time", "verdict", "note"},
	"AK1": {"group type", "group control number", "version"},
	"AK2": {"transaction set type", "transaction set control number", "implementation guide"},
	"AK3": {"segment", "position", "loop", "error"},
	"AK4": {"position of the element", "element number", "error", "value in error"},
	"AK5": {"verdict", "error", "second error", "third error", "fourth error", "fifth error"},
	"AK9": {"verdict", "sets declared", "sets received", "sets accepted", "error"},
	"IK3": {"segment", "position", "loop", "error"},
	"IK4": {"position of the element", "element number", "error", "value in error"},
	"IK5": {"verdict", "error", "second error", "third error", "fourth error", "fifth error"},

	"BIG": {"invoice date", "invoice number", "order date", "order number", "release", "change order", "invoice type", "purpose"},
	"BSN": {"purpose", "shipment number", "date", "time", "hierarchical structure"},
	"BEG": {"purpose", "order type", "order number", "release", "order date"},
	"NTE": {"subject", "text"},
	"CUR": {"currency party", "currency", "exchange rate"},
	"REF": {"reference type", "reference", "description"},
	"N9":  {"reference type", "reference", "description", "date"},
	"PER": {"function", "name", "channel", "number or address", "second channel", "second number or address"},
	"N1":  {"role", "name", "identifier type", "identifier"},
	"N2":  {"name, line 2", "name, line 3"},
	"N3":  {"street", "street, line 2"},
	"N4":  {"city", "state", "postcode", "country"},
	"ITD": {"terms type", "reference date", "discount per cent", "discount due date", "discount days", "net due date", "net days", "discount amount",
		"deferred due date", "deferred amount", "percentage of the invoice", "description", "day of the month"},
	"DTM": {"date type", "date", "time", "zone", "date format", "period"},
	"FOB": {"freight payment method", "place type", "place", "terms type", "terms"},
	"PID": {"format", "characteristic", "agency", "description code", "description"},
	"MEA": {"use", "dimension", "measurement", "unit"},
	"PAM": {"quantity type", "quantity", "unit", "amount type", "amount"},
	"AMT": {"amount type", "amount"},
	"IT1": {"line number", "quantity invoiced", "unit", "unit price", "price basis"},
	"PO1": {"line number", "quantity ordered", "unit", "unit price", "price basis"},
	"IT3": {"number of units shipped", "unit", "shipment status"},
	"PO4": {"inner packs", "size", "unit", "packaging", "weight type", "gross weight", "unit of weight"},
	"TXI": {"type of tax", "amount", "per cent", "jurisdiction type", "jurisdiction", "exemption", "relation", "basis"},
	"CTP": {"class of trade", "price type", "unit price", "quantity", "unit"},
	"SAC": {"allowance or charge", "service", "agency", "agency service code", "amount, two decimals implied", "basis of the percentage", "per cent",
		"rate", "unit", "quantity", "second quantity", "handling", "reference", "option", "description"},
	"SLN": {"sub-line number", "parent line", "relation", "quantity", "unit", "unit price"},
	"TDS": {"invoice total, two decimals implied", "amount subject to discount, two decimals implied", "discounted total, two decimals implied", "discount, two decimals implied"},
	"CAD": {"mode", "equipment initial", "equipment number", "carrier", "routing", "status", "reference type", "reference"},
	"ISS": {"units shipped", "unit", "weight", "unit of weight"},
	"CTT": {"number of lines", "hash total"},
	"HL":  {"level number", "parent level", "level type", "has child levels"},
	"LIN": {"line number"},
	"SN1": {"line number", "quantity shipped", "unit", "shipped to date", "quantity ordered", "unit ordered", "returnable containers", "status"},
	"PRF": {"order number", "release", "change order", "order date"},
	"MAN": {"mark type", "mark", "last mark of the range", "second mark type", "second mark"},
	"PAL": {"type of pallet", "tiers", "blocks", "inner packs"},
	"TD1": {"packaging", "number of packages", "commodity list", "commodity", "description", "weight type", "weight", "unit", "volume", "unit of volume"},
	"TD3": {"equipment type", "equipment initial", "equipment number", "weight type", "weight", "unit", "ownership", "seal status", "seal"},
	"TD5": {"sequence", "identifier type", "carrier", "mode", "routing", "status", "place type", "place"},
	"QTY": {"quantity type", "quantity", "unit"},
	"BPR": {"handling", "amount", "credit or debit", "payment method", "format", "bank number type", "payer's bank", "account type", "payer's account"},
	"MSG": {"text"},
}
