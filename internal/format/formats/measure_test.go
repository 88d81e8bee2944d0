package formats

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/codec"
)

func TestMeasureFindsTheLongestMessage(t *testing.T) {
	t.Parallel()
	edifact := edi.Delimiters{Element: '+', Release: '?', Terminator: '\''}
	long := "FTX+" + strings.Repeat("x", 200_000) + "'"
	for name, c := range map[string]struct {
		format     codec.Format
		delimiters edi.Delimiters
		text       string
		want       [3]int64 // segments, and the segments and bytes of the longest message
	}{
		"EDIFACT":           {EDIFACT(nil), edifact, "UNB+A'UNH+1'LIN'LIN'UNT'UNH+2'UNT'UNZ'", [3]int64{8, 4, 18}},
		"line breaks":       {EDIFACT(nil), edifact, "UNB+A'\r\nUNH+1'\r\nLIN'\r\nUNT'\r\nUNH+2'\r\nUNT'", [3]int64{6, 3, 20}},
		"header in a value": {EDIFACT(nil), edifact, "UNH+1'FTX+?'UNH+2'UNT'", [3]int64{4, 4, 22}},
		"long segment":      {EDIFACT(nil), edifact, "UNH+1'" + long + "UNT'", [3]int64{3, 3, int64(len(long)) + 10}},
		"X12":               {X12(nil), edi.Delimiters{Element: '*', Terminator: '\n'}, "ST*1\nSTC*1\nSE\nST*2\nSE\n", [3]int64{5, 3, 14}},
		"XML":               {XML(), edi.Delimiters{}, "<a><b>text</b><c/></a>", [3]int64{3, 3, 22}},
	} {
		ic := &edi.Interchange{Delimiters: c.delimiters, Offset: 2, Length: int64(len(c.text))}
		e, err := c.format.Measure(edi.Bytes([]byte("''"+c.text+"''")), ic)
		if got := [3]int64{e.Segments, e.MessageSegments, e.MessageBytes}; err != nil || got != c.want {
			t.Errorf("%s: got %v, %v; want %v", name, got, err, c.want)
		}
	}
}
