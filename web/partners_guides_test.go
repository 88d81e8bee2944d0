package web

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestGuideIsSavedOnlyAsItWasPreviewed(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	d.Receive("acme", "", webtest.Invoice{Reference: "1", Number: "RE-1", Total: "100.00"}.Text())
	const path = "/partners/acme/guides"
	const guide = "kind: Guide\r\nmessage: INVOIC\r\nsegments:\r\n  - {segment: RFF+ON, name: <b>order</b>, use: required}\r\n"
	stored := func() string {
		spec, err := d.Services.Partners.Spec(t.Context(), "acme")
		if err != nil {
			t.Fatal(err)
		}
		return spec.Guides["INVOIC"]
	}
	propose := func(form url.Values, texts ...string) url.Values {
		page := d.shown(path, form, texts...)
		form.Set("seen", captured(`name="seen" value="([^"]+)"`, page))
		revision, _, _ := strings.Cut(captured(`name="revision" value="([^"]+)"`, page), " ")
		form.Set("revision", revision)
		return form
	}

	form := propose(url.Values{"guide": {guide}}, "RE-1", "&lt;b&gt;order")
	form.Set("guide", guide+"name: edited after the preview\r\n")
	if d.shown(path, form); stored() != "" {
		t.Fatal("a guide was saved without a preview")
	}
	form.Set("guide", guide)
	if d.taken(path, form); stored() != strings.ReplaceAll(guide, "\r", "") {
		t.Fatalf("stored %q", stored())
	}

	viewer := d.sessionOf(accounts.Viewer, 0, 0)
	for query, want := range map[string]string{"type=INVOIC": "&lt;b&gt;order", "type=INVOIC&format=yaml": "<b>order"} {
		a := d.browse(viewer, http.MethodGet, "/partners/acme/guide?"+query, nil)
		if !strings.Contains(a.Body, want) || !strings.HasPrefix(a.Header.Get("Content-Disposition"), "attachment") {
			t.Errorf("%s: got %d %v", query, a.Status, a.Header)
		}
	}
	if a := d.browse(viewer, http.MethodGet, "/partners/acme/guide?type=810", nil); a.Status != http.StatusNotFound {
		t.Errorf("an absent guide: got %d", a.Status)
	}

	if d.taken(path, propose(url.Values{"remove": {"INVOIC"}}, "RE-1")); stored() != "" {
		t.Error("the guide was not removed")
	}
	d.nothingFailed()
}
