package posting_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/doc/posting/postingtest"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/testkit/maptest"
)

// parcel is a shipment of one package. A reference that is 0 is not sent.
type parcel struct {
	x12                           bool
	function                      string // of UNTDID 1225
	number, item, quantity        int
	supplier, warehouse, shipTo   int
	order, lading, note, tracking int
	trackedBy                     int // selects the segment of the tracking number
	trackedOn                     int // its level
}

const (
	onPackage = iota
	onHeader
	onOrder
	onLine
	trackingLevels
)

func (p parcel) text() string {
	var b strings.Builder
	add := func(format string, value int) {
		if value != 0 {
			fmt.Fprintf(&b, format, value)
		}
	}
	track := func(level int, format string) {
		if p.trackedOn == level {
			add(format, p.tracking)
		}
	}
	if p.x12 {
		ref := []string{"REF*CN", "REF*2I"}[p.trackedBy%2] + "*9400%08d~"
		add("ST*856*0001~BSN*0"+strings.Replace(p.function, "9", "0", 1)+"*SH-%d*20261127*0900~HL*1**S~", p.number)
		track(onHeader, ref)
		add("REF*BM*55%d~", p.lading)
		add("REF*PK*DN%d~", p.note)
		add("N1*VN*MILL %d X*92*M%[1]d~", p.supplier)
		add("N1*SF*DEPOT %d X*92*W%[1]d~", p.warehouse)
		add("N1*ST*STORE*92*S%d~HL*2*1*O~", p.shipTo)
		add("PRF*72%d~", p.order)
		track(onOrder, ref)
		b.WriteString("HL*3*2*P~")
		track(onPackage, []string{"MAN*CP", "MAN*2I", "REF*CN", "REF*2I"}[p.trackedBy%4]+"*9400%08d~")
		fmt.Fprintf(&b, "HL*4*3*I~LIN**VN*A%d~SN1**%d*EA~", p.item, p.quantity)
		track(onLine, ref)
		return fmt.Sprintf("ISA*00*          *00*          *ZZ*MILL           *ZZ*HOME           *261127*0900*U*00401*000000001*0*P*>~"+
			"GS*SH*MILL*HOME*20261127*0900*1*X*004010~%sSE*%d*0001~GE*1*1~IEA*1*000000001~", &b, strings.Count(b.String(), "~")+1)
	}
	add("UNH+1+DESADV:D:96A:UN'BGM+351+SH-%d+"+p.function+"'DTM+137:20261127:102'", p.number)
	const ref = "RFF+CN:9400%08d'"
	track(onHeader, ref)
	add("RFF+ON:72%d'", p.order)
	track(onOrder, ref)
	add("RFF+BM:55%d'", p.lading)
	add("RFF+DQ:DN%d'", p.note)
	add("NAD+SU+M%d::92++MILL %[1]d X'", p.supplier)
	add("NAD+SF+W%d::92++DEPOT %[1]d X'", p.warehouse)
	add("NAD+DP+S%d::92'CPS+1'PAC+1++CT'", p.shipTo)
	track(onPackage, "PCI+17'"+[]string{"GIN+ML+", "RFF+CN:", "RFF+AAS:", "RFF+AWB:"}[p.trackedBy%4]+"9400%08d'")
	fmt.Fprintf(&b, "LIN+1++A%d:SA'QTY+12:%d'", p.item, p.quantity)
	track(onLine, ref)
	return fmt.Sprintf("UNB+UNOC:3+MILL:ZZ+HOME:ZZ+261127:0900+1'%sUNT+%d+1'UNZ+1+1'", &b, strings.Count(b.String(), "'")+1)
}

func receiveAdvice(t *testing.T, l *postingtest.Ledger, text string) postingtest.Outcome {
	t.Helper()
	d, _ := maptest.Mapper(readers.Map).Single(t, []byte(text))
	outcome := l.Receive(postingtest.From("mill", d))
	if outcome.FastPathDiffers() {
		t.Errorf("the fast path would post %s", text)
	}
	return outcome
}

