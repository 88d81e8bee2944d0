//go:build integration && long

package stops_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// A full data directory stops no document, so it is no scenario. Mounting the volume needs root.
func TestAFullDataDirectoryIsReportedAcrossARestart(t *testing.T) {
	t.Parallel()
	const size = 4 << 20
	volume := t.TempDir()
	must(t, syscall.Mount("tmpfs", volume, "tmpfs", 0, "size=4m"))
	t.Cleanup(func() { must(t, syscall.Unmount(volume, syscall.MNT_DETACH)) })
	r := newRig(t)
	r.subscribeOperators()
	r.gateway.Stop(t)
	moved := filepath.Join(volume, "data")
	must(t, os.CopyFS(moved, os.DirFS(r.program.DataDir)))
	r.program.DataDir = moved
	r.start()

	ballast := filepath.Join(volume, "ballast")
	if err := os.WriteFile(ballast, make([]byte, size), 0o600); !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("the volume is not full: %v", err)
	}
	r.awaitEmail("no space left")
	r.restart()
	r.deliver(1, nil)
	r.awaitArrival("while the disk is full")
	r.awaitNotification()
	if rows, emails := r.rows(), r.mail.news(); len(rows) != 1 || len(emails) != 1 || strings.Contains(r.gateway.Log(), "copied") {
		t.Fatalf("after a restart: rows %+v, emails %q", rows, emails)
	}
	must(t, os.Remove(ballast))
	r.awaitEnd("resolved")
}

func TestLowDiskSpaceIsReported(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.subscribeOperators()
	healthy := r.program
	r.program = healthy.With("EDIGW_DISK_LOW=1000000000000000000", "EDIGW_DATABASE_VOLUME="+t.TempDir())
	r.restart()
	r.awaitEmail("disk space is low")
	r.program = healthy
	r.restart()
	r.awaitEnd("resolved")
}
