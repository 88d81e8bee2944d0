package web

import (
	"fmt"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// edited returns invoice OLD-n under reference n, with replacements in its text. In those, @N@ stands for n.
func edited(n int, edits ...string) string {
	text := strings.NewReplacer(edits...).Replace(billed(fmt.Sprint(n), fmt.Sprint("OLD-", n), "119.00"))
	return strings.ReplaceAll(text, "@N@", fmt.Sprint(n))
}

// newInvoice returns the replacements that turn an invoice into another one, of today and for an item of its own.
func newInvoice(edits ...string) []string {
	return append(edits, "OLD-", "NEW-", "9520000001018:EN", "ITEM-@N@:SA", "20261127", time.Now().UTC().Format("20060102"))
}

// yesterday dates an interchange a day earlier.
func yesterday(text string) string {
	end := regexp.MustCompile(`:\d{4}\+`).FindStringIndex(text)[0]
	day, _ := time.Parse("060102", text[end-6:end])
	return text[:end-6] + day.AddDate(0, 0, -1).Format("060102") + text[end:]
}

func (r reviewer) importFile(text string) {
	r.T.Helper()
	must := func(err error) {
		if err != nil {
			r.T.Fatal(err)
		}
	}
	ctx, by := r.T.Context(), accounts.Identity{Person: "test"}
	im, _, err := r.Services.BeginImport(ctx, by, dedup.Import{FileSHA256: webtest.SHA256(text)}, false)
	must(err)
	files, err := r.Gateway.NewFileImport(ctx, gateway.FileImportOptions{Import: im.ID, First: 1})
	must(err)
	must(files.Add(ctx, edi.Bytes([]byte(text))))
	_, _, err = r.Services.ImportFiles(ctx, by, files, true)
	must(err)
}

func (r reviewer) resolve(role accounts.Role, asked api.NewResolution, want api.Resolution) {
	r.T.Helper()
	var got api.Resolution
	asked.Partner, want.DryRun = "acme", asked.DryRun
	status := r.postJSON(role, "/drift/causes/resolve", asked, &got)
	if len(got.Covered) < min(want.Accepted, gateway.MaxNames) {
		r.T.Errorf("%+v: %d interchanges are accepted, but the result names %v", asked, want.Accepted, got.Covered)
	}
	if want.Names = got.Names; status != http.StatusOK || !reflect.DeepEqual(got, want) {
		r.T.Fatalf("%+v: status %d, %+v, want %+v", asked, status, got, want)
	}
}

func TestEachCauseGetsTheNarrowestSetting(t *testing.T) {
	t.Parallel()
	const perDay, unreliable = "control_reference: unique_per_day", "control_reference: unreliable"
	newNumber := newInvoice()
	for name, c := range map[string]struct {
		imported, dayBefore bool
		edits               []string
		cause, setting      string
		posted              int
	}{
		"14.00 for 14": {edits: []string{"47:10:", "47:10.00:"}, cause: api.CauseReformatted, setting: "absorb: [formatting]"},
		"new UNB time": {edits: []string{":0914", ":1000"}, cause: api.CauseNewEnvelope, setting: "absorb: [envelope]"},
		"new message time": {edits: []string{"20261127:102", "202611271000:203"}, cause: api.CauseNewEnvelope,
			setting: "absorb: [envelope]"},
		"reset on a later day":  {dayBefore: true, edits: newNumber, cause: api.CauseCounterReset, setting: perDay, posted: 2},
		"reset on the same day": {edits: newNumber, cause: api.CauseCounterReset, setting: unreliable, posted: 2},
		"another application": {edits: newInvoice("'UNH", "++SHOP'UNH"), cause: api.CauseCounterReset,
			setting: "key_includes_application: true", posted: 2},
		"imported, new UNB time": {imported: true, edits: []string{":0914", ":1000"}, cause: api.CauseNewEnvelope,
			setting: "absorb: [envelope]"},
		"imported, later day": {imported: true, dayBefore: true, edits: newNumber, cause: api.CauseReusedReference, setting: perDay, posted: 2},
		"imported, same day":  {imported: true, edits: newNumber, cause: api.CauseReusedReference, setting: unreliable, posted: 2},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newReviewer(t)
			later := func(n int) string { return yesterday(edited(n, c.edits...)) } // in the past in every time zone
			for n := 1; n <= 3; n++ {
				original := yesterday(edited(n))
				if c.dayBefore {
					original = yesterday(original)
				}
				if c.imported {
					r.importFile(original)
				} else {
					r.Receive("acme", "", original)
				}
			}
			r.drift("", later(1), later(2))
			r.changedTotal("LESS", "1.00")
			rows, place := []string{"drift LESS 1.00 EUR", "drift 238.00 EUR"}, 1
			if c.posted > 0 { // new documents are blocked
				slices.Reverse(rows)
				place = 0
			}
			group := r.wantQueue(accounts.Viewer, "?causes=grouped", rows...)[place]
			if group.Cause != c.cause || group.Group.Payloads != 2 || group.PaymentChange {
				t.Fatalf("%+v", group)
			}
			want := api.Resolution{Setting: c.setting, Examined: 2, Accepted: 2, Posted: c.posted}
			r.resolve(accounts.Operator, api.NewResolution{Cause: c.cause, DryRun: true}, want)
			action := api.NewResolution{Partner: "acme", Cause: c.cause, Setting: c.setting}
			if status := r.postJSON(accounts.Approver, "/drift/causes/resolve", action, nil); status != http.StatusForbidden {
				t.Errorf("an approver changes the setting: %d", status)
			}
			r.resolve(accounts.Admin, action, want)
			r.resolve(accounts.Operator, action, api.Resolution{Setting: c.setting})
			for n := 1; n <= 3; n++ { // two retries and the next file
				if got := r.Receive("acme", "", later(n)); got.Answer != gateway.ToldAccepted || n < 3 && got.Posted > 0 {
					t.Errorf("file %d: %s, %d posted", n, got.Answer.Told().Word, got.Posted)
				}
			}
			r.wantQueue(accounts.Viewer, "?causes=grouped", "drift LESS 1.00 EUR")
		})
	}
}

