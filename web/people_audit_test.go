package web

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/edigw/edigw/internal/store/accounts"
)

func TestAuditPageShortensOnlyLongDetails(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for subject, length := range map[string]int{"short": 100, "long": 500_000} {
		detail := fmt.Sprintf(`{"a": "begin-%s %s end-%[1]s"}`, subject, strings.Repeat("ü", length))
		if _, err := r.Pool.Exec(t.Context(), `
			insert into audit_entry (entry_id, at, who, role, action, subject, detail)
			values (gen_random_uuid(), now(), 'dora', 'admin', 'partners.applied', $1, $2)`, subject, detail); err != nil {
			t.Fatal(err)
		}
	}
	body := r.browse(r.sessionOf(accounts.Admin, 0, 0), http.MethodGet, "/audit", nil).Body
	for text, want := range map[string]bool{"begin-short": true, "end-short": true, "begin-long": true, "end-long": false} {
		if strings.Contains(body, text) != want {
			t.Errorf("the page has %s: %t", text, !want)
		}
	}
	if len(body) > 100_000 || !utf8.ValidString(body) {
		t.Errorf("the page has %d bytes; valid UTF-8: %t", len(body), utf8.ValidString(body))
	}
	r.nothingFailed()
}
