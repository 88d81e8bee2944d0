package msgtype

import "iter"

// Opening gives the elements in which a segment at the start of an EDIFACT or X12 message states the document's
// number, its date, and the number of the order that it refers to. Zero means that the segment has no such element.
type Opening struct {
	Number, Date, Order int
	Purpose             int // X12 element 353

	// After is set if the segment opens a message only when it follows the opening segment with this tag.
	After string
}

// openings also covers the message types that are stored as generic documents.
var openings = map[string]Opening{
	"BGM": {Number: 2}, // every EDIFACT message

	"B1":  {Number: 2, Date: 3},                         // 990
	"B10": {Number: 1},                                  // 214
	"B2":  {Number: 4},                                  // 204
	"B3":  {Number: 2, Date: 6},                         // 110, 210, 310
	"BAK": {Number: 3, Date: 9, Order: 3, Purpose: 1},   // 855
	"BCA": {Number: 3, Date: 10, Order: 3, Purpose: 1},  // 865
	"BCD": {Number: 2, Date: 1, Order: 10, Purpose: 11}, // 812
	"BCH": {Number: 3, Date: 11, Order: 3, Purpose: 1},  // 860
	"BCT": {Number: 2, Purpose: 10},                     // 832
	"BEG": {Number: 3, Date: 5, Order: 3, Purpose: 1},   // 850
	"BFR": {Number: 2, Date: 8, Order: 11, Purpose: 1},  // 830
	"BGN": {Number: 2, Date: 3, Purpose: 1},             // 180, 753, 754, 824, 834 and others
	"BHT": {Number: 3, Date: 4, Purpose: 2},             // 270, 271, 276 to 278, 837, 857
	"BIA": {Number: 3, Date: 4, Purpose: 1},             // 846
	"BIG": {Number: 2, Date: 1, Order: 4, Purpose: 8},   // 810, 811
	"BPR": {Date: 16},                                   // 820, 835
	"BPT": {Number: 2, Date: 3, Purpose: 1},             // 867
	"BQT": {Number: 2, Date: 3, Purpose: 1},             // 840
	"BRA": {Number: 1, Date: 2, Purpose: 3},             // 861
	"BSI": {Number: 1, Date: 2, Purpose: 7},             // 869
	"BSN": {Number: 2, Date: 3, Purpose: 1},             // 856
	"BSR": {Number: 3, Date: 4, Purpose: 11},            // 870
	"BSS": {Number: 2, Date: 3, Order: 10, Purpose: 1},  // 862
	"G01": {Number: 2, Date: 1, Order: 4},               // 880
	"G50": {Number: 3, Date: 2, Order: 3},               // 875
	"TRN": {Number: 2, After: "BPR"},                    // 820, 835
	"W05": {Number: 2, Order: 3},                        // 940
	"W06": {Number: 2, Date: 3, Order: 6},               // 943, 945
	"W15": {Number: 2, Date: 1, Purpose: 4},             // 947
	"W17": {Number: 3, Date: 2},                         // 944
}

// OpeningOf returns the description of the opening segment with the given tag, if there is one.
func OpeningOf(tag string) (Opening, bool) {
	o, ok := openings[tag]
	return o, ok
}

// Segment is the part of edi.Segment that this package reads.
type Segment interface {
	Tag() string
	Get(element, component int) string
}

// DocumentNumber returns the number in the opening segment of one message, or "".
func DocumentNumber[S Segment](message []S) string {
	const within = 8 // the standards put it in the second or third segment, but some senders put others first
	for number := range Numbers(message[:min(len(message), within)]) {
		if !number.Order {
			return number.Text
		}
	}
	return ""
}

// Number is a document number, or the number of an order that a document refers to.
type Number struct {
	Text   string
	Order  bool
	Nature Nature // of a document
}

// Numbers iterates over the numbers in segments, which may be invalid and may span several messages.
func Numbers[S Segment](segments []S) iter.Seq[Number] {
	return func(yield func(Number) bool) {
		last := "" // the tag of the message's latest opening segment
		for _, s := range segments {
			document, order := "", ""
			var nature Nature
			tag := s.Tag()
			switch o, opens := openings[tag]; {
			case opens && (o.After == "" || o.After == last):
				if last = tag; o.Number > 0 {
					document = s.Get(o.Number, 1)
					nature = natureOfOpening(s, o)
				}
				if o.Order > 0 {
					order = s.Get(o.Order, 1)
				}
			case tag == "ST":
				last = ""
			case tag == "PRF":
				order = s.Get(1, 1)
			case tag == "RFF" && s.Get(1, 1) == "ON":
				order = s.Get(1, 2)
			case (tag == "REF" || tag == "N9") && s.Get(1, 1) == "PO":
				order = s.Get(2, 1)
			}
			if document != "" && !yield(Number{Text: document, Nature: nature}) || order != "" && !yield(Number{Text: order, Order: true}) {
				return
			}
		}
	}
}
