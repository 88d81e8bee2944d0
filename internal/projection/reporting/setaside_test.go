package reporting_test

import (
	"errors"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/projection/reporting"
	"github.com/edigw/edigw/internal/store/accounts"
)

func (s *site) complete() bool {
	s.T.Helper()
	day := s.clock.Truncate(reporting.Day)
	complete, err := reporting.Store{Pool: s.Pool}.Complete(s.T.Context(), reporting.Filter{From: day, To: day.Add(reporting.Day)})
	if err != nil {
		s.T.Fatal(err)
	}
	return complete
}

func TestALongCurrencyDoesNotStopTheFigures(t *testing.T) {
	s := newSite(t, 24*time.Hour)
	a := s.Aggregator()
	s.pass(a, time.Minute)
	random, currency := rand.New(rand.NewPCG(1, 2)), make([]byte, 3200) // PostgreSQL would compress a repetitive one
	for i := range currency {
		currency[i] = 'A' + byte(random.IntN(26))
	}
	s.send("bolt", s.edifact(s.reference(), invoice{partner: "bolt", number: "LONG", currency: string(currency), cents: 100, date: s.clock}))
	s.resend()
	s.pass(a, 2*time.Second)
	s.expect(1)
	if got := s.One(`select sum(count)::text from report_count where daily and measure = 'invoice'`); got != "2" || !s.complete() {
		t.Errorf("%s invoices, complete %t", got, s.complete())
	}
}

func TestFiguresAreIncompleteWhileCountingFails(t *testing.T) {
	s := newSite(t, 24*time.Hour)
	a := s.Aggregator()
	s.pass(a, time.Minute)
	s.MustExec(`alter table report_count rename amount to broken`)
	s.resend()
	s.clock = s.clock.Add(2 * time.Second)
	for range 2 {
		if _, err := a.Pass(t.Context()); err == nil || s.complete() {
			t.Fatalf("error %v, complete %t", err, s.complete())
		}
	}
	if n := s.One(`select count(*)::text from job_set_aside`); n != "0" {
		t.Errorf("a fault of the schema has set %s documents aside", n)
	}
	s.MustExec(`alter table report_count rename broken to amount`)
	s.pass(a, time.Second)
	if s.expect(1); !s.complete() {
		t.Error("the figures are still incomplete")
	}
}

func TestAFailingDeliveryIsSetAsideAndRetried(t *testing.T) {
	for name, fault := range map[string]func() error{
		"error": func() error { return errors.New("planted") },
		"panic": func() error { panic("planted") },
		"hang":  func() error { <-t.Context().Done(); return t.Context().Err() },
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 24*time.Hour)
			a := s.Aggregator()
			s.pass(a, time.Minute)
			s.resend()
			last := s.One(`select max(delivery_id::text) from delivery`)
			s.resend()
			s.clock = s.clock.Add(2 * time.Second)
			ctx := projection.WithFaults(t.Context(), projection.Faults{Timeout: time.Second,
				Inject: func(_ string, docs []projection.Document) error {
					if docs[0].ID.String() == last {
						return fault()
					}
					return nil
				}})
			if _, err := a.Pass(ctx); err == nil || s.complete() || s.total().Invoices != 1 {
				t.Fatalf("error %v, complete %t, figures %+v", err, s.complete(), s.total())
			}
			s.MustExec(`update job_set_aside set retry_at = now()`)
			s.pass(a, time.Second)
			if s.expect(2); !s.complete() {
				t.Error("the figures are still incomplete")
			}
		})
	}
}

func TestFiguresThatCannotBeStoredStopNoOthers(t *testing.T) {
	for name, c := range map[string]struct{ check, aside, counted string }{
		"invoice":  {`label not like '%CHF%'`, "document", "deliveries 4, invoices 4"},
		"delivery": {`partner_id <> 'bolt' or measure <> 'delivery'`, "delivery", "deliveries 3, invoices 5"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 24*time.Hour)
			a := s.Aggregator()
			s.pass(a, time.Minute)
			bill := func(partner, currency string) invoice {
				return invoice{partner: partner, number: "RE-" + s.reference(), currency: currency, cents: 100, date: s.clock}
			}
			expect := func(when, counted string, items int) {
				t.Helper()
				got := s.One(`select format('deliveries %s, invoices %s', sum(count) filter (where measure = 'delivery'),
					sum(count) filter (where measure = 'invoice')) from report_count where daily`)
				var queue api.Queue
				s.Get(accounts.Viewer, "/queue?kind=failure", &queue)
				if got != counted || len(queue.Items) != items || s.complete() != (items == 0) {
					t.Fatalf("%s: %s, complete %t, queue %+v; want %s and %d items", when, got, s.complete(), queue.Items, counted, items)
				}
			}
			s.MustExec(`alter table report_count add constraint poison check (` + c.check + `) not valid`)
			s.send("acme", s.edifact(s.reference(), bill("acme", "EUR")))
			s.send("bolt", s.edifact(s.reference(), bill("bolt", "EUR")))
			s.send("acme", s.edifact(s.reference(), bill("acme", "CHF"), bill("acme", "EUR")))
			s.send("acme", s.edifact(s.reference(), bill("acme", "EUR")))
			s.clock = s.clock.Add(2 * time.Second)
			_, err := a.Pass(t.Context())
			if aside, found := errors.AsType[*projection.SetAsideError](err); !found || string(aside.Document.Subject) != c.aside {
				t.Fatalf("got %v, want a %s that is set aside", err, c.aside)
			}
			expect("at first", c.counted, 1)

			s.MustExec(`delete from report_count; update job_set_aside set retry_at = null`)
			s.pass(a, time.Hour)
			expect("after a recount", c.counted, 1)

			s.MustExec(`update job_set_aside set retry_at = now()`)
			if _, err := a.Pass(t.Context()); err == nil {
				t.Error("the retry has succeeded although the cause remains")
			}
			expect("after a failed retry", c.counted, 1)

			s.MustExec(`alter table report_count drop constraint poison; update job_set_aside set retry_at = now()`)
			s.pass(a, time.Second)
			expect("after the fix", "deliveries 4, invoices 5", 0)
		})
	}
}
