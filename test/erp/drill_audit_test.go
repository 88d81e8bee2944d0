//go:build integration && long && linux

package erp_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/testkit/erptest"
)

// rule names a way in which an episode can end badly.
type rule string

const (
	notOnce    rule = "not booked once"
	overpaid   rule = "overpaid"
	billable   rule = "billable again"
	falseAlarm rule = "false alarm"
	termLost   rule = "term lost"
)

var rules = []rule{notOnce, overpaid, billable, falseAlarm, termLost}

type violation struct {
	*episode
	rule   rule
	detail string
}

func (v violation) String() string {
	return fmt.Sprintf("%s (%s): %s: %s", v.invoice.number, v.name, v.rule, v.detail)
}

// audit judges the episodes by the ERP's tables and the documents that were sent. Of the gateway, it knows only which
// documents are in the work queue.
type audit struct {
	payables  map[string][]erptest.Invoice // by reference, without the cancelled ones
	balances  map[string]erptest.Balance   // by order
	terms     map[int64]erptest.InvoiceTerm
	items     map[string][]string // by document number
	discounts bool                // the ERP's payment terms can have a cash discount

	violations []violation
}

func (d *drill) audit(t *testing.T) *audit {
	a := &audit{payables: map[string][]erptest.Invoice{}, balances: map[string]erptest.Balance{},
		terms: map[int64]erptest.InvoiceTerm{}, items: d.queue(t), discounts: d.discounts}
	for _, i := range d.invoices(t, func(i erptest.Invoice) bool { return i.State != "cancelled" }) {
		a.payables[i.Reference] = append(a.payables[i.Reference], i)
	}
	balances, err := d.bulk.Balances(t.Context())
	must(t, err)
	for _, b := range balances {
		a.balances[b.Order] = b
	}
	terms, err := d.bulk.InvoiceTerms(t.Context())
	must(t, err)
	for _, term := range terms {
		a.terms[term.Invoice] = term
	}
	for _, e := range d.episodes {
		a.checkPayables(e)
		a.checkOrder(e)
		a.checkAlarms(e)
		a.checkTerm(e)
	}
	return a
}

func (a *audit) report(e *episode, r rule, format string, args ...any) {
	a.violations = append(a.violations, violation{e, r, fmt.Sprintf(format, args...)})
}

func (a *audit) itemsOf(e *episode) (items []string) {
	for _, b := range e.sent {
		items = append(items, a.items[b.number]...)
	}
	return items
}

func (a *audit) payablesOf(e *episode) (payables []erptest.Invoice) {
	for _, b := range e.sent {
		payables = append(payables, a.payables[b.number]...)
	}
	return payables
}

// checkPayables requires one payable with the right amounts for each document. A queue item excuses only a missing one.
func (a *audit) checkPayables(e *episode) {
	for _, b := range e.sent {
		rows := a.payables[b.number]
		switch {
		case len(rows) == 0 && len(a.itemsOf(e)) == 0:
			a.report(e, notOnce, "%s has neither a payable nor a queue item", b.number)
		case len(rows) > 1, len(rows) == 1 && !b.entry().matches(rows[0]):
			a.report(e, notOnce, "the ERP has %+v for %+v", rows, b.entry())
		}
	}
}

// checkOrder requires a queue item if more is payable than was received, or if the ERP would bill the order again. Each
// invoice covers all that was received.
func (a *audit) checkOrder(e *episode) {
	payables := a.payablesOf(e)
	if e.invoice.order == "" || len(payables) == 0 || len(a.itemsOf(e)) > 0 {
		return
	}
	net := decimal.Zero
	for _, i := range payables {
		net = net.Add(i.Total).Sub(i.Tax)
	}
	balance := a.balances[e.invoice.order]
	if received := balance.Received.Round(2); net.GreaterThan(received) {
		a.report(e, overpaid, "%s is payable or paid for goods worth %s", net, received)
	}
	if open := balance.Billable.Round(2); !open.IsZero() {
		a.report(e, billable, "the ERP would still bill or refund %s of order %s", open, balance.Order)
	}
}

func (a *audit) checkAlarms(e *episode) {
	// An item is the only way to keep a discount that the ERP cannot store.
	needsItem := !e.sound || e.blockedAtRestore || e.stated && !a.discounts
	if items := a.itemsOf(e); e.stopped != "" {
		a.report(e, falseAlarm, "the invoice was still sound: %s", e.stopped)
	} else if len(items) > 0 && !needsItem {
		a.report(e, falseAlarm, "%s", strings.Join(items, "; "))
	}
}

func (a *audit) checkTerm(e *episode) {
	rows := a.payables[e.invoice.number]
	if e.term.Name == "" || len(rows) != 1 {
		return
	}
	want := erptest.InvoiceTerm{Invoice: rows[0].ID, Name: e.term.Name}
	if a.discounts {
		want.Discounted = e.invoice.total().percent(100 - e.term.Percent).decimal() // Odoo rounds this amount
		want.DiscountUntil = e.invoice.issued.AddDate(0, 0, e.term.DiscountDays).Format(time.DateOnly)
	}
	if got := a.terms[rows[0].ID]; fmt.Sprint(got) != fmt.Sprint(want) {
		a.report(e, termLost, "the payable has %+v, want %+v", got, want)
	} else if e.stated && !a.discounts && len(a.itemsOf(e)) == 0 {
		a.report(e, termLost, "the ERP cannot store the discount, and no queue item says so")
	}
}

// table counts the episodes of each story, their payables, those in the work queue, and the violations of each rule.
func (a *audit) table(episodes []*episode) string {
	var out text
	w := tabwriter.NewWriter(&out, 0, 0, 2, ' ', 0)
	header := []string{"story", "runs", "payables", "queued"}
	for _, r := range rules {
		header = append(header, string(r))
	}
	lines := []string{strings.Join(header, "\t")}
	for _, s := range stories[:min(len(stories), len(episodes))] {
		var runs, payables, queued int
		for _, e := range episodes {
			if e.name == s.name {
				runs++
				payables += len(a.payablesOf(e))
				queued += min(1, len(a.itemsOf(e)))
			}
		}
		line := fmt.Sprintf("%s\t%d\t%d\t%d", s.name, runs, payables, queued)
		for _, r := range rules {
			others := func(v violation) bool { return v.name != s.name || v.rule != r }
			line += fmt.Sprint("\t", len(slices.DeleteFunc(slices.Clone(a.violations), others)))
		}
		lines = append(lines, line)
	}
	_, _ = fmt.Fprintln(w, strings.Join(lines, "\n")) // writes to memory
	_ = w.Flush()
	return out.String()
}

// compareEpisodes waits until the audit passes. The gateway has read the books after the last event, and has come to rest,
// so an early pass hides no later item.
func (d *drill) compareEpisodes(t *testing.T) {
	a := d.audit(t)
	defer func() { t.Logf("the stories ended as follows:\n%s", a.table(d.episodes)) }()
	await(t, "every story has ended well", func() (string, bool) {
		a = d.audit(t)
		var progress text
		for _, v := range a.violations {
			progress.add("%s\n", v)
		}
		return progress.String(), len(a.violations) == 0
	})
	for _, e := range d.episodes[:min(len(stories), len(d.episodes))] {
		for _, item := range a.itemsOf(e) {
			t.Logf("%s: %s", e.name, item)
		}
	}
}
