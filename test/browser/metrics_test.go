//go:build integration && linux

package browser_test

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

func TestAmountsInMetricsRequireAToken(t *testing.T) {
	t.Parallel()
	s := newSite(t).withPartners()
	const amount = "\nedigw_payment_amount{"
	scrape := func() string {
		response, err := http.Get(s.console + "/metrics")
		check(t, err)
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		check(t, err)
		return string(body)
	}
	var viewer struct{ Token string }
	s.api("POST", "/users", `{"person": "vera", "role": "viewer"}`, nil)
	s.api("POST", "/tokens", `{"person": "vera", "role": "viewer", "label": "scraper"}`, &viewer)
	s.api("POST", "/users/vera/amounts", `{"amounts": "withheld"}`, nil)
	if public := scrape(); strings.Contains(public, amount) || !strings.Contains(public, "\nedigw_payment_invoices{") {
		t.Error("a scraper without a token must get every metric but the amounts")
	}
	for token, want := range map[string]int{s.admin: http.StatusOK, viewer.Token: http.StatusForbidden, "wrong": http.StatusUnauthorized} {
		if status, body := s.request("GET", s.console+"/metrics", token, ""); status != want || strings.Contains(body, amount) != (want == http.StatusOK) {
			t.Errorf("status %d, want %d, and amounts only with 200", status, want)
		}
	}
}
