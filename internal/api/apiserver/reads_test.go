package apiserver

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
	"github.com/edigw/edigw/partners"
)

// listed is what the tests read of an item of the journal.
type listed struct {
	Partner   string
	MessageID string `json:"message_id"`
	Verdict   string
	Outcome   string
	Message   string
}

func (r *rig) messages(query string) (list []string, next string) {
	r.T.Helper()
	var p struct {
		Items []listed
		Next  string
	}
	r.Get(accounts.Viewer, "/messages?"+query, &p)
	for _, d := range p.Items {
		list = append(list, d.Partner+" "+d.Verdict+" "+d.Outcome)
	}
	return list, p.Next
}

func TestMessagesAreFiltered(t *testing.T) {
	t.Parallel()
	r := filled(t)
	all, next := r.messages("")
	if next != "" || len(all) != 9 {
		t.Fatalf("%d deliveries, next %q:\n%s", len(all), next, strings.Join(all, "\n"))
	}
	for _, c := range []struct {
		name, query string
		want        []string
	}{
		{"by partner", "partner=bolt", []string{"bolt first rejected", "bolt first accepted"}},
		{"by interchange key", "partner=acme&message_id=" + url.QueryEscape(webtest.KeyOf1), []string{"acme drift quarantined", "acme duplicate accepted", "acme first accepted"}},
		{"by transport key, with what held no interchange", "message_id=" + url.QueryEscape("http:north:m2"), []string{"acme first rejected"}},
		{"by transport key, what came under it", "message_id=" + url.QueryEscape("http:north:m/1"), []string{"acme drift quarantined", "acme duplicate accepted", "acme first accepted"}},
		{"by verdict and outcome", "verdict=drift&outcome=quarantined&partner=acme", []string{"acme drift quarantined", "acme drift quarantined"}},
		{"by document number", "document=B-1", []string{"bolt first accepted"}},
		{"by a number that nothing has", "document=X", nil},
		{"by number and a key that did not bring it", "document=B-1&message_id=" + url.QueryEscape(webtest.KeyOf1), nil},
		{"of a time that is past", "before=2020-01-01T00:00:00Z", nil},
		{"of a partner that does not exist", "partner=nobody", nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, _ := r.messages(c.query)
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("want (-) and got (+):\n%s", diff)
			}
		})
	}
}

func TestPagesJoinToTheWhole(t *testing.T) {
	t.Parallel()
	r := filled(t)
	for _, path := range []string{"/messages", "/drift", "/documents"} {
		t.Run(path, func(t *testing.T) {
			type page struct {
				Items []json.RawMessage
				Next  string
			}
			var whole page
			r.Get(accounts.Viewer, path, &whole)
			if len(whole.Items) < 2 || whole.Next != "" {
				t.Fatalf("%d items, next %q: too few to cut", len(whole.Items), whole.Next)
			}
			var joined []json.RawMessage
			cursor := ""
			for range len(whole.Items) {
				var one page
				r.Get(accounts.Viewer, path+"?limit=1"+cursor, &one)
				joined = append(joined, one.Items...)
				if one.Next == "" {
					break
				}
				cursor = "&cursor=" + one.Next
			}
			if diff := cmp.Diff(whole.Items, joined); diff != "" {
				t.Errorf("whole (-) and joined (+):\n%s", diff)
			}
		})
	}
}

