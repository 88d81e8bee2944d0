package scenarios_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/invoices"
	"github.com/edigw/edigw/internal/store/accounts"
)

func (r *rig) expect(query, want string) {
	r.T.Helper()
	var got []string
	for _, i := range r.list(query) {
		got = append(got, i.Number+" "+i.Situation)
	}
	if slices.Sort(got); strings.Join(got, ", ") != want {
		r.T.Errorf("%q lists %q, want %q", query, strings.Join(got, ", "), want)
	}
}

func (r *rig) index() {
	_, err := (&invoices.Indexer{Gateway: r.Gateway}).Pass(r.T.Context())
	r.check(err)
}

func TestInvoicesWithoutADocumentAreListedOnce(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	a, b := invoice{number: "A-1", total: 10}, invoice{number: "B-2", total: 20}
	r.Receive("acme", "one", r.text(a, b))
	b.total++
	r.Receive("acme", "", r.text(a, b))
	r.reference++
	r.Receive("acme", "one", r.text(invoice{number: "C-3", total: 30}))
	const first = "A-1 checking, B-2 checking, B-2 drift, C-3 drift"
	r.expect("", first)
	r.expect("status=unbooked", "A-1 checking, B-2 checking, C-3 drift")

	for range 2 {
		r.receive(invoice{number: "D-4", total: 40, invalid: true}, invoice{number: "E-5", total: 50})
	}
	r.expect("status=rejected", "D-4 invalid, E-5 invalid")
	r.receive(invoice{number: "D-4", total: 40})
	const all = first + ", D-4 checking, E-5 invalid"
	r.expect("", all)
	r.expect("q=acme+21,00", "B-2 drift")

	// An earlier release has described nothing.
	r.MustExec(`delete from invoice_unposted`)
	now := r.Gateway.Now
	r.Gateway.Now = func() time.Time { return now().Add(time.Hour) }
	r.expect("status=held", "")
	r.index()
	r.Gateway.Now = now
	r.expect("", all)

	r.review("C-3", "process")
	r.expect("number=C-3", "C-3 checking")
	r.check(invoices.Forget(t.Context(), r.Pool, map[string]time.Time{"acme": {}}))
	r.expect("status=rejected", "E-5 invalid")
	r.check(invoices.Forget(t.Context(), r.Pool, map[string]time.Time{"acme": now().Add(time.Hour)}))
	r.expect("status=rejected", "")
	r.expect("status=held", "B-2 drift")
}

func TestAnUnpostedInvoiceIsFoundByItsOrderInAnyCase(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.receive(invoice{number: "D-4", total: 40, invalid: true})
	r.expect("", "D-4 invalid")
	r.MustExec(`update invoice_unposted set header = jsonb_set(header, '{order}', '"Bä-7"')`)
	r.expect("q=acme+b%C3%A4-7", "D-4 invalid")
}

func TestFiltersAndManualWork(t *testing.T) {
	r := newRig(t)
	due := time.Now().AddDate(0, 0, 3)
	r.receive(invoice{number: "A-1", total: 10, due: due.Format("20060102")})
	r.receive(invoice{number: "=B-2", total: 20, kind: "381", currency: "USD"})
	r.receive(invoice{number: "C-3", total: 30, account: "GB82WEST12345698765432"})
	r.receive(invoice{number: "C-3", total: 31})
	r.Assess()
	for query, want := range map[string]string{
		"due_to=" + due.Format(time.DateOnly):            "A-1 released",
		"currency=usd&period=7d&supplier=acm":            "=B-2 released",
		"supplier=other":                                 "",
		"from=" + due.Format(time.DateOnly):              "",
		"to=2001-01-01":                                  "",
		"cause=unconfirmed-account":                      "C-3 check-failed",
		"status=unbooked&number=C-3":                     "C-3 check-failed",
		"partner=acme&cause=review":                      "C-3 suspected",
		"status=blocked&to=" + due.Format(time.DateOnly): "C-3 check-failed",
	} {
		r.expect(query, want)
	}
	var a api.Automation
	r.Get(accounts.Viewer, "/invoices/automation", &a)
	if len(a.Causes) != 2 || fmt.Sprintln(a.Invoices, a.Touchless, a.Causes[0].Cause, a.Causes[1].Cause) != "4 2 review unconfirmed-account\n" {
		t.Errorf("automation: %+v", a)
	}
	if csv := r.call(accounts.Viewer, http.MethodGet, "/invoices/export", ""); !strings.Contains(csv, ",'=B-2,") || !strings.Contains(csv, ",USD,-20,") {
		t.Errorf("the export lacks the guarded, negative credit note:\n%s", csv)
	}
	r.MustExec(`delete from payment; delete from payment_start;
		insert into payment_start (began_at, xid, written_xid) values (now() + interval '1 minute', '1', '1')`)
	r.expect("number=A-1", "A-1 unchecked")
}
