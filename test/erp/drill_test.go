//go:build integration && long && linux

package erp_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/testkit/erptest"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// shortDrill is the number of invoices in `make test-long`, which drills only Odoo.
const shortDrill = 22

var (
	drillInvoices = flag.Int("invoices", shortDrill, "number of invoices in TestERPDrill, including those of the stories")
	drillSeed     = flag.Uint64("seed", 53, "seed of TestERPDrill")
)

// drill is the suppliers' side of the test. Its ledger is built from what they send, never from a response.
type drill struct {
	*site
	bulk      erptest.DrillSystem
	discounts bool // the ERP's payment terms can have a cash discount
	random    *rand.Rand
	faults    *faults

	episodes  []*episode
	episodeOf map[string]*episode       // by document number; these documents are not in the ledger
	waiting   []func(*view) (done bool) // the events that wait for the gateway
	changed   time.Time                 // when the clerk last changed a receipt
	requested time.Time                 // when the gateway was last asked to read the ERP

	ledger    map[string]*record           // by invoice number
	keyed     map[int64]bool               // the invoices that the clerk has keyed
	advices   map[string]*erptest.Shipment // by number
	sent      []delivery
	later     []func() // the resends and corrections for the next round
	reference int
	counts    map[string]int
}

// record is the truth about one invoice.
type record struct {
	entry
	versions int  // the most rows that the ERP may have, including cancelled ones; 0 if the invoice is blocked
	live     bool // the ERP must have it
	final    bool // no correction follows
	paid     bool
	order    string // the purchase that it must be linked to
	stopped  string // the reason for which it must not be released, if that is known
}

type delivery struct {
	partner string
	file    []byte
}

// TestERPDrill is `make drill-erp`. Each round sends new invoices, and resends and corrects earlier ones, and then kills
// one side in the middle of a hand-over. Responses are lost and requests delayed throughout. Halfway, the gateway is
// restored from an older backup. Meanwhile, a clerk orders and receives goods, keys copies of invoices, and plays the
// stories. No operator decides on any invoice.
func TestERPDrill(t *testing.T) {
	if *drillInvoices == shortDrill { // Tryton would take minutes, and the other tests lose its responses too
		forEach(t, products[1:], runDrill)
		return
	}
	forEachERP(t, runDrill)
}

func runDrill(t *testing.T, p product) {
	d := &drill{site: newSite(t, p), keyed: map[int64]bool{}, advices: map[string]*erptest.Shipment{},
		random: rand.New(rand.NewPCG(*drillSeed, 1)), ledger: map[string]*record{}, counts: map[string]int{},
		faults: &faults{random: rand.New(rand.NewPCG(*drillSeed, 2)), counts: map[string]int{}}}
	d.bulk, d.episodeOf = d.System.(erptest.DrillSystem), map[string]*episode{}
	keepAnalysed(t, d.database)
	d.setUpStories(t)
	d.link.Intercept(d.faults.intercept)
	defer d.faults.stop()

	episodes := len(stories) * max(1, *drillInvoices/200)
	if *drillInvoices < len(stories)+2*len(vendors) {
		episodes = shortStories
	}
	total := *drillInvoices - episodes
	if total < 2*len(vendors) {
		t.Fatalf("-invoices must be at least %d", episodes+2*len(vendors))
	}
	rounds, purchases := max(3, *drillInvoices/100), max(4, *drillInvoices/25)
	backup, backedUp := filepath.Join(t.TempDir(), "edigw.dump"), 0
	for round := range rounds {
		switch round {
		case rounds / 3:
			backedUp = len(d.sent)
			postgres(t, "pg_dump", "-Fc", "-f", backup, d.database)
			d.noteBlocks(t)
		case rounds/3 + max(1, rounds/5):
			d.restore(t, backup, d.sent[backedUp:])
		}
		// The last two rounds begin no episode, so that those of several steps end with the others.
		orders := d.beginEpisodes(t, min(episodes, episodes*(round+1)/(rounds-2)))
		for d.counts["purchases"]*rounds < purchases*(round+1) {
			orders = append(orders, d.purchase(t))
		}
		corrections := d.later
		d.later = nil
		d.place(t, orders)
		// The last rounds' hand-overs are still in progress, so corrections meet their originals in every state.
		for _, send := range corrections {
			send()
		}
		d.advance(t)
		d.keyBefore(t, round)
		trap := d.faults.trap(p.writes[round/2%len(p.writes)], min(2, total/rounds/8))
		for n := total * round / rounds; n < total*(round+1)/rounds; n++ {
			d.issue(t, n)
		}
		d.kill(t, trap, round%2 == 0)
		await(t, "most of the round has arrived", func() (string, bool) {
			missing := d.missing(t)
			return fmt.Sprint(missing), missing <= total/rounds/3
		})
		d.pay(t)
		t.Logf("%s round %d of %d: %d invoices issued", time.Now().Format(time.TimeOnly), round+1, rounds, len(d.ledger)+len(d.episodeOf))
	}
	for _, send := range d.later {
		send()
	}
	await(t, "the purchases and stories have ended", func() (string, bool) {
		d.advance(t)
		d.requestRead(t)
		return fmt.Sprint(len(d.waiting), " are waiting"), len(d.waiting) == 0
	})
	await(t, "the corrections have arrived", func() (string, bool) {
		wrong := d.differences(t)
		return fmt.Sprint(len(wrong), " open, such as ", wrong[:min(3, len(wrong))]), len(wrong) == 0
	})
	d.settle(t)
	d.keyAfter(t)
	d.faults.stop()
	d.compare(t)
	d.compareEpisodes(t)
}

