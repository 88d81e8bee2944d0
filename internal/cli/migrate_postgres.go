package cli

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/embeddedpg"
	"github.com/edigw/edigw/internal/faults"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/outbox"
)

type migratePostgres struct {
	Bin      string `placeholder:"DIR" help:"Folder with the programs of the newer PostgreSQL, such as /usr/lib/postgresql/17/bin. Without it the newest on this machine that this release is tested with."`
	Check    bool   `help:"Only say whether it would go; nothing is changed."`
	LogLevel string `enum:"debug,info,warn,error" default:"error" help:"debug, info, warn or error: what is told of the servers that are started on the way."`
}

// Run moves, and says on standard output what was done.
func (c *migratePostgres) Run(a *app) error {
	dir := server.EmbeddedDir(a.grammar.DataDir)
	leaves := false
	moved, err := embeddedpg.Move(a.ctx, embeddedpg.MoveOptions{
		DataDir: dir, Bin: c.Bin, Newest: server.NewestPostgreSQL, CheckOnly: c.Check,
		Log:  a.logger("text", c.LogLevel),
		Say:  func(line string) { _, _ = fmt.Fprintln(a.stdout, line) }, // the move does not depend on who reads
		Hook: faults.Hook(a.env),
		Carried: func(ctx context.Context, url string, former int64) (err error) {
			leaves, err = carried(ctx, url, former)
			return err
		},
	})
	if err != nil {
		return err
	}
	switch {
	case c.Check:
		_, err = fmt.Fprintf(a.stdout, "PostgreSQL %d can go to %d: run it without --check while the gateway does not run.\n", moved.From, moved.To)
	case moved.Finished:
		_, err = fmt.Fprintf(a.stdout, "An earlier move had been cut off when it had done all: the cluster is of PostgreSQL %d. The former, of %d, is kept in %s.\n", moved.To, moved.From, moved.Kept)
	default:
		_, err = fmt.Fprintf(a.stdout, "Moved from PostgreSQL %d to %d. The former cluster is kept in %s: remove it when the gateway has run for a while.\n", moved.From, moved.To, moved.Kept)
		if err == nil && !leaves {
			_, err = fmt.Fprintln(a.stdout, "What leaves is held, as it was before: `edigw outgoing show`.")
		}
	}
	return err
}

// carried lets go on leaving what left before.
func carried(ctx context.Context, url string, former int64) (leaves bool, err error) {
	pool, err := server.Connect(ctx, url, 4, nil, nil)
	if err != nil {
		return false, err
	}
	defer pool.Close()
	// A database of a release that did not hold anything yet has no such row.
	var there bool
	if err := pool.QueryRow(ctx, `select to_regclass('outgoing') is not null`).Scan(&there); err != nil || !there {
		return err == nil, err
	}
	err = pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		leaves, err = outbox.CarriedTx(ctx, tx, former)
		return err
	})
	return leaves, err
}