func TestChangedContentJoinsNoCauseAndWidensNoKey(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	account := func(iban string) []string {
		return []string{"NAD+BY", "FII+RB+" + iban + "'NAD+BY", "UNT+14", "UNT+15"}
	}
	r.drift("", edited(1), edited(1, "47:10:", "47:10.0:"), edited(1, "47:10:", "47:11:"), edited(1, "47:10:", "47:10.00:"))
	r.drift("", edited(2), edited(2, "20261127", "20261126"), edited(2, newInvoice()...))
	r.drift("", edited(3), edited(3, "OLD-", "NEW-"))
	r.drift("", edited(7), edited(7, newInvoice()...)+edited(7, newInvoice("119.00", "120.00")...))
	r.shows(r.open("/queue"), "have a document in common")
	var causes api.Page[api.DriftCause]
	if r.Get(accounts.Viewer, "/drift/causes", &causes); len(causes.Items) != 0 {
		t.Errorf("%+v", causes.Items)
	}
	// NEW-2 adds an invoice to a business change, so it is not fully compared, in either order of arrival.
	r.wantQueue(accounts.Viewer, "?change=payment", "drift NEW-2 119.00 EUR")

	r.importFile(edited(4))
	r.drift("", edited(4, "119.00", "120.00"))
	r.importFile(yesterday(yesterday(edited(5))))
	r.drift("", edited(5, "47:10:", "47:11:"))
	r.importFile(edited(6, account("DE89370400440532013000")...))
	r.drift("", edited(6, account("GB29NWBK60161331926819")...))
	r.resolve(accounts.Admin, api.NewResolution{Cause: api.CauseReusedReference, DryRun: true}, api.Resolution{})
}

