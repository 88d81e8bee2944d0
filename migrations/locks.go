package migrations

import (
	"context"
	"database/sql/driver"
	"fmt"
	"log/slog"
	"regexp"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/edigw/edigw/internal/postgres/pgtx"
)

// While a schema change waits for a table lock, every later statement on the table queues behind it. A change therefore
// waits only for lockTimeout, releases all its locks, and starts again after retryPause. The timeout is shorter than
// PostgreSQL's deadlock_timeout, so a deadlock with a delivery ends the migration's attempt and not the delivery.
const (
	lockTimeout = 200 * time.Millisecond
	retryPause  = 500 * time.Millisecond
)

// One attempt in patientEvery waits longer, because the transactions of a busy gateway may always outlast lockTimeout.
// Autovacuum can hold a table for hours, and yields only to a lock request that has waited for deadlock_timeout, one
// second by default. While it runs, that attempt waits for longer still, but less than a delivery does.
const (
	patientEvery       = 10
	patientLockTimeout = 900 * time.Millisecond
	vacuumLockTimeout  = 1300 * time.Millisecond
)

// applicationName identifies the sessions that change the schema.
const applicationName = "edigw migration"

// concurrently matches the index statements that cannot run in a transaction. Deliveries do not queue behind them, and
// a timeout would discard a build that may have taken hours, so they wait without one.
var concurrently = regexp.MustCompile(
	`(?i)^(?:\s|--.*\n)*(?:create\s+(?:unique\s+)?index|drop\s+index|reindex\s+\w+)\s+concurrently\b`)

// statement is SQL with its arguments.
type statement struct {
	sql  string
	args []any
}

// beginAndRun starts a transaction and runs the statements in it, until an attempt gets all its locks or ctx ends. On
// success the transaction is open. If failed is true, an attempt has already timed out and is rolled back first. The
// timeout is set for the transaction only, which also works behind a pooler. The pool serves to watch conn.
func beginAndRun(ctx context.Context, pool *pgxpool.Pool, conn *pgx.Conn, statements []statement, failed bool) error {
	var first lockOrder
	for attempt := 1; ; attempt++ {
		timeout := lockTimeout
		if failed {
			if _, err := conn.Exec(ctx, "rollback"); err != nil {
				return err
			}
			select {
			case <-ctx.Done():
				return fmt.Errorf("wait for a table lock: %w", ctx.Err())
			case <-time.After(retryPause):
			}
			if attempt%patientEvery == 0 {
				timeout = patientTimeout(ctx, conn)
			}
		}
		var pid int // behind a pooler, it can change with each transaction
		_, err := conn.Exec(ctx, "begin; "+setLockTimeout(timeout))
		if err == nil {
			err = conn.QueryRow(ctx, "select pg_backend_pid()").Scan(&pid)
		}
		awaited := watchLocks(ctx, pool, pid)
		all := append(first.statements(), statements...)
		for i := 0; i < len(all) && err == nil; i++ {
			_, err = conn.Exec(ctx, all[i].sql, all[i].args...)
		}
		first.promote(awaited())
		if failed = lockUnavailable(err); !failed {
			return err
		}
	}
}

func patientTimeout(ctx context.Context, conn *pgx.Conn) time.Duration {
	if autovacuumRuns(ctx, conn) {
		return vacuumLockTimeout
	}
	return patientLockTimeout
}

func setLockTimeout(timeout time.Duration) string {
	return fmt.Sprintf("set local lock_timeout = %d", timeout.Milliseconds())
}

func lockUnavailable(err error) bool { return pgtx.IsLockTimeout(err) || pgtx.HasState(err, "40P01") }

// autovacuumRuns recognises a worker by its lack of a role, because backend_type is hidden from unprivileged roles.
func autovacuumRuns(ctx context.Context, conn *pgx.Conn) (runs bool) {
	// The error is ignored, because a lasting one also fails the next statement.
	_ = conn.QueryRow(ctx, `
		select exists (select from pg_locks join pg_stat_activity using (pid)
			where datname = current_database() and usesysid is null and mode = 'ShareUpdateExclusiveLock')`,
	).Scan(&runs)
	return runs
}

