package apiserver

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

const outboundPath = "/outbound/messages"

func pathOf(m *outbound.Message) string { return outboundPath + "/" + m.ID.String() }

func sendingRig(t *testing.T) *rig {
	r := newRig(t)
	r.MustApply(webtest.Buyer)
	return r
}

func (r *rig) outboundDetail(m *outbound.Message) (d api.OutboundMessageDetail) {
	r.T.Helper()
	r.Get(accounts.Viewer, pathOf(m), &d)
	return d
}

// outboundCalls prepares the calls of TestAnswersFitTheirSchemas, by route.
func outboundCalls(r *rig) map[string][]struct{ path, body string } {
	r.MustApply(webtest.Buyer)
	var rejected []*outbound.Message
	for _, number := range []string{"OUT-1", "OUT-2", "OUT-3"} {
		rejected = append(rejected, r.Submit(number, webtest.BareInvoice(number, "10.00")))
		r.Dispatch("unknown sender")
	}
	queued := r.Submit("OUT-4", webtest.BareInvoice("OUT-4", "10.00"))
	held := r.Submit("OUT-4 again", webtest.BareInvoice("OUT-4", "10.00"))
	const one, note = outboundPath + "/{outbound_id}", `{"note": "agreed by phone"}`
	submit, invoice, first := outboundPath+"?partner=dune", webtest.BareInvoice("OUT-5", "10.00"), pathOf(rejected[0])
	return map[string][]struct{ path, body string }{
		"POST " + outboundPath: {{submit, "UNH+1'"}, {submit + "&dry_run=true", invoice}, {submit, invoice}, {submit, invoice}},
		"GET " + outboundPath:  {{outboundPath, ""}},
		"GET " + one:           {{first, ""}, {pathOf(held), ""}, {outboundPath + "/" + uuid.NewString(), ""}},

		"GET " + one + "/content":             {{first + "/content", ""}},
		"GET " + one + "/export":              {{first + "/export", ""}, {pathOf(held) + "/export", ""}},
		"GET " + one + "/evidence/{entry_id}": {{first + "/evidence/" + r.outboundDetail(rejected[0]).History[0].ID.String(), ""}},

		"POST " + one + "/release": {{pathOf(held) + "/release", note}, {pathOf(held) + "/release", note}},
		"POST " + one + "/cancel":  {{pathOf(queued) + "/cancel", "{}"}},
		"POST " + one + "/resend":  {{first + "/resend", "{}"}},
		"POST " + one + "/reissue": {{pathOf(rejected[1]) + "/reissue", note}},
		"POST " + one + "/close":   {{pathOf(rejected[2]) + "/close", "{}"}},

		"GET /outbound/queues":                   {{"/outbound/queues", ""}},
		"POST /outbound/queues/{partner}/resume": {{"/outbound/queues/dune/resume", ""}, {"/outbound/queues/nobody/resume", ""}},

		"POST /outbound/actions/release": {{"/outbound/actions/release?status=held&dry_run=true", note}},
		"POST /outbound/actions/cancel":  {{"/outbound/actions/cancel?status=rejected&dry_run=true", note}},
		"POST /outbound/actions/resend":  {{"/outbound/actions/resend?status=rejected&dry_run=true", note}, {"/outbound/actions/resend", note}},
		"POST /outbound/actions/reissue": {{"/outbound/actions/reissue?status=rejected&dry_run=true", note}},
		"POST /outbound/actions/close":   {{"/outbound/actions/close?status=rejected&dry_run=true", note}},
	}
}

