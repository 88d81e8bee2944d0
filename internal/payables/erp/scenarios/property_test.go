//go:build integration && long

package scenarios_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"testing"

	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

var seeds = flag.Int("seeds", 2, "number of seeds for each kind of ERP in TestEveryReleasedInvoiceIsBookedOnce")

// tally counts the invoices, and those that an operator had to look up.
type tally struct{ released, unknown, absent, unprovoked int }

// world plays a supplier, a failing ERP and an operator who answers truthfully.
type world struct {
	*rig
	*tally
	random   *rand.Rand
	open     []string // the numbers that can be replaced or cancelled
	total    int      // unique to each version
	sent     []string // since the backup
	restore  func()
	restored bool
	troubled map[string]bool // the numbers that have had an uncertain attempt
	calm     bool
}

func TestEveryReleasedInvoiceIsBookedOnce(t *testing.T) {
	for _, answers := range []string{erptest.Lookup, erptest.Repeatable, erptest.Blind} {
		var n tally
		for seed := range *seeds {
			t.Run(fmt.Sprint(answers, "/", seed), func(t *testing.T) {
				w := &world{rig: newRig(t, answers), tally: &n, random: rand.New(rand.NewPCG(uint64(seed), 53)), troubled: map[string]bool{}}
				w.play(seed%2 == 1)
			})
		}
		t.Logf("%s: %d released invoices; %d unknown results, of which %d had not arrived and %d had no cause",
			answers, n.released, n.unknown, n.absent, n.unprovoked)
		if n.unprovoked > 0 || answers == erptest.Lookup && n.unknown > 0 {
			t.Errorf("%s: needless unknown results: %+v", answers, n)
		}
	}
}

func (w *world) play(withRestores bool) {
	w.ERP.Next, w.ERP.Committed = w.fault, func(b *erptest.Booking) {
		if twin := w.ERP.Find(func(o *erptest.Booking) bool {
			return o != b && o.Invoice.Number == b.Invoice.Number && o.Live()
		}); twin != nil {
			w.T.Errorf("invoice %s is booked twice, with totals %s and %s", b.Invoice.Number, twin.Total, b.Total)
		}
	}
	w.send(invoice{}) // its account becomes the trusted one
	w.HandOver()
	for step := range 70 {
		switch {
		case withRestores && step%30 == 10:
			w.restore, w.sent = w.backup(), nil
		case withRestores && step%30 == 29:
			w.restore()
			w.restored = true
			for _, text := range w.sent {
				if w.Receive("acme", "", text); w.random.IntN(2) == 0 {
					w.work()
				}
			}
		}
		w.step()
	}
	w.calm = true
	for range 6 {
		w.operate()
		w.HandOver()
	}
	w.verify()
}

func (w *world) step() {
	switch n := w.random.IntN(20); {
	case n < 5:
		w.send(invoice{})
	case n < 6:
		w.send(invoice{account: otherAccount})
	case n < 9 && len(w.open) > 1:
		w.send(invoice{number: w.open[1+w.random.IntN(len(w.open)-1)], function: "5"})
	case n < 10 && len(w.open) > 1:
		i := 1 + w.random.IntN(len(w.open)-1)
		w.send(invoice{number: w.open[i], function: "1"})
		w.open = slices.Delete(w.open, i, i+1)
	case n < 11 && len(w.sent) > 0:
		w.Receive("acme", "", w.sent[w.random.IntN(len(w.sent))])
	case n < 12:
		w.ERP.Settle()
		w.PollERP()
	case n < 13:
		w.operate()
	case n < 14: // the payment statuses lag
		w.RunERPTasks(3)
	default:
		w.work()
	}
}

func (w *world) work() {
	w.Assess()
	w.PlanHandovers()
	w.RunERPTasks(w.random.IntN(6))
}

func (w *world) send(x invoice) {
	w.total++
	if x.total = 100 + w.total; x.number == "" {
		if x.number = fmt.Sprintf("RE-%d", 1000+37*w.total); x.account == "" {
			w.open = append(w.open, x.number)
		}
	}
	text := w.text(x)
	w.sent = append(w.sent, text)
	w.Receive("acme", "", text)
}

// fault checks that a delivery is of a live, released invoice, and chooses its fate.
func (w *world) fault(x *adapter.Invoice) erptest.Fault {
	if got := w.One(`
		select coalesce(string_agg(p.status, ''), 'unknown') from payment p join document d using (partner_id, document_id)
		where d.superseded_by is null and d.cancelled_by is null and p.amount = ` + x.Total.String()); got != "released" {
		w.T.Errorf("invoice %s of %s is delivered although it is %s", x.Number, x.Total, got)
	}
	if w.calm || w.random.IntN(2) == 0 {
		return erptest.None
	}
	f := erptest.Down + erptest.Fault(w.random.IntN(int(erptest.CrashAfter)))
	w.troubled[x.Number] = w.troubled[x.Number] || f != erptest.Down
	return f
}

// operate works through the queue.
func (w *world) operate() {
	w.ERP.Settle()
	for _, h := range w.handovers() {
		own := w.ERP.Find(func(b *erptest.Booking) bool { return b.Invoice.ID == h.Ref.ID })
		switch h.Problem {
		case erp.UnknownResult:
			if w.unknown++; !w.restored && !w.troubled[h.Ref.Number] {
				w.unprovoked++
			}
			if own != nil {
				w.decide(http.StatusOK, erp.Arrived, h.Document)
			} else {
				w.absent++
				w.decide(http.StatusOK, erp.Resend, h.Document)
			}
		case erp.RemoveEntry:
			own.Status = documents.Refused
			w.decide(http.StatusOK, erp.Done, h.Document)
		}
	}
}

// verify compares the ERP's books with the released invoices.
func (w *world) verify() {
	var live []string
	for _, b := range w.ERP.Bookings {
		if b.Live() {
			live = append(live, b.Invoice.Number+"="+b.Total.Decimal().String())
		}
	}
	slices.Sort(live)
	want := w.One(`select '[' || string_agg(number || '=' || amount::int, ' ' order by number collate "C") || ']' from payment where status = 'released'`)
	if w.released += len(live); fmt.Sprint(live) != want {
		w.T.Errorf("the ERP has\n%v, but the released invoices are\n%v", live, want)
	}
	for _, h := range w.handovers() {
		if h.Problem != "" || h.State != erp.Delivered && h.State != erp.Withdrawn && h.State != erp.NotSent {
			w.T.Errorf("invoice %s is left %s: %s %s", h.Ref.Number, h.State, h.Problem, h.Detail)
		}
	}
}
