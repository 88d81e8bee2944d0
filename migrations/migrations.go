// Package migrations embeds the schema as numbered SQL files and applies them.
//
// Migrations only ever add to the schema, so the previous release keeps running on the new schema during a rolling
// upgrade. There are no down migrations. schema.sql shows the resulting schema; `make schema` regenerates it.
package migrations

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"embed"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"regexp"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"
	"github.com/pressly/goose/v3"
	"github.com/pressly/goose/v3/lock"
)

//go:embed 0*.sql
var files embed.FS

// Up applies all pending migrations, including any numbered below the newest applied one. If several gateways call it
// at once, one migrates and the others wait for up to five minutes.
//
// Up does not block deliveries behind another transaction. It requests table locks with a short timeout, and retries
// until that transaction or ctx ends.
func Up(ctx context.Context, pool *pgxpool.Pool, log *slog.Logger) error {
	return up(ctx, pool, files, log)
}

func up(ctx context.Context, pool *pgxpool.Pool, fsys fs.FS, log *slog.Logger) (err error) {
	p, err := newProvider(ctx, pool, fsys)
	if err != nil {
		return fmt.Errorf("migrations: %w", err)
	}
	defer func() { err = errors.Join(err, p.Close()) }()
	watching, stop := context.WithCancel(ctx)
	var watcher sync.WaitGroup
	watcher.Go(func() { logBlockers(watching, pool, log) })
	applied, err := p.up(ctx)
	stop()
	watcher.Wait()
	var took time.Duration
	for _, m := range applied {
		took += m.Duration
		log.Debug("migration applied", "version", m.Source.Version, "file", m.Source.Path, "took", m.Duration)
	}
	if n := len(applied); n > 0 { // one line, so that the sign-in link of a first start is easy to find
		log.Info("migrations applied", "count", n, "first", applied[0].Source.Version, "last", applied[n-1].Source.Version, "took", took)
	}
	if partial, ok := errors.AsType[*goose.PartialError](err); ok && partial.Failed != nil {
		return fmt.Errorf("migration %s: %w", partial.Failed.Source.Path, err)
	}
	if err != nil {
		return fmt.Errorf("migrations: %w", err)
	}
	return nil
}

// Migration is the status of one migration file.
type Migration struct {
	Version   int64
	File      string
	Applied   bool
	AppliedAt time.Time // zero unless Applied
}

// Status lists the embedded migrations in version order.
func Status(ctx context.Context, pool *pgxpool.Pool) (list []Migration, err error) {
	p, err := newProvider(ctx, pool, files)
	if err != nil {
		return nil, fmt.Errorf("migrations: %w", err)
	}
	defer func() { err = errors.Join(err, p.Close()) }()
	states, err := p.Status(ctx)
	if err != nil {
		return nil, fmt.Errorf("migrations: %w", err)
	}
	for _, s := range states {
		list = append(list, Migration{
			Version:   s.Source.Version,
			File:      s.Source.Path,
			Applied:   s.State == goose.StateApplied,
			AppliedAt: s.AppliedAt,
		})
	}
	return list, nil
}

// Version returns the newest applied version (0 for an empty database) and the newest embedded version. If a newer
// release has migrated the database, the applied version is higher than the embedded version. This is not an error.
func Version(ctx context.Context, pool *pgxpool.Pool) (database, program int64, err error) {
	names, err := fs.Glob(files, "*.sql")
	if err != nil {
		return 0, 0, fmt.Errorf("migrations: %w", err)
	}
	if program, err = goose.NumericComponent(slices.Max(names)); err != nil {
		return 0, 0, fmt.Errorf("migrations: %w", err)
	}
	var exists bool
	err = pool.QueryRow(ctx, `select to_regclass($1) is not null`, goose.DefaultTablename).Scan(&exists)
	if err == nil && exists {
		err = pool.QueryRow(ctx, `select coalesce(max(version_id), 0) from `+goose.DefaultTablename).Scan(&database)
	}
	if err != nil {
		return 0, 0, fmt.Errorf("migrations: %w", err)
	}
	return database, program, nil
}

var createTable = regexp.MustCompile(`(?im)^(?:create (?:unlogged )?table (?:if not exists )?|alter table \w+ rename to )(\w+)`)

// Tables returns the names of the tables that the migrations create, and of the table that records the applied
// migrations.
func Tables() ([]string, error) {
	names, err := fs.Glob(files, "*.sql")
	if err != nil {
		return nil, err
	}
	tables := []string{goose.DefaultTablename}
	for _, name := range names {
		text, err := files.ReadFile(name)
		if err != nil {
			return nil, err
		}
		for _, match := range createTable.FindAllSubmatch(text, -1) {
			tables = append(tables, string(match[1]))
		}
	}
	return tables, nil
}

// Digest returns a hash of the embedded migrations, for use as the cache key of a migrated database.
func Digest() (string, error) {
	names, err := fs.Glob(files, "*.sql")
	if err != nil {
		return "", err
	}
	h := sha256.New()
	for _, name := range names {
		b, err := files.ReadFile(name)
		if err != nil {
			return "", err
		}
		fmt.Fprintf(h, "%s %d\n%s", name, len(b), b)
	}
	return hex.EncodeToString(h.Sum(nil))[:16], nil
}

// provider runs goose on connections outside the pool, because goose needs a *sql.DB, holds a session lock for a long
// time, and must not be subject to the pool's timeouts. Close closes them.
type provider struct {
	*goose.Provider
	config *pgx.ConnConfig
	pooled bool // behind a connection pooler, goose takes no lock
}

func newProvider(ctx context.Context, pool *pgxpool.Pool, fsys fs.FS) (p *provider, err error) {
	p = &provider{}
	if p.config, p.pooled, err = configWithoutTimeouts(ctx, pool); err != nil {
		return nil, err
	}
	options := []goose.ProviderOption{goose.WithAllowOutofOrder(true)}
	if !p.pooled {
		locker, err := lock.NewPostgresSessionLocker(lock.WithLockTimeout(uint64(lockInterval.Seconds()), lockAttempts))
		if err != nil {
			return nil, err
		}
		options = append(options, goose.WithSessionLocker(locker))
	}
	db := sql.OpenDB(retryingConnector{stdlib.GetConnector(*p.config), pool})
	if p.Provider, err = goose.NewProvider(goose.DialectPostgres, db, fsys, options...); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return p, nil
}

// up applies the pending migrations under the migration lock.
func (p *provider) up(ctx context.Context) (applied []*goose.MigrationResult, err error) {
	if !p.pooled {
		return p.Up(ctx)
	}
	if pending, err := p.HasPending(ctx); err != nil || !pending {
		return nil, err
	}
	err = withTransactionLock(ctx, p.config, func(ctx context.Context) (err error) {
		applied, err = p.Up(ctx)
		return err
	})
	return applied, err
}
