//go:build integration && long && linux

package drill_test

import (
	"fmt"
	"slices"
	"sync"

	"github.com/edigw/edigw/internal/testkit/orderchain"
)

// oracle knows only what is owed, what people have decided and what the ERP has booked.
type oracle struct {
	*history

	mu         sync.Mutex
	today      int
	sent       map[*invoice]bool
	decided    map[*invoice]bool // a clerk has carried out its verdict
	entries    map[*orderchain.Debt][]*entry
	bookings   int
	violations []string
}

func newOracle(h *history) *oracle {
	return &oracle{history: h, sent: map[*invoice]bool{}, decided: map[*invoice]bool{}, entries: map[*orderchain.Debt][]*entry{}}
}

// locked calls f with the lock held. Only book, live and excess need that from their caller.
func (o *oracle) locked(f func()) {
	o.mu.Lock()
	defer o.mu.Unlock()
	f()
}

func (o *oracle) report(violations ...string) {
	o.locked(func() { o.violations = append(o.violations, violations...) })
}

func (o *oracle) describe(i *invoice, problem string) string {
	return fmt.Sprintf("day %d: %s (%s, of day %d) %s", o.today, i.number, i.debt.Kind, i.day, problem)
}

// book records and judges a new entry. A wrong booking counts even if it is withdrawn later.
func (o *oracle) book(e *entry) {
	twice := o.live(e.invoice) != nil
	o.entries[e.debt] = append(o.entries[e.debt], e)
	o.bookings++
	var problem string
	switch {
	case twice:
		problem = "is booked twice"
	case e.verdict == toReject && o.decided[e.invoice]:
		problem = "is booked after its rejection"
	case e.verdict == toRelease && !o.decided[e.invoice]:
		problem = "is booked before its release"
	case e.verdict == toCancel && o.today > e.day:
		problem = "is booked after its cancellation"
	case e.verdict != toReject && !e.netted && o.excess(e.debt) > 0:
		problem = "is booked, and exceeds what is owed by " + euros(o.excess(e.debt))
	default:
		return
	}
	o.violations = append(o.violations, o.describe(e.invoice, problem))
}

func (o *oracle) live(i *invoice) *entry {
	for _, e := range o.entries[i.debt] {
		if e.invoice == i && e.isLive() {
			return e
		}
	}
	return nil
}

func (o *oracle) excess(d *orderchain.Debt) int {
	cents := -d.Owed - d.Tolerance
	for _, e := range o.entries[d] {
		if e.isLive() {
			cents += e.amount
		}
	}
	return cents
}

// outstanding describes what has to happen before the day's payment run. queued has the numbers in the work queue.
func (o *oracle) outstanding(queued map[string]bool) (problems []string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for i := range o.sent {
		switch e := o.live(i); {
		case e != nil && i.netted && o.excess(i.debt) > 0:
			problems = append(problems, o.describe(i, "is booked without the credit that offsets it"))
		case queued[i.number]:
		case i.owed && e == nil:
			problems = append(problems, o.describe(i, "is owed, but neither booked nor in the queue"))
		case i.owed && e.amount != i.cents:
			problems = append(problems, o.describe(i, fmt.Sprintf("is booked with %d cents instead of %d", e.amount, i.cents)))
		case e != nil && (i.verdict == toReject || i.verdict == toCancel):
			problems = append(problems, o.describe(i, "has been rejected or cancelled, but is payable and not in the queue"))
		}
	}
	slices.Sort(problems)
	return problems
}
