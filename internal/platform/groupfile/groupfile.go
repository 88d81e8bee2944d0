// Package groupfile creates the files and directories that another program collects. Whatever the umask, a member of the
// parent directory's group can read and remove them, and other users have no access.
package groupfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"syscall"

	"github.com/edigw/edigw/internal/platform/durable"
)

// FS is an *os.Root or [Host].
type FS interface {
	Stat(name string) (fs.FileInfo, error)
	Mkdir(name string, perm fs.FileMode) error
	OpenFile(name string, flag int, perm fs.FileMode) (*os.File, error)
}

// Host is the whole file system.
type Host struct{}

// Stat calls os.Stat.
func (Host) Stat(name string) (fs.FileInfo, error) { return os.Stat(name) }

// Mkdir calls os.Mkdir.
func (Host) Mkdir(name string, perm fs.FileMode) error { return os.Mkdir(name, perm) }

// OpenFile calls os.OpenFile.
func (Host) OpenFile(name string, flag int, perm fs.FileMode) (*os.File, error) {
	return os.OpenFile(name, flag, perm)
}

// Create creates a file that does not exist yet, and opens it for writing.
func Create(in FS, name string) (*os.File, error) { return create(in, name, 0o660) }

// CreateFor is like Create for a file that will later be moved to the directory destination, whose group it gets.
func CreateFor(root *os.Root, name, destination string) (*os.File, error) {
	here, err := root.Stat(filepath.Dir(name))
	if err != nil {
		return nil, err
	}
	there, err := root.Stat(destination)
	if err != nil {
		return nil, err
	}
	if groupOf(here) == groupOf(there) {
		return Create(root, name)
	}
	// A process outside the group can only inherit it. A collector could take an empty file from the destination, so an
	// empty directory carries the group out.
	hidden, carrier := filepath.Join(destination, "."+filepath.Base(name)), name+".dir"
	if err := MkdirAll(root, hidden); err != nil {
		return nil, err
	}
	if err := root.Rename(hidden, carrier); err != nil {
		return nil, errors.Join(err, root.RemoveAll(hidden))
	}
	defer func() { _ = root.RemoveAll(carrier) }() // a leftover is empty
	file, err := Create(root, filepath.Join(carrier, "file"))
	if err != nil {
		return nil, err
	}
	if err := root.Rename(filepath.Join(carrier, "file"), name); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

// groupOf returns -1, which Chown ignores, if the file system has no groups.
func groupOf(info fs.FileInfo) int {
	if owner, ok := info.Sys().(*syscall.Stat_t); ok {
		return int(owner.Gid)
	}
	return -1
}

// MkdirAll creates a directory and its missing parents, and syncs their names. Existing directories keep their permissions.
func MkdirAll(in FS, name string) error {
	name = filepath.Clean(name)
	info, err := in.Stat(name)
	switch {
	case err == nil && !info.IsDir():
		return &fs.PathError{Op: "mkdir", Path: name, Err: syscall.ENOTDIR}
	case !errors.Is(err, fs.ErrNotExist), name == filepath.Dir(name):
		return err
	}
	if err := MkdirAll(in, filepath.Dir(name)); err != nil {
		return err
	}
	dir, err := create(in, name, fs.ModeDir|0o770)
	if errors.Is(err, fs.ErrExist) { // another worker was first
		_, err = in.Stat(name)
	} else if err == nil {
		err = dir.Close()
	}
	if err != nil {
		return err
	}
	open := func(dir string) (*os.File, error) { return in.OpenFile(dir, os.O_RDONLY, 0) }
	return durable.SyncNamesIn(open, filepath.Dir(name))
}

// create creates and opens a file or directory with the given mode and its parent's group.
func create(in FS, name string, mode fs.FileMode) (*os.File, error) {
	parent, err := in.Stat(filepath.Dir(name))
	if err != nil {
		return nil, err
	}
	flag := os.O_WRONLY | os.O_CREATE | os.O_EXCL
	if mode.IsDir() {
		flag = os.O_RDONLY
		if err := mkdirUnmasked(in, name, mode.Perm()); err != nil {
			return nil, err
		}
	}
	file, err := in.OpenFile(name, flag, mode.Perm())
	if err != nil {
		return nil, err
	}
	if parent.Mode()&fs.ModeSetgid == 0 {
		_ = file.Chown(-1, groupOf(parent)) // only a member may do so; otherwise the parent needs the set-group-ID bit
	}
	if !mode.IsDir() {
		_ = file.Chmod(mode) // an SMB share may refuse, and then has the mode of its mount
	}
	return file, nil
}

var umask sync.Mutex

// mkdirUnmasked changes the umask for one call. A later chmod would lose the inherited set-group-ID bit: the kernel clears
// it unless the process is in the group, and the service file's RestrictSUIDSGID forbids setting it. Private files that are
// created meanwhile are unaffected, because they request mode 0600.
func mkdirUnmasked(in FS, name string, perm fs.FileMode) error {
	umask.Lock()
	defer umask.Unlock()
	former := syscall.Umask(0o007)
	defer syscall.Umask(former)
	return in.Mkdir(name, perm)
}
