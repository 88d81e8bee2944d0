//go:build unix

package embeddedpg

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
)

// MoveOptions configures a major-version upgrade.
type MoveOptions struct {
	// DataDir is the same directory as Options.DataDir.
	DataDir string

	// Bin is the directory with the binaries of the target version. If it is empty, Move uses the newest installed
	// version. A nonzero Newest sets the highest major version that Move may select. The old binaries are located as in
	// Start.
	Bin    string
	Newest int

	// CheckOnly makes Move check whether the upgrade would succeed, without changing anything.
	CheckOnly bool

	// Log receives the servers' log lines. Nil discards them.
	Log *slog.Logger

	// Say, if not nil, receives one progress line per step.
	Say func(line string)

	// Carried, if not nil, is called with the URL of the new cluster and the system identifier of the old one, after
	// the copy is verified and before the new cluster is put in place.
	Carried func(ctx context.Context, url string, before int64) error

	// Free returns the number of bytes available in a directory. If Free is nil, Move queries the file system.
	Free func(dir string) (uint64, error)

	// Hook, if not nil, is called at each step, so that tests can kill the process there.
	Hook func(point string)
}

// Moved is the result of Move.
type Moved struct {
	From, To int
	Bytes    int64  // size of the copied cluster, without its write-ahead log
	Tables   int    // number of tables and indexes whose size was verified
	Kept     string // directory of the intact old cluster; "" if CheckOnly is set
	Finished bool   // Move completed an interrupted upgrade, and only had to move the old cluster aside
}

// move is an upgrade in progress.
type move struct {
	MoveOptions
	dir  string // DataDir
	data string // the old cluster
	in   string // dir/moving: the working directory
	next string // dir/moving/data: the new cluster
	from binaries
	to   binaries
	acct account

	socket  socketDir
	control control // of the old cluster
}

// Move upgrades the cluster to a newer major version with pg_upgrade in copy mode. It holds the directory lock
// throughout, builds the new cluster beside the old one, and finally swaps them atomically. If the process is killed
// before the swap, the old cluster stays in place; if it is killed after the swap, the new cluster is in place. In
// either case, the next Start or Move cleans up. The old cluster is kept. Like Start, Move can fail with *InUseError,
// *VersionError or *NotFoundError.
func Move(ctx context.Context, opts MoveOptions) (Moved, error) {
	dir, err := filepath.Abs(opts.DataDir)
	if err != nil {
		return Moved{}, fmt.Errorf("embedded PostgreSQL: %w", err)
	}
	m := &move{MoveOptions: opts, dir: dir, data: filepath.Join(dir, "data"), in: moving(dir), next: filepath.Join(moving(dir), "data")}
	if m.Log == nil {
		m.Log = slog.New(slog.DiscardHandler)
	}
	if m.Say == nil {
		m.Say = func(string) {}
	}
	if m.Hook == nil {
		m.Hook = func(string) {}
	}
	if m.Free == nil {
		m.Free = freeSpace
	}
	moved, err := m.run(ctx)
	if err != nil {
		return moved, fmt.Errorf("upgrade PostgreSQL in %s: %w", dir, err)
	}
	return moved, nil
}

func (m *move) run(ctx context.Context) (moved Moved, err error) {
	if m.acct, err = accountFor(m.dir); err != nil {
		return moved, err
	}
	if _, err := os.Stat(m.dir); errors.Is(err, fs.ErrNotExist) {
		return moved, m.none()
	}
	lock, err := lockDir(m.dir)
	if err != nil {
		return moved, err
	}
	defer func() { err = errors.Join(err, unlockDir(lock)) }()
	left, err := settle(ctx, m.dir, m.Log)
	if err != nil {
		return moved, err
	}
	major, err := clusterVersion(m.data)
	switch {
	case err != nil:
		return moved, err
	case major == 0:
		return moved, m.none()
	}
	if left.kept != "" {
		old, err := clusterVersion(left.kept)
		return Moved{From: old, To: major, Kept: left.kept, Finished: true}, err
	}
	if err := m.choose(major); err != nil {
		return moved, err
	}
	moved = Moved{From: m.from.major, To: m.to.major}
	m.Say(fmt.Sprintf("upgrading PostgreSQL %d in %s to PostgreSQL %d, using the binaries in %s", m.from.major, m.data, m.to.major, m.to.dir))
	if err := m.movable(); err != nil {
		return moved, err
	}
	if moved.Bytes, err = m.room(); err != nil {
		return moved, err
	}
	defer func() { // always remove the working directory
		if err != nil && moved.Kept == "" {
			err = fmt.Errorf("%w\nnothing was changed: the PostgreSQL %d cluster is intact", err, m.from.major)
		}
		_, clear := settle(context.WithoutCancel(ctx), m.dir, m.Log)
		err = errors.Join(err, clear)
	}()
	if err := m.prepare(); err != nil {
		return moved, err
	}
	defer func() { err = errors.Join(err, m.socket.remove()) }()
	was, err := m.old(ctx)
	if err != nil {
		return moved, err
	}
	m.Hook("old looked at")
	if err := m.fresh(ctx); err != nil {
		return moved, err
	}
	m.Hook("new made")
	if err := m.settingsFit(ctx); err != nil {
		return moved, err
	}
	if err := m.pgUpgrade(ctx, "--check"); err != nil {
		return moved, err
	}
	m.Say("pg_upgrade --check passed")
	m.Hook("checked")
	moved.Tables = len(was)
	if m.CheckOnly {
		return moved, nil
	}
	if err := m.pgUpgrade(ctx); err != nil {
		return moved, err
	}
	m.Say("pg_upgrade copied the cluster")
	m.Hook("copied")
	if err := m.sums(ctx); err != nil {
		return moved, err
	}
	if err := m.settings(); err != nil {
		return moved, err
	}
	m.Hook("settings carried")
	if err := m.new(ctx, was); err != nil {
		return moved, err
	}
	m.Say(fmt.Sprintf("verified the sizes of %d tables and indexes, and rebuilt the statistics", len(was)))
	m.Hook("new looked at")
	// This is the last point at which the upgrade can be cancelled.
	if err := ctx.Err(); err != nil {
		return moved, err
	}
	moved.Kept, err = m.change()
	return moved, err
}

func (m *move) none() error {
	return errors.New("no embedded PostgreSQL cluster found; to upgrade an external server, run pg_upgrade on that server")
}

// prepare creates the working directory. Only data and work belong to the server's account.
func (m *move) prepare() (err error) {
	if err := m.acct.makeHome(m.in); err != nil {
		return err
	}
	if err := m.acct.mkdir(filepath.Join(m.in, "work"), 0o700); err != nil {
		return err
	}
	// A separate socket keeps CLI commands from connecting during the upgrade.
	m.socket, err = makeSocketDir(m.in, m.acct)
	return err
}
