//go:build unix

package embeddedpg

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"

	"github.com/edigw/edigw/internal/platform/durable"
	"github.com/edigw/edigw/internal/platform/owner"
)

// account is the operating system user that the server runs as. PostgreSQL refuses to run as root, so root drops to
// postgres, or to nobody if that user does not exist. Any other user runs the server itself.
type account struct {
	name     string
	uid, gid int
	drop     bool
}

// accountFor refuses root in another user's directory, where that user could redirect root with a link.
func accountFor(dir string) (account, error) {
	if me := owner.Current(); me.UID != 0 {
		return account{uid: me.UID, gid: me.GID}, nil
	}
	if u := owner.Of(dir); u.ServedByRoot() {
		return account{}, fmt.Errorf("the directory belongs to user %s: run this command as that user", u)
	}
	for _, name := range []string{"postgres", "nobody"} {
		u, err := user.Lookup(name)
		if err != nil {
			continue
		}
		uid, err := strconv.Atoi(u.Uid)
		if err != nil {
			return account{}, fmt.Errorf("user %s: %w", name, err)
		}
		gid, err := strconv.Atoi(u.Gid)
		if err != nil {
			return account{}, fmt.Errorf("user %s: %w", name, err)
		}
		return account{name: name, uid: uid, gid: gid, drop: true}, nil
	}
	return account{}, errors.New("PostgreSQL cannot run as root, and there is no user named \"postgres\" or " +
		"\"nobody\": run the gateway as another user")
}

// attributes runs a child as the account, in its own process group. Ctrl-C then reaches only the gateway, which stops
// the server after the last delivery is answered.
func (a account) attributes() *syscall.SysProcAttr {
	attr := &syscall.SysProcAttr{Setpgid: true}
	if a.drop {
		attr.Credential = &syscall.Credential{Uid: uint32(a.uid), Gid: uint32(a.gid)}
	}
	return attr
}

// makeHome creates the server's directory and checks that the account can traverse its parents. The directory belongs
// to the gateway's user, and only the contents to the account.
func (a account) makeHome(dir string) error {
	mode := os.FileMode(0o700)
	if a.drop {
		mode = 0o711
	}
	if err := durable.MkdirAll(dir, mode); err != nil {
		return err
	}
	if !a.drop {
		return nil
	}
	for d := dir; ; d = filepath.Dir(d) {
		st, err := os.Stat(d)
		if err != nil {
			return err
		}
		if !a.enters(st) {
			return fmt.Errorf("PostgreSQL runs as user %s, which cannot enter %s (mode %04o): "+
				"run chmod o+x on that directory, or choose another data directory, such as /var/lib/edigw", a.name, d, st.Mode().Perm())
		}
		if d == filepath.Dir(d) {
			return nil
		}
	}
}

func (a account) enters(st fs.FileInfo) bool {
	sys, ok := st.Sys().(*syscall.Stat_t)
	if !ok {
		return true
	}
	switch {
	case int(sys.Uid) == a.uid:
		return st.Mode()&0o100 != 0
	case int(sys.Gid) == a.gid:
		return st.Mode()&0o010 != 0
	}
	return st.Mode()&0o001 != 0
}

func (a account) mkdir(path string, mode os.FileMode) error {
	if err := os.Mkdir(path, mode); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return a.own(path)
}

func (a account) write(path string, b []byte) error {
	if err := durable.WriteFile(path, b); err != nil {
		return err
	}
	return a.own(path)
}

func (a account) own(path string) error {
	if !a.drop {
		return nil
	}
	return os.Lchown(path, a.uid, a.gid)
}
