package apiserver

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
)

func TestProfilesAreOptInAndOnlyForAdministrators(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	admin := r.Tokens[accounts.Admin]
	get := func(token, path string, want int) io.Reader {
		t.Helper()
		req, w := httptest.NewRequest(http.MethodGet, "/debug/pprof/"+path, nil), httptest.NewRecorder()
		if token != "" {
			req.Header.Set("Authorization", "Bearer "+token)
		}
		req.Header.Set("Accept", "*/*")
		if r.Handler.ServeHTTP(w, req); w.Code != want {
			t.Fatalf("%s: status %d, want %d: %.200q", path, w.Code, want, w.Body)
		}
		return w.Body
	}
	get(admin, "heap", http.StatusNotFound)

	stopping := make(chan struct{})
	close(stopping) // ends the CPU profile at once
	r.Services.Profiling, r.Services.Stopping = true, stopping
	r.Handler = New(r.Services).Router(nil)
	get("", "heap", http.StatusUnauthorized)
	for role, token := range r.Tokens {
		if role != accounts.Admin {
			get(token, "heap", http.StatusForbidden)
		}
	}
	for _, path := range []string{"heap", "allocs", "goroutine", "threadcreate", "profile?seconds=300"} {
		z, err := gzip.NewReader(get(admin, path, http.StatusOK))
		if err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		if n, err := io.Copy(io.Discard, z); n == 0 || err != nil {
			t.Errorf("%s: %d bytes, %v", path, n, err)
		}
	}
	get(admin, "cmdline", http.StatusNotFound)
	for _, path := range []string{"profile?seconds=0", "profile?seconds=301", "heap?seconds=1", "goroutine?debug=2"} {
		get(admin, path, http.StatusBadRequest)
	}

	withheld := &call{route: &profileRoute, who: accounts.Identity{Role: accounts.Admin, AmountsWithheld: true}}
	if err := withheld.run(); err == nil || AsProblem(err).Status != http.StatusForbidden {
		t.Errorf("an administrator whose amounts are withheld: %v", err)
	}
}
