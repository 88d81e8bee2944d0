package segments

import (
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/testkit/maptest"
)

// desadvOf returns a DESADV with the given segments after its header.
func desadvOf(segments string) []byte {
	return maptest.Interchange(strings.Split("UNH+1+DESADV:D:96A:UN'BGM+351+7+9'DTM+137:20261126:102'NAD+SU+1::92'"+segments, "'"))
}

// noticeOf returns an 856 with the given segments after its shipment level, which has the number 1.
func noticeOf(segments string) []byte {
	return maptest.BuildX12("SH")("004010", strings.Split("ST*856*0001~BSN*00*7*20261126*1430*0001~HL*1**S~N1*SU*A*92*1~"+segments, "~"))
}

func warningsOf(errs []*edi.Error) []string {
	var codes []string
	for _, e := range errs {
		if e.Severity != edi.SeverityNote {
			codes = append(codes, e.Code)
		}
	}
	return slices.Compact(codes)
}

func TestDespatchQuantitiesAreCountedOnce(t *testing.T) {
	t.Parallel()
	const (
		total, ambiguous, missing = "quantity-total", "quantity-ambiguous", "quantity-unmapped"

		line  = "CPS+1'LIN+1++A:SA'"
		item  = "HL*2*1*I~LIN**VN*A~SN1**30*EA~"
		order = "HL*2*1*O~LIN**VN*A~SN1**30*EA~PRF*P1~"

		cartons = "QTY+12:100'CPS+2+1'PAC+1++CT'LIN+2++A:SA'QTY+12:60'CPS+3+1'PAC+1++CT'LIN+3++A:SA'QTY+12:"
		subLots = "LIN+2++A:SA+1:1'PIA+1+L1:NB'QTY+12:10'LIN+3++A:SA+1:1'PIA+1+L2:NB'QTY+12:"
		bare    = "HL*2*1*I~LIN**VN*A~"
		style   = "HL*2*1*I~LIN**VA*STYLE1*BP*B1~SN1**30*EA~PID*F****Shirt~"
		small   = "HL*3*2*I~LIN**VA*STYLE1*UP*012345678905~"
		large   = "HL*4*2*I~LIN**VA*STYLE1*UP*012345678912~"
	)
	file := func(number string, pairs ...string) []byte { return variantIn(t, "despatch", number, pairs...) }
	for _, c := range []struct {
		name            string
		text            []byte
		values, warning string
	}{
		{"stores without a line total", file("01"), "line_count=1;lines.0.quantity=100;lines.0.detail.quantities=;" +
			"lines.0.detail.schedules.0.quantity=60;lines.0.detail.schedules.0.location.value=9520002000026;" +
			"lines.0.detail.schedules.1.quantity=40;lines.0.detail.schedules.1.location.value=9520002000033", ""},
		{"stores with a line total", file("01", "LOC", "QTY+12:100'LOC"), "lines.0.quantity=100", ""},
		{"stores that contradict the line", file("01", "LOC", "QTY+12:90'LOC"), "lines.0.quantity=90", total},
		{"stores in different units", file("01", "12:40", "12:40:KGM"), "lines.0.quantity=", missing},
		{"a store without a quantity", file("01", "QTY+12:40'", ""), "lines.0.quantity=", missing},
		{"a date stays with its store", file("01", "QTY+12:40", "DTM+17:20261223:102'QTY+11:40"),
			"lines.0.detail.dates=;lines.0.detail.schedules.0.dates=;lines.0.detail.schedules.1.dates.0.value=2026-12-23", ""},
		{"ordered quantities by store", file("01", "12:60", "12:60'QTY+21:70", "12:40", "12:40'QTY+21:40"), "lines.0.ordered_quantity=110", ""},
		{"a store named by its NAD", desadvOf(line + "LOC+7'NAD+UC+S1::92'QTY+11:5"), "lines.0.detail.schedules.0.location.value=S1", ""},
		{"two quantities for one store", file("01", "12:60", "12:60'QTY+12:5"), "lines.0.quantity=100", ambiguous},
		{"a repeated line quantity", desadvOf(line + "GIN+BX+K1'QTY+12:10'GIN+BX+K2'QTY+12:20"), "lines.0.quantity=10", ambiguous},
		{"a catch weight", desadvOf(line + "QTY+12:10'QTY+12:4.5:KGM"), "lines.0.quantity=10", ""},
		{"lots without a line total", desadvOf(line + "PCI+36E'QTY+12:10'GIN+BX+K1'PCI+36E'QTY+12:20'GIN+BX+K2"),
			"lines.0.quantity=30;lines.0.detail.batches.0.quantity=10;lines.0.detail.batches.1.number=K2", ""},
		{"lots that exceed the line", desadvOf(line + "QTY+12:5'PCI+36E'QTY+12:10'GIN+BX+K1"), "lines.0.quantity=5", total},
		{"two markings of the same goods", desadvOf(line + "PCI+36E'QTY+12:10'GIN+BX+K1'PCI+39E'DTM+361:20270101:102'QTY+12:10"), "lines.0.quantity=10", ambiguous},
		{"two markings of a stated quantity", desadvOf(line + "QTY+12:10'PCI+36E'QTY+12:10'GIN+BX+K1'PCI+39E'DTM+361:20270101:102'QTY+12:10"), "lines.0.quantity=10", ""},
		{"the contents of a marked package", desadvOf(line + "QTY+12:5'PCI+36E'QTY+59:48'GIN+BX+K1"), "lines.0.quantity=5;lines.0.batch=K1;lines.0.detail.batches=;" +
			"lines.0.detail.quantities.0.role=per_package;lines.0.detail.quantities.0.quantity=48", ""},
		{"a pack size under a lot", desadvOf(line + "QTY+12:120'PCI+36E'QTY+52:12'GIN+BX+L1"), "lines.0.quantity=120;lines.0.batch=L1;" +
			"lines.0.detail.batches=;lines.0.detail.quantities.0.role=per_package;lines.0.detail.quantities.0.quantity=12", ""},
		{"a pack size before the quantity of a lot", desadvOf(line + "QTY+12:120'PCI+36E'QTY+52:12'QTY+12:120'GIN+BX+L1"),
			"lines.0.detail.batches.0.quantity=120;lines.0.detail.quantities.0.role=per_package", ""},
		{"a pack size under a marking without a lot", desadvOf(line + "QTY+12:120'PCI+17'QTY+52:0.000:CT"), "lines.0.detail.batches=", ""},
		{"free goods under a lot", desadvOf(line + "QTY+12:120'PCI+36E'QTY+192:6'GIN+BX+L1"),
			"lines.0.detail.batches=;lines.0.detail.quantities.0.role=free", ""},
		{"only free goods", desadvOf(line + "QTY+192:6"), "lines.0.quantity=;lines.0.detail.quantities.0.quantity=6", missing},
		{"free goods beside a quantity", desadvOf(line + "QTY+12:10'QTY+192:6"), "lines.0.quantity=10", ""},
		{"containers without a line total", desadvOf(line + "SGP+C1'QTY+12:10'SGP+C2'QTY+12:20"), "lines.0.quantity=30", ""},
		{"dangerous goods are not the line", desadvOf(line + "QTY+46:30'DGS+ADR'QTY+12:10"), "lines.0.quantity=30", ""},
		{"a sub-line that names no parent", desadvOf(line + "QTY+12:1'LIN+2++B:SA+1'QTY+12:6"), "lines.1.sub_of=1", ""},
		{"a sub-line without a main line", desadvOf("CPS+1'LIN+2++B:SA+1'QTY+12:6"), "lines.0.sub_of=", ambiguous},
		{"a total that the pallets restate", desadvOf(line + "QTY+12:30'CPS+2+1'LIN+2++A:SA'QTY+12:10'CPS+3+1'LIN+3++A:SA'QTY+12:20"), "line_count=3", ambiguous},
		{"loose goods beside a carton", desadvOf(line + "QTY+12:3'CPS+2+1'LIN+2++A:SA'QTY+12:10"), "line_count=2", ambiguous},
		{"a total above cartons with less", desadvOf(line + cartons + "30"), "line_count=3;lines.0.quantity=100", ambiguous},
		{"a total above cartons with more", desadvOf(line + cartons + "50"), "line_count=3;lines.0.quantity=100", ambiguous},
		{"a total with a further item number", desadvOf(line + "PIA+1+9520002000026:SRV'" + cartons + "40"), "line_count=3", ambiguous},
		{"another item beside the cartons", desadvOf("CPS+1'LIN+1++B:SA'" + cartons + "40"), "line_count=3", ""},
		{"lots on sub-lines", desadvOf(line + "QTY+12:30'" + subLots + "20"), "lines.0.quantity=30;lines.2.sub_of=1", ""},
		{"sub-lines that contradict their line", desadvOf(line + "QTY+12:30'" + subLots + "15"), "lines.0.quantity=30;lines.2.quantity=15", total},
		{"sub-lines of a line without a quantity", desadvOf(line + subLots + "15"), "lines.0.quantity=;lines.2.quantity=15", ""},
		{"a sub-line of a repeated number", desadvOf(line + "QTY+12:10'CPS+2'LIN+1++KIT:SA'LIN+2++B:SA+1:1'QTY+12:4"), "lines.2.sub_of=1;lines.2.quantity=4", ambiguous},
		{"a sub-line of itself", desadvOf("CPS+1'LIN+1++A:SA+1:1'QTY+12:4"), "lines.0.quantity=4", ambiguous},
		{"a line without a quantity", desadvOf(line + "IMD+F++:::Flour"), "lines.0.quantity=", missing},

		{"lots on item levels", file("02"), "line_count=1;lines.0.quantity=30;lines.0.order_reference=PO-63;lines.0.detail.items=;" +
			"lines.0.detail.batches.0.number=L1;lines.0.detail.batches.0.quantity=10;" +
			"lines.0.detail.batches.1.number=L2;lines.0.detail.batches.1.quantity=20", ""},
		{"numbered lots", file("02", "LIN**", "LIN*1*", "LIN**", "LIN*2*", "LIN**", "LIN*3*"), "line_count=1;lines.0.quantity=30", ""},
		{"lots without an item total", file("02", "SN1**30*EA~", ""), "line_count=1;lines.0.quantity=30;lines.0.unit=EA", ""},
		{"a pack size on a lot level", noticeOf(item + "HL*3*2*I~LIN**LT*K1~PO4*12"),
			"lines.0.quantity=30;lines.0.batch=K1;lines.0.detail.batches=;lines.0.detail.quantities.0.role=per_package", ""},
		{"lots that contradict the item", file("02", "**20*", "**25*"), "lines.0.quantity=30", total},
		{"a trailer that counts item levels", file("02", "SE*", "CTT*3~SE*"), "line_count=1", ""},
		{"lots without HL02", noticeOf(item + "HL*3**ZZ~LIN**LT*K1~SN1**10*EA~HL*4**ZZ~LIN**LT*K2~SN1**20*EA~HL*5**I~LIN**VN*B~SN1**1*EA"),
			"line_count=2;lines.0.detail.batches.1.quantity=20;lines.1.sub_of=", ""},
		{"labels below goods on the order level", file("03"), "line_count=1;lines.0.buyer_item=HUB-10;lines.0.quantity=500;" +
			"lines.0.order_reference=PO-65;lines.0.detail.references.1.number=300000002", ""},
		{"quantities below goods on the order level", noticeOf(order + "PID*F****Hub~HL*3*2*I~SN1**10*EA~HL*4*2*I~SN1**20*EA"),
			"line_count=2;lines.1.supplier_item=A;lines.1.description=Hub;lines.1.quantity=20", ""},
		{"an item without a quantity below the order's", noticeOf(order + "HL*3*2*I~LIN**VN*A"), "line_count=1;lines.0.quantity=30", ""},
		{"items that contradict the order level", noticeOf(order + "HL*3*2*I~LIN**VN*A~SN1**10*EA"), "lines.0.quantity=10", total},
		{"another item below the order level", noticeOf(order + "HL*3*2*I~LIN**RC*BOX~SN1**2*EA"), "line_count=1", ambiguous},
		{"a case number above its contents", noticeOf("HL*2*1*P~LIN**VN*CASE~SN1**1*CA~HL*3*2*I~LIN**VN*A~SN1**12*EA"), "line_count=1;lines.0.quantity=12", ""},
		{"a kit without line numbers", noticeOf(item + "HL*3*2*I~LIN**VN*B~SN1**60*EA"), "lines.0.line_no=HL2;lines.1.sub_of=HL2", ""},
		{"an item below one that has no children", noticeOf("HL*2*1*I*0~LIN**VN*A~SN1**1*EA~HL*3*2*I~LIN**VN*B~SN1**1*EA"), "lines.1.sub_of=HL2", ambiguous},
		{"a label after a component", noticeOf(item + "HL*3*2*I~LIN**VN*B~SN1**60*EA~HL*4*2*I~MAN*GM*395200030000000026"), "packages.0.detail.line=1", ""},
		{"an item restated in its packs", noticeOf(item + "HL*3*2*P~HL*4*3*I~LIN**VN*A~SN1**10*EA~HL*5*2*P~HL*6*5*I~LIN**VN*A~SN1**20*EA"),
			"line_count=1;lines.0.quantity=30;packages.1.detail.quantities.0.quantity=20", ""},
		{"an order below each item", noticeOf(item + "HL*3*2*O~PRF*P1~HL*4*1*I~LIN**VN*B~SN1**1*EA~HL*5*4*O~PRF*P2"),
			"lines.0.order_reference=P1;lines.1.order_reference=P2", ""},
		{"several orders without quantities", noticeOf(item + "HL*3*2*O~PRF*P1~HL*4*2*O~PRF*P2"), "line_count=1", ambiguous},
		{"a lot for another order", noticeOf(item + "PRF*P1~HL*3*2*I~LIN**LT*K1~PRF*P2"), "lines.0.order_reference=P1", ambiguous},
		{"the ship-from party of an item is not the issuer", maptest.BuildX12("SH")("004010", strings.Split("ST*856*0001~BSN*00*7*20261126*1430~HL*1**S~"+
			item+"N1*SF*X*92*9~HL*3*2*O~SN1**10*EA~PRF*P1~HL*4*2*O~SN1**20*EA~PRF*P2", "~")), "issuer.value=TALQUIST", ambiguous},
		{"stores that contradict the item", noticeOf(item + "SDQ*EA*92*S1*10*S2*15"), "lines.0.quantity=30", total},
		{"the sizes of a style", noticeOf(style + small + "SN1**10*EA~" + large + "SN1**20*EA"),
			"line_count=2;lines.0.gtin=012345678905;lines.0.quantity=10;lines.1.gtin=012345678912;lines.1.quantity=20;" +
				"lines.1.sub_of=;lines.1.supplier_item=STYLE1;lines.1.buyer_item=B1;lines.1.description=Shirt;lines.1.detail.items=", ""},
		{"sizes that contradict their style", noticeOf(style + small + "SN1**10*EA~" + large + "SN1**15*EA"), "line_count=2;lines.1.quantity=15", total},
		{"sizes without quantities", noticeOf(style + small + large + "PID*F****Large"),
			"line_count=1;lines.0.quantity=30;lines.0.gtin=;lines.0.detail.items.1.value=012345678912", ambiguous},
		{"a style in one size", noticeOf(style + small + "SN1**30*EA"), "line_count=1;lines.0.gtin=012345678905", ""},
		{"a pack beside a tare", noticeOf(bare + "HL*3*2*T~SN1**48*EA~HL*4*2*P~SN1**48*EA"), "line_count=1;lines.0.quantity=96", ""},
		{"a pack on a tare", noticeOf(bare + "HL*3*2*T~SN1**48*EA~HL*4*3*P~SN1**48*EA"), "lines.0.quantity=48", ""},
		{"a lot beside an equal pack", noticeOf(bare + "HL*3*2*I~LIN**LT*K1~SN1**48*EA~HL*4*2*P~SN1**48*EA"), "lines.0.quantity=48", ambiguous},
		{"a lot and a pack of a stated quantity", noticeOf(item + "HL*3*2*I~LIN**LT*K1~SN1**30*EA~HL*4*2*P~SN1**30*EA"), "lines.0.quantity=30", ""},
		{"an item beside its packs", noticeOf(item + "HL*3*1*P~HL*4*3*I~LIN**VN*A~SN1**10*EA~HL*5*1*P~HL*6*5*I~LIN**VN*A~SN1**20*EA"),
			"line_count=3;lines.0.quantity=30", ambiguous},
		{"an item that is packed only for another order", noticeOf("HL*2*1*O~PRF*P1~HL*3*2*I~LIN**VN*A~SN1**5*EA~" +
			"HL*4*1*O~PRF*P2~HL*5*4*P~HL*6*5*I~LIN**VN*A~SN1**5*EA"), "line_count=2", ""},
		{"kits with the same line number", noticeOf("HL*2*1*O~PRF*P1~HL*3*2*I~LIN*1*VN*KIT~SN1**2*EA~HL*4*3*I~LIN**VN*C1~SN1**4*EA~" +
			"HL*5*1*O~PRF*P2~HL*6*5*I~LIN*1*VN*KIT2~HL*7*6*I~LIN**VN*C2~SN1**6*EA"), "lines.2.line_no=1;lines.3.sub_of=1;lines.3.quantity=6", ambiguous},
		{"a second SN1", noticeOf(item + "SN1**5*EA"), "lines.0.quantity=30", ambiguous},
		{"an empty item level", noticeOf("HL*2*1*I~CLD*2*250*BOX90"), "lines.0.quantity=", missing},
		{"a quantity of no item", noticeOf("HL*2*1*I~SN1**5*EA"), "lines.0.quantity=5", ambiguous},
	} {
		t.Run(c.name, func(t *testing.T) {
			d, errs := single(t, c.text)
			for pair := range strings.SplitSeq(c.values, ";") {
				if path, want, _ := strings.Cut(pair, "="); jsonAt(t, d, path) != want {
					t.Errorf("%s = %q, want %q", path, jsonAt(t, d, path), want)
				}
			}
			if got := strings.Join(warningsOf(errs), ","); got != c.warning {
				t.Errorf("findings %v, want the warning %q", errs, c.warning)
			}
		})
	}
}
