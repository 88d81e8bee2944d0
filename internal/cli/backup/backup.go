// Package backup backs up and restores the embedded PostgreSQL of a data directory.
package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/durable"
	"github.com/edigw/edigw/internal/platform/periodic"
	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/migrations"
)

// Metadata describes a backup. It is written last, so a backup without it is incomplete.
type Metadata struct {
	BegunAt time.Time `json:"begun_at"` // everything acknowledged before this time is included
	EndedAt time.Time `json:"ended_at"` // nothing acknowledged after this time is included
	Schema  int64     `json:"schema"`
	Program string    `json:"program"`
	Bytes   int64     `json:"bytes"`
}

// RecoveryPoint describes the backup's recovery point. It uses the start time, because the end time also includes verification
// and so is later than the last copied write.
func (m Metadata) RecoveryPoint() string {
	at := display.Time(m.BegunAt)
	return "The backup contains everything acknowledged before " + at + ". Later messages may be missing; ask partners to resend what they sent since " + at + "."
}

const metadataFile = "backup.json"

// Create copies the database of dataDir to dir and verifies the copy. The gateway may be running. If it is not, and
// starts meanwhile, Create fails with [ErrGatewayStarting].
func Create(ctx context.Context, dataDir, dir, version string, log *slog.Logger) (m Metadata, err error) {
	db, err := server.BorrowDatabase(ctx, dataDir, log)
	if err != nil {
		return m, err
	}
	defer func() { err = errors.Join(err, db.Close(ctx)) }()
	copying, cancel := context.WithCancelCause(ctx)
	var watcher sync.WaitGroup
	defer watcher.Wait()
	defer cancel(nil)
	if db.Embedded != nil {
		watcher.Go(func() {
			periodic.Run(copying, 50*time.Millisecond, func() {
				if db.Embedded.Wanted() {
					cancel(ErrGatewayStarting)
				}
			})
		})
	}
	m, err = copyDatabase(copying, db, server.EmbeddedDir(dataDir), dir, version)
	if err != nil && errors.Is(context.Cause(copying), ErrGatewayStarting) {
		return m, ErrGatewayStarting
	}
	return m, err
}

// ErrGatewayStarting reports that a backup gave the database back to a gateway.
var ErrGatewayStarting = errors.New("the backup was abandoned because the gateway is starting; repeat it now that the gateway runs")

func copyDatabase(ctx context.Context, db *server.Database, home, dir, version string) (m Metadata, err error) {
	m.Program = version
	if m.Schema, _, err = migrations.Version(ctx, db.Pool); err != nil {
		return m, err
	}
	if m.Schema == 0 {
		return m, fmt.Errorf("the database in %s has no schema, so no gateway has used it; nothing was backed up: "+
			"set --data-dir to the gateway's data directory", home)
	}
	if m.BegunAt, err = databaseTime(ctx, db); err != nil {
		return m, err
	}
	if err := checkFreeSpace(dir, filepath.Join(home, "data")); err != nil {
		return m, err
	}
	if err := embeddedpg.Backup(ctx, home, dir); err != nil {
		return m, err
	}
	if m.EndedAt, err = databaseTime(ctx, db); err != nil {
		return m, err
	}
	if m.Bytes, err = bytesIn(filepath.Join(dir, "data")); err != nil {
		return m, err
	}
	return m, server.WritePrivateJSON(filepath.Join(dir, metadataFile), m)
}

func databaseTime(ctx context.Context, db *server.Database) (now time.Time, err error) {
	err = db.Pool.QueryRow(ctx, `select clock_timestamp()`).Scan(&now)
	return now.UTC(), err
}

