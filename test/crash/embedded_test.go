//go:build integration && linux

package crash_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// TestKillWithItsDatabase kills a gateway that runs PostgreSQL itself, and that
// with it: all of a sudden everything is gone that was not flushed, and both
// come back.
func TestKillWithItsDatabase(t *testing.T) {
	t.Parallel()
	const invoices = 3
	points := []string{"last document", "commit sent", "commit answered"}
	dir := pgtest.Dir(t)
	first := startIn(t, dir)
	url, err := embeddedpg.URL(filepath.Join(dir, "postgres"))
	if err != nil {
		t.Fatal(err)
	}
	s := &site{url: url, pool: pgtest.Pool(t, url)}
	s.connect(t, len(points)**runs)
	first.kill(t)
	for n := range *runs {
		for _, point := range points {
			run(t, fmt.Sprintf("at %s/%d", point, n+1), func(t *testing.T) {
				p := s.partner(t)
				payload := p.interchange("REF1", numbers(invoices)...)
				killed := startIn(t, dir, "EDIGW_FAULT="+point+"=stop:1m")
				answered := make(chan error, 1)
				go func() {
					_, err := p.send(killed, payload, "key")
					answered <- err
				}()
				killed.reached(t, point, 1)
				killed.killWithDatabase(t, dir)
				if err := <-answered; err == nil {
					t.Fatal("a whole answer came out of a killed process")
				}

				again := startIn(t, dir)
				s.reconnect(t)
				stored := p.receipt(t, s.pool, "key")
				switch point {
				case "last document":
					p.nothing(t, s.pool)
				case "commit answered":
					p.once(t, s.pool, invoices, "key")
				}
				a := p.retry(t, again, payload, "key")
				if stored == "" {
					a.is(t, http.StatusCreated, "first")
				} else {
					a.is(t, http.StatusOK, "duplicate")
					a.gives(t, stored, "key")
				}
				p.once(t, s.pool, invoices, "key")
				again.noPanic(t)
			})
		}
	}
}

// TestTwoOnOneFolder starts a gateway in the data folder of one that runs, and again
// after that one was killed.
func TestTwoOnOneFolder(t *testing.T) {
	t.Parallel()
	dir := pgtest.Dir(t)
	first := startIn(t, dir)
	said, err := cliCommand(t, dir, "serve").CombinedOutput()
	if ended, ok := errors.AsType[*exec.ExitError](err); !ok || ended.ExitCode() != 1 {
		t.Errorf("the second one: %v", err)
	}
	if want := fmt.Sprintf("in use by process %d: stop that gateway, or use another data directory", first.process.Pid()); !strings.Contains(string(said), want) {
		t.Errorf("it does not say %q:\n%s", want, said)
	}
	if status := first.ready(t); status != http.StatusOK {
		t.Errorf("the first one: %d", status)
	}
	first.kill(t)
	if status := startIn(t, dir).ready(t); status != http.StatusOK {
		t.Errorf("the one after it: %d", status)
	}
}

// killWithDatabase kills the gateway and its embedded PostgreSQL as a power failure would. The gateway is frozen
// first, so that it cannot restart the server in between.
func (p *program) killWithDatabase(t *testing.T, dataDir string) {
	t.Helper()
	p.process.Signal(t, syscall.SIGSTOP)
	signalAll(t, postmaster(t, dataDir), syscall.SIGKILL)
	p.kill(t)
}

// postmaster is the process id of the PostgreSQL in a gateway's data folder.
func postmaster(t *testing.T, dataDir string) int {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dataDir, "postgres", "data", "postmaster.pid"))
	if err != nil {
		t.Fatal(err)
	}
	first, _, _ := strings.Cut(string(text), "\n")
	pid, err := strconv.Atoi(first)
	if err != nil {
		t.Fatal(err)
	}
	return pid
}