func TestInterruptedResolutionCanBeRepeated(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	const n = apiserver.MaxLetters + 2
	var originals, reset string
	for i := range n {
		originals, reset = originals+yesterday(edited(i)), reset+edited(i, newInvoice()...)
	}
	r.drift("", originals, reset)
	page := link("/queue", "problem", queue.CauseProblem("acme", "counter_reset"))
	action := strings.Replace(page, "/queue", "/queue/resolve", 1)
	r.MustApply(strings.Replace(webtest.Configuration, "name: ACME", "name: ACME\ncontrol_reference: unique_per_day", 1))
	progress := r.send(r.open(link(page, "queue", "x.0.partner=acme")), action)
	r.shows(progress, fmt.Sprintf(`<progress value="%d" max="%d">`, apiserver.MaxLetters, n))

	again := r.open(link(page, "queue", "x.0.partner=acme"))
	r.shows(again, sayCount("drift.effect.posted", 2), say("cause.keep"))
	for _, form := range []webtest.Response{again, progress} {
		if to := r.send(form, action).Header.Get("Location"); to != "/queue?partner=acme" {
			t.Errorf("the last step leads to %q", to)
		}
	}
	if got := r.One(`select count(*) || ' ' || count(distinct number) from document`); got != fmt.Sprint(2*n, 2*n) {
		t.Errorf("documents and numbers: %s", got)
	}
	r.shows(r.open(page), say("queue.left"))
}

func TestResolutionLeavesAPartnerInAFileAlone(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.drift("", edited(1), edited(1, ":0914", ":1000"))
	page := link("/queue", "problem", queue.CauseProblem("acme", "new_envelope"))
	preview := r.open(page)
	r.shows(preview, "absorb: [envelope]", say("cause.in_file"), "!"+say("cause.apply"))
	if got := r.send(preview, strings.Replace(page, "/queue", "/queue/resolve", 1)); got.Status != http.StatusConflict {
		t.Errorf("status %d", got.Status)
	}
	r.MustExec(`update account set amounts_withheld = true where person = 'p. operator'`)
	r.shows(r.browse(r.sessionOf(accounts.Operator, 0, 0), http.MethodGet, page, nil), "absorb: [envelope]", "!119.00")
}

func TestRefusalPreviewsTheDocumentsThatWouldBeLost(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.importFile(edited(9))
	for path, want := range map[string]string{
		r.drift("", edited(1), edited(1, newInvoice()...)):                 "1 [{EUR 119.00}]",
		r.drift("", edited(2), edited(2, newInvoice()...)):                 "1 [{EUR 119.00}]",
		r.drift("", edited(3), edited(3, newInvoice("OLD-3", "OLD-1")...)): "0 []",
		r.drift("", billed("4", "OLD-1", "5.00")):                          "0 []",
		r.drift("", edited(9, "119.00", "5.00")):                           "0 []",
		r.changedTotal("CHANGED", "5.00"):                                  "0 []",
	} {
		var got gateway.Ruling
		status := r.postJSON(accounts.Operator, path+"/decide", api.NewDecision{Decision: "keep_original", Reason: "sent_by_mistake", DryRun: true}, &got)
		if status != http.StatusOK || fmt.Sprint(got.OnlyCopies, got.OnlyCopyAmounts) != want {
			t.Errorf("status %d, %+v, want %s", status, got, want)
		}
	}
	path := r.drift("", edited(5), edited(5, newInvoice()...))
	r.shows(r.open(path), `value="process_as_new" data-key="1"`, sayCount("drift.effect.only_copies", 1), "119.00\u00a0EUR")
}

