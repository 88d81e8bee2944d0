package web

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
	"github.com/edigw/edigw/partners"
)

// desk is an administrator at a rig whose partners are the console's.
type desk struct {
	*rig
	session string
}

func deskAt(r *rig) desk {
	d := desk{r, r.sessionOf(accounts.Admin, 0, 0)}
	d.setBolt("")
	return d
}

func (d desk) setBolt(keys string) {
	d.T.Helper()
	if _, err := d.ApplyOn(d.T.Context(), accounts.Identity{}, []byte(webtest.Configuration+keys), nil, partners.ByConsole); err != nil {
		d.T.Fatal(err)
	}
}

// shown opens a page, or sends a form, and expects a page with these texts.
func (d desk) shown(path string, form url.Values, texts ...string) string {
	d.T.Helper()
	method := http.MethodPost
	if form == nil {
		method = http.MethodGet
	}
	a := d.browse(d.session, method, path, form)
	if a.Status != http.StatusOK {
		d.T.Fatalf("%s %s: %d\n%s", method, path, a.Status, a.Body)
	}
	for _, text := range texts {
		if !strings.Contains(a.Body, text) {
			d.T.Errorf("%s %s lacks %q", method, path, text)
		}
	}
	return a.Body
}

func (d desk) taken(path string, form url.Values) {
	d.T.Helper()
	if a := d.browse(d.session, http.MethodPost, path, form); a.Status != http.StatusSeeOther {
		d.T.Fatalf("%s: %d\n%s", path, a.Status, a.Body)
	}
}

func (d desk) boltKeeps(payloads partners.Days, held bool) {
	d.T.Helper()
	var is api.PartnerRetention
	if d.Get(accounts.Admin, "/partners/bolt/retention", &is); is.Set.Payloads != payloads || is.Set.LegalHold != held {
		d.T.Errorf("%+v, not %s and held: %v", is.Set, payloads, held)
	}
}

// inputsOf are the values of the input elements of a page's form.
func inputsOf(page, id string) url.Values {
	_, form, _ := strings.Cut(page, `<form id="`+id+`"`)
	form, _, _ = strings.Cut(form, "</form>")
	values := url.Values{}
	for _, m := range regexp.MustCompile(`<input[^>]* name="([^"]+)" value="([^"]*)"( checked)?`).FindAllStringSubmatch(form, -1) {
		if m[3] != "" || !strings.Contains(m[0], `type="checkbox"`) {
			values.Add(m[1], html.UnescapeString(m[2]))
		}
	}
	return values
}

func TestFormsAreNotFilledByALink(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	forms := regexp.MustCompile(`(?s)<form[^>]*method="post".*?</form>`)
	pageID := regexp.MustCompile(`name="` + pageIDField + `" value="\w+"`) // each page has its own
	formsOf := func(address string) string {
		return pageID.ReplaceAllString(strings.Join(forms.FindAllString(d.shown(address, nil), -1), ""), "")
	}
	for path, query := range map[string]string{
		"/partners/acme/settings": "four_eyes=off", "/partners/_new": "certificates=x", "/partners/acme/yaml": "yaml=x",
		"/partners/acme/retention": "payloads=1", "/partners/acme/certificates": "act=add&purposes=as2_sign",
		"/partners/acme/guides": "guide=x", "/users": "role=admin", "/tokens": "for=p.+viewer", "/outbox": "why=x",
	} {
		if formsOf(path) != formsOf(path+"?"+query) {
			t.Errorf("%s takes %s into a form", path, query)
		}
	}
	for _, path := range []string{"/acknowledgements", "/deadletters", "/messages"} {
		d.shown(path+"?message_id=wanted", nil, `name="message_id" value="wanted"`)
	}
}

func TestFormsRestoreOnlyWhatWasPreviewed(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	const path = "/partners/bolt/revisions"
	d.setBolt("retention: {payloads: 200d, legal_hold: true}\nlegal_hold_reason: audit\n")
	page := d.shown(path, url.Values{"restore": {"1"}}, "retention.payloads", say("retention.would"))
	d.boltKeeps(200, true)
	digest := hexOf(webtest.SHA256("a token"))
	d.setBolt("retention: {payloads: 300d, legal_hold: true}\nhttp: {tokens: [{label: later, sha256: " + digest + "}]}\n")
	page = d.shown(path, inputsOf(page, "confirm"), "Nothing was restored", "300d")
	d.boltKeeps(300, true)
	d.taken(path, inputsOf(page, "confirm"))
	d.boltKeeps(90, true)
	d.shown("/partners/bolt/yaml", nil, digest)

	north, _, _ := strings.Cut(webtest.Configuration, "---")
	d.shown("/partners/bolt/yaml", url.Values{"yaml": {north + "retention: {payloads: 40d}\n"}}, "acme · "+say("retention.would"), "bolt · "+say("retention.would"))
}

func TestFormsOfRetentionLeaveAColleaguesChange(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	const path = "/partners/bolt/retention"
	form := inputsOf(d.shown(path, nil), "windows")
	form.Set("legal_hold", "false")
	form.Set("quarantine", "100")
	d.setBolt("retention: {payloads: 200d, legal_hold: true}\nlegal_hold_reason: audit\n")
	d.taken(path, inputsOf(d.shown(path+"/preview", form), "confirm"))
	d.boltKeeps(200, true)
	d.shown(path, nil, `name="quarantine" value="100"`)
}

func TestFormsPurgeByARecentPreview(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	page := d.shown("/retention/purge", url.Values{"previewed": {time.Now().Add(-6 * time.Minute).Format(time.RFC3339)}}, "out of date")
	runs := d.shown("/retention", nil, say("purge.no_runs"))
	d.taken("/retention/purge", inputsOf(page, "purge"))
	d.taken("/retention/purge", inputsOf(runs, "purge")) // expressly without a preview
}

func TestStatusShowsEveryRoleTheDetailOfADelivery(t *testing.T) {
	t.Parallel()
	r := filled(t)
	if _, err := r.Pool.Exec(t.Context(), `update delivery set detail = 'a quoted value' where verdict <> 'refused'`); err != nil {
		t.Fatal(err)
	}
	if a := r.Ask(r.Tokens[accounts.Viewer], "GET", "/messages?partner=acme", ""); !strings.Contains(a.Body, "a quoted value") {
		t.Errorf("the API omits it: %.300s", a.Body)
	}
	desk{r, r.sessionOf(accounts.Viewer, 0, 0)}.shown("/partners/acme", nil, "a quoted value")
}

func TestPagesDoNotOfferTheFormerFileExport(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	for _, path := range []string{"/connections", "/partners/_new", "/partners/bolt/settings"} {
		if strings.Contains(d.shown(path, nil), "hand_over") {
			t.Errorf("%s mentions hand_over", path)
		}
	}
}
