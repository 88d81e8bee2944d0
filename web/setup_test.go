package web

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
	"github.com/edigw/edigw/partners"
)

// refusedFields posts a form and returns the names of the fields that the page marks as invalid.
func (d desk) refusedFields(path string, form url.Values) string {
	return captured(` name="([^"]+)"[^>]* aria-invalid="true"`, d.browse(d.session, http.MethodPost, path, form).Body)
}

func (d desk) storedPartner(id string) *partners.Partner {
	d.T.Helper()
	p, err := d.Services.Partners.Get(d.T.Context(), id)
	if err != nil {
		d.T.Fatal(err)
	}
	return p
}

func TestSetupAppliesItsAnswersToExistingPartners(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	answer := func(archive, approver, existing string) url.Values {
		return url.Values{"organisation": {"north"}, "archive": {archive}, "approver": {approver}, "existing": {existing}}
	}
	if got := d.refusedFields("/setup", answer("7", "", "")); got != "archive approver approver" {
		t.Errorf("invalid answers mark %q", got)
	}
	if got := d.refusedFields("/setup", answer("732", "no", "")); got != "archive" {
		t.Errorf("a period that is shorter than the default marks %q", got)
	}
	d.taken("/setup", answer("4392", "no", ""))
	var kept api.PartnerRetention
	d.Get(accounts.Admin, "/partners/bolt/retention", &kept)
	if r := kept.Set; r.Originals != 4392 || r.Payloads != 90 || kept.Deletion != nil {
		t.Errorf("retention is %+v, want 4392 days for originals and the default for payloads", kept)
	}
	if got := d.storedPartner("bolt").Policy.FourEyes; got != "invoices" {
		t.Errorf("four_eyes of an existing partner became %q without being asked for", got)
	}
	d.taken("/setup", answer("4392", "no", "true"))
	if got := d.storedPartner("bolt").Policy.FourEyes; got != "off" {
		t.Errorf("four_eyes is %q, want off", got)
	}
	d.shown("/setup", nil, `value="4392" selected`, `value="no" required checked`)
	if got := d.refusedFields("/setup", answer("90", "no", "")); got != "archive" {
		t.Errorf("a shorter period marks %q", got)
	}
	if d.Get(accounts.Admin, "/partners/bolt/retention", &kept); kept.Set.Originals != 4392 {
		t.Errorf("originals are kept for %s", kept.Set.Originals)
	}

	if _, err := d.ApplyOn(t.Context(), accounts.Identity{}, []byte(webtest.Configuration), nil, partners.ByFile); err != nil {
		t.Fatal(err)
	}
	if a := d.browse(d.session, http.MethodPost, "/setup", answer("3660", "no", "")); a.Status != http.StatusConflict {
		t.Errorf("an organisation from a file: %d, want 409", a.Status)
	}
}

func TestAShorterArchivePeriodAlsoLimitsPayloads(t *testing.T) {
	t.Parallel()
	w := withArchive(&partners.RetentionClass{Windows: map[string]partners.Days{"payloads": 3660, "dedup_window": 3660}}, 366).Windows
	if w["originals"] != 366 || w["payloads"] != 366 || w["dedup_window"] != 3660 {
		t.Errorf("periods: %v", w)
	}
}

func TestEarlyDeletionOfOriginalsIsShown(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	for _, path := range []string{"/retention", "/partners/bolt/retention"} {
		if strings.Contains(d.shown(path, nil), `id="early-deletion`) {
			t.Errorf("%s warns of the default", path)
		}
	}
	d.MustApply("{kind: Organisation, id: north, retention: {originals: 366d}}")
	d.shown("/retention", nil, `id="early-deletions"`, "366 days")
	d.shown("/partners/bolt/retention", nil, `id="early-deletion"`, "366 days")
	d.shown("/retention/partners", nil, "\"Archived originals\">11 years<", `data-label="Payloads">90 days<`) // in the grace period
}

