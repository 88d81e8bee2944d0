//go:build integration

package web

import (
	"encoding/csv"
	"html"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func (r reviewer) wantRows(path string, want int) {
	r.T.Helper()
	path, fragment, _ := strings.Cut(path, "#")
	page := r.open(path)
	_, list, _ := strings.Cut(page.Body, map[bool]string{true: "<main", false: `id="` + fragment + `"`}[fragment == ""])
	if got := strings.Count(list, "<tr data-row"); got != want || page.Status != http.StatusOK {
		r.T.Errorf("%s has %d rows and the status %d, want %d rows", path, got, page.Status, want)
	}
}

// wantCountsOpenTheirRows follows the links that a pattern finds, whose groups are the address and the count.
func (r reviewer) wantCountsOpenTheirRows(path, pattern string, want ...int) {
	r.T.Helper()
	var counts []int
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(r.open(path).Body, -1) {
		n, _ := strconv.Atoi(m[2])
		counts = append(counts, n)
		r.wantRows(html.UnescapeString(m[1]), n)
	}
	if !slices.Equal(counts, want) {
		r.T.Errorf("%s has the counts %v, want %v", path, counts, want)
	}
}

const countedChip = `<a class="chip" href="([^"]+)"[^>]*>(?:<svg.*?</svg>)?[^<]*<span class="count">(\d+)`

func TestEachCountOfTheReportOpensItsRows(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	const sender = "9520001000034"
	r.MustApply(webtest.Cove)
	invoice := func(reference, number string, edits ...string) string {
		return strings.NewReplacer(edits...).Replace(webtest.Invoice{Reference: reference, Number: number, Total: "119.00", Sender: sender}.Text())
	}
	for _, reference := range []string{"A", "B"} {
		r.Receive("cove", "", invoice(reference+"1", "RE-1"))
		r.Receive("cove", "", invoice(reference+"2", "GS-1", "BGM+380", "BGM+381"))
		r.Receive("cove", "", invoice(reference+"3", "RE-3", "CUX+2:EUR:4'", "", "UNT+14", "UNT+13", "20261127", "20261027"))
	}
	overAS2 := webtest.Invoice{Reference: "C", Number: "RE-2", Total: "219.00", Sender: sender}
	r.fromCove("as2", overAS2)
	for range 4 { // a duplicate, and three retries
		r.fromCove("http", overAS2)
	}
	r.Gateway.Later.Flush(t.Context())
	r.Aggregate()
	// Without a currency, the retries, invoices in euros, credit notes in euros.
	r.wantCountsOpenTheirRows(preventedPath, `<a href="([^"]+)">(\d+)</a>`, 1, 3, 2, 1)
	r.shows(r.open(preventedPath), "-119.00")
}

func TestEachCountOfBlockedInvoicesOpensItsRows(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.blocked()
	r.Receive("acme", "", payable("SECOND", "357.00", newAccount, "20270401"))
	r.Receive("acme", "", strings.Replace(payable("THIRD", "476.00", newAccount, "20270501"), ":EUR:", ":CHF:", 1))
	r.Assess()
	r.wantCountsOpenTheirRows(preventedPath, countedChip, 1, 2)
	r.wantCountsOpenTheirRows(preventedPath+"?currency=eur", countedChip, 2)
	r.wantCountsOpenTheirRows(preventedPath+"?partner=bolt", countedChip)
	r.wantCountsOpenTheirRows(preventedPath+"?period=last_month", countedChip)
}

func TestTheExportOfDocumentsHasTheRowsOfTheList(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.twoEyes()
	edited := func(reference, number string, edits ...string) string {
		return strings.NewReplacer(edits...).Replace(billed(reference, number, "119.00"))
	}
	r.decide(r.drift("", billed("A", "RE-1", "119.00"), edited("B", "RE-1", "119.00", "129.00", "20261127", "20261128")), "replace")
	r.Receive("acme", "", edited("C", "RE-2", "119.00", "219.00"))
	if cancellation := r.drift("", edited("D", "RE-2", "119.00", "219.00", "RE-2+9", "RE-2+1")); r.One(`select count(*)::text from drift_alert`) == "2" {
		r.decide(cancellation, "replace")
	}
	r.Receive("acme", "", edited("E", "RE-3", "BGM+380", "BGM+381", "119.00", "19.00"))
	r.Receive("acme", "", edited("F", "RE-4", "0914+F'", "0914+F++++++1'", "119.00", "1.00"))
	for filter, want := range map[string][]string{
		"":                    {"RE-1 129.00", "RE-2 ", "RE-3 -19.00", "RE-4 "},
		"number_prefix=re-":   {"RE-1 129.00", "RE-2 ", "RE-3 -19.00", "RE-4 "},
		"issue_to=2026-11-27": {"RE-1 ", "RE-2 ", "RE-3 -19.00", "RE-4 "},
		"live=true":           {"RE-1 129.00", "RE-3 -19.00"},
		"versions=true":       {"RE-1 ", "RE-1 129.00", "RE-2 ", "RE-2 ", "RE-3 -19.00", "RE-4 "},
	} {
		r.wantRows("/documents?"+filter, len(want))
		export := html.UnescapeString(captured(`href="([^"]+)">`+say("documents.format.csv")+`<`, r.open("/documents?"+filter).Body))
		records, err := csv.NewReader(strings.NewReader(r.open(export).Body)).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, record := range records[1:] {
			got = append(got, record[slices.Index(records[0], "number")]+" "+record[slices.Index(records[0], "signed_amount")])
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s has %q, want %q", export, got, want)
		}
	}

	var numbers []string
	for page := (api.Page[api.DocumentItem]{Next: "first"}); page.Next != ""; {
		cursor := strings.TrimPrefix(page.Next, "first")
		page = api.Page[api.DocumentItem]{}
		r.Get(accounts.Viewer, link("/documents?grouped=true&number_prefix=RE-&limit=1", "cursor", cursor), &page)
		for _, d := range page.Items {
			numbers = append(numbers, d.Number)
		}
	}
	if got := strings.Join(numbers, " "); got != "RE-4 RE-3 RE-2 RE-1" {
		t.Errorf("pages of one item have %s", got)
	}
}

func TestARowWithTwoAssigneesIsOnTheListOfBoth(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.changedTotal("A", "129.00")
	r.changedTotal("B", "129.00")
	r.keepMail("")
	_, items := r.queued(accounts.Admin, "?kind=drift")
	r.mustPost(accounts.Admin, "/queue/assign", api.QueueAssignment{Items: []string{items[0].ProblemID}, Person: "p. admin"}, nil)
	r.mustPost(accounts.Admin, "/queue/assign", api.QueueAssignment{Items: []string{items[1].ID}, Person: "p. operator"}, nil)
	operator := reviewer{r.rig, r.sessionOf(accounts.Operator, 0, 0)}
	r.wantCountsOpenTheirRows("/queue?assigned=me", countedChip, 1, 1, 1) // all, drifts, and the items of one change
	operator.wantRows("/queue?assigned=me", 1)
	r.wantRows("/queue?assignee=P.+Operator", 1)
	r.wantRows("/queue?assigned=nobody&kind=drift", 0)
	r.shows(r.open("/queue"), say("drift.assigned_to", "p. admin"), say("drift.assigned_to", "p. operator"))
}

func TestTheQueueIsFilteredByPartner(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.changedTotal("A", "129.00")
	r.shows(r.open("/queue?kind=drift"), `id="by-partner"`, `<option value="bolt">Bolt<`, `type="hidden" name="kind" value="drift"`)
	r.wantRows("/queue?kind=drift&partner=acme", 1)
	r.wantRows("/queue?kind=drift&partner=bolt", 0)
}

func TestFiltersIgnoreLetterCase(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.Receive("acme", "", strings.NewReplacer("NAD+SU", "RFF+ON:Po-7'NAD+SU", "QTY+47", "PIA+1+LOT-A:NB'QTY+47", "UNT+14", "UNT+16").
		Replace(billed("A", "Re-1", "119.00")))
	r.Assess()
	for _, path := range []string{"/documents?order_reference=pO-7", "/documents?batch=lot-a", "/documents?number_prefix=rE-",
		"/messages?document=rE-1", "/invoices?currency=eur", "/invoices?supplier=acme"} {
		r.wantRows(path, 1)
	}
	r.wantRows("/documents?order_reference=PO-70", 0)
	r.wantRows("/messages?document=po-7", 0)
	r.send(webtest.Response{}, "/users", "person", "Dora", "role", "viewer")
	r.shows(r.open("/audit?person=P.+ADMIN&action=USER.ADDED"), "Dora")
	r.shows(r.open("/tokens?person=P.+VIEWER"), "/revoke")
}
