//go:build integration

package web

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
	"github.com/edigw/edigw/partners"
)

func TestOrganisationPageEditsIdentifiers(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	d.taken("/setup", url.Values{"organisation": {"north"}, "archive": {"4026"}, "approver": {"no"}})
	const field = "organisation.identifiers"
	typed := func(identifiers string) url.Values {
		form := inputsOf(d.shown("/organisation", nil), "organisation")
		form.Set(field, identifiers)
		return form
	}
	stored := func(want string) {
		t.Helper()
		if got := fmt.Sprint(d.storedOrganisation("north").Configuration.Identifiers); got != want {
			t.Errorf("the identifiers are %s, want %s", got, want)
		}
	}
	for _, wrong := range []string{"ZZ NORDHANDEL", "14:9520002000018", "ZZ:A\nZZ:A", "ZZ:", "ZZ:" + strings.Repeat("A", 36)} {
		if got := d.refusedFields("/organisation", typed(wrong)); got != field {
			t.Errorf("%q marks %q", wrong, got)
		}
	}
	stored("[14:9520002000019]")

	stale := typed("ZZ:STALE")
	d.taken("/organisation", typed("14:9520002000019\r\nZZ:NORDHANDEL\r\n"))
	if a := d.browse(d.session, http.MethodPost, "/organisation", stale); a.Status != http.StatusPreconditionFailed {
		t.Errorf("a stale form: %d, want 412", a.Status)
	}
	stored("[14:9520002000019 ZZ:NORDHANDEL]")

	form := typed("NORTH\nSOUTH")
	form.Set("confirmed."+field, "NORTH")
	if got := d.refusedFields("/organisation", form); got != field {
		t.Errorf("confirming one of two unusual identifiers marks %q", got)
	}
	form.Add("confirmed."+field, "SOUTH")
	d.taken("/organisation", form)
	d.taken("/organisation", typed("NORTH")) // a stored identifier needs no second confirmation
	stored("[NORTH]")
	if o := d.storedOrganisation("north").Configuration; o.FourEyes != "off" || o.Retention.Windows["originals"] != 4026 || o.Name != "North" {
		t.Errorf("other settings changed: %+v", o)
	}

	form = typed("ZZ:NORDHANDEL")
	if _, err := d.ApplyOn(t.Context(), accounts.Identity{}, []byte(webtest.Configuration), nil, partners.ByFile); err != nil {
		t.Fatal(err)
	}
	if a := d.browse(d.session, http.MethodPost, "/organisation", form); a.Status != http.StatusConflict {
		t.Errorf("an organisation from a file: %d, want 409", a.Status)
	}
	d.taken("/organisation/take-over", url.Values{"organisation": {"north"}})
	d.taken("/organisation", typed("ZZ:NORDHANDEL"))
	stored("[ZZ:NORDHANDEL]")
}

func TestOrganisationPageEditsLegalEntities(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	typed := func(entity string, pairs ...string) url.Values {
		form := inputsOf(d.shown(link("/organisation", "entity", entity), nil), "legal-entity")
		for pair := range slices.Chunk(pairs, 2) {
			form.Set(pair[0], pair[1])
		}
		return form
	}
	stored := func(want string) {
		t.Helper()
		if got := fmt.Sprint(d.storedOrganisation("north").Configuration.LegalEntities); got != want {
			t.Errorf("the legal entities are %s, want %s", got, want)
		}
	}
	stale := typed("", "entity.name", "Stale AG")
	d.taken(entitiesPath, typed("", "entity.name", "North Logistics", "entity.identifiers", "ZZ:LOGISTICS", "entity.country", "DE"))
	d.taken(entitiesPath, typed("", "entity.name", "North Estates", "entity.id", "estates"))
	for field, wrong := range map[string]string{
		"entity.name": "", "entity.id": "estates", "entity.country": "Germany", "entity.identifiers": "ZZ:A\nZZ:A", "entity.vat_id": "?",
	} {
		if got := d.refusedFields(entitiesPath, typed("", "entity.name", "Other", "entity.id", "other", field, wrong)); got != field {
			t.Errorf("%s %q marks %q", field, wrong, got)
		}
	}
	if a := d.browse(d.session, http.MethodPost, entitiesPath, stale); a.Status != http.StatusPreconditionFailed {
		t.Errorf("a stale form: %d, want 412", a.Status)
	}
	d.taken(entitiesPath, typed("estates", "entity.vat_id", "DE833000555"))
	stored("[{north-logistics North Logistics [ZZ:LOGISTICS]  DE} {estates North Estates [] DE833000555 }]")
	d.taken(entitiesPath, typed("north-logistics", "act", "remove"))
	stored("[{estates North Estates [] DE833000555 }]")
}

func TestRemediesLeadToThePagesThatApplyThem(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	for cause, fields := range map[string][]string{
		payment.UnexpectedBuyer:    {`name="organisation.vat_id"`, `name="entity.name"`},
		payment.UnconfirmedAccount: {`name="register_file"`},
		string(erp.MissingValue):   {`name="target"`},
	} {
		d.shown(remedyForCause(cause, "/list").offeredTo(accounts.Admin).Page, nil, fields...)
		if page := remedyForCause(cause, "/list").offeredTo(accounts.Operator).Page; page != "" {
			t.Errorf("%s leads an operator to %s, which has no form for them", cause, page)
		}
	}
	if page := remedyForCause(payment.SupplierCollects, "/list").offeredTo(accounts.Operator).Page; page != "/list" {
		t.Errorf("direct debits lead to %q, want their invoices, where a standing release is made", page)
	}
}

