//go:build integration && long

package embeddedpg_test

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

var everyPoint = flag.Bool("moves", false, "kill a move at every point there is, and move again after each")

// points are where a move is killed; a default run takes one with a server that outlives it, and the
// last, behind the exchange.
var points = []struct {
	name string
	ci   bool
	new  bool // the newer cluster is there afterwards
}{
	{name: "old looked at"},
	{name: "new made"},
	{name: "checked"},
	{name: "pg_upgrade: Creating dump of database schemas"},
	{name: "pg_upgrade: Restoring global objects in the new cluster"},
	{name: "pg_upgrade: Restoring database schemas in the new cluster", ci: true},
	{name: "pg_upgrade: Copying user relation files"},
	{name: "pg_upgrade: Setting next OID for new cluster"},
	{name: "pg_upgrade: Sync data directory to disk"},
	{name: "copied"},
	{name: "settings carried"},
	{name: "new looked at"},
	{name: "complete"},
	{name: "exchanged", ci: true, new: true},
}

func TestMoveThatIsKilled(t *testing.T) {
	t.Parallel()
	bin, dir := next(t), pgtest.Dir(t)
	pg := start(t, embeddedpg.Options{DataDir: dir, Unsafe: true})
	execute(t, pg, `create table kept (n int primary key, text text)`)
	execute(t, pg, `insert into kept select n, repeat(md5(n::text), 100) from generate_series(1, 100) n`)
	want := ask(t, pg, content)
	stop(t, pg)

	rows := 100
	for _, point := range points {
		if !point.ci && !*everyPoint {
			continue
		}
		t.Run("at "+point.name, func(t *testing.T) {
			killed := exec.Command(os.Args[0])
			killed.Env = append(os.Environ(), "EMBEDDEDPG_TEST_MOVE="+dir, "EMBEDDEDPG_TEST_BIN="+bin, "EMBEDDEDPG_TEST_POINT="+point.name)
			out, err := killed.CombinedOutput()
			if ended, ok := errors.AsType[*exec.ExitError](err); !ok || ended.Sys().(syscall.WaitStatus).Signal() != syscall.SIGKILL {
				t.Fatalf("%v\n%s", err, out)
			}

			// At once, as whoever supervises the gateway does it.
			pg := startWhatIsThere(t, dir, bin, point.new)
			if got := ask(t, pg, content); got != want {
				t.Errorf("%q, want %q", got, want)
			}
			rows++ // it is written to, and what is written is moved the next time
			execute(t, pg, fmt.Sprintf(`insert into kept values (%d, 'later')`, rows))
			want = ask(t, pg, content)
			stop(t, pg)
			var have []string
			for _, name := range []string{"moving", "data-15", "data-16"} {
				if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
					have = append(have, name)
				}
			}
			if told := strings.Join(have, " "); point.new != strings.HasPrefix(told, "data-") || strings.Contains(told, "moving") {
				t.Errorf("left are %q", told)
			}
		})
	}
}

// Where a file system cannot exchange two folders there are two renames.
func TestMoveThatIsKilledBetweenTwoRenames(t *testing.T) {
	t.Parallel()
	dir := pgtest.Cluster(t)
	pg := start(t, embeddedpg.Options{DataDir: dir})
	execute(t, pg, `create table kept (n int primary key, text text)`)
	stop(t, pg)
	if err := os.Mkdir(filepath.Join(dir, "moving"), 0o711); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(filepath.Join(dir, "data"), filepath.Join(dir, "moving", "data")); err != nil {
		t.Fatal(err)
	}

	t.Run("what was not complete is neither taken nor removed", func(t *testing.T) {
		_, err := embeddedpg.Start(t.Context(), embeddedpg.Options{DataDir: dir})
		if err == nil || !strings.Contains(err.Error(), "incomplete upgrade; nothing was changed") {
			t.Errorf("got %v", err)
		}
		if _, err := os.Stat(filepath.Join(dir, "moving", "data", "PG_VERSION")); err != nil {
			t.Error(err)
		}
	})
	t.Run("what was complete goes in", func(t *testing.T) {
		if err := os.WriteFile(filepath.Join(dir, "moving", "complete"), []byte(filepath.Join(dir, "data-14")), 0o600); err != nil {
			t.Fatal(err)
		}
		pg := start(t, embeddedpg.Options{DataDir: dir})
		if got := ask(t, pg, `select count(*)::text from kept`); got != "0" {
			t.Errorf("%q rows", got)
		}
		if _, err := os.Stat(filepath.Join(dir, "moving")); err == nil {
			t.Error("the folder of the move is still there")
		}
	})
	t.Run("two clusters of one version are left as they are", func(t *testing.T) {
		stopped := pgtest.Cluster(t)
		if err := os.Mkdir(filepath.Join(stopped, "moving"), 0o711); err != nil {
			t.Fatal(err)
		}
		if out, err := exec.Command("cp", "-a", filepath.Join(stopped, "data"), filepath.Join(stopped, "moving", "data")).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		_, err := embeddedpg.Start(t.Context(), embeddedpg.Options{DataDir: stopped})
		if err == nil || !strings.Contains(err.Error(), "nothing was changed") {
			t.Errorf("got %v", err)
		}
	})
}
