//go:build integration && long

package scenarios_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/projection/arrivals"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

func (s site) connectERP(answers string) {
	s.call(accounts.Admin, http.MethodPut, "/erp/destinations/books", `{"kind": "scripted", "settings": {"answers": "`+answers+`"}}`)
}

func (s site) reportAs(id uuid.UUID, status documents.Reported) {
	s.T.Helper()
	s.call(accounts.Admin, http.MethodPost, api.Path("documents", id, "report"), `{"is": "`+string(status)+`"}`)
}

func (s site) confirmReversal(id uuid.UUID) {
	s.T.Helper()
	s.call(accounts.Admin, http.MethodPost, "/erp/handovers/decisions",
		`{"action": "done", "note": "Reversed", "invoices": [{"document_id": "`+id.String()+`"}]}`)
	s.HandOver()
}

// expectTotals compares the totals that the console shows.
func (s site) expectTotals(want string) {
	s.T.Helper()
	var totals api.InvoiceTotals
	s.Get(accounts.Viewer, "/invoices/totals?grouped=true", &totals)
	var got []string
	for _, t := range append(totals.Unbooked, totals.Items...) {
		total := fmt.Sprintf("%s %d=%s", t.Status, t.Count, t.Amount.Decimal())
		if t.Repeats > 0 {
			total += fmt.Sprint(" without ", t.Repeats)
		}
		got = append(got, total)
	}
	if strings.Join(got, ", ") != want {
		s.T.Errorf("totals %q, want %q", strings.Join(got, ", "), want)
	}
}

// expectRows compares the document that each row of a console list leads to, and the badge about its versions.
func (s site) expectRows(path string, want ...string) {
	s.T.Helper()
	req, w := httptest.NewRequest(http.MethodGet, path, nil), httptest.NewRecorder()
	req.AddCookie(&http.Cookie{Name: "edigw_session", Value: "session"})
	if s.Handler.ServeHTTP(w, req); w.Code != http.StatusOK {
		s.T.Fatalf("%s: status %d: %s", path, w.Code, w.Body)
	}
	var got []string
	for _, row := range captured(`(?s)<tr data-row>(.*?)</tr>`, w.Body.String()) {
		got = append(got, strings.Join(captured(`(?:href="/documents/|data-(?:drift|versions)>)([^"<]+)`, row), " "))
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		s.T.Errorf("%s has the rows %q, want %q", path, got, want)
	}
}

func TestCorrectingABookedInvoiceTakesOneDecisionAndTheReversal(t *testing.T) {
	for _, c := range []struct {
		name, answers, number string
		pairs                 []string
	}{
		{"with a destination", erptest.Blind, "A-1", nil},
		{"under a new number", erptest.Blind, "A-2", []string{"'NAD+SU", "'RFF+IV:A-1'NAD+SU", "UNT+17+", "UNT+18+"}},
		{"without a destination", "", "A-1", nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newSite(t)
			if c.answers != "" {
				s.connectERP(c.answers)
			}
			s.receive(invoice{number: "A-1", total: 100})
			s.HandOver()
			original := s.list("")[0].ID
			s.reportAs(original, documents.Posted)
			s.reference++
			s.Receive("acme", "", strings.NewReplacer(c.pairs...).Replace(s.text(invoice{number: c.number, total: 130, function: "5"})))
			for _, list := range []string{"/invoices", "/invoices?status=held", "/invoices?status=booked", "/documents"} {
				s.expectRows(list, original.String()+" Change awaits review")
			}
			s.expectTotals("held 1=0 without 1, booked 1=100")

			s.review(c.number, "replace")
			s.HandOver()
			s.expect("status=booked", "A-1 booked-ended")
			s.expect("status=released", c.number+" awaits-reversal")
			replacement := s.list("")[0]
			if replacement.Next != "accounts_payable" || replacement.Cause != "remove-entry" || len(s.ERP.Bookings) > 1 {
				t.Errorf("before the reversal: %+v, with %d entries", replacement.InvoiceStatus, len(s.ERP.Bookings))
			}
			for _, list := range []string{"/invoices", "/invoices?status=booked", "/invoices?cause=remove-entry", "/documents"} {
				s.expectRows(list, replacement.ID.String()+" 2 versions")
			}
			s.expectTotals("released 1=0 without 1, booked 1=100")

			s.confirmReversal(original)
			s.expectTotals("unbooked 1=130, released 1=130")
			if c.answers == "" {
				s.expect("", "A-1 released")
			} else if s.expect("", c.number+" sent"); len(s.ERP.Bookings) != 2 {
				t.Errorf("the ERP has received %d invoices, want 2", len(s.ERP.Bookings))
			}
		})
	}
}

