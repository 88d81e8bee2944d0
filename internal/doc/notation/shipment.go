package notation

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
)

// shipmentEvidence is the best sign, apart from the issue date, of which shipment an advice announces.
type shipmentEvidence uint8

const (
	noEvidence shipmentEvidence = iota
	packageLabel
	despatchDate
)

// labelQualifiers lists, by segment, the qualifiers of an SSCC or another number that labels one package.
var labelQualifiers = map[string][]string{"GIN": {"BJ", "ML", "AW"}, "MAN": {"GM", "AA", "AI", "CP", "2I"}}

// isLabel rules out the counters and placeholders that senders put in the place of a label.
func isLabel(value string) bool {
	const shortest = 9 // the serial number in VDA 4987
	return len(value) >= shortest && strings.ContainsAny(value, "123456789") && !strings.Contains(value, " ") &&
		!strings.HasPrefix(value, "000000000000")
}

// isDate rules out placeholders such as 00000000, 19000101 and 99991231.
func isDate(value string) bool { return len(value) >= len("YYMMDD") && value[0] == '2' }

func shipmentEvidenceOf(b *edi.Body) (best shipmentEvidence) {
	if b.XML != nil {
		for e := range b.XML.Root.Descendants() {
			switch name := e.Name(); {
			case name == "ActualDespatchDate" && isDate(e.Token()):
				return despatchDate
			case name == "TransportHandlingUnit" && isLabel(e.Child("ID").Token()):
				best = packageLabel
			}
		}
		return best
	}
	for i := range b.Segments {
		s := &b.Segments[i]
		switch tag, qualifier := string(s.RawTag()), string(s.RawValue(1, 1, 1)); {
		case tag == "DTM" && (qualifier == "11" && isDate(s.Get(1, 2)) || qualifier == "011" && isDate(s.Get(2, 1))):
			return despatchDate
		case slices.Contains(labelQualifiers[tag], qualifier) && isLabel(strings.TrimRight(s.Get(2, 1), " ")):
			best = packageLabel
		}
	}
	return best
}
