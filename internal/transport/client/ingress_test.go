package client

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/edigw/edigw/edi"
)

func TestPostStatesTheProblemOnce(t *testing.T) {
	t.Parallel()
	for detail, want := range map[string]string{
		"The ID is used. Send another.": "The ID is used. Send another.",
		"Send another.":                 "The ID is used: Send another.",
		"":                              "The ID is used",
	} {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusUnprocessableEntity)
			fmt.Fprintf(w, `{"title": "The ID is used", "detail": %q}`, detail)
		}))
		in := &Ingress{url: s.URL, partner: "acme", http: s.Client()}
		if _, err := in.Post(t.Context(), edi.Bytes([]byte("x")), "", &Result{}); err == nil || err.Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
		s.Close()
	}
}
