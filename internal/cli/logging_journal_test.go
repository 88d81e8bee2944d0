package cli

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// journalFile returns a substitute for the journal's socket, and the variable by which systemd names it.
func journalFile(t *testing.T) (*os.File, string) {
	t.Helper()
	f, err := os.Create(filepath.Join(t.TempDir(), "journal"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	var st syscall.Stat_t
	if err := syscall.Stat(f.Name(), &st); err != nil {
		t.Fatal(err)
	}
	return f, fmt.Sprintf("JOURNAL_STREAM=%d:%d", st.Dev, st.Ino)
}

func TestJournalGetsThePriorityOfEachRecord(t *testing.T) {
	t.Parallel()
	for _, format := range []string{"text", "json"} {
		f, stream := journalFile(t)
		log := (&app{stderr: f, env: lookup([]string{stream})}).logger(format, "debug").With("partner", "acme").WithGroup("g")
		log.Debug("a")
		log.Info("b")
		log.Warn("c", "text", "two\n<0>lines")
		log.Error("d")
		got := ""
		for line := range strings.Lines(read(t, f.Name())) {
			got += line[:3]
		}
		if got != "<7><6><4><3>" {
			t.Errorf("%s: got the priorities %s", format, got)
		}
	}
}

func TestRedirectedLogGetsNoPriorities(t *testing.T) {
	t.Parallel()
	_, inherited := journalFile(t)
	f, _ := journalFile(t)
	(&app{stderr: f, env: lookup([]string{inherited})}).logger("json", "info").Warn("a")
	if got := read(t, f.Name()); !json.Valid([]byte(got)) {
		t.Errorf("got %q", got)
	}
}

func TestReasonOfAnExitIsAnError(t *testing.T) {
	t.Parallel()
	broken := filepath.Join(t.TempDir(), "edigw.yaml")
	if err := os.WriteFile(broken, []byte("listen: [\nx"), 0o600); err != nil {
		t.Fatal(err)
	}
	for want, args := range map[string][]string{
		`"level":"ERROR"`: {"serve", "--log-format", "json", "--drain-delay=-1s"},
		"level=ERROR":     {"serve", "--drain-delay=-1s"},
		broken:            {"serve", "--log-format", "json", "--config", broken}, // several lines, before there is a logger
		"no database":     {"database", "backup", "b", "--data-dir", t.TempDir()},
	} {
		f, stream := journalFile(t)
		code := Run(t.Context(), args, nil, f, f, lookup([]string{stream}))
		got := read(t, f.Name())
		if code == exitOK || !strings.Contains(got, want) {
			t.Errorf("%v: exit %d: %s", args, code, got)
		}
		for line := range strings.Lines(got) {
			if !strings.HasPrefix(line, "<3>") {
				t.Errorf("%v: no priority in %q", args, line)
			}
		}
	}
}
