package dropfolder

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/edigw/edigw/internal/platform/durable"
)

// rootFS is the FS of a local directory, which no path or symbolic link can escape.
type rootFS struct{ *os.Root }

// ReadDir implements FS.
func (r rootFS) ReadDir(name string) (entries []fs.DirEntry, err error) {
	dir, err := r.Open(name)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, dir.Close()) }()
	entries, err = dir.ReadDir(-1)
	for i, e := range entries {
		entries[i] = rootEntry{e, r.Root, name}
	}
	slices.SortFunc(entries, func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })
	return entries, err
}

// rootEntry is a directory entry whose Info is read through the root.
type rootEntry struct {
	fs.DirEntry
	root *os.Root
	dir  string
}

// Info implements fs.DirEntry.
func (e rootEntry) Info() (fs.FileInfo, error) { return e.root.Lstat(filepath.Join(e.dir, e.Name())) }

// CreateFile implements FS.
func (r rootFS) CreateFile(name string, data []byte) error { return r.write(name, os.O_EXCL, data) }

func (r rootFS) write(name string, flag int, data []byte) error {
	file, err := r.OpenFile(name, os.O_WRONLY|os.O_CREATE|flag, 0o644)
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	return errors.Join(err, durable.Close(file), durable.SyncNamesIn(r.Open, filepath.Dir(name)))
}

// WriteFile implements FS.
func (r rootFS) WriteFile(name string, data []byte) error { return r.write(name, os.O_TRUNC, data) }

// MkdirAll implements FS. It syncs the name of each directory that it creates.
func (r rootFS) MkdirAll(name string, perm fs.FileMode) error {
	parents := durable.ParentsOfMissing(r.Lstat, name)
	if err := r.Root.MkdirAll(name, perm); err != nil {
		return err
	}
	return durable.SyncNamesIn(r.Open, parents...)
}

// SHA256 implements FS.
func (r rootFS) SHA256(name string) ([]byte, error) {
	file, err := r.OpenFile(name, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, err
	}
	digest := sha256.New()
	_, err = io.Copy(digest, file)
	return digest.Sum(nil), errors.Join(err, file.Close())
}

// checkNoSymlinks fails if a directory that files are moved to is a symbolic link.
func (f *folder) checkNoSymlinks(now time.Time) error {
	for _, path := range []string{processingDir, archiveDir(now), rejectedDir} {
		if err := f.dir.checkDir(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// openFile opens a claimed file. It rejects symbolic links, which could expose another file.
func (f *folder) openFile(path string) (*os.File, fs.FileInfo, error) {
	there, err := f.root.Lstat(path)
	if err != nil {
		return nil, nil, err
	}
	if !there.Mode().IsRegular() {
		return nil, nil, fmt.Errorf("%s is not a regular file", filepath.Join(f.path, path))
	}
	file, err := f.root.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, nil, err
	}
	st, err := file.Stat()
	if err == nil && !os.SameFile(there, st) {
		err = fmt.Errorf("%s was replaced while it was being opened", filepath.Join(f.path, path))
	}
	if err != nil {
		return nil, nil, errors.Join(err, file.Close())
	}
	return file, st, nil
}
