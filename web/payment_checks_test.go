package web

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/terms"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func (d desk) storedOrganisation(id string) api.Organisation {
	d.T.Helper()
	var list api.Page[api.Organisation]
	d.Get(accounts.Admin, "/organisations", &list)
	for _, o := range list.Items {
		if o.ID == id {
			return o
		}
	}
	d.T.Fatalf("no organisation %s", id)
	return api.Organisation{}
}

func billedTo(account, number, total string) string {
	return strings.NewReplacer("NAD+BY", "FII+RB+"+account+"'NAD+BY", "UNT+14", "UNT+15", "100.00", total+".00", "QTY+47:10", "QTY+47:1",
		"AAA:10.00", "AAA:"+total+".00").Replace(billed(number, "RE-"+number, total+".00"))
}

// receiveNewAccount returns the page of an invoice whose supplier has used another account before.
func (r *rig) receiveNewAccount() string {
	r.Receive("acme", "", billedTo(usualAccount, "1", "110"))
	r.Assess()
	r.Receive("acme", "", billedTo(newAccount, "2", "220"))
	r.Assess()
	return "/documents/" + r.One(`select document_id::text from document where number = 'RE-2'`)
}

func TestOnlyOrganisationsWithPaymentChecksAreListed(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	d.applyInConsole(`{kind: Organisation, id: south, name: Southern, payment_checks: "off", identifiers: [{qualifier: "14", id: "9520002000026"}]}
---
{kind: Partner, id: cork, name: Corkworks, organisation: south, identifiers: [{qualifier: "14", id: "9520001000034"}]}`)
	d.Receive("acme", "", billed("1", "RE-NORTH", "100.00"))
	d.Receive("cork", "", strings.NewReplacer("9520001000010", "9520001000034", "9520002000019", "9520002000026").
		Replace(billed("1", "RE-SOUTH", "100.00")))
	d.Assess()

	d.shown("/invoices", nil, "RE-NORTH", `href="/erp"`)
	for _, path := range []string{"/invoices", "/invoices/export", "/suppliers", "/mappings", "/erp/destinations/_new?kind=scripted"} {
		if page := strings.ToLower(d.shown(path, nil)); strings.Contains(page, "south") || strings.Contains(page, "cork") {
			t.Errorf("%s lists the organisation without payment checks", path)
		}
	}
	d.shown("/documents?class=invoice", nil, "RE-NORTH", "RE-SOUTH")
	d.shown("/search?q=RE-SOUTH", nil, `id="found-documents"`)

	document := "/documents/" + d.One(`select document_id::text from document where partner_id = 'cork'`)
	for _, path := range []string{document, "/partners/cork/settings"} {
		_, main, _ := strings.Cut(d.shown(path, nil), "<main")
		if found := terms.PaymentInPage("<main" + main); found != nil {
			t.Errorf("%s has payment terms: %q", path, found)
		}
	}
	d.shown("/partners/acme/settings", nil, `name="price_tolerance"`)
	d.shown(document+"/download?format=csv", nil, "RE-SOUTH")

	var list api.Page[api.DocumentItem]
	if d.Get(accounts.Viewer, "/documents?partner=cork", &list); len(list.Items) != 1 || list.Items[0].Invoice != nil {
		t.Errorf("documents: %+v, want one without an invoice status", list.Items)
	}
	for _, path := range []string{document + "/payment", strings.Replace(document, "documents", "invoices", 1)} {
		if a := d.Ask(d.Tokens[accounts.Viewer], http.MethodGet, path, ""); a.Status != http.StatusNotFound {
			t.Errorf("GET %s: %d, want 404", path, a.Status)
		}
	}
}

