package apiserver

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// stageCalls prepares the calls of TestAnswersFitTheirSchemas, by route.
func stageCalls(r *rig) map[string][]struct{ path, body string } {
	for _, id := range []string{"1", "2"} {
		r.MustApply("kind: Partner\nid: elm" + id + "\norganisation: north\nstage: testing\nsend: {by: folder}\nidentifiers: [{id: ELM" + id + "}]\n")
	}
	r.MustExec(`update partner set go_live_request = '{"by": {"name": "p. approver"}, "at": "2099-01-01T00:00:00Z", "revision": 1, "reason": "agreed"}'
		where partner_id = 'elm2'`)
	const route = " /partners/{partner}"
	return map[string][]struct{ path, body string }{
		"GET" + route + "/checklist":        {{"/partners/acme/checklist", ""}, {"/partners/nobody/checklist", ""}},
		"POST" + route + "/connection-test": {{"/partners/elm1/connection-test", ""}, {"/partners/acme/connection-test", ""}},
		"POST" + route + "/test-document":   {{"/partners/elm1/test-document", "{}"}},
		"POST" + route + "/go-live":         {{"/partners/elm1/go-live", "{}"}, {"/partners/elm1/go-live", `{"reason": "Tested by phone"}`}},
		"POST" + route + "/go-live/approve": {{"/partners/elm2/go-live/approve", ""}},
		"DELETE" + route + "/go-live":       {{"/partners/elm1/go-live", ""}},
	}
}

// stageRig has the partner dune in testing, with more settings.
func stageRig(t *testing.T, more string) *rig {
	r := newRig(t)
	r.MustApply(webtest.Buyer + "stage: testing\n" + more)
	return r
}

func (r *rig) onStage(role accounts.Role, method, route, body string, want int) webtest.Response {
	r.T.Helper()
	a := r.Ask(r.Tokens[role], method, "/partners/dune"+route, body, "Content-Type", "application/json")
	if a.Status != want {
		r.T.Fatalf("%s %s as %s: %d, want %d: %s", method, route, role, a.Status, want, a.Body)
	}
	if err := r.Directory.Reload(r.T.Context()); err != nil {
		r.T.Fatal(err)
	}
	return a
}

// checks compares the items of the checklist, each written as its kind, type and state.
func (r *rig) checks(want ...string) (list api.Checklist) {
	r.T.Helper()
	r.Get(accounts.Viewer, "/partners/dune/checklist", &list)
	var got []string
	for _, item := range list.Items {
		got = append(got, strings.Join(strings.Fields(item.Kind+" "+item.Type+" "+item.State), " "))
	}
	if want != nil && !slices.Equal(got, want) {
		r.T.Fatalf("the checklist is %q, want %q: %+v", got, want, list.Items)
	}
	return list
}

func TestChecklistPassesOnlyOnEvidence(t *testing.T) {
	t.Parallel()
	r := stageRig(t, "agreed_types: {receive: [INVOIC], send: [ORDERS]}\n")
	r.checks("connection_in waiting", "connection_out waiting", "document_in INVOIC waiting", "document_out ORDERS waiting", "acknowledgement_out waiting")

	r.Receive("dune", "", webtest.Invoice{Reference: "1", Total: "119.00", Sender: "9520001000096"}.Text()) // no number
	r.onStage(accounts.Operator, "POST", "/test-document", `{}`, http.StatusCreated)
	r.Dispatch("unknown item")
	list := r.checks("connection_in passed", "connection_out waiting", "document_in INVOIC failed", "document_out ORDERS failed", "acknowledgement_out waiting")
	if !strings.Contains(list.Items[3].Detail, "unknown item") {
		t.Errorf("the partner's reason is missing: %s", list.Items[3].Detail)
	}

	r.Receive("dune", "", webtest.Invoice{Reference: "2", Number: "RE-1", Total: "119.00", Sender: "9520001000096"}.Text())
	r.onStage(accounts.Operator, "POST", "/test-document", `{"type": "INVOIC"}`, http.StatusCreated)
	r.Dispatch("")
	r.checks("connection_in passed", "connection_out passed", "document_in INVOIC passed", "document_out ORDERS failed", "acknowledgement_out passed")
	r.onStage(accounts.Operator, "POST", "/test-document", `{}`, http.StatusCreated)
	r.Dispatch("")
	if !r.checks().Complete {
		t.Errorf("incomplete: %+v", r.checks().Items)
	}

	r.MustApply(strings.Replace(webtest.Buyer, "{by: folder}", "{by: http, http: {url: https://dune.example/in}}", 1))
	if item := r.checks().Items[1]; item.State != api.CheckWaiting {
		t.Errorf("after the channel has changed: %+v", item)
	}
	r.onStage(accounts.Operator, "POST", "/connection-test", "", http.StatusOK)
	if item := r.checks().Items[1]; item.State != api.CheckPassed {
		t.Errorf("after a connection test: %+v", item)
	}
}

