//go:build integration

package embeddedpg_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// next returns the directory with the binaries of PostgreSQL 17. It follows the link, because the server's account
// may have no access to the checkout.
func next(t *testing.T) string {
	t.Helper()
	bin, err := filepath.EvalSymlinks(testkit.Tool(t, "postgresql-next", "postgresql-next/bin"))
	if err != nil {
		t.Fatal(err)
	}
	return bin
}

// filled is a stopped cluster of the older version with some rows.
func filled(t *testing.T) string {
	t.Helper()
	dir := pgtest.Cluster(t)
	pg := start(t, embeddedpg.Options{DataDir: dir})
	execute(t, pg, `create table kept (n int primary key, text text)`)
	execute(t, pg, `insert into kept select n, repeat(md5(n::text), 200) from generate_series(1, 500) n`)
	execute(t, pg, `alter system set work_mem = '7MB'`)
	stop(t, pg)
	return dir
}

// content is what has to come over.
const content = `select count(*) || ' ' || md5(string_agg(n || text, ',' order by n)) from kept`

func move(t *testing.T, opts embeddedpg.MoveOptions) (embeddedpg.Moved, error) {
	t.Helper()
	opts.Say = func(line string) { t.Log(line) }
	return embeddedpg.Move(t.Context(), opts)
}

func TestMove(t *testing.T) {
	dir, bin := filled(t), next(t)
	older := start(t, embeddedpg.Options{DataDir: dir})
	want, major := ask(t, older, content), ask(t, older, `select current_setting('server_version_num')::int / 10000 || ''`)

	t.Run("not while a server runs in the folder", func(t *testing.T) {
		if _, err := move(t, embeddedpg.MoveOptions{DataDir: dir, Bin: bin}); !isInUse(err) {
			t.Errorf("got %v, want an InUseError", err)
		}
	})
	url := older.URL()
	stop(t, older)

	t.Run("a look changes nothing", func(t *testing.T) {
		before := entries(t, dir)
		moved, err := move(t, embeddedpg.MoveOptions{DataDir: dir, Bin: bin, CheckOnly: true})
		if err != nil || fmt.Sprint(moved.From) != major || moved.To != 17 || moved.Kept != "" {
			t.Errorf("%+v, %v", moved, err)
		}
		if diff := cmp.Diff(before, entries(t, dir)); diff != "" {
			t.Error(diff)
		}
	})

	var carried string
	var system int64
	moved, err := move(t, embeddedpg.MoveOptions{DataDir: dir, Bin: bin, Carried: func(_ context.Context, url string, before int64) error {
		carried, system = url, before
		_, err := embeddedpg.Start(t.Context(), embeddedpg.Options{DataDir: dir})
		if !isInUse(err) {
			t.Errorf("while it is moved, a start in the folder gives %v", err)
		}
		return nil
	}})
	if err != nil {
		t.Fatal(err)
	}
	if moved.Kept != filepath.Join(dir, "data-"+major) || moved.Tables < 100 || system == 0 || carried == url {
		t.Errorf("%+v, before %d, by %q", moved, system, carried)
	}

	t.Run("all is there under the newer version, which is found by its folder", func(t *testing.T) {
		t.Setenv("EDIGW_PG_BIN", bin)
		pg := start(t, embeddedpg.Options{DataDir: dir})
		for sql, want := range map[string]string{
			content: want,
			`select current_setting('server_version_num')::int / 10000 || ''`:                                              "17",
			`select current_setting('work_mem')`:                                                                           "7MB",
			`select current_setting('data_checksums')`:                                                                     "on",
			`select datcollate || pg_encoding_to_char(encoding) from pg_database where datname = 'edigw'`:                  "C.UTF-8UTF8",
			`select string_agg(datname, ' ' order by datname) from pg_database`:                                            "edigw template0 template1",
			`select (reltuples = 500)::text from pg_class where relname = 'kept'`:                                          "true",
			`select count(*)::text from pg_stats where tablename = 'kept'`:                                                 "2",
			`select (system_identifier <> ` + fmt.Sprint(system) + `)::text from pg_control_system()`:                      "true",
			`select (pg_snapshot_xmax(pg_current_snapshot()) > (select max(xmin::text::int) from kept)::text::xid8)::text`: "true",
		} {
			if got := ask(t, pg, sql); got != want {
				t.Errorf("%s: %q, want %q", sql, got, want)
			}
		}
		if pg.URL() != url {
			t.Errorf("it is at %s and was at %s", pg.URL(), url)
		}
		stop(t, pg)
	})

	t.Run("the former cluster is whole, and starts where it is put back", func(t *testing.T) {
		back := pgtest.Dir(t)
		for from, to := range map[string]string{moved.Kept: "data", filepath.Join(dir, "password"): "password"} {
			if out, err := exec.Command("cp", "-a", from, filepath.Join(back, to)).CombinedOutput(); err != nil {
				t.Fatalf("%v\n%s", err, out)
			}
		}
		pg := start(t, embeddedpg.Options{DataDir: back})
		if got := ask(t, pg, content); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	})

	t.Run("a start without the newer version says what to do, and changes nothing", func(t *testing.T) {
		_, err := embeddedpg.Start(t.Context(), embeddedpg.Options{DataDir: dir})
		if _, ok := errors.AsType[*embeddedpg.VersionError](err); !ok || !strings.Contains(err.Error(), "install postgresql-17") || strings.Contains(err.Error(), "migrate") {
			t.Errorf("got %v", err)
		}
	})

	t.Run("there is no way back, and none to where it is", func(t *testing.T) {
		t.Setenv("EDIGW_PG_BIN", bin)
		t.Setenv("PATH", os.Getenv("PATH"))
		if _, err := move(t, embeddedpg.MoveOptions{DataDir: dir}); err == nil || !strings.Contains(err.Error(), "no newer version was found") {
			t.Errorf("got %v", err)
		}
		older, err := filepath.Glob("/usr/lib/postgresql/" + major + "/bin")
		if err != nil || len(older) != 1 {
			t.Fatalf("PostgreSQL %s is not where Debian has it: %v", major, err)
		}
		if _, err := move(t, embeddedpg.MoveOptions{DataDir: dir, Bin: older[0]}); err == nil || !strings.Contains(err.Error(), "cannot be downgraded to "+major) {
			t.Errorf("got %v", err)
		}
	})
}

func isInUse(err error) bool {
	_, ok := errors.AsType[*embeddedpg.InUseError](err)
	return ok
}

// entries are the names of what is in a folder, and in its cluster.
func entries(t *testing.T, dir string) (names []string) {
	t.Helper()
	for _, pattern := range []string{"*", "data/*"} {
		found, err := filepath.Glob(filepath.Join(dir, pattern))
		if err != nil {
			t.Fatal(err)
		}
		names = append(names, found...)
	}
	return names
}
