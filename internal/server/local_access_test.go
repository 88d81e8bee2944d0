package server

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/transport/client"
)

func TestADataFolderHasOneToken(t *testing.T) {
	t.Parallel()
	people := &accounts.Store{Pool: pgtest.New(t)}
	var clock gateway.Clock
	if err := clock.Measure(t.Context(), people.Pool); err != nil {
		t.Fatal(err)
	}
	dir, other := t.TempDir(), t.TempDir()
	var last *Server
	start := func(dir string) string {
		t.Helper()
		last = &Server{log: slog.New(slog.DiscardHandler), Admin: &Admin{clock: &clock, accounts: people}, config: Config{DataDir: dir, LookupEnv: os.LookupEnv}}
		last.Access.URL, last.Access.Ingress = "http://[::]:8081", "http://127.0.0.1:8080"
		if err := last.writeLocalAccess(t.Context()); err != nil {
			t.Fatal(err)
		}
		at, err := client.ReadLocalAccess(dir)
		if err != nil || at.URL != "http://127.0.0.1:8081" {
			t.Fatalf("%+v, %v", at, err)
		}
		return at.Token
	}
	valid := func() int {
		t.Helper()
		list, err := people.ListTokens(t.Context(), accounts.TokenFilter{State: accounts.TokenValid})
		if err != nil {
			t.Fatal(err)
		}
		for _, token := range list {
			if token.Expires == nil {
				t.Errorf("%q never ends", token.Label)
			}
		}
		return len(list)
	}
	first := start(dir)
	start(other)
	t.Run("a start after it has the same", func(t *testing.T) {
		if start(dir) != first || valid() != 2 {
			t.Errorf("%d hold", valid())
		}
	})
	t.Run("where its file is gone, cut short or of another folder there is a new one, and the old one is revoked", func(t *testing.T) {
		file := client.LocalAccessFile(dir)
		for _, break_ := range []func() error{
			func() error { return os.Remove(file) },
			func() error { return os.Truncate(file, 5) },
			func() error {
				text, err := os.ReadFile(client.LocalAccessFile(other))
				return errors.Join(err, os.WriteFile(file, text, 0o600))
			},
		} {
			before := first
			if err := break_(); err != nil {
				t.Fatal(err)
			}
			if first = start(dir); first == before || valid() != 2 {
				t.Errorf("%d hold", valid())
			}
			if _, err := people.Authenticate(t.Context(), before); !errors.Is(err, accounts.ErrNotAuthenticated) {
				t.Errorf("the one before: %v", err)
			}
		}
	})
	t.Run("a gateway that runs prolongs it while its file is there", func(t *testing.T) {
		if err := last.renewLocalToken(t.Context(), false); err != nil {
			t.Error(err)
		}
		if err := os.Remove(client.LocalAccessFile(dir)); err != nil {
			t.Fatal(err)
		}
		for _, restored := range []bool{false, true} {
			if err := last.renewLocalToken(t.Context(), restored); !errors.Is(err, os.ErrNotExist) {
				t.Errorf("without its file: %v", err)
			}
		}
	})
	t.Run("folders are told apart by a number that they keep", func(t *testing.T) {
		seen := map[string]string{}
		for _, dir := range []string{dir, other, filepath.Join(dir, "made", "with a\nname")} {
			label, err := localLabel(dir)
			if err != nil || seen[label] != "" || utf8.RuneCountInString(label) > 60 || display.Printable(label) != label {
				t.Errorf("%q, %v", label, err)
			}
			if again, err := localLabel(dir); err != nil || again != label {
				t.Errorf("%q, then %q, %v", label, again, err)
			}
			seen[label] = dir
		}
	})
	t.Run("a number that cannot be read is told, and what to do", func(t *testing.T) {
		file := filepath.Join(dir, "folder")
		for _, text := range []string{"", "xyz", "00"} {
			testkit.WriteFile(t, file, []byte(text))
			if _, err := localLabel(dir); err == nil || !strings.Contains(err.Error(), file+": expected an ID") || !strings.Contains(err.Error(), "remove the file") {
				t.Errorf("%q: %v", text, err)
			}
		}
	})
}

// onWrite calls a function for each log line.
type onWrite func()

func (f onWrite) Write(line []byte) (int, error) {
	f()
	return len(line), nil
}

func TestTheLocalTokenOutwaitsALockTimeout(t *testing.T) {
	t.Parallel()
	people := &accounts.Store{Pool: pgtest.Pool(t, pgtest.WithParameters(pgtest.URL(t), "lock_timeout=50ms"))}
	var clock gateway.Clock
	if err := clock.Measure(t.Context(), people.Pool); err != nil {
		t.Fatal(err)
	}
	other, err := people.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	unlock := func() { _ = other.Rollback(t.Context()) } // a second call has no effect
	defer unlock()
	if _, err := other.Exec(t.Context(), `lock table api_token`); err != nil {
		t.Fatal(err)
	}
	s := &Server{log: slog.New(slog.NewTextHandler(onWrite(unlock), nil)), Admin: &Admin{clock: &clock, accounts: people}}
	if token, _, err := s.issueLocalToken(t.Context(), "command line", ""); err != nil || token == "" {
		t.Errorf("the token is %q, %v", token, err)
	}
}

func TestALocalAddressIsReachable(t *testing.T) {
	t.Parallel()
	for bound, want := range map[string]string{
		"http://[::]:8081": "http://127.0.0.1:8081", "https://0.0.0.0:8081": "https://127.0.0.1:8081",
		"http://192.0.2.1:8081": "http://192.0.2.1:8081", "http://[2001:db8::1]:8081": "http://[2001:db8::1]:8081",
	} {
		if got := reachable(bound); got != want {
			t.Errorf("%s: %s, want %s", bound, got, want)
		}
	}
}