func TestAMessageShowsAllThatIsKnown(t *testing.T) {
	t.Parallel()
	r := filled(t)
	var m struct {
		Kind     string
		KeptBy   []string `json:"kept_by"`
		Variants []struct {
			State           string
			Current         bool
			Raw             string
			Messages        []api.MessageFate
			Acknowledgement struct{ Answer struct{ Outcome string } }
		}
		Receptions []listed
		Alerts     []struct{ Headline, Severity string }
		Documents  []struct{ Number, State string }
	}
	r.Get(accounts.Viewer, "/messages/acme/"+url.PathEscape(webtest.KeyOf1), &m)
	if m.Kind != "interchange" || len(m.Variants) != 2 || len(m.Receptions) != 3 || len(m.Alerts) != 1 || len(m.Documents) != 1 {
		t.Fatalf("%+v", m)
	}
	if diff := cmp.Diff([]string{"open_drift"}, m.KeptBy); diff != "" {
		t.Error(diff)
	}
	if v := m.Variants[0]; v.State != "accepted" || !v.Current || v.Acknowledgement.Answer.Outcome != "accepted" || v.Messages[0].State != "posted" {
		t.Errorf("first variant: %+v", v)
	}
	if v := m.Variants[1]; v.State != "quarantined" || v.Current || v.Messages[0].State != "undecided" {
		t.Errorf("second variant: %+v", v)
	}
	if a := m.Alerts[0]; a.Severity != "critical" || !strings.Contains(a.Headline, "119.00 → 129.00") {
		t.Errorf("alert: %+v", a)
	}
	if d := m.Documents[0]; d.Number != "RE-1" || d.State != "live" {
		t.Errorf("document: %+v", d)
	}
	t.Run("under a path that a proxy has unescaped as far as it may", func(t *testing.T) {
		r.Get(accounts.Viewer, "/messages/acme/"+webtest.KeyOf1, &m)
	})
	t.Run("a transport key names the interchanges under it", func(t *testing.T) {
		var m struct {
			Kind    string
			Carried []api.MessageRef
		}
		r.Get(accounts.Viewer, "/messages/acme/"+url.PathEscape("http:north:m/1"), &m)
		if m.Kind != "transport" || len(m.Carried) != 1 || m.Carried[0].MessageID != webtest.KeyOf1 {
			t.Errorf("%+v", m)
		}
	})
}

func TestRawPayloads(t *testing.T) {
	t.Parallel()
	r := filled(t)
	path := "/messages/acme/" + url.PathEscape(webtest.KeyOf1) + "/raw"
	text := webtest.Invoice{Reference: "1", Number: "RE-1", Total: "119.00"}.Text()
	changed := strings.Replace(text, "119.00", "129.00", 1)
	audited := func() int {
		list, err := r.Services.Accounts.ListAudit(t.Context(), accounts.AuditFilter{Action: "payload.read"})
		if err != nil {
			t.Fatal(err)
		}
		return len(list)
	}
	t.Run("an operator gets the bytes as they came, as an attachment, and the audit log says so", func(t *testing.T) {
		a := r.Ask(r.Tokens[accounts.Operator], http.MethodGet, path, "")
		if a.Status != http.StatusOK || a.Body != text {
			t.Fatalf("%d %q", a.Status, a.Body)
		}
		if d := a.Header.Get("Content-Disposition"); !strings.HasPrefix(d, "attachment; ") || a.Header.Get("X-Content-Type-Options") != "nosniff" {
			t.Errorf("headers %v", a.Header)
		}
		list, err := r.Services.Accounts.ListAudit(t.Context(), accounts.AuditFilter{Action: "payload.read"})
		if err != nil || len(list) != 1 || list[0].Who != "p. operator" || list[0].Subject != webtest.KeyOf1 || list[0].Partner != "acme" {
			t.Errorf("audit: %+v %v", list, err)
		}
	})
	t.Run("a viewer does not, and nothing is noted", func(t *testing.T) {
		before := audited()
		if a := r.Ask(r.Tokens[accounts.Viewer], http.MethodGet, path, ""); a.Status != http.StatusForbidden {
			t.Errorf("%d", a.Status)
		}
		if audited() != before {
			t.Error("the audit log grew")
		}
	})
	t.Run("another variant is asked for by its digest", func(t *testing.T) {
		a := r.Ask(r.Tokens[accounts.Operator], http.MethodGet, path+fmt.Sprintf("?sha256=%x", webtest.SHA256(changed)), "")
		if a.Body != changed {
			t.Errorf("%d %q", a.Status, a.Body)
		}
	})
	t.Run("a digest that never came is not found", func(t *testing.T) {
		if a := r.Ask(r.Tokens[accounts.Operator], http.MethodGet, path+fmt.Sprintf("?sha256=%x", webtest.SHA256("")), ""); a.Status != http.StatusNotFound {
			t.Errorf("%d", a.Status)
		}
	})
	t.Run("without the audit line there are no bytes", func(t *testing.T) {
		record := r.Services.Record
		r.Services.Record = func(context.Context, accounts.Entry) error { return errors.New("the disk is full") }
		defer func() { r.Services.Record = record }()
		a := r.Ask(r.Tokens[accounts.Operator], http.MethodGet, path, "")
		if p := a.Problem(t); a.Status != http.StatusInternalServerError || strings.Contains(a.Body, "disk") || p.Type != "failed" || !strings.Contains(r.Logged.String(), "the disk is full") {
			t.Errorf("%d %s", a.Status, a.Body)
		}
	})
	t.Run("a payload whose retention has passed is gone", func(t *testing.T) {
		if _, err := r.Pool.Exec(t.Context(), `delete from payload`); err != nil {
			t.Fatal(err)
		}
		a := r.Ask(r.Tokens[accounts.Operator], http.MethodGet, path, "")
		if p := a.Problem(t); a.Status != http.StatusGone || p.Type != "no-longer-kept" {
			t.Errorf("%d %s", a.Status, a.Body)
		}
	})
}

