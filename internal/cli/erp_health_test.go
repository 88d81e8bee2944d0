//go:build integration && long

package cli

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/erp/tryton/rpc"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/tryton"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// The tests are not parallel: an open transaction in any database of the server delays the event feed.

func TestAnERPOutageLeavesFewInvoicesUnknown(t *testing.T) {
	for _, c := range []struct {
		status                   int32
		retryAfter, cause, quote string
		unknown                  int
	}{{503, "600", "rate_limited", "503", 1}, {200, "", "unavailable", "web page", 3}} {
		t.Run(c.cause, func(t *testing.T) {
			e := (&faultyERP{retryAfter: c.retryAfter}).start(t)
			e.status.Store(c.status)
			s := newERPSite(t, "", "--kind", "http", "url="+e.url)
			s.receive(8)
			s.awaitPause(c.cause, c.quote)
			if n := int(e.failures.Load()); n != c.unknown {
				t.Fatalf("%d invoices were sent during the outage, want %d", n, c.unknown)
			}
			e.status.Store(0)
			s.must(nil, "erp", "set", "books", "settle=5m")
			s.awaitDelivered(8 - c.unknown)
			wait.Until(s.t, "the results are unknown", func() bool { return len(s.handovers("unknown")) == c.unknown })
			if list := s.handovers("unknown"); slices.ContainsFunc(list, func(h api.ERPHandover) bool { return !strings.Contains(h.Detail, c.quote) }) {
				t.Errorf("an item does not name the cause: %+v", list)
			}
		})
	}
}

func TestAFailedStatusReadPausesAllJobsOfTheERP(t *testing.T) {
	for status, cause := range map[int32]string{429: "rate_limited", 401: "login_refused"} {
		t.Run(cause, func(t *testing.T) {
			e := (&faultyERP{retryAfter: "600"}).start(t)
			s := newERPSite(t, "", "--kind", "http", "url="+e.url, "lookup_url="+e.url+"/{id}")
			s.receive(15)
			s.awaitDelivered(15)
			before := time.Now()
			e.status.Store(status)
			s.refresh()
			s.awaitPause(cause, fmt.Sprint(status))
			s.refresh()
			s.receive(2)
			wait.Until(s.t, "the invoices are queued", func() bool { return len(s.handovers("queued")) == 2 })
			if next := *s.destination().Health.NextAttempt; next.Before(before.Add(10*time.Minute)) || e.failures.Load() > 2 {
				t.Errorf("%d requests, want at most one per gateway; the next is at %v", e.failures.Load(), next)
			}
			e.status.Store(0)
			s.must(nil, "erp", "test", "books")
			s.awaitDelivered(17)
		})
	}
}

func TestOneBadInvoiceDoesNotPauseTheERP(t *testing.T) {
	e := (&faultyERP{bad: "RE-1"}).start(t)
	s := newERPSite(t, "", "--kind", "http", "url="+e.url, "lookup_url="+e.url+"/{id}", "settle=0s")
	s.receive(1)
	wait.Until(s.t, "three attempts have been made", func() bool {
		if h := s.destination().Health; h.State != "ok" {
			t.Fatalf("%+v", h)
		}
		return e.failures.Load() >= 3
	})
	s.receive(5)
	s.awaitDelivered(5)
}

func TestAnIdleERPResumesByItself(t *testing.T) {
	e := (&faultyERP{}).start(t)
	s := newERPSite(t, "", "--kind", "http", "url="+e.url, "lookup_url="+e.url+"/{id}")
	s.one(t, `
		insert into service_health (service, revision, failures, limited, paused, cause, due_at)
		select 'erp/books', revision, 5, true, true, 'unavailable', now() - interval '2 minutes' from erp_destination
		returning service`)
	s.awaitDelivered(0)
}

func TestAChangedPasswordDoesNotLockTheERPUser(t *testing.T) {
	server, ctx := tryton.Start(t), t.Context()
	for _, x := range []tryton.Supplier{
		{Code: "70012", Name: "ACME", Identifiers: []string{"9520001000010"}, Currency: "EUR", PaymentDays: 30},
		{Code: "70", Name: "Tea", Identifiers: []string{"9520003000018"}},
		{Code: "070", Name: "Milk", Identifiers: []string{"9520004000017"}},
	} {
		if err := server.AddSupplier(ctx, x); err != nil {
			t.Fatal(err)
		}
	}
	s := newERPSite(t, tryton.Password, "--kind", "tryton", "url="+server.URL, "database="+server.Database,
		"user="+tryton.User, "password=erp-secret")
	wait.Until(s.t, "the supplier register is read", func() bool { return s.destination().Suppliers != nil })
	if load := s.destination().Suppliers; load.Count != 1 || len(load.Skipped) != 2 {
		t.Errorf("%+v, want the vendors 70 and 070 to be skipped", load)
	}
	s.receive(1)
	s.awaitDelivered(1)

	const changed = "another-long-password"
	var users []int64
	s.check(server.Client.Call(ctx, &users, "model.res.user.search", rpc.Domain{rpc.Where("login", "=", tryton.User)}))
	s.check(server.Client.Do(ctx, "res.user", "write", users[0], rpc.Values{"password": changed}))
	s.receive(8)
	s.refresh()
	s.awaitPause("login_refused", "password")

	// A third gateway, which does not know of the pause yet, has 16 requests in flight.
	third := rpc.Client{HTTP: http.DefaultClient, URL: server.Client.URL, User: tryton.User, Password: tryton.Password, Session: &rpc.Session{}}
	var running sync.WaitGroup
	for range 16 {
		running.Go(func() {
			if third.Call(ctx, nil, "model.res.user.get_preferences", true) == nil {
				t.Error("the old password was accepted")
			}
		})
	}
	running.Wait()
	var failed int
	s.check(pgtest.Pool(t, server.DatabaseURL).QueryRow(ctx, `select count(*) from res_user_login_attempt`).Scan(&failed))
	if failed < 2 || failed > 3 {
		t.Errorf("Tryton has counted %d failed logins, want at most one per gateway", failed)
	}

	s.one(t, `update service_health set due_at = now() + interval '1 hour' returning service`) // so that only the fix resumes it
	s.setSecret(changed)
	s.awaitDelivered(9)
	if booked, err := server.Invoices(ctx); err != nil || len(booked) != 9 {
		t.Errorf("Tryton has %d invoices: %v", len(booked), err)
	}
}
