package owner

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/edigw/edigw/internal/platform/durable"
)

const (
	maxLinks = 40
	// minSharedFD is above the descriptors that os/exec renumbers in a child.
	minSharedFD = 200
)

// Share prepares a directory that root has named, by its absolute path, for use after [User.Become]. With create, it
// creates the directory if necessary, and gives it to u if it is empty. It does so only as far as u cannot have changed the
// path; whatever remains, or fails, is left to u's own permissions.
//
// On Linux, Share returns an alias by which this process and its children reach the directory even if u may not enter its
// parents, such as /root. Otherwise it returns dir.
func (u User) Share(dir string, create bool) (alias string) {
	base, rest, created := u.resolve(dir, create)
	if create && len(rest) == 0 && u.mayTake(base) {
		if err := os.Lchown(base, u.UID, u.GID); err != nil && created { // as on NFS with root_squash
			_ = os.Remove(base) // u creates it instead, or reports why not
		}
	}
	if runtime.GOOS != "linux" {
		return dir
	}
	f, err := os.Open(base)
	if err != nil {
		return dir
	}
	defer f.Close()
	fd, err := unix.FcntlInt(f.Fd(), unix.F_DUPFD, minSharedFD) // children inherit the duplicate
	if err != nil {
		return dir
	}
	return strings.Join(slices.Concat([]string{"/proc/self/fd", strconv.Itoa(fd)}, rest), "/")
}

// resolve follows a path until u could replace its next element. It returns the directory reached, as a path without
// links, and the remaining elements. created reports whether it has created that directory.
func (u User) resolve(path string, create bool) (base string, rest []string, created bool) {
	base, rest = "/", elements(path)
	for links := 0; len(rest) > 0 && links < maxLinks; {
		parent, err := os.Lstat(base)
		if err != nil || u.controls(parent) {
			break
		}
		next := filepath.Join(base, rest[0])
		info, err := os.Lstat(next)
		missing := errors.Is(err, fs.ErrNotExist)
		if missing && create {
			mode := fs.FileMode(0o755)
			if len(rest) == 1 {
				mode = 0o700
			}
			if err = durable.MkdirAll(next, mode); err == nil {
				info, err = os.Lstat(next)
			}
		}
		if err != nil || isShared(parent) && OfFile(info).UID == u.UID {
			break
		}
		if info.IsDir() {
			base, rest, created = next, rest[1:], missing
			continue
		}
		target, err := os.Readlink(next)
		if err != nil {
			break
		}
		if filepath.IsAbs(target) {
			base = "/"
		}
		rest = append(elements(target), rest[1:]...)
		links++
	}
	return base, rest, created
}

func elements(path string) []string {
	return strings.FieldsFunc(path, func(r rune) bool { return r == '/' })
}

// isShared reports whether users other than its owner may write to a directory. The group's bits also show an ACL.
func isShared(dir fs.FileInfo) bool { return dir.Mode().Perm()&0o022 != 0 }

// controls reports whether u may be able to replace the entries of other users in a directory.
func (u User) controls(dir fs.FileInfo) bool {
	return OfFile(dir).UID == u.UID || isShared(dir) && dir.Mode()&fs.ModeSticky == 0
}

// mayTake reports whether dir is an empty directory that u does not own, and that is not for everyone like /tmp.
func (u User) mayTake(dir string) bool {
	info, err := os.Lstat(dir)
	if err != nil || OfFile(info).UID == u.UID || info.Mode()&fs.ModeSticky != 0 {
		return false
	}
	entries, err := os.ReadDir(dir)
	return err == nil && len(entries) == 0
}