// await is wait.Progress for a poll that reads whole tables. Polling takes at most a tenth of the time, up to a pause of
// two seconds.
func await(t *testing.T, description string, poll func() (progress string, done bool)) {
	t.Helper()
	wait.Progress(t, description, func() (string, bool) {
		start := time.Now()
		progress, done := poll()
		if !done {
			time.Sleep(min(9*time.Since(start), 2*time.Second))
		}
		return progress, done
	})
}

func postgres(t *testing.T, program string, args ...string) {
	bin, err := embeddedpg.Bin()
	must(t, err)
	if out, err := exec.Command(filepath.Join(bin, program), args...).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", program, err, out)
	}
}

func (d *drill) deliver(t *testing.T, b bill) delivery {
	d.reference++
	return d.transmit(t, delivery{b.partner(), b.file(d.reference)})
}

func (d *drill) transmit(t *testing.T, x delivery) delivery {
	d.sent = append(d.sent, x)
	d.send(t, x.partner, x.file)
	return x
}

// issue sends invoice n and decides its fate.
func (d *drill) issue(t *testing.T, n int) {
	b := newBill(d.random, n)
	r := &record{entry: b.entry(), versions: 1, live: true, final: true}
	d.ledger[b.number] = r
	follow := func(what string, send func()) {
		if d.counts[what]++; d.random.IntN(4) == 0 {
			send()
		} else {
			d.later = append(d.later, send)
		}
	}
	fate := (n/len(vendors) + n%len(vendors)) % 5 // every vendor meets every fate, and two turns show them all
	if fate == 3 && b.format != "X12" && !b.credit && n%2 == 0 {
		b.account, r.versions, r.live = iban(int64(900000+n)), 0, false
		d.counts["blocked invoices"]++
	}
	first := d.deliver(t, b)
	switch {
	case b.format == "EDIFACT" && (fate == 0 || fate == 2):
		r.final, r.versions = false, 2
		follow("replacements", func() {
			b.function, b.items = "5", slices.Clone(b.items)
			b.items[0].quantity++
			r.entry = b.entry()
			d.deliver(t, b)
		})
	case b.format == "EDIFACT" && fate == 1:
		r.final = false
		follow("cancellations", func() {
			b.function, r.live = "1", false
			d.deliver(t, b)
		})
	case d.random.IntN(5) == 0:
		follow("exact resends", func() { d.send(t, first.partner, first.file) })
	case d.random.IntN(2) == 0 && (b.format == "EDIFACT" || b.format == "X12"):
		follow("resends in a new envelope", func() { d.deliver(t, b) })
	}
}

// kill ends one side while the trapped call is on its way to the ERP.
func (d *drill) kill(t *testing.T, trap *trap, gateway bool) {
	call := wait.Receive(t, "the gateway calls "+trap.method, trap.caught)
	var running sync.WaitGroup
	running.Go(call.Forward)
	time.Sleep(time.Duration(d.random.IntN(150)) * time.Millisecond)
	if gateway {
		d.counts["kills of the gateway"]++
		d.restart(t)
	} else {
		d.counts["kills of the ERP"]++
		must(t, d.Crash(t.Context()))
	}
	close(trap.released)
	running.Wait()
}

