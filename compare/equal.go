package compare

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/doc/msgtype"
)

// This file defines which differences leave a message unchanged. Every value that it does not list is compared as
// text, so 0815 and 815 are different identifiers.

// position is an element and one of its components.
type position struct{ element, component uint16 }

// edifactNumbers lists the amounts, quantities, rates and counts of each segment.
var edifactNumbers = map[string][]position{
	"CNT": {{1, 2}}, "CUX": {{1, 4}, {2, 4}, {3, 1}}, "DIM": {{2, 2}, {2, 3}, {2, 4}}, "EQN": {{1, 1}},
	"MEA": {{3, 2}, {3, 3}, {3, 4}}, "MOA": {{1, 2}}, "PAC": {{1, 1}}, "PAT": {{3, 4}}, "PCD": {{1, 2}},
	"PRI": {{1, 2}, {1, 5}}, "PYT": {{6, 1}}, "QTY": {{1, 2}}, "QVR": {{1, 1}}, "RNG": {{2, 2}, {2, 3}},
	"RTE": {{1, 2}, {1, 3}}, "TAX": {{4, 1}, {5, 4}}, "TMP": {{2, 1}},
}

// x12Decimals lists the elements of type R, which state their decimal point.
var x12Decimals = map[string][]uint16{
	"ACK": {2}, "AMT": {2}, "BPR": {2}, "CTP": {3, 4, 7, 8}, "CTT": {2, 3, 5}, "CUR": {3}, "G17": {1, 3},
	"G31": {1, 3, 5}, "G72": {5, 6, 9}, "ISS": {1, 3, 5}, "IT1": {2, 4}, "IT3": {1, 4}, "ITA": {6, 9, 10},
	"ITD": {3, 11}, "MEA": {3, 5, 6}, "PO1": {2, 4}, "PO4": {2, 6, 8, 10, 11, 12}, "POC": {3, 4, 6}, "QTY": {2},
	"SAC": {7, 8, 10, 11}, "SCH": {1}, "SDQ": {4, 6, 8, 10, 12, 14, 16, 18, 20, 22}, "SLN": {4, 6},
	"SN1": {2, 4, 5}, "TD1": {7, 9}, "TXI": {2, 3, 8},
}

// x12Integers lists the elements of types N0 and N2. Their decimal point is implied, so 100.00 is not 100.
var x12Integers = map[string][]uint16{
	"CTT": {1}, "G33": {1}, "G72": {8}, "ITA": {7}, "ITD": {5, 7, 8, 10}, "PO4": {1}, "SAC": {5}, "TD1": {2},
	"TDS": {1, 2, 3, 4},
}

// UBL and CII end the name of an element with its data type. FatturaPA begins it with the kind of value.
var (
	xmlNumberSuffixes = []string{"Amount", "Quantity", "Percent", "Rate", "Measure", "Numeric"}
	xmlNumberPrefixes = []string{"Importo", "Imponibile", "Imposta", "Prezzo", "Quantita", "Aliquota", "AlCassa",
		"Percentuale", "Arrotondamento", "SpeseAccessorie", "Peso"}
)

// isNumber reports whether v is in the position of a number, and has no decimal mark that the position forbids. Only
// EDIFACT allows a comma (ISO 9735-1 §10.1); elsewhere it may separate thousands.
func (d *dialect) isNumber(tag string, v *Value) bool {
	switch {
	case !d.xml && !d.x12:
		return slices.Contains(edifactNumbers[tag], position{v.Element, v.Component})
	case v.Component != 1 || strings.Contains(v.Text, ","):
		return false
	case d.x12:
		return slices.Contains(x12Decimals[tag], v.Element) ||
			slices.Contains(x12Integers[tag], v.Element) && !strings.Contains(v.Text, ".")
	}
	name := tag[strings.LastIndexByte(tag, '/')+1:]
	ends := func(suffix string) bool { return strings.HasSuffix(name, suffix) }
	begins := func(prefix string) bool { return strings.HasPrefix(name, prefix) }
	return v.Element == 1 && (slices.ContainsFunc(xmlNumberSuffixes, ends) || slices.ContainsFunc(xmlNumberPrefixes, begins))
}

// canonical returns a text that is the same for equal values of a segment.
func (d *dialect) canonical(tag string, v *Value) string {
	if d.isNumber(tag, v) {
		return canonicalNumber(v.Text)
	}
	return v.Text
}

// describesTransmission reports whether a changed value says only when the message was generated, or that it is a copy.
// Such a value belongs to the envelope. v is the value in segment a, and w the one in b.
func (d *differ) describesTransmission(a, b *Segment, v, w *Value, at place) bool {
	if at != (place{}) { // in a group or a line
		return false
	}
	// In other classes, such as stock reports, the time may be all that tells two documents apart.
	class := msgtype.ClassOfType(d.m.Type)
	datedByDay := d.invoice || class != nil && class.Name == msgtype.Despatch
	switch tag, element := b.Tag, v.Element; {
	case d.d.xml:
		return datedByDay && tag == "IssueTime"
	case tag == "BGM" && element == 3:
		return isOriginalOrCopy(v.Text) && isOriginalOrCopy(w.Text)
	case tag == "BIG" && element == 8, tag == "BSN" && element == 1:
		return isOriginalOrCopy(msgtype.FunctionOfX12(v.Text)) && isOriginalOrCopy(msgtype.FunctionOfX12(w.Text))
	case tag == "BSN": // the date and time at which the transaction set was created; the year is part of its identity
		return element == 4 || element == 3 && samePrefix(v.Text, w.Text, len("CCYY"))
	case tag == "DTM" && isMessageDate(a) && isMessageDate(b):
		return d.hasInvoiceDate || datedByDay && samePrefix(a.value(1, 2), b.value(1, 2), len("CCYYMMDD"))
	}
	return false
}

// isOriginalOrCopy reports whether a message function (UNTDID 1225) is absent, original, duplicate or copy.
func isOriginalOrCopy(function string) bool {
	return function == "" || function == "9" || function == "7" || function == "31"
}

// isMessageDate reports whether s is a DTM+137 in a format that begins with CCYYMMDD.
func isMessageDate(s *Segment) bool {
	return s.value(1, 1) == "137" && slices.Contains([]string{"102", "203", "204"}, s.value(1, 3))
}

// isInvoiceDate reports whether n is a DTM+3, beside which DTM+137 dates only the message.
func isInvoiceDate(n node) bool { return n.key == "DTM+3" && n.seg.value(1, 2) != "" }

func samePrefix(a, b string, n int) bool { return len(a) >= n && len(b) >= n && a[:n] == b[:n] }

// sameAccount reports whether two texts name the same account, ignoring spaces and the words around it.
func sameAccount(a, b string) bool {
	account := func(text string) string {
		const digits, countryCode = "0123456789", 2
		text = strings.ReplaceAll(text, " ", "")
		return text[max(strings.IndexAny(text, digits)-countryCode, 0) : strings.LastIndexAny(text, digits)+1]
	}
	return iban(account(a)) && account(a) == account(b)
}
