package projection

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"runtime/debug"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/pgtx"
)

const (
	// attemptTimeout is below the time after which the database ends an idle transaction.
	attemptTimeout = time.Minute
	// stopGrace is how long an attempt may take to return once its context has ended.
	stopGrace = time.Second
	// probeTimeout bounds the check of the database that follows a timeout.
	probeTimeout = 5 * time.Second
)

// ErrTimeout reports that an attempt has exceeded its time limit although the database was responding.
var ErrTimeout = errors.New("the job exceeded its time limit")

// isTimeout also covers a statement that the server has cancelled, and a transaction that it has ended for being idle.
func isTimeout(err error) bool {
	return errors.Is(err, ErrTimeout) || pgtx.HasState(err, "57014", "25P03")
}

type environmentalError struct{ error }

func (e environmentalError) Unwrap() error { return e.error }

// Environmental marks a failure that no document has caused, so that it sets nothing aside. It returns nil for nil.
func Environmental(err error) error {
	if err == nil {
		return nil
	}
	return environmentalError{err}
}

// IsEnvironmental reports whether err includes a failure that no document has caused.
func IsEnvironmental(err error) bool {
	_, marked := errors.AsType[environmentalError](err)
	return marked
}

// networkError matches the errors of package net, which a package with SQL may not import.
type networkError interface {
	error
	Timeout() bool
}

// concernsAll reports whether an error points at the database, its schema, the network or a file system. A program
// limit (SQLSTATE class 54), such as the size of an index entry, points at the data. So does an internal error (class
// XX), such as a corrupt row or an oversized allocation.
func concernsAll(err error) bool {
	if pgtx.SQLState(err) != "" {
		return pgtx.IsInfrastructure(err) && !pgtx.HasState(err, "54", "XX")
	}
	_, ofNetwork := errors.AsType[networkError](err)
	_, ofFile := errors.AsType[*fs.PathError](err)
	connectionLost := errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, io.EOF) || pgconn.SafeToRetry(err) ||
		errors.Is(err, pgconn.ErrConnClosed) || errors.Is(err, pgtx.ErrUnknownCommit)
	return ofNetwork || ofFile || connectionLost || pgtx.IsMomentary(err)
}

// Recover, if deferred, turns a panic into an error.
func Recover(err *error) {
	if cause := recover(); cause != nil {
		*err = fmt.Errorf("panic: %v\n%s", cause, debug.Stack())
	}
}

// abandonedKey is the context key of a context that ends when the attempt is abandoned.
type abandonedKey struct{}

// extendKey is the context key of the function that restarts the time limit of the attempt.
type extendKey struct{}

// Extend restarts the time limit of the current attempt, if there is one, and adds extra to it. Work calls it after
// making progress, or before a step that has a time limit of its own.
func Extend(ctx context.Context, extra time.Duration) {
	if extend, isGuarded := ctx.Value(extendKey{}).(func(time.Duration)); isGuarded {
		extend(extra)
	}
}

// attempt calls work with a time limit, and marks a failure that no document has caused as [Environmental].
func (g *Guard) attempt(ctx context.Context, work func(context.Context) error) error {
	timeout := cmp.Or(faultsOf(ctx).Timeout, g.Timeout, attemptTimeout)
	began := time.Now()
	limit := time.NewTimer(timeout)
	defer limit.Stop()
	ctx = context.WithValue(ctx, extendKey{}, func(extra time.Duration) { limit.Reset(timeout + extra) })
	abandoned, abandon := context.WithCancel(context.Background())
	defer abandon()
	running, stop := context.WithCancel(context.WithValue(ctx, abandonedKey{}, abandoned))
	defer stop()
	done := make(chan error, 1)
	go func() {
		var err error
		defer func() { done <- err }()
		defer Recover(&err)
		err = work(running)
	}()
	overdue := fmt.Errorf("%w of %v", ErrTimeout, timeout)
	var failure error
	select {
	case err := <-done:
		return g.classify(ctx, err, began, timeout)
	case <-ctx.Done():
		failure = Environmental(ctx.Err())
	case <-limit.C:
		// The attempt is still running, so a lock that it waits for is still visible.
		failure = g.classify(ctx, overdue, began, timeout)
	}
	stop()
	select {
	case err := <-done:
		if err == nil || IsEnvironmental(err) {
			return err
		}
	case <-time.After(min(stopGrace, timeout)):
		// A wait for the database would have ended with the context. The probe may have failed because this attempt holds
		// the last connection.
		if ctx.Err() == nil {
			return overdue
		}
	}
	return failure
}

func (g *Guard) classify(ctx context.Context, err error, began time.Time, timeout time.Duration) error {
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return Environmental(err)
	case isTimeout(err):
		if obstacle := g.probe(ctx, began, timeout/2); obstacle != nil {
			return Environmental(errors.Join(err, obstacle))
		}
	case concernsAll(err):
		return Environmental(err)
	}
	return err
}

// probe returns an error if the database explains a timeout: it does not respond, or a statement that may belong to the
// attempt has been waiting for a lock or a standby for the given time. The attempt's backends are not known, because it uses
// the pool and possibly PgBouncer. So a statement counts if it has the gateway's application name, and is at most that much
// older than the attempt. One that waits for hours therefore excuses no later attempt.
func (g *Guard) probe(ctx context.Context, began time.Time, waited time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	var blocked bool
	if err := g.pool.QueryRow(ctx, `
		select exists (
			select from pg_stat_activity
			where datname = current_database() and (wait_event_type = 'Lock' or wait_event = 'SyncRep')
				and application_name = current_setting('application_name')
				and pg_catalog.clock_timestamp() - query_start between $1::interval and $2::interval)`,
		waited, time.Since(began)+waited).Scan(&blocked); err != nil {
		return fmt.Errorf("check the database: %w", err)
	}
	if blocked {
		return errors.New("a statement is waiting for a lock or a standby")
	}
	return nil
}

// Transact is pgx.BeginFunc for a job. If the attempt is abandoned, Transact closes the connection and removes it from
// the pool, so that work which never returns keeps no lock and does not hold back the event feed.
func Transact(ctx context.Context, pool *pgxpool.Pool, work func(pgx.Tx) error) error {
	return TransactWith(ctx, pool, pgx.TxOptions{}, work)
}

// TransactWith is [Transact] with options.
func TransactWith(ctx context.Context, pool *pgxpool.Pool, options pgx.TxOptions, work func(pgx.Tx) error) error {
	abandoned, isGuarded := ctx.Value(abandonedKey{}).(context.Context)
	if !isGuarded {
		return pgx.BeginTxFunc(ctx, pool, options, work)
	}
	if err := ctx.Err(); err != nil { // the work has used up the time, not the wait for a connection
		return err
	}
	pooled, err := pool.Acquire(ctx)
	if err != nil {
		return Environmental(err)
	}
	conn := pooled.Conn()
	socket := conn.PgConn().Conn() // unlike conn, it is safe for concurrent use
	keep := context.AfterFunc(abandoned, func() {
		pooled.Hijack()
		_ = socket.Close() // it may be closed already
	})
	defer func() {
		if keep() {
			pooled.Release()
		}
	}()
	return pgx.BeginTxFunc(ctx, conn, options, func(tx pgx.Tx) error {
		if err := work(tx); err != nil {
			return err
		}
		return injectStepFault(ctx)
	})
}
