package cli

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/edigw/edigw/internal/api"
)

// keyboard is a terminal on which the user has typed.
type keyboard struct{ *strings.Reader }

func (keyboard) Write(b []byte) (int, error) { return len(b), nil }

func (keyboard) Stat() (fs.FileInfo, error) {
	return fstest.MapFS{"tty": {Mode: fs.ModeDevice | fs.ModeCharDevice}}.Stat("tty")
}

func TestADismissalAsksFirstAndCoversWhatItShowed(t *testing.T) {
	for _, c := range []struct{ flag, typed, want string }{
		{"--note=x", "y\n", "2 until 2026"},
		{"--note=x", "\n", ""},
		{"--note=x", "", ""},
		{"--yes", "", "0 until 1"},
		{"--dry-run", "y\n", ""},
	} {
		dismissed := ""
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var asked api.QueueDismissal
			if json.NewDecoder(r.Body).Decode(&asked) == nil && !asked.DryRun {
				dismissed = fmt.Sprint(asked.Count, " until ", asked.Until.Year())
			}
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprint(w, `{"dismissed": 2, "count": 2, "amounts": [{"amount": "238.00", "currency": "EUR"}], "until": "2026-05-01T10:00:00Z"}`)
		}))
		var out strings.Builder
		args := []string{"queue", "dismiss", "9f2c51e07ab34d6c81e5", c.flag, "--api", server.URL, "--token", "t"}
		Run(t.Context(), args, keyboard{strings.NewReader(c.typed)}, &out, &out, func(string) (string, bool) { return "", false })
		server.Close()
		if dismissed != c.want || !strings.Contains(out.String(), "Count: 2. Amount: 238.00 EUR") {
			t.Errorf("%s, %q: dismissed %q, want %q; output:\n%s", c.flag, c.typed, dismissed, c.want, &out)
		}
	}
}
