package site

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
)

// BaseBackup copies the running cluster. The result restores that copy, once; stop the gateways before calling it.
func (s *Site) BaseBackup(ctx context.Context) (restore func() error, err error) {
	backup := filepath.Join(s.Dir, "backup")
	return func() error {
		s.Pool.Reset()
		if err := s.pg.Load().Stop(ctx); err != nil {
			return err
		}
		old, err := embeddedpg.Restore(ctx, backup, s.run.DataDir, slog.New(slog.DiscardHandler), func(string) error { return nil })
		if err != nil {
			return err
		}
		return errors.Join(os.RemoveAll(old), os.RemoveAll(backup), s.StartServer(ctx))
	}, embeddedpg.Backup(ctx, s.run.DataDir, backup)
}

// Dump is like BaseBackup with pg_dump. The dump is restored into a new database of the same name.
func (s *Site) Dump(ctx context.Context) (restore func() error, err error) {
	dump := filepath.Join(s.Dir, "dump")
	return func() error {
		s.Pool.Reset()
		err := runClient(ctx, "pg_restore", "--clean", "--create", "--dbname", s.URL()+"&dbname=template1", dump)
		return errors.Join(err, os.Remove(dump))
	}, s.dumpTo(ctx, dump)
}

// DumpForNewCluster is like Dump, but the result replaces the whole cluster. The new cluster uses up the transaction IDs below
// counter, and then loads the dump in one transaction.
func (s *Site) DumpForNewCluster(ctx context.Context, counter uint64) (restore func() error, err error) {
	dump := filepath.Join(s.Dir, "dump")
	return func() error {
		s.Pool.Reset()
		if err := s.pg.Load().Stop(ctx); err != nil {
			return err
		}
		if err := os.RemoveAll(filepath.Join(s.run.DataDir, "data")); err != nil { // the password, and so the URL, is kept
			return err
		}
		if err := s.StartServer(ctx); err != nil {
			return err
		}
		advance := fmt.Sprintf(`do $$ begin while pg_current_xact_id() < '%d' loop commit; end loop; end $$`, counter)
		if _, err := s.Pool.Exec(ctx, advance); err != nil {
			return fmt.Errorf("advance the transaction counter: %w", err)
		}
		err := runClient(ctx, "pg_restore", "--no-owner", "--single-transaction", "--dbname", s.URL(), dump)
		return errors.Join(err, os.Remove(dump))
	}, s.dumpTo(ctx, dump)
}

// Relocate restarts PostgreSQL in dir, which gives it a new URL. If dir has a stopped cluster, that replaces the site's. Stop
// the gateways first.
func (s *Site) Relocate(ctx context.Context, dir string) (err error) {
	s.Pool.Close()
	if err := s.pg.Load().Stop(ctx); err != nil {
		return err
	}
	if err = os.Rename(s.run.DataDir, dir); errors.Is(err, os.ErrExist) {
		err = os.RemoveAll(s.run.DataDir)
	}
	if err != nil {
		return err
	}
	s.run.DataDir = dir
	if err := s.StartServer(ctx); err != nil {
		return err
	}
	s.Pool, err = pgxpool.New(ctx, s.URL())
	return err
}

func (s *Site) dumpTo(ctx context.Context, file string) error {
	return runClient(ctx, "pg_dump", "--format=custom", "--compress=0", "--file", file, s.URL())
}

func runClient(ctx context.Context, program string, args ...string) error {
	bin, err := embeddedpg.Bin()
	if err != nil {
		return err
	}
	if out, err := exec.CommandContext(ctx, filepath.Join(bin, program), args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", program, err, out)
	}
	return nil
}
