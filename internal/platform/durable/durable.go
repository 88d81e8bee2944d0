// Package durable writes files and directories so that they survive a power failure.
//
// Syncing a file does not sync its name. After a file is created, renamed or linked, its directory must be synced too.
package durable

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// WriteFile replaces a file with one that only its owner can read. When it returns nil, the content and the name are on
// disk. A crash leaves the old file or the new one.
func WriteFile(path string, content []byte) error {
	f, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+"-*")
	if err != nil {
		return err
	}
	if err = Replace(path, f, content); err != nil {
		_ = os.Remove(f.Name()) // it may have been renamed
	}
	return err
}

// Replace is like [WriteFile] for a caller that chooses the temporary file, to which it appends content. It closes draft.
func Replace(path string, draft *os.File, content []byte) error {
	_, err := draft.Write(content)
	if err := errors.Join(err, Close(draft)); err != nil {
		return err
	}
	if err := os.Rename(draft.Name(), path); err != nil {
		return err
	}
	return SyncNames(filepath.Dir(path))
}

// Close syncs a file or directory and closes it.
func Close(f *os.File) error { return errors.Join(f.Sync(), f.Close()) }

// Sync syncs each of the files or directories.
func Sync(paths ...string) error { return SyncIn(os.Open, paths...) }

// SyncIn is like [Sync], but opens the paths with open, such as the Open method of an [os.Root].
func SyncIn(open func(string) (*os.File, error), paths ...string) error {
	for _, path := range paths {
		f, err := open(path)
		if err != nil {
			return err
		}
		if err := Close(f); err != nil {
			return err
		}
	}
	return nil
}

// MkdirAll is like [os.MkdirAll], and syncs the name of each directory that it creates.
func MkdirAll(path string, mode fs.FileMode) error {
	parents := ParentsOfMissing(os.Lstat, path)
	if err := os.MkdirAll(path, mode); err != nil {
		return err
	}
	return SyncNames(parents...)
}

// ParentsOfMissing returns the directories that get a new entry when path and its missing parents are created.
func ParentsOfMissing(lstat func(string) (fs.FileInfo, error), path string) (parents []string) {
	for dir := filepath.Clean(path); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := lstat(dir); !errors.Is(err, fs.ErrNotExist) {
			break
		}
		parents = append(parents, filepath.Dir(dir))
	}
	return parents
}

// SyncNames syncs directories in which this process has created or renamed something. It skips a directory that the
// process may write to but not read, which cannot be opened, and one whose file system cannot sync directories.
func SyncNames(dirs ...string) error { return SyncNamesIn(os.Open, dirs...) }

// SyncNamesIn is like [SyncNames], but opens the directories with open.
func SyncNamesIn(open func(string) (*os.File, error), dirs ...string) error {
	for _, dir := range dirs {
		err := SyncIn(open, dir)
		unsupported := errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.EINVAL)
		if err != nil && !unsupported && !errors.Is(err, fs.ErrPermission) {
			return err
		}
	}
	return nil
}