// showsSame reports whether a reader of both advices, which have equal goods, can see that they are for one shipment.
func (p parcel) showsSame(q parcel) bool {
	shared := func(a, b int) bool { return a != 0 && a == b }
	if p.supplier != q.supplier && !shared(p.order, q.order) {
		return false // two suppliers may use the same numbers
	}
	sameLoad := shared(p.lading, q.lading) && p.order == q.order && p.shipTo == q.shipTo && p.note == q.note && p.tracking == q.tracking
	// A consignment may have an advice for each order and store. One that is marked as a revision claims an original.
	sameParcel := shared(p.tracking, q.tracking) && (p.order == q.order && p.shipTo == q.shipTo || q.function != "9" || p.trackedBy == 0 && !p.x12)
	return p.number == q.number || shared(p.note, q.note) || sameParcel || sameLoad
}

func TestShipmentWithOneChangeIsLiveOnce(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(92, 856))
	serial := 1000
	fresh := func() int { serial++; return serial }
	maybe := func(value int) int { return value * min(1, random.IntN(3)) }
	var distinct, posted, same int
	for range 250 {
		var l postingtest.Ledger
		// One sender's shipments often have the same truck, order and goods.
		habit := parcel{x12: random.IntN(2) == 0, function: "9", supplier: random.IntN(2), shipTo: fresh(), order: maybe(fresh()),
			lading: maybe(fresh()), note: random.IntN(2), tracking: maybe(1), trackedBy: random.IntN(4)}
		var shipments []parcel
		for range 4 {
			p := habit
			p.number, p.note, p.tracking = fresh(), p.note*fresh(), p.tracking*fresh()
			p.warehouse, p.item, p.quantity = 1+random.IntN(2), 1+random.IntN(2), 60
			if p.note+p.tracking == 0 { // nothing else could tell equal loads apart
				p.lading = min(p.lading, 1) * fresh()
			}
			if sharesCounter := len(shipments) == 1 && p.supplier == 0; sharesCounter {
				p.number, p.warehouse, p.item, p.order = shipments[0].number, 3, 3, min(p.order, 1)*fresh()
				earlier := parcel{x12: p.x12, function: "9", number: fresh(), warehouse: 3, shipTo: p.shipTo, item: 4, quantity: 1}
				receiveAdvice(t, &l, earlier.text()) // without it, the second warehouse could be a corrected party
			}
			distinct++
			if receiveAdvice(t, &l, p.text()).Action == posting.Post {
				posted++
				shipments = append(shipments, p)
			}
		}
		for _, p := range append(shipments, shipments...) {
			q := p
			q.function = []string{"9", "9", "5", "1"}[random.IntN(4)]
			if random.IntN(2) == 0 {
				q.number = fresh()
			}
			fields := []*int{&q.supplier, &q.warehouse, &q.shipTo, &q.order, &q.lading, &q.note, &q.tracking, &q.trackedBy}
			if field := fields[random.IntN(len(fields))]; *field != 0 {
				*field = fresh()
			}
			if !p.showsSame(q) {
				continue
			}
			same++
			after, want := l.Clone(), len(l.Live())
			outcome := receiveAdvice(t, after, q.text())
			if q.function == "1" && outcome.Action != posting.Hold {
				want--
			}
			if live := len(after.Live()); live != want {
				t.Fatalf("rule %s leaves %d advices live, want %d:\n%+v\n%+v", outcome.Rule, live, want, p, q)
			}
		}
	}
	t.Logf("%d of %d distinct shipments were posted; %d changed advices were recognised", posted, distinct, same)
	if 100*posted < 99*distinct || same < distinct {
		t.Error("too many distinct shipments need a person, or too few changes were tried")
	}
}

