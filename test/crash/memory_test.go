//go:build integration && linux

package crash_test

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// invoiceWith returns an invoice with more segments before its summary.
func invoiceWith(sender partner, segments string) *text {
	s := strings.Replace(sender.interchange("REF1", "RG-1"), "UNS+", segments+"UNS+", 1)
	count := strings.Count(s[strings.Index(s, "UNH+"):strings.Index(s, "UNT+")], "'") + 1
	s = regexp.MustCompile(`UNT\+\d+`).ReplaceAllString(s, fmt.Sprint("UNT+", count))
	return &text{strings.NewReader(s), int64(len(s))}
}

// A fresh gateway receives each invoice, because its peak memory cannot be reset.
func TestEmptySegmentsStayWithinTheMemoryLimit(t *testing.T) {
	t.Parallel()
	const limit = 256 << 20
	site := newSite(t, 2)
	for name, segments := range map[string]string{
		"a million lines":   strings.Repeat("LIN+1'", 999_000),
		"a million parties": strings.Repeat("NAD+DP'", 999_000),
	} {
		run(t, name, func(t *testing.T) {
			gateway, sender := start(t, site.url), site.partner(t)
			a, err := postedWithin(5*patience, sender.request(t, gateway, invoiceWith(sender, segments)))
			if err != nil || a.status != http.StatusUnprocessableEntity || !strings.Contains(a.body, `"document-too-large"`) {
				t.Errorf("got %d %.500s, %v; want 422 with document-too-large", a.status, a.body, err)
			}
			if peak := gateway.peak(t); peak > limit {
				t.Errorf("peak memory is %d MiB, want at most %d", peak>>20, limit>>20)
			}
		})
	}
}

func TestTheAllocationProfileHasSamples(t *testing.T) {
	t.Parallel()
	site, dir := newSite(t, 1), t.TempDir()
	gateway := startIn(t, dir, "EDIGW_DATABASE_URL="+site.url, "EDIGW_PPROF=true")
	var access struct{ Token string }
	file, err := os.ReadFile(filepath.Join(dir, "api.json"))
	if err != nil || json.Unmarshal(file, &access) != nil {
		t.Fatalf("read the API token: %v", err)
	}
	sender := site.partner(t)
	if _, err := postedWithin(patience, sender.request(t, gateway, invoiceWith(sender, strings.Repeat("LIN+1'", 30_000)))); err != nil {
		t.Fatal(err)
	}
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, gateway.operations+"/debug/pprof/allocs", nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+access.Token)
	a, err := postedWithin(patience, r)
	if err != nil {
		t.Fatal(err)
	}
	z, err := gzip.NewReader(strings.NewReader(a.body))
	if err != nil {
		t.Fatalf("status %d: %v", a.status, err)
	}
	if profile, err := io.ReadAll(z); err != nil || !strings.Contains(string(profile), "gateway.(*Gateway).Receive") {
		t.Errorf("the profile has no sample from Receive: %v", err)
	}
}
