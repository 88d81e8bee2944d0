// Package pgtx provides a pipelined PostgreSQL transaction and classifies database errors by SQLSTATE.
//
// Statements are queued and sent in batches. BEGIN travels with the first batch and COMMIT with the last, so a
// transaction that reads once and then writes takes two round trips.
package pgtx

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// AcquireTimeout bounds the wait for a pooled connection.
const AcquireTimeout = 10 * time.Second

const rollbackTimeout = 5 * time.Second

// Tx is a READ COMMITTED transaction on one pooled connection. It is not safe for concurrent use.
//
// Like a bufio.Writer, a Tx keeps its first error: after one, Flush and Commit send nothing and return it.
type Tx struct {
	// Batch holds the statements for the next Flush or Commit.
	Batch *pgx.Batch
	// Conn is the connection. Call Flush before using it directly, or BEGIN may not have been sent.
	Conn *pgxpool.Conn
	// Hook, if not nil, is called at each fault injection point. See Point.
	Hook func(point string)
	// OnEnd, if not nil, is called once after the connection is released.
	OnEnd func()

	notices *Notices
	open    bool             // BEGIN was sent, and neither COMMIT nor ROLLBACK has completed
	started pgx.BatchResults // of Start, until they have been read
	err     error
}

// Begin acquires a connection and queues BEGIN. The caller must call End. notices and hook may be nil.
func Begin(ctx context.Context, pool *pgxpool.Pool, notices *Notices, hook func(point string)) (*Tx, error) {
	ctx, cancel := context.WithTimeout(ctx, AcquireTimeout)
	defer cancel()
	conn, err := pool.Acquire(ctx)
	if err != nil {
		return nil, fmt.Errorf("connect to the database: %w", err)
	}
	tx := &Tx{Conn: conn, Batch: &pgx.Batch{}, Hook: hook, notices: notices}
	tx.Batch.Queue("begin isolation level read committed")
	return tx, nil
}

// Check fails the transaction if err is not nil. Pass it the result of a function that encodes or streams rows.
func (tx *Tx) Check(err error) { tx.err = cmp.Or(tx.err, err) }

// Flush sends the queued statements and waits for their results.
func (tx *Tx) Flush(ctx context.Context) error {
	if err := tx.Start(ctx); err != nil {
		return err
	}
	return tx.Wait()
}

// Start sends the queued statements without waiting for their results, so that the caller can prepare further ones while
// the server works. The next Wait, Start, Flush or Commit runs their callbacks and returns their error. Conn is busy
// until then.
func (tx *Tx) Start(ctx context.Context) error {
	if tx.Wait() == nil && tx.Batch.Len() > 0 {
		tx.started = tx.send(ctx)
	}
	return tx.err
}

// Wait reads the results of Start, if there are any, and returns the transaction's error.
func (tx *Tx) Wait() error {
	if results := tx.started; results != nil {
		tx.started = nil
		tx.Check(tx.Classify(results.Close()))
	}
	return tx.err
}

// Classify marks the error of a statement on Conn as momentary if the connection has been lost. Call it before End.
func (tx *Tx) Classify(err error) error {
	if err != nil && tx.Conn.Conn().IsClosed() {
		return errors.Join(errConnection, err)
	}
	return err
}

func (tx *Tx) send(ctx context.Context) pgx.BatchResults {
	b := *tx.Batch
	*tx.Batch, tx.open = pgx.Batch{}, true
	tx.Conn.Conn().PgConn().Frontend().Send(reserveFor(&b))
	return tx.Conn.SendBatch(ctx, &b)
}

// Try runs the statements that queue adds inside a savepoint. If they fail, Try rolls back to the savepoint and
// returns their error as failure, and the transaction remains usable. An error that the data did not cause, because
// it is transient or a statement could not even be prepared, is returned as err and ends the transaction.
func (tx *Tx) Try(ctx context.Context, queue func()) (failure, err error) {
	tx.Batch.Queue("savepoint attempt")
	if err := tx.Flush(ctx); err != nil {
		return nil, err
	}
	queue()
	tx.Batch.Queue("release savepoint attempt")
	if failure = tx.Flush(ctx); failure == nil || IsMomentary(failure) || errors.As(failure, &pgx.ErrPreprocessingBatch{}) {
		return nil, failure
	}
	*tx.Batch = pgx.Batch{}
	// Not batched: a batch prepares its statements first, which an aborted transaction rejects.
	_, tx.err = tx.Conn.Exec(ctx, "rollback to savepoint attempt; release savepoint attempt")
	return failure, tx.err
}

// Point marks a fault injection point. If a hook is set, Point flushes and calls it, so that a test can stop the
// process with every earlier statement executed.
func (tx *Tx) Point(ctx context.Context, name string) {
	if tx.Hook != nil && tx.Flush(ctx) == nil {
		tx.Hook(name)
	}
}

// disconnectStates are the SQLSTATE prefixes of a terminated backend and of a pooler that lost its server connection.
// In both cases the transaction may have committed first.
var disconnectStates = []string{"57P01", "57P02", "57P03", "08"}

// Commit sends the queued statements and COMMIT. After ErrUnknownCommit or ErrNotDurable the transaction may have
// taken effect. After any other error it has not.
func (tx *Tx) Commit(ctx context.Context) error {
	tx.Point(ctx, "before commit")
	if tx.Wait() != nil {
		return tx.err
	}
	var tag pgconn.CommandTag
	tx.Batch.Queue("commit").Exec(func(t pgconn.CommandTag) error { tag = t; return nil })
	tx.notices.takeWarning(tx.Conn.Conn().PgConn()) // discard one from an earlier transaction
	results := tx.send(ctx)
	if tx.Hook != nil {
		tx.Hook("commit sent")
	}
	if err := results.Close(); err != nil {
		if SQLState(err) == "" || HasState(err, disconnectStates...) {
			return errors.Join(ErrUnknownCommit, err)
		}
		return err // a statement failed, so the server skipped COMMIT
	}
	tx.open = false
	if tag.String() != "COMMIT" {
		return fmt.Errorf("the database responded to COMMIT with %s", tag)
	}
	if tx.notices.takeWarning(tx.Conn.Conn().PgConn()) {
		return ErrNotDurable
	}
	tx.Point(ctx, "commit answered")
	return nil
}

// AwaitDurability commits with an empty WAL record. When it returns nil, every commit that the transaction has seen is
// as durable as the configuration promises, including one whose own wait for a synchronous standby was interrupted.
func (tx *Tx) AwaitDurability(ctx context.Context) error {
	tx.Batch.Queue("select pg_logical_emit_message(true, 'edigw', '')")
	return tx.Commit(ctx)
}

// End rolls back unless the transaction was committed, and releases the connection. Further calls do nothing.
func (tx *Tx) End() {
	_ = tx.Wait() // the transaction is abandoned
	if tx.open && !tx.Conn.Conn().IsClosed() {
		ctx, cancel := context.WithTimeout(context.Background(), rollbackTimeout)
		defer cancel()
		if _, err := tx.Conn.Exec(ctx, "rollback"); err != nil {
			_ = tx.Conn.Conn().Close(ctx) // the server rolls back when the connection closes
		}
	}
	tx.Conn.Release()
	if tx.OnEnd != nil {
		tx.OnEnd()
	}
	tx.open, tx.OnEnd = false, nil
}
