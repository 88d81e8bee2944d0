// Package embeddedpg runs the locally installed PostgreSQL as a child process, for gateways without a database URL.
//
// The server listens only on a Unix socket in a private directory. The package never deletes a data directory: a
// cluster of another major version is an error, and Move upgrades such a cluster on request while keeping the old copy.
// The package downloads nothing and can be used by a process that runs as root. These requirements rule out the
// fergusstrange/embedded-postgres library.
package embeddedpg

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/edigw/edigw/internal/platform/durable"
)

// User and Database are the role and the database that Start creates.
const (
	User     = "edigw"
	Database = "edigw"
)

// Options configures Start.
type Options struct {
	// DataDir holds data/ (the cluster), run/ (the socket), the password and the lock. It is created if necessary.
	DataDir string

	// Bin is the directory with postgres and initdb. If it is empty, Start uses EDIGW_PG_BIN, or searches PATH and the
	// usual installation directories.
	Bin string

	// Log receives the server's log lines. Nil discards them.
	Log *slog.Logger

	// Existing makes Start fail with ErrNoCluster instead of creating a cluster.
	Existing bool

	// Yields promises that the caller stops the server as soon as [Server.Wanted] reports true.
	Yields bool

	// Preempts makes Start ask a process that set Yields for the directory, and wait until it is free.
	Preempts bool

	// Unsafe disables durability and password authentication. It is for tests only.
	Unsafe bool

	// Settings are server parameters that override the defaults.
	Settings map[string]string
}

// Server is a running PostgreSQL server.
type Server struct {
	dir    string
	data   string // the cluster: dir/data, except during an upgrade
	url    string
	child  atomic.Pointer[child] // replaced by a restart
	lock   *os.File
	socket socketDir
	log    *slog.Logger

	created bool // Start has just run initdb
	// boot starts postgres on the existing cluster. It is a pointer so that Server stays comparable.
	boot *func(context.Context) error

	launching sync.Mutex  // held during a restart and by Stop
	closed    atomic.Bool // Stop has been called

	stopping sync.Once
	stopped  error
}

// ErrNoCluster reports that a directory has no cluster, and Options.Existing forbids creating one.
var ErrNoCluster = errors.New("there is no database")

// silence limits how long a started server may stay unreachable. A server in recovery is awaited for as long as the
// context allows, because killing it only prolongs the next recovery.
const silence = time.Minute

// Start creates the cluster if necessary, starts it and waits until it accepts connections. It returns *InUseError if
// another process holds the directory, *VersionError if the cluster's major version is not installed, and
// *NotFoundError if PostgreSQL is not installed. In these cases nothing is changed.
func Start(ctx context.Context, opts Options) (*Server, error) {
	if opts.DataDir == "" {
		return nil, errors.New("embedded PostgreSQL: no data directory given")
	}
	dir, err := filepath.Abs(opts.DataDir)
	if err != nil {
		return nil, fmt.Errorf("embedded PostgreSQL: %w", err)
	}
	s := &Server{dir: dir, data: filepath.Join(dir, "data"), log: opts.Log}
	if s.log == nil {
		s.log = slog.New(slog.DiscardHandler)
	}
	if err := s.start(ctx, opts); err != nil {
		return nil, fmt.Errorf("embedded PostgreSQL in %s: %w", dir, err)
	}
	return s, nil
}

func (s *Server) start(ctx context.Context, opts Options) (err error) {
	acct, err := accountFor(s.dir)
	if err != nil {
		return err
	}
	if err := notCutOff(s.dir); err != nil {
		return err
	}
	if opts.Existing && !HasCluster(s.dir) {
		return ErrNoCluster
	}
	bin, err := s.find(opts.Bin)
	if err != nil {
		return err
	}
	if err := acct.makeHome(s.dir); err != nil {
		return err
	}
	if s.lock, err = lockFor(ctx, s.dir, opts); err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, unlockDir(s.lock))
		}
	}()
	left, err := settle(ctx, s.dir, s.log)
	if err != nil {
		return err
	}
	if left.was { // the cluster may be of another version now
		if bin, err = s.find(opts.Bin); err != nil {
			return err
		}
	}
	version, err := clusterVersion(s.data)
	if err != nil {
		return err
	}
	s.created = version == 0
	if err := initCluster(ctx, s.dir, bin, acct, opts.Unsafe); err != nil {
		return err
	}
	if s.url, err = connection(s.dir, socketPath(s.dir)); err != nil {
		return err
	}
	boot := func(ctx context.Context) (err error) {
		if s.socket, err = makeSocketDir(s.dir, acct); err != nil {
			return err
		}
		if err := clearStalePid(ctx, s.data, s.log); err != nil {
			return err
		}
		if err := s.socket.clear(); err != nil {
			return err
		}
		return s.launch(ctx, bin, acct, opts)
	}
	s.boot = &boot
	return boot(ctx)
}

// HasCluster reports whether dir has a cluster, possibly in an interrupted upgrade. It also reports true if it cannot tell.
func HasCluster(dir string) bool {
	for _, path := range []string{filepath.Join(dir, "data", "PG_VERSION"), moving(dir)} {
		if _, err := os.Lstat(path); !errors.Is(err, fs.ErrNotExist) {
			return true
		}
	}
	return false
}

