// Package tryton runs the ERP Tryton on loopback, with a company that can book supplier invoices. `test/install tryton`
// installs it.
//
// Activating Tryton's modules takes a minute or more, so the first caller keeps a dump of the result.
package tryton

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/payables/erp/tryton/rpc"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/erptest"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

const (
	// User is the login for edigw. It has only the groups that the manual asks for.
	User = "edigw"
	// Password is that of User and of "admin".
	Password = "tryton-sandbox"
)

// Server is a running Tryton. Its methods that act as a person in Tryton are those of [Admin].
type Server struct {
	*Admin
	URL         string
	Database    string
	DatabaseURL string // of PostgreSQL, for reading Tryton's tables

	home, dir, address string
	process            *testkit.Process
}

// stages lists the modules, in groups that each have a dump. The first is the least that the adapter needs.
var stages = []stage{
	{"bank", "document_incoming_invoice", "edocument_ubl"},
	{"account_payment", "purchase"},
}

type stage []string

// Start starts a Tryton that has been set up, and stops it when t ends.
func Start(t testing.TB) *Server { return start(t, stages) }

// StartMinimal is like Start, but without the modules for payments, purchases and stock.
func StartMinimal(t testing.TB) *Server { return start(t, stages[:1]) }

func start(t testing.TB, stages []stage) *Server {
	t.Helper()
	s, err := launch(t.Context(), pgtest.EmptyURL(t), t.TempDir(), stages)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Kill(); err != nil {
			t.Error(err)
		}
	})
	return s
}

// Launch is [Start] for callers that are not tests. It needs an empty database, and a directory for Tryton's files.
func Launch(ctx context.Context, databaseURL, dir string) (*Server, error) {
	return launch(ctx, databaseURL, dir, stages)
}

func launch(ctx context.Context, databaseURL, dir string, stages []stage) (*Server, error) {
	root, err := testkit.ModuleRoot()
	if err != nil {
		return nil, err
	}
	s := &Server{DatabaseURL: databaseURL, home: filepath.Join(root, "bin", "tryton"), dir: dir}
	if _, err := os.Stat(filepath.Join(s.home, "version")); err != nil {
		return nil, fmt.Errorf("run `test/install tryton` first: %w", err)
	}
	if s.address, err = testkit.ReserveAddress(); err != nil {
		return nil, err
	}
	if err := s.configure(); err != nil {
		return nil, err
	}
	if err := s.initialise(ctx, stages); err != nil {
		return nil, err
	}
	if err := s.Restart(ctx); err != nil {
		return nil, err
	}
	s.URL = "http://" + s.address
	s.Admin = &Admin{Client: adminClient(s.URL + "/" + s.Database)}
	if err := s.setUp(ctx, len(stages) > 1); err != nil {
		return nil, errors.Join(fmt.Errorf("set up Tryton: %w\n%s", err, s.process.Output()), s.Kill())
	}
	return s, nil
}

func adminClient(url string) rpc.Client {
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	return rpc.Client{HTTP: client, URL: url, User: "admin", Password: Password, Session: &rpc.Session{}}
}

func (s *Server) configure() error {
	u, err := url.Parse(s.DatabaseURL)
	if err != nil {
		return err
	}
	s.Database, u.Scheme, u.Path = strings.TrimPrefix(u.Path, "/"), "postgresql", "/"
	config := fmt.Sprintf("[database]\nuri = %s\npath = %s\n[web]\nlisten = %s\n", u, s.dir, s.address)
	return errors.Join(
		os.WriteFile(filepath.Join(s.dir, "trytond.conf"), []byte(config), 0o600),
		os.WriteFile(filepath.Join(s.dir, "password"), []byte(Password), 0o600))
}

func (s *Server) command(ctx context.Context, program string, args ...string) *exec.Cmd {
	args = append([]string{"-c", filepath.Join(s.dir, "trytond.conf"), "-d", s.Database}, args...)
	cmd := exec.CommandContext(ctx, filepath.Join(s.home, "bin", program), args...)
	// The installation has no bytecode, and compiling it at every start would double the time.
	cmd.Env = append(os.Environ(), "PYTHONDONTWRITEBYTECODE=", "TRYTONPASSFILE="+filepath.Join(s.dir, "password"))
	return cmd
}

// initialise fills the database with the modules of the stages.
func (s *Server) initialise(ctx context.Context, stages []stage) error {
	packages, err := os.ReadFile(filepath.Join(s.home, "version"))
	if err != nil {
		return err
	}
	return erptest.FillDatabase(ctx, s.DatabaseURL, fmt.Sprint(string(packages), stages), func() error {
		earlier, last := stages[:len(stages)-1], stages[len(stages)-1]
		if len(earlier) > 0 {
			if err := s.initialise(ctx, earlier); err != nil {
				return err
			}
		}
		// Without --administrator, setting the email in an existing database revokes the user's rights.
		args := append([]string{"--email", "admin@example.com", "--administrator", "--activate-dependencies", "-u"}, last...)
		stop := erptest.KeepAnalysed(ctx, s.DatabaseURL)
		return errors.Join(erptest.Run(s.command(ctx, "trytond-admin", args...)), stop())
	})
}

var _ erptest.System = (*Server)(nil)

// Destination implements erptest.System.
func (s *Server) Destination() (settings, secrets map[string]string) {
	settings = map[string]string{"url": s.URL, "database": s.Database, "user": User, "password": "stored:password"}
	return settings, map[string]string{"stored:password": Password}
}

// Crash implements erptest.System.
func (s *Server) Crash(ctx context.Context) error { return s.Restart(ctx) }

// Kill ends Tryton with SIGKILL. Its database keeps running.
func (s *Server) Kill() error {
	if s.process == nil {
		return nil
	}
	return s.process.Kill()
}

// Restart kills Tryton if it runs, starts it on the same address, and waits until it listens. env holds settings,
// such as TRYTOND_QUEUE__WORKER=True.
func (s *Server) Restart(ctx context.Context, env ...string) (err error) {
	if err := s.Kill(); err != nil {
		return err
	}
	cmd := s.command(context.WithoutCancel(ctx), "trytond")
	cmd.Env = append(cmd.Env, env...)
	if s.process, err = testkit.StartProcess(cmd, filepath.Join(s.dir, "trytond.log")); err != nil {
		return err
	}
	for {
		if conn, err := net.Dial("tcp", s.address); err == nil {
			return conn.Close()
		}
		select {
		case <-ctx.Done():
			return errors.Join(ctx.Err(), s.Kill())
		case <-s.process.Exited():
			return fmt.Errorf("trytond has exited:\n%s", s.process.Output())
		case <-time.After(100 * time.Millisecond):
		}
	}
}
