package segments

import (
	"strconv"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/maptest"
)

func TestOnlyChargesThatTheTotalIncludesAreListed(t *testing.T) {
	t.Parallel()
	// Both invoices have goods of 35.00.
	x810 := func(ofLine, total, summary string) []byte {
		return maptest.BuildX12("IN")("004010", strings.Split(strings.TrimSuffix("ST*810*0001~BIG*20261126*9034**4510~N1*VN*MILL*92*V1~"+
			"IT1*1*10*EA*2.5**VN*SALT~"+ofLine+"IT1*2*4*EA*2.5**VN*MALT~TDS*"+total+"00~"+summary, "~"), "~"))
	}
	invoic := func(ofLine, total, summary string) []byte {
		return maptest.Interchange(strings.Split(strings.TrimSuffix("UNH+1+INVOIC:D:96A:UN'BGM+380+9034+9'DTM+137:20261126:102'NAD+SU+1::92'CUX+2:EUR:4'"+
			"LIN+1++SALT:SA'QTY+47:10'MOA+66:25.00'PRI+AAA:2.5'"+ofLine+"LIN+2++MALT:SA'QTY+47:4'MOA+203:10.00'PRI+AAA:2.5'"+
			"UNS+S'MOA+77:"+total+".00'"+summary, "'"), "'"))
	}
	for _, c := range []struct {
		name                 string
		ofLine, total, inSum int // a charge, or an allowance if negative
		lineCounts, warns    bool
	}{
		{name: "the summary includes the line's freight", ofLine: 3, inSum: 6, total: 41},
		{name: "the total omits a line's allowance", ofLine: -3, total: 35},
		{name: "both are billed", ofLine: 3, inSum: 6, total: 44, lineCounts: true},
		{name: "a line's allowance is deducted", ofLine: -3, total: 32, lineCounts: true},
		{name: "no reading fits", ofLine: 3, inSum: 6, total: 50, lineCounts: true, warns: true},
	} {
		entry := func(template string, amount int) string {
			if amount == 0 {
				return ""
			}
			kind := map[bool]string{true: "C", false: "A"}[amount > 0]
			return strings.NewReplacer("?", kind, "#", strconv.Itoa(max(amount, -amount))).Replace(template)
		}
		const sac, alc = "SAC*?*D240***#00~", "ALC+?++++FC'MOA+8:#.00'"
		total := strconv.Itoa(c.total)
		for syntax, text := range map[string][]byte{
			"810":    x810(entry(sac, c.ofLine), total, entry(sac, c.inSum)),
			"INVOIC": invoic(entry(alc, c.ofLine), total, entry(alc, c.inSum)),
		} {
			t.Run(c.name+"/"+syntax, func(t *testing.T) {
				d, errs := single(t, text)
				line, invoice := d.Lines[0].Detail, d.Detail.Invoice
				if counts := len(line.AllowanceCharges) == 1; counts != c.lineCounts || len(line.AllowanceCharges)+len(line.InformationalCharges) != 1 {
					t.Errorf("the line lists %+v, and for information %+v", line.AllowanceCharges, line.InformationalCharges)
				}
				if billed := len(invoice.AllowanceCharges) == 1; billed != (c.inSum != 0) {
					t.Errorf("the invoice lists %+v", invoice.AllowanceCharges)
				}
				if warns := len(warningsOf(errs)) > 0; warns != c.warns {
					t.Errorf("findings: %v", errs)
				}
			})
		}
	}
}
