package erptest

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
)

// FillDatabase fills an empty database with install, which takes minutes, or from the dump of an earlier call with the same
// key. The key must identify the ERP's release and modules. Dumps are kept in the user's cache directory, so that all clones
// share them.
func FillDatabase(ctx context.Context, url, key string, install func() error) error {
	bin, err := embeddedpg.Bin()
	if err != nil {
		return err
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return err
	}
	dump := filepath.Join(cache, "edigw-tests", fmt.Sprintf("%.8x.dump", sha256.Sum256([]byte(bin+"\n"+key))))
	if err := os.MkdirAll(filepath.Dir(dump), 0o700); err != nil {
		return err
	}
	lock, err := os.Create(dump + ".lock")
	if err != nil {
		return err
	}
	defer func() { _ = lock.Close() }() // only locked
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return err
	}
	if _, err := os.Stat(dump); err == nil {
		if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_UN); err != nil {
			return err
		}
		return Run(exec.CommandContext(ctx, filepath.Join(bin, "pg_restore"), "--no-owner", "-d", url, dump))
	}
	if err := install(); err != nil {
		return err
	}
	if err := Run(exec.CommandContext(ctx, filepath.Join(bin, "pg_dump"), "-Fc", "-f", dump+".tmp", url)); err != nil {
		return err
	}
	return os.Rename(dump+".tmp", dump)
}

// Run runs a command, and adds its output to an error.
func Run(cmd *exec.Cmd) error {
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", filepath.Base(cmd.Path), err, out)
	}
	return nil
}
