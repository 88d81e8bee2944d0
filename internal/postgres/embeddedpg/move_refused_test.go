//go:build integration

package embeddedpg_test

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// TestMoveRefused holds that what is in the way is told before anything is begun, or that
// all is as it was afterwards.
func TestMoveRefused(t *testing.T) {
	t.Parallel()
	bin := next(t)
	dir := pgtest.Dir(t)
	stop(t, start(t, embeddedpg.Options{DataDir: dir, Unsafe: true}))
	data := filepath.Join(dir, "data")
	refused := func(t *testing.T, opts embeddedpg.MoveOptions, words ...string) {
		t.Helper()
		before := entries(t, dir)
		opts.DataDir = dir
		_, err := move(t, opts)
		if err == nil {
			t.Fatal("it was moved")
		}
		for _, word := range words {
			if !strings.Contains(err.Error(), word) {
				t.Errorf("%q does not say %q", err, word)
			}
		}
		if diff := cmp.Diff(before, entries(t, dir)); diff != "" {
			t.Error(diff)
		}
	}

	t.Run("there is no cluster", func(t *testing.T) {
		for _, empty := range []string{pgtest.Dir(t), filepath.Join(dir, "nothing")} {
			if _, err := move(t, embeddedpg.MoveOptions{DataDir: empty, Bin: bin}); err == nil || !strings.Contains(err.Error(), "no embedded PostgreSQL") {
				t.Errorf("got %v", err)
			}
		}
	})
	t.Run("there is no room for a second copy", func(t *testing.T) {
		little := func(string) (uint64, error) { return 100 << 20, nil }
		refused(t, embeddedpg.MoveOptions{Bin: bin, Free: little}, "MB are needed in "+dir, "100 MB are free", "nothing was changed")
	})
	t.Run("this release is not tested with it", func(t *testing.T) {
		refused(t, embeddedpg.MoveOptions{Bin: bin, Newest: 16}, "contains PostgreSQL 17", "tested only up to version 16")
	})
	t.Run("there is nothing in the folder that was given", func(t *testing.T) {
		refused(t, embeddedpg.MoveOptions{Bin: pgtest.Dir(t)}, "no such file")
	})
	t.Run("its package has no pg_upgrade", func(t *testing.T) {
		bare := pgtest.Dir(t)
		for _, name := range []string{"postgres", "initdb", "pg_ctl", "pg_controldata", "pg_resetwal"} {
			if err := os.Symlink(filepath.Join(bin, name), filepath.Join(bare, name)); err != nil {
				t.Fatal(err)
			}
		}
		refused(t, embeddedpg.MoveOptions{Bin: bare}, bare+" has no pg_upgrade", "postgresql-client-17")
	})
	t.Run("the write-ahead log is elsewhere", func(t *testing.T) {
		wal, elsewhere := filepath.Join(data, "pg_wal"), filepath.Join(pgtest.Dir(t), "wal")
		swap(t, wal, elsewhere)
		if err := os.Symlink(elsewhere, wal); err != nil {
			t.Fatal(err)
		}
		refused(t, embeddedpg.MoveOptions{Bin: bin}, wal+" is a link")
		if err := os.Remove(wal); err != nil {
			t.Fatal(err)
		}
		swap(t, elsewhere, wal)
	})
	t.Run("a setting that the newer one does not know", func(t *testing.T) {
		conf := filepath.Join(data, "postgresql.auto.conf")
		was, err := os.ReadFile(conf)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(conf, append(was, "old_snapshot_threshold = 60\n"...), 0o600); err != nil {
			t.Fatal(err)
		}
		refused(t, embeddedpg.MoveOptions{Bin: bin}, "rejected the gateway's settings", "old_snapshot_threshold", "is intact")
		if err := os.WriteFile(conf, was, 0o600); err != nil {
			t.Fatal(err)
		}
	})
	t.Run("who asked has given up", func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		_, err := embeddedpg.Move(ctx, embeddedpg.MoveOptions{DataDir: dir, Bin: bin, Hook: func(point string) {
			if point == "pg_upgrade: Restoring global objects in the new cluster" {
				cancel()
			}
		}})
		if !errors.Is(err, context.Canceled) || !strings.Contains(err.Error(), "is intact") {
			t.Errorf("got %v", err)
		}
		stop(t, startWhatIsThere(t, dir, bin, false))
	})
}

func swap(t *testing.T, from, to string) {
	t.Helper()
	if out, err := exec.Command("mv", from, to).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

// startWhatIsThere starts the cluster with the programs of its version.
func startWhatIsThere(t *testing.T, dir, newer string, isNew bool) *embeddedpg.Server {
	t.Helper()
	version, err := os.ReadFile(filepath.Join(dir, "data", "PG_VERSION"))
	if err != nil {
		t.Fatal(err)
	}
	opts := embeddedpg.Options{DataDir: dir, Unsafe: true}
	if is := strings.TrimSpace(string(version)) == "17"; is != isNew {
		t.Errorf("PostgreSQL %s is there", version)
	} else if is {
		opts.Bin = newer
	}
	return start(t, opts)
}
