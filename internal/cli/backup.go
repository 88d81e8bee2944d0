package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/embeddedpg"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/usage"
	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/migrations"
	"github.com/edigw/edigw/node"
	"github.com/edigw/edigw/outbox"
)

// backupCommand copies the embedded PostgreSQL while it runs.
type backupCommand struct {
	Dir string `arg:"" help:"Backup directory. If it already exists, it must be empty."`
	server.DatabaseConfig
}

// backupNote is the backup's metadata. It is written last, so a backup without it is incomplete.
type backupNote struct {
	BegunAt time.Time `json:"begun_at"` // everything acknowledged before this time is included
	EndedAt time.Time `json:"ended_at"` // nothing acknowledged after this time is included
	Schema  int64     `json:"schema"`
	Program string    `json:"program"`
	Bytes   int64     `json:"bytes"`
}

// recoveryPoint describes the backup's recovery point. It uses the start time, because the end time also includes verification
// and so is later than the last copied write.
func (n backupNote) recoveryPoint() string {
	at := formatTime(n.BegunAt)
	return "The backup contains everything acknowledged before " + at + ". Later messages may be missing; ask partners to resend what they sent since " + at + "."
}

const backupNoteName = "backup.json"

var errExternalServer = usage.Errorf("backup and restore work only with the embedded PostgreSQL in --data-dir; for " +
	"an external server, use pg_dump or pg_basebackup (see docs/operations/backup.md)")

// Run creates and verifies the backup.
func (c *backupCommand) Run(a *app) (err error) {
	if c.DatabaseURL != "" {
		return errExternalServer
	}
	home := server.EmbeddedDir(a.grammar.DataDir)
	if _, err := embeddedpg.URL(home); err != nil {
		return fmt.Errorf("%w; set --data-dir to the gateway's data directory", err)
	}
	db, err := server.OpenDatabase(a.ctx, a.grammar.DataDir, c.DatabaseConfig, a.logger("text", "warn"))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close(a.ctx)) }()
	note := backupNote{Program: a.programVersion()}
	if note.Schema, _, err = migrations.Version(a.ctx, db.Pool); err != nil {
		return err
	}
	if note.BegunAt, err = databaseTime(a.ctx, db); err != nil {
		return err
	}
	if err := checkFreeSpace(c.Dir, filepath.Join(home, "data")); err != nil {
		return err
	}
	if err := embeddedpg.Backup(a.ctx, home, c.Dir); err != nil {
		return err
	}
	if note.EndedAt, err = databaseTime(a.ctx, db); err != nil {
		return err
	}
	if note.Bytes, err = bytesIn(filepath.Join(c.Dir, "data")); err != nil {
		return err
	}
	if err := server.WritePrivateJSON(filepath.Join(c.Dir, backupNoteName), note); err != nil {
		return err
	}
	_, err = fmt.Fprintf(a.stdout, "Backed up to %s and verified (schema version %d, %d MB). The backup contains "+
		"everything acknowledged before %s.\n",
		c.Dir, note.Schema, note.Bytes>>20, formatTime(note.BegunAt))
	if _, absent := os.Stat(embeddedpg.MasterKeyFile(c.Dir)); absent == nil {
		a.progress("The backup includes the generated master key; protect it as you would a private key.")
	}
	return err
}

func databaseTime(ctx context.Context, db *server.Database) (now time.Time, err error) {
	err = db.Pool.QueryRow(ctx, `select clock_timestamp()`).Scan(&now)
	return now.UTC(), err
}

// restoreCommand replaces the embedded PostgreSQL with a backup.
type restoreCommand struct {
	Dir string `arg:"" help:"Directory created by \"edigw database backup\"."`
	server.DatabaseConfig
}

// Run restores the backup and pauses outbound delivery.
func (c *restoreCommand) Run(a *app) error {
	if c.DatabaseURL != "" {
		return errExternalServer
	}
	text, err := os.ReadFile(filepath.Join(c.Dir, backupNoteName))
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s does not contain a complete backup; nothing was changed: %w", c.Dir, err)
	}
	if err != nil {
		return err
	}
	var note backupNote
	if err := json.Unmarshal(text, &note); err != nil {
		return fmt.Errorf("%s: %w; nothing was changed", filepath.Join(c.Dir, backupNoteName), err)
	}
	home := server.EmbeddedDir(a.grammar.DataDir)
	if err := os.MkdirAll(a.grammar.DataDir, 0o755); err != nil {
		return err
	}
	if err := checkFreeSpace(home, filepath.Join(c.Dir, "data")); err != nil {
		return err
	}
	aside, err := embeddedpg.Restore(a.ctx, c.Dir, home, a.logger("text", "warn"),
		func(url string) error { return a.prepareRestored(url, note) })
	if err != nil {
		return err
	}
	message := fmt.Sprintf("Restored from %s. %s\n", c.Dir, note.recoveryPoint())
	if aside != "" {
		message += "The previous database was moved to " + aside + ". Delete it when you no longer need it.\n"
	}
	_, err = fmt.Fprint(a.stdout, message+"Outbound delivery is paused until you run `edigw outbound resume`. Start "+
		"the gateway, then run `edigw database recovery show` to list missing messages.\n")
	return err
}

// prepareRestored migrates the restored copy and pauses its outbound delivery, before it replaces the live database.
func (a *app) prepareRestored(url string, note backupNote) error {
	log := a.logger("text", "warn")
	pool, err := server.Connect(a.ctx, url, 4, nil, nil)
	if err != nil {
		return err
	}
	defer pool.Close()
	have, want, err := migrations.Version(a.ctx, pool)
	if err != nil {
		return err
	}
	if have > want {
		return fmt.Errorf("the backup has schema version %d, but this program supports only versions up to %d: restore it with edigw %s or later",
			have, want, note.Program)
	}
	if err := migrations.Up(a.ctx, pool, log); err != nil {
		return err
	}
	return pgx.BeginFunc(a.ctx, pool, func(tx pgx.Tx) error {
		if err := journal.SkipTx(a.ctx, tx, nil); err != nil {
			return err
		}
		if err := node.RestoredTx(a.ctx, tx, note.BegunAt); err != nil {
			return err
		}
		return outbox.HoldTx(a.ctx, tx, "", "the database was restored from a backup. "+note.recoveryPoint()+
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
