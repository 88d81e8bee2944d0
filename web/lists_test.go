package web

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// listed returns the items of a list, which it reads two at a time so that paging is tested too.
func listed[T any](r *rig, target string, describe func(T) string) string {
	r.T.Helper()
	var got []string
	for cursor := ""; ; {
		var p api.Page[T]
		r.Get(accounts.Viewer, link(target, "limit", 2, "cursor", cursor), &p)
		for _, item := range p.Items {
			got = append(got, describe(item))
		}
		if cursor = p.Next; cursor == "" {
			return strings.Join(got, ", ")
		}
	}
}

func describeResult(d api.JournalEntry) string {
	text := d.Summary.Number + " " + d.Summary.Result
	if amount := d.Summary.Amount; amount.Valid() {
		text += " " + amount.String()
	}
	return text
}

func TestEachDeliveryShowsItsOwnOutcome(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	send := func(reference, number, total string) {
		r.Receive("acme", "", webtest.Invoice{Reference: reference, Number: number, Total: total}.Text())
	}
	send("1", "RE-2005", "119.00")
	send("1", "RE-2005", "119.00")
	send("2", "RE-2005", "119.00")
	send("2", "RE-2005", "119.00")
	send("1", "RE-2005", "129.00")
	send("3", "RE-2005", "139.00")
	want := "RE-2005 held 139.00, RE-2005 held 129.00, RE-2005 retry 119.00, RE-2005 duplicate 119.00, RE-2005 retry 119.00, RE-2005 accepted 119.00"
	for _, query := range []string{"", "q=re-2005", "q=acme+RE-20", "document=RE-2005"} {
		if got := listed(r, "/messages?with=summary&"+query, describeResult); got != want {
			t.Errorf("%s finds %s\nwant %s", query, got, want)
		}
	}
	document := at("documents", r.One(`select document_id::text from document`))
	if page := r.pageAs(accounts.Operator, "/messages"); !strings.Contains(page, document+`"><span class="badge info" data-result="duplicate">`) {
		t.Errorf("the duplicate does not link to its original: %s", page)
	}
	if got := captured(`data-result="(\w+)"`, r.pageAs(accounts.Operator, "/partners/acme")); got != "held held retry duplicate retry accepted" {
		t.Errorf("the partner's page lists %s", got)
	}

	alert := r.One(`select alert_id::text from drift_alert where kind = 'interchange'`)
	for path, body := range map[string]string{
		"/drift/" + alert + "/decide": `{"decision": "keep_original", "reason": "sent_by_mistake"}`, document + "/report": `{"is": "posted"}`,
	} {
		if a := r.Ask(r.Tokens[accounts.Operator], http.MethodPost, path, body, "Content-Type", "application/json"); a.Status != http.StatusOK {
			t.Fatal(path, a.Status, a.Body)
		}
	}
	steps := captured(`data-step="(\w+)"`, r.pageAs(accounts.Operator, document))
	for _, inOrder := range []string{"accepted receipt retry duplicate retry decided held", "drift drift decision", "held report"} {
		rest := " " + steps
		for step := range strings.FieldsSeq(inOrder) {
			var found bool
			if _, rest, found = strings.Cut(rest, " "+step); !found {
				t.Errorf("the timeline is %q, want %q in this order", steps, inOrder)
				break
			}
		}
	}
	r.MustExec(`delete from delivery; delete from outbox; delete from variant; delete from inbox`)
	if got := captured(`data-step="(\w+)"`, r.pageAs(accounts.Viewer, document)); got != "stored report" {
		t.Errorf("after the purge, the timeline is %q", got)
	}
	r.nothingFailed()
}

func TestRejectionRemainsAfterReEvaluation(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	invoice := webtest.Invoice{Reference: "1", Number: "C-1", Total: "119.00", Sender: "9520001000034"}.Text()
	const partner = "{kind: Partner, id: mill, organisation: north, identifiers: [{qualifier: '14', id: '9520001000034'}], types: [%s]}"
	r.MustApply(fmt.Sprintf(partner, "DESADV"))
	r.Receive("mill", "", invoice)
	r.MustApply(fmt.Sprintf(partner, "INVOIC"))
	r.Receive("mill", "", invoice)
	if got := listed(r, "/messages?with=summary", describeResult); got != "C-1 accepted 119.00, C-1 rejected" {
		t.Error(got)
	}
}

