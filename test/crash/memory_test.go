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

// A fresh gateway receives each invoice, because its peak memory cannot be reset.
func TestEmptySegmentsStayWithinTheMemoryLimit(t *testing.T) {
	t.Parallel()
	const limit = 256 << 20
	site := newSite(t, 2)
	for name, segments := range map[string]string{
		"a million lines":   strings.Repeat("LIN+1'", 999_000),
		"a million parties": strings.Repeat("LIN+1'"+strings.Repeat("NAD+SU'", 98), 10_000),
	} {
		run(t, name, func(t *testing.T) {
			gateway, sender := start(t, site.url), site.partner(t)
			text := strings.Replace(sender.interchange("REF1", "RG-1"), "UNS+", segments+"UNS+", 1)
			message := text[strings.Index(text, "UNH+"):strings.Index(text, "UNT+")]
			text = regexp.MustCompile(`UNT\+\d+`).ReplaceAllString(text, fmt.Sprint("UNT+", strings.Count(message, "'")+1))
			a, err := postedWithin(5*patience, sender.request(t, gateway, endless(text, " ", 0, "")))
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
	text, err := os.ReadFile(filepath.Join(dir, "api.json"))
	if err != nil || json.Unmarshal(text, &access) != nil {
		t.Fatalf("read the API token: %v", err)
	}
	// A sample is published by a later garbage collection, so this allocates several times the heap.
	if _, err := postedWithin(5*patience, site.partner(t).request(t, gateway, endless("UNB+UNOC:3+A+B+261129:0915+1'UNH+1+INVOIC:D:96A:UN'", "A'", 8<<20, ""))); err != nil {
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
