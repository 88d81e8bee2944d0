//go:build unix

package embeddedpg

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

// sizes maps relation names to the sizes of their main forks.
type sizes map[string]int64

// old starts the old cluster, which completes any crash recovery, and records its relation sizes.
func (m *move) old(ctx context.Context) (was sizes, err error) {
	if err := clearStalePid(ctx, m.data, m.Log); err != nil {
		return nil, err
	}
	err = m.serve(ctx, m.data, m.from, nil, func(ctx context.Context, conn *pgx.Conn) (err error) {
		was, err = sizesOf(ctx, conn)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("inspect the PostgreSQL %d cluster: %w", m.from.major, err)
	}
	if m.control, err = m.readControl(ctx, m.from, m.data); err != nil {
		return nil, err
	}
	if !m.control.clean {
		return nil, fmt.Errorf("the PostgreSQL %d cluster did not shut down cleanly", m.from.major)
	}
	return was, nil
}

// new starts the new cluster with the gateway's settings and verifies its relation sizes.
func (m *move) new(ctx context.Context, was sizes) error {
	quiet := map[string]string{
		"archive_mode":              "off", // the cluster may still be discarded
		"synchronous_standby_names": "",    // it has no standby yet
	}
	err := m.serve(ctx, m.next, m.to, quiet, func(ctx context.Context, conn *pgx.Conn) error {
		is, err := sizesOf(ctx, conn)
		if err != nil {
			return err
		}
		if !maps.Equal(was, is) {
			return fmt.Errorf("tables or indexes differ from those in the old cluster: %s", difference(was, is))
		}
		// pg_upgrade carries no statistics before PostgreSQL 18, and not all since.
		if _, err := conn.Exec(ctx, `analyze`); err != nil {
			return err
		}
		if _, err := conn.Exec(ctx, `drop database if exists postgres`); err != nil { // created by initdb and unused
			return err
		}
		if m.Carried == nil {
			return nil
		}
		return m.Carried(ctx, conn.Config().ConnString(), m.control.system)
	})
	if err != nil {
		return fmt.Errorf("inspect the PostgreSQL %d cluster: %w", m.to.major, err)
	}
	return nil
}

// serve runs a server for a cluster on the private socket while look runs.
func (m *move) serve(ctx context.Context, cluster string, bin binaries, more map[string]string, look func(context.Context, *pgx.Conn) error) (err error) {
	s := &Server{dir: m.dir, data: cluster, socket: socketDir{path: m.socket.path}, log: m.Log}
	if s.url, err = connection(m.dir, m.socket.path); err != nil {
		return err
	}
	if err := s.socket.clear(); err != nil {
		return err
	}
	set := map[string]string{"autovacuum": "off"} // keeps the sizes stable
	maps.Copy(set, more)
	if err := s.launch(ctx, bin, m.acct, Options{Settings: set}); err != nil {
		return err
	}
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Minute)
		defer cancel()
		err = errors.Join(err, s.Stop(ctx))
	}()
	conn, err := pgx.Connect(ctx, s.url)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, conn.Close(context.WithoutCancel(ctx))) }()
	return look(ctx, conn)
}

// sizesOf returns the sizes of all user tables and indexes.
func sizesOf(ctx context.Context, conn *pgx.Conn) (sizes, error) {
	rows, err := conn.Query(ctx, `
		select n.nspname || '.' || c.relname, pg_relation_size(c.oid)
		from pg_class c join pg_namespace n on n.oid = c.relnamespace
		where c.oid >= 16384 and c.relkind in ('r', 'i', 'm', 't') and c.relpersistence = 'p'`)
	if err != nil {
		return nil, err
	}
	all := sizes{}
	var name string
	var size int64
	_, err = pgx.ForEachRow(rows, []any{&name, &size}, func() error {
		all[name] = size
		return nil
	})
	return all, err
}

// difference describes up to five differences.
func difference(was, is sizes) string {
	var told []string
	for _, name := range slices.Sorted(maps.Keys(was)) {
		if size, ok := is[name]; !ok {
			told = append(told, name+" is missing")
		} else if size != was[name] {
			told = append(told, fmt.Sprintf("%s has %d bytes instead of %d", name, size, was[name]))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(is)) {
		if _, ok := was[name]; !ok {
			told = append(told, name+" is new")
		}
	}
	return strings.Join(told[:min(len(told), 5)], ", ")
}
