//go:build integration && linux

package postgres_test

import (
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// Consumers order originals by their modification time, so a gateway whose clock is behind must not use that clock.
func TestOriginalsAreDatedByTheDatabaseClock(t *testing.T) {
	t.Parallel()
	const lag = time.Hour
	at := time.Now().Add(lag)
	clock := pgtest.NewClock(t, at)
	g, export := newGateway(t, clock.URL), t.TempDir()
	g.process = g.program().Serve(t, "--export-dir", export)
	g.apply("partners", partnersYAML)
	g.apply("subscriptions", "name: translator\noriginals: true\nfolder: {name: in}\n")
	g.deliver(invoice("RE1"), http.StatusCreated)
	var files []string
	wait.Until(t, "the original arrives", func() bool {
		clock.Advance(100 * time.Millisecond)                              // the delivery may be postponed until the payment checks have run
		files, _ = filepath.Glob(filepath.Join(export, "in", "acme", "*")) // the pattern is valid
		return len(files) > 0
	})
	info, err := os.Stat(files[0])
	if err != nil {
		t.Fatal(err)
	}
	if info.ModTime().Sub(at).Abs() > lag/2 {
		t.Errorf("the file is dated %v, but the database's time is %v", info.ModTime(), at)
	}
}