func TestPartnerFormsRouteAcknowledgements(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	allowed, unlisted := httptest.NewServer(http.NotFoundHandler()), httptest.NewServer(http.NotFoundHandler())
	defer allowed.Close()
	defer unlisted.Close()
	host := allowed.Listener.Addr().String()
	d.Services.Partners.Refuses = func(address string) error {
		if address != "https://"+host {
			return errors.New("refused")
		}
		return nil
	}
	const path = "/partners/bolt/settings"
	if _, err := d.ApplyOn(t.Context(), accounts.Identity{}, []byte("{kind: Organisation, id: north, as2: {names: [NORTH]}}\n---\n"+
		"{kind: Partner, id: bolt, organisation: north, as2: {names: [BOLT]}}\n"), nil, partners.ByConsole); err != nil {
		t.Fatal(err)
	}
	d.shown("/partners/bolt/sheet", nil, `id="unacknowledged"`)
	form := inputsOf(d.shown(path, nil, `name="as2.send.url" value=""`), "settings")
	form.Set("acknowledge_by", "as2")
	for address, want := range map[string]string{"": "acknowledge_by", unlisted.URL: "as2.send.url", "no-scheme": "as2.send.url"} {
		if form.Set("as2.send.url", address); d.refusedFields(path, form) != want {
			t.Errorf("the URL %q marks %q, want %q", address, d.refusedFields(path, form), want)
		}
	}
	form.Set("as2.send.url", allowed.URL)
	d.taken(path, form)
	if p := d.storedPartner("bolt"); p.Policy.Acknowledge != "as2" || p.AS2.Send.URL != allowed.URL {
		t.Errorf("acknowledgements go by %s to %q", p.Policy.Acknowledge, p.AS2.Send.URL)
	}
	page := d.shown("/partners/bolt/sheet", nil, `id="unencryptable"`)
	if strings.Contains(page, `id="unacknowledged"`) || strings.Contains(page, `id="loopback"`) {
		t.Error("the connection details show a warning that does not apply")
	}

	certificate, err := os.ReadFile("../partners/testdata/varied.pem")
	if err != nil {
		t.Fatal(err)
	}
	form = url.Values{"id": {"fjord"}, "identifiers": {"ZZ:FJORD"}, "organisation": {"north"}, "transport": {"as4"},
		"as4.profile": {"edelivery-1.15"}, "as4.from.id": {"urn:a"}, "as4.to.id": {"urn:b"}, "certificates": {string(certificate)},
		"as4.url": {allowed.URL}, "as4.reply.service": {"urn:service"}}
	if got := d.refusedFields("/partners/_new", form); got != "as4.url as4.reply.action" {
		t.Errorf("AS4 over plain HTTP without an action marks %q", got)
	}
	form.Set("as4.url", "https://"+host)
	form.Set("as4.reply.action", "Deliver")
	d.taken("/partners/_new", form)
	if p := d.storedPartner("fjord"); p.Policy.Acknowledge != "as4" || p.AS4.URL != "https://"+host {
		t.Errorf("acknowledgements go by %s to %q", p.Policy.Acknowledge, p.AS4.URL)
	}

	d.taken("/partners/_new", url.Values{"id": {"quiet"}, "identifiers": {"ZZ:QUIET"}, "organisation": {"north"}, "transport": {"as4"},
		"stage": {"testing"}, "as4.profile": {"edelivery-1.15"}, "as4.from.id": {"urn:c"}, "as4.to.id": {"urn:b"}})
	if got := d.storedPartner("quiet").Policy.Acknowledge; got != "none" {
		t.Errorf("without a URL, acknowledgements go by %s", got)
	}
}

func TestLoopbackURLsAreRecognised(t *testing.T) {
	t.Parallel()
	for address, want := range map[string]string{
		"http://127.0.0.1:8080/in/a": "127.0.0.1:8080", "http://[::1]/in/a": "[::1]", "https://LocalHost/in/a": "LocalHost",
		"http://0.0.0.0:80/in/a": "0.0.0.0:80", "https://localhost.example/in/a": "", "https://192.0.2.1/in/a": "",
	} {
		if got := LoopbackHost(address); got != want {
			t.Errorf("%s: %q, want %q", address, got, want)
		}
	}
}
