//go:build unix

package embeddedpg

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/edigw/edigw/internal/platform/durable"
)

// Restore replaces the cluster in dataDir with the backup in the given source directory. It first verifies the backup,
// copies it next to dataDir, starts a server on the copy and calls ready with that server's URL; nothing is replaced
// unless ready returns nil. The old directory is never deleted: the aside result is its new path, or "" if it held no
// cluster. Restore fails with *InUseError if a server is running in dataDir, and with *VersionError if no installed
// version matches the backup.
func Restore(ctx context.Context, from, dataDir string, log *slog.Logger, ready func(url string) error) (aside string, err error) {
	dir, err := filepath.Abs(dataDir)
	if err == nil {
		aside, err = restore(ctx, from, dir, log, ready)
	}
	if err != nil {
		return "", fmt.Errorf("restore %s into %s: %w", from, dir, err)
	}
	return aside, nil
}

func restore(ctx context.Context, from, dir string, log *slog.Logger, ready func(url string) error) (aside string, err error) {
	acct, err := accountFor(dir)
	if err != nil {
		return "", err
	}
	if err := verifyBackup(ctx, from); err != nil {
		return "", fmt.Errorf("nothing was changed: %w", err)
	}
	if err := acct.makeHome(dir); err != nil {
		return "", err
	}
	lock, err := lockDir(dir)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, unlockDir(lock)) }()
	if err := clearStalePid(ctx, filepath.Join(dir, "data"), log); err != nil {
		return "", err
	}
	beside := dir + restoring
	if err := os.RemoveAll(beside); err != nil { // left by an interrupted restore
		return "", err
	}
	err = acct.bring(from, beside)
	if err == nil {
		err = try(ctx, beside, log, ready)
	}
	if err != nil {
		return "", errors.Join(fmt.Errorf("nothing was changed: %w", err), os.RemoveAll(beside))
	}
	return takePlace(dir, beside)
}

// verifyBackup checks a backup against its manifest.
func verifyBackup(ctx context.Context, from string) error {
	data, err := filepath.Abs(filepath.Join(from, "data"))
	if err != nil {
		return err
	}
	version, err := clusterVersion(data)
	if err != nil {
		return err
	}
	if version == 0 {
		return fmt.Errorf("%s contains no backup", from)
	}
	bin, err := find("", version)
	if mismatch, ok := errors.AsType[*VersionError](err); ok {
		mismatch.DataDir = data
	}
	if err != nil {
		return err
	}
	return bin.run(ctx, "", "pg_verifybackup", "-q", data)
}

// bring copies a backup to where a server can be started.
func (a account) bring(from, to string) error {
	if err := a.makeHome(to); err != nil {
		return err
	}
	var dirs []string
	err := filepath.WalkDir(filepath.Join(from, "data"), func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name, err := filepath.Rel(from, path)
		if err != nil {
			return err
		}
		switch {
		case d.IsDir():
			dirs = append(dirs, filepath.Join(to, name))
			return a.mkdir(filepath.Join(to, name), 0o700)
		case !d.Type().IsRegular():
			return fmt.Errorf("%s is not a regular file, so it was not written by `edigw database backup`", path)
		}
		return a.copyFile(path, filepath.Join(to, name))
	})
	if err != nil {
		return err
	}
	if err := durable.Sync(dirs...); err != nil {
		return err
	}
	return copySecrets(from, to)
}

func (a account) copyFile(from, to string) (err error) {
	in, err := os.OpenFile(from, os.O_RDONLY|syscall.O_NOFOLLOW, 0)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, in.Close()) }()
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	if err := errors.Join(err, durable.Close(out)); err != nil {
		return err
	}
	return a.own(to)
}

// try starts the copy, which recovers to the end of the backup, and calls ready.
func try(ctx context.Context, dir string, log *slog.Logger, ready func(url string) error) (err error) {
	s, err := Start(ctx, Options{DataDir: dir, Log: log})
	if err != nil {
		return err
	}
	defer func() {
		stop, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopping)
		defer cancel()
		err = errors.Join(err, s.Stop(stop))
	}()
	return ready(s.URL())
}

// takePlace sets dir aside and moves beside into its place, atomically if the file system allows. Otherwise a process
// killed between the two renames leaves no directory, which the next Start detects. The directory named aside is never
// cleaned up automatically, because it may hold either cluster.
func takePlace(dir, beside string) (aside string, err error) {
	aside = dir + before + time.Now().UTC().Format("20060102T150405.000")
	if err := os.Rename(beside, aside); err != nil {
		return "", err
	}
	err = exchange(dir, aside)
	switch {
	case errors.Is(err, errors.ErrUnsupported):
		if err = os.Rename(aside, beside); err == nil {
			err = renameBoth(dir, beside, aside)
		}
	case err != nil: // for example, dir is a mount point
		err = errors.Join(fmt.Errorf("nothing was changed: %w", err), os.RemoveAll(aside))
	}
	if err != nil {
		return "", err
	}
	if err := durable.Sync(filepath.Dir(dir)); err != nil {
		return "", err
	}
	if version, err := clusterVersion(filepath.Join(aside, "data")); err != nil || version > 0 {
		return aside, err
	}
	if _, err := os.Lstat(moving(aside)); err == nil { // an interrupted upgrade may hold the cluster there
		return aside, nil
	}
	if _, err := os.Stat(filepath.Join(aside, "data")); errors.Is(err, fs.ErrNotExist) { // the directory held only the lock
		return "", os.RemoveAll(aside)
	}
	return aside, nil
}

// renameBoth is takePlace's exchange in two steps.
func renameBoth(dir, beside, aside string) error {
	if err := os.Rename(dir, aside); err != nil {
		return errors.Join(fmt.Errorf("nothing was changed: %w", err), os.RemoveAll(beside))
	}
	if err := os.Rename(beside, dir); err != nil {
		return errors.Join(err, os.Rename(aside, dir))
	}
	return nil
}

// Suffixes of the directory being restored and of the one it replaced.
const (
	restoring = ".restoring"
	before    = ".before-"
)

// notCutOff refuses to create a cluster in dir after an interrupted restore. An empty cluster would reject every
// partner and, once configured, treat duplicates as new.
func notCutOff(dir string) error {
	version, err := clusterVersion(filepath.Join(dir, "data"))
	if err != nil || version > 0 {
		return err
	}
	if _, err := os.Lstat(moving(dir)); err == nil { // settle recovers this case
		return nil
	}
	near, err := os.ReadDir(filepath.Dir(dir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	var left []string
	for _, d := range near {
		rest, ok := strings.CutPrefix(d.Name(), filepath.Base(dir))
		if ok && (rest == restoring || strings.HasPrefix(rest, before)) {
			left = append(left, filepath.Join(filepath.Dir(dir), d.Name()))
		}
	}
	if len(left) == 0 {
		return nil
	}
	return fmt.Errorf("no cluster found, but a restore is running or was interrupted (%s): restore again, "+
		"or move the cluster that you want back into place; to start with an empty database, move these directories elsewhere", strings.Join(left, ", "))
}
