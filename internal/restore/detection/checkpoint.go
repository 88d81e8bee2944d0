package detection

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/journal"
)

// checkpoint is the content of a checkpoint file. The row in the table node has the same Number and Token.
type checkpoint struct {
	Node     uuid.UUID       `json:"node"`
	Number   int64           `json:"number"`
	Token    uuid.UUID       `json:"token"`
	MarkedAt time.Time       `json:"marked_at"`
	Numbers  []journal.Lease `json:"numbers,omitempty"`
	Logged   bool            `json:"logged,omitempty"` // see LastUnlogged
}

// coveredUntil returns the time after which acknowledgements may have been committed later than the checkpoint. It
// allows for the error in the gateway's estimate of the database clock.
func (c checkpoint) coveredUntil() time.Time { return c.MarkedAt.Add(-time.Second) }

// durableState is the latest checkpoint that is known to be durable, and the server that confirmed it.
type durableState struct {
	checkpoint  checkpoint
	identity    uuid.UUID // of the database
	serverStart time.Time // identifies the server process
}

// load verifies the database against this gateway's checkpoint file. Without a usable file, it registers a new gateway,
// unless the database has been replaced by a new one, or an embedded one has been copied.
func (m *Mark) load(ctx context.Context) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	var identity uuid.UUID
	err := m.conn.QueryRow(ctx, `select identity from database_identity`).Scan(&identity)
	if err != nil {
		return fmt.Errorf("read the database ID: %w", err)
	}
	saved, err := readCheckpoint(m.file(identity))
	switch {
	case err == nil:
		if err := m.verify(ctx, m.conn, &durableState{checkpoint: saved, identity: identity}); err != nil {
			return err
		}
		return m.adoptUnsaved(ctx)
	case !errors.Is(err, os.ErrNotExist):
		m.Log.Warn("the checkpoint file is unreadable and will be recreated", "file", m.file(identity), "err", err)
	}
	others, err := otherCheckpoints(m.Dir, identity)
	if err != nil {
		return err
	}
	replaced := m.Alone && len(others) > 0
	if m.Alone && !replaced { // a row without a file means that the database was copied or moved
		if err := m.conn.QueryRow(ctx, `select exists (select from node)`).Scan(&replaced); err != nil {
			return err
		}
	}
	if !m.Alone && len(others) > 0 { // a new database, or one in which another gateway has noticed that
		if err := m.conn.QueryRow(ctx, `
			select not exists (select from node) or exists (select from node_return where back_to is null)`).Scan(&replaced); err != nil {
			return err
		}
	}
	if replaced {
		return m.handleRestore(ctx, m.conn, &durableState{checkpoint: checkpoint{Node: m.NewID(), Token: m.NewID()}, identity: identity}, nil)
	}
	if len(others) > 0 {
		m.Log.Warn("this data directory was previously used with a different database", "marks", others)
	}
	return m.register(ctx, identity)
}

// register records this gateway under a new ID.
func (m *Mark) register(ctx context.Context, identity uuid.UUID) error {
	k := &durableState{checkpoint: checkpoint{Node: m.NewID(), Token: m.NewID()}, identity: identity}
	m.unconfirmed.Store(false)
	err := m.conn.QueryRow(ctx, `
		insert into node (node_id, number, own_number, token, marked_at) values ($1, $2, $2, $3, clock_timestamp())
		returning marked_at, pg_postmaster_start_time()`, k.checkpoint.Node, k.checkpoint.Number, k.checkpoint.Token).Scan(&k.checkpoint.MarkedAt, &k.serverStart)
	if err == nil && m.unconfirmed.Load() {
		err = errUnconfirmed
	}
	if err != nil {
		return fmt.Errorf("write the database checkpoint: %w", err)
	}
	m.durable.Store(k)
	m.nextToken = uuid.Nil
	return nil
}

var (
	errUnconfirmed = errors.New("the commit was not confirmed by the standby")
	errChanged     = errors.New("the database changed while the checkpoint was being written")
)

// advance writes a checkpoint to the database and then, once it is durable, to the file.
func (m *Mark) advance(ctx context.Context) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()
	// Behind a pooler, the connection can outlive its server. A checkpoint vouches for all earlier acknowledgements,
	// so it must be written only to a server that has been checked for them.
	if err := m.verify(ctx, m.conn, m.durable.Load()); err != nil {
		return err
	}
	k := m.durable.Load()
	if m.nextToken == uuid.Nil { // during a failover, any of several failed attempts may turn out to have committed
		m.nextToken = m.NewID()
	}
	next := checkpoint{Node: k.checkpoint.Node, Number: k.checkpoint.Number + 1, Token: m.nextToken, Numbers: m.Numbers(),
		Logged: m.Receipts != ""}
	m.unconfirmed.Store(false)
	err := m.conn.QueryRow(ctx, `
		update node set number = $2 + 1, token = $3, marked_at = clock_timestamp(),
			own_number = $2 + 1, `+keepEarlier+`
		where node_id = $1 and (number = $2 and token = $4 or number = $2 + 1 and token = $3)
			and pg_postmaster_start_time() = $5
		returning marked_at`, k.checkpoint.Node, k.checkpoint.Number, next.Token, k.checkpoint.Token, k.serverStart).Scan(&next.MarkedAt)
	if errors.Is(err, pgx.ErrNoRows) {
		return m.handleConflict(ctx, k)
	}
	if err == nil && m.unconfirmed.Load() {
		err = errUnconfirmed
	}
	if err != nil {
		return fmt.Errorf("write the database checkpoint: %w", err)
	}
	m.durable.Store(&durableState{next, k.identity, k.serverStart})
	m.nextToken = uuid.Nil
	m.recent.dropBefore(next.coveredUntil())
	if m.distrusted {
		m.distrusted = false
		m.Stands(true)
	}
	if err = writeCheckpoint(m.file(k.identity), next); err != nil { // the previous file remains valid
		m.Log.Error("failed to write the local checkpoint; a database restore to a point after the previous checkpoint will not be detected", "err", err)
	}
	return m.reportDisks(ctx, err)
}

// handleConflict handles a row that is not as this process left it. If the row is ahead, another gateway uses the same ID
// because the data directory was copied, and this gateway takes a new one.
func (m *Mark) handleConflict(ctx context.Context, k *durableState) error {
	c, err := m.compare(ctx, m.conn, k)
	if err != nil {
		return err
	}
	if c.restored || !c.serverStart.Equal(k.serverStart) {
		return errChanged // the next check handles it
	}
	m.Log.Warn("another gateway uses this gateway ID, probably from a copied data directory; switching to a new ID", "dir", m.Dir)
	return m.register(ctx, k.identity)
}

// keepEarlier is an assignment that keeps the time of a checkpoint that an earlier release wrote. Such a release does not
// advance own_number. Package conversion reads both columns.
const keepEarlier = `earlier_at = case when node.own_number = node.number then node.earlier_at else node.marked_at end`
