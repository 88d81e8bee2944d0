//go:build integration && linux

package crash_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// TestEmbeddedPostgresIsRestarted kills only the postmaster, which leaves its PID file, its shared memory and a busy
// backend behind.
func TestEmbeddedPostgresIsRestarted(t *testing.T) {
	t.Parallel()
	const kills = 2
	dir := pgtest.Dir(t)
	gateway := startIn(t, dir)
	url, err := embeddedpg.URL(filepath.Join(dir, "postgres"))
	if err != nil {
		t.Fatal(err)
	}
	s := &site{url: url, pool: pgtest.Pool(t, url)}
	s.applyBy(t, gateway.path, dir, 2*kills)

	for n := range kills {
		run(t, fmt.Sprintf("deliveries resume/%d", n+1), func(t *testing.T) {
			before, after := s.partner(t), s.partner(t)
			first := before.retry(t, gateway, before.interchange("REF1", "RG-1"), "key")
			first.is(t, http.StatusCreated, "first")
			orphan := busyBackend(t, s)

			killed := time.Now()
			if err := syscall.Kill(postmaster(t, dir), syscall.SIGKILL); err != nil {
				t.Fatal(err)
			}
			// An orphaned backend could serve a delivery before the restart.
			wait.Until(t, "PostgreSQL is restarted", func() bool {
				return strings.Count(gateway.said(), "embedded PostgreSQL restarted") > n
			})
			after.retry(t, gateway, after.interchange("REF1", "RG-1"), "key").is(t, http.StatusCreated, "first")
			t.Logf("deliveries resumed %v after the kill", time.Since(killed).Round(time.Millisecond))

			if err := <-orphan; err == nil {
				t.Error("the orphaned backend finished its statement")
			}
			s.reconnect(t)
			before.once(t, s.pool, 1, "key")
			after.once(t, s.pool, 1, "key")
			again := before.retry(t, gateway, before.interchange("REF1", "RG-1"), "key")
			if again.is(t, http.StatusOK, "duplicate"); again.body != first.body {
				t.Errorf("the receipt changed:\n%s\n%s", first.body, again.body)
			}
			wait.Until(t, "the gateway is ready", func() bool { return gateway.ready(t) == http.StatusOK })
			if strings.Contains(gateway.said(), "restored to an earlier state") {
				t.Error("the restart was taken for a restore")
			}
		})
	}
	run(t, "a shutdown stops the restarted server", func(t *testing.T) {
		gateway.terminate(t)
		gateway.ended(t)
		_, err := os.Stat(filepath.Join(dir, "postgres", "data", "postmaster.pid"))
		if code := gateway.state.ExitCode(); code != 0 || !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("exit code %d, postmaster.pid: %v", code, err)
		}
	})
}

// busyBackend starts an endless statement whose backend does not notice the death of the postmaster. The channel
// receives the statement's result.
func busyBackend(t *testing.T, s *site) <-chan error {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), s.url)
	if err != nil {
		t.Fatal(err)
	}
	pid, done := conn.PgConn().PID(), make(chan error, 1)
	go func() {
		defer conn.Close(context.Background())
		_, err := conn.Exec(t.Context(), `do $$ begin loop end loop; end $$`)
		done <- err
	}()
	wait.Until(t, "the statement runs", func() bool {
		var active bool
		err := s.pool.QueryRow(t.Context(), `select state = 'active' from pg_stat_activity where pid = $1`, pid).Scan(&active)
		return err == nil && active
	})
	return done
}

func TestServeExitsIfEmbeddedPostgresCannotRestart(t *testing.T) {
	t.Parallel()
	dir := pgtest.Dir(t)
	gateway := startIn(t, dir)
	run(t, "the control file is lost", func(t *testing.T) {
		pid := postmaster(t, dir)
		control := filepath.Join(dir, "postgres", "data", "global", "pg_control")
		if err := errors.Join(os.Remove(control), syscall.Kill(pid, syscall.SIGKILL)); err != nil {
			t.Fatal(err)
		}
		gateway.ended(t)
		_, message, _ := strings.Cut(gateway.said(), `"level":"ERROR","msg":"the gateway is exiting"`)
		if code := gateway.state.ExitCode(); code != 1 || !strings.Contains(message, "pg_control") || !strings.Contains(message, "edigw database restore") {
			t.Errorf("got exit code %d, want 1 with the cause and the remedy: %s", code, message)
		}
		t.Log(message)
		if _, err := os.Stat(control); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("a new cluster was created: %v", err)
		}
	})
}
