// Package node detects that the database has been restored to an earlier state. Each gateway writes a checkpoint (a
// mark) both to a row in the database and to a file in its data directory. If the row is older than the file, a backup
// or snapshot was restored, or a lagging standby was promoted. The gateway then puts outbound delivery on hold, skips
// ahead in its acknowledgement control numbers, and clears its caches.
//
// The file is written only after the row's commit is durable, so failover to a synchronous standby is not mistaken for
// a restore. Whenever the server has changed or restarted, the gateway also checks that the database contains the
// messages acknowledged since the last checkpoint. The WAL timeline is not used, because it changes both after a
// lossless promotion and after point-in-time recovery.
//
// The package owns the tables node, node_return and database_identity.
package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/edigw/edigw/journal"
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
	// Numbers returns the control numbers leased by this process, which are saved in the checkpoint file.
	Numbers func() []journal.Lease
	// Stands is called with true when the checkpoint connection is established, and with false when it is lost. Once
	// the connection is lost, cached database state cannot be trusted.
	Stands func(stands bool)
	NewID  func() uuid.UUID

	Every time.Duration // interval between checkpoints; 0 means 5 seconds
}

// Mark is this process's checkpoint of the database.
type Mark struct {
	Options
	lock *os.File // of the slot
	slot int

	known atomic.Pointer[known] // nil before begin

	mu    sync.Mutex // who changes known, with the database and the file
	tried uuid.UUID  // token of the next checkpoint, once an attempt to write it may have committed
	// distrusted is set from the discovery of a restore until the next checkpoint. It is guarded by mu.
	distrusted bool

	recent recent

	conn   *pgx.Conn // Run's
	warned atomic.Bool
}

// known is what was durable when the database last answered.
type known struct {
	at       mark
	identity uuid.UUID // of the database
	server   time.Time // when its server was started
}

// mark is the file.
type mark struct {
	Node     uuid.UUID       `json:"node"`
	Number   int64           `json:"number"`
	Token    uuid.UUID       `json:"token"`
	MarkedAt time.Time       `json:"marked_at"`
	Numbers  []journal.Lease `json:"numbers,omitempty"`
}

// uncovered returns the time from which acknowledgements may have been committed after the checkpoint. It allows for
// the error in the gateway's estimate of the database clock.
func (at mark) uncovered() time.Time { return at.MarkedAt.Add(-time.Second) }

const (
	every     = 5 * time.Second
	beatTime  = 5 * time.Second
	checkTime = 5 * time.Second
	// staleAfter is how old a mark may be that says something of a database that others use
	// too: rows are kept for longer.
	staleAfter = 90 * 24 * time.Hour
)

// Open compares the database with the checkpoint of an earlier process, handles any restore that it detects, and writes
// a new checkpoint.
func Open(ctx context.Context, o Options) (*Mark, error) {
	if o.Every == 0 {
		o.Every = every
	}
	m := &Mark{Options: o}
	if err := m.open(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("open the checkpoint in %s: %w", o.Dir, err), m.release())
	}
	return m, nil
}

func (m *Mark) open(ctx context.Context) (err error) {
	if m.lock, m.slot, err = takeSlot(m.Dir); err != nil {
		return err
	}
	m.Stands(false)
	if err := m.connect(ctx); err != nil {
		return err
	}
	if err := m.begin(ctx); err != nil {
		return err
	}
	if err := m.beat(ctx); err != nil { // Run tries again; nothing is answered from memory until then
		m.Log.Warn("failed to write the first checkpoint", "err", err)
		return m.conn.Close(ctx)
	}
	m.Stands(true)
	return nil
}

// connect opens the mark's own connection.
func (m *Mark) connect(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, checkTime)
	defer cancel()
	c := m.Conn.Copy()
	if m.BeforeConnect != nil {
		if err := m.BeforeConnect(ctx, c); err != nil {
			return fmt.Errorf("connect to the database: %w", err)
		}
	}
	c.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) {
		if n.Code == "01000" && n.SeverityUnlocalized == "WARNING" {
			m.warned.Store(true) // the wait for a standby was cancelled
		}
	}
	conn, err := pgx.ConnectConfig(ctx, c)
	if err != nil {
		return fmt.Errorf("connect to the database: %w", err)
	}
	m.conn = conn
	return nil
}

// begin finds this gateway's mark of the database, or makes one.
func (m *Mark) begin(ctx context.Context) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	var now time.Time
	var identity uuid.UUID
	err := m.conn.QueryRow(ctx, `select identity, clock_timestamp() from database_identity`).Scan(&identity, &now)
	if err != nil {
		return fmt.Errorf("read the database ID: %w", err)
	}
	at, err := readMark(m.file(identity))
	switch {
	case err == nil && (m.Alone || now.Sub(at.MarkedAt) < staleAfter):
		return m.settle(ctx, m.conn, &known{at: at, identity: identity})
	case err != nil && !errors.Is(err, os.ErrNotExist):
		m.Log.Warn("the checkpoint file is unreadable and will be recreated", "file", m.file(identity), "err", err)
	}
	others, err := otherMarks(m.Dir, identity)
	if err != nil {
		return err
	}
	strange := m.Alone && len(others) > 0
	if m.Alone && !strange { // it was marked elsewhere: its folder was copied or moved
		if err := m.conn.QueryRow(ctx, `select exists (select from node)`).Scan(&strange); err != nil {
			return err
		}
	}
	if strange {
		return m.wentBack(ctx, m.conn, &known{at: mark{Node: m.NewID(), Token: m.NewID()}, identity: identity}, nil)
	}
	if len(others) > 0 {
		m.Log.Warn("this data directory was previously used with a different database", "marks", others)
	}
	return m.register(ctx, identity)
}

