package scenarios_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/projection/indexes"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func plantedError() error { return errors.New("planted") }

func (r *rig) hang() error {
	<-r.T.Context().Done()
	return r.T.Context().Err()
}

func (r *rig) newPayments() *payment.Projection {
	return &payment.Projection{Store: r.Services.Payments, Matcher: r.Matcher()}
}

func (r *rig) jobsWithSetAside() string {
	return r.One(`select coalesce(string_agg(job || ' ' || subject, ', ' order by job), '') from job_set_aside`)
}

func TestARetryWaitsWhilePaymentChecksAreOff(t *testing.T) {
	r := newRig(t)
	r.billThree()
	r.RunUntilSetAside(r.Plant(matching.Job, "B0", plantedError), r.Matcher().Pass)
	r.RetrySetAside("B0")
	r.MustExec(`insert into job_set_aside (job, subject_id, subject, partner_id, error)
		select 'search_index', subject_id, subject, partner_id, error from job_set_aside`)
	setChecks := func(value string) {
		r.MustApply(strings.Replace(firstSupplier.Configuration(), "kind: Organisation\n", "kind: Organisation\npayment_checks: "+value+"\n", 1))
	}
	setChecks("off")
	r.Assess()
	r.is("kept", r.jobsWithSetAside(), "matching document, search_index document")
	if list, err := projection.ListSetAside(t.Context(), r.Pool, ""); err != nil || len(list) != 1 || list[0].Job != "search_index" {
		t.Errorf("reported: %+v (error %v)", list, err)
	}
	setChecks("on")
	r.Assess()
	r.is("after the retry", r.jobsWithSetAside(), "search_index document")
	r.is("compared", r.One(`select count(*)::text from match_link join document using (document_id) where document.number = 'B0'`), "1")
}

func TestAHangingHeldInterchangeStopsNoPayment(t *testing.T) {
	r := newRig(t)
	r.Receive("acme", "", webtest.Invoice{Reference: "D", Number: "DRIFT", Total: "100.00"}.Text())
	r.Receive("acme", "", webtest.Invoice{Reference: "D", Number: "DRIFT", Total: "119.00"}.Text())
	r.MustExec(`update delivery set document_numbers = null`)
	ctx := projection.WithFaults(t.Context(), projection.Faults{Timeout: 1500 * time.Millisecond,
		Inject: func(job string, _ []projection.Document) error {
			if job == indexes.NumbersJob {
				return r.hang()
			}
			return nil
		}})
	payments := r.newPayments()
	payments.IndexHeld = indexes.Indexer{Gateway: r.Gateway}.HeldNumbers
	r.AwaitFeed()
	if _, err := payments.Pass(ctx); err != nil {
		t.Error(err)
	}
	r.is("set aside", r.jobsWithSetAside(), "number_index delivery")
	r.is("decided", r.One(`select count(*)::text from payment where status <> 'pending'`), "1")
}

func TestAnInvoiceWaitsForTheNextIndexingOfHeldOrders(t *testing.T) {
	r := newRig(t)
	bill := func(number, total string) {
		r.Receive("acme", "", webtest.Invoice{Reference: number, Number: number, Total: total}.Text())
		r.AwaitFeed()
	}
	bill("A1", "100.00")
	payments := r.newPayments()
	payments.IndexHeld = func(context.Context) error { bill("B7", "700.00"); return nil }
	if _, err := payments.Pass(t.Context()); err != nil {
		t.Fatal(err)
	}
	r.is("before", r.One(`select string_agg(number, ' ') from payment`), "A1")
	payments.IndexHeld = func(context.Context) error { return nil }
	if _, err := payments.Pass(t.Context()); err != nil {
		t.Fatal(err)
	}
	r.is("after", r.One(`select string_agg(number, ' ' order by number) from payment`), "A1 B7")
}

func TestAFailureWhileMatchingCatchesUpIsNotThatOfPayment(t *testing.T) {
	r := newRig(t)
	r.billThree()
	r.Assess()
	r.MustExec(`update payment set due = true where number = 'A0';
		update match_cursor set checked_xid = default, written_xid = pg_current_xact_id()::xid`)
	ctx, payments := r.Plant(matching.Job, "B0", r.hang), r.newPayments()
	wait.Until(t, "a document is set aside", func() bool {
		_, _ = payments.Pass(ctx) // it reports the planted fault
		return r.jobsWithSetAside() != ""
	})
	r.is("set aside", r.jobsWithSetAside(), "matching document")
	r.RetrySetAside("B0")
}

func TestAFailingInvoiceInTheBacklogIsSetAside(t *testing.T) {
	for name, backlog := range map[string]string{
		"with a status":    `update payment set has_bill = null`,
		"without a status": `insert into payment_bill_backlog values ('acme')`,
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			r.receive(invoice{number: "FIRST", total: 3}, invoice{number: "BAD", total: 10}, invoice{number: "LAST", total: 12})
			r.MustExec(`truncate payment_bill, payment_bill_key, payment_bill_alias;` + backlog)
			r.Receive("acme", "", webtest.Invoice{Reference: "N", Number: "NEW", Total: "100.00"}.Text())
			other := webtest.Supplier(1)
			r.MustApply(other.Configuration())
			r.Receive(other.ID(), "", webtest.Trade{Type: "INVOIC", Number: "ELSEWHERE", Quantity: 1}.Text(other))
			decided := func() string {
				return r.One(`select string_agg(number, ' ' order by number) from payment where status <> 'pending'`)
			}
			r.RunUntilSetAside(r.Plant(payment.BacklogJob, "BAD", plantedError), r.newPayments().Pass)
			r.Assess()
			r.is("while it is set aside", decided(), "BAD ELSEWHERE FIRST LAST")
			r.RetrySetAside("BAD")
			r.Assess()
			r.is("after the retry", decided(), "BAD ELSEWHERE FIRST LAST NEW")
			r.is("bills", r.One(`select count(*)::text from payment_bill`), "5")
			r.expectNothingSetAside()
		})
	}
}

func TestAFailingBacklogOfMatchingBecomesAQueueItem(t *testing.T) {
	r := newRig(t)
	r.addSuppliers(0, 1)
	r.trade(0, 1, "A")
	r.MustExec(`alter table match_reference add constraint planted check (class <> 'order')`)
	r.RunUntilSetAside(t.Context(), r.Matcher().Pass)
	r.Assess()
	r.expect("A0 pending")
	list, err := projection.ListSetAside(t.Context(), r.Pool, "")
	if err != nil || !slices.ContainsFunc(list, func(s projection.SetAside) bool {
		return s.Subject == projection.Backlog && s.Partner == firstSupplier.ID()
	}) {
		t.Errorf("reported: %+v (error %v)", list, err)
	}
	r.MustExec(`alter table match_reference drop constraint planted`)
	r.RetrySetAside("")
	r.Assess()
	r.expect("A0 released")
	r.expectNothingSetAside()
}
