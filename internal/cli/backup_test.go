package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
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
		{"a server of one's own is backed up by its own means", []string{"backup", filepath.Join(dir, "b"), "--database-url", "postgres://db.example/edigw"}, exitUsage, "pg_dump"},
		{"and restored", []string{"restore", filepath.Join(dir, "b"), "--database-url", "postgres://db.example/edigw"}, exitUsage, "pg_dump"},
		{"a data folder without a database", []string{"backup", filepath.Join(dir, "b")}, exitFailed, "--data-dir"},
		{"a folder that is no backup", []string{"restore", dir}, exitFailed, "does not contain a complete backup"},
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

func TestRecoveryPointIsTheStartOfTheBackup(t *testing.T) {
	t.Parallel()
	begun := time.Date(2026, 11, 30, 2, 0, 0, 0, time.UTC)
	says := backupNote{BegunAt: begun, EndedAt: begun.Add(70 * time.Minute)}.recoveryPoint()
	if !strings.Contains(says, "acknowledged before "+formatTime(begun)) || !strings.Contains(says, "sent since "+formatTime(begun)) || strings.Contains(says, formatTime(begun.Add(70*time.Minute))) {
		t.Error(says)
	}
}

func TestFreeSpaceIsCheckedBeforeACopy(t *testing.T) {
	t.Parallel()
	big := filepath.Join(t.TempDir(), "big")
	if err := os.WriteFile(big, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(big, 1<<43); err != nil { // a file with a hole takes nothing of the disk
		t.Fatal(err)
	}
	err := checkFreeSpace(filepath.Join(t.TempDir(), "not", "there", "yet"), filepath.Dir(big))
	if err == nil || !strings.Contains(err.Error(), "MB are needed; nothing was changed") {
		t.Error(err)
	}
}