func TestEveryFormChecksIdentifiers(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	for _, c := range []struct{ path, field, form string }{
		{"/setup", "our.identifiers", "our.name=Süd+AG&archive=366&approver=no"},
		{"/partners/_new", "our.identifiers", "our.id=east&id=one&identifiers=ZZ:ONE&transport=http"},
		{"/partners/_new", "identifiers", "organisation=north&name=Müller+%26+Söhne&transport=http"},
		{"/partners/bolt/settings", "identifiers", "revision=1"},
	} {
		form, err := url.ParseQuery(c.form)
		if err != nil {
			t.Fatal(err)
		}
		typed := "ZZ " + c.path + c.field[:3]
		form.Set(c.field, typed)
		if got := d.refusedFields(c.path, form); got != c.field {
			t.Errorf("%s marks %q, want %s", c.path, got, c.field)
		}
		form.Set("confirmed."+c.field, typed)
		if a := d.browse(d.session, http.MethodPost, c.path, form); a.Status >= 400 {
			t.Errorf("%s refuses a confirmed identifier: %d %s", c.path, a.Status, captured(`(?s)id="refusal"(.*?)</div>`, a.Body))
		}
	}
	if o, p := d.storedOrganisation("sud-ag"), d.storedPartner("muller-sohne"); o.Configuration.Name != "Süd AG" || p.Name != "Müller & Söhne" {
		t.Errorf("the derived IDs belong to %q and %q", o.Configuration.Name, p.Name)
	}
}

func TestYAMLWithAnUnusualIdentifierIsAppliedWithAWarning(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	apply := func(identifiers string) []string {
		changes, err := d.ApplyOn(t.Context(), accounts.Identity{}, []byte("{kind: Organisation, id: north, identifiers: "+identifiers+"}"), nil, partners.ByConsole)
		if err != nil {
			t.Fatal(err)
		}
		return changes.Warnings()
	}
	if got := apply("[{id: ZZ NORTH}]"); len(got) != 1 || !strings.Contains(got[0], "ZZ:NORTH") {
		t.Errorf("warnings: %q", got)
	}
	if got := apply("[{id: ZZ NORTH}, {qualifier: ZZ, id: NORTH}]"); got != nil {
		t.Errorf("warnings about an unchanged identifier: %q", got)
	}
	d.shown("/partners/bolt/yaml", url.Values{"yaml": {"{kind: Partner, id: bolt, organisation: north, identifiers: [{id: ZZ BOLT}]}"}}, "ZZ:BOLT")
}

func TestIDsAreSuggestedFromNames(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"Cedar Mill, Inc.": "cedar-mill-inc", " Großhandel Ærø ": "grosshandel-aero", "3M": "3m", "株式会社": "",
		strings.Repeat("a", 39) + " b": strings.Repeat("a", 39),
	} {
		if got := suggestID(name); got != want {
			t.Errorf("%q: %q, want %q", name, got, want)
		}
	}
}

func TestSheetOffersOnlyTheCertificatesThatThePartnerNeeds(t *testing.T) {
	t.Parallel()
	r := webtest.New(t)
	r.Services.Front.Keys = func(context.Context, string) ([]api.SheetKey, error) {
		return []api.SheetKey{
			{Label: "two", Purposes: []string{"as2_sign", "as2_decrypt"}, Fingerprint: "A2"},
			{Label: "four", Purposes: []string{"as4_sign", "as4_decrypt"}, Fingerprint: "A4"},
		}, nil
	}
	d := deskAt(serve(r))
	if _, err := d.ApplyOn(t.Context(), accounts.Identity{}, []byte("{kind: Organisation, id: north, as2: {names: [NORTH]}}\n---\n"+
		"{kind: Partner, id: bolt, organisation: north, as2: {names: [BOLT]}}\n---\n"+
		`{kind: Partner, id: fjord, organisation: north, as4: {profile: edelivery-1.15, from: {id: "urn:a"}, to: {id: "urn:b"}}}`), nil, partners.ByConsole); err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]string{
		"/partners/acme/sheet": "", "/partners/bolt/sheet": "A2", "/partners/fjord/sheet": "A4", "/organisation": "A2 A4",
	} {
		if got := captured(`sha256=(\w+)" download>`+say("partners.download.pem"), d.shown(path, nil)); got != want {
			t.Errorf("%s offers %q, want %q", path, got, want)
		}
	}
	for path, want := range map[string]string{
		"/partners/fjord/our-certificate?sha256=A4":              `attachment; filename="north-as4-A4.pem"`,
		"/partners/fjord/our-certificate?sha256=A2":              "",
		"/organisation/certificate?organisation=north&sha256=A2": `attachment; filename="north-as2-A2.pem"`,
	} {
		if got := d.browse(d.session, http.MethodGet, path, nil).Header.Get("Content-Disposition"); got != want {
			t.Errorf("%s: %q, want %q", path, got, want)
		}
	}
}

func TestRetentionFormAcceptsYears(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	const path = "/partners/bolt/retention"
	d.taken(path, inputsOf(d.shown(path+"/preview", url.Values{"payloads": {"11Y"}}), "confirm"))
	d.boltKeeps(4026, false)
}
