package scenarios_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

// expectConfirmations compares the API's values, oldest first, and its list of unconfirmed invoices.
func (r *rig) expectConfirmations(want string) {
	r.T.Helper()
	var all, awaited api.Page[api.ERPHandover]
	r.Get(accounts.Viewer, "/erp/handovers", &all)
	r.Get(accounts.Viewer, "/erp/handovers?unconfirmed=true", &awaited)
	got := ""
	for _, h := range all.Items {
		got = strings.TrimSpace(h.Confirmation + " " + got)
	}
	if got != want || len(awaited.Items) != strings.Count(want, "awaited") {
		r.T.Fatalf("the confirmations are %q, with %d listed as unconfirmed; want %q", got, len(awaited.Items), want)
	}
}

func (r *rig) passDeadline() {
	r.MustExec(`update erp_handover set since = since - interval '25 hours'`)
}

func TestFileIsConfirmedOnlyInTaken(t *testing.T) {
	r, e := connectReal(t, "folder", true)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 20}, invoice{number: "C", total: 30})
	move := func(n int, subfolder string) {
		name := r.handovers()[n].Ref.ID.String() + ".xml"
		r.check(os.MkdirAll(filepath.Join(e.dir, subfolder), 0o700))
		r.check(os.Rename(filepath.Join(e.dir, name), filepath.Join(e.dir, subfolder, name)))
		r.PollERP()
	}
	move(1, "error")
	move(0, "taken")
	r.expect("A delivered, B delivered, C delivered", "")
	r.expectConfirmations("confirmed awaited awaited")
	if got := r.One(`select count(poll_at)::text from erp_handover`); got != "2" {
		t.Errorf("%s files are watched, want the 2 that are not in taken", got)
	}
	if got := r.One(`select count(*)::text from outbox where type = 'erp.status'`); got != "1" {
		t.Errorf("%s events report a confirmation, want 1", got)
	}
	r.expectItems()
	r.passDeadline()
	r.expectItems("high unconfirmed")

	r.decide(http.StatusConflict, erp.Resend, r.latest("C")) // the ERP would import both files
	r.decide(http.StatusOK, erp.Resend, r.latest("B"))
	r.decide(http.StatusOK, erp.Arrived, r.latest("C"))
	r.HandOver()
	r.expectConfirmations("confirmed awaited operator")
	r.expectItems()
}

func TestDestinationThatCannotConfirmRaisesNoItem(t *testing.T) {
	for name, c := range map[string]struct {
		kind   string
		status int
		body   string
	}{
		"email":                   {kind: "email"},
		"collector that deletes":  {kind: "folder"},
		"accepted job":            {"http", 202, `{"idempotency_key": KEY, "id": "job-1"}`},
		"JSON-RPC error with 200": {"http", 200, `{"jsonrpc": "2.0", "error": {"code": 200}}`},
	} {
		t.Run(name, func(t *testing.T) {
			r, e := connectReal(t, c.kind, false)
			if c.kind == "http" {
				server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
					w.WriteHeader(c.status)
					fmt.Fprint(w, strings.Replace(c.body, "KEY", req.Header.Get("Idempotency-Key"), 1))
				}))
				defer server.Close()
				r.call(http.StatusOK, http.MethodPut, "/erp/destinations/books",
					api.ERPSettings{Kind: "http", Settings: map[string]string{"url": server.URL, "accept_200": "always"}})
			}
			r.receive(invoice{number: "A", total: 10})
			e.collect(r)
			r.PollERP()
			r.passDeadline()
			r.expectConfirmations("unavailable")
			r.expectItems()
			r.reportStatus("A", documents.Taken)
			r.expectConfirmations("confirmed")
		})
	}
}

func TestConfirmationOfHandoversThatThePreviousReleaseStored(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.receive(invoice{number: "A", total: 10})
	const seen = `"seen": "2026-12-01T10:00:00Z"`
	for _, c := range []struct{ progress, pollAt, want string }{
		{`"place": "tryton url=x", "entry": {"id": "7", "status": "taken"}`, "now()", "confirmed"},
		{`"place": "http url=x", ` + seen, "now()", "confirmed"},
		{`"place": "http url=x", "absent": true, ` + seen, "now()", ""},
		{`"place": "http url=x", "entry": {"id": "job-1"}`, "null", "unavailable"},
		{`"place": "folder folder=x", ` + seen, "now() + interval '1 hour'", "awaited"},
		{`"place": "folder folder=x", ` + seen, "null", "unavailable"},
		{`"place": "email to=x"`, "null", "unavailable"},
	} {
		r.MustExec(`update erp_handover set poll_at = ` + c.pollAt + `, progress = '{` + c.progress + `}'`)
		r.expectConfirmations(c.want)
	}
}

// connectForgetful connects an HTTP ERP that answers each delivery with status, and never imports an invoice.
func connectForgetful(t *testing.T, status int, settle string) *rig {
	r, _ := connectReal(t, "http", false)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if req.Method == http.MethodPost {
			w.WriteHeader(status)
			return
		}
		fmt.Fprintf(w, `{"idempotency_key": %q, "found": false}`, req.URL.Path[1:])
	}))
	t.Cleanup(server.Close)
	r.call(http.StatusOK, http.MethodPut, "/erp/destinations/books", api.ERPSettings{Kind: "http",
		Settings: map[string]string{"url": server.URL, "lookup_url": server.URL + "/{id}", "settle": settle}})
	return r
}

func TestFailedImportIsNotReportedAsADeletedEntry(t *testing.T) {
	r := connectForgetful(t, http.StatusAccepted, "0s")
	r.receive(invoice{number: "A", total: 10})
	r.PollERP()
	r.expectItems("high entry-missing")
	if detail := r.handovers()[0].Detail; !strings.Contains(detail, "import") {
		t.Errorf("the item does not point to the import: %s", detail)
	}
}

func TestWaitForAnUncertainAttemptKeepsItsCause(t *testing.T) {
	r := connectForgetful(t, http.StatusInternalServerError, "10m")
	r.receive(invoice{number: "A", total: 10})
	r.passDeadline()
	r.HandOver()
	r.expectItems("medium failing")
	if detail := r.handovers()[0].Detail; !strings.Contains(detail, "500") || strings.Count(detail, "processing") != 1 {
		t.Errorf("want the status and one reason for the wait in: %s", detail)
	}
}
