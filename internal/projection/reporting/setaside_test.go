package reporting_test

import (
	"errors"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/projection/reporting"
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
	s.MustExec(`alter table report_count add constraint broken check (measure <> 'invoice')`)
	s.resend()
	s.clock = s.clock.Add(2 * time.Second)
	for range 2 {
		if _, err := a.Pass(t.Context()); err == nil || s.complete() {
			t.Fatalf("error %v, complete %t", err, s.complete())
		}
	}
	s.MustExec(`alter table report_count drop constraint broken`)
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
