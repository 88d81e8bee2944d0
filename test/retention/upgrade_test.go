//go:build integration

package retention_test

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/embeddedpg"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/release"
	"github.com/edigw/edigw/internal/testkit/site"
	"github.com/edigw/edigw/pgtest"
)

// The previous release keeps one copy of its demo, and the other copy is upgraded.
func TestUpgradeChangesNoStatusAndPurgesNoMore(t *testing.T) {
	t.Parallel()
	demo := previousDemo(t)
	previous, upgraded := openCopy(t, demo, testkit.PreviousBinary(t)), openCopy(t, demo, testkit.Binary(t))
	both := []*installation{previous, upgraded}
	keys := previous.primaryKeys()
	original := previous.dump().values(keys)

	for _, in := range both {
		in.start()
		in.exec(`update payment set due = true`) // any later document or register load may cause this
	}
	for _, in := range both {
		in.awaitNone(`payment where due`)
		in.awaitJobs()
	}
	want := previous.statuses()
	if len(want) < 300 {
		t.Fatalf("the history has only %d statuses", len(want))
	}
	if diff := cmp.Diff(want, upgraded.statuses()); diff != "" {
		t.Errorf("statuses (-previous +upgraded):\n%s", diff)
	}

	// At first nothing has expired. Later the payloads have, and at last everything that has a default period.
	kept := original
	for _, days := range []time.Duration{0, 130, 4400} {
		for _, in := range both {
			if days > 0 {
				in.pass(days * day)
			}
			in.purge()
		}
		remaining, lost := upgraded.dump().values(keys), map[string]int{}
		still := map[cell]bool{}
		for c := range previous.dump().values(keys) {
			if !kept[c] {
				continue
			}
			still[c] = true
			if !remaining[c] {
				lost[c.table+"."+c.column]++
			}
		}
		if len(lost) > 0 {
			t.Errorf("after %d more days, only the upgraded gateway has deleted these values: %v", days, lost)
		}
		if days > 0 && len(still) == len(kept) {
			t.Errorf("after %d more days, the previous release has deleted nothing", days)
		}
		kept = still
	}
}

// previousDemo returns a data directory with the month of history that the previous release's demo generates.
func previousDemo(t *testing.T) (dir string) {
	dir = pgtest.Dir(t)
	session := release.OpenRecorded(t, testkit.PreviousRelease)
	session.Variable("data directory", dir)
	keyFile := server.GeneratedMasterKeyFile(dir)
	key := release.Step(session, "demo --history", func() []byte {
		site.Program{Binary: session.Binary(), DataDir: dir}.Run(t, "", "demo", "--history", "--once")
		key, err := os.ReadFile(keyFile)
		check(t, err)
		return key
	})
	pg, err := embeddedpg.Start(t.Context(), embeddedpg.Options{DataDir: server.EmbeddedDir(dir)})
	check(t, err)
	defer pgtest.Stop(t, pg)
	session.EndWithDatabase(pg.URL())
	check(t, os.WriteFile(keyFile, key, 0o600))
	return dir
}

// openCopy copies the directory of previousDemo, whose clock runs on from the time of the recording. The demo's peers are
// gone, and without --allow-targets the gateway does not connect to their addresses.
func openCopy(t *testing.T, from, binary string) *installation {
	dir := pgtest.Dir(t)
	if out, err := exec.Command("cp", "-a", from+"/.", dir).CombinedOutput(); err != nil { // os.CopyFS does not keep owners
		t.Fatalf("cp: %v\n%s", err, out)
	}
	pg, err := embeddedpg.Start(t.Context(), embeddedpg.Options{DataDir: server.EmbeddedDir(dir)})
	check(t, err)
	t.Cleanup(func() { pgtest.Stop(t, pg) })
	program := site.Program{Binary: binary, DataDir: t.TempDir(), Env: []string{"EDIGW_MASTER_KEY_FILE=" + server.GeneratedMasterKeyFile(dir)}}
	in := openInstallation(t, program, pg.URL())
	check(t, in.db.QueryRow(t.Context(), `select behind from clock.lag`).Scan(&in.behind))
	in.advance(0)
	return in
}

// statuses returns the status of everything that has one, by list and ID.
func (in *installation) statuses() map[string]string {
	all := map[string]string{}
	for _, path := range []string{"/invoices", "/payments", "/erp/handovers", "/documents", "/drift", "/outbound/messages", "/queue"} {
		for _, x := range in.list(path) {
			id := strings.Join([]string{path, x.Partner, x.Number, x.ID, x.Invoice, x.Document, x.Alert, x.Outbound}, " ")
			all[id] = strings.Join([]string{x.Status, x.State, x.Situation, x.Kind, x.Cause, fmt.Sprint(x.Attention)}, " ")
		}
	}
	return all
}

// primaryKeys returns the key columns of each table, without the month by which the purge moves rows between partitions.
func (in *installation) primaryKeys() map[string][]string {
	keys := map[string][]string{}
	for _, name := range in.query(`
		select c.conrelid::regclass || '.' || a.attname
		from pg_constraint c join pg_attribute a on a.attrelid = c.conrelid and a.attnum = any (c.conkey)
		where c.contype = 'p' and a.attname <> 'purge_month' order by 1`) {
		table, column, _ := strings.Cut(name, ".")
		keys[table] = append(keys[table], column)
	}
	return keys
}

// cell identifies a value in the database.
type cell struct{ table, row, column string }

// values returns the cells that are not empty, so that clearing a column counts as a deletion too. A row without a primary key
// is identified by its contents.
func (d dump) values(keys map[string][]string) map[cell]bool {
	cells := map[cell]bool{}
	for table, rows := range d {
		for _, row := range rows {
			columns := keys[table]
			if columns == nil {
				columns = slices.Sorted(maps.Keys(row))
			}
			var id strings.Builder
			for _, column := range columns {
				if row[column] != nil {
					fmt.Fprintln(&id, row[column])
				}
			}
			for column, value := range row {
				if !isEmpty(value) {
					cells[cell{table, id.String(), column}] = true
				}
			}
		}
	}
	return cells
}

func isEmpty(value any) bool {
	switch value := value.(type) {
	case object:
		return len(value) == 0
	case []any:
		return len(value) == 0
	}
	return value == nil || value == ""
}