// noteBlocks marks the episodes whose blocks the restore will bring back or keep.
func (d *drill) noteBlocks(t *testing.T) {
	for _, p := range list[api.Payment](t, d.site, "/payments?status=blocked&") {
		if e := d.episodeOf[p.Number]; e != nil {
			e.blockedAtRestore = true
		}
	}
}

// restore follows the manual: the gateway starts on the restored database, an operator resumes outbound delivery, and the
// partners resend what they have sent since the backup.
func (d *drill) restore(t *testing.T, backup string, lost []delivery) {
	d.noteBlocks(t)
	must(t, d.gateway.Kill())
	d.database = pgtest.EmptyURL(t)
	postgres(t, "pg_restore", "--no-owner", "-d", d.database, backup)
	keepAnalysed(t, d.database)
	d.restart(t)
	d.call(t, http.MethodPost, "/outgoing/confirm", map[string]string{"note": "The original is shut down"}, nil)
	for _, x := range lost {
		d.send(t, x.partner, x.file)
	}
	d.counts["files lost by the restore"] = len(lost)
}

// rows returns the ERP's invoices by number, and fails at once if it has one twice or has a blocked one.
func (d *drill) rows(t *testing.T) (live map[string]erptest.Invoice, cancelled int) {
	all := d.invoices(t, func(i erptest.Invoice) bool {
		return i.Reference != "" && !d.keyed[i.ID] && d.episodeOf[i.Reference] == nil
	})
	live, seen := map[string]erptest.Invoice{}, map[string]int{}
	for _, i := range all {
		_, twice := live[i.Reference]
		if seen[i.Reference]++; d.ledger[i.Reference] == nil || seen[i.Reference] > d.ledger[i.Reference].versions || twice && i.State != "cancelled" {
			t.Fatalf("the ERP must not have %+v; the ledger has %+v", i, d.ledger[i.Reference])
		}
		if i.State == "cancelled" {
			cancelled++
		} else {
			live[i.Reference] = i
		}
	}
	return live, cancelled
}

func (d *drill) missing(t *testing.T) (n int) {
	live, _ := d.rows(t)
	for number, r := range d.ledger {
		if _, there := live[number]; r.live && !there {
			n++
		}
	}
	return n
}

// differences describes the invoices on which the ERP and the ledger disagree.
func (d *drill) differences(t *testing.T) (wrong []string) {
	live, _ := d.rows(t)
	for number, r := range d.ledger {
		if i, there := live[number]; there != r.live || there && (!r.matches(i) || i.Order != r.order ||
			r.paid != (i.State == "paid") || r.paid && i.Due != r.Due) {
			wrong = append(wrong, fmt.Sprintf("the ERP has %+v; the ledger has %+v", i, r))
		}
	}
	slices.Sort(wrong)
	return wrong
}

// pay pays one invoice that the gateway has finished handing over.
func (d *drill) pay(t *testing.T) {
	live, _ := d.rows(t)
	for _, h := range list[api.ERPHandover](t, d.site, "/erp/handovers?state=delivered&") {
		if r := d.ledger[h.Number]; r != nil && r.final && !r.paid && r.Currency == "EUR" && r.Total.IsPositive() {
			must(t, d.Pay(t.Context(), live[h.Number].ID))
			r.paid = true
			d.counts["payments"]++
			return
		}
	}
}

