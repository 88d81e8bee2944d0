package apiserver

import (
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
)

func TestDriftFromAnImportedFileSaysWhetherTheContentDiffers(t *testing.T) {
	t.Parallel()
	const old = "UNB+UNOC:3+9520001000010:14+9520002000019:14+261128:0914+7'UNH+1+GENRAL:D:96A:UN'FTX+AAI+++closed'UNT+3+1'UNZ+1+7'"
	for later, want := range map[string]string{
		strings.ReplaceAll(old, "'", "'\r\n"):     "low: only the formatting or the preparation time differs",
		strings.ReplaceAll(old, "closed", "open"): "medium: the content differs",
	} {
		r := newRig(t)
		path := "/imports/" + begunImport(t, r, "inbox") + "/files?last=true"
		if a := r.Ask(r.Tokens[accounts.Admin], http.MethodPost, path, tarOf(t, old), "Content-Type", octetStream); !strings.Contains(a.Body, `"added": 1`) {
			t.Fatal(a.Body)
		}
		r.Receive("acme", "", later)
		if got := r.One(`select severity || ': ' || headline from drift_alert`); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
		a := r.Ask(r.Tokens[accounts.Admin], http.MethodGet, "/drift/"+r.One(`select alert_id::text from drift_alert`), "")
		if !strings.Contains(a.Body, "imported without its payload") || strings.Contains(a.Body, "been purged") {
			t.Error(a.Body)
		}
	}
}
