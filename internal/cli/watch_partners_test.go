package cli

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/wait"
)

// hanging is a gateway that makes tokens, and answers no upload of the partner h1
// until it is released.
func hanging(t *testing.T) (at string, hung <-chan struct{}, release func()) {
	t.Helper()
	held, came := make(chan struct{}), make(chan struct{}, 100)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case strings.HasSuffix(r.URL.Path, "/tokens") && r.Method == http.MethodPost:
			w.WriteHeader(http.StatusCreated)
			_, _ = io.WriteString(w, `{"token":"edigw_p_x"}`) // the watcher's log shows it
			return
		case r.Method == http.MethodDelete:
			w.WriteHeader(http.StatusNoContent)
			return
		case strings.HasPrefix(r.URL.Path, "/in/h1"):
			came <- struct{}{}
			<-held
		}
		_, _ = io.Copy(io.Discard, r.Body) // the watcher's log shows it
		w.WriteHeader(http.StatusCreated)
		_, _ = io.WriteString(w, `{"outcome":"accepted"}`) // the watcher's log shows it
	}))
	t.Cleanup(s.Close)
	return s.URL, came, func() { close(held) }
}

func TestWatchKeepsPartnersApart(t *testing.T) {
	t.Parallel()
	at, hung, release := hanging(t)
	drops := t.TempDir()
	for _, partner := range []string{"acme", "h1", "h2"} {
		if err := os.Mkdir(filepath.Join(drops, partner), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	// A folder that cannot be worked with is one more neighbour.
	if err := os.Symlink("../acme", filepath.Join(drops, "h2", "error")); err != nil {
		t.Fatal(err)
	}
	drop(t, filepath.Join(drops, "h2"), "1.edi", complete("file x"))
	drop(t, filepath.Join(drops, "h1"), "1.edi", complete("file 1"), "2.edi", complete("file 2"), "3.edi", complete("file 3"))
	end := startWatch(t, drops, "--api", at, "--token", "edigw_t_x", "--ingress", at, "--settle", "10ms", "--poll", "10ms", "--jobs", "2")
	<-hung
	<-hung
	archived := func(partner, name string) bool {
		found, err := filepath.Glob(filepath.Join(drops, partner, "archive", "*", "*", "*", name))
		return err == nil && len(found) > 0
	}
	for _, name := range []string{"a.edi", "b.edi"} { // one after the other: the second is seen while h1 hangs as well
		drop(t, filepath.Join(drops, "acme"), name, complete(name))
		wait.Until(t, "the file of acme is archived", func() bool { return archived("acme", name) })
	}
	// And a partner who comes while another hangs.
	if err := os.Mkdir(filepath.Join(drops, "late"), 0o755); err != nil {
		t.Fatal(err)
	}
	drop(t, filepath.Join(drops, "late"), "c.edi", complete("file c"))
	wait.Until(t, "the new partner's file is archived", func() bool { return archived("late", "c.edi") })
	// A folder that is made anew is followed anew.
	if err := os.Rename(filepath.Join(drops, "late"), filepath.Join(drops, ".was-late")); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(filepath.Join(drops, "late"), 0o755); err != nil {
		t.Fatal(err)
	}
	drop(t, filepath.Join(drops, "late"), "d.edi", complete("file d"))
	wait.Until(t, "its next file is archived", func() bool { return archived("late", "d.edi") })
	if archived("h1", "1.edi") || archived("h1", "2.edi") {
		t.Error("nothing hung")
	}
	release()
	wait.Until(t, "the files of h1 are archived", func() bool { return archived("h1", "1.edi") && archived("h1", "2.edi") && archived("h1", "3.edi") })
	if code, log := end(); code != 0 || !strings.Contains(log, "is a symbolic link") {
		t.Errorf("exit %d\n%s", code, log)
	}
	if list := tree(t, filepath.Join(drops, "h2")); len(list) != 2 {
		t.Errorf("%v", list)
	}
}
