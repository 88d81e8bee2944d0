package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
)

func TestRestoreOfADamagedBackupLeavesTheDataDirectoryEmpty(t *testing.T) {
	t.Parallel()
	for name, files := range map[string]map[string]string{
		"truncated metadata":      {"backup.json": `{"schema":`},
		"metadata is a directory": {"backup.json/file": ""},
		"no database files":       {"backup.json": `{"schema": 1}`},
		"no manifest":             {"backup.json": `{"schema": 1}`, "data/PG_VERSION": "15\n"},
	} {
		t.Run(name, func(t *testing.T) {
			backup, data := t.TempDir(), t.TempDir()
			for file, text := range files {
				file = filepath.Join(backup, file)
				if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
					t.Fatal(err)
				}
				testkit.WriteFile(t, file, []byte(text))
			}
			r := requireExitCode(t, exitFailed, edigw(t, "", nil, "database", "restore", backup, "--data-dir", data))
			if r.out != "" || !strings.Contains(r.stderr, backup) {
				t.Errorf("the error does not name the backup: %+v", r)
			}
			if entries, err := os.ReadDir(data); err != nil || len(entries) != 0 {
				t.Errorf("restore left %v, %v", entries, err)
			}
		})
	}
}
