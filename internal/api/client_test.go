package api_test

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/transport/client"
)

func TestTruncatedSearchIsNoted(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == api.Prefix+"/many" {
			w.Header().Set(api.TruncatedHeader, "true")
		}
	}))
	defer server.Close()
	for path, want := range map[string]bool{"/few": false, "/many": true} {
		c, err := client.New(client.Endpoint{URL: server.URL, Token: "test"})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := c.Call(t.Context(), http.MethodGet, path, nil, nil, nil); err != nil || c.Truncated.Load() != want {
			t.Errorf("%s: truncated is %v, error %v", path, c.Truncated.Load(), err)
		}
	}
}
