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
	Dir string `arg:"" help:"Folder to make; it must not be there yet, or be empty."`
	server.DatabaseConfig
}

// backupNote is what a backup says of itself; it is written last, so that a backup
// without it is not whole.
type backupNote struct {
	BegunAt time.Time `json:"begun_at"` // all that was acknowledged before is in it
	EndedAt time.Time `json:"ended_at"` // nothing that was acknowledged after is; it is verified by then
	Schema  int64     `json:"schema"`
	Program string    `json:"program"`
	Bytes   int64     `json:"bytes"`
}

// holds says what is in the backup. It goes by the time before the first file was copied:
// the copy's end is nobody's to know, since it is verified after that.
func (n backupNote) holds() string {
	at := clock(n.BegunAt)
	return "All that was acknowledged before " + at + " is in it; of what was acknowledged since, some or all is missing: ask for what was sent since " + at + "."
}

const backupNoteName = "backup.json"

var errOwnServer = usage.Errorf("edigw backup and restore are for the PostgreSQL in --data-dir; of a server of your own use pg_dump, or pg_basebackup with its WAL: docs/operations/backup.md shows how")

// Run backs up.
func (c *backupCommand) Run(a *app) (err error) {
	if c.DatabaseURL != "" {
		return errOwnServer
	}
	home := server.EmbeddedDir(a.grammar.DataDir)
	if _, err := embeddedpg.URL(home); err != nil {
		return fmt.Errorf("%w; name the data folder of the gateway with --data-dir", err)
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
	if err := roomFor(c.Dir, filepath.Join(home, "data")); err != nil {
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
	_, err = fmt.Fprintf(a.stdout, "Backed up to %s, and verified: schema %d, %d MB. All that was acknowledged before %s is in it.\n",
		c.Dir, note.Schema, note.Bytes>>20, clock(note.BegunAt))
	return err
}

func databaseTime(ctx context.Context, db *server.Database) (now time.Time, err error) {
	err = db.Pool.QueryRow(ctx, `select clock_timestamp()`).Scan(&now)
	return now.UTC(), err
}

// restoreCommand puts a backup in the place of the embedded PostgreSQL.
type restoreCommand struct {
	Dir string `arg:"" help:"Folder that 'edigw backup' has made."`
	server.DatabaseConfig
}

// Run restores.
func (c *restoreCommand) Run(a *app) error {
	if c.DatabaseURL != "" {
		return errOwnServer
	}
	text, err := os.ReadFile(filepath.Join(c.Dir, backupNoteName))
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s holds no whole backup; nothing was changed: %w", c.Dir, err)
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
	if err := roomFor(home, filepath.Join(c.Dir, "data")); err != nil {
		return err
	}
	aside, err := embeddedpg.Restore(a.ctx, c.Dir, home, a.logger("text", "warn"), func(url string) error { return a.readyRestored(url, note) })
	if err != nil {
		return err
	}
	told := fmt.Sprintf("Restored from %s. %s\n", c.Dir, note.holds())
	if aside != "" {
		told += "What was there is in " + aside + ": remove it when nothing of it is needed any more.\n"
	}
	_, err = fmt.Fprint(a.stdout, told+"Nothing leaves until `edigw outgoing confirm`. Start the gateway; `edigw recover report` then says what is missing.\n")
	return err
}

// readyRestored looks at what was restored while it still stands beside, and holds what
// would leave it.
func (a *app) readyRestored(url string, note backupNote) error {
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
		return fmt.Errorf("the backup has schema version %d, this program knows %d: restore it with the program that made it (%s) or a later one", have, want, note.Program)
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
		return outbox.HoldTx(a.ctx, tx, "", "the database was restored from a backup. "+note.holds()+
			" What is missing is in edigw recover report, and what was sent may be sent again; confirm when this is the one that others are to hear of")
	})
}

// roomFor refuses where a copy of the files in from does not fit beside to.
func roomFor(to, from string) error {
	size, err := bytesIn(from)
	if err != nil {
		return err
	}
	dir, err := filepath.Abs(to)
	if err != nil {
		return err
	}
	for { // the nearest folder that is there
		if _, err := os.Stat(dir); err == nil || dir == filepath.Dir(dir) {
			break
		}
		dir = filepath.Dir(dir)
	}
	free, err := server.FreeSpace(dir)
	if err != nil {
		return err
	}
	if need := uint64(size) + uint64(size)/10 + 64<<20; free < need { // and the log of what is written meanwhile
		return fmt.Errorf("%s has %d MB free, and %d MB are needed; nothing was changed: make room, or name another disk", dir, free>>20, need>>20)
	}
	return nil
}

// bytesIn adds up the files of a folder. Those that go meanwhile are not counted.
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
