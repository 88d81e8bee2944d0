package scenarios_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/tracelog"

	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestAnOpenTransactionCountsAsLag(t *testing.T) {
	r := newRig(t)
	const s = webtest.Supplier(0)
	r.MustApply(s.Configuration())
	jobs := r.newJobs()
	jobs.catchUp()
	tx, err := r.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback(t.Context()) }() // it has ended unless the test failed
	if _, err := tx.Exec(t.Context(), `select pg_current_xact_id()`); err != nil {
		t.Fatal(err)
	}
	r.Receive(s.ID(), "", webtest.Trade{Type: "INVOIC", Number: "A", Day: 2, Quantity: 1}.Text(s))
	for range 2 {
		if _, err := jobs.payments.Pass(t.Context()); !errors.Is(err, projection.ErrWaiting) {
			t.Errorf("the pass returns %v, want ErrWaiting", err)
		}
	}
	if err := tx.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}
	jobs.catchUp()
	r.expect("A released")
}

func TestAFailingPartnerDoesNotStopTheOthersInItsPage(t *testing.T) {
	r := newRig(t)
	r.addSuppliers(0, 3)
	r.trade(0, 3, "A")
	r.Match()
	r.MustExec(`alter table payment add constraint broken check (partner_id <> 'supplier-1')`)
	jobs := r.newJobs()
	r.RunUntilSetAside(t.Context(), jobs.payments.Pass)
	r.expect("A0 released", "A2 released")
	r.MustExec(`alter table payment drop constraint broken`)
	r.RetrySetAside("A1")
	jobs.catchUp()
	r.expect("A0 released", "A1 released", "A2 released")
}

func TestAnInvoiceIsStoredAsPendingAfterTheGracePeriod(t *testing.T) {
	r := newRig(t)
	r.addSuppliers(0, 1)
	r.trade(0, 1, "A")
	jobs := r.newJobs()
	jobs.drain(jobs.payments.Pass)
	r.expect()
	jobs.payments.Grace = time.Nanosecond
	jobs.drain(jobs.payments.Pass)
	r.expect("A0 pending")
	jobs.catchUp()
	r.expect("A0 released")
}

func TestWorkDoesNotGrowWithThePartners(t *testing.T) {
	const few, many = 3, 60
	r := newRig(t)
	jobs := r.newJobs()
	readFeed := func() {
		filter := outbox.FeedFilter{Types: outbox.Types, Limit: 1}
		for range 2 {
			page, err := outbox.Feed{Pool: jobs.pool}.Read(t.Context(), filter)
			if err != nil {
				t.Fatal(err)
			}
			filter.After = page.Next
		}
	}
	measure := func(from, to int) (page work, others map[string]work) {
		r.addSuppliers(from, to)
		jobs.catchUp()
		r.trade(from, to, "A")
		page = jobs.measure(jobs.catchUp)
		r.trade(from, from+1, "B")
		return page, map[string]work{"one invoice": jobs.measure(jobs.catchUp), "an idle pass": jobs.measure(jobs.catchUp),
			"a feed read": jobs.measure(readFeed)}
	}
	smallPage, small := measure(0, few)
	largePage, large := measure(few, many)
	t.Log(smallPage, small, largePage, large)
	if largePage.statements > smallPage.statements+15 {
		t.Errorf("a page of %d partners takes %+v, and one of %d takes %+v", few, smallPage, many-few, largePage)
	}
	for name, w := range large {
		if w.statements > small[name].statements || w.scans > small[name].scans+many/3 {
			t.Errorf("%s takes %+v with %d partners, and %+v with %d", name, small[name], few, w, many)
		}
	}
	const written = `select n_tup_ins + n_tup_upd from pg_stat_user_tables where relname = 'payment'`
	before := jobs.statistic(written)
	r.trade(0, few, "C")
	jobs.drain(jobs.payments.Pass) // ahead of matching
	jobs.catchUp()
	if n := jobs.statistic(written) - before; n != few {
		t.Errorf("%d invoices wrote %d statuses", few, n)
	}
	// The partners share their order numbers, so this also shows that a page keeps their orders apart.
	if got := r.One(`select count(*)::text from payment where status = 'released'`); got != fmt.Sprint(many+2+few) {
		t.Errorf("%s invoices are released", got)
	}
}

