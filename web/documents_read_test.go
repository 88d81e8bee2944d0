//go:build integration

package web

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestLargeReadsGet503WhileTheMemoryIsInUse(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Gateway.Memory, r.Gateway.Wait = 2<<20, time.Millisecond // every counted read is oversized
	ids := r.Stock("acme", 2, func(i int, d *model.Document) {
		if i == 1 {
			d.Lines[0].Description = strings.Repeat("x", 2<<20)
		}
	})
	for _, total := range []string{"119.00", "120.00"} {
		text := webtest.Invoice{Reference: "1", Number: "LONG", Total: total}.Text()
		r.Receive("acme", "", strings.NewReplacer("LIN+1", strings.Repeat("FTX+AAI+++A long note'", 3000)+"LIN+1", "UNT+14", "UNT+3014").Replace(text))
	}
	small, large, session := at("documents", ids[0]), at("documents", ids[1]), r.sessionOf(accounts.Operator, 0, 0)
	drift := at("drift", r.One(`select alert_id::text from drift_alert`))
	check := func(want int) {
		t.Helper()
		for _, path := range []string{large, large + "/download?format=json", large + "/download?format=csv", "/documents/export", drift} {
			if a := r.browse(session, http.MethodGet, path, nil); a.Status != want {
				t.Errorf("%s: status %d, want %d", path, a.Status, want)
			}
		}
		if a := r.browse(session, http.MethodGet, small, nil); a.Status != http.StatusOK {
			t.Errorf("a small document: status %d", a.Status)
		}
	}
	release, err := r.Gateway.ReserveRead(t.Context(), 1<<30, false)
	if err != nil {
		t.Fatal(err)
	}
	check(http.StatusServiceUnavailable)
	release()
	check(http.StatusOK) // each request would be refused if the one before it had kept its reservation
	r.nothingFailed()
}
