//go:build integration

package web

import (
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestEveryPageShowsTheSameRisk(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	drifts := map[string]string{
		"critical": r.changedAccount("BANK"), "high": r.changedTotal("MORE", "130.00"),
		"medium": r.changedTotal("LESS", "110.00", "MOA+77", "MOA+9"), // another field, and so another row
		"low":    r.drift("", billed("E", "E", "119.00"), strings.Replace(billed("E", "E", "119.00"), ":0914", ":1000", 1)),
	}
	risks := func(path string) string { return captured(`data-risk="(\w+)"`, r.open(path).Body) }
	if queue := risks("/queue?kind=drift"); queue != "critical high medium low" {
		t.Errorf("the queue shows %q", queue)
	}
	for want, path := range drifts {
		if page, filtered := risks(path), risks("/queue?kind=drift&risk="+want); page != want || filtered != want {
			t.Errorf("%s: its page shows %q, and the filter finds %q", want, page, filtered)
		}
	}
	if overview := risks("/"); !strings.HasPrefix(overview, "critical high") {
		t.Errorf("the overview shows %q", overview)
	}

	r.MustExec(`update account set amounts_withheld = true where person = 'p. viewer'`)
	if got := listed(r.rig, "/drift?risk=high", func(a api.AlertItem) string { return a.Subject.Number }); got != "LESS, MORE" {
		t.Errorf("the filter reveals the direction of a change to a user without amounts: %s", got)
	}
}

func TestChartAndMessagesCountAlike(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	for _, text := range []string{
		billed("1", "RE-1", "119.00"), billed("1", "RE-1", "119.00"), // a retry
		billed("2", "RE-1", "119.00"),                                // a duplicate
		billed("3", "RE-1", "130.00"), billed("3", "RE-1", "130.00"), // held, and its retry
		billed("4", "RE-4", "40.00"), billed("4", "RE-4", "41.00"), // a drift
		strings.Replace(billed("5", "RE-5", "50.00"), "UNT+14", "UNT+99", 1),
	} {
		r.Receive("acme", "", text)
	}
	r.Aggregate()
	var activity api.Activity
	r.Get(accounts.Viewer, "/reports/activity?period=24h", &activity)
	want := map[string]string{"accepted": "accepted, duplicate, accepted", "held": "held, held", "retry": "retry, retry", "rejected": "rejected"}
	chart := deliveryChart(activity)
	if len(chart.Series) != len(want) {
		t.Errorf("series: %+v", chart.Series)
	}
	for _, s := range chart.Series {
		target, err := url.Parse(s.Link)
		if err != nil {
			t.Fatal(err)
		}
		got := listed(r.rig, link(s.Link, "with", "summary"), func(d api.JournalEntry) string { return d.Summary.Result })
		rows := strings.Count(r.open(s.Link).Body, "<tr data-row>")
		if got != want[target.Query().Get("result")] || strconv.Itoa(rows) != s.Total {
			t.Errorf("the chart counts %s as %s, and its link lists %d rows: %s", s.Total, s.Label, rows, got)
		}
	}
	for query, want := range map[string]string{"result=held&outcome=accepted": "accepted", "result=held&q=RE-4": "quarantined", "result=retry&verdict=first": ""} {
		if got := listed(r.rig, "/messages?"+query, func(d api.JournalEntry) string { return d.Outcome }); got != want {
			t.Errorf("%s finds %q, want %q", query, got, want)
		}
	}
}

func TestParkedEventNamesItsInvoice(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.Receive("acme", "", billed("1", "RE-77", "787.87"))
	r.park(r.One(`select event_id::text from outbox where type = 'document.created'`))
	item := r.wantQueue(accounts.Viewer, "", "failure RE-77 787.87 EUR")[0]
	r.shows(r.open(item.Page), "RE-77", "787.87", "/documents/"+r.One(`select document_id::text from document`))

	r.MustExec(`update account set amounts_withheld = true where person = 'p. viewer'`)
	r.wantQueue(accounts.Viewer, "", "failure RE-77")
	r.shows(r.browse(r.sessionOf(accounts.Viewer, 0, 0), http.MethodGet, item.Page, nil), "RE-77", "!787.87")
}

func TestFormsOfferPartnersByName(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	paths := []string{"/messages", "/documents", "/sent", "/queue/decided", "/audit", "/mappings"}
	for _, kind := range destinations.kinds {
		paths = append(paths, "/connections/destinations/_new?kind="+kind)
	}
	for _, kind := range sources.kinds {
		paths = append(paths, "/connections/sources/_new?kind="+kind)
	}
	typed := regexp.MustCompile(`<(input|textarea)( class="\w+")? name="(partners?|types|replies)"`)
	offered := regexp.MustCompile(`value="acme">\s*ACME`)
	for _, path := range paths {
		if page := r.pageAs(accounts.Admin, path); typed.MatchString(page) || !offered.MatchString(page) {
			t.Errorf("%s asks for %q, or does not offer the partners", path, typed.FindString(page))
		}
	}

	admin := r.sessionOf(accounts.Admin, 0, 0)
	form := url.Values{"name": {"erp"}, "webhook.url": {"https://erp.example/"}, "partners": {"bolt", "acme"}, "types": eventChoices()[1:]}
	if a := r.browse(admin, http.MethodPost, "/connections/destinations/_new", form); a.Status != http.StatusOK {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	edit := r.pageAs(accounts.Admin, "/connections/destinations/erp/edit")
	if got := captured(`name="partners" value="(\w+)" checked`, edit); got != "acme bolt" {
		t.Errorf("selected partners: %q", got)
	}
	if got := captured(`name="types" value="([^"]+)" checked`, edit); got != strings.Join(form["types"], " ") {
		t.Errorf("selected events: %q", got)
	}
}

func TestReceivedAcknowledgementIsNamedAndNotOwedToTheERP(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.shows(r.browse(r.sessionOf(accounts.Admin, 0, 0), http.MethodGet, "/connections/destinations/_new", nil),
		`name="skip_acknowledgements" value="true" checked`)
	spec := `{"skip_acknowledgements": true, "webhook": {"url": "https://erp.example/", "secrets": ["erp"]}}`
	if a := r.Ask(r.Tokens[accounts.Admin], http.MethodPut, "/subscriptions/erp", spec, "Content-Type", "application/json"); a.Status != http.StatusOK {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	r.MustApply(strings.Replace(webtest.Configuration, "name: ACME", "types: [INVOIC, CONTRL]\nname: ACME", 1))
	invoice := billed("1", "RE-1", "119.00")
	envelope, _, _ := strings.Cut(billed("2", "", ""), "UNH")
	r.Receive("acme", "", invoice)
	r.Receive("acme", "", envelope+"UNH+1+CONTRL:D:3:UN'UCI+9+9520002000019:14+9520001000010:14+7'UNT+3+1'UNZ+1+2'")
	got := listed(r.rig, "/documents?with=erp", func(d api.DocumentItem) string { return strings.Fields(d.Type)[0] + " " + d.ERP.State })
	if got != "CONTRL no_destination, INVOIC pending" {
		t.Errorf("documents: %s", got)
	}
	r.shows(r.open("/documents"), ">"+say("documents.acknowledgement")+"<", "!"+say("documents.no_number"))
}
