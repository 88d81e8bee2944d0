//go:build integration && long

package scenarios_test

import (
	"archive/zip"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"html"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/cli"
	"github.com/edigw/edigw/internal/payables/invoices"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/erptest"
	"github.com/edigw/edigw/web"
)

// stories gives the steps of an invoice's life, and the statuses of the rows that it must leave, in alphabetical order.
var stories = [][2]string{
	{"send", "released"},
	{"send book", "booked"},
	{"send send book pay", "paid"},
	{"credit send book", "booked"},
	{"credit send book pay", "paid"},
	{"proforma send", "not_payable"},
	{"account send", "blocked"},
	{"account send reject", "rejected"},
	{"send reject", "rejected"},
	{"send reject release book", "booked"},
	{"send book reject", "booked"},
	{"send book reverse", "blocked"},
	{"send book reject reverse", "rejected"},
	{"send cancel", "not_payable"},
	{"send raise correct book", "booked"},
	{"send book raise correct", "booked held"},
	{"send raise send ambiguous", "held released"},
	{"send raise send keep book pay", "paid rejected"},
	{"send raise send replace book", "booked"},
	{"drift", "held released"},
	{"drift keep", "rejected released"},
	{"drift replace book", "booked"},
	{"invalid", "rejected"},
	{"invalid invalid send book", "booked"},
}

// site adds the console and the command line to a rig.
type site struct {
	*rig
	url string
}

func newSite(t *testing.T) site {
	r := newRig(t)
	r.Handler = web.Handler(apiserver.New(r.Services))
	server := httptest.NewServer(r.Handler)
	t.Cleanup(server.Close)
	r.MustExec(`insert into account_session (sha256, person, created_at, last_used_at) values (sha256('session'), 'p. admin', now(), now())`)
	return site{r, server.URL}
}

// run returns the output of a command, or its error output if it is meant to fail.
func (s site) run(want int, args ...string) string {
	s.T.Helper()
	var out, failure strings.Builder
	args = append(args, "--api", s.url, "--token", s.Tokens[accounts.Admin])
	if code := cli.Run(s.T.Context(), args, strings.NewReader(""), &out, &failure, func(string) (string, bool) { return "", false }); code != want {
		s.T.Fatalf("%v: exit status %d: %s", args[:3], code, &failure)
	}
	if want != 0 {
		return failure.String()
	}
	return out.String()
}

// badges returns the statuses on a page, up to the first occurrence of end after its start.
func (s site) badges(path, end string) (list []string) {
	s.T.Helper()
	page, _, _ := strings.Cut(s.mainOf(path), end)
	return captured(`data-status="(\w+)"`, page)
}

// badgeOnPage returns the status that an invoice's page gives it. A copy opens on the page of its original, among the versions.
func (s site) badgeOnPage(i api.Invoice) []string {
	s.T.Helper()
	page := s.mainOf(i.Page)
	part, _, _ := strings.Cut(page, "</h1>")
	if _, entry, isCopy := strings.Cut(page, `href="`+html.EscapeString(i.Page)+`"`); isCopy && i.Alert != nil {
		part, _, _ = strings.Cut(entry, "</a>")
	}
	shown := captured(`data-status="(\w+)"`, part)
	return shown[:min(1, len(shown))]
}

func (s site) mainOf(path string) string {
	s.T.Helper()
	req, w := httptest.NewRequest(http.MethodGet, path, nil), httptest.NewRecorder()
	req.AddCookie(&http.Cookie{Name: "edigw_session", Value: "session"})
	if s.Handler.ServeHTTP(w, req); w.Code != http.StatusOK {
		s.T.Fatalf("%s: status %d: %s", path, w.Code, w.Body)
	}
	_, page, _ := strings.Cut(w.Body.String(), "<main")
	return page
}

func captured(pattern, text string) (list []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		list = append(list, m[1])
	}
	return list
}

func (s site) table(text string) (rows []map[string]string) {
	records, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	s.check(err)
	for _, record := range records[1:] {
		row := map[string]string{}
		for i, name := range records[0] {
			row[name] = record[i]
		}
		rows = append(rows, row)
	}
	return rows
}