// register records this gateway under a new ID.
func (m *Mark) register(ctx context.Context, identity uuid.UUID) error {
	k := &known{at: mark{Node: m.NewID(), Token: m.NewID()}, identity: identity}
	m.warned.Store(false)
	err := m.conn.QueryRow(ctx, `
		insert into node (node_id, number, token, marked_at) values ($1, $2, $3, clock_timestamp())
		returning marked_at, pg_postmaster_start_time()`, k.at.Node, k.at.Number, k.at.Token).Scan(&k.at.MarkedAt, &k.server)
	if err == nil && m.warned.Load() {
		err = errUnconfirmed
	}
	if err != nil {
		return fmt.Errorf("write the database checkpoint: %w", err)
	}
	m.known.Store(k)
	m.tried = uuid.Nil
	return nil
}

var (
	errUnconfirmed = errors.New("the commit was not confirmed by the standby")
	errChanged     = errors.New("the database changed while the checkpoint was being written")
)

// beat writes a checkpoint to the database and then, once it is durable, to the file.
func (m *Mark) beat(ctx context.Context) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, beatTime)
	defer cancel()
	// Behind a pooler, the connection can outlive its server. A checkpoint vouches for all earlier acknowledgements,
	// so it must be written only to a server that has been checked for them.
	if err := m.settle(ctx, m.conn, m.known.Load()); err != nil {
		return err
	}
	k := m.known.Load()
	if m.tried == uuid.Nil { // during a failover, any of several failed attempts may turn out to have committed
		m.tried = m.NewID()
	}
	next := mark{Node: k.at.Node, Number: k.at.Number + 1, Token: m.tried, Numbers: m.Numbers()}
	m.warned.Store(false)
	err := m.conn.QueryRow(ctx, `
		update node set number = $2 + 1, token = $3, marked_at = clock_timestamp()
		where node_id = $1 and (number = $2 and token = $4 or number = $2 + 1 and token = $3)
			and pg_postmaster_start_time() = $5
		returning marked_at`, k.at.Node, k.at.Number, next.Token, k.at.Token, k.server).Scan(&next.MarkedAt)
	if errors.Is(err, pgx.ErrNoRows) {
		return m.displaced(ctx, k)
	}
	if err == nil && m.warned.Load() {
		err = errUnconfirmed
	}
	if err != nil {
		return fmt.Errorf("write the database checkpoint: %w", err)
	}
	m.known.Store(&known{next, k.identity, k.server})
	m.tried = uuid.Nil
	m.recent.dropBefore(next.uncovered())
	if m.distrusted {
		m.distrusted = false
		m.Stands(true)
	}
	if err := writeMark(m.file(k.identity), next); err != nil { // the previous file remains valid
		m.Log.Error("failed to write the local checkpoint; a database restore to a point after the previous checkpoint will not be detected", "err", err)
	}
	return nil
}

// displaced handles a row that is not as this process left it. If the row is ahead, another gateway uses the same ID
// because the data directory was copied, and this gateway takes a new one.
func (m *Mark) displaced(ctx context.Context, k *known) error {
	back, err := m.compare(ctx, m.conn, k)
	if err != nil {
		return err
	}
	if back.is || !back.server.Equal(k.server) {
		return errChanged // the next check handles it
	}
	m.Log.Warn("another gateway uses this gateway ID, probably from a copied data directory; switching to a new ID", "dir", m.Dir)
	return m.register(ctx, k.identity)
}

// Run writes checkpoints until ctx ends. As long as the checkpoint connection stays open, the database cannot have
// been restored.
func (m *Mark) Run(ctx context.Context) {
	for ctx.Err() == nil {
		err := m.stay(ctx)
		if ctx.Err() != nil {
			break
		}
		m.Stands(false)
		m.Log.Debug("the checkpoint connection was lost", "err", err)
		_ = m.conn.Close(ctx) // it is of no use any more
		m.again(ctx)
	}
}

// stay goes on while the connection stands.
func (m *Mark) stay(ctx context.Context) error {
	for {
		wait, cancel := context.WithTimeout(ctx, m.Every)
		_, err := m.conn.WaitForNotification(wait) // none comes: it ends with the connection, or the time
		expired := wait.Err() != nil
		cancel()
		if err != nil && !expired || ctx.Err() != nil {
			return err
		}
		if err := m.beat(ctx); err != nil {
			return err
		}
	}
}

// again connects until a mark is set, or ctx ends.
func (m *Mark) again(ctx context.Context) {
	for pause := 100 * time.Millisecond; ; pause = min(2*pause, 2*time.Second) {
		err := m.connect(ctx)
		if err == nil {
			if err = m.Check(ctx, m.conn); err == nil {
				err = m.beat(ctx)
			}
			if err == nil {
				m.Stands(true)
				return
			}
			_ = m.conn.Close(ctx) // it is given up either way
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
		if err := m.beat(ctx); err != nil {
			m.Log.Warn("failed to write the final checkpoint", "err", err)
		}
	}
	return m.release()
}

func (m *Mark) release() error {
	if m.conn != nil {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		_ = m.conn.Close(ctx) // nothing was left undone on it
	}
	if m.lock != nil {
		return m.lock.Close()
	}
	return nil
}
