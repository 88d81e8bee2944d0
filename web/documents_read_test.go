package web

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/documents"
)

func TestDocumentIsReadInPages(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	path := at("documents", r.stock("acme", 1, func(_ int, d *documents.Document) {
		d.Lines, d.LineCount = []documents.Line{{No: "1"}, {No: "2"}, {No: "3"}}, 3
	})[0])
	for query, want := range map[string]string{
		"": "123", "?count=0": "", "?offset=1": "23", "?offset=1&count=1": "2", "?offset=999999999999&count=999999999999": "",
	} {
		var d documents.Stored
		r.get(accounts.Viewer, path+query, &d)
		got := ""
		for _, l := range d.Lines {
			got += l.No
		}
		if got != want || d.LineCount != 3 {
			t.Errorf("%q: lines %q of %d, want %q of 3", query, got, d.LineCount, want)
		}
	}
}

func TestLargeReadsGet503WhileTheMemoryIsInUse(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.gateway.Memory, r.gateway.Wait = 2<<20, time.Millisecond // every counted read is oversized
	ids := r.stock("acme", 2, func(i int, d *documents.Document) {
		if i == 1 {
			d.Lines[0].Description = strings.Repeat("x", 2<<20)
		}
	})
	for _, total := range []string{"119.00", "120.00"} {
		text := invoice{reference: "1", number: "LONG", total: total}.text()
		r.receive("acme", "", strings.NewReplacer("LIN+1", strings.Repeat("FTX+AAI+++A long note'", 3000)+"LIN+1", "UNT+14", "UNT+3014").Replace(text))
	}
	small, large, session := at("documents", ids[0]), at("documents", ids[1]), r.sessionOf(accounts.Operator, 0, 0)
	drift := at("drift", r.one(`select alert_id::text from drift_alert`))
	check := func(want int) {
		t.Helper()
		for _, path := range []string{large, large + "/download?format=json", large + "/download?format=csv", "/documents/export", drift} {
			if a := r.browse(session, http.MethodGet, path, nil); a.status != want {
				t.Errorf("%s: status %d, want %d", path, a.status, want)
			}
		}
		if a := r.browse(session, http.MethodGet, small, nil); a.status != http.StatusOK {
			t.Errorf("a small document: status %d", a.status)
		}
	}
	release, err := r.gateway.ReserveRead(t.Context(), 1<<30, false)
	if err != nil {
		t.Fatal(err)
	}
	check(http.StatusServiceUnavailable)
	release()
	check(http.StatusOK) // each request would be refused if the one before it had kept its reservation
	r.nothingFailed()
}
