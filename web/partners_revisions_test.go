package web

import (
	"html"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
)

func TestRevisionsPageShowsEffectiveSettingsSeparately(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	session := r.sessionOf(accounts.Viewer, 0, 0)
	page := func() (stored, effective string) {
		body := html.UnescapeString(r.browse(session, http.MethodGet, "/partners/acme/revisions", nil).Body)
		stored, effective, _ = strings.Cut(body, "partners-effective")
		return stored, effective
	}
	if stored, effective := page(); !strings.Contains(stored, `"detect"`) || effective != "" {
		t.Errorf("a current revision has effective settings: %s", effective)
	}
	// The first release stored this value by default; test/compat checks that against the release itself.
	_, err := r.Pool.Exec(t.Context(), `update partner_revision set spec = jsonb_set(spec, '{reading,line_wraps}', '"refuse"')`)
	if err != nil {
		t.Fatal(err)
	}
	if stored, effective := page(); strings.Contains(stored, `"detect"`) || !strings.Contains(effective, `"detect"`) {
		t.Errorf("the effective value is missing, or is shown as stored:\n%s%s", stored, effective)
	}
	r.nothingFailed()
}