func TestSearchFindsSupplierNames(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustApply("{kind: Partner, id: p1, name: Muster Kaffee GmbH, organisation: north, identifiers: [{qualifier: '14', id: '9520001000034'}], types: [INVOIC]}")
	for i, number := range []string{"RE-4711", "RE-4712", "RE-4713"} {
		r.Receive("p1", "", webtest.Invoice{Reference: fmt.Sprint(i), Number: number, Total: "119.00", Sender: "9520001000034"}.Text())
	}
	for i, number := range []string{"RE-4711", "M-2", "B-3"} {
		r.Receive("acme", "", webtest.Invoice{Reference: fmt.Sprint(i), Number: number, Total: "119.00"}.Text())
	}
	r.MustExec(`update document set supplier_name = case when partner_id = 'p1' then 'MUSTER KAFFEE GMBH'
		when number = 'B-3' then '3M Büro' else 'Müller 100% Obst' end`)
	store := documents.Store{Pool: r.Pool}
	index := func(now time.Time) {
		for more := true; more; {
			var err error
			add := func(refs documents.Refs) error {
				return store.AddSellers(t.Context(), map[string]string{"p1": "Muster Kaffee GmbH"}, refs)
			}
			if more, err = store.AdvanceSellers(t.Context(), now, 2, add); err != nil {
				t.Fatal(err)
			}
		}
	}
	index(time.Now())
	for text, want := range map[string]string{
		"muster": "p1 RE-4713, p1 RE-4712, p1 RE-4711", " KAFFEE must ": "p1 RE-4713, p1 RE-4712, p1 RE-4711",
		"Muster Kaffee RE-4711": "p1 RE-4711", "re-4712 muster": "p1 RE-4712", "RE-4711": "acme RE-4711, p1 RE-4711",
		"muller": "acme M-2, acme RE-4711", "MÜLLER re-47": "acme RE-4711", "3m": "acme B-3", "0% ob": "acme M-2, acme RE-4711",
		"mu": "", "%%%": "", "muster M-2": "", "büro RE-4711": "",
	} {
		if got := listed(r, link("/documents", "q", text), func(d api.DocumentItem) string { return d.Partner + " " + d.Number }); got != want {
			t.Errorf("%q finds the documents %q, want %q", text, got, want)
		}
		if got := listed(r, link("/messages", "q", text), func(d api.JournalEntry) string { return d.Partner + " " + d.Numbers[0] }); got != want {
			t.Errorf("%q finds the messages %q, want %q", text, got, want)
		}
	}
	for _, query := range []string{"q=muller&class=despatch", "q=muster&partner=acme", "q=RE-4711&issue_to=2001-01-01"} {
		if got := listed(r, "/documents?"+query, func(d api.DocumentItem) string { return d.Number }); got != "" {
			t.Errorf("%s finds %s", query, got)
		}
	}
	if a := r.Ask(r.Tokens[accounts.Viewer], http.MethodGet, "/messages?q=a&reference=b", ""); a.Status != http.StatusUnprocessableEntity {
		t.Errorf("q with reference: %d", a.Status)
	}

	indexed := func() string { return r.One(`select count(*)::text from document_seller`) }
	r.MustExec(`delete from document_seller`) // as if the documents had committed behind the first pass
	if index(time.Now().Add(25 * time.Hour)); indexed() != "3" {
		t.Errorf("the second pass indexed %s documents, want 3", indexed())
	}
	refs, err := store.Numbered(t.Context(), []string{"acme"}, "B-3", documents.MatchExact, 1)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := documents.Goes(t.Context(), r.Pool, []documents.Due{{Partner: "acme", ID: refs[0].ID}}, true); err != nil || indexed() != "2" {
		t.Errorf("%s sellers remain after the purge, want 2: %v", indexed(), err)
	}
}

