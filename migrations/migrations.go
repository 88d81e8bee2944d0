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
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"
	"github.com/pressly/goose/v3"
	"github.com/pressly/goose/v3/lock"
)

//go:embed 0*.sql
var files embed.FS

// Up applies all pending migrations, including any numbered below the newest applied one. If several gateways call it
// at once, one migrates and the others wait for up to five minutes.
func Up(ctx context.Context, pool *pgxpool.Pool, log *slog.Logger) error {
	return up(ctx, pool, files, log)
}

func up(ctx context.Context, pool *pgxpool.Pool, fsys fs.FS, log *slog.Logger) (err error) {
	p, db, err := provider(pool, fsys)
	if err != nil {
		return fmt.Errorf("migrations: %w", err)
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	applied, err := p.Up(ctx)
	for _, m := range applied {
		log.Info("migration applied", "version", m.Source.Version, "file", m.Source.Path, "took", m.Duration)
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
	p, db, err := provider(pool, files)
	if err != nil {
		return nil, fmt.Errorf("migrations: %w", err)
	}
	defer func() { err = errors.Join(err, db.Close()) }()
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
	p, db, err := provider(pool, files)
	if err != nil {
		return 0, 0, fmt.Errorf("migrations: %w", err)
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	database, program, err = p.GetVersions(ctx)
	if err != nil {
		return 0, 0, fmt.Errorf("migrations: %w", err)
	}
	return database, program, nil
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

// provider opens connections outside the pool, because goose needs a *sql.DB, holds a session lock for a long time,
// and must not be subject to the pool's timeouts.
func provider(pool *pgxpool.Pool, fsys fs.FS) (*goose.Provider, *sql.DB, error) {
	config := pool.Config().ConnConfig
	for _, timeout := range []string{"lock_timeout", "statement_timeout", "idle_in_transaction_session_timeout"} {
		delete(config.RuntimeParams, timeout)
	}
	// Poll the lock every second, 300 times; the default interval is 5 s.
	locker, err := lock.NewPostgresSessionLocker(lock.WithLockTimeout(1, 300))
	if err != nil {
		return nil, nil, err
	}
	db := stdlib.OpenDB(*config)
	p, err := goose.NewProvider(goose.DialectPostgres, db, fsys,
		goose.WithSessionLocker(locker), goose.WithAllowOutofOrder(true))
	if err != nil {
		return nil, nil, errors.Join(err, db.Close())
	}
	return p, db, nil
}
