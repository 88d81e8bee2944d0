package doctor

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestADatabaseFromBeforeARestoreIsNamed(t *testing.T) {
	const aside = "postgres.before-20261130T023000.000"
	d := &doctor{Options: Options{DataDir: t.TempDir()}}
	for _, name := range []string{"postgres", aside, "receipts"} {
		if err := os.Mkdir(filepath.Join(d.DataDir, name), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	d.setAsideDatabases()
	if len(d.Checks) != 1 || !d.Checks[0].OK || !strings.Contains(d.Checks[0].Text, filepath.Join(d.DataDir, aside)) {
		t.Errorf("checks: %+v", d.Checks)
	}
}