func TestDocumentsShowOnlyTheKnownERPStatus(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	expect := func(want string) {
		t.Helper()
		if got := listed(r, "/documents?with=erp", func(d api.DocumentItem) string { return d.ERP.State }); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	send := func(n string) {
		r.Receive("acme", "", webtest.Invoice{Reference: n, Number: "RE-" + n, Total: "119.00"}.Text())
	}
	send("1")
	expect("no_destination")
	r.MustExec(`insert into subscription (name, spec, from_xid) values
		('erp', '{"name": "erp", "types": ["document.created"], "webhook": {"url": "https://erp.example/"}}', pg_current_xact_id()),
		('other', '{"name": "other", "types": ["document.created"], "partners": ["bolt"], "webhook": {"url": "https://erp.example/"}}', pg_current_xact_id())`)
	send("2")
	send("3")
	send("4")
	expect("pending, pending, pending, not_sent")
	const created = ` from outbox where type = 'document.created' and body ->> 'number' = `
	r.MustExec(`insert into subscription_attempt (partner_id, attempt_id, subscription, event_id, status, took_ms)
			select partner_id, event_id, 'erp', event_id, 200, 1` + created + `'RE-2';
		insert into subscription_event (partner_id, subscription, event_id, event_month, state)
			select partner_id, 'erp', event_id, purge_month, 2` + created + `'RE-3'`)
	expect("pending, failed, delivered, not_sent")
	r.MustExec(`delete from outbox; update document set report = 'paid', reported_at = now() where number = 'RE-2'`)
	expect("unknown, unknown, paid, unknown")
}

func TestSentListIsSearchedByRecipient(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustApply(webtest.Buyer)
	for _, n := range []string{"1", "2", "3"} {
		r.Submit(n, webtest.BareInvoice("OUT-"+n, n+"0.00"))
	}
	for query, want := range map[string]string{
		"q=DUN": "OUT-3 30.00, OUT-2 20.00, OUT-1 10.00", "q=dune+out-2": "OUT-2 20.00", "q=out-1": "OUT-1 10.00",
		"q=acme": "", "q=acme+OUT-1": "", "q=dune&number=OUT-1": "OUT-1 10.00",
	} {
		if got := listed(r, "/outbound/messages?"+query, func(m outbound.Message) string { return m.Number + " " + m.Amount.String() }); got != want {
			t.Errorf("%s finds %q, want %q", query, got, want)
		}
	}
}

func TestChipsRemoveOneFilter(t *testing.T) {
	t.Parallel()
	page := newRig(t).pageAs(accounts.Viewer, "/messages?q=x&result=rejected&transport=as2")
	want := "/messages?q=x&transport=as2 /messages?q=x&result=rejected"
	if got := captured(`class="chip" href="([^"]+)" aria-current`, page); got != want {
		t.Errorf("the active chips lead to %s, want %s", got, want)
	}
}

func TestDocumentsLinkToTheirOpenDrift(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for _, i := range [][3]string{
		{"1", "RE-1", "119.00"}, {"2", "RE-2", "119.00"}, {"3", "RE-3", "119.00"}, {"1", "RE-1", "129.00"}, {"4", "RE-2", "139.00"},
	} {
		r.Receive("acme", "", webtest.Invoice{Reference: i[0], Number: i[1], Total: i[2]}.Text())
	}
	resent := r.One(`select alert_id::text from drift_alert where kind = 'interchange'`)
	matched := r.One(`select alert_id::text from drift_alert where kind = 'document'`)
	expect := func(want string) {
		t.Helper()
		if got := listed(r, "/documents?with=summary", func(d api.DocumentItem) string { return fmt.Sprint(d.Number, " ", d.OpenAlert) }); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	expect("RE-3 <nil>, RE-2 " + matched + ", RE-1 " + resent)
	if got := captured(`href="/drift/([^"]+)"><span[^>]* data-drift`, r.pageAs(accounts.Viewer, "/documents")); got != matched+" "+resent {
		t.Errorf("the page links to %s", got)
	}
	if a := r.Ask(r.Tokens[accounts.Operator], http.MethodPost, "/drift/"+resent+"/decide",
		`{"decision": "keep_original", "reason": "sent_by_mistake"}`, "Content-Type", "application/json"); a.Status != http.StatusOK {
		t.Fatal(a.Status, a.Body)
	}
	expect("RE-3 <nil>, RE-2 " + matched + ", RE-1 <nil>")
}

func TestEveryMappedTypeIsListedByItsClass(t *testing.T) {
	t.Parallel()
	for _, class := range msgtype.Classes {
		for _, messageType := range class.Types() {
			want := documentKind(class.Name, "")
			if messageType == edi.UBLCreditNote {
				want = documentKind(class.Name, "381")
			}
			if got := listedKind("", "", messageType); got != want {
				t.Errorf("%s is listed as %q, want %q", messageType, got, want)
			}
		}
	}
}

func TestSentListHasAnAmountColumnOnlyWithAmounts(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustApply(webtest.Buyer)
	r.Submit("1", webtest.BareInvoice("OUT-1", "10.00"))
	for _, c := range []struct{ header, want string }{
		{`{"class": "order", "totals": {"lines": "12.50"}}`, "12.50"},
		{`{"class": "order", "totals": {"lines": "12.50", "payable": "14.00"}}`, "14.00"},
		{`{"class": "order", "totals": {}}`, ""},
		{`{"class": "invoice", "totals": {"lines": "12.50"}}`, ""},
	} {
		r.MustExec(`update outbound_document set header = header::jsonb || '` + c.header + `'`)
		page := r.pageAs(accounts.Operator, "/sent")
		if got := captured(`<td class="number">([\d.]*)`, page); got != c.want || strings.Contains(page, `<th class="number">`) != (c.want != "") {
			t.Errorf("%s shows the amount %q, want %q and a column only for an amount", c.header, got, c.want)
		}
	}
}

func TestPartnersAreFoundByNameOrIdentifier(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustApply("{kind: Partner, id: p-one, name: Müller Kaffee GmbH, organisation: north, identifiers: [{qualifier: '14', id: '9520001000034'}]}")
	for query, want := range map[string]string{
		"q=kaffee+MULLER": "p-one", "q=p-on": "p-one", "q=9520001000034": "p-one", "q=14:9520001000034": "p-one",
		"identifier=9520001000034": "p-one", "identifier=kaffee": "", "q=tee": "", "q=kaffee&state=paused": "",
	} {
		if got := captured(`title="[^"]*"><a href="/partners/([^"]+)"`, r.pageAs(accounts.Viewer, "/partners?"+query)); got != want {
			t.Errorf("%s finds %q, want %q", query, got, want)
		}
	}
}