func TestSetupAsksAboutPaymentChecksOnce(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	form := url.Values{"our.name": {"South"}, "archive": {"3660"}, "approver": {"no"}, "our.payment_checks": {"maybe"}}
	if got := d.refusedFields("/setup", form); !strings.HasPrefix(got, "our.payment_checks") {
		t.Errorf("an invalid answer marks %q", got)
	}
	for id, answer := range map[string]string{"south": "off", "east": "on"} {
		form.Set("our.id", id)
		form.Set("our.payment_checks", answer)
		d.taken("/setup", form)
		if o := d.storedOrganisation(id).Configuration; o.ChecksPayments() != (answer == "on") {
			t.Errorf("the answer %s is stored as %q", answer, o.PaymentChecks)
		}
	}
	d.taken("/setup", url.Values{"organisation": {"north"}, "archive": {"4026"}, "approver": {"yes"}, "our.payment_checks": {"off"}})
	if o := d.storedOrganisation("north").Configuration; !o.ChecksPayments() {
		t.Error("the setup switched an existing organisation, without a preview or approval")
	}
	d.shown("/setup?organisation=north", nil, "new bank account", "emailed invoice", "taking a partner live")
}

func TestWeakeningASafeguardNamesItsEffects(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	for _, c := range []struct{ name, stored, proposed, want, not string }{
		{"all checks", "", `checks: "off"`, "released for payment without these checks: new bank accounts and payees", "one person"},
		{"an exception", "checks: {new-bank-account: hold}\n", `checks: {default: "off", new-bank-account: hold}`, "possible duplicates", "new bank account"},
		{"dual approval", "", `four_eyes: "off"`, "confirm a new bank account", "without these checks"},
		{"switching on", "checks: \"off\"\nfour_eyes: \"off\"\n", "four_eyes: invoices", "", "warnings"},
	} {
		d.setBolt(c.stored)
		a := d.Ask(d.Tokens[accounts.Admin], http.MethodPost, "/configuration/diff", webtest.Configuration+c.proposed, "Content-Type", "application/yaml")
		if a.Status != http.StatusOK || !strings.Contains(a.Body, c.want) || strings.Contains(a.Body, c.not) {
			t.Errorf("%s: %d %s\nwant %q and not %q", c.name, a.Status, a.Body, c.want, c.not)
		}
	}
	d.setBolt("")
	d.shown("/partners/bolt/yaml", url.Values{"yaml": {`{kind: Partner, id: bolt, organisation: north, checks: "off"}`}}, "without these checks")
	d.shown("/partners/bolt/settings", nil, "confirm a new bank account")
}

func TestTheTimelineNamesSkippedChecks(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	d.applyInConsole(strings.Replace(webtest.Configuration, "name: ACME\n", "name: ACME\nchecks: \"off\"\n", 1))
	unchecked := d.receiveNewAccount()

	d.applyInConsole(webtest.Configuration)
	d.Receive("bolt", "", webtest.Invoice{Reference: "3", Number: "B-3", Total: "100.00", Sender: "9520001000027"}.Text())
	d.Assess()
	if page := d.shown(unchecked, nil, "Not checked: new bank accounts and payees"); strings.Contains(page, "Checks passed") {
		t.Error("the timeline says that the skipped checks passed")
	}
	d.shown("/documents/"+d.One(`select document_id::text from document where number = 'B-3'`), nil, "Checks passed")
}

func TestSwitchingShowsItsEffectsAndNeedsApproval(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	d.receiveNewAccount()
	checks := func() bool { o := d.storedOrganisation("north").Configuration; return o.ChecksPayments() }

	stale := inputsOf(d.shown(switchPath, nil), "switch")
	d.setBolt("silence: 48h\n")
	if a := d.browse(d.session, http.MethodPost, switchPath, stale); a.Status != http.StatusPreconditionFailed {
		t.Errorf("a stale preview: %d, want 412", a.Status)
	}
	d.taken(switchPath, inputsOf(d.shown(switchPath, nil, "leave the queue: 1.", "Request approval"), "switch"))
	if d.shown(switchPath, nil, `id="requested"`); !checks() {
		t.Fatal("one person switched the checks off")
	}

	approver := desk{d.rig, d.sessionOf(accounts.Approver, 0, 0)}
	approver.taken("/queue/approve", proposalOn(approver.shown(link("/queue", "problem", api.SwitchID("north")), nil, "leave the queue: 1.")))
	if checks() {
		t.Error("the approved switch was not carried out")
	}
}