func TestAReplacementOfASentInvoiceWaitsForAccountsPayable(t *testing.T) {
	s := newSite(t)
	s.connectERP(erptest.Blind)
	s.receive(invoice{number: "A-1", total: 100})
	s.HandOver()
	s.receive(invoice{number: "A-1", total: 130, function: "5"})
	s.HandOver()
	s.expect("grouped=true", "A-1 awaits-reversal")
	s.expect("status=unbooked", "A-1 awaits-reversal")
	if i := s.list("grouped=true")[0]; i.Next != "accounts_payable" || i.Open == nil {
		t.Errorf("listed as %+v", i)
	}
}

func TestAChangedInvoiceIsOneRowOnEveryPage(t *testing.T) {
	s := newSite(t)
	s.receive(invoice{number: "A-1", total: 10})
	for n := range 3 {
		s.receive(invoice{number: fmt.Sprint("B-", n), total: 20 + n})
	}
	s.Assess()
	s.receive(invoice{number: "A-1", total: 11})
	s.review("A-1", "keep_original")
	s.receive(invoice{number: "A-1", total: 12})
	s.receive(invoice{number: "A-1", total: 13})
	s.expect("grouped=true", "A-1 released, B-0 released, B-1 released, B-2 released")
	s.expect("grouped=true&status=held", "A-1 released")
	s.expect("grouped=true&status=rejected", "")
	s.expect("number=A-1", "A-1 refused-in-review, A-1 released, A-1 suspected, A-1 suspected")
	s.expectTotals("unbooked 4=73, held 1=0 without 1, released 4=73")
	i := s.list("grouped=true")[0]
	if i.Versions != 4 || i.Open == nil || i.Open.Alert == nil {
		t.Errorf("listed as %+v", i)
	}
	s.expect("grouped=true&versions=true&number=A-1", "A-1 released")
	s.expect("grouped=true&versions=true&status=rejected", "A-1 released")
}