func TestSubmissionResponses(t *testing.T) {
	t.Parallel()
	r := sendingRig(t)
	erp, invoice := r.Tokens[accounts.Consumer], webtest.BareInvoice("OUT-1", "10.00")
	const submit = outboundPath + "?partner=dune"

	preview := r.Ask(erp, "POST", submit+"&dry_run=true", invoice)
	if preview.Status != http.StatusOK || !strings.Contains(preview.Body, "UNB+") || preview.Header.Get(api.SubmissionHeader) != "queued" {
		t.Fatalf("dry run: %+v", preview)
	}
	m := r.Submit(`a"1`, invoice)
	if m.Status != outbound.Queued || m.ControlReference != "1" || m.By != "p. consumer" || m.Origin != "api" {
		t.Errorf("first submission: %+v", m)
	}
	var again api.Submission
	a := r.Ask(erp, "POST", submit, invoice, "Idempotency-Key", `"a\"1"`, "Content-Type", "application/x-www-form-urlencoded")
	if err := json.Unmarshal([]byte(a.Body), &again); err != nil || a.Status != http.StatusOK || !again.Repeated || again.ID != m.ID {
		t.Errorf("repeat with a quoted key: %+v", a)
	}

	for _, c := range []struct {
		name, path, key, body string
		status                int
		problem               string
	}{
		{"no key", submit, "", invoice, 400, "bad-parameter"},
		{"empty key", submit, `""`, invoice, 422, "bad-parameter"},
		{"other content", submit, `a"1`, webtest.BareInvoice("OUT-1", "11.00"), 422, outbound.CodeKeyReused},
		{"partner without a channel", outboundPath + "?partner=acme", "b", invoice, 422, outbound.CodeNotConfigured},
		{"empty body", submit, "b", "", 422, outbound.CodeInvalid},
		{"invalid dry run", submit + "&dry_run=true", "", "nonsense", 422, outbound.CodeInvalid},
	} {
		var headers []string
		if c.key != "" {
			headers = []string{"Idempotency-Key", c.key}
		}
		if a := r.Ask(erp, "POST", c.path, c.body, headers...); a.Status != c.status || a.Problem(t).Type != c.problem {
			t.Errorf("%s: %d %s", c.name, a.Status, a.Body)
		}
	}

	var invalid api.Problem
	a = r.Ask(erp, "POST", submit, strings.Replace(invoice, "UNT+14", "UNT+3", 1), "Idempotency-Key", "b")
	if err := json.Unmarshal([]byte(a.Body), &invalid); err != nil || len(invalid.Findings) == 0 ||
		invalid.Findings[0].Location.Tag != "UNT" || invalid.Findings[0].Location.Segment != 14 {
		t.Errorf("wrong segment count: %d %s", a.Status, a.Body)
	}

	r.Services.Submissions.NoRoom = func() error { return &gateway.NoRoom{Volume: "database"} }
	if a := r.Ask(erp, "POST", submit, invoice, "Idempotency-Key", "b"); a.Status != 503 || a.Header.Get("Retry-After") == "" {
		t.Errorf("full volume: %+v", a)
	}

	for path, want := range map[string]int{
		outboundPath: 1, submit + "&number=out1": 1, submit + "&control_reference=1": 1, submit + "&idempotency_key=b": 0,
		outboundPath + "?status=held": 0, outboundPath + "?needs_attention=true": 0, "/documents": 0, "/messages": 0,
	} {
		var page rawPage
		if r.Get(accounts.Viewer, path, &page); len(page.Items) != want {
			t.Errorf("%s has %d items, want %d", path, len(page.Items), want)
		}
	}
}

func TestReleasingAnInvoiceRequiresANote(t *testing.T) {
	t.Parallel()
	r := sendingRig(t)
	first := r.Submit("1", webtest.BareInvoice("OUT-1", "10.00"))
	held := r.Submit("2", webtest.BareInvoice("OUT-1", "10.00"))
	if d := r.outboundDetail(held); d.Hold.Earlier != first.ID || !slices.Equal(d.NoteRequired, []outbound.Action{outbound.Release}) ||
		d.Documents[0].Amount.String() != "10.00" {
		t.Errorf("%+v", d)
	}
	var o api.Overview
	if r.Get(accounts.Viewer, "/overview", &o); o.OutboundAttention != 1 || o.OutboundQueued != 1 {
		t.Errorf("the overview counts %d for attention and %d queued", o.OutboundAttention, o.OutboundQueued)
	}
	for _, step := range []struct {
		note   string
		status int
	}{{" ", 422}, {"the first was lost", 200}, {"", 409}} {
		a := r.Ask(r.Tokens[accounts.Operator], "POST", pathOf(held)+"/release", `{"note": "`+step.note+`"}`, "Content-Type", "application/json")
		if a.Status != step.status {
			t.Errorf("note %q: %d %s", step.note, a.Status, a.Body)
		}
	}
}

func TestOutboundDownloadsAndWithheldAmounts(t *testing.T) {
	t.Parallel()
	r := sendingRig(t)
	const amount = "98765431"
	invoice := webtest.BareInvoice("OUT-1", amount+".10")
	m := r.Submit("1", invoice)
	r.Dispatch("the total " + amount + ".10 is too high")
	held := r.Submit("2", webtest.BareInvoice("OUT-1", amount+".20"))
	operator := r.Tokens[accounts.Operator]
	downloads := map[string]string{
		pathOf(m) + "/content": invoice,
		pathOf(m) + "/evidence/" + r.outboundDetail(m).History[0].ID.String(): webtest.Evidence,
	}
	for path, want := range downloads {
		a := r.Ask(operator, "GET", path, "")
		if !strings.Contains(a.Body, want) || a.Header.Get("Content-Type") != octetStream ||
			!strings.HasPrefix(a.Header.Get("Content-Disposition"), "attachment") {
			t.Errorf("%s: %+v", path, a)
		}
	}
	if n := r.One(`select count(*)::text from audit_entry where action = 'payload.read'`); n != "2" {
		t.Errorf("%s downloads were audited", n)
	}
	if a := r.Ask(operator, "GET", pathOf(m), ""); !strings.Contains(a.Body, amount) {
		t.Fatalf("no amount is shown by default: %s", a.Body)
	}

	r.Ask(r.Tokens[accounts.Admin], "POST", "/users/p.%20operator/amounts", `{"amounts": "withheld"}`, "Content-Type", "application/json")
	for _, path := range []string{outboundPath, pathOf(m), pathOf(held)} {
		if a := r.Ask(operator, "GET", path, ""); a.Status != http.StatusOK || strings.Contains(a.Body, amount) {
			t.Errorf("%s: %d %s", path, a.Status, a.Body)
		}
	}
	for path := range downloads {
		if a := r.Ask(operator, "GET", path, ""); a.Status != http.StatusForbidden {
			t.Errorf("%s: %d", path, a.Status)
		}
	}
}
