package web

import (
	"encoding/json"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/twin"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// changedTotal opens a drift in which an invoice's total rose from 119.00. edits are replacements in both versions.
func (r reviewer) changedTotal(number, total string, edits ...string) string {
	edit := strings.NewReplacer(edits...).Replace
	return r.drift("", edit(billed(number, number, "119.00")), edit(billed(number, number, total)))
}

func (r reviewer) changedAccount(number string) string {
	withAccount := strings.NewReplacer("NAD+BY", "FII+RB+DE89370400440532013000'NAD+BY", "UNT+14", "UNT+15")
	return r.drift("", billed(number, number, "119.00"), withAccount.Replace(billed(number, number, "120.00")))
}

func (r reviewer) postJSON(role accounts.Role, path string, request, response any) int {
	r.T.Helper()
	body, err := json.Marshal(request)
	if err != nil {
		r.T.Fatal(err)
	}
	a := r.Ask(r.Tokens[role], http.MethodPost, path, string(body), "Content-Type", "application/json")
	if response != nil {
		if err := json.Unmarshal([]byte(a.Body), response); err != nil {
			r.T.Fatalf("%d %s", a.Status, a.Body)
		}
	}
	return a.Status
}

func (r reviewer) propose(role accounts.Role, path string) {
	r.T.Helper()
	if status := r.postJSON(role, path+"/decide", api.NewDecision{Decision: "replace", Reason: "corrected"}, nil); status != http.StatusAccepted {
		r.T.Fatalf("propose for %s: %d", path, status)
	}
}

// queued lists the queue as "kind number amount currency", without the warnings about the rig's certificates. It
// checks that the summary agrees.
func (r reviewer) queued(role accounts.Role, query string) (rows []string, items []api.QueueItem) {
	r.T.Helper()
	var q api.Queue
	var summary api.QueueSummary
	r.Get(role, "/queue"+query, &q)
	r.Get(role, "/queue/summary", &summary)
	counts := map[string]int{}
	for _, item := range q.Items {
		if counts[item.Kind]++; item.Kind != api.QueueWarning {
			items = append(items, item)
			rows = append(rows, strings.Join(strings.Fields(fmt.Sprint(item.Kind, " ", item.Number, " ", item.Amount, " ", item.Currency)), " "))
		}
	}
	if critical := slices.DeleteFunc(slices.Clone(q.Items), func(i api.QueueItem) bool { return i.Risk != "critical" }); query == "" && summary.Critical != len(critical) {
		r.T.Errorf("the summary counts %d critical items, but the queue has %+v", summary.Critical, critical)
	}
	for kind, n := range summary.Counts {
		if query == "" && (counts[kind] != n || summary.Total != len(q.Items)) {
			r.T.Errorf("the summary is %+v, but the queue has %v", summary, counts)
		}
	}
	return rows, items
}

func (r reviewer) wantQueue(role accounts.Role, query string, want ...string) []api.QueueItem {
	r.T.Helper()
	got, items := r.queued(role, query)
	if !slices.Equal(got, want) {
		r.T.Fatalf("queue%s:\n got %q\nwant %q", query, got, want)
	}
	return items
}

// keepMail is KeepMail with a source that is never reported as not running, however long the test takes.
func (r reviewer) keepMail(body string) string {
	id := r.KeepMail(body)
	r.MustExec(`update source set changed_at = now() + interval '1 day'`)
	return id
}

func (r reviewer) wantRisks(want ...string) {
	r.T.Helper()
	var got []string
	_, items := r.queued(accounts.Viewer, "")
	for _, item := range items {
		got = append(got, item.Number+" "+item.Risk)
	}
	if !slices.Equal(got, want) {
		r.T.Errorf("risks:\n got %q\nwant %q", got, want)
	}
}

func TestRiskFollowsTheDirectionOfAChangeUnlessAmountsAreWithheld(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.changedTotal("LESS", "110.00")
	r.changedTotal("MORE", "130.00")
	r.changedTotal("CREDIT-MORE", "150.00", "BGM+380", "BGM+381")
	r.changedTotal("CREDIT-LESS", "90.00", "BGM+380", "BGM+381")
	r.drift("", billed("1", "HELD-LESS", "500.00"), billed("2", "HELD-LESS", "400.00"))
	r.drift("", billed("3", "HELD-MORE", "600.00"), billed("4", "HELD-MORE", "700.00"))
	r.drift("", billed("5", "DATE", "50.00"), strings.Replace(billed("5", "DATE", "50.00"), "20261127", "20261126", 1))
	r.changedAccount("BANK")
	r.drift("", billed("6", "TWICE", "20.00"), billed("6", "TWICE", "19.00"), billed("6", "TWICE", "18.00"))
	r.changedTotal("OLD", "10.00")
	r.MustExec(`update drift_alert set detail = detail - 'changes' where message_id like '%:OLD'`) // as in an earlier release
	r.wantRisks("BANK critical", "OLD critical", "HELD-MORE high", "MORE high", "CREDIT-LESS high", "TWICE high",
		"HELD-LESS medium", "CREDIT-MORE medium", "LESS medium", "DATE medium")
	if got := r.One(`select severity from drift_alert where message_id like '%:LESS'`); got != "critical" {
		t.Errorf("the severity of a decrease is %s", got)
	}

	r.MustExec(`update account set amounts_withheld = true where person = 'p. viewer'`)
	r.wantRisks("BANK critical", "OLD critical", "LESS high", "MORE high", "CREDIT-MORE high", "CREDIT-LESS high",
		"HELD-LESS high", "HELD-MORE high", "TWICE high", "DATE medium")
}

func TestHeldInvoiceShowsItsTotalsAndJoinsItsGroup(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.Gateway.Formats = formats.All(nil)
	priced := regexp.MustCompile(`(>[\d.]+)</b:LineExtensionAmount>(<a:Item>.*?</a:Item>)?(<a:Price>.*?</a:Price>)?</a:InvoiceLine>`)
	ubl := func(number, lines, total string) string {
		return priced.ReplaceAllString(twin.Invoice{Number: number, Lines: lines, Total: total}.In("UBL"),
			`$1</b:LineExtensionAmount>$2<a:Price><b:PriceAmount currencyID="EUR"$1</b:PriceAmount></a:Price></a:InvoiceLine>`)
	}
	r.drift("", ubl("PRICE", "1000.00 50.00", "1050.00"), ubl("PRICE", "1100.00 50.00", "1150.00"))
	r.drift("", ubl("ADDED", "100.00", "100.00"), ubl("ADDED", "110.00 7.00", "117.00"))
	item := r.wantQueue(accounts.Viewer, "?change=price", "drift PRICE 1150.00 EUR")[0]
	if !strings.Contains(item.Summary, "1 050.00 → 1 150.00 EUR") {
		t.Errorf("summary: %s", item.Summary)
	}
	r.wantQueue(accounts.Viewer, "?change=total", "drift ADDED 117.00 EUR")

	r.MustExec(`update account set amounts_withheld = true where person = 'p. viewer'`)
	if item = r.wantQueue(accounts.Viewer, "?change=price", "drift PRICE")[0]; strings.ContainsAny(item.Summary, "0123456789") {
		t.Errorf("summary with withheld amounts: %s", item.Summary)
	}
}

func TestQueueIsOrderedByRiskAndAmount(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.changedTotal("A", "130.00")
	r.changedTotal("B", "9000.00", "EUR", "USD")
	r.propose(accounts.Operator, r.changedTotal("C", "500.00"))
	r.changedAccount("D")
	r.drift("", billed("E", "E", "119.00"), strings.Replace(billed("E", "E", "119.00"), ":0914", ":1000", 1))
	r.drift("", billed("F", "0815", "200.00"), strings.Replace(billed("G", "815", "200.00"), "BGM+380", "BGM+388", 1))
	r.wantQueue(accounts.Viewer, "", "drift D 120.00 EUR", "approval C 500.00 EUR", "duplicate 815 200.00 EUR",
		"drift A 130.00 EUR", "drift B 9000.00 USD", "drift E 119.00 EUR")
	r.wantQueue(accounts.Viewer, "?change=payment", "drift D 120.00 EUR")
	r.wantQueue(accounts.Viewer, "?kind=drift&change=total", "drift D 120.00 EUR", "drift A 130.00 EUR", "drift B 9000.00 USD")

	r.MustExec(`update account set amounts_withheld = true where person = 'p. viewer'`)
	r.wantQueue(accounts.Viewer, "", "drift D", "drift A", "drift B", "approval C", "duplicate 815", "drift E")
	page := r.browse(r.sessionOf(accounts.Viewer, 0, 0), http.MethodGet, "/queue", nil)
	r.shows(page, `data-kind="approval"`, "!500.00", "!000.00", "!119.00")
}

func TestFailuresLeaveTheQueue(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	invalid := strings.Replace(billed("A", "RE-1", "119.00"), "UNT+14", "UNT+99", 1)
	r.Receive("acme", "first", invalid)
	r.Receive("acme", "retry", invalid)
	mail := r.keepMail(billed("B", "RE-2", "119.00"))
	r.Gateway.Partner("acme").Policy.FourEyes = "off"
	_, items := r.queued(accounts.Viewer, "")
	if len(items) != 2 || items[0].Cause != "rejection" || items[1].ID != mail {
		t.Fatalf("%+v", items)
	}
	if status := r.postJSON(accounts.Operator, "/queue/dismiss", api.QueueDismissal{Items: []string{items[0].ID, mail}}, nil); status != http.StatusUnprocessableEntity {
		t.Errorf("dismissing an email: %d", status)
	}

	trail := workTrail{Item: items[0].ID}.String()
	r.shows(r.open(link(items[0].Page, trailParameter, trail)), `name="item" value="`+items[0].ID)
	form := url.Values{"item": {items[0].ID}}
	question := r.browse(r.session, http.MethodPost, link("/queue/dismiss", trailParameter, trail), form)
	r.shows(question, `id="count">1<`)
	r.shows(question, "119.00")
	r.wantQueue(accounts.Viewer, "", "failure RE-1 119.00 EUR", "mail")
	for _, field := range regexp.MustCompile(`name="(until|count)" value="([^"]+)"`).FindAllStringSubmatch(question.Body, -1) {
		form.Set(field[1], field[2])
	}
	action := regexp.MustCompile(`id="confirm-dismissal" method="post" action="([^"]+)"`).FindStringSubmatch(question.Body)[1]
	next := r.browse(r.session, http.MethodPost, html.UnescapeString(action), form).Header.Get("Location")
	if !strings.Contains(next, "queue=") || strings.Contains(next, items[0].ID) {
		t.Errorf("the dismissal leads to %s", next)
	}
	r.Receive("acme", "another retry", invalid)
	r.wantQueue(accounts.Viewer, "", "mail")

	from := link(items[1].Page, trailParameter, kindTrail(api.QueueMail, mail))
	r.shows(r.open(from), "/rejected/"+mail+"?queue=")
	a := r.browse(r.session, http.MethodPost, items[1].Page+"/rejected/"+mail+"/assign", url.Values{"sender": {"acme"}}, "Referer", from)
	if got := a.Header.Get("Location"); got != "/queue?kind=mail" {
		t.Errorf("assigning the last email leads to %q", got)
	}
	unsent := r.wantQueue(accounts.Viewer, "", "failure")[0] // email cannot carry the invoice's CONTRL
	if unsent.Cause != "unsent_acknowledgement" {
		t.Errorf("%+v", unsent)
	}
	r.postJSON(accounts.Operator, "/queue/dismiss", api.QueueDismissal{Items: []string{unsent.ID}}, nil)
	r.wantQueue(accounts.Viewer, "")
}

func TestDecidingOpensTheNextItemOfTheQueue(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	alsoChanging := func(number, total, from, to string) string { // so that it has a row of its own
		return r.drift("", billed(number, number, "119.00"), strings.Replace(billed(number, number, total), from, to, 1))
	}
	largest := r.changedTotal("A", "900.00")
	smallest, middle := alsoChanging("B", "200.00", "QTY+47:10", "QTY+47:11"), alsoChanging("C", "500.00", "AAA:10.00", "AAA:11.00")
	at := link(middle, trailParameter, workTrail{Item: strings.TrimPrefix(middle, "/drift/"), Position: 1, Filters: url.Values{"kind": {api.QueueDrift}}})
	for _, want := range []string{smallest + "?", largest + "?", "/queue?kind=drift"} {
		decide := strings.Replace(at, "?", "/decide?", 1)
		preview := r.send(webtest.Response{}, decide, "decision", "keep_original")
		if at = r.send(preview, decide, "step", "confirm").Header.Get("Location"); !strings.HasPrefix(at, want) {
			t.Fatalf("the decision leads to %q, want %s", at, want)
		}
	}
}

func TestBatchApprovalChecksEachProposal(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	for _, path := range []string{
		r.changedTotal("A", "130.00"), r.changedTotal("B", "100.00"), r.changedTotal("C", "124.50", "EUR", "USD"),
		r.changedTotal("D", "120.00", "BGM+380", "BGM+381"), r.changedTotal("OVERTAKEN", "700.00"),
	} {
		r.propose(accounts.Operator, path)
	}
	r.propose(accounts.Approver, r.changedTotal("OWN", "800.00"))
	renewed := r.changedTotal("RENEWED", "900.00")
	r.propose(accounts.Operator, renewed)
	_, items := r.queued(accounts.Approver, "?kind=approval")
	batch := api.BatchApproval{DryRun: true}
	for _, item := range items {
		ref := api.ProposalRef{Proposed: item.Proposed.At}
		if err := ref.Alert.UnmarshalText([]byte(item.ID)); err != nil {
			t.Fatal(err)
		}
		batch.Proposals = append(batch.Proposals, ref)
	}
	r.Receive("acme", "", billed("OVERTAKEN", "OVERTAKEN", "701.00"))
	r.postJSON(accounts.Operator, renewed+"/withdraw", api.Withdrawal{}, nil)
	r.propose(accounts.Operator, renewed)

	for _, revised := range []string{"0", "4"} {
		var result api.BatchResult
		r.postJSON(accounts.Approver, "/proposals/approve", batch, &result)
		refused := map[string]string{}
		for i, item := range result.Items {
			if item.Code != "" {
				refused[items[i].Number] = item.Code
			}
		}
		if got := fmt.Sprint(result.Done, refused); got != "4 map[OVERTAKEN:facts-changed OWN:same-person RENEWED:facts-changed]" {
			t.Errorf("dry run %t: %s", batch.DryRun, got)
		}
		// +11.00, -19.00 and a credit note that is 1.00 larger
		if got := fmt.Sprint(result.Differences); batch.DryRun && got != "[{EUR -9.00} {USD 5.50}]" {
			t.Errorf("total difference: %s", got)
		}
		if got := r.One(`select count(*)::text from document where revision = 2`); got != revised {
			t.Errorf("dry run %t: %s documents were replaced", batch.DryRun, got)
		}
		batch.DryRun = false
	}
	batch.Proposals = append(batch.Proposals, batch.Proposals[0])
	if status := r.postJSON(accounts.Approver, "/proposals/approve", batch, nil); status != http.StatusUnprocessableEntity {
		t.Errorf("a repeated proposal: %d", status)
	}
}
