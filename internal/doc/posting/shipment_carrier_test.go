package posting_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/doc/posting/postingtest"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/testkit/advice"
	"github.com/edigw/edigw/internal/testkit/maptest"
)

// receiveEdited receives an advice, in whose text pairs are replaced.
func receiveEdited(t *testing.T, l *postingtest.Ledger, a advice.Advice, edits ...string) postingtest.Outcome {
	t.Helper()
	var d *model.Document
	if text := strings.NewReplacer(edits...).Replace(a.Text("ACME", 1)); a.Format == advice.UBL {
		_, d, _ = maptest.MapXML(t, readers.Map, text)
	} else {
		d, _ = maptest.Mapper(readers.Map).Single(t, []byte(text))
	}
	outcome := l.Receive(postingtest.From("acme", d))
	if outcome.FastPathDiffers() {
		t.Errorf("the fast path would post %+v", a)
	}
	return outcome
}

// eachCarrierNumber calls f with an advice that only a carrier's number identifies, and the edits that select its qualifier.
func eachCarrierNumber(f func(a advice.Advice, qualifier string, edits []string)) {
	const edifact = "BM AAS CN AWB MB BH HWB MWB AAM CRN SI"
	qualifiers := map[advice.Format]string{advice.EANCOM: edifact, advice.VDA: edifact, advice.X12: "BM MB CN 2I AW SI", advice.UBL: "TrackingID"}
	for _, format := range advice.Formats {
		for q := range strings.FieldsSeq(qualifiers[format]) {
			a := advice.Example(format, 1)
			a.Note, a.Waybill = "", "77120455"
			a.Pallets = []advice.Pallet{{Item: 1, Pieces: 400}}
			f(a, q, []string{"RFF+BM", "RFF+" + q, "REF*BM", "REF*" + q})
		}
	}
}

func TestRenumberedAdviceWithACarriersNumber(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		both, second string // names of adviceEdits
		want         posting.Action
	}{
		{"dated", "", posting.Hold},
		{"dated", "recounted", posting.Hold},
		{"dated", "halved", posting.Hold},
		{"dated", "further-item", posting.Hold},
		{"dated", "replacement recounted", posting.Hold},
		{"dated labels", "recounted unlabelled", posting.Hold},
		{"", "", posting.Hold},
		{"", "recounted", posting.Hold},
		{"", "halved", posting.Post},
		{"dated", "recounted next-day", posting.Post},
		{"dated", "recounted new-waybill", posting.Post},
		{"dated", "recounted new-order", posting.Post},
		{"dated", "new-items", posting.Post},
		{"dated further-item", "one-pallet halved", posting.Post},
		{"dated labels", "recounted new-ssccs new-items", posting.Post},
		{"dated new-ssccs", "recounted other-ssccs", posting.Post},
		{"dated number-as-note", "recounted new-note", posting.Post},
	} {
		eachCarrierNumber(func(a advice.Advice, qualifier string, edits []string) {
			var l postingtest.Ledger
			var got postingtest.Outcome
			for _, names := range []string{c.both, "renumbered " + c.second} {
				for name := range strings.FieldsSeq(names) {
					adviceEdits[name](&a)
				}
				got = receiveEdited(t, &l, a, edits...)
			}
			if got.Action != c.want {
				t.Errorf("%s with %s, %q then %q: %s by %s, want %s", a.Format, qualifier, c.both, c.second, got.Action, got.Rule, c.want)
			}
		})
	}
}

// The route has the same number every day. Under a bill of lading, only an exactly equal load is a copy on another day.
func TestDailyDeliveriesUnderOneCarriersNumberArePosted(t *testing.T) {
	t.Parallel()
	for _, dated := range []bool{false, true} {
		eachCarrierNumber(func(a advice.Advice, qualifier string, edits []string) {
			var l postingtest.Ledger
			a.Dated = dated
			for day := range 10 {
				a.Number, a.Issued = fmt.Sprint("LS-", day+1), a.Issued.AddDate(0, 0, 1)
				if qualifier != "CRN" && qualifier != "SI" {
					a.Pallets[0].Pieces++
				}
				if got := receiveEdited(t, &l, a, edits...); got.Action != posting.Post {
					t.Errorf("%s with %s, day %d: %s by %s", a.Format, qualifier, day, got.Action, got.Rule)
				}
			}
		})
	}
}

// storeAdvice is an advice for one carton of tea on a pallet. A store or carton that is 0 is not named.
type storeAdvice struct {
	number, order, store, carton, quantity int
	loose                                  bool // there is no carton
}

