package reporting_test

import (
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/projection/reporting"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// pass advances the clock and runs the passes that are then due.
func (s *site) pass(a *reporting.Aggregator, later time.Duration) {
	s.T.Helper()
	s.clock = s.clock.Add(later)
	for more := true; more; {
		var err error
		if more, err = a.Pass(s.T.Context()); err != nil {
			s.T.Fatal(err)
		}
	}
}

// resend sends a new invoice, a retry of it and a duplicate.
func (s *site) resend() {
	s.T.Helper()
	i := invoice{partner: "acme", number: "RE-" + s.reference(), currency: "EUR", cents: 11900, date: s.clock}
	first := s.edifact(s.reference(), i)
	s.send(i.partner, first)
	s.send(i.partner, first)
	s.send(i.partner, s.edifact(s.reference(), i))
}

// backdated calls do with a clock that is set back, so that its rows commit long after their IDs were taken.
func (s *site) backdated(by time.Duration, do func()) {
	s.clock = s.clock.Add(-by)
	do()
	s.clock = s.clock.Add(by)
}

func (s *site) expect(n int64) {
	s.T.Helper()
	if got, want := s.total(), (api.PreventedCounts{Retries: n, Invoices: n}); got != want {
		s.T.Fatalf("%+v, want %+v", got, want)
	}
}

func TestLateCommitsAreCountedOnce(t *testing.T) {
	// Not parallel: an open transaction in any database of the cluster holds back events.
	s := newSite(t, 24*time.Hour)
	a := s.Aggregator()
	s.pass(a, time.Minute)
	s.resend()
	s.pass(a, 2*time.Second)
	s.expect(1)

	s.backdated(time.Second, s.resend) // behind the cursor
	s.pass(a, time.Hour)
	s.expect(2)

	s.backdated(48*time.Hour, s.resend) // in an hour that is not scheduled
	wait.Until(t, "the late delivery is counted", func() bool {
		s.pass(a, 3*time.Second)
		return s.total().Invoices >= 3
	})
	s.expect(3)

	for range 5 { // all further recounts
		s.Aggregate()
	}
	s.expect(3)
}

func TestSeveralGatewaysCountOnce(t *testing.T) {
	t.Parallel()
	s := newSite(t, 24*time.Hour)
	aggregators := []*reporting.Aggregator{s.Aggregator(), s.Aggregator(), s.Aggregator()}
	s.Aggregate()
	for n := range int64(4) {
		s.resend()
		s.clock = s.clock.Add(2 * time.Second)
		var running sync.WaitGroup
		for _, a := range aggregators {
			running.Go(func() {
				if _, err := a.Pass(t.Context()); err != nil {
					t.Error(err)
				}
			})
		}
		running.Wait()
		s.pass(aggregators[0], 0) // a recount may have held the lock
		s.expect(n + 1)
	}
}

func TestAlertsOfEarlierReleasesAreCounted(t *testing.T) {
	t.Parallel()
	s := newSite(t, 24*time.Hour)
	i := invoice{partner: "acme", number: "RE-1", currency: "EUR", cents: 11900, date: s.clock}
	s.send(i.partner, s.edifact("1", i))
	s.decide(s.hold(i.partner, s.edifact("2", i.plus(1000))), gateway.KeepOriginal)
	i.number = "re 1"
	s.decide(s.hold(i.partner, s.edifact("3", i)), gateway.KeepOriginal)
	s.MustExec(`update drift_alert set detail = '{"classes": ["business"]}'; update document set erp_key = null, lineage_key = null`)
	s.Aggregate()
	var report api.PreventedReport
	s.Get(accounts.Viewer, "/reports/prevented?period=7d", &report)
	want := figures{Invoices: 1, InvoiceCents: 11900, Changes: 1, IncreaseCents: 1000}
	if len(report.Rows) != 1 || figuresOf(report.Rows[0].PreventedCurrency) != want {
		t.Errorf("%+v, want %+v", report.Rows, want)
	}
}

func TestFiguresFollowTheRetentionOfInvoices(t *testing.T) {
	t.Parallel()
	s := newSite(t, 24*time.Hour)
	s.resend()
	s.Aggregate()
	purge := func(daysOld string) {
		t.Helper()
		s.MustExec(`update report_count set starts_at = starts_at - interval '` + daysOld + ` days';
			update report_invoice set prevented_at = prevented_at - interval '` + daysOld + ` days'`)
		if _, err := s.Services.Purge(t.Context(), accounts.Identity{Person: "test"}); err != nil {
			t.Fatal(err)
		}
	}
	const kept = `select (exists (select from report_count), exists (select from report_invoice))::text`
	if purge("2000"); s.One(kept) != "(t,t)" {
		t.Fatal("figures were purged although invoices are kept forever")
	}
	s.MustApply("kind: Partner\nid: dune\norganisation: north\nidentifiers: [{qualifier: ZZZ, id: DUNE}]\nretention: {documents: {invoice: 3000d}}\n")
	s.MustExec(`update report_count set partner_id = 'dune'; update report_invoice set partner_id = 'dune'`)
	if purge("0"); s.One(kept) != "(t,t)" {
		t.Fatal("figures were purged early")
	}
	if purge("1002"); s.One(kept) != "(f,f)" {
		t.Errorf("expired figures remain: %s", s.One(kept))
	}
}

func TestInvalidPeriodsAreRejected(t *testing.T) {
	t.Parallel()
	s := newSite(t, 24*time.Hour)
	for _, query := range []string{"?period=7d&from=2026-01-01", "?to=2026-01-01", "?from=2026-02-01&to=2026-01-31", "?from=2026-01-01&to=9999-12-31",
		"/export?rows=invoices&by=day", "/export?category=duplicate", "/invoices?cursor=YQ"} {
		if a := s.Ask(s.Tokens[accounts.Viewer], http.MethodGet, "/reports/prevented"+query, ""); a.Status != http.StatusUnprocessableEntity {
			t.Errorf("%s: %d %s", query, a.Status, a.Body)
		}
	}
}

func TestInvoicesThatRequestNoPaymentAddNoAmount(t *testing.T) {
	t.Parallel()
	s := newSite(t, 24*time.Hour)
	for _, head := range []string{"380+N+9", "389+N+9", "380+N+46"} {
		i := invoice{partner: "acme", number: "RE-" + s.reference(), currency: "EUR", cents: 11900, date: s.clock}
		for range 2 {
			s.send(i.partner, strings.Replace(s.edifact(s.reference(), i), "380+"+i.number+"+9", strings.Replace(head, "N", i.number, 1), 1))
		}
	}
	s.Aggregate()
	var report api.PreventedReport
	s.Get(accounts.Viewer, "/reports/prevented?period=7d", &report)
	want := figures{Invoices: 3, InvoiceCents: 11900}
	if len(report.Rows) != 1 || figuresOf(report.Rows[0].PreventedCurrency) != want {
		t.Errorf("%+v, want %+v", report.Rows, want)
	}
	if got := s.One(`select sum(amount)::int::text from report_count where measure = 'invoice' and not daily`); got != "119" {
		t.Errorf("the posted invoices add up to %s, want 119", got)
	}
}