func TestGoingLiveNeedsASecondPerson(t *testing.T) {
	t.Parallel()
	r, reason := stageRig(t, ""), `{"reason": "Tested on the old gateway"}`
	r.onStage(accounts.Admin, "POST", "/go-live", `{"reason": " "}`, http.StatusConflict)
	r.onStage(accounts.Approver, "POST", "/go-live/approve", "", http.StatusConflict)
	r.onStage(accounts.Admin, "POST", "/go-live", reason, http.StatusOK)
	r.onStage(accounts.Admin, "POST", "/go-live/approve", "", http.StatusForbidden)
	r.MustApply(webtest.Buyer + "attempts: 3\n") // the request lapses
	r.onStage(accounts.Approver, "POST", "/go-live/approve", "", http.StatusConflict)
	r.onStage(accounts.Admin, "POST", "/go-live", reason, http.StatusOK)
	r.onStage(accounts.Approver, "DELETE", "/go-live", "", http.StatusOK)
	r.onStage(accounts.Approver, "POST", "/go-live/approve", "", http.StatusConflict)
	r.onStage(accounts.Admin, "POST", "/go-live", reason, http.StatusOK)
	if list := r.checks(); list.Stage != "testing" || list.Request == nil {
		t.Fatalf("before the approval: %+v", list)
	}
	r.onStage(accounts.Approver, "POST", "/go-live/approve", "", http.StatusOK)
	r.onStage(accounts.Admin, "POST", "/go-live", reason, http.StatusConflict)
	if list := r.checks(); list.Stage != "live" || list.Request != nil || list.LiveSince == nil {
		t.Errorf("after the approval: %+v", list)
	}
	if got := r.One(`select concat_ws(', ', detail->>'requested_by', detail->>'approved_by', detail->>'reason') from audit_entry
		where action = 'partner.went_live'`); got != "p. admin, p. approver, Tested on the old gateway" {
		t.Errorf("the audit entry is %q", got)
	}
}

func TestSubmissionsOfTheTestingStageStayApart(t *testing.T) {
	t.Parallel()
	r, invoice := stageRig(t, "four_eyes: off\n"), webtest.BareInvoice("OUT-1", "10.00")
	finished := func(flag string) string {
		return "UNB+UNOC:3+9520002000019:14+9520001000096:14+261129:1015+77" + flag + "'" + webtest.BareInvoice("OUT-2", "20.00") + "UNZ+1+77'"
	}
	if a := r.Ask(r.Tokens[accounts.Consumer], "POST", outboundPath, finished(""), "Idempotency-Key", "b"); a.Status != http.StatusUnprocessableEntity {
		t.Errorf("an unmarked interchange: %d %s", a.Status, a.Body)
	}
	test := r.Submit("a", invoice)
	r.Submit("b", finished("++++++1"))
	r.onStage(accounts.Admin, "POST", "/go-live", `{"reason": "agreed"}`, http.StatusOK)
	r.Dispatch("unknown item") // sent, and then reissued, after going live
	if a := r.Ask(r.Tokens[accounts.Operator], "POST", pathOf(test)+"/reissue", `{"note": "again"}`, "Content-Type", "application/json"); a.Status >= 300 {
		t.Fatalf("reissue: %d %s", a.Status, a.Body)
	}
	r.Dispatch("")
	r.Dispatch("")
	const published = `select count(*)::text from outbox where type like 'outbound.%'`
	if !test.Test || r.One(published) != "0" {
		t.Fatalf("test %t, with %s published events", test.Test, r.One(published))
	}
	for key, text := range map[string]string{"a": invoice, "b": finished("")} {
		if m := r.Submit(key, text); m.Test || m.Hold != nil {
			t.Errorf("%s after going live: %+v", key, m)
		}
	}
	if r.One(published) != "2" {
		t.Errorf("%s events for two real invoices", r.One(published))
	}
}

func TestSamplesAreValidTestData(t *testing.T) {
	t.Parallel()
	r := sendingRig(t) // the partner is live
	r.Services.Submissions.Formats = formats.All(nil)
	for _, name := range []string{"ORDERS", "INVOIC", "DESADV", "850", "810", "856"} {
		var s api.Submission
		a := r.onStage(accounts.Operator, "POST", "/test-document", `{"type": "`+name+`"}`, http.StatusCreated)
		if err := json.Unmarshal([]byte(a.Body), &s); err != nil || !s.Test || s.Type != name || !strings.HasPrefix(s.Number, "TEST-") || len(s.Warnings) > 0 {
			t.Errorf("%s: %s", name, a.Body)
		}
	}
}

func TestDocumentThatViolatesTheGuideIsNoEvidence(t *testing.T) {
	t.Parallel()
	const agreed = "agreed_types: {receive: [INVOIC]}\n"
	r := stageRig(t, agreed)
	expect := func(state string) {
		t.Helper()
		items := r.checks().Items
		if item := items[slices.IndexFunc(items, func(i api.ChecklistItem) bool { return i.Kind == "document_in" })]; item.State != state {
			t.Fatalf("got %+v, want the state %s", item, state)
		}
	}
	receive := func(reference, number string) {
		r.Receive("dune", "", webtest.Invoice{Reference: reference, Number: number, Total: reference + "19.00", Sender: "9520001000096"}.Text())
	}
	receive("1", "T-1")
	expect(api.CheckPassed)
	r.MustApply(webtest.Buyer + agreed + `guides:
  INVOIC: |
    kind: Guide
    message: INVOIC
    rules: [{name: number, assert: "doc.number.startsWith('RE')", message: Numbers start with RE.}]
`)
	expect(api.CheckWaiting)
	receive("2", "T-2")
	expect(api.CheckFailed)
	receive("3", "RE-3")
	expect(api.CheckPassed)
}