func (s storeAdvice) read(t *testing.T, format advice.Format) *model.Document {
	t.Helper()
	label := advice.SSCC
	if format == advice.VDA {
		label = func(n int) string { return fmt.Sprint(100_000_000 + n) }
	}
	when := func(wanted bool, format string, args ...any) string {
		if !wanted {
			return ""
		}
		return fmt.Sprintf(format, args...)
	}
	labelled, hasStore := s.carton != 0, s.store != 0
	var d *model.Document
	switch format {
	case advice.UBL:
		d, _ = maptest.GoodsMessage(t, readers.Map, "DespatchAdvice", fmt.Sprintf(`<a:OrderReference><b:ID>55%d</b:ID></a:OrderReference>`+
			`<a:DespatchSupplierParty><a:Party><a:PartyIdentification><b:ID>V8841</b:ID></a:PartyIdentification></a:Party></a:DespatchSupplierParty>`+
			`%s<a:DespatchLine><b:ID>1</b:ID><b:DeliveredQuantity>%d</b:DeliveredQuantity><a:Item><a:SellersItemIdentification><b:ID>TEA</b:ID>`+
			`</a:SellersItemIdentification></a:Item><a:Shipment><b:ID>NA</b:ID><a:TransportHandlingUnit><b:ID>%s</b:ID>%s`+
			`</a:TransportHandlingUnit></a:Shipment></a:DespatchLine>`, s.order,
			when(hasStore, `<a:DeliveryCustomerParty><a:Party><a:PartyIdentification><b:ID>30%d</b:ID></a:PartyIdentification></a:Party>`+
				`</a:DeliveryCustomerParty>`, s.store), s.quantity, label(900),
			when(!s.loose, `<a:ActualPackage>%s<b:PackagingTypeCode>CT</b:PackagingTypeCode></a:ActualPackage>`,
				when(labelled, `<b:ID>%s</b:ID>`, label(s.carton)))))
		d.Number = fmt.Sprint("LS-", s.number)
		model.SetDigests(d, [32]byte{1, byte(s.number)}, [32]byte{1, byte(s.number)})
	case advice.X12:
		body := fmt.Sprintf("ST*856*0001~BSN*00*LS-%d*20261127*0900*0001~HL*1**S~N1*SU**92*V8841~HL*2*1*O~PRF*55%d~%sHL*3*2*T~MAN*GM*00%s~%s"+
			"HL*5*%s*I~LIN**VN*TEA~SN1**%d*EA", s.number, s.order, when(hasStore, "N1*BY**92*30%d~", s.store), label(900),
			when(!s.loose, "HL*4*3*P~%s", when(labelled, "MAN*GM*00%s~", label(s.carton))), cmp.Or(when(s.loose, "3"), "4"), s.quantity)
		d, _ = maptest.Mapper(readers.Map).Single(t, maptest.BuildX12("SH")("004010", strings.Split(body, "~")))
	default:
		mark := cmp.Or(when(format == advice.VDA, "PCI+17'GIN+ML+"), "PCI+33E'GIN+BJ+")
		body := fmt.Sprintf("UNH+1+DESADV:D:01B:UN'BGM+351+LS-%d+9'DTM+137:20261127:102'RFF+ON:55%d'NAD+SU+V8841::92'%sCPS+1'PAC+1++201'%s'%s"+
			"LIN+1++TEA:SA'QTY+12:%d", s.number, s.order, when(hasStore, "NAD+UC+30%d::92'", s.store), mark+label(900),
			when(!s.loose, "CPS+2+1'PAC+1++CT'%s", when(labelled, "%s'", mark+label(s.carton))), s.quantity)
		d, _ = maptest.Mapper(readers.Map).Single(t, maptest.Interchange(strings.Split(body, "'")))
	}
	return d
}

func TestStoresOnOnePallet(t *testing.T) {
	t.Parallel()
	full := storeAdvice{order: 1, store: 1, carton: 1, quantity: 12}
	unlabelled := storeAdvice{order: 1, store: 1, quantity: 12}
	loose := storeAdvice{order: 1, store: 1, quantity: 12, loose: true}
	for name, c := range map[string]struct {
		first storeAdvice
		next  func(*storeAdvice)
		want  posting.Action
	}{
		"own orders, stores and cartons": {full, func(s *storeAdvice) { s.order++; s.store++; s.carton++ }, posting.Post},
		"own orders and cartons":         {storeAdvice{order: 1, carton: 1, quantity: 12}, func(s *storeAdvice) { s.order++; s.carton++ }, posting.Post},
		"one order for all stores":       {full, func(s *storeAdvice) { s.store++; s.carton++ }, posting.Post},
		"unlabelled cartons":             {unlabelled, func(s *storeAdvice) { s.order++; s.store++ }, posting.Post},
		"loose goods":                    {loose, func(s *storeAdvice) { s.order++; s.store++; s.quantity *= 2 }, posting.Post},
		"a relabelled carton":            {full, func(s *storeAdvice) { s.carton++ }, posting.Hold},
		"a corrected order":              {full, func(s *storeAdvice) { s.order++ }, posting.Hold},
		"a corrected store":              {unlabelled, func(s *storeAdvice) { s.store++ }, posting.Hold},
		"a redirected carton":            {full, func(s *storeAdvice) { s.order++; s.store++ }, posting.Hold},
		"a redirected pallet":            {loose, func(s *storeAdvice) { s.order++; s.store++ }, posting.Hold},
	} {
		for _, format := range advice.Formats {
			var l postingtest.Ledger
			s := c.first
			receive := func() postingtest.Outcome {
				s.number++
				return l.Receive(postingtest.From("acme", s.read(t, format)))
			}
			receive()
			for range 11 {
				c.next(&s)
				if got := receive(); got.Action != c.want {
					t.Errorf("%s in %s, advice %d: %s by %s, want %s", name, format, s.number, got.Action, got.Rule, c.want)
					break
				}
			}
			if got := receive(); got.Action != posting.Hold {
				t.Errorf("%s in %s: a renumbered copy of the last advice is not held: %s", name, format, got.Rule)
			}
		}
	}
}
