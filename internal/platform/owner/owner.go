// Package owner tells whom a file belongs to, and lets root act as the user who runs the gateway.
package owner

import (
	"fmt"
	"io/fs"
	"os"
	"os/user"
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
			return OfFile(info)
		}
	}
	return Current()
}

// OfFile returns the owner of a file.
func OfFile(info fs.FileInfo) User {
	st := info.Sys().(*syscall.Stat_t)
	return User{int(st.Uid), int(st.Gid)}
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

// Become makes the whole process run as u, irreversibly. It requires root.
func (u User) Become() error {
	groups, err := u.groups()
	if err == nil {
		err = syscall.Setgroups(groups)
	}
	if err == nil {
		err = syscall.Setgid(groups[0])
	}
	if err == nil {
		err = syscall.Setuid(u.UID)
	}
	if err != nil {
		return fmt.Errorf("change to user %s: %w; run this command as that user", u, err)
	}
	return nil
}

// groups returns u's groups in the user database, the primary one first. A user without an entry has only u.GID.
func (u User) groups() ([]int, error) {
	known, err := user.LookupId(strconv.Itoa(u.UID))
	if err != nil {
		return []int{u.GID}, nil
	}
	ids, err := known.GroupIds()
	if err != nil {
		return nil, err
	}
	var groups []int
	for _, id := range append([]string{known.Gid}, ids...) {
		gid, err := strconv.Atoi(id)
		if err != nil {
			return nil, err
		}
		groups = append(groups, gid)
	}
	return groups, nil
}
