// Package owner tells whom a file belongs to, so that root can act for the user who runs the gateway.
package owner

import (
	"errors"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
)

// User is an operating system user and a group.
type User struct{ UID, GID int }

// Current returns the effective user of the process.
func Current() User { return User{os.Geteuid(), os.Getegid()} }

// Of returns the owner of the first of the paths that can be examined, or the current user if there is none.
func Of(paths ...string) User {
	for _, path := range paths {
		if info, err := os.Stat(path); err == nil {
			st := info.Sys().(*syscall.Stat_t)
			return User{int(st.Uid), int(st.Gid)}
		}
	}
	return Current()
}

// String returns the user's name, or the ID if the user has no name.
func (u User) String() string {
	id := strconv.Itoa(u.UID)
	if known, err := user.LookupId(id); err == nil {
		return known.Username
	}
	return id
}

// ServedByRoot reports whether this process is root and u is another user.
func (u User) ServedByRoot() bool { return os.Geteuid() == 0 && u.UID != 0 }

// Give makes u the owner of a file that root has created for u. It does nothing unless [User.ServedByRoot].
func (u User) Give(path string) error {
	if !u.ServedByRoot() {
		return nil
	}
	return os.Lchown(path, u.UID, u.GID)
}

// GiveAll is like [User.Give] for a directory and its contents. It follows no symbolic link, not even one that u puts in
// the directory's place meanwhile. Where the file system refuses, as NFS with root_squash does, the owners stay.
func (u User) GiveAll(dir string) (err error) {
	if !u.ServedByRoot() {
		return nil
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, root.Close()) }()
	opened, err := root.Stat(".")
	if err != nil {
		return err
	}
	if named, err := os.Lstat(filepath.Clean(dir)); err != nil || !os.SameFile(opened, named) {
		return err
	}
	var paths []string
	err = fs.WalkDir(root.FS(), ".", func(path string, _ fs.DirEntry, err error) error {
		paths = append(paths, path)
		return err
	})
	if err != nil {
		return err
	}
	for _, path := range slices.Backward(paths) { // u gets a directory only after its contents
		err := root.Lchown(path, u.UID, u.GID)
		if errors.Is(err, syscall.EPERM) || errors.Is(err, errors.ErrUnsupported) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}
