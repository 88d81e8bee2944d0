package migrations

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/pressly/goose/v3/lock"

	"github.com/edigw/edigw/internal/postgres/pgtx"
)

// The migration lock is polled once per lockInterval, up to lockAttempts times.
const (
	lockInterval = time.Second
	lockAttempts = 300
)

// configWithoutTimeouts returns the configuration of a connection outside the pool, for statements that may run for a
// long time, and reports whether it leads through a connection pooler. There, SET would affect other clients.
func configWithoutTimeouts(ctx context.Context, pool *pgxpool.Pool) (_ *pgx.ConnConfig, pooled bool, err error) {
	config := pool.Config()
	err = pool.AcquireFunc(ctx, func(conn *pgxpool.Conn) (err error) {
		// Behind a pooler, the pool's own setting applies.
		if pooled, err = pgtx.Pooled(ctx, conn.Conn().PgConn()); err != nil || pooled {
			return err
		}
		return pgtx.DisableTransactionTimeout(ctx, conn.Conn().PgConn(), config.ConnConfig.RuntimeParams)
	})
	if err != nil {
		return nil, false, err
	}
	for _, timeout := range []string{"lock_timeout", "statement_timeout", "idle_in_transaction_session_timeout"} {
		// A pooler may reject a parameter that the pool does not already use.
		if _, ok := config.ConnConfig.RuntimeParams[timeout]; ok || !pooled {
			config.ConnConfig.RuntimeParams[timeout] = "0"
		}
	}
	config.ConnConfig.RuntimeParams["application_name"] = applicationName
	if config.BeforeConnect != nil {
		err = config.BeforeConnect(ctx, config.ConnConfig)
	}
	return config.ConnConfig, pooled, err
}

// withTransactionLock runs work while a transaction on a separate connection holds the migration lock. It replaces
// goose's session lock behind a pooler, where that lock would stay with a server connection that other clients use.
// The two locks exclude each other. If the connection is lost, work's context is cancelled.
func withTransactionLock(ctx context.Context, config *pgx.ConnConfig, work func(context.Context) error) error {
	conn, err := pgconn.ConnectConfig(ctx, &config.Copy().Config)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close(ctx) }() // closing releases the lock in any case
	if err := beginLocked(ctx, conn); err != nil {
		return err
	}
	working, stop := context.WithCancel(ctx)
	lost := make(chan error, 1)
	go func() {
		defer stop()
		err := conn.WaitForNotification(working) // none arrives: it ends with the connection or the context
		if working.Err() != nil {
			err = nil
		}
		lost <- err
	}()
	err = work(working)
	stop()
	if cause := <-lost; cause != nil {
		return errors.Join(err, fmt.Errorf("lost the connection that held the migration lock: %w", cause))
	}
	if err != nil {
		return err
	}
	return conn.Exec(ctx, "rollback").Close()
}

// beginLocked starts a transaction that holds the migration lock. It polls with the simple protocol, so that the
// transaction keeps no snapshot, for which CREATE INDEX CONCURRENTLY would wait.
func beginLocked(ctx context.Context, conn *pgconn.PgConn) error {
	try := fmt.Sprintf("begin isolation level read committed; select where pg_try_advisory_xact_lock(%d)", lock.DefaultLockID)
	for range lockAttempts {
		results, err := conn.Exec(ctx, try).ReadAll()
		if err != nil {
			return err
		}
		if results[len(results)-1].CommandTag.RowsAffected() == 1 {
			return nil
		}
		if err := conn.Exec(ctx, "rollback").Close(); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(lockInterval):
		}
	}
	return errors.New("another process is still migrating the database; try again when it has finished")
}
