package documents

import (
	"slices"

	"github.com/edigw/edigw/documents/roles"
)

// opening gives the elements in which a segment at the start of an X12 transaction set states the number of the
// document, its date, and the number of the order that it is about. Zero means that the segment has no such element.
type opening struct{ number, date, order int }

var openings = map[string]opening{
	"B1":  {2, 3, 0},  // 990
	"B10": {1, 0, 0},  // 214
	"B2":  {4, 0, 0},  // 204
	"B3":  {2, 6, 0},  // 110, 210, 310
	"BAK": {3, 9, 3},  // 855
	"BCA": {3, 10, 3}, // 865
	"BCD": {2, 1, 10}, // 812
	"BCH": {3, 11, 3}, // 860
	"BCT": {2, 0, 0},  // 832
	"BEG": {3, 5, 3},  // 850
	"BFR": {2, 8, 11}, // 830
	"BGN": {2, 3, 0},  // 180, 753, 754, 824, 834 and others
	"BHT": {3, 4, 0},  // 270, 271, 276 to 278, 837, 857
	"BIA": {3, 4, 0},  // 846
	"BIG": {2, 1, 4},  // 811
	"BPR": {0, 16, 0}, // 820, 835
	"BPT": {2, 3, 0},  // 867
	"BQT": {2, 3, 0},  // 840
	"BRA": {1, 2, 0},  // 861
	"BSI": {1, 2, 0},  // 869
	"BSR": {3, 4, 0},  // 870
	"BSS": {2, 3, 10}, // 862
	"G01": {2, 1, 4},  // 880
	"G50": {3, 2, 3},  // 875
	"TRN": {2, 0, 0},  // 820, 835
	"W05": {2, 0, 3},  // 940
	"W06": {2, 3, 6},  // 943, 945
	"W15": {2, 1, 0},  // 947
	"W17": {3, 2, 0},  // 944
}

// maxGenericOrders bounds the orders that are listed for a generic document. Its segments hold all of them.
const maxGenericOrders = 100

// genericX12 takes the number, date and orders of a generic document from segment at. An invalid value is skipped.
func (m *mapping) genericX12(s *segment, at int) {
	d := m.doc
	value := func(e int) string {
		if e == 0 {
			return ""
		}
		return trimBlanks(s.get(e, 1))
	}
	switch head, opens := openings[s.tag]; {
	case opens && (at == 1 || s.tag == "TRN" && at <= 3 && m.places.body.Segments[1].Is("BPR")):
		if number := value(head.number); d.Number == "" && len(number) <= maxIndexed {
			d.Number = number
		}
		if date := value(head.date); len(date) == len("CCYYMMDD") || len(date) == len("YYMMDD") {
			d.IssueDate, _ = parseInstant(date)
		}
		if head.order > 0 {
			m.citeOrder(elementName(s, head.order), value(head.order))
		}
	case s.tag == "PRF":
		m.citeOrder("PRF01", value(1))
	case (s.tag == "REF" || s.tag == "N9") && m.role(roles.References, value(1)) == "order":
		m.citeOrder(value(1), value(2))
	}
}

// citeOrder lists an order that a generic document refers to. The first becomes its OrderReference.
func (m *mapping) citeOrder(qualifier, number string) {
	d := m.doc
	listed := d.Detail.References
	if number == "" || len(number) > maxIndexed || len(listed) == maxGenericOrders ||
		slices.ContainsFunc(listed, func(r Reference) bool { return r.Number == number }) {
		return
	}
	d.Detail.References = append(listed, Reference{Role: "order", Qualifier: qualifier, Number: number})
	d.OrderReference = d.Detail.References[0].Number
}
