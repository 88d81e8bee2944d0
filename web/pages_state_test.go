package web

import (
	"errors"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestCreditNoteIsACreditInEveryList(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustApply(webtest.Buyer)
	credit := strings.NewReplacer("BGM+380", "BGM+381")
	r.Receive("acme", "", credit.Replace(webtest.Invoice{Reference: "1", Number: "CN-1", Total: "119.00"}.Text()))
	r.Receive("acme", "", webtest.Invoice{Reference: "2", Number: "RE-2", Total: "250.00"}.Text())
	sent := r.Submit("credit", credit.Replace(webtest.BareInvoice("CN-1", "119.00")))
	r.Assess()
	for _, path := range []string{"/documents", "/invoices", "/messages", "/partners/acme", "/sent"} {
		page := r.pageAs(accounts.Operator, path)
		if !regexp.MustCompile(`data-credit>Credit</span> CN-1(?s:.*?)>[-−]119.00.EUR`).MatchString(page) || strings.Count(page, "data-credit") != 1 ||
			regexp.MustCompile(`>119.00|[-−]250.00`).MatchString(page) {
			t.Errorf("%s does not tell the credit from the debit:\n%s", path, page)
		}
	}
	message := r.One(`select message_id from document where number = 'CN-1'`)
	if page := r.pageAs(accounts.Operator, at("messages", "acme", message)); strings.Contains(page, "Invoice CN-1") || !strings.Contains(page, "Credit note CN-1") {
		t.Errorf("the received message does not show a credit note:\n%s", page)
	}
	if page := r.pageAs(accounts.Operator, at("sent", sent.ID)); !strings.Contains(page, "Credit note") || !strings.Contains(page, ">-119.00 EUR") {
		t.Errorf("the sent message does not show a credit note:\n%s", page)
	}
	r.nothingFailed()
}

func TestTestsAreMarkedAndNotRestoredAfterGoingLive(t *testing.T) {
	t.Parallel()
	d := stageDesk(t)
	d.applyInConsole(`{kind: Organisation, id: south, four_eyes: "off", identifiers: [{qualifier: "14", id: "9520002000026"}]}
---
{kind: Partner, id: elm, organisation: south, stage: testing, identifiers: [{qualifier: "14", id: "9520001000034"}]}`)
	receive := func(n string) {
		text := webtest.Invoice{Reference: n, Number: "RE-" + n, Total: "100.00", Sender: "9520001000034"}.Text()
		d.Receive("elm", "", strings.ReplaceAll(text, "9520002000019", "9520002000026"))
	}
	rename := func(name string) {
		d.applyInConsole(`{kind: Partner, id: elm, name: ` + name + `, organisation: south, identifiers: [{qualifier: "14", id: "9520001000034"}]}`)
	}
	receive("1")
	rename("Elm")
	d.shown("/partners/elm/revisions", nil, `name="restore" value="1"`)
	if a := d.Ask(d.Tokens[accounts.Admin], http.MethodPost, "/partners/elm/go-live", `{"reason": "Tested by phone"}`, "Content-Type", "application/json"); a.Status >= 300 {
		t.Fatalf("go live: %d %s", a.Status, a.Body)
	}
	rename("Elm Ltd")
	receive("2")
	for _, path := range []string{"/partners/elm", "/messages"} {
		marked := captured(`(?s)RE-(\d)(?:[^R]|R[^E])*?data-test`, d.shown(path, nil, "RE-1", "RE-2"))
		if marked != "1" {
			t.Errorf("%s marks the invoices %q as tests", path, marked)
		}
	}
	if offered := captured(`name="restore" value="(\d+)"`, d.shown("/partners/elm/revisions", nil)); offered != "3" {
		t.Errorf("the revisions %q can be restored, want only the one that is live", offered)
	}
	d.nothingFailed()
}

func TestRetentionTakesAndShowsPeriodsInWords(t *testing.T) {
	t.Parallel()
	for typed, want := range map[string]string{"30 days": "30d", "10 Years": "10y", "1 year": "1y", "1,000 days": "1000d", "400": "400d",
		"11y": "11y", "30d": "30d", "Forever": "off", "off": "off", "": "", "1,5 years": "1,5 years", "a month": "a month"} {
		if got := shortPeriod(typed); got != want {
			t.Errorf("%q is read as %q, want %q", typed, got, want)
		}
	}
	d := deskAt(newRig(t))
	d.applyInConsole(`{kind: Partner, id: elm, organisation: north, identifiers: [{qualifier: ZZ, id: ELM}]}`)
	d.taken("/partners/elm/retention", url.Values{"revision": {"1"}, "at_most": {"10 years"}, "dedup_window": {"300 days"}})
	day := wholeDays(time.Now().UTC().AddDate(0, 0, 7).Format(time.DateOnly))
	d.shown("/retention/partners", nil, "<th>Upper limit</th>", fmt.Sprintf("None<small>10 years from %s", day), fmt.Sprintf("400 days<small>300 days from %s", day))
	d.nothingFailed()
}

func TestAddingAPartnerAsksForLittleAtFirst(t *testing.T) {
	t.Parallel()
	d := stageDesk(t)
	_, form, _ := strings.Cut(d.shown("/partners/_new", nil, `<details id="more">`), `<form id="partner"`)
	first, _, _ := strings.Cut(form, `<div class="columns" data-for="as2"`)
	if got := captured(`<(?:input|select|textarea)[^>]* name="([a-z][^"]*)"[^>]*(?:autocomplete|rows|checked)`, first); got != "name identifiers transport" {
		t.Errorf("the form begins with %q", got)
	}
	const common = "name=Elm&organisation=north&stage=testing&transport=as2&as2.names=ELM&our.as2.names=NORTH&"
	for query, unfolded := range map[string]bool{"identifiers=": false, "identifiers=ZZ:ELM&id=acme": true} {
		a := d.browse(d.session, http.MethodPost, "/partners/_new", formOf(t, common+query))
		if a.Status != http.StatusUnprocessableEntity || strings.Contains(a.Body, `<details id="more" open>`) != unfolded {
			t.Errorf("%s: status %d; the other settings should be unfolded: %t", query, a.Status, unfolded)
		}
	}
	d.nothingFailed()
}

func TestImpossibleNamesAndPortsAreRefused(t *testing.T) {
	t.Parallel()
	d := stageDesk(t)
	const address = "https://elm.example:99999/in"
	for _, settings := range []string{`as2: {names: [ELM], send: {url: "%s"}}`, `send: {by: http, http: {url: "%s"}}`,
		`as4: {profile: peppol, from: {id: a}, to: {id: b}, url: "%s", reply: {service: s, action: a}}`,
		`acknowledge_by: webhook, acknowledge_url: "%s"`} {
		text := `{kind: Partner, id: elm, organisation: north, identifiers: [{qualifier: ZZ, id: ELM}], ` + fmt.Sprintf(settings, address) + `}`
		if _, err := d.Apply(t.Context(), accounts.Identity{}, []byte(text)); err == nil || !strings.Contains(err.Error(), "port from 1 to 65535") {
			t.Errorf("%s: %v", settings, err)
		}
	}
	for _, spec := range []outbox.Spec{
		{Name: "erp", Webhook: &outbox.WebhookSpec{URL: address, Secrets: []string{"erp"}}},
		{Name: "erp", Kafka: &outbox.KafkaSpec{Brokers: []string{"kafka.example:99999"}, Topic: "events"}},
	} {
		if err := spec.Complete(); err == nil || !strings.Contains(err.Error(), "port") {
			t.Errorf("%+v: %v", spec, err)
		}
	}
	for _, name := range []string{".", ".."} {
		if _, err := d.Services.Accounts.AddUser(t.Context(), accounts.Identity{Person: "ada"}, name, accounts.Viewer); !errors.Is(err, accounts.ErrUnfit) {
			t.Errorf("user %q: %v", name, err)
		}
	}
}

func TestPagesOfferTheirDownloads(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	download := func(page, id, content string) {
		t.Helper()
		a := d.browse(d.session, http.MethodGet, html.UnescapeString(captured(`id="`+id+`" href="([^"]+)"`, d.shown(page, nil))), nil)
		if a.Status != http.StatusOK || !strings.HasPrefix(a.Header.Get("Content-Disposition"), "attachment") || !strings.Contains(a.Body, content) {
			t.Errorf("%s of %s: %d, without %q", id, page, a.Status, content)
		}
	}
	notices, sheet, _ := strings.Cut(d.shown("/partners/acme/sheet", nil, `id="print"`), `<article class="card partners-sheet">`)
	if lead := html.EscapeString(say("partners.sheet.lead")); !strings.Contains(notices, lead) || strings.Contains(sheet, `id="loopback"`) {
		t.Error("an internal notice is inside the sheet, which is the only part that is printed")
	}
	download("/partners/acme/sheet", "download", "9520001000010")
	d.Receive("acme", "", webtest.Invoice{Reference: "1", Number: "RE-1", Total: "100.00"}.Text())
	page := at("documents", d.One(`select document_id::text from document`))
	download(page, "download-evidence", "PK\x03\x04") // a ZIP archive
	d.Receive("acme", "", webtest.Invoice{Reference: "2", Number: "RE-1", Total: "200.00"}.Text())
	download(page, "download-held", "MOA+77:200.00")
	d.nothingFailed()
}

func TestFailingSubscriptionShowsItsBacklogAndIsRetried(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	const page = "/outbox/subscriptions/erp"
	if a := d.Ask(d.Tokens[accounts.Admin], http.MethodPut, "/subscriptions/erp",
		`{"types": ["document.created"], "webhook": {"url": "https://erp.example/in", "secrets": ["erp"]}}`, "Content-Type", "application/json"); a.Status >= 300 {
		t.Fatalf("subscribe: %d %s", a.Status, a.Body)
	}
	for _, n := range []string{"1", "2", "3"} {
		d.Receive("acme", "", webtest.Invoice{Reference: n, Number: "RE-" + n, Total: n + "00.00"}.Text())
	}
	d.MustExec(`insert into subscription_stream (partner_id, subscription, xid, event_id) values ('acme', 'erp', '0', '` + uuid.Nil.String() + `') on conflict do nothing`)
	d.MustExec(`update subscription_stream set attempts = 9, failure = 'HTTP 500', due_at = now() + interval '1 hour' where partner_id = 'acme'`)
	d.shown(page, nil, "3 events are waiting.", "Retry now")
	retry := url.Values{"act": {"retry"}, "of": {"acme"}}
	d.taken(page, retry)
	if due := d.One(`select (due_at <= now())::text from subscription_stream where partner_id = 'acme'`); due != "true" {
		t.Error("the stream still waits for its next attempt")
	}
	d.taken(page, url.Values{"act": {"pause"}, "of": {"acme"}, "why": {"migration"}})
	if a := d.browse(d.session, http.MethodPost, page, retry); a.Status != http.StatusConflict {
		t.Errorf("a retry from an outdated page: %d", a.Status)
	}
	d.nothingFailed()
}
