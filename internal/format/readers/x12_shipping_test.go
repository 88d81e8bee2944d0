package readers_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/testkit/maptest"
)

func readX12(t *testing.T, group, set, body string) (*model.Document, []*edi.Error) {
	t.Helper()
	return maptest.Mapper(readers.Map).Single(t, fmt.Appendf(nil,
		"ISA*00*          *00*          *ZZ*MILL           *ZZ*HOME           *261127*0900*U*00401*000000001*0*P*>~"+
			"GS*%s*MILL*HOME*20261127*0900*1*X*004010~ST*%s*0001~%sSE*%d*0001~GE*1*1~IEA*1*000000001~",
		group, set, body, strings.Count(body, "~")+2))
}

func TestPalletIsStoredAsOnePallet(t *testing.T) {
	const (
		label   = "MAN*GM*00095200000000040208~"
		item    = "LIN**VN*OATS~SN1**24*EA~"
		carton  = "HL*4*3*P~MAN*GM*00095200000000040215~HL*5*4*I~" + item
		cartons = carton + "HL*6*3*P~HL*7*6*I~" + item
		order   = "HL*6*1*O~PRF*7403~HL*7*6*T~"
		other   = "HL*8*7*P~MAN*GM*00095200000000040222~HL*9*8*I~" + item
	)
	// A package is written as parent:quantity, type and contents, and a line as order@package.
	for name, c := range map[string]struct{ tare, want string }{
		"carton count":    {"TD1*CTN*2~" + label + cartons, "0:PX(2CT) 1: 1: 7402@2 7402@3"},
		"without a label": {"TD1*CTN*2~" + cartons, "0:PX(2CT) 1: 1: 7402@2 7402@3"},
		"one carton":      {"TD1*CTN*1~" + label + carton, "0:1CT 1: 7402@2"},
		"one carton beside a count": {"TD1*CTN*1~" + label + carton + "HL*6*2*T~TD1*CTN*9~MAN*GM*00095200000000040222~",
			"0:PX(1CT) 1: 0:PX(9CT) 7402@2"},
		"cartons that are not listed": {"TD1*CTN*56~" + label + "HL*4*3*I~" + item, "0:PX(56CT) 7402@1"},
		"pallet, then cartons":        {"TD1*PLT*1~TD1*CTN*2~" + label + cartons, "0:1PX(2CT) 1: 1: 7402@2 7402@3"},
		"cartons, then pallet":        {"TD1*CTN*2~TD1*PLT*1~" + label + cartons, "0:1PX(2CT) 1: 1: 7402@2 7402@3"},
		"master carton":               {"TD1*CTN*1~" + label + cartons, "0:1CT 1: 1: 7402@2 7402@3"},
		"under two orders":            {label + carton + order + label + other, "0: 1: 1: 7402@2 7403@3"},
		"typed under two orders":      {"TD1*PLT*1~" + label + carton + order + "TD1*PLT*1~" + label + other, "0:1PX 1: 1: 7402@2 7403@3"},
		"twice under one order":       {label + carton + "HL*7*2*T~" + label + other, "0: 1: 0: 3: 7402@2 7402@4 sscc-repeated"},
	} {
		d, findings := readX12(t, "SH", "856", "BSN*00*SH-1*20261127*0900*0001~HL*1**S~N1*VN*MILL*92*M1~HL*2*1*O~PRF*7402~HL*3*2*T~"+c.tare)
		var got []string
		for _, p := range d.Packages {
			text := fmt.Sprintf("%d:%s%s", p.Parent, p.Quantity, p.Type)
			for _, q := range p.Detail.Quantities {
				text += fmt.Sprintf("(%s%s)", q.Quantity, q.Unit)
			}
			got = append(got, text)
		}
		for _, l := range d.Lines {
			got = append(got, fmt.Sprint(l.OrderReference, "@", l.Package))
		}
		for _, f := range findings {
			if f.Severity >= edi.SeverityWarning {
				got = append(got, f.Code)
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestBillOfLadingInCADIdentifiesTheShipment(t *testing.T) {
	bill := func(number string, price int, reference string) *billing.Bill {
		d, _ := readX12(t, "IN", "810", fmt.Sprintf("BIG*20261127*%s~N1*SE*MILL~IT1*1*1*EA*%d**VN*A~IT1*2*1*EA*50**VN*B~TDS*%d00~"+
			"CAD*M***ABCD**%s~", number, price, price+50, reference))
		return billing.Of(d)
	}
	for reference, want := range map[string]bool{"*BM*5512908": true, "BM*5512908": true, "*BM*5512909": false} {
		if got := billing.Compare(bill("R-100", 90, "*BM*5512908"), bill("R-277", 80, reference), billing.SameSupplier); got.Duplicate() != want {
			t.Errorf("%s: %+v", reference, got)
		}
	}
}