func TestADocumentThatIsPostedLaterKeepsItsArrivalDate(t *testing.T) {
	const age = 40 * 24 * time.Hour
	s := newSite(t)
	newID := s.Gateway.NewID
	s.Gateway.NewID = func() uuid.UUID {
		id := newID()
		past := journal.IDAt(journal.TimeOf(id).Add(-age))
		copy(id[:6], past[:])
		return id
	}
	advice := func(quantity int) string {
		return fmt.Sprintf("UNB+UNOC:3+9520001000010:14+9520002000019:14+%s:1200+900'UNH+1+DESADV:D:96A:UN'BGM+351+LS-1+9'"+
			"DTM+137:20%[1]s:102'NAD+SU+9520001000010::9'NAD+BY+9520002000019::9'CPS+1'LIN+1++4006381333931:EN'QTY+12:%d'"+
			"UNT+9+1'UNZ+1+900'", issueDay.Format("060102"), quantity)
	}
	s.receive(invoice{number: "A-1", total: 10})
	s.Receive("acme", "", s.text(invoice{number: "A-1", total: 11})) // interchange drift
	s.receive(invoice{number: "B-2", total: 20})
	s.receive(invoice{number: "B-2", total: 21}) // document drift
	s.Receive("acme", "one", advice(5))
	s.Receive("acme", "", advice(6))
	s.reference++
	s.Receive("acme", "one", s.text(invoice{number: "C-3", total: 30})) // transport drift
	s.Gateway.NewID = newID
	s.MustExec(`update document set received_at = received_at - interval '960 hours'`)
	s.MustExec(`update drift_alert set opened_at = opened_at - interval '960 hours'`)
	s.index()
	s.review("A-1", "replace")
	s.review("B-2", "process_as_new")
	s.review("C-3", "process")
	s.call(accounts.Operator, http.MethodPost, "/drift/"+s.One(`select alert_id::text from drift_alert where state = 'open'`)+"/decide",
		`{"decision": "replace", "reason": "corrected"}`)

	from, to := time.Now().UTC().Add(-age).AddDate(0, 0, -1), time.Now().UTC().Add(-age).AddDate(0, 0, 1)
	check := func(when string) {
		t.Helper()
		exported := s.table(s.call(accounts.Viewer, http.MethodGet,
			"/invoices/export?status=unbooked&from="+from.Format(time.DateOnly)+"&to="+to.Format(time.DateOnly), ""))
		if len(exported) != 4 || len(s.list("period=7d")) != 0 {
			t.Errorf("%s: the period has %d invoices, want all 4", when, len(exported))
		}
		posted := "received_from=" + from.Format(time.RFC3339) + "&received_to=" + to.Format(time.RFC3339)
		period := posted + "&by_arrival=true"
		poll := "received_from=" + to.Format(time.RFC3339)
		for query, want := range map[string]int{
			period: 7, period + "&live=true": 5, period + "&class=despatch&live=true": 1, period + "&issue_from=2000-01-01": 7,
			poll: 4, poll + "&live=true": 4, poll + "&received_to=" + time.Now().UTC().Add(time.Hour).Format(time.RFC3339): 4,
			posted: 3, poll + "&by_arrival=true": 0,
		} {
			var page api.Page[api.DocumentItem]
			if s.Get(accounts.Viewer, "/documents?"+query, &page); len(page.Items) != want {
				t.Errorf("%s: %s finds %d documents, want %d", when, query, len(page.Items), want)
			}
		}
		rows := s.table(s.call(accounts.Admin, http.MethodGet, "/documents/export?format=csv&"+period, ""))
		if len(rows) != 7 || rows[6]["received_at"] > to.Format(time.RFC3339) {
			t.Errorf("%s: exported %v", when, rows)
		}
	}
	check("as posted")
	if n := s.One(`select count(*)::text from document where received_at > now() - interval '1 day'`); n != "4" {
		t.Errorf("%s documents have today as their time of posting, want 4", n)
	}

	upgrade := func() {
		s.MustExec(`update document set arrived_at = null`)
		backfill := &arrivals.Backfill{Pool: s.Pool, PageSize: 1}
		for more := true; more; {
			var err error
			more, err = backfill.Pass(t.Context())
			s.check(err)
		}
	}
	upgrade()
	check("after an upgrade")
	for _, table := range []string{"inbox", "variant"} { // as if the keys had been purged and used again
		s.MustExec(`update ` + table + ` set delivery_id = '` + uuid.Max.String() + `'`)
	}
	upgrade()
	check("from the alerts alone")

	s.Assess()
	var payments api.Page[api.Payment]
	s.Get(accounts.Viewer, "/payments", &payments)
	for _, p := range payments.Items {
		if p.ReceivedAt.After(to) {
			t.Errorf("the payment status of %s was received at %s", p.Number, p.ReceivedAt)
		}
	}
	if len(payments.Items) < 4 {
		t.Errorf("%d payment statuses, want at least 4", len(payments.Items))
	}
}

func TestADriftOfAReplacedVersionStaysInTheList(t *testing.T) {
	s := newSite(t)
	s.receive(invoice{number: "A-1", total: 10})
	changed := s.text(invoice{number: "A-1", total: 11})
	s.receive(invoice{number: "A-1", total: 12, function: "5"})
	s.Receive("acme", "", changed)
	current := s.One(`select document_id::text from document where superseded_by is null`)
	replaced := s.One(`select document_id::text from document where superseded_by is not null`)
	s.expectRows("/documents", current+" 2 versions", replaced+" Change awaits review")
}
