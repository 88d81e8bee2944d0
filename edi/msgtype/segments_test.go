package msgtype_test

import (
	"testing"

	"github.com/edigw/edigw/edi/msgtype"
)

// The positions of data element 353 are the same in every X12 release that has it. Zero means that the segment lacks it.
func TestOpeningSegmentsHaveThePurposeCodeWhereX12PutsIt(t *testing.T) {
	for position, tags := range map[int][]string{
		0:  {"B1", "B10", "B2", "B3", "BPR", "G01", "G50", "W05", "W06", "W17"},
		1:  {"BAK", "BCA", "BCH", "BEG", "BFR", "BGN", "BIA", "BPT", "BQT", "BSN", "BSS"},
		2:  {"BHT"},
		3:  {"BRA"},
		4:  {"W15"},
		7:  {"BSI"},
		8:  {"BIG"},
		10: {"BCT"},
		11: {"BCD", "BSR"},
	} {
		for _, tag := range tags {
			if o, found := msgtype.OpeningOf(tag); !found || o.Purpose != position {
				t.Errorf("%s has its purpose code in element %d, want %d", tag, o.Purpose, position)
			}
		}
	}
}
