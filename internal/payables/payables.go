// Package payables is the optional accounts payable layer above the gateway: matching, payment release, responses to
// suppliers and the hand-over to an ERP. It applies to the organisations that have payment_checks on.
//
// This file lists everything that the layer adds to a gateway: jobs, purge steps and recovery. Its queue kinds are in
// internal/api/invoicequeue. The core imports neither this package nor those below it; imports_test.go has
// the exceptions.
package payables

import (
	"context"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/books"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/payables/invoices"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/payables/respond"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/projection/conversion"
	"github.com/edigw/edigw/internal/projection/lost"
	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/internal/store/expiry"
)

// Layer holds the stores of one gateway process.
type Layer struct {
	Gateway    *gateway.Gateway
	Payments   *payment.Store
	Responses  *respond.Responder
	ERP        *erp.Store
	NewMatcher func() *matching.Matcher
}

// The jobs that a caller may wait for, in the order in which an invoice passes them.
const (
	MatchingJob = matching.Job
	PaymentJob  = payment.Job
	ERPJob      = erp.PlanningJob
)

// Jobs returns the background jobs. docs/erp/reference/metrics.md lists their names.
func (l *Layer) Jobs(log ReceiptLog) []projection.Projection {
	checks := l.checksFeature()
	anERP := &projection.Feature{Used: l.ERP.Used}
	return []projection.Projection{
		{Name: MatchingJob, Feature: checks, Interval: time.Second, Pass: l.NewMatcher().Follow},
		{Name: PaymentJob, Feature: checks, After: MatchingJob, Interval: 2 * time.Second, Pass: l.paymentPass(log)},
		{Name: respond.Job, Feature: checks, Interval: time.Second, Pass: l.Responses.Pass},
		{Name: ERPJob, Feature: anERP, After: PaymentJob, Interval: 2 * time.Second, Pass: l.ERP.Plan},
		{Name: erp.StatusJob, Feature: anERP, Interval: 2 * time.Second, Pass: l.ERP.Poll},
		{Name: erp.SuppliersJob, Feature: anERP, Interval: 2 * time.Second, Pass: l.ERP.LoadSuppliers},
		{Name: erp.BooksJob, Feature: anERP, After: PaymentJob, Interval: 2 * time.Second, Pass: l.ERP.FollowBooks},
		{Name: erp.ReconcileJob, Feature: anERP, Interval: 2 * time.Second, Pass: l.ERP.Reconcile},
		{Name: erp.HealthJob, Feature: anERP, Interval: 5 * time.Second, Pass: (&erp.HealthWatcher{Store: l.ERP}).Pass},
		{Name: erp.OriginalsJob, Feature: anERP, Interval: 2 * time.Second, Pass: l.ERP.PlanArchived},
		{Name: erp.AdviceJob, Feature: anERP, Interval: 2 * time.Second, Pass: (&erp.AdviceFollower{Store: l.ERP.Advices()}).Pass},
		{Name: invoices.IndexJob, Feature: checks, Interval: 5 * time.Second,
			Pass: (&invoices.Indexer{Gateway: l.Gateway, Partners: l.Payments.Partners}).Pass},
	}
}

// checksFeature is used while any partner has payment checks on. Its jobs leave the cursors of the other partners where
// they are, and recognise a period without checks by Partner.PaymentChecksSince, so they need not run during it.
func (l *Layer) checksFeature() *projection.Feature {
	return &projection.Feature{Used: func(context.Context) (bool, error) { return recovery{l}.InUse(), nil }}
}

// Conversions returns the jobs that bring the rows of earlier releases up to date.
func (l *Layer) Conversions() []conversion.Conversion {
	return []conversion.Conversion{{
		Projection: projection.Projection{Name: erp.PaymentsJob, Feature: l.checksFeature(), Interval: 10 * time.Second,
			Pass: l.ERP.NoticePayments},
		// It skips the organisations whose payment checks are off.
		Reopened: func() time.Time { return invoices.LastSwitch(l.Payments.Partners()) },
	}}
}

// Heartbeats is the query for the jobs' transactions that give no other job any work; see wakeup.Watcher.
const Heartbeats = erp.Heartbeats

// Timers returns the queries for the times at which the jobs get work without a write; see wakeup.Watcher.
func Timers() []string {
	return append(erp.Timers(),
		`select wake_at from payment where status = 'pending'`,
		`select greatest(due_at, leased_until) from supplier_response where due_at is not null`,
	)
}

// Purge returns the purge steps. They also apply while payment checks are off, because earlier work may remain.
func Purge() *purge.Layer {
	const invoice, order, account = model.ClassInvoice, model.ClassOrder, payment.ClassAccount
	return &purge.Layer{
		OpenWork:    openWork,
		Forget:      forgetDocuments,
		ForgetSent:  forgetSent,
		ExpireIndex: invoices.Forget,
		Records: []expiry.Func{
			payment.WithHorizon(payment.ExpireStatuses, invoice),
			payment.WithHorizon(payment.ExpireBills, invoice),
			payment.ExpireAliases,
			payment.ExpireStanding,
			payment.WithHorizon(payment.ExpireTrust, account),
			payment.WithHorizon(payment.ExpireLost, invoice, order, account),
			payment.WithHorizon(books.Expire(matching.ForgetPurchases), invoice, order),
			payment.WithHorizon(matching.ExpireOrders, order),
			payment.WithHorizon(matching.ExpireCitations, model.ClassDespatch),
		},
		ImportedNumbers: func(expire expiry.Func) expiry.Func { return payment.WithHorizon(expire, invoice) },
		Accounts:        func(expire expiry.Func) expiry.Func { return payment.WithHorizon(expire, account) },
	}
}

// Recovery returns the layer's part in the recovery after a restore.
func (l *Layer) Recovery() lost.Layer { return recovery{l} }
