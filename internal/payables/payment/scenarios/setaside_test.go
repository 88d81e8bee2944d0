package scenarios_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

const firstSupplier = webtest.Supplier(0)

// orderAndBill receives an order for each name, and its invoice. edit may change the text of the invoice.
func (r *rig) orderAndBill(edit func(string) string, names ...string) {
	for _, name := range names {
		r.Receive(firstSupplier.ID(), "", webtest.Trade{Type: "ORDERS", Number: "PO-" + name, Quantity: 10 + r.reference}.Text(firstSupplier))
		r.Match()
		invoice := webtest.Trade{Type: "INVOIC", Number: name, Day: 3, Header: "RFF+ON:PO-" + name + "'", Quantity: 10 + r.reference}
		r.Receive(firstSupplier.ID(), "", edit(invoice.Text(firstSupplier)))
		r.reference++
	}
}

// billThree leaves the invoices A0, B0 and C0 of one partner unmatched, in one page of events.
func (r *rig) billThree() {
	r.addSuppliers(0, 1)
	for _, kind := range []string{"ORDERS", "INVOIC"} {
		r.Match()
		for i, name := range []string{"A0", "B0", "C0"} {
			d := webtest.Trade{Type: kind, Number: "PO-" + name, Quantity: 10 + i}
			if kind == "INVOIC" {
				d.Number, d.Day, d.Header = name, 3, "RFF+ON:PO-"+name+"'"
			}
			r.Receive(firstSupplier.ID(), "", d.Text(firstSupplier))
		}
	}
}

func (r *rig) expectNothingSetAside() {
	r.T.Helper()
	if items := r.SetAside(); len(items) > 0 {
		r.T.Errorf("still set aside: %+v", items)
	}
}

func TestMatchingSetsAFailingInvoiceAside(t *testing.T) {
	webtest.EachFault(t, func(t *testing.T, fault func() error) {
		r := newRig(t)
		r.billThree()
		r.RunUntilSetAside(r.Plant(matching.Job, "B0", fault), r.Matcher().Pass)
		r.Assess()
		r.expect("A0 released", "B0 blocked! "+payment.OrderNotCompared, "C0 released")
		r.RetrySetAside("B0")
		r.AssessWithoutMatching()
		r.expect("A0 released", "B0 blocked! "+payment.OrderNotCompared, "C0 released")
		r.Assess()
		r.expect("A0 released", "B0 released", "C0 released")
		r.expectNothingSetAside()
	})
}

func TestAnInvoiceIsBlockedWhileItsOrderIsSetAside(t *testing.T) {
	r := newRig(t)
	r.addSuppliers(0, 1)
	r.trade(0, 1, "A")
	order := r.One(`select number from document where class = 'order'`)
	r.RunUntilSetAside(r.Plant(matching.Job, order, func() error { return errors.New("planted") }), r.Matcher().Pass)
	r.Assess()
	r.expect("A0 blocked! " + payment.OrderNotCompared)
	r.RetrySetAside(order)
	r.Assess()
	r.expect("A0 released")
}

func TestPaymentSetsAFailingInvoiceAside(t *testing.T) {
	webtest.EachFault(t, func(t *testing.T, fault func() error) {
		r := newRig(t)
		r.billThree()
		r.Match()
		payments := &payment.Projection{Store: r.Services.Payments, Matcher: r.Matcher()}
		r.RunUntilSetAside(r.Plant(payment.Job, "B0", fault), payments.Pass)
		r.Assess()
		r.expect("A0 released", "C0 released")
		r.RetrySetAside("B0")
		r.Assess()
		r.expect("A0 released", "B0 released", "C0 released")
		r.expectNothingSetAside()
	})
}

func TestAnOperatorRejectsAnInvoiceThatPaymentHasSetAside(t *testing.T) {
	r := newRig(t)
	r.billThree()
	r.Match()
	payments := &payment.Projection{Store: r.Services.Payments, Matcher: r.Matcher()}
	r.RunUntilSetAside(r.Plant(payment.Job, "B0", func() error { panic("planted") }), payments.Pass)
	r.decide(accounts.Operator, "release", "", http.StatusNotFound, "B0")
	r.decide(accounts.Operator, "reject", "", http.StatusOK, "B0")
	r.expect("A0 released", "B0 rejected", "C0 released")
	r.expectNothingSetAside()
	r.MustExec(`update payment set due = true`)
	r.Assess()
	r.expect("A0 released", "B0 rejected", "C0 released")
}