func (s site) step(x *invoice, step string) {
	sent := *x
	switch step {
	case "credit":
		x.kind = "381"
	case "proforma":
		x.kind = "325"
	case "account":
		x.account = "GB82WEST12345698765432"
	case "raise":
		x.total += 7
	case "send", "correct", "cancel", "invalid":
		sent.function = map[string]string{"correct": "5", "cancel": "1"}[step]
		sent.invalid = step == "invalid"
		s.receive(sent)
	case "drift":
		s.receive(sent)
		x.total += 3
		s.Receive("acme", "", s.text(*x))
	case "keep":
		s.review(x.number, "keep_original")
	case "replace":
		s.review(x.number, step)
	case "reject", "release":
		s.run(0, "invoices", step, x.number, "--note", "Checked")
		if i := s.list("number=" + x.number)[0]; i.Next == "approver" {
			s.call(accounts.Approver, http.MethodPost, "/payments/decisions",
				`{"action": "release", "note": "Agreed", "invoices": [{"document_id": "`+i.ID.String()+`"}]}`)
		}
	case "ambiguous":
		s.run(2, "invoices", "reject", x.number, "--note", "Which one?")
	default:
		b := s.ERP.Find(func(b *erptest.Booking) bool { return b.Live() && b.Invoice.Number == x.number })
		if b == nil {
			s.T.Fatalf("cannot %s %+v", step, s.list("number="+x.number))
		}
		b.Status = map[string]documents.Reported{"book": documents.Posted, "pay": documents.Paid, "reverse": documents.Refused}[step]
	}
}

func TestEverySurfaceAgreesOnGeneratedHistories(t *testing.T) {
	for seed := range uint64(3) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			s := newSite(t)
			want := s.generate(rand.New(rand.NewPCG(seed, 1)))
			s.compareStatuses(want)
			s.compareTotals()
		})
	}
}

// generate interleaves the stories at random, and returns the expected statuses by invoice number.
func (s site) generate(random *rand.Rand) map[string][]string {
	s.call(accounts.Admin, http.MethodPut, "/erp/destinations/books", `{"kind": "scripted", "settings": {"answers": "`+erptest.Lookup+`"}}`)
	s.receive(invoice{number: "FIRST", total: 1}) // makes the usual account known
	s.HandOver()
	want := map[string][]string{"FIRST": {"released"}, "LAST": {"received"}}
	list, steps := make([]invoice, len(stories)), make([][]string, len(stories))
	for i, story := range stories {
		list[i] = invoice{number: fmt.Sprintf("RE-%d", 1000+i), total: 1000*(i+1) + random.IntN(900),
			currency: []string{"EUR", "USD"}[random.IntN(2)]}
		steps[i] = strings.Fields(story[0])
		want[list[i].number] = strings.Fields(story[1])
	}
	for slices.ContainsFunc(steps, func(left []string) bool { return len(left) > 0 }) {
		for _, i := range random.Perm(len(stories)) {
			if len(steps[i]) > 0 && random.IntN(4) > 0 {
				s.step(&list[i], steps[i][0])
				steps[i] = steps[i][1:]
			}
		}
		s.HandOver()
		s.PollERP()
		s.compareTotals()
	}
	s.receive(invoice{number: "LAST", total: 2})
	return want
}

