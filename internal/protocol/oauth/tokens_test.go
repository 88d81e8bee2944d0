package oauth_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/edigw/edigw/internal/protocol/oauth"
)

func TestARefusalGivesItsReasonWithoutTheSecret(t *testing.T) {
	issuer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusUnauthorized)
		fmt.Fprint(w, `{"error": "invalid_client", "error_description": "expired: a/b a%2Fb YXBwOmElMkZi"}`)
	}))
	defer issuer.Close()
	tokens := oauth.Tokens{URL: issuer.URL, ClientID: "app", Client: issuer.Client(),
		Secret: func() (string, error) { return "a/b", nil }}
	_, err := tokens.Get(t.Context())
	refused, ok := errors.AsType[*oauth.ResponseError](err)
	if !ok || refused.Code != "invalid_client" || refused.Description != "expired: [redacted] [redacted] [redacted]" {
		t.Error(err)
	}
}