func TestPlansFromANewDatabaseDoNotReadAPartnersHistory(t *testing.T) {
	const invoices = 60
	r := newRig(t)
	r.addSuppliers(0, 1)
	jobs := r.newJobs()
	r.trade(0, 1, "FIRST")
	jobs.catchUp()
	for n := range invoices {
		r.trade(0, 1, fmt.Sprint("PO", n, "X"))
	}
	const entries = `select sum(idx_tup_read) from pg_stat_user_indexes where relname ~ '^(match|payment|document)'`
	before := jobs.statistic(entries)
	jobs.catchUp()
	if n := (jobs.statistic(entries) - before) / invoices; n > 60 {
		t.Errorf("an order and its invoice read %d index entries", n)
	}
}

func (r *rig) addSuppliers(from, to int) {
	var yaml strings.Builder
	for n := from; n < to; n++ {
		yaml.WriteString(strings.Replace(webtest.Supplier(n).Configuration(), "opt_in:", "require_order: true, opt_in:", 1))
	}
	r.MustApply(yaml.String())
}

// trade receives an order and its invoice from each supplier in a range.
func (r *rig) trade(from, to int, order string) {
	for n := from; n < to; n++ {
		s := webtest.Supplier(n)
		r.reference++
		r.Receive(s.ID(), "", webtest.Trade{Type: "ORDERS", Number: order, Quantity: r.reference}.Text(s))
		r.Receive(s.ID(), "", webtest.Trade{Type: "INVOIC", Number: fmt.Sprint(order, n), Day: 2, Header: "RFF+ON:" + order + "'",
			Quantity: r.reference}.Text(s))
	}
}

// jobs runs matching and payment as a gateway does, on a connection that counts its statements.
type jobs struct {
	*rig
	pool       *pgxpool.Pool
	payments   *payment.Projection
	statements int
}

func (r *rig) newJobs() *jobs {
	j := &jobs{rig: r}
	config := r.Pool.Config()
	config.MaxConns = 1
	config.ConnConfig.RuntimeParams["enable_seqscan"] = "off"
	config.ConnConfig.RuntimeParams["jit"] = "off"
	count := func(_ context.Context, _ tracelog.LogLevel, message string, _ map[string]any) {
		if message == "Query" || message == "BatchQuery" {
			j.statements++
		}
	}
	config.ConnConfig.Tracer = &tracelog.TraceLog{Logger: tracelog.LoggerFunc(count), LogLevel: tracelog.LogLevelInfo}
	var err error
	if j.pool, err = pgxpool.NewWithConfig(r.T.Context(), config); err != nil {
		r.T.Fatal(err)
	}
	r.T.Cleanup(j.pool.Close)
	j.payments = &payment.Projection{Store: new(*r.Services.Payments), Matcher: r.Matcher(), Grace: time.Hour}
	j.payments.Pool = j.pool
	j.payments.Matcher.Pool = j.pool
	return j
}

func (j *jobs) drain(pass func(context.Context) (bool, error)) {
	j.AwaitFeed()
	for more := true; more; {
		var err error
		if more, err = pass(j.T.Context()); err != nil {
			j.T.Fatal(err)
		}
	}
}

func (j *jobs) catchUp() {
	j.drain(j.payments.Matcher.Follow)
	j.drain(j.payments.Pass)
}

// work is what the database did: scans counts index lookups and sequentially read rows.
type work struct{ statements, scans int }

func (j *jobs) measure(do func()) work {
	const scans = `select sum(idx_scan + seq_tup_read) from pg_stat_user_tables where relname ~ '^(outbox|match|payment|document)'`
	before := j.statistic(scans)
	j.statements = 0
	do()
	w := work{statements: j.statements}
	w.scans = j.statistic(scans) - before
	return w
}

// statistic reads a counter after every connection has reported its part.
func (j *jobs) statistic(sql string) (n int) {
	ctx := j.T.Context()
	for _, conn := range append(j.Pool.AcquireAllIdle(ctx), j.pool.AcquireAllIdle(ctx)...) {
		if _, err := conn.Exec(ctx, `select pg_stat_force_next_flush()`); err != nil {
			j.T.Error(err)
		}
		conn.Release()
	}
	if err := j.Pool.QueryRow(ctx, `select (`+sql+`)::int`).Scan(&n); err != nil {
		j.T.Fatal(err)
	}
	return n
}