// SocketFile returns the path of the Unix socket on which the server in dir listens while it runs.
func SocketFile(dir string) (string, error) {
	abs, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	return filepath.Join(socketPath(abs), ".s.PGSQL."+port), nil
}

// find gives the installation that fits the cluster.
func (s *Server) find(bin string) (binaries, error) {
	version, err := clusterVersion(s.data)
	if err != nil {
		return binaries{}, err
	}
	found, err := find(bin, version)
	if mismatch, ok := errors.AsType[*VersionError](err); ok {
		mismatch.DataDir = s.data
	}
	return found, err
}

// launch starts postgres and waits until it is ready. postgres refuses to start while backends of a killed postmaster
// are attached to the shared memory, and a busy backend does not notice the death of its parent. launch kills such
// backends and retries; crash recovery then restores every committed transaction.
func (s *Server) launch(ctx context.Context, bin binaries, acct account, opts Options) error {
	args := append([]string{"-D", s.data, "-k", s.socket.path}, settings(opts)...)
	for begun := time.Now(); ; {
		c, err := startChild(bin.postgres(), args, s.data, acct, s.log)
		if err != nil {
			return err
		}
		s.child.Store(c)
		err = s.ready(ctx)
		if err == nil {
			return nil
		}
		c.kill()
		orphans := strings.Contains(c.tail.String(), "shared memory block")
		if !orphans || time.Since(begun) > stopping || ctx.Err() != nil {
			return err
		}
		for _, pid := range backendsIn(s.data) {
			s.log.Warn("killing an orphaned PostgreSQL process", "pid", pid)
			if err := syscall.Kill(pid, syscall.SIGKILL); err != nil && !signalled(err) {
				return fmt.Errorf("kill orphaned PostgreSQL process %d: %w", pid, err)
			}
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// URL returns the connection URL of the database, for pgx and libpq.
func (s *Server) URL() string { return s.url }

// Pid returns the process ID of the postmaster.
func (s *Server) Pid() int { return s.child.Load().cmd.Process.Pid }

// Exited returns a channel that is closed when the current postgres process exits for any reason.
func (s *Server) Exited() <-chan struct{} { return s.child.Load().exited }

// Err returns the reason why postgres exited. It is nil while postgres runs and after a clean stop.
func (s *Server) Err() error {
	c := s.child.Load()
	select {
	case <-c.exited:
		return c.failure()
	default:
		return nil
	}
}

// Stop performs a fast shutdown, which rolls back open transactions and writes a checkpoint. If ctx ends first, it
// forces an immediate shutdown, and the next start recovers from the write-ahead log. Stop may be called repeatedly
// and after the server has exited.
func (s *Server) Stop(ctx context.Context) error {
	s.stopping.Do(func() {
		s.closed.Store(true)
		s.launching.Lock()
		defer s.launching.Unlock()
		c := s.child.Load()
		err := c.stop(ctx)
		c.settle()
		s.stopped = errors.Join(err, s.socket.remove())
		if s.lock != nil { // else who moves the cluster holds it
			s.stopped = errors.Join(s.stopped, unlockDir(s.lock))
		}
	})
	return s.stopped
}

// URL returns the connection URL of the server in dataDir, without connecting. The error wraps fs.ErrNotExist if there
// is no cluster.
func URL(dataDir string) (string, error) {
	dir, err := filepath.Abs(dataDir)
	if err != nil {
		return "", fmt.Errorf("embedded PostgreSQL: %w", err)
	}
	if _, err := os.Stat(filepath.Join(dir, "data", "PG_VERSION")); err != nil {
		return "", fmt.Errorf("embedded PostgreSQL: %w", err)
	}
	return connection(dir, socketPath(dir))
}

func connection(dir, socket string) (string, error) {
	u := url.URL{Scheme: "postgres", User: url.User(User), Path: "/" + Database}
	password, err := os.ReadFile(passwordFile(dir))
	switch {
	case err == nil:
		u.User = url.UserPassword(User, strings.TrimSpace(string(password)))
	case !errors.Is(err, fs.ErrNotExist): // an unsafe server has none
		return "", fmt.Errorf("password: %w", err)
	}
	u.RawQuery = url.Values{"host": {socket}, "port": {port}, "sslmode": {"disable"}}.Encode()
	return u.String(), nil
}

func passwordFile(dir string) string { return filepath.Join(dir, "password") }

// newPassword keeps a random password of 192 bits where only the gateway's own
// user can read it, and returns it. A password that is there stays.
func newPassword(dir string) (string, error) {
	if old, err := os.ReadFile(passwordFile(dir)); err == nil && len(old) > 0 {
		return strings.TrimSpace(string(old)), nil
	}
	b := make([]byte, 24)
	if _, err := rand.Read(b); err != nil {
		return "", err
	}
	password := hex.EncodeToString(b)
	return password, durable.WriteFile(passwordFile(dir), []byte(password+"\n"))
}

func signalled(err error) bool {
	return errors.Is(err, os.ErrProcessDone) || errors.Is(err, syscall.ESRCH)
}
