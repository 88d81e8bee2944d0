//go:build unix

package embeddedpg

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"syscall"

	"github.com/edigw/edigw/internal/platform/owner"
)

// port only names the socket file; nothing listens on TCP.
const port = "5432"

// socketLimit is the longest path a Unix socket can have: sun_path is 108
// bytes on Linux, 104 on macOS and the BSDs, with a NUL at the end.
const socketLimit = len(syscall.RawSockaddrUnix{}.Path) - 1

// socketDir is the private directory of the server's socket.
type socketDir struct {
	path  string
	short bool // outside the data directory; removed when the server stops
}

// socketPath returns dir/run or, if the socket path would be too long, a directory in /tmp derived from dir.
func socketPath(dir string) string {
	run := filepath.Join(dir, "run")
	if len(run)+len("/.s.PGSQL.")+len(port) <= socketLimit {
		return run
	}
	sum := sha256.Sum256([]byte(dir + "\x00" + strconv.Itoa(owner.Of(dir, filepath.Dir(dir)).UID)))
	return fmt.Sprintf("/tmp/edigw-%x", sum[:8])
}

func makeSocketDir(dir string, acct account) (socketDir, error) {
	s := socketDir{path: socketPath(dir)}
	s.short = filepath.Dir(s.path) != dir
	if err := acct.mkdir(s.path, 0o700); err != nil {
		return s, err
	}
	// /tmp is shared, so a directory prepared by another user is rejected.
	st, err := os.Lstat(s.path)
	if err != nil {
		return s, err
	}
	sys, ok := st.Sys().(*syscall.Stat_t)
	if !st.IsDir() || st.Mode().Perm() != 0o700 || !ok || int(sys.Uid) != acct.uid {
		return s, fmt.Errorf("socket directory %s must belong to the user that runs PostgreSQL and have mode 0700: remove the directory so that it can be recreated", s.path)
	}
	return s, nil
}

// clear removes the socket and socket lock of a killed server, since the PID in the lock may have been reused. The
// caller holds the directory lock and has checked that no server is running.
func (s socketDir) clear() error {
	for _, name := range []string{".s.PGSQL." + port + ".lock", ".s.PGSQL." + port} {
		if err := os.Remove(filepath.Join(s.path, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

func (s socketDir) remove() error {
	if !s.short {
		return nil
	}
	if err := os.RemoveAll(s.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
