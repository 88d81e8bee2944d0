package documents

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/documents/roles"
)

// kindOf tells what an unmapped EDIFACT or X12 value appears to be: by its element in the directory, in which case
// declared is set, or else by its form. Zeros are never reported.
func (m *mapping) kindOf(s *segment, at position, value string) (kind valueKind, declared bool) {
	if strings.Trim(value, "0.,-") == "" {
		return plainValue, false
	}
	if m.ic.Syntax == "x12" {
		kind = m.kindOfX12(s, at.element, at.component, value)
	} else {
		kind = m.kindOfEDIFACT(s, at.element, at.component)
	}
	switch {
	case kind != plainValue:
		return kind, true
	case validSSCC(trimSSCC(value)):
		kind = labelValue
	case looksLikeDate(value):
		kind = dateValue
	case looksLikeMoney(value) && !slices.Contains([]string{"MEA", "DIM", "TMP", "PO4", "PAL", "TD1", "TD3", "CTT"}, s.tag):
		kind = amountValue
	}
	return kind, false
}

func (m *mapping) kindOfEDIFACT(s *segment, e, c int) valueKind {
	is := func(element, component int) bool { return e == element && c == component }
	switch tag := s.tag; {
	case (tag == "MOA" || tag == "PRI" || tag == "PCD" || tag == "RTE") && is(1, 2), tag == "TAX" && (is(4, 1) || is(5, 4)),
		tag == "CUX" && is(3, 1):
		return amountValue
	case tag == "QTY" && is(1, 2), (tag == "QVR" || tag == "PAC" || tag == "EQN") && is(1, 1):
		return quantityValue
	case tag == "DTM" && is(1, 2):
		return dateValue
	case tag == "RFF" && is(1, 2):
		return m.kindOfReference(s.peek(1, 1))
	case tag == "PCI" && e == 2:
		return kindOfMarking(s.peek(1, 1))
	case tag == "GIN" && e > 1:
		return kindOfIdentity(s.peek(1, 1))
	case (tag == "GIR" || tag == "PIA" || tag == "LIN") && e > 1 && c == 1:
		return kindOfIdentity(s.peek(e, 2))
	}
	return plainValue
}

// kindOfMarking classifies the marks that follow a code of UNCL 4233.
func kindOfMarking(code string) valueKind {
	switch code {
	case "36E", "10":
		return batchValue
	case "33E":
		return labelValue
	}
	return plainValue
}

// kindOfIdentity classifies a qualifier of UNCL 7405 or 7143. QUIRK: some use BT, the batch qualifier of RFF.
func kindOfIdentity(qualifier string) valueKind {
	switch qualifier {
	case "BX", "NB", "BT":
		return batchValue
	case "BJ", "ML", "AW":
		return labelValue
	case "ON", "PO":
		return orderValue
	}
	return plainValue
}

func (m *mapping) kindOfReference(qualifier string) valueKind {
	switch m.role(roles.References, qualifier) {
	case "order", "order_release":
		return orderValue
	case roleBatch:
		return batchValue
	case roleLabel:
		return labelValue
	}
	return plainValue
}

// kindsX12 lists the elements of each kind by segment.
var kindsX12 = map[string][labelValue + 1][]int{
	"ACK": {quantityValue: {2}, dateValue: {5}},
	"AMT": {amountValue: {2}},
	"BAL": {amountValue: {3}},
	"BIG": {dateValue: {1, 3}, orderValue: {4, 5}},
	"CLD": {quantityValue: {1, 2}},
	"CTP": {amountValue: {3, 7, 8}, quantityValue: {4}},
	"CUR": {amountValue: {3}},
	"DTM": {dateValue: {2, 6}},
	"G62": {dateValue: {2}},
	"ISS": {quantityValue: {1}},
	"IT3": {quantityValue: {1, 4}},
	"ITA": {amountValue: {6, 7, 9}, quantityValue: {10, 12}},
	"MAN": {labelValue: {2, 3, 5, 6}},
	"N9":  {dateValue: {4}},
	"PAM": {amountValue: {5}, quantityValue: {2}},
	"PO3": {amountValue: {4}, quantityValue: {6}},
	"PO4": {quantityValue: {1, 14}},
	"PRF": {orderValue: {1, 2}, dateValue: {4}},
	"QTY": {quantityValue: {2}},
	"SAC": {amountValue: {5, 7, 8}, quantityValue: {10, 11}},
	"SCH": {quantityValue: {1}, dateValue: {6, 9}},
	"SDQ": {quantityValue: {4, 6, 8, 10, 12, 14, 16, 18, 20, 22}},
	"SLN": {amountValue: {6}, quantityValue: {4}},
	"SN1": {quantityValue: {2, 4, 5}},
	"TD1": {quantityValue: {2}},
	"TDS": {amountValue: {1, 2, 3, 4}},
	"TXI": {amountValue: {2, 3, 8}},
}

func (m *mapping) kindOfX12(s *segment, e, c int, value string) valueKind {
	switch tag := s.tag; {
	case (tag == "REF" || tag == "N9") && e == 2:
		return m.kindOfReference(s.peek(1, 1))
	case (tag == "REF" || tag == "N9") && e == 3: // a description, unless it has the form of a number
		if m.identifiesGoods(s.peek(1, 1)) && strings.ContainsAny(value, "0123456789") && !validSSCC(trimSSCC(value)) {
			return m.kindOfReference(s.peek(1, 1))
		}
	case (tag == "REF" && e == 4 || tag == "N9" && e == 7) && c%2 == 0: // C040
		return m.kindOfReference(s.peek(e, c-1))
	case tag == "LIN" && e >= 3 && e%2 == 1, tag == "SLN" && e >= 10 && e%2 == 0:
		switch qualifier := s.peek(e-1, 1); {
		case isLotX12(qualifier):
			return batchValue
		case qualifier == "PO" || qualifier == "ON":
			return orderValue
		}
	}
	for kind, elements := range kindsX12[s.tag] {
		if slices.Contains(elements, e) {
			return valueKind(kind)
		}
	}
	return plainValue
}

// looksLikeDate reports whether value is a day of this century, written as CCYYMMDD.
func looksLikeDate(value string) bool {
	if len(value) != 8 || value[:2] != "20" {
		return false
	}
	_, ok := parseInstant(value)
	return ok
}

// looksLikeMoney reports whether value is a number with two decimal places.
func looksLikeMoney(value string) bool {
	value = strings.TrimPrefix(value, "-")
	mark := len(value) - 3
	return mark > 0 && (value[mark] == '.' || value[mark] == ',') && isDigits(value[:mark]) && isDigits(value[mark+1:])
}
