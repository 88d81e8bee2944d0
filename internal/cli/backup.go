package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/edigw/edigw/internal/cli/backup"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/server"
)

// backupCommand copies the embedded PostgreSQL while it runs.
type backupCommand struct {
	Dir   string        `arg:"" help:"Backup directory. Without --keep, it must be new or empty."`
	Keep  *int          `placeholder:"N" help:"For scheduled backups: write to a new subdirectory of DIR, point DIR/latest at it, and then delete all but the newest N backups. The work queue reports when such backups stop."`
	Every time.Duration `default:"24h" placeholder:"TIME" help:"With --keep: the interval of the schedule. The work queue reports when no backup has finished for one and a half intervals."`
	server.DatabaseConfig
}

var errExternalServer = usage.Errorf("backup and restore work only with the embedded PostgreSQL in --data-dir; for " +
	"an external server, use pg_dump or pg_basebackup (see docs/operations/backup.md)")

func (c *backupCommand) Run(a *app) error {
	if c.Keep != nil && *c.Keep < 1 {
		return usage.Errorf("--keep must be at least 1, not %d", *c.Keep)
	}
	if c.Every <= 0 {
		return usage.Errorf("--every must be a positive duration such as 24h, not %s", c.Every)
	}
	return a.inBackupDir(c.Dir, true, func(path string) error { return c.backUp(a, path) })
}

// backUp writes the backup to path, which leads to c.Dir.
func (c *backupCommand) backUp(a *app, path string) error {
	if err := a.requireEmbedded(c.DatabaseConfig, errExternalServer); err != nil {
		return err
	}
	m, dir, err := c.create(a, path)
	if err != nil {
		return err
	}
	shown := c.Dir
	if c.Keep != nil {
		shown = filepath.Join(c.Dir, filepath.Base(dir))
	}
	_, err = fmt.Fprintf(a.stdout, "Backed up to %s and verified (schema version %d, %d MB). The backup contains "+
		"everything acknowledged before %s.\n", shown, m.Schema, m.Bytes>>20, display.Time(m.BegunAt))
	if _, absent := os.Stat(embeddedpg.MasterKeyFile(dir)); absent == nil {
		a.progress("The backup includes the generated master key; protect it as you would a private key.")
	}
	return err
}

// create takes the backup and returns its directory.
func (c *backupCommand) create(a *app, path string) (backup.Metadata, string, error) {
	log := a.logger("text", "warn")
	if c.Keep != nil {
		schedule := backup.Schedule{Keep: *c.Keep, Every: c.Every}
		return backup.CreateScheduled(a.ctx, a.grammar.DataDir, path, a.programVersion(), schedule, log)
	}
	m, err := backup.Create(a.ctx, a.grammar.DataDir, path, a.programVersion(), log)
	return m, path, err
}

// restoreCommand replaces the embedded PostgreSQL with a backup.
type restoreCommand struct {
	Dir string `arg:"" help:"Directory created by \"edigw database backup\"."`
	server.DatabaseConfig
}

func (c *restoreCommand) Run(a *app) error {
	return a.inBackupDir(c.Dir, false, func(path string) error { return c.restore(a, path) })
}

// restore restores the backup at path, which leads to c.Dir.
func (c *restoreCommand) restore(a *app, path string) error {
	if err := a.requireEmbedded(c.DatabaseConfig, errExternalServer); err != nil {
		return err
	}
	m, previous, err := backup.Restore(a.ctx, a.grammar.DataDir, path, a.logger("text", "warn"))
	if err != nil {
		return err
	}
	message := fmt.Sprintf("Restored from %s. %s\n", c.Dir, m.RecoveryPoint())
	if previous != "" {
		message += "The previous database was moved to " + previous + ". Delete it when you no longer need it.\n"
	}
	_, err = fmt.Fprint(a.stdout, message+"Outbound delivery is paused until you run `edigw outbound resume`. Start "+
		"the gateway, then run `edigw database recovery show` to list missing messages.\n")
	return err
}