func (s site) compareStatuses(want map[string][]string) {
	equal := func(surface string, want, got any) {
		s.T.Helper()
		if diff := cmp.Diff(want, got); diff != "" {
			s.T.Errorf("%s (-want +got):\n%s", surface, diff)
		}
	}
	statuses := func(list []api.Invoice) (names []string) {
		for _, i := range list {
			names = append(names, i.Status)
		}
		return names
	}
	listed, got := s.list(""), map[string][]string{}
	for _, i := range listed {
		got[i.Number] = append(got[i.Number], i.Status)
		slices.Sort(got[i.Number])
	}
	equal("API", want, got)
	for _, status := range append([]string{""}, invoices.Statuses...) {
		var filter string
		if status != "" {
			filter = "status=" + status
		}
		rows := s.list("grouped=true&" + filter)
		equal("list with "+filter, statuses(rows), s.badges("/invoices?"+filter, "</table>"))
		for _, i := range s.list(filter) {
			hasRow := slices.ContainsFunc(rows, func(row api.Invoice) bool { return row.Number == i.Number })
			equal("row of "+i.Number+" with "+filter, true, hasRow || i.Situation == "refused-in-review")
		}
	}
	var printed api.Page[api.Invoice]
	s.check(json.Unmarshal([]byte(s.run(0, "invoices", "list", "-o", "json")), &printed))
	equal("command line", statuses(listed), statuses(printed.Items))
	var exported []string
	for _, row := range s.table(s.run(0, "invoices", "export")) {
		exported = append(exported, row["status"])
	}
	equal("export", statuses(listed), exported)

	byID := map[string]string{}
	for number := range want {
		versions := s.list("versions=true&number=" + number)
		rows := s.list("versions=true&grouped=true&number=" + number)
		equal("search for "+number, statuses(rows), s.badges("/search?q="+number, "</table>"))
		equal("show "+number, statuses(versions), captured(`Status: +(\w+)`, s.run(0, "invoices", "show", number)))
		for _, i := range versions {
			var one api.Invoice
			s.Get(accounts.Viewer, "/invoices/"+i.ID.String(), &one)
			equal("resource of "+number, i.InvoiceStatus, one.InvoiceStatus)
			equal("page of "+number, []string{i.Status}, s.badgeOnPage(i))
			byID[i.ID.String()] = i.Status
		}
	}
	var docs api.Page[api.DocumentItem]
	s.Get(accounts.Viewer, "/documents", &docs)
	for _, d := range docs.Items {
		equal("document "+d.Number, byID[d.ID.String()], d.Invoice.Status)
	}
	for _, path := range []string{"/documents/export?format=csv", "/payments/export"} {
		for _, row := range s.table(s.call(accounts.Admin, http.MethodGet, path, "")) {
			equal(path, byID[row["document_id"]], row["invoice_status"])
		}
	}
	archive := s.call(accounts.Admin, http.MethodGet, "/documents/export?format=ubl&live=true", "")
	files, err := zip.NewReader(strings.NewReader(archive), int64(len(archive)))
	s.check(err)
	for id, status := range byID {
		included := slices.ContainsFunc(files.File, func(f *zip.File) bool { return strings.Contains(f.Name, id) })
		if status == "rejected" || status == "released" {
			equal("UBL export of an invoice that is "+status, status == "released", included)
		}
	}
}

// compareTotals checks that the export and the totals have the booked amounts of the ERP.
func (s site) compareTotals() {
	books, export, totals := map[string]decimal.Decimal{}, map[string]decimal.Decimal{}, map[string]decimal.Decimal{}
	for _, b := range s.ERP.Bookings {
		amount := b.Invoice.Total.Decimal()
		if b.Invoice.Credit {
			amount = amount.Neg()
		}
		if b.Status == documents.Posted || b.Status == documents.Paid {
			books[b.Invoice.Currency] = books[b.Invoice.Currency].Add(amount)
		}
	}
	for _, row := range s.table(s.call(accounts.Viewer, http.MethodGet, "/invoices/export", "")) {
		if row["booked_amount"] != "" {
			export[row["currency"]] = export[row["currency"]].Add(decimal.RequireFromString(row["booked_amount"]))
		}
	}
	var sums api.InvoiceTotals
	s.check(json.Unmarshal([]byte(s.run(0, "invoices", "totals", "-o", "json")), &sums))
	for _, t := range sums.Items {
		if t.Status == "booked" || t.Status == "paid" {
			totals[t.Currency] = totals[t.Currency].Add(t.Amount.Decimal())
		}
	}
	if !cmp.Equal(books, export) || !cmp.Equal(books, totals) {
		s.T.Errorf("the ERP has booked %v, the export %v, and the totals %v", books, export, totals)
	}
}

func TestAHeldInvoiceIsFoundInAVeryLargeInterchange(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "A-1", total: 1})
	list := make([]invoice, 10_002) // their states need two rows of message_state
	for i := range list {
		list[i] = invoice{number: "A-1", total: 1}
	}
	list[10_001].total++
	r.receive(list...)
	r.index()
	r.expect("", "A-1 checking, A-1 suspected")
}