func TestDrift(t *testing.T) {
	t.Parallel()
	r := filled(t)
	ids := map[string]string{}
	var list struct {
		Items []struct {
			ID   string `json:"alert_id"`
			Kind string
		}
	}
	r.Get(accounts.Viewer, "/drift", &list)
	for _, a := range list.Items {
		ids[a.Kind] = a.ID
	}
	type detail struct {
		Comparison *struct {
			Class, Severity, Words string
		}
		With *api.MessageRef `json:"compared_with"`
		Note string          `json:"comparison_note"`
	}
	for _, c := range []struct{ kind, with, words string }{
		{"interchange", webtest.KeyOf1, "119.00 → 129.00"},
		{"transport", "http:north:m/1", "RE-7"},
		{"document", webtest.KeyOf1, "119.00 → 139.00"},
	} {
		t.Run("of kind "+c.kind+" is compared with what was there", func(t *testing.T) {
			var d detail
			r.Get(accounts.Viewer, "/drift/"+ids[c.kind], &d)
			if d.Comparison == nil || !strings.Contains(d.Comparison.Words, c.words) || d.With == nil || d.With.MessageID != c.with {
				b, _ := json.Marshal(d)
				t.Errorf("%s", b)
			}
		})
	}
	audited := func() []accounts.Entry {
		list, err := r.Services.Accounts.ListAudit(t.Context(), accounts.AuditFilter{Action: "payload.read"})
		if err != nil {
			t.Fatal(err)
		}
		return list
	}
	t.Run("an operator sees the values, and the audit log says so", func(t *testing.T) {
		before := len(audited())
		a := r.Ask(r.Tokens[accounts.Operator], http.MethodGet, "/drift/"+ids["interchange"], "")
		if !strings.Contains(a.Body, `"before": "119.00"`) || strings.Contains(a.Body, "values_withheld") {
			t.Errorf("%s", a.Body)
		}
		list := audited()
		if len(list) != before+1 || list[0].Who != "p. operator" || list[0].Subject != webtest.KeyOf1 || list[0].Partner != "acme" || !strings.Contains(string(list[0].Detail), ids["interchange"]) {
			t.Errorf("audit: %+v", list)
		}
	})
	t.Run("without the audit line there are no values", func(t *testing.T) {
		record := r.Services.Record
		r.Services.Record = func(context.Context, accounts.Entry) error { return errors.New("the disk is full") }
		defer func() { r.Services.Record = record }()
		if a := r.Ask(r.Tokens[accounts.Operator], http.MethodGet, "/drift/"+ids["interchange"], ""); a.Status != http.StatusInternalServerError || strings.Contains(a.Body, "129.00") {
			t.Errorf("%d %s", a.Status, a.Body)
		}
	})
	t.Run("a viewer sees what changed and where, not from what to what", func(t *testing.T) {
		before := len(audited())
		places := 0
		for kind, id := range ids {
			var d struct {
				Withheld   bool `json:"values_withheld"`
				Comparison struct {
					Messages []struct{ Changes []map[string]any }
					Envelope []map[string]any
				}
			}
			r.Get(accounts.Viewer, "/drift/"+id, &d)
			changes := d.Comparison.Envelope
			for _, m := range d.Comparison.Messages {
				changes = append(changes, m.Changes...)
			}
			for _, c := range changes {
				places++
				for _, key := range []string{"before", "after", "before_text", "after_text", "item"} {
					if c[key] != nil {
						t.Errorf("%s: %s in %v", kind, key, c)
					}
				}
				segments, _ := c["content"].([]any)
				for _, s := range append(segments, c["before_segment"], c["after_segment"]) {
					if s, ok := s.(map[string]any); ok && (s["text"] != "" || s["location"] == nil) {
						t.Errorf("%s: %v", kind, s)
					}
				}
				if c["tag"] == "" || c["kind"] == "" {
					t.Errorf("%s: no place in %v", kind, c)
				}
			}
			if !d.Withheld {
				t.Errorf("%s: does not say that values are withheld", kind)
			}
		}
		if places == 0 || len(audited()) != before {
			t.Errorf("%d places, %d audit lines", places, len(audited())-before)
		}
	})
	t.Run("a digest that did not drift is not found", func(t *testing.T) {
		if a := r.Ask(r.Tokens[accounts.Viewer], http.MethodGet, fmt.Sprintf("/drift/%s?digest=%x", ids["interchange"], webtest.SHA256("x")), ""); a.Status != http.StatusNotFound {
			t.Errorf("%d %s", a.Status, a.Body)
		}
	})
	t.Run("is filtered", func(t *testing.T) {
		for query, want := range map[string]int{"partner=acme": 3, "partner=bolt": 0, "kind=document": 1, "state=resolved": 0, "state=undecided": 3, "assignee=dora": 0, "severity=critical": 2, "class=different_document": 1, "message_id=" + url.QueryEscape(webtest.KeyOf1): 1} {
			r.Get(accounts.Viewer, "/drift?"+query, &list)
			if len(list.Items) != want {
				t.Errorf("%s: %d, want %d", query, len(list.Items), want)
			}
		}
	})
	t.Run("without the original's payload there is its class and no difference", func(t *testing.T) {
		if _, err := r.Pool.Exec(t.Context(), `delete from payload where purge_month < '9999-01-01'`); err != nil {
			t.Fatal(err)
		}
		var d detail
		r.Get(accounts.Viewer, "/drift/"+ids["interchange"], &d)
		if d.Comparison == nil || d.Comparison.Class != "original_purged" || d.Note == "" {
			b, _ := json.Marshal(d)
			t.Errorf("%s", b)
		}
	})
}

