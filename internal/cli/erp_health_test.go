//go:build integration

package cli

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/erp/tryton/rpc"
	"github.com/edigw/edigw/internal/testkit/tryton"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/pgtest"
)

// The tests are not parallel: an open transaction in any database of the server delays the event feed.

// erpSite is two gateways that share a database, the secret "erp-secret" and the destination "books".
type erpSite struct {
	*gatewayUnderTest
	t        *testing.T
	secrets  string
	invoices int
}

func newERPSite(t *testing.T, secret string, settings ...string) *erpSite {
	s := &erpSite{t: t, secrets: t.TempDir()}
	s.setSecret(secret)
	args := []string{"--allow-targets", "127.0.0.1", "--secrets-dir", s.secrets}
	s.gatewayUnderTest = serveGateway(t, args...)
	s.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	serveGatewayOn(t, s.url, args...)
	s.must(nil, append([]string{"erp", "set", "books"}, settings...)...)
	return s
}

func (s *erpSite) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *erpSite) setSecret(value string) {
	file := filepath.Join(s.secrets, "erp-secret")
	s.check(os.WriteFile(file+".new", []byte(value), 0o600))
	s.check(os.Rename(file+".new", file))
}

// receive ingests n further invoices in one interchange.
func (s *erpSite) receive(n int) {
	var messages string
	for range n {
		s.invoices++
		body := fmt.Sprintf("UNH+%d+INVOIC:D:96A:UN'BGM+380+RE-%[1]d+9'DTM+137:%[2]s:102'"+
			"NAD+SU+9520001000010::9++ACME+Main Street 1+Bonn++53111+DE'NAD+BY+9520002000019::9++North+Quay 2+Kiel++24103+DE'"+
			"CUX+2:EUR:4'LIN+1++4006381333931:EN'IMD+F++:::Coffee'QTY+47:1:PCE'MOA+203:%[1]d00'PRI+AAA:%[1]d00'"+
			"TAX+7+VAT+++:::19+S'UNS+S'MOA+79:%[1]d00'MOA+77:%[3]d'TAX+7+VAT+++:::19+S'MOA+124:%[4]d'MOA+125:%[1]d00'",
			s.invoices, time.Now().Format("20060102"), 119*s.invoices, 19*s.invoices)
		messages += fmt.Sprintf("%sUNT+%d+%d'", body, strings.Count(body, "'")+1, s.invoices)
	}
	text := fmt.Sprintf("UNB+UNOC:3+9520001000010:14+9520002000019:14+%s+%d'%sUNZ+%d+%[2]d'",
		time.Now().Format("060102:1504"), s.invoices, messages, n)
	s.must(nil, "ingest", s.write("invoices.edi", text), "--partner", "acme")
}

func (s *erpSite) handovers(state string) []api.ERPHandover {
	var page api.Page[api.ERPHandover]
	s.getJSON("/erp/handovers?state="+state, &page)
	return page.Items
}

func (s *erpSite) destination() (d api.ERPDestination) {
	s.getJSON("/erp/destinations/books", &d)
	return d
}

func (s *erpSite) refresh() { s.must(nil, "erp", "refresh", "books") }

// awaitPause checks that the pause appears everywhere, and that its only queue item quotes the error.
func (s *erpSite) awaitPause(cause, quote string) {
	s.t.Helper()
	wait.Until(s.t, "the destination is paused", func() bool { return s.destination().Health.State == "paused" && s.failsCheck("erp") })
	if items := s.queued("paused"); len(items) != 1 || !strings.Contains(items[0].Summary, quote) {
		s.t.Errorf("the queue has %+v", items)
	}
	if out := s.must(nil, "erp", "list").out; !strings.Contains(out, cause) {
		s.t.Errorf("want the cause %s in\n%s", cause, out)
	}
	if _, failed := failedDoctorChecks(s.t, s.t.TempDir(), "--database-url", s.url)["erp"]; !failed {
		s.t.Error("doctor does not report the pause")
	}
	if _, text := s.get("/metrics"); !strings.Contains(text, `edigw_erp_destination_paused{destination="books"} 1`) {
		s.t.Error("the metric does not report the pause")
	}
}

// awaitDelivered waits until n invoices are delivered and the destination is healthy.
func (s *erpSite) awaitDelivered(n int) {
	s.t.Helper()
	wait.Until(s.t, fmt.Sprint(n, " invoices are delivered"), func() bool {
		return len(s.handovers("delivered")) == n && s.destination().Health.State == "ok" && len(s.queued("paused")) == 0
	})
}

// faultyERP books invoices, unless status is set or the invoice has the number bad.
type faultyERP struct {
	url, bad, retryAfter string
	status, failures     atomic.Int32
	booked               sync.Map
}

func (e *faultyERP) start(t *testing.T) *faultyERP {
	server := httptest.NewServer(e)
	t.Cleanup(server.Close)
	e.url = server.URL
	return e
}

func (e *faultyERP) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	status := int(e.status.Load())
	if e.bad != "" && strings.Contains(string(body), ">"+e.bad+"<") {
		status = http.StatusInternalServerError
	}
	if status != 0 {
		e.failures.Add(1)
		if e.retryAfter != "" {
			w.Header().Set("Retry-After", e.retryAfter)
		}
		w.WriteHeader(status)
		fmt.Fprint(w, "<!DOCTYPE html><html><body>Not now</body></html>")
		return
	}
	id := path.Base(r.URL.Path)
	if r.Method == http.MethodPost {
		id = strings.Trim(r.Header.Get("Idempotency-Key"), `"`)
		e.booked.Store(id, true)
	}
	_, found := e.booked.Load(id)
	fmt.Fprintf(w, `{"idempotency_key": %q, "found": %t}`, id, found)
}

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
