package pgtest

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/migrations"
	"github.com/jackc/pgx/v5/pgxpool"
)

// newMigratedCluster returns a new directory with a stopped, migrated cluster.
func newMigratedCluster(ctx context.Context) (string, error) {
	kept, err := keptCluster(ctx)
	if err != nil {
		return "", err
	}
	return copyCluster(ctx, kept)
}

// copyCluster copies a stopped cluster to a new directory.
func copyCluster(ctx context.Context, from string) (string, error) {
	dir, err := freshDir()
	if err != nil {
		return "", err
	}
	// cp keeps owners and modes, which os.CopyFS does not.
	for _, name := range []string{"data", "password"} {
		out, err := exec.CommandContext(ctx, "cp", "-a", filepath.Join(from, name), dir).CombinedOutput()
		if err != nil {
			return "", fmt.Errorf("copy the cluster: %w: %s", err, out)
		}
	}
	return dir, nil
}

// keptCluster returns the cached cluster that all copies are made from. It is created once per set of migrations and
// PostgreSQL installation.
func keptCluster(ctx context.Context) (dir string, err error) {
	digest, err := migrations.Digest()
	if err != nil {
		return "", err
	}
	bin, err := embeddedpg.Bin()
	if err != nil {
		return "", err
	}
	root, err := base()
	if err != nil {
		return "", err
	}
	unlock, err := lockFile(filepath.Join(root, "lock"))
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, unlock()) }()

	dir = filepath.Join(root, "kept-"+digest+"-"+filepath.Base(filepath.Dir(bin)))
	complete := filepath.Join(dir, "complete")
	if _, err := os.Stat(complete); err == nil {
		now := time.Now()
		return dir, os.Chtimes(dir, now, now)
	}
	if err := removeOld(root); err != nil {
		return "", err
	}
	if err := os.RemoveAll(dir); err != nil { // left incomplete by a killed process
		return "", err
	}
	pg, err := embeddedpg.Start(ctx, embeddedpg.Options{
		DataDir:  dir,
		Settings: map[string]string{"fsync": "off", "full_page_writes": "off", "synchronous_commit": "off"},
	})
	if err != nil {
		return "", err
	}
	if err := errors.Join(migrate(ctx, pg.URL()), pg.Stop(ctx)); err != nil {
		return "", err
	}
	return dir, os.WriteFile(complete, nil, 0o600)
}

// removeOld removes cached clusters that were not used for two hours.
func removeOld(root string) error {
	kept, err := filepath.Glob(filepath.Join(root, "kept-*"))
	if err != nil {
		return err
	}
	for _, dir := range kept {
		st, err := os.Stat(dir)
		if err != nil {
			return err
		}
		if time.Since(st.ModTime()) < 2*time.Hour {
			continue
		}
		if err := os.RemoveAll(dir); err != nil {
			return err
		}
	}
	return nil
}

func migrate(ctx context.Context, url string) error {
	pool, err := pgxpool.New(ctx, url)
	if err != nil {
		return err
	}
	defer pool.Close()
	return migrations.Up(ctx, pool, slog.New(slog.DiscardHandler))
}

func lockFile(path string) (unlock func() error, err error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f.Close, nil
}

// memory returns a directory for temporary clusters, on tmpfs if possible. A database has hundreds of files, and
// copying them is ten times slower on disk.
func memory() string {
	const dir, needed = "/dev/shm", 2 << 30
	var st syscall.Statfs_t
	if err := syscall.Statfs(dir, &st); err != nil || uint64(st.Bavail)*uint64(st.Bsize) < needed {
		return os.TempDir() // none, or the 64 MB of a container
	}
	return dir
}

// base returns the directory of all test servers of this user.
func base() (string, error) {
	dir := filepath.Join(memory(), "edigw-pgtest-"+strconv.Itoa(os.Geteuid()))
	if err := os.Mkdir(dir, 0o711); err != nil && !errors.Is(err, fs.ErrExist) {
		return "", err
	}
	return dir, nil
}

// freshDir creates a directory inside this process's directory.
func freshDir() (string, error) {
	parent, err := ours()
	if err != nil {
		return "", err
	}
	return open(parent, "pg-")
}

// ours is this process's directory, which is removed after the process exits.
var ours = sync.OnceValues(func() (string, error) {
	root, err := base()
	if err != nil {
		return "", err
	}
	dir, err := open(root, "run-")
	if err != nil {
		return "", err
	}
	return dir, removeAfterUs(dir)
})

// open creates a directory that other users can traverse but not list.
func open(parent, prefix string) (string, error) {
	dir, err := os.MkdirTemp(parent, prefix)
	if err != nil {
		return "", err
	}
	return dir, os.Chmod(dir, 0o711)
}

// removeAfterUs starts a shell that removes dir after this process has exited and postgres has had five seconds to
// stop. Package testing has no exit hook, and a TestMain would not run after a kill.
func removeAfterUs(dir string) error {
	r, w, err := os.Pipe()
	if err != nil {
		return err
	}
	const script = `read -r _
n=0
while ls "$1"/*/data/postmaster.pid >/dev/null 2>&1 && [ $n -lt 50 ]; do sleep 0.1; n=$((n+1)); done
rm -rf "$1"`
	cmd := exec.Command("sh", "-c", script, "sh", dir)
	cmd.Stdin = r
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := errors.Join(cmd.Start(), r.Close()); err != nil {
		return errors.Join(err, w.Close())
	}
	alive = append(alive, w)
	return nil
}

// alive keeps the write ends of removeAfterUs's pipes from being closed by the garbage collector.
var alive []*os.File
