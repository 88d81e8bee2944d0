package site

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/embeddedpg"
)

// Relocate restarts PostgreSQL in another directory, which gives it a new URL. Stop the gateways first.
func (s *Site) Relocate(ctx context.Context) error {
	if err := s.pg.Load().Stop(ctx); err != nil {
		return err
	}
	dir := s.run.DataDir + "+"
	if err := os.Rename(s.run.DataDir, dir); err != nil {
		return err
	}
	return s.startIn(ctx, dir)
}

func (s *Site) startIn(ctx context.Context, dir string) (err error) {
	s.Pool.Close()
	s.run.DataDir = dir
	if err := s.StartServer(ctx); err != nil {
		return err
	}
	s.Pool, err = pgxpool.New(ctx, s.URL())
	return err
}

// ReplicationSettings are the server parameters that [Site.Replicate] needs.
var ReplicationSettings = map[string]string{"wal_level": "logical", "wal_retrieve_retry_interval": "10ms"}

// Subscriber is a new cluster that follows a site by logical replication.
type Subscriber struct {
	Pool *pgxpool.Pool

	site   *Site
	server *embeddedpg.Server
	dir    string
}

// Replicate starts a subscriber, and returns when it has copied all tables. The caller must close it.
func (s *Site) Replicate(ctx context.Context) (_ *Subscriber, err error) {
	options := s.run
	options.DataDir += "+"
	to := &Subscriber{site: s, dir: options.DataDir}
	if to.server, err = embeddedpg.Start(ctx, options); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, to.Close(context.WithoutCancel(ctx)))
		}
	}()
	if to.Pool, err = pgxpool.New(ctx, to.server.URL()); err != nil {
		return nil, err
	}
	schema := filepath.Join(s.Dir, "schema")
	if err := runClient(ctx, "pg_dump", "--schema-only", "--format=custom", "--file", schema, s.URL()); err != nil {
		return nil, err
	}
	if err := runClient(ctx, "pg_restore", "--no-owner", "--single-transaction", "--dbname", to.server.URL(), schema); err != nil {
		return nil, err
	}
	if _, err := s.Pool.Exec(ctx, `create publication move for all tables with (publish_via_partition_root = true)`); err != nil {
		return nil, err
	}
	publisher := strings.ReplaceAll(s.URL(), "'", "''")
	if _, err := to.Pool.Exec(ctx, fmt.Sprintf(`create subscription move connection '%s' publication move`, publisher)); err != nil {
		return nil, err
	}
	return to, await(ctx, to.Pool, `select bool_and(srsubstate = 'r') from pg_subscription_rel`)
}

// CatchUp waits until the subscriber has applied every commit.
func (to *Subscriber) CatchUp(ctx context.Context) error {
	var position string
	if err := to.site.Pool.QueryRow(ctx, `select pg_current_wal_lsn()::text`).Scan(&position); err != nil {
		return err
	}
	return await(ctx, to.site.Pool,
		`select exists (select from pg_stat_replication where application_name = 'move' and replay_lsn >= $1::text::pg_lsn)`, position)
}

// SwitchOver makes the subscriber the site's database, and deletes the former one. Stop the gateways first.
func (to *Subscriber) SwitchOver(ctx context.Context) error {
	if err := to.CatchUp(ctx); err != nil {
		return err
	}
	if _, err := to.Pool.Exec(ctx, `drop subscription move`); err != nil {
		return err
	}
	if err := to.Close(ctx); err != nil {
		return err
	}
	former := to.site.run.DataDir
	return errors.Join(to.site.startIn(ctx, to.dir), os.RemoveAll(former))
}

// Close stops the subscriber's server. It has no effect after SwitchOver.
func (to *Subscriber) Close(ctx context.Context) error {
	if to.Pool != nil {
		to.Pool.Close()
	}
	return to.server.Stop(ctx)
}

// await polls a query until it returns true.
func await(ctx context.Context, pool *pgxpool.Pool, sql string, args ...any) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	for ; ; time.Sleep(50 * time.Millisecond) {
		var done bool
		if err := pool.QueryRow(ctx, sql, args...).Scan(&done); err != nil {
			return fmt.Errorf("%s: %w", sql, err)
		}
		if done {
			return nil
		}
	}
}
