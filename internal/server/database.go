package server

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/embeddedpg"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/usage"
	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/migrations"
	"github.com/edigw/edigw/node"
	"github.com/edigw/edigw/web"
)

// DatabaseConfig say which database is used.
type DatabaseConfig struct {
	DatabaseURL         string `name:"database-url" setting:"" secret:"" placeholder:"URL" help:"PostgreSQL 15 to 18, like postgres://edigw@db.example/edigw. Without it the gateway runs the PostgreSQL that is installed here, in --data-dir."`
	DatabaseConnections int32  `setting:"" default:"20" help:"Connections to the database at most, beside one that watches whether it stands."`
}

// The major versions of PostgreSQL that the gateway is tested on.
const oldestPostgreSQL, NewestPostgreSQL = embeddedpg.Oldest, 18

// poolCloseTimeout is how long a stop waits for connections that are in use.
const poolCloseTimeout = 2 * time.Second

// PartitionedTables are the tables partitioned by the month of purge.
var PartitionedTables = []string{"payload", "evidence", "acknowledgement", "delivery", "outbox"}

// Database is the one in use: a server of ours, or one that was there.
type Database struct {
	Pool     *pgxpool.Pool
	notices  *gateway.Notices          // of pool's connections
	mark     atomic.Pointer[node.Mark] // of this gateway; nil before it is set, and in other commands
	Embedded *embeddedpg.Server        // nil: it runs elsewhere, or in another process
	Joined   error                     // of a server that another process runs in the data folder: whose it is
}

// node is which gateway this is.
func (db *Database) node() uuid.UUID { return db.mark.Load().ID() }

// ownDatabase is openDatabase for who stays: a gateway does not join a server that ends
// with another process.
func OpenExclusiveDatabase(ctx context.Context, dataDir string, f DatabaseConfig, log *slog.Logger) (*Database, error) {
	db, err := OpenDatabase(ctx, dataDir, f, log)
	if err != nil || db.Joined == nil {
		return db, err
	}
	return nil, errors.Join(fmt.Errorf("the PostgreSQL in %s is %w; it would end with that one. Several gateways work on a PostgreSQL of its own, with --database-url",
		EmbeddedDir(dataDir), db.Joined), db.Close(ctx))
}

func EmbeddedDir(dataDir string) string { return filepath.Join(dataDir, "postgres") }

// openDatabase connects, and starts PostgreSQL first where no URL is given. A
// server that another gateway runs in the same folder is joined.
func OpenDatabase(ctx context.Context, dataDir string, f DatabaseConfig, log *slog.Logger) (*Database, error) {
	db, url := &Database{notices: &gateway.Notices{}}, f.DatabaseURL
	if url == "" {
		dir := EmbeddedDir(dataDir)
		server, err := embeddedpg.Start(ctx, embeddedpg.Options{DataDir: dir, Log: log})
		var inUse *embeddedpg.InUseError
		switch {
		case errors.As(err, &inUse):
			if url, err = embeddedpg.URL(dir); err != nil {
				return nil, err
			}
			db.Joined = inUse
		case err != nil:
			return nil, err
		default:
			db.Embedded, url = server, server.URL()
		}
	}
	pool, err := Connect(ctx, url, f.DatabaseConnections, db.notices.Note, func(ctx context.Context, conn *pgx.Conn) error {
		return db.mark.Load().Check(ctx, conn)
	})
	if err != nil {
		return nil, errors.Join(err, db.Close(ctx))
	}
	db.Pool = pool
	return db, nil
}