func TestApplyTellsEveryFault(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	admin := r.Tokens[accounts.Admin]
	t.Run("in the text", func(t *testing.T) {
		a := r.Ask(admin, http.MethodPut, "/partners", "kind: Partner\nid: acme\nnane: ACME\non_drift: panic\n", "Content-Type", "application/yaml")
		p := a.Problem(t)
		if a.Status != http.StatusUnprocessableEntity || p.Type != "invalid-configuration" || len(p.Errors) < 2 || p.Errors[0].Line == 0 {
			t.Errorf("%d %+v", a.Status, p)
		}
	})
	t.Run("against other partners", func(t *testing.T) {
		text := strings.Replace(webtest.Configuration, "9520001000027", "9520001000010", 1)
		a := r.Ask(admin, http.MethodPut, "/partners", text, "Content-Type", "application/yaml")
		if p := a.Problem(t); a.Status != http.StatusUnprocessableEntity || !strings.Contains(p.Detail, "belongs to partner") {
			t.Errorf("%d %+v", a.Status, p)
		}
	})
	t.Run("a server reads no environment for those who ask", func(t *testing.T) {
		text := strings.Replace(webtest.Configuration, "name: Bolt\n", "name: Bolt\nhttp: {tokens: [{label: x, env: HOME}]}\n", 1)
		if a := r.Ask(admin, http.MethodPut, "/partners", text, "Content-Type", "application/yaml"); a.Status != http.StatusUnprocessableEntity {
			t.Errorf("%d %s", a.Status, a.Body)
		}
	})
	t.Run("and bodies that are none", func(t *testing.T) {
		for _, c := range []struct {
			contentType, body string
			status            int
		}{
			{"application/json", "{}", http.StatusUnsupportedMediaType},
			{"application/yaml", strings.Repeat("# nothing\n", partners.MaxText/10+1), http.StatusRequestEntityTooLarge},
		} {
			a := r.Ask(admin, http.MethodPut, "/partners", c.body, "Content-Type", c.contentType)
			if a.Problem(t); a.Status != c.status {
				t.Errorf("%d, want %d", a.Status, c.status)
			}
		}
		if a := r.Ask(admin, http.MethodPost, "/tokens", `{"person":"p","role":"viewer","label":"l","until":"never"}`, "Content-Type", "application/json"); a.Status != http.StatusBadRequest || !strings.Contains(a.Body, "until") {
			t.Errorf("%d %s", a.Status, a.Body)
		}
	})
}