// Restore replaces the database of dataDir with the backup in dir, and pauses outbound delivery. It returns the
// directory to which the previous database was moved, or "" if there was none. The gateway must be stopped.
func Restore(ctx context.Context, dataDir, dir string, log *slog.Logger) (m Metadata, previous string, err error) {
	text, err := os.ReadFile(filepath.Join(dir, metadataFile))
	if errors.Is(err, fs.ErrNotExist) {
		return m, "", fmt.Errorf("%s does not contain a complete backup; nothing was changed: %w", dir, err)
	}
	if err != nil {
		return m, "", err
	}
	if err := json.Unmarshal(text, &m); err != nil {
		return m, "", fmt.Errorf("%s: %w; nothing was changed", filepath.Join(dir, metadataFile), err)
	}
	if m.Schema == 0 {
		return m, "", fmt.Errorf("%s is a backup of an empty database, which no gateway had used; nothing was changed: choose another backup", dir)
	}
	home := server.EmbeddedDir(dataDir)
	if err := durable.MkdirAll(dataDir, 0o755); err != nil {
		return m, "", err
	}
	if err := checkFreeSpace(home, filepath.Join(dir, "data")); err != nil {
		return m, "", err
	}
	previous, err = embeddedpg.Restore(ctx, dir, home, log, func(url string) error { return prepareRestored(ctx, url, m, log) })
	return m, previous, err
}

// prepareRestored migrates the restored copy and pauses its outbound delivery, before it replaces the live database.
func prepareRestored(ctx context.Context, url string, m Metadata, log *slog.Logger) error {
	pool, err := server.Connect(ctx, url, 4, nil, nil)
	if err != nil {
		return err
	}
	defer pool.Close()
	have, want, err := migrations.Version(ctx, pool)
	if err != nil {
		return err
	}
	if have > want {
		return fmt.Errorf("the backup has schema version %d, but this program supports only versions up to %d: restore it with edigw %s or later",
			have, want, m.Program)
	}
	if err := migrations.Up(ctx, pool, log); err != nil {
		return err
	}
	return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		if err := journal.SkipTx(ctx, tx, nil); err != nil {
			return err
		}
		if err := outbound.RestoredTx(ctx, tx); err != nil {
			return err
		}
		if err := detection.RestoredTx(ctx, tx, m.BegunAt); err != nil {
			return err
		}
		return outbox.HoldTx(ctx, tx, "", "the database was restored from a backup. "+m.RecoveryPoint()+
			" Run `edigw database recovery show` to list missing messages. Outbound messages may be sent a second time; resume "+
			"delivery only when this is the only active copy of the database")
	})
}

// checkFreeSpace fails if the volume of to has too little space for a copy of from.
func checkFreeSpace(to, from string) error {
	size, err := bytesIn(from)
	if err != nil {
		return err
	}
	dir, err := filepath.Abs(to)
	if err != nil {
		return err
	}
	for { // find the nearest existing directory
		if _, err := os.Stat(dir); err == nil || dir == filepath.Dir(dir) {
			break
		}
		dir = filepath.Dir(dir)
	}
	free, err := server.FreeSpace(dir)
	if err != nil {
		return err
	}
	if need := uint64(size) + uint64(size)/10 + 64<<20; free < need { // allow for WAL written during the copy
		return fmt.Errorf("%s has %d MB free, but %d MB are needed; nothing was changed. Free some space or use another volume", dir, free>>20, need>>20)
	}
	return nil
}

// bytesIn returns the total size of the files in dir, ignoring files that are deleted meanwhile.
func bytesIn(dir string) (total int64, err error) {
	err = filepath.WalkDir(dir, func(_ string, d fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil || d.IsDir() {
			return err
		}
		st, err := d.Info()
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err == nil {
			total += st.Size()
		}
		return err
	})
	return total, err
}

// KeepOutboundEnabled keeps outbound delivery enabled after a major-version upgrade, which would otherwise look like a
// restore. It returns false if delivery was already paused.
func KeepOutboundEnabled(ctx context.Context, url string, former int64) (enabled bool, err error) {
	pool, err := server.Connect(ctx, url, 4, nil, nil)
	if err != nil {
		return false, err
	}
	defer pool.Close()
	// Older schemas have no outgoing table.
	var there bool
	if err := pool.QueryRow(ctx, `select to_regclass('outgoing') is not null`).Scan(&there); err != nil || !there {
		return err == nil, err
	}
	err = pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		enabled, err = outbox.CarriedTx(ctx, tx, former)
		return err
	})
	return enabled, err
}
