package detection

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/edigw/edigw/internal/store/journal"
)

// Options configures a Mark.
type Options struct {
	Dir   string          // directory of the checkpoint files
	Alone bool            // the database is embedded and used by no other gateway
	Conn  *pgx.ConnConfig // settings of the dedicated checkpoint connection
	Log   *slog.Logger

	// BeforeConnect may adjust a copy of Conn before each connection attempt, as in a pgxpool.Config. It may be nil.
	BeforeConnect func(context.Context, *pgx.ConnConfig) error

	// Receipts is the directory of the receipt log. It may be empty. If it is set, acknowledgements that an earlier
	// process sent after its last checkpoint are also checked.
	Receipts string
	// Lost reports whether the database lacks anything else that was recorded for it since a time. It may be nil.
	Lost func(ctx context.Context, conn *pgx.Conn, database uuid.UUID, since time.Time) (bool, error)
	// Numbers returns the control numbers leased by this process, which are saved in the checkpoint file.
	Numbers func() []journal.Lease
	// Stands is called with true when the checkpoint connection is established, and with false when it is lost. Once
	// the connection is lost, cached database state cannot be trusted.
	Stands func(stands bool)
	NewID  func() uuid.UUID
	// LowSpace returns the directories whose lack of space makes the gateway refuse deliveries, or "". It may be nil.
	LowSpace func() string

	Every time.Duration // interval between checkpoints; 0 means 5 seconds
}

// Mark maintains this process's checkpoint of the database.
type Mark struct {
	Options
	lock *os.File // holds the lock on the slot
	slot int

	durable atomic.Pointer[durableState] // nil until load has run

	mu        sync.Mutex // serialises changes to durable, the row and the file
	nextToken uuid.UUID  // token of the next checkpoint, once an attempt to write it may have committed
	// distrusted is set from the discovery of a restore until the next checkpoint. It is guarded by mu.
	distrusted bool
	// disksHealthy is set once the row is known to show no disk problem. It is guarded by mu.
	disksHealthy bool

	recent   recent
	restores atomic.Int64 // see Restores

	conn        *pgx.Conn   // used by Open, Run and Close, one at a time
	unconfirmed atomic.Bool // the server warned that a standby has not confirmed the last commit
}

const (
	defaultInterval = 5 * time.Second
	writeTimeout    = 5 * time.Second
	checkTimeout    = 5 * time.Second
)

// Open compares the database with the checkpoint of an earlier process, handles any restore that it detects, and writes
// a new checkpoint.
func Open(ctx context.Context, o Options) (*Mark, error) {
	o.Every = cmp.Or(o.Every, defaultInterval)
	m := &Mark{Options: o}
	if err := m.open(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("open the checkpoint in %s: %w", o.Dir, err), m.release())
	}
	return m, nil
}

func (m *Mark) open(ctx context.Context) (err error) {
	if m.lock, m.slot, err = lockSlot(m.Dir); err != nil {
		return err
	}
	m.Stands(false)
	if err := m.connect(ctx); err != nil {
		return err
	}
	if err := m.load(ctx); err != nil {
		return err
	}
	if err := m.advance(ctx); err != nil { // Run retries; the caches stay disabled until then
		m.Log.Warn("failed to write the first checkpoint", "err", err)
		return m.conn.Close(ctx)
	}
	m.Stands(true)
	return nil
}

// connect opens the dedicated checkpoint connection.
func (m *Mark) connect(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	c := m.Conn.Copy()
	if m.BeforeConnect != nil {
		if err := m.BeforeConnect(ctx, c); err != nil {
			return fmt.Errorf("connect to the database: %w", err)
		}
	}
	c.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) {
		if n.Code == "01000" && n.SeverityUnlocalized == "WARNING" {
			m.unconfirmed.Store(true) // the wait for a standby was cancelled
		}
	}
	conn, err := pgx.ConnectConfig(ctx, c)
	if err != nil {
		return fmt.Errorf("connect to the database: %w", err)
	}
	m.conn = conn
	return nil
}

// Run writes checkpoints until ctx ends. As long as the checkpoint connection stays open, the database cannot have
// been restored.
func (m *Mark) Run(ctx context.Context) {
	for ctx.Err() == nil {
		err := m.keepAdvancing(ctx)
		if ctx.Err() != nil {
			break
		}
		m.Stands(false)
		m.Log.Debug("the checkpoint connection was lost", "err", err)
		_ = m.conn.Close(ctx) // already broken
		m.reconnect(ctx)
	}
}

// keepAdvancing writes a checkpoint at every interval until the connection fails or ctx ends.
func (m *Mark) keepAdvancing(ctx context.Context) error {
	for {
		wait, cancel := context.WithTimeout(ctx, m.Every)
		_, err := m.conn.WaitForNotification(wait) // nothing notifies; this detects a lost connection at once
		expired := wait.Err() != nil
		cancel()
		if err != nil && !expired || ctx.Err() != nil {
			return err
		}
		// If a shutdown interrupted it, the row could be ahead of the file, and the next start would suspect a copied data directory.
		if err := m.advance(context.WithoutCancel(ctx)); err != nil {
			return err
		}
	}
}

// reconnect retries until it has connected and written a checkpoint, or ctx ends.
func (m *Mark) reconnect(ctx context.Context) {
	for pause := 100 * time.Millisecond; ; pause = min(2*pause, 2*time.Second) {
		err := m.connect(ctx)
		if err == nil {
			if err = m.Check(ctx, m.conn); err == nil {
				err = m.advance(ctx)
			}
			if err == nil {
				m.Stands(true)
				return
			}
			_ = m.conn.Close(ctx) // the next attempt opens a new one
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}

// Close writes a final checkpoint if the database is reachable, and releases the slot in the data directory. It must
// not be called until Run has returned.
func (m *Mark) Close(ctx context.Context) error {
	if m == nil {
		return nil
	}
	if m.conn != nil && !m.conn.IsClosed() {
		if err := m.advance(ctx); err != nil {
			m.Log.Warn("failed to write the final checkpoint", "err", err)
		}
	}
	return m.release()
}

func (m *Mark) release() error {
	if m.conn != nil {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		_ = m.conn.Close(ctx) // no work is pending
	}
	if m.lock != nil {
		// A child process that is being started shares the descriptor, and would keep the lock.
		return errors.Join(syscall.Flock(int(m.lock.Fd()), syscall.LOCK_UN), m.lock.Close())
	}
	return nil
}

// Identity returns the ID of the database.
func (m *Mark) Identity() uuid.UUID { return m.durable.Load().identity }

// ID returns the ID of this gateway.
func (m *Mark) ID() uuid.UUID { return m.durable.Load().checkpoint.Node }