func TestRenumberedReplacementWithAnotherQuantityIsLiveOnce(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(92, 5))
	for range 200 {
		p := parcel{x12: random.IntN(2) == 0, function: "9", number: 1, item: 1, quantity: 60, supplier: random.IntN(2), shipTo: 1,
			order: random.IntN(2), tracking: 7, trackedBy: 1 + random.IntN(3), trackedOn: random.IntN(trackingLevels)}
		var l postingtest.Ledger
		receiveAdvice(t, &l, p.text())
		expect := func(l *postingtest.Ledger, q parcel, live int) postingtest.Outcome {
			outcome := receiveAdvice(t, l, q.text())
			if len(l.Live()) != live {
				t.Fatalf("rule %s leaves %d advices live, want %d:\n%+v\n%+v", outcome.Rule, len(l.Live()), live, p, q)
			}
			return outcome
		}
		q := p
		q.function, q.number, q.quantity, q.trackedOn = "5", 2, 1+random.IntN(59), random.IntN(trackingLevels)
		expect(l.Clone(), q, 1)
		if p.trackedOn == onPackage {
			continue
		}
		// A further advice with a clearly other quantity needs no person, and nor does its own replacement.
		q.function = "9"
		q.quantity = min(q.quantity, 50)
		expect(&l, q, 2)
		q.function, q.quantity = "5", 70
		if outcome := expect(&l, q, 2); outcome.Action == posting.Hold {
			t.Fatalf("rule %s holds a replacement under its own number: %+v", outcome.Rule, q)
		}
	}
}

func TestWarehousesAndTrackingNumbers(t *testing.T) {
	t.Parallel()
	const (
		byMark = 1 // MAN*2I
		byRef  = 2 // REF*CN
		tag    = "REF*CN*940000000007~"
	)
	for name, c := range map[string]struct {
		lading, tracking, trackedBy int
		both, second                []string // replacements
		want                        posting.Action
	}{
		"another warehouse":              {lading: 1, second: []string{"1 X*92*W1", "2 X*92*W2"}, want: posting.Hold},
		"another warehouse and quantity": {lading: 1, second: []string{"1 X*92*W1", "2 X*92*W2", "**60", "**40"}, want: posting.Hold},
		"another warehouse, replacing":   {lading: 1, second: []string{"1 X*92*W1", "2 X*92*W2", "BSN*00", "BSN*05"}, want: posting.Hold},
		"another warehouse and order":    {second: []string{"1 X*92*W1", "2 X*92*W2", "BSN*00", "BSN*05", "PRF*72", "PRF*73"}, want: posting.Hold},
		"relabelled for a new quantity":  {0, 7, byRef, nil, []string{"0007~", "0008~", "**60", "**40"}, posting.Hold},
		"relabelled for a new address":   {0, 7, byMark, nil, []string{"0007~", "0008~", "*92*S1", "*92*S2"}, posting.Hold},
		"a page with another item":       {0, 7, byRef, nil, []string{"0007~", "0008~", "VN*A1", "VN*A2"}, posting.Post},
		"a second parcel":                {1, 7, byMark, nil, []string{"SH-1", "SH-2", "0007~", "0008~"}, posting.Post},
		"a renumbered parcel":            {0, 7, byRef, nil, []string{"SH-1", "SH-2"}, posting.Hold},
		"its number moves to the header": {0, 7, byRef, nil, []string{"SH-1", "SH-2", tag, "", "**S~", "**S~" + tag}, posting.Hold},
		"a renumbered pallet":            {0, 7, byRef, []string{"*2*P~", "*2*T~"}, []string{"SH-1", "SH-2"}, posting.Hold},
		"two orders, one PRO number":     {0, 7, byRef, []string{"*2*P~", "*2*T~"}, []string{"SH-1", "SH-2", "PRF*72", "PRF*73"}, posting.Post},
	} {
		p := parcel{x12: true, function: "9", number: 1, item: 1, quantity: 60, warehouse: 1, shipTo: 1, order: 1,
			lading: c.lading, tracking: c.tracking, trackedBy: c.trackedBy}
		var l postingtest.Ledger
		first := strings.NewReplacer(c.both...).Replace(p.text())
		receiveAdvice(t, &l, first)
		got := receiveAdvice(t, &l, strings.NewReplacer(c.second...).Replace(first))
		if got.Compared != nil && identity.MovesPayment(got.Compared.Result.Changes) {
			t.Errorf("%s is reported as a change of the payee", name)
		}
		if got.Action != c.want {
			t.Errorf("%s: rule %s gives %v, want %v", name, got.Rule, got.Action, c.want)
		}
	}
}
