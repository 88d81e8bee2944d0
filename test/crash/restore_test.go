//go:build integration && linux

package crash_test

import (
	"context"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// TestRestore loses a database and restores it by each method of docs/operations/backup.md.
func TestRestore(t *testing.T) {
	t.Parallel()
	for _, way := range []struct {
		name string
		back func(*drill, *testing.T)
	}{
		{"embedded", (*drill).embedded},
		{"dump", (*drill).dump},
		{"archived", (*drill).archived},
	} {
		run(t, way.name, func(t *testing.T) {
			t.Parallel()
			d := &drill{dir: pgtest.Dir(t), handed: t.TempDir()}
			way.back(d, t)
		})
	}
}

func (d *drill) embedded(t *testing.T) {
	gateway := d.start(t)
	d.begin(t)
	d.before(t, gateway)
	parent := t.TempDir()
	kept := filepath.Join(parent, "kept")
	d.during(t, gateway, func() { d.edigw(t, 0, "database", "backup", kept) })
	d.after(t, gateway)
	t.Run("a backup is refused into a folder that has something in it", func(t *testing.T) {
		if told := d.edigw(t, 1, "database", "backup", kept); !strings.Contains(told, "is not empty") {
			t.Error(told)
		}
	})
	t.Run("a restore is refused while a gateway runs there", func(t *testing.T) {
		if told := d.edigw(t, 1, "database", "restore", kept); !strings.Contains(told, "in use by process") {
			t.Error(told)
		}
	})
	gateway.killWithDatabase(t, d.dir)
	data := filepath.Join(d.dir, "postgres", "data")
	command(t, "rm", "-r", filepath.Join(data, "base")) // a disk that lost it
	d.refuses(t, kept, parent)
	if told := d.edigw(t, 0, "database", "restore", kept); !strings.Contains(told, "The previous database was moved to "+filepath.Join(d.dir, "postgres.before-")) {
		t.Error(told)
	}
	gateway = d.start(t)
	address, err := embeddedpg.URL(filepath.Join(d.dir, "postgres"))
	if err != nil {
		t.Fatal(err)
	}
	d.back(t, gateway, pgtest.Pool(t, address))
}

// refuses tries backups that are none: nothing that is there changes.
func (d *drill) refuses(t *testing.T, kept, parent string) {
	t.Helper()
	for _, c := range []struct {
		name, want string
		spoil      func(t *testing.T, dir string)
	}{
		{"one that was cut off", "does not contain a complete backup", func(t *testing.T, dir string) { command(t, "rm", filepath.Join(dir, "backup.json")) }},
		{"one with a file that is missing", "pg_verifybackup", func(t *testing.T, dir string) {
			command(t, "rm", filepath.Join(dir, "data", "global", "pg_filenode.map"))
		}},
		{"one with a byte that was turned", "pg_verifybackup", func(t *testing.T, dir string) {
			file := filepath.Join(dir, "data", "global", "pg_control")
			b, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			b[0] ^= 1
			replace(t, file, b)
		}},
		{"one of another PostgreSQL", "was created by PostgreSQL 9", func(t *testing.T, dir string) {
			replace(t, filepath.Join(dir, "data", "PG_VERSION"), []byte("9\n"))
		}},
		{"a folder that has nothing", "does not contain a complete backup", func(t *testing.T, dir string) { command(t, "rm", "-r", dir) }},
	} {
		t.Run("a restore is refused of "+c.name, func(t *testing.T) {
			spoilt := filepath.Join(parent, "spoilt") // on the same disk
			t.Cleanup(func() { _ = os.RemoveAll(spoilt) })
			command(t, "cp", "-al", kept, spoilt)
			c.spoil(t, spoilt)
			if told := d.edigw(t, 1, "database", "restore", spoilt); !strings.Contains(told, c.want) {
				t.Error(told)
			}
			if _, err := os.Stat(filepath.Join(d.dir, "postgres", "data", "PG_VERSION")); err != nil {
				t.Error(err)
			}
			if left, _ := filepath.Glob(filepath.Join(d.dir, "postgres.*")); len(left) > 0 {
				t.Errorf("it left %v", left)
			}
		})
	}
}

// replace makes a file anew: the one that is there has another name as well.
func replace(t *testing.T, path string, b []byte) {
	t.Helper()
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
}

// external starts a gateway on a server of its own.
func (d *drill) external(t *testing.T, settings map[string]string) (*program, *site) {
	t.Helper()
	dir := pgtest.Cluster(t)
	server, err := embeddedpg.Start(t.Context(), embeddedpg.Options{DataDir: dir, Settings: settings})
	if err != nil {
		t.Fatal(err)
	}
	s := &site{server: server, dir: dir, url: server.URL(), pool: pgtest.Pool(t, server.URL())}
	t.Cleanup(func() { pgtest.Stop(t, server) })
	gateway := d.start(t, "EDIGW_DATABASE_URL="+s.url)
	d.begin(t)
	return gateway, s
}

func (d *drill) dump(t *testing.T) {
	gateway, s := d.external(t, nil)
	d.before(t, gateway)
	file := filepath.Join(t.TempDir(), "edigw.dump")
	bin := binaries(t, s.server.Pid())
	d.during(t, gateway, func() { command(t, filepath.Join(bin, "pg_dump"), "-Fc", "-f", file, s.url) })
	d.after(t, gateway)
	s.signal(t, syscall.SIGKILL)
	gateway.kill(t)

	other, _ := pgtest.Server(t)
	pool := pgtest.Pool(t, other.URL())
	if _, err := pool.Exec(t.Context(), `create database edigw_restored template template0`); err != nil {
		t.Fatal(err)
	}
	u, err := url.Parse(other.URL())
	if err != nil {
		t.Fatal(err)
	}
	u.Path = "/edigw_restored"
	command(t, filepath.Join(bin, "pg_restore"), "--no-owner", "-d", u.String(), file)
	d.back(t, d.start(t, "EDIGW_DATABASE_URL="+u.String()), pgtest.Pool(t, u.String()))
}

// archived is the way back to the last segment of WAL that was archived.
func (d *drill) archived(t *testing.T) {
	archive := filepath.Join(pgtest.Dir(t), "archive")
	if err := os.Mkdir(archive, 0o755); err != nil {
		t.Fatal(err)
	}
	own, err := filepath.Glob(filepath.Join(pgtest.Cluster(t), "data"))
	if err != nil || len(own) != 1 {
		t.Fatal(own, err)
	}
	command(t, "chown", "--reference="+own[0], archive)
	gateway, s := d.external(t, map[string]string{"archive_mode": "on", "archive_command": "cp %p " + archive + "/%f"})
	d.before(t, gateway)
	other := pgtest.Dir(t)
	d.during(t, gateway, func() { s.base(t, other) })
	d.send(t, gateway)
	d.kept, d.taken = d.count(), d.count()
	s.archives(t)
	d.after(t, gateway)
	s.signal(t, syscall.SIGKILL)
	gateway.kill(t)

	write(t, filepath.Join(other, "data", "recovery.signal"), filepath.Join(s.dir, "data"), "")
	server, err := embeddedpg.Start(t.Context(), embeddedpg.Options{DataDir: other, Settings: map[string]string{"restore_command": "cp " + archive + "/%f %p"}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { pgtest.Stop(t, server) })
	pool := pgtest.Pool(t, server.URL())
	wait.Until(t, "the recovery ends", func() bool { return !recovers(pool) })
	d.back(t, d.start(t, "EDIGW_DATABASE_URL="+server.URL()), pool)
}

// archives waits until all that was written is archived.
func (s *site) archives(t *testing.T) {
	t.Helper()
	var segment string
	if err := s.pool.QueryRow(t.Context(), `select pg_walfile_name(pg_switch_wal())`).Scan(&segment); err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "the WAL is archived", func() bool {
		var is bool
		err := s.pool.QueryRow(context.Background(), `select last_archived_wal >= $1 from pg_stat_archiver where last_archived_wal is not null`, segment).Scan(&is)
		return err == nil && is
	})
}

func recovers(pool *pgxpool.Pool) (is bool) {
	err := pool.QueryRow(context.Background(), `select pg_is_in_recovery()`).Scan(&is)
	return err != nil || is
}
