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
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/testkit/wait"
)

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
