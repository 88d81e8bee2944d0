package web

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
)

// captured gives the first group of each match, with spaces between.
func captured(pattern, page string) string {
	var all []string
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(page, -1) {
		all = append(all, m[1])
	}
	return strings.Join(all, " ")
}

func TestFormsMarkWhatIsRefused(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	for _, c := range []struct{ path, form, marked string }{
		{"/messages?sha256=abc", "", "sha256"},
		{"/messages?before=soon", "", "before"},
		{"/messages?outcome=x", "", "outcome"},
		{"/audit?to=soon", "", "to"},
		{"/account", "password=a&again=b", "again"},
		{"/users", "person=P.+Viewer&role=viewer", "person"},
		{"/tokens", "for=p.+viewer&role=admin&label=x&days=1", "role"},
		{"/tokens", "for=nobody&role=viewer&label=x&days=1", "for"},
		{"/tokens", "for=p.+viewer&role=viewer&label=+&days=1", "label"},
		{"/outbox/hold", "why=+", "why"},
		{"/retention/pause", "why=%00", "why"},
		{"/retention/holds", "for=acme&message_id=http:x&reason=+", "reason"},
		{"/retention/holds", "for=acme&message_id=http:x&reason=audit", "message_id"},
		{"/partners/acme/retention/preview", "documents.invoice=long", "documents.invoice"},
		{"/partners/acme/retention/preview", "retry_window=100", "retry_window"},
		{"/partners/acme/retention/preview", "class=unknown", "class"},
		{"/partners/acme/settings", "revision=1&on_drift=x&silence=soon", "silence on_drift"},
		{"/partners/acme/tokens", "label=+&days=1", "label"},
		{"/partners/acme/certificates", "act=add", "certificates"},
		{"/partners/acme/test", "payload=", "payload certificates"},
		{"/partners/acme/guides", "guide=kind:+x", "guide"},
		{"/partners/acme/yaml", "yaml=kind:+x", "yaml"},
		{"/partners/_new", "transport=as2&certificates=x", "identifiers as2.names our.as2.names certificates our.id id"},
	} {
		form, err := url.ParseQuery(c.form)
		if err != nil {
			t.Fatal(err)
		}
		method := http.MethodPost
		if c.form == "" {
			method, form = http.MethodGet, nil
		}
		page := d.browse(d.session, method, c.path, form).Body
		refusal := captured(`(?s)id="refusal"(.*?)</div>`, page)
		if got := captured(` name="([^"]+)"[^>]* aria-invalid="true"`, page); got != c.marked || refusal == "" {
			t.Errorf("%s %s marks %q, want %q: %s", c.path, c.form, got, c.marked, refusal)
		}
		group := "partners.field"
		if strings.HasSuffix(c.path, "/retention/preview") {
			group = "retention.window"
		}
		var labels []string
		for name := range strings.FieldsSeq(c.marked) {
			labels = append(labels, wordOf(group, name))
		}
		if listed := captured(`<strong>(.*?)</strong>`, refusal); listed != "" && listed != strings.Join(labels, " ") {
			t.Errorf("%s lists %s, and the form has %q", c.path, listed, labels)
		}
	}
}

func TestRefusalsNameFieldsAsThePageDoes(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	apiWords := regexp.MustCompile(`parameter|schema|[a-z]_[a-z]|user\.[a-z]`)
	for _, c := range []struct{ path, form, label string }{
		{"/invoices?issue_from=2026-11-02&issue_to=2026-11-01", "", "documents.issue_to"},
		{"/invoices?due_from=2026-11-02&due_to=2026-11-01", "", "invoices.due_from"},
		{"/documents?issue_to=soon", "", "documents.issue_to"},
		{"/documents?class=letter", "", "messages.type"},
		{"/reports/prevented?from=2026-11-02&to=2026-11-01", "", "prevented.to"},
		{"/users", "person=dora&role=king", ""},
		{"/users/p.%20admin", "act=rights&role=viewer", ""},
		{"/users/p.%20admin", "act=disable", ""},
	} {
		method := http.MethodPost
		if c.form == "" {
			method = http.MethodGet
		}
		refusal := captured(`(?s)id="refusal".*?sentence">(.*?)</p>`, d.browse(d.session, method, c.path, formOf(t, c.form)).Body)
		problem, _, _ := strings.Cut(refusal, "must be one of") // the values of a list cannot be mistyped in a form
		if refusal == "" || apiWords.MatchString(problem) || c.label != "" && !strings.Contains(refusal, "“"+say(c.label)+"”") {
			t.Errorf("%s %s: %s", c.path, c.form, refusal)
		}
	}
}
