package shipment_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/shipment"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/testkit/advice"
	"github.com/edigw/edigw/internal/testkit/maptest"
)

// read returns the shipment of an 856 or a DESADV with the given number and segments.
func read(t *testing.T, number int, segments string) *shipment.Shipment {
	t.Helper()
	text := fmt.Sprintf("UNB+UNOC:3+A:ZZ+B:ZZ+261127:0800+1'UNH+1+DESADV:D:07A:UN:GAVF24'BGM+351+%d+9'"+
		"DTM+137:20261127:102'%sUNT+%d+1'UNZ+1+1'", number, segments, strings.Count(segments, "'")+4)
	if strings.HasPrefix(segments, "HL") {
		text = fmt.Sprintf("ISA*00*          *00*          *ZZ*A              *ZZ*B              *261127*0800*U*00401*"+
			"000000001*0*P*>~GS*SH*A*B*20261127*0800*1*X*004010~ST*856*0001~BSN*00*%d*20261127*0800~%sSE*%d*0001~"+
			"GE*1*1~IEA*1*000000001~", number, segments, strings.Count(segments, "~")+3)
	}
	d, findings := maptest.Mapper(readers.Map).Single(t, []byte(text))
	if d == nil {
		t.Fatalf("%s: %v", text, findings)
	}
	return shipment.Of(d)
}

func TestRepeatedPiecesByKindOfLabel(t *testing.T) {
	t.Parallel()
	box := func(id int, gin string) string {
		return fmt.Sprintf("CPS+%d++1'PAC+1'PCI+17'GIN+%s'LIN+++A:IN'QTY+12:60:PCE'", id, gin)
	}
	carton := func(marks string) string {
		return "HL*1**S~HL*2*1*P~" + marks + "~HL*3*2*I~LIN**BP*A~SN1**60*EA~"
	}
	const loose = "CPS+1'LIN+++A:IN'QTY+12:60:PCE'"
	const pallet = "CPS+1++3'PAC+1'PCI+17'GIN+ML+900004711'GIN+AW+100004711+100004712'"
	for _, c := range []struct {
		name, first string
		second      string // if it differs from the first
		want        string // the repeated pieces in each line of the first
	}{
		{"serial number with its licence plate", box(1, "ML+100004711:1JUN123456789100004711"), box(1, "ML+100004711"), "60"},
		{"licence plate alone", box(1, "ML+100004711"), carton("REF*LS*UN123456789100004711"), "60"},
		{"low serial number", box(1, "ML+000000012"), "", "60"},
		{"one box of a pallet that lists them", pallet + box(2, "ML+100004711") + box(3, "ML+100004712"),
			box(1, "ML+100004711"), "60 0"},
		{"range with a prefix", box(1, "ML+S4711:S4713"), box(1, "ML+S4712"), "20"},
		{"counted pallet", box(1, "ML+Pallet 1"), "", "0"},
		{"counted carton", carton("MAN*CA*0001"), "", "0"},
		{"one of so many", carton("MAN*SM*1 of 12"), "", "0"},
		{"GRAI", box(1, "DB+095204100000714711"), "", "0"},
		{"GRAI with the form of an SSCC", box(1, "DB+"+advice.SSCC(1)), "", "0"},
		{"GRAI with the form of an SSCC in X12", carton("MAN*GS*" + advice.SSCC(1)), "", "0"},
		{"GRAI after its application identifier", carton("MAN*AI*8003095204100000714711"), "", "0"},
		{"GTIN after its application identifier", carton("MAN*AI*010" + advice.GTIN(1)), "", "0"},
		{"GTIN as the label", carton("MAN*UC*0" + advice.GTIN(1)), "", "0"},
		{"SSCC after its application identifier", carton("MAN*AI*00" + advice.SSCC(1)), box(1, "BJ+"+advice.SSCC(1)), "60"},
		{"padded counter", carton("MAN*GM*00000000000000000017"), "", "0"},
		{"placeholder packing list", carton("REF*PK*999999"), "", "0"},
		{"EDIFACT packing list", "RFF+PK:81'" + loose, carton("REF*PK*81"), "60"},
		{"delivery note with a new packing list", "RFF+DQ:55'RFF+PK:81'" + loose, "RFF+DQ:55'RFF+PK:82'" + loose, "60"},
		{"bill of lading", "RFF+BM:81'RFF+CN:82'" + loose, "RFF+BM:081'" + loose, "60"},
		{"tracking number", "RFF+CN:1Z82'" + loose, "HL*1**S~MAN*CP*1Z82~HL*2*1*I~LIN**BP*A~SN1**60.0*EA~", "60"},
		{"placeholder bill of lading", "RFF+BM:0000'" + loose, "", "0"},
		{"one bill of lading for two stores", "RFF+BM:81'NAD+DP+S1::92'" + loose, "RFF+BM:81'NAD+DP+S2::92'" + loose, "0"},
		{"delivery order", carton("REF*DO*55"), "", "60"},
		{"delivery order on two packing lists", carton("REF*DO*55~REF*PK*81"), carton("REF*DO*55~REF*PK*82"), "0"},
		{"one delivery note for two stores", "RFF+DQ:55'NAD+DP+S1::92'" + box(1, "ML+4711"),
			"RFF+DQ:55'NAD+DP+S2::92'" + box(1, "ML+4712"), "0"},
		{"case number", carton("MAN*CA*C4711"), "", "60"},
		{"pallet number", carton("MAN*W*P4711"), "", "60"},
		{"case number with a new tracking number", carton("MAN*CA*C4711**CP*1Z4711"), carton("MAN*CA*C4711**CP*1Z4712"), "60"},
		{"two cartons of one pallet", carton("MAN*AA*" + advice.SSCC(1) + "**W*P4711"),
			carton("MAN*AA*" + advice.SSCC(2) + "**W*P4711"), "0"},
	} {
		if c.second == "" {
			c.second = c.first
		}
		first := read(t, 71, c.first)
		var pieces []string
		for i, share := range first.Shares(shipment.Repeated(first, read(t, 72, c.second))) {
			pieces = append(pieces, share.Of(first.Lines[i].Quantity).String())
		}
		if got := strings.Join(pieces, " "); got != c.want {
			t.Errorf("%s: %s pieces are repeated, want %s", c.name, got, c.want)
		}
	}
}