func TestAnOrderIsNotSetAsideForItsEarlierInvoice(t *testing.T) {
	for _, faulty := range []string{"A0", "PO-1"} {
		t.Run(faulty, func(t *testing.T) {
			r := newRig(t)
			r.addSuppliers(0, 1)
			for i, number := range []string{"A0", "B7"} {
				invoice := webtest.Trade{Type: "INVOIC", Number: number, Day: 3 + i, Header: "RFF+ON:PO-1'", Quantity: 4 + 2*i}
				r.Receive(firstSupplier.ID(), "", invoice.Text(firstSupplier))
			}
			r.Match()
			r.Receive(firstSupplier.ID(), "", webtest.Trade{Type: "ORDERS", Number: "PO-1", Quantity: 10}.Text(firstSupplier))
			ctx, matcher := r.Plant(matching.Job, faulty, func() error { panic("planted") }), r.Matcher()
			r.AwaitFeed()
			wait.Until(t, "only the faulty document is set aside", func() bool {
				more, _ := matcher.Pass(ctx)
				return !more && r.One(`select coalesce(string_agg(number || ' ' || (retry_at > now()), ''), '')
					from job_set_aside join document on document_id = subject_id`) == faulty+" true"
			})
			r.MustExec(`update job_set_aside set retry_at = null`)
			r.Assess()
			r.expect("A0"+uncompared, "B7"+uncompared)
			r.RetrySetAside(faulty)
			r.Assess()
			r.expect("A0 released", "B7 released")
		})
	}
}

// replacingSummary returns an edit that inserts lines into an invoice, and replaces its totals.
func replacingSummary(lines, totals string) func(string) string {
	return func(text string) string {
		head, _, _ := strings.Cut(text, "UNS+S'")
		_, message, _ := strings.Cut(head, "UNH+")
		reference, _, _ := strings.Cut(message, "+")
		added := lines + "UNS+S'" + totals
		return fmt.Sprintf("%s%sUNT+%d+%s'%s", head, added, strings.Count(message+added, "'")+1, reference, text[strings.Index(text, "UNZ+"):])
	}
}

func TestExtremeInvoicesLeaveNoJobStalled(t *testing.T) {
	r := newRig(t)
	r.addSuppliers(0, 1)
	random := rand.New(rand.NewPCG(75, 1))
	amount := func() string {
		values := []string{"0", "-1", "1", "0.000000000000000001", "99999999999999999999", "-99999999999999999999", "428.40"}
		return values[random.IntN(len(values))]
	}
	text := func() string {
		letters := make([]byte, []int{1, 35, 3200}[random.IntN(3)])
		for i := range letters {
			letters[i] = 'A' + byte(random.IntN(26))
		}
		return string(letters)
	}
	jobs := r.newJobs()
	matcher, aggregator := r.Matcher(), r.Aggregator()
	catchUp := func() {
		r.AwaitFeed()
		wait.Until(t, "the jobs have caught up", func() bool {
			matchMore, errMatch := matcher.Pass(t.Context())
			payMore, errPay := jobs.payments.Pass(t.Context())
			planMore, errPlan := r.Services.ERP.Plan(t.Context())
			r.MustExec(`update job_set_aside set retry_at = null where retry_at > now()`)
			return !matchMore && !payMore && !planMore && errors.Join(errMatch, errPay, errPlan, aggregator.CatchUp(t.Context())) == nil
		})
	}
	r.orderAndBill(replacingSummary("", "MOA+125:99999999999999999999'MOA+77:428.40'MOA+113:100'MOA+9:328.40'"), "RATIO")
	catchUp()
	r.expectNothingSetAside()
	r.expect("RATIO blocked! " + payment.TotalsDiffer)
	const cases = 15
	for i := range cases {
		var lines strings.Builder
		for n := range []int{0, 3, 200}[random.IntN(3)] {
			fmt.Fprintf(&lines, "LIN+%d++%s:SA'QTY+47:%s'MOA+203:%s'PRI+AAA:%s'", n+2, text(), amount(), amount(), amount())
		}
		summary := replacingSummary(lines.String(), fmt.Sprintf("MOA+125:%s'MOA+77:%s'MOA+113:%s'MOA+9:%s'", amount(), amount(), amount(), amount()))
		r.orderAndBill(func(s string) string { return summary(strings.Replace(s, ":EUR:", ":"+text()+":", 1)) }, fmt.Sprint("X", i))
		catchUp()
	}
	r.orderAndBill(func(s string) string { return s }, "LAST")
	catchUp()
	if got := r.One(`select string_agg(number || ' ' || (status = 'released'), ', ' order by number) from payment
		where number in ('LAST', 'RATIO')`); got != "LAST true, RATIO false" {
		t.Errorf("released: %s", got)
	}
	if got := r.One(`select (count(*) > 10)::text || ' ' || count(*) filter (where
			not exists (select from payment p where p.document_id = d.document_id and not p.due) and
			not exists (select from job_set_aside s where s.subject_id = d.document_id))
		from document d where class = 'invoice'`); got != "true 0" {
		t.Errorf("most invoices were accepted, and those neither checked nor set aside: %s", got)
	}
	r.expectNothingSetAside()
}
