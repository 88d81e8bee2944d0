// Package doctor checks a gateway's machine, settings and database, and suggests a remedy for each problem. No check
// changes anything.
package doctor

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/transport/client"
	"github.com/edigw/edigw/partners"
)

// Options describe the gateway to check.
type Options struct {
	server.ListenConfig
	server.DatabaseConfig
	server.MasterKeyConfig
	DataDir string
	Version string
	Log     *slog.Logger // for the embedded PostgreSQL

	// DatabaseErr says why the gateway's database cannot be addressed. It is usually nil.
	DatabaseErr error
	// Unset lists the keys of the settings that have their default value.
	Unset []string
	// Secrets lists the files that hold a secret and that other users can access.
	Secrets []ExposedSecret
}

// doctor is the state of one run.
type doctor struct {
	Options
	Report

	store *partners.Store // see partners
}

// partners returns the store that all checks share, so that the configuration is decoded once.
func (d *doctor) partners(pool *pgxpool.Pool) *partners.Store {
	if d.store == nil {
		d.store = &partners.Store{Pool: pool}
	}
	return d.store
}

// Run performs all checks.
func Run(ctx context.Context, o Options) Report {
	d := &doctor{Options: o}
	d.Pass("program", "%s", o.Version)
	d.dataDir()
	d.setAsideDatabases()
	gateway, running := server.RunningGateway(ctx, o.DataDir)
	d.listeners(o.ListenConfig, gateway)
	d.CheckExposure(o.ListenConfig, o.Secrets)
	d.database(ctx, running)
	return d.Report
}

// minFreeSpace is the free disk space below which the check fails, in bytes.
const minFreeSpace = 2 << 30

func (d *doctor) dataDir() {
	dir := d.DataDir
	st, err := os.Stat(dir)
	if err == nil && st.IsDir() {
		_, err = os.ReadDir(dir + "/.") // needs read and execute permission
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		d.Pass("data folder", "%s does not exist yet; `edigw serve` creates it", dir)
	case err != nil:
		d.Fail("data folder", "run this command as root or as the gateway's user, who needs read and execute permission", "%v", err)
		return
	case !st.IsDir():
		d.Fail("data folder", "choose another directory with --data-dir", "%s is not a directory", dir)
		return
	default:
		d.Pass("data folder", "%s", dir)
		if st, err := os.Stat(client.LocalAccessFile(dir)); err == nil && st.Mode().Perm()&0o077 != 0 {
			d.Fail("data folder", "chmod 600 "+client.LocalAccessFile(dir),
				"%s contains an administrator token and is readable by other users", client.LocalAccessFile(dir))
		}
	}
	for dir != filepath.Dir(dir) { // find the nearest existing directory
		if _, err := os.Stat(dir); err == nil {
			break
		}
		dir = filepath.Dir(dir)
	}
	switch free, err := server.FreeSpace(dir); {
	case err != nil:
		d.Fail("disk", "check the volume", "free space of %s: %v", dir, err)
	case free < minFreeSpace:
		d.Fail("disk", "free some space, or move --data-dir to a larger volume",
			"%s has %s free, less than the minimum of %s", dir, sizeText(free), sizeText(minFreeSpace))
	default:
		d.Pass("disk", "%s has %s free", dir, sizeText(free))
	}
}

func sizeText(n uint64) string {
	const unit = 1 << 30
	return fmt.Sprintf("%.1f GiB", float64(n)/unit)
}
