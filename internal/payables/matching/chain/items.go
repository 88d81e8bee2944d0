package chain

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/doc/model"
)

// ItemNumber is an item number with its type. Its value is normalised.
type ItemNumber struct {
	Type  string `json:"type"`
	Value string `json:"value"`
}

// The types of item number, as codes of UNTDID 7143, and two that are only keys of order.byItem.
const (
	gtin           = "SRV"
	buyerNumber    = "IN"
	supplierNumber = "SA"
	anyType        = "*"
	description    = ""
)

// itemTypes maps the codes of UNTDID 7143, X12 element 235 and ISO 6523 that identify an item to their type. Other
// codes classify or describe an item, so different items can share their values.
var itemTypes = map[string]string{
	"SRV": gtin, "EN": gtin, "UP": gtin, "UK": gtin, "EO": gtin, "0160": gtin,
	"IN": buyerNumber, "BP": buyerNumber, "PI": buyerNumber, "CB": buyerNumber,
	"SA": supplierNumber, "VN": supplierNumber, "VP": supplierNumber, "VA": supplierNumber, "VC": supplierNumber,
	"SK": supplierNumber,
	"UA": "UA", "UI": "UI", // U.P.C. without a check digit
	"MF": "MF", "MG": "MF", // the manufacturer's part number
	"IB": "IB", "AI": "IB", // ISBN
	"IS": "IS",                                                                         // ISSN
	"ND": "ND", "N1": "ND", "N2": "ND", "N3": "ND", "N4": "ND", "N5": "ND", "N6": "ND", // National Drug Code
}

// maxItemNumbers limits Line.Numbers.
const maxItemNumbers = 10

// otherNumbers returns those of a line's further identifiers that identify its own item, or the one that it substitutes.
func otherNumbers(ids []model.Identifier) (list []ItemNumber) {
	for _, id := range ids {
		const accompanies = "2" // UNTDID 4347
		if kind := itemTypes[id.Scheme]; kind != "" && id.Function != accompanies && len(list) < maxItemNumbers {
			list = appendNumber(list, kind, truncate(id.Value, maxDescription))
		}
	}
	return list
}

var separators = strings.NewReplacer("-", "", " ", "")

func appendNumber(list []ItemNumber, kind, value string) []ItemNumber {
	if kind == "IB" || kind == "IS" || kind == "ND" {
		value = separators.Replace(value)
	}
	if value = trimZeros(strings.ToUpper(value)); value == "" { // a GTIN-13 can be padded to 14 digits
		return list
	}
	return append(list, ItemNumber{kind, value})
}

func trimZeros(s string) string {
	s = strings.TrimSpace(s)
	return cmp.Or(strings.TrimLeft(s, "0"), s[:min(len(s), 1)])
}

// numbers returns all of the line's item numbers, the most specific first.
func (l *Line) numbers() []ItemNumber {
	list := appendNumber(make([]ItemNumber, 0, 3+len(l.Numbers)), gtin, l.GTIN)
	list = appendNumber(appendNumber(list, buyerNumber, l.BuyerItem), supplierNumber, l.SupplierItem)
	return append(list, l.Numbers...)
}

// untyped returns the key under which n matches a number of another type, as when a supplier repeats the buyer's number
// as its own. Short numbers are equal by chance too often; their key is the one with the type.
func (n ItemNumber) untyped() ItemNumber {
	if len(n.Value) < 5 {
		return n
	}
	return ItemNumber{anyType, n.Value}
}

func (l *Line) descriptionKey() ItemNumber {
	return ItemNumber{description, strings.ToUpper(strings.Join(strings.Fields(l.Description), " "))}
}

// itemKey returns the item's most specific identifier, which is zero if it has none.
func (l *Line) itemKey() ItemNumber {
	if numbers := l.numbers(); len(numbers) > 0 {
		return numbers[0]
	}
	return l.descriptionKey()
}

// index makes an order line findable by the item numbers and the description of l.
func (o *order) index(line *orderLine, l *Line) {
	var keys []ItemNumber
	if key := l.descriptionKey(); key.Value != "" && !slices.Contains(line.descriptions, key) {
		line.descriptions = append(line.descriptions, key)
		keys = append(keys, key)
	}
	for _, n := range l.numbers() {
		if !slices.ContainsFunc(line.known, func(k ItemNumber) bool { return k.Type == n.Type }) {
			o.kinds[n.Type]++
		}
		if !slices.Contains(line.known, n) {
			line.known, keys = append(line.known, n), append(keys, n, n.untyped())
		}
	}
	for _, key := range keys {
		if list := o.byItem[key]; key.Value != "" && (len(list) == 0 || list[len(list)-1] != line) {
			o.byItem[key] = append(list, line)
			if len(list) > 0 && list[0].key != line.key {
				o.mixed[key] = true
			}
		}
	}
}

// contradicts reports whether the numbers are those of another item: none is shared, although a type is.
func (line *orderLine) contradicts(numbers []ItemNumber) bool {
	differs := false
	for _, own := range line.known {
		for _, n := range numbers {
			if own.untyped() == n.untyped() {
				return false
			}
			differs = differs || own.Type == n.Type
		}
	}
	return differs
}

// find returns the order lines that l can refer to: the one with the given line number, unless its item is different,
// or else those for the same item. If there are none, absent reports whether the item is certainly not on the order.
func (o *order) find(l *Line, no string) (found []*orderLine, absent bool) {
	numbers := l.numbers()
	if numbered := o.byNo[trimZeros(no)]; len(numbered) == 1 && !numbered[0].contradicts(numbers) {
		return numbered, false
	}
	// The sizes of a style can share a supplier's number; they are different items.
	oneItem := func(key ItemNumber) bool { return len(o.byItem[key]) > 0 && !o.mixed[key] }
	for _, n := range numbers {
		if found = o.byItem[n]; oneItem(n) || n.Type == gtin && len(found) > 0 {
			return found, false
		}
		absent = absent || len(found) == 0 && len(o.lines) > 0 && o.kinds[n.Type] == len(o.lines)
	}
	for _, n := range numbers {
		if key := n.untyped(); oneItem(key) {
			return o.byItem[key], false
		}
	}
	if key := l.descriptionKey(); oneItem(key) && !o.byItem[key][0].contradicts(numbers) {
		return o.byItem[key], false
	}
	return nil, absent
}
