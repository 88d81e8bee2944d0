package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Whole backups and restores are package crash's.
func TestBackupRefuses(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for _, c := range []struct {
		name string
		args []string
		code int
		want string
	}{
		{"a server of one's own is backed up by its own means", []string{"database", "backup", filepath.Join(dir, "b"), "--database-url", "postgres://db.example/edigw"}, exitUsage, "pg_dump"},
		{"and restored", []string{"database", "restore", filepath.Join(dir, "b"), "--database-url", "postgres://db.example/edigw"}, exitUsage, "pg_dump"},
		{"a data folder without a database", []string{"database", "backup", filepath.Join(dir, "b")}, exitFailed, "--data-dir"},
		{"a folder that is no backup", []string{"database", "restore", dir}, exitFailed, "does not contain a complete backup"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := edigw(t, "", []string{"EDIGW_DATA_DIR=" + filepath.Join(dir, "data")}, c.args...)
			if r.code != c.code || !strings.Contains(r.stderr, c.want) {
				t.Errorf("exit %d: %s", r.code, r.stderr)
			}
		})
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("it left %v, %v", left, err)
	}
}
