// Command search fills a database with messages, and measures each list and search of
// the API beside reading the same rows by their primary keys: docs/performance.md.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"syscall"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/migrations"
)

var (
	count   = flag.Int("messages", 5_000_000, "messages to fill in, at least 10000")
	senders = flag.Int("partners", 50, "partners who sent them, at least 3")
	keep    = flag.String("keep", "", "folder in which the database stays; one that is filled is measured as it is")
	pairs   = flag.Int("pairs", 31, "pairs measured of each search")
	scans   = flag.Bool("scans", false, "only check that no search scans a table; do not compare times with the baseline")
	only    = flag.String("only", "", "measure only searches whose address holds this")

	invoices = flag.Bool("invoices", false, "load and check only the list of invoices, without the indexes for text searches")
)

func main() {
	flag.Parse()
	if *count < 10_000 || *senders < 3 || *pairs < 1 {
		flag.Usage()
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "search:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context) (err error) {
	dir := *keep
	if dir == "" {
		if dir, err = os.MkdirTemp("", "edigw-search-"); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
		if err := os.Chmod(dir, 0o711); err != nil { // postgres may be another user
			return err
		}
	}
	// Only reading is measured, so nothing needs to be flushed.
	pg, err := embeddedpg.Start(ctx, embeddedpg.Options{DataDir: dir, Unsafe: true, Settings: map[string]string{
		"shared_buffers": "1GB", "maintenance_work_mem": "512MB", "wal_level": "minimal", "max_wal_senders": "0",
		"autovacuum": "off", "max_parallel_maintenance_workers": "0"}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, pg.Stop(context.WithoutCancel(ctx))) }()
	pool, err := pgxpool.New(ctx, pg.URL())
	if err != nil {
		return err
	}
	defer pool.Close()
	if err := migrations.Up(ctx, pool, slog.New(slog.DiscardHandler)); err != nil {
		return err
	}
	var filled, begun bool
	if err := pool.QueryRow(ctx, `select to_regclass('filled') is not null, exists (select from partner)`).Scan(&filled, &begun); err != nil {
		return err
	}
	switch {
	case filled:
		err = pool.QueryRow(ctx, `select messages, partners from filled`).Scan(count, senders)
	case begun:
		err = fmt.Errorf("%s holds a database that was not filled to the end: name another folder", dir)
	default:
		err = fill(ctx, pool, *count, *senders, os.Stderr)
	}
	if err != nil {
		return err
	}
	fmt.Printf("%d messages of %d partners, medians of %d pairs\n\n", *count, *senders, *pairs)
	return measure(ctx, pg.URL())
}
