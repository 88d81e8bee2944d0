// Package odoo runs the ERP Odoo on loopback, with a company that can order goods and book vendor bills.
// `test/install odoo` installs it. It runs no scheduled jobs, and its mail and HTTP requests end in the test process.
//
// Installing Odoo's modules takes a minute, so the first caller keeps a dump of the result.
package odoo

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/erptest"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

const (
	modules           = "account_add_gln,account_edi_ubl_cii,purchase_stock,rpc"
	duplicateDatabase = "42P04"
	uniqueViolation   = "23505" // of two simultaneous attempts
)

// Server is a running Odoo.
type Server struct {
	URL      string
	Database string
	Tables   *pgxpool.Pool // Odoo's database

	home, dir, address, deadEnd, databaseURL string
	adminKey, gatewayKey                     string
	process                                  *testkit.Process
}

// Start starts an Odoo that has been set up, and stops it when t ends.
func Start(t testing.TB) *Server {
	t.Helper()
	s := &Server{databaseURL: pgtest.EmptyURL(t), dir: t.TempDir(), deadEnd: deadEnd(t)}
	s.Tables = pgtest.Pool(t, s.databaseURL)
	t.Cleanup(func() {
		if err := s.kill(); err != nil {
			t.Error(err)
		}
	})
	for _, step := range []func(context.Context) error{s.configure, s.initialise, s.Crash, s.setUp} {
		if err := step(t.Context()); err != nil {
			t.Fatalf("start Odoo: %v", err)
		}
	}
	return s
}

// deadEnd returns the address of a listener that closes every connection.
func deadEnd(t testing.TB) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() }) // nothing to flush
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			_ = conn.Close() // nothing to flush
		}
	}()
	return listener.Addr().String()
}

const configuration = `[options]
http_interface = %s
http_port = %s
list_db = False
max_cron_threads = 0
smtp_server = %s
smtp_port = %s
publisher_warranty_url = http://%[3]s:%[4]s/
data_dir = %s
db_host = %s
db_port = %d
db_user = %s
db_password = %s
db_name = %s
db_maxconn = 24
limit_time_real = 0
limit_memory_soft = 0
limit_memory_hard = 0
log_level = warn
`

func (s *Server) configure(context.Context) error {
	root, err := testkit.ModuleRoot()
	if err != nil {
		return err
	}
	s.home = filepath.Join(root, "bin", "odoo")
	if _, err := os.Stat(filepath.Join(s.home, "source")); err != nil {
		return fmt.Errorf("run `test/install odoo` first: %w", err)
	}
	if s.address, err = testkit.ReserveAddress(); err != nil {
		return err
	}
	db := s.Tables.Config().ConnConfig
	s.URL = "http://" + s.address
	s.Database = db.Database
	// Both addresses come from listeners, so they are valid.
	host, port, _ := net.SplitHostPort(s.address)
	deadHost, deadPort, _ := net.SplitHostPort(s.deadEnd)
	text := fmt.Appendf(nil, configuration, host, port, deadHost, deadPort, s.dir, db.Host, db.Port, db.User, db.Password, db.Database)
	return os.WriteFile(filepath.Join(s.dir, "odoo.conf"), text, 0o600)
}

func (s *Server) command(ctx context.Context, args ...string) *exec.Cmd {
	args = append([]string{"-m", "odoo", "-c", filepath.Join(s.dir, "odoo.conf")}, args...)
	cmd := exec.CommandContext(ctx, filepath.Join(s.home, "bin", "python"), args...)
	cmd.Dir = s.dir
	cmd.Env = []string{"HOME=" + s.dir, "PYTHONPATH=" + filepath.Join(s.home, "source"), "LANG=C.UTF-8",
		"http_proxy=http://" + s.deadEnd, "https_proxy=http://" + s.deadEnd}
	return cmd
}

// initialise fills the database with the modules.
func (s *Server) initialise(ctx context.Context) error {
	// Odoo connects to the database "postgres" when it starts, and the embedded server has none.
	_, err := s.Tables.Exec(ctx, `create database postgres template template0`)
	failure, ok := errors.AsType[*pgconn.PgError](err)
	if exists := ok && (failure.Code == duplicateDatabase || failure.Code == uniqueViolation); err != nil && !exists {
		return err
	}
	release, err := os.Stat(filepath.Join(s.home, "source", "odoo", "release.py")) // it has the date of the package
	if err != nil {
		return err
	}
	return erptest.FillDatabase(ctx, s.databaseURL, fmt.Sprint(modules, " ", release.ModTime().Unix()), func() error {
		stop := erptest.KeepAnalysed(ctx, s.databaseURL)
		install := s.command(ctx, "--no-http", "--stop-after-init", "--skip-auto-install", "-i", modules)
		if err := errors.Join(erptest.Run(install), stop()); err != nil {
			return err
		}
		// The attachments so far are images, whose files the dump does not include.
		_, err := s.Tables.Exec(ctx, `update ir_cron set active = false; delete from ir_attachment where res_field is not null`)
		return err
	})
}

func (s *Server) kill() error {
	if s.process == nil {
		return nil
	}
	return s.process.Kill()
}

// Crash kills Odoo if it runs, starts it on the same address, and waits until it listens.
func (s *Server) Crash(ctx context.Context) (err error) {
	if err := s.kill(); err != nil {
		return err
	}
	if s.process, err = testkit.StartProcess(s.command(context.WithoutCancel(ctx)), filepath.Join(s.dir, "odoo.log")); err != nil {
		return err
	}
	for {
		if conn, err := net.Dial("tcp", s.address); err == nil {
			return conn.Close()
		}
		select {
		case <-ctx.Done():
			return errors.Join(ctx.Err(), s.kill())
		case <-s.process.Exited():
			return fmt.Errorf("odoo has exited:\n%s", s.process.Output())
		case <-time.After(100 * time.Millisecond):
		}
	}
}
