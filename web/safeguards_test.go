package web

import (
	"net/http"
	"net/url"
	"strconv"
	"testing"
)

func TestLiveAtOnceDoesNotBypassTheSecondApprover(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	form := formOf(t, "organisation=north&id=elm&identifiers=ZZ:ELM&transport=source&stage=live")
	if got := d.refusedFields("/partners/_new", form); got != "stage stage" {
		t.Errorf("with dual approval, the form marks %q", got)
	}
	d.applyInConsole("{kind: Organisation, id: north, four_eyes: off}")
	if d.taken("/partners/_new", form); d.storedPartner("elm").Testing {
		t.Error("without dual approval, the partner is in testing")
	}
}

func TestClearingTheAS2NameIsRefusedWhilePartnersUseIt(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	d.applyInConsole("{kind: Organisation, id: north, name: North, as2: {names: [NORTH]}}\n---\n{kind: Partner, id: bolt, organisation: north, as2: {names: [BOLT]}}")
	form := inputsOf(d.shown("/organisation", nil), "organisation")
	form.Set("organisation.as2.names", "")
	if a := d.browse(d.session, http.MethodPost, "/organisation", form); a.Status != http.StatusUnprocessableEntity || d.Directory.ByAS2("BOLT", "NORTH") == nil {
		t.Errorf("status %d", a.Status)
	}
}

func TestAHoldOnAPartnerNeedsAReasonAndIsListed(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	d.applyInConsole("{kind: Partner, id: bolt, organisation: north}")
	const path = "/partners/bolt/retention"
	form := url.Values{"legal_hold": {"true"}}
	if got := d.refusedFields(path+"/preview", form); got != "legal_hold_reason" {
		t.Errorf("a hold without a reason marks %q", got)
	}
	form.Set("legal_hold_reason", "Tax audit")
	confirmation := inputsOf(d.browse(d.session, http.MethodPost, path+"/preview", form).Body, "confirm")
	if got, want := confirmation.Get("revision"), strconv.Itoa(int(d.storedPartner("bolt").Revision)); got != want {
		t.Fatalf("the preview confirms revision %q, want %s", got, want)
	}
	d.taken(path, confirmation)
	d.shown("/retention/holds", nil, `href="`+path+`"`, "Tax audit")
}
