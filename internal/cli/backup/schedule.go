package backup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/edigw/edigw/internal/platform/durable"
	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/restore/backupstate"
)

// Schedule describes a series of backups in one directory.
type Schedule struct {
	Keep  int           // at least 1
	Every time.Duration // the interval at which the gateway expects them
}

// The entries of a series' directory. Others are never touched.
const (
	nameLayout = "2006-01-02T150405Z" // a complete backup, by the time of its start
	unfinished = ".unfinished"        // a backup that is being written or deleted
	latest     = "latest"             // a link to the newest backup
)

// CreateScheduled is like [Create], but adds the backup to a series in dir, and returns its path. It deletes the oldest
// backups only when the new one is on disk. The gateway reports when the series stops.
func CreateScheduled(ctx context.Context, dataDir, dir, version string, s Schedule, log *slog.Logger) (m Metadata, path string, err error) {
	state, err := backupstate.Read(dataDir)
	if err != nil {
		log.Warn("replacing the unreadable record of scheduled backups", "error", err)
	}
	state.Begin(time.Now(), s.Every)
	// The attempt is recorded first, in case it is killed. Even on a full disk, the backup itself goes ahead.
	_ = state.Write(dataDir)
	path, err = addToSeries(dir, s.Keep, time.Now(), func(draft string) (err error) {
		m, err = Create(ctx, dataDir, draft, version, log)
		return err
	})
	state.End(time.Now(), err)
	if unrecorded := state.Write(dataDir); err == nil && unrecorded != nil {
		err = fmt.Errorf("the backup in %s is complete, but could not be recorded: %w", path, unrecorded)
	}
	return m, path, err
}

// addToSeries calls create to write a backup, gives it its name, and deletes all but the newest keep backups.
func addToSeries(dir string, keep int, now time.Time, create func(draft string) error) (path string, err error) {
	lock, err := lockSeries(dir)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	draft := filepath.Join(dir, unfinished)
	if err := os.RemoveAll(draft); err != nil {
		return "", fmt.Errorf("remove an interrupted backup: %w", err)
	}
	if err := create(draft); err != nil {
		return "", errors.Join(err, os.RemoveAll(draft))
	}
	name := unusedName(dir, now)
	older, err := listSeries(dir, draft, name)
	if err != nil {
		return "", err
	}
	if err := os.Rename(draft, filepath.Join(dir, name)); err != nil {
		return "", err
	}
	if err := linkLatest(dir, name); err != nil {
		return "", err
	}
	for _, old := range older[:max(0, len(older)-(keep-1))] {
		// After the rename, an interruption cannot leave half a backup under the name of a complete one.
		if err := os.Rename(filepath.Join(dir, old), draft); err != nil {
			return "", err
		}
		if err := os.RemoveAll(draft); err != nil {
			return "", err
		}
	}
	return filepath.Join(dir, name), nil
}

// lockSeries creates dir if necessary, and locks it.
func lockSeries(dir string) (*os.File, error) {
	if err := durable.MkdirAll(filepath.Dir(filepath.Clean(dir)), 0o755); err != nil {
		return nil, err
	}
	if err := durable.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	f, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	// Some network file systems cannot lock a directory. That must not prevent backups.
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); errors.Is(err, syscall.EWOULDBLOCK) {
		return nil, errors.Join(fmt.Errorf("another backup is being written to %s; wait until it has finished", dir), f.Close())
	}
	return f, nil
}

// unusedName returns the name for a backup that began at the given time.
func unusedName(dir string, began time.Time) string {
	for ; ; began = began.Add(time.Second) {
		name := began.UTC().Format(nameLayout)
		if _, err := os.Lstat(filepath.Join(dir, name)); err != nil {
			return name
		}
	}
}

// listSeries returns the names of the backups in dir that the one in draft, which is to be called name, can replace. The
// first is the first to delete. Backups of another database are not listed: if a gateway has lost its data directory and
// has started with an empty one, they are all that is left.
func listSeries(dir, draft, name string) (names []string, err error) {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if _, err := time.Parse(nameLayout, e.Name()); err != nil || !e.IsDir() {
			continue
		}
		path := filepath.Join(dir, e.Name())
		if _, err := os.Stat(filepath.Join(path, metadataFile)); err == nil && embeddedpg.SameOrigin(draft, path) {
			names = append(names, e.Name())
		}
	}
	// Backups from before the clock was set back go first. Otherwise they would stay, and each new one would be deleted next.
	future, _ := slices.BinarySearch(names, name)
	return slices.Concat(names[future:], names[:future]), err
}

// linkLatest points the link latest at a backup, and syncs dir. A file system without links has no such link.
func linkLatest(dir, name string) error {
	link := filepath.Join(dir, latest)
	// Tools such as scp copy a link as a directory, which would pass for the newest backup and cannot be replaced by a link.
	if info, err := os.Lstat(link); err == nil && info.Mode().Type() != fs.ModeSymlink {
		if err := os.Rename(link, link+".before-"+name); err != nil {
			return err
		}
	}
	draft := filepath.Join(dir, unfinished)
	err := os.Symlink(name, draft)
	switch {
	case err == nil:
		err = os.Rename(draft, link)
	case errors.Is(err, errors.ErrUnsupported), errors.Is(err, syscall.EPERM):
		err = nil
	}
	return errors.Join(err, durable.SyncNames(dir))
}
