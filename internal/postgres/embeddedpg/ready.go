package embeddedpg

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// ready waits until the server accepts connections to Database.
func (s *Server) ready(ctx context.Context) error {
	c := s.child.Load()
	deadline := time.Now().Add(silence)
	nextLog := time.Now().Add(time.Second)
	for {
		err := s.postmasterReady()
		if err == nil {
			if err = s.ensureDatabase(ctx); err == nil {
				return nil
			}
		}
		pgErr, answered := errors.AsType[*pgconn.PgError](err)
		switch {
		case errors.Is(err, errStarting), answered && pgErr.Code == "57P03": // cannot_connect_now
			deadline = time.Now().Add(silence)
			if time.Now().After(nextLog) {
				s.log.Info("PostgreSQL is starting up")
				nextLog = time.Now().Add(5 * time.Second)
			}
		case answered:
			return err
		case time.Now().After(deadline):
			return fmt.Errorf("no response within %s: %w", silence, err)
		}
		select {
		case <-c.exited:
			c.settle()
			return c.failure()
		case <-ctx.Done():
			return fmt.Errorf("wait for PostgreSQL to start: %w", ctx.Err())
		case <-time.After(5 * time.Millisecond):
		}
	}
}

var errStarting = errors.New("the server is starting up")

// postmasterReady reads the status line of postmaster.pid, as pg_ctl does. Polling with connections instead would
// make a healthy server log a FATAL line for each attempt.
func (s *Server) postmasterReady() error {
	text, err := os.ReadFile(filepath.Join(s.data, "postmaster.pid"))
	if err != nil {
		return err
	}
	const statusLine = 7
	lines := strings.Split(string(text), "\n")
	if len(lines) <= statusLine {
		return errors.New("postmaster.pid is incomplete")
	}
	// After a crash the file may still be that of the previous server.
	if pid, err := strconv.Atoi(lines[0]); err != nil || errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) {
		return errors.New("postmaster.pid is stale")
	}
	if status := strings.TrimSpace(lines[statusLine]); status != "ready" && status != "standby" {
		return errStarting
	}
	return nil
}

// ensureDatabase connects to Database. In a new cluster it renames initdb's database "postgres", which is much faster
// than creating another one.
func (s *Server) ensureDatabase(ctx context.Context) error {
	if !s.created {
		err := execute(ctx, s.url, Database, `select`)
		// It is also missing if the first start was killed before the rename.
		if pgErr, ok := errors.AsType[*pgconn.PgError](err); !ok || pgErr.Code != "3D000" { // invalid_catalog_name
			return err
		}
	}
	s.created = false
	return execute(ctx, s.url, "template1", `alter database postgres rename to `+pgx.Identifier{Database}.Sanitize())
}

func execute(ctx context.Context, url, database, sql string) (err error) {
	config, err := pgx.ParseConfig(url)
	if err != nil {
		return err
	}
	config.Database = database
	conn, err := pgx.ConnectConfig(ctx, config)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, conn.Close(ctx)) }()
	_, err = conn.Exec(ctx, sql)
	return err
}
