package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
)

func TestAProblemListsItsRefusedRequestsBySender(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Get("problem") != "9f2c51e07ab34d6c81e5" {
			t.Errorf("%s does not select the problem", r.URL)
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, `{"items": [], "row": {"problem": {"count": 3, "senders": [
			{"remote": "192.0.2.1", "signer": "CN=acme", "count": 2, "requests": [
				{"transport_id": "a1@acme", "count": 1, "stored": true}, {"transport_id": "a2\u001b@acme", "count": 1}]},
			{"remote": "192.0.2.2", "count": 1, "requests": [{"count": 1}]}]}}}`)
	}))
	defer server.Close()
	var out strings.Builder
	args := []string{"queue", "--problem", "9f2c51e07ab34d6c81e5", "--api", server.URL, "--token", "t"}
	Run(t.Context(), args, strings.NewReader(""), &out, &out, func(string) (string, bool) { return "", false })
	want := regexp.MustCompile(`2 messages from 192\.0\.2\.1, signed by CN=acme\n.*\n.*stored +a1@acme\n.*must be resent +a2.*@acme\n` +
		`\n1 message from 192\.0\.2\.2\n.*\n.*must be resent +no ID\n`)
	if !want.MatchString(out.String()) || strings.Contains(out.String(), "\x1b") {
		t.Errorf("output:\n%s", &out)
	}
}