// Connect opens a pool whose sessions are set up as the gateway needs them, and
// tries it. check looks at each before it is used; nil: nothing does.
func Connect(ctx context.Context, url string, connections int32, onNotice pgconn.NoticeHandler, check func(context.Context, *pgx.Conn) error) (*pgxpool.Pool, error) {
	config, err := pgxpool.ParseConfig(url)
	if err != nil {
		return nil, usage.Errorf("--database-url: %w; write it like postgres://user@host:5432/edigw", err)
	}
	config.MaxConns = max(connections, 4)
	config.MinConns = 2
	config.ConnConfig.OnNotice = onNotice
	p := config.ConnConfig.RuntimeParams
	p["application_name"] = "edigw"
	p["timezone"] = "UTC"
	// No acknowledgement leaves before its row is durable, whatever the server's
	// default is.
	p["synchronous_commit"] = "on"
	// A statement's plan is kept, and must not be one for the few rows that a table
	// held when it was made: a look-up of two keys that reads all of the inbox.
	p["enable_seqscan"] = "off"
	// Where a table of one row is read whole all the same, that makes the plan look dear
	// enough to be compiled, at each execution, for longer than it runs.
	p["jit"] = "off"
	p["lock_timeout"] = "2s"
	p["statement_timeout"] = "60s"
	p["idle_in_transaction_session_timeout"] = "120s"
	// The pool asks only those that were idle for a second: after a quick restart or a
	// failover each of the others would cost somebody a 503.
	config.ShouldPing = func(_ context.Context, p pgxpool.ShouldPingParams) bool {
		return p.IdleDuration > time.Second || mayBeClosed(p.Conn.PgConn().Conn())
	}
	config.AfterConnect = func(ctx context.Context, conn *pgx.Conn) error {
		if err := documents.Register(conn); err != nil {
			return err
		}
		if check == nil {
			return nil
		}
		return check(ctx, conn)
	}
	pool, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		return nil, fmt.Errorf("connect to the database: %w", err)
	}
	if err := checkServer(ctx, pool); err != nil {
		pool.Close()
		return nil, err
	}
	return pool, nil
}

func checkServer(ctx context.Context, pool *pgxpool.Pool) error {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	major, err := serverVersion(ctx, pool)
	if err != nil {
		return fmt.Errorf("connect to the database: %w; check --database-url, or that the server runs", err)
	}
	if major < oldestPostgreSQL || major > NewestPostgreSQL {
		return fmt.Errorf("the database server is PostgreSQL %d; edigw is tested on %d to %d: use one of these", major, oldestPostgreSQL, NewestPostgreSQL)
	}
	return nil
}

func serverVersion(ctx context.Context, pool *pgxpool.Pool) (major int, err error) {
	err = pool.QueryRow(ctx, `select current_setting('server_version_num')::int / 10000`).Scan(&major)
	return major, err
}

// Migrate brings the schema up to date and makes the partitions of the coming
// months.
func (db *Database) Migrate(ctx context.Context, log *slog.Logger) error {
	if err := migrations.Up(ctx, db.Pool, log); err != nil {
		return err
	}
	return journal.EnsurePartitions(ctx, db.Pool, PartitionedTables...)
}

// CheckSchema says what to do if the schema is not there yet.
func (db *Database) CheckSchema(ctx context.Context) error {
	have, want, err := migrations.Version(ctx, db.Pool)
	if err != nil {
		return err
	}
	if have < want {
		return fmt.Errorf("the database has schema version %d, this program needs %d: run `edigw migrate`", have, want)
	}
	return nil
}

// Close ends the pool, and the server if it is ours. It is given some seconds
// even if ctx has ended: a stop is what ends it. Who still works on a connection
// then, or waits on a server that hangs, loses it when the process ends.
func (db *Database) Close(ctx context.Context) error {
	if db.Pool != nil {
		closed := make(chan struct{})
		go func() {
			db.Pool.Close()
			close(closed)
		}()
		select {
		case <-closed:
		case <-time.After(poolCloseTimeout):
		}
	}
	if db.Embedded == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 20*time.Second)
	defer cancel()
	return db.Embedded.Stop(ctx)
}

// CheckDurability says which settings of the server would lose acknowledged messages.
// synchronous_commit is set by each of our sessions, so that its default does
// not matter.
func CheckDurability(ctx context.Context, pool *pgxpool.Pool) error {
	rows, err := pool.Query(ctx, `select name from pg_settings where name in ('fsync', 'full_page_writes') and setting = 'off' order by name`)
	if err != nil {
		return err
	}
	off, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return err
	}
	if len(off) > 0 {
		return fmt.Errorf("%s off: a power cut would lose acknowledged messages; set it on in postgresql.conf and reload", strings.Join(off, " and "))
	}
	return nil
}

// databaseChecks are what /readyz asks.
func databaseChecks(db *Database) []web.Check {
	return []web.Check{
		{Name: "database", Run: db.Pool.Ping},
		{Name: "schema", Run: func(ctx context.Context) error {
			have, want, err := migrations.Version(ctx, db.Pool)
			if err == nil && have < want {
				err = fmt.Errorf("version %d, this program needs %d: run `edigw migrate`", have, want)
			}
			return err
		}},
		{Name: "durability", Run: func(ctx context.Context) error { return CheckDurability(ctx, db.Pool) }},
		outboundCheck(db.Pool),
	}
}