// runAlone runs and commits one statement without blocking deliveries.
func runAlone(ctx context.Context, pool *pgxpool.Pool, conn *pgx.Conn, s statement) error {
	if concurrently.MatchString(s.sql) {
		_, err := conn.Exec(ctx, s.sql, s.args...)
		return err
	}
	if err := beginAndRun(ctx, pool, conn, []statement{s}, false); err != nil {
		_, _ = conn.Exec(ctx, "rollback") // fails only if the connection is gone
		return err
	}
	_, err := conn.Exec(ctx, "commit")
	return err
}

// retryingConnector opens retryingConns. Retrying below goose keeps the migration lock, and does not repeat the
// finished index builds of a NO TRANSACTION file.
type retryingConnector struct {
	driver.Connector
	pool *pgxpool.Pool // for watching the connections
}

// Connect implements driver.Connector.
func (c retryingConnector) Connect(ctx context.Context) (driver.Conn, error) {
	conn, err := c.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	return &retryingConn{Conn: conn.(*stdlib.Conn), pool: c.pool}, nil
}

// retryingConn executes statements with a lock timeout. Inside a transaction it retries the whole transaction, and
// outside one the single statement. Queries are not repeated; goose runs none in a migration's transaction.
type retryingConn struct {
	*stdlib.Conn
	pool     *pgxpool.Pool
	executed []statement // in the current transaction
}

// BeginTx implements driver.ConnBeginTx.
func (c *retryingConn) BeginTx(ctx context.Context, options driver.TxOptions) (driver.Tx, error) {
	tx, err := c.Conn.BeginTx(ctx, options)
	if err != nil {
		return nil, err
	}
	c.executed = nil
	if _, err := c.Conn.Conn().Exec(ctx, setLockTimeout(lockTimeout)); err != nil {
		_ = tx.Rollback() // the first error is the cause
		return nil, err
	}
	return tx, nil
}

// ExecContext implements driver.ExecerContext. The result has no row count.
func (c *retryingConn) ExecContext(ctx context.Context, sql string, args []driver.NamedValue) (driver.Result, error) {
	conn, s := c.Conn.Conn(), statement{sql: sql}
	for _, arg := range args {
		s.args = append(s.args, arg.Value)
	}
	if conn.PgConn().TxStatus() == 'I' {
		return driver.ResultNoRows, runAlone(ctx, c.pool, conn, s)
	}
	c.executed = append(c.executed, s)
	_, err := conn.Exec(ctx, s.sql, s.args...)
	if lockUnavailable(err) {
		err = beginAndRun(ctx, c.pool, conn, c.executed, true)
	}
	return driver.ResultNoRows, err
}

// logBlockers logs the session that a migration waits for, after two seconds and then every 30 seconds, until ctx ends.
func logBlockers(ctx context.Context, pool *pgxpool.Pool, log *slog.Logger) {
	for pause := 2 * time.Second; ; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
		var pid int
		var role, application string
		err := pool.QueryRow(ctx, `
			select b.pid, coalesce(b.usename::text, ''), b.application_name
			from pg_stat_activity m join pg_stat_activity b on b.pid = any(pg_blocking_pids(m.pid))
			where m.datname = current_database() and m.application_name = $1 and m.wait_event_type = 'Lock'
			order by b.xact_start nulls first limit 1`, applicationName).Scan(&pid, &role, &application)
		if err != nil { // usually no rows: the migration is working, or pausing between attempts
			pause = lockTimeout
			continue
		}
		log.Warn("the migration is waiting for another database session, and continues when its transaction ends",
			"pid", pid, "role", role, "application", application)
		pause = 30 * time.Second
	}
}