// compare checks the ERP's tables, and then the gateway's view, against the ledger.
func (d *drill) compare(t *testing.T) {
	d.refresh(t)
	await(t, "the gateway shows the payments", func() (string, bool) {
		paid := slices.DeleteFunc(list[api.ERPHandover](t, d.site, "/erp/handovers?"), func(h api.ERPHandover) bool {
			return h.ERPStatus != "paid" || d.episodeOf[h.Number] != nil
		})
		return fmt.Sprint(len(paid)), len(paid) == d.counts["payments"]
	})
	handovers := d.settle(t)
	live, cancelled := d.rows(t)
	wanted, booked, delivered := map[string]decimal.Decimal{}, map[string]decimal.Decimal{}, map[string]int{}
	for _, h := range handovers {
		if h.Problem != "" && d.episodeOf[h.Number] == nil {
			t.Errorf("%s is %s and needs an operator: %s %s %+v", h.Number, h.State, h.Problem, h.Detail, h.History)
		} else if h.State == "delivered" {
			delivered[h.Number]++
		}
	}
	for _, difference := range d.differences(t) {
		t.Error(difference)
	}
	for number, r := range d.ledger {
		i, there := live[number]
		if there != (delivered[number] == 1) {
			t.Errorf("the gateway shows %s as delivered %d times; the ERP has %+v", number, delivered[number], i)
		}
		if r.live {
			wanted[r.Currency] = wanted[r.Currency].Add(r.Total)
		}
	}
	for _, i := range live {
		booked[i.Currency] = booked[i.Currency].Add(i.Total)
	}
	if fmt.Sprint(wanted) != fmt.Sprint(booked) {
		t.Errorf("the ERP's totals are %v, and the ledger's %v", booked, wanted)
	}
	blocked := slices.DeleteFunc(list[api.Payment](t, d.site, "/payments?status=blocked&"), func(p api.Payment) bool {
		return d.episodeOf[p.Number] != nil
	})
	if len(blocked) != d.counts["blocked invoices"] {
		t.Errorf("%d invoices are blocked, want %d", len(blocked), d.counts["blocked invoices"])
	}
	d.comparePurchases(t)
	d.countFalseAlarms(t)
	lost, late := d.faults.count("lost responses"), d.faults.count("late requests")
	if lost == 0 || late == 0 || cancelled == 0 || d.counts["blocked invoices"] == 0 {
		t.Errorf("the drill has shown too little")
	}
	t.Logf("%d invoices with %v, %d lost responses and %d late requests", len(d.ledger), d.counts, lost, late)
	t.Logf("the ERP has %d invoices once each and %d cancelled drafts; its totals are %v, and the ledger's %v", len(live), cancelled, booked, wanted)
}

// countFalseAlarms checks that no invoice of the ledger is in the work queue if it is owed.
func (d *drill) countFalseAlarms(t *testing.T) {
	d.counts["false alarms"] = 0
	for number, items := range d.queue(t) {
		if r := d.ledger[number]; r != nil && r.live {
			d.counts["false alarms"]++
			t.Errorf("%s is sound, but is in the work queue: %q", number, items)
		}
	}
}

// faults disturbs the calls from the gateway to the ERP.
type faults struct {
	mu      sync.Mutex
	random  *rand.Rand
	counts  map[string]int
	writes  int
	armed   *trap
	stopped bool
	late    sync.WaitGroup
}

// trap holds one call until a side has been killed, and then cuts its connection.
type trap struct {
	method   string
	skip     int
	caught   chan *erptest.Call
	released chan struct{}
}

// trap catches a call of method, after skip others.
func (f *faults) trap(method string, skip int) *trap {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.armed = &trap{method, skip, make(chan *erptest.Call, 1), make(chan struct{})}
	return f.armed
}

func (f *faults) count(what string) int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.counts[what]
}

// stop ends the faults, and waits for the late requests.
func (f *faults) stop() {
	f.mu.Lock()
	f.stopped = true
	f.mu.Unlock()
	f.late.Wait()
}

func (f *faults) intercept(call *erptest.Call) (answer bool) {
	switch trap, fault := f.choose(call); {
	case trap != nil:
		trap.caught <- call
		select {
		case <-trap.released:
		case <-time.After(2 * wait.Stall): // the test has failed
		}
		return false
	case fault == "lost responses":
		call.Forward()
		return false
	default:
		return fault == ""
	}
}

// choose decides the fate of a call. Of the calls that write, one in 13 loses its response, and one in 29 is cut off but
// reaches the ERP up to ten seconds later, when the gateway has usually moved on.
func (f *faults) choose(call *erptest.Call) (caught *trap, fault string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.stopped || !isWrite(call) {
		return nil, ""
	}
	if f.armed != nil && f.armed.method == call.Method {
		if f.armed.skip--; f.armed.skip < 0 {
			caught, f.armed = f.armed, nil
			return caught, ""
		}
	}
	switch f.writes++; {
	case f.writes%13 == 0:
		fault = "lost responses"
	case f.writes%29 == 0:
		fault = "late requests"
		delay := time.Duration(f.random.IntN(10_000)) * time.Millisecond
		f.late.Go(func() {
			time.Sleep(delay)
			call.Forward()
		})
	}
	f.counts[fault]++
	return nil, fault
}