func TestWarningStatesWhatWasFound(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	fraud, payee, incomplete := say("payments.fraud"), say("drift.warning.payee"), say("drift.warning.not_compared")
	r.shows(r.open(r.changedAccount("BANK")), say("drift.warning.account_added"), "!"+fraud)
	r.shows(r.open(r.drift("", edited(1), edited(1, "47:10:", "47:10.00:"))), `data-risk="low"`, `!id="fraud"`)
	r.shows(r.open(r.drift("", edited(2), edited(2, "::9'NAD+BY", "::9++Other Ltd'NAD+BY"))), payee, "!"+fraud)
	old := r.changedTotal("OLD", "10.00")
	r.MustExec(`update drift_alert set detail = detail - 'changes' where message_id like '%:OLD'`) // as in an earlier release
	r.shows(r.open(old), incomplete, "!"+fraud)
}

func TestOnlyTwoAccountsAreAChangeOfAccount(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	const known, other = "FII+RB+DE89370400440532013000:Acme+COBADEFF'", "FII+RB+GB29NWBK60161331926819'"
	invoice := func(reference, number, segments string) string {
		count := fmt.Sprint("UNT+", 14+strings.Count(segments, "'"))
		return strings.NewReplacer("NAD+BY", segments+"NAD+BY", "UNT+14", count).Replace(billed(reference, number, "119.00"))
	}
	for i, c := range []struct{ before, after, newReference, want string }{
		{known, other, "", "account"},
		{known, other, "B", "account"},
		{"", known, "", "account_added"},
		{"", known, "B", "account_added"},
		{known, other + known, "", "account_added"},
		{known, other + known, "B", "account_added"},
		{known, "", "", "account_removed"},
		{known, strings.Replace(known, "Acme", "Other", 1), "", "holder"},
		{known, strings.Replace(known, "COBA", "DEUT", 1), "", "bank"},
		{known, strings.Replace(known, "Acme", "Acme::USD", 1), "", "details"},
	} {
		n := fmt.Sprint("N", i)
		path := r.drift("", invoice(n, n, c.before), invoice(n+c.newReference, n, c.after))
		var got api.DriftDetail
		r.Get(accounts.Viewer, path, &got)
		if got.PaymentWarning != c.want || got.Risk != "critical" || got.Change != api.PaymentChange {
			t.Errorf("%+v: warning %q, risk %s, group %s", c, got.PaymentWarning, got.Risk, got.Change)
		}
		if c.want != api.WarnAccount {
			r.shows(r.open(path), say("drift.warning."+c.want), "!"+say("payments.fraud"))
		}
	}
}

func TestReasonMustFitTheDecision(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	got := r.send(webtest.Response{}, r.changedTotal("A", "130.00")+"/decide", "decision", "replace", "reason", "sent_by_mistake")
	if got.Status != http.StatusUnprocessableEntity {
		t.Errorf("status %d", got.Status)
	}
}

func TestCorrectedRejectionLeavesTheQueue(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	for _, text := range []string{edited(1, "UNT+14", "UNT+99"), edited(2, "UNT+14", "UNT+99"), edited(1)} {
		r.Receive("acme", "", text)
	}
	if _, items := r.queued(accounts.Viewer, ""); len(items) != 1 || items[0].Number != "OLD-2" {
		t.Errorf("%+v", items)
	}
}

func TestPartnerFilterAppliesToTheCounts(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.drift("", edited(1), edited(1, "OLD-", "NEW-"), edited(2, "UNT+14", "UNT+99"))
	for _, total := range []string{"119.00", "120.00"} {
		r.Receive("bolt", "", webtest.Invoice{Reference: "1", Number: "B-1", Total: total, Sender: "9520001000027"}.Text())
	}
	var q api.Queue
	if r.Get(accounts.Viewer, "/queue?partner=bolt", &q); q.Total != 1 || len(q.Groups) != 1 || q.Groups[0].Change != "total" {
		t.Errorf("%+v", q)
	}
	var all api.QueueSummary
	if r.Get(accounts.Viewer, "/queue/summary", &all); all.Counts[api.QueueDrift] != 2 || all.Counts[api.QueueFailure] != 1 {
		t.Errorf("the summary after a filtered list: %+v", all)
	}
}
