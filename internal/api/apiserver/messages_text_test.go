package apiserver

import (
	"net/http"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestTruncatedFileNameSearchIsReported(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Receive("acme", "", webtest.Invoice{Reference: "1", Number: "RE-1", Total: "119.00"}.Text())
	r.MustExec(`update delivery set filename = 'out.edi';
		insert into delivery select (jsonb_populate_record(d, jsonb_build_object('seq', n))).* from delivery d, generate_series(1, 2000) n`)
	for query, want := range map[string]string{"out.edi&partner=bolt": "true", "out.edi&partner=acme&limit=1": "", "other.edi": ""} {
		a := r.Ask(r.Tokens[accounts.Viewer], http.MethodGet, "/messages?reference="+query, "")
		if got := a.Header.Get(api.TruncatedHeader); a.Status != http.StatusOK || got != want {
			t.Errorf("%s: status %d, %s is %q, want %q", query, a.Status, api.TruncatedHeader, got, want)
		}
	}
}