func TestHealth(t *testing.T) {
	well := []backend.Check{{Name: "database", Run: func(context.Context) error { return nil }}, {Name: "schema", Run: func(context.Context) error { return nil }}}
	ill := append(slices.Clone(well), backend.Check{Name: "durability", Run: func(context.Context) error { return errors.New("fsync off: set it on") }})
	held := append(slices.Clone(well), backend.Check{Name: "outgoing", Only: true, Run: func(context.Context) error { return errors.New("nothing leaves") }})
	for _, c := range []struct {
		path   string
		checks []backend.Check
		status int
		body   string
	}{
		{"/livez", ill, 200, "ok\n"},
		{"/readyz", well, 200, "ready\n"},
		{"/readyz?verbose", well, 200, "[+] database\n[+] schema\nready\n"},
		{"/readyz", ill, 503, "[-] durability: fsync off: set it on\nnot ready\n"},
		{"/readyz?verbose", ill, 503, "[+] database\n[+] schema\n[-] durability: fsync off: set it on\nnot ready\n"},
		{"/readyz", held, 200, "[!] outgoing: nothing leaves\nready\n"}, // deliveries are taken
		{"/nowhere", well, 404, ""},
	} {
		t.Run(c.path, func(t *testing.T) {
			w := httptest.NewRecorder()
			New(&backend.Services{Checks: c.checks, Metrics: http.NotFoundHandler()}).Router(nil).ServeHTTP(w, httptest.NewRequest(http.MethodGet, c.path, nil))
			if w.Code != c.status || c.body != "" && w.Body.String() != c.body {
				t.Errorf("%d %q", w.Code, w.Body)
			}
		})
	}
}

func TestRawDeliveries(t *testing.T) {
	t.Parallel()
	r := filled(t)
	path := "/deliveries/acme/" + webtest.Quarantined(t, r.Rig) + "/raw"
	t.Run("an operator gets what failed verification as it came, and the audit log says so", func(t *testing.T) {
		a := r.Ask(r.Tokens[accounts.Operator], http.MethodGet, path, "")
		if a.Status != http.StatusOK || a.Body != "sealed by somebody else" || !strings.HasPrefix(a.Header.Get("Content-Disposition"), "attachment; ") {
			t.Fatalf("%d %q %v", a.Status, a.Body, a.Header)
		}
		list, err := r.Services.Accounts.ListAudit(t.Context(), accounts.AuditFilter{Action: "payload.read"})
		if err != nil || len(list) != 1 || !strings.HasPrefix(list[0].Subject, "delivery:") || list[0].Partner != "acme" {
			t.Errorf("audit: %+v %v", list, err)
		}
	})
	t.Run("with the request's header, where that was kept", func(t *testing.T) {
		if a := r.Ask(r.Tokens[accounts.Operator], http.MethodGet, path+"?with=header", ""); a.Status != http.StatusOK || a.Body != "Content-Type: text/plain\r\n\r\nsealed by somebody else" || !strings.HasSuffix(a.Header.Get("Content-Disposition"), `.eml"`) {
			t.Errorf("%d %q %v", a.Status, a.Body, a.Header)
		}
		if _, err := r.Pool.Exec(t.Context(), `delete from evidence`); err != nil {
			t.Fatal(err)
		}
		if a := r.Ask(r.Tokens[accounts.Operator], http.MethodGet, path+"?with=header", ""); a.Status != http.StatusNotFound || !strings.Contains(a.Body, "the request's headers were not stored") {
			t.Errorf("%d %q", a.Status, a.Body)
		}
	})
	t.Run("a viewer does not", func(t *testing.T) {
		if a := r.Ask(r.Tokens[accounts.Viewer], http.MethodGet, path, ""); a.Status != http.StatusForbidden {
			t.Errorf("%d", a.Status)
		}
	})
	t.Run("under another partner's name it is not there", func(t *testing.T) {
		if a := r.Ask(r.Tokens[accounts.Operator], http.MethodGet, strings.Replace(path, "acme", "bolt", 1), ""); a.Status != http.StatusNotFound {
			t.Errorf("%d %s", a.Status, a.Body)
		}
	})
	t.Run("what was received has a key, and is asked for under it", func(t *testing.T) {
		var page struct {
			Items []struct {
				ID string `json:"delivery_id"`
			}
		}
		r.Get(accounts.Viewer, "/messages?partner=acme&verdict=first&limit=1", &page)
		if a := r.Ask(r.Tokens[accounts.Operator], http.MethodGet, "/deliveries/acme/"+page.Items[0].ID+"/raw", ""); a.Status != http.StatusNotFound {
			t.Errorf("%d %s", a.Status, a.Body)
		}
	})
}
