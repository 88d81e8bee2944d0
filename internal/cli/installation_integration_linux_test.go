//go:build integration

package cli

import (
	"context"
	"encoding/base64"
	"errors"
	"io/fs"
	"log/slog"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/cli/backup"
	"github.com/edigw/edigw/internal/platform/owner"
	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/site"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// machineVariable makes the test binary run one command on the machine with that root.
const machineVariable = "TEST_MACHINE_ROOT"

func TestMain(m *testing.M) {
	if root, ok := os.LookupEnv(machineVariable); ok {
		a := &app{ctx: context.Background(), stdin: os.Stdin, stdout: os.Stdout, stderr: os.Stderr, env: os.LookupEnv, root: root}
		os.Exit(a.execute(os.Args[1:]))
	}
	m.Run()
}

// newServiceMachine returns a machine whose data directory belongs to another user, if the test runs as root. Its commands
// run in processes of their own, because they drop their privileges, and in a directory that only the administrator can enter.
func newServiceMachine(t *testing.T, service owner.User) machine {
	t.Helper()
	m := newMachine(t)
	m.check(errors.Join(os.Chmod(m.data, 0o700), os.Mkdir(m.root+"/root", 0o700)))
	if service.ServedByRoot() {
		m.check(os.Chown(m.data, service.UID, service.GID))
	}
	m.process = func(args ...string) ran {
		self, err := os.Executable()
		m.check(err)
		var out, stderr strings.Builder
		cmd := exec.Command(self, args...)
		cmd.Dir, cmd.Stdout, cmd.Stderr = m.root+"/root", &out, &stderr
		cmd.Env = []string{machineVariable + "=" + m.root, "EDIGW_DATA_DIR=" + m.data, "PWD=" + cmd.Dir, "PATH=" + os.Getenv("PATH")}
		if bin, ok := os.LookupEnv("EDIGW_PG_BIN"); ok {
			cmd.Env = append(cmd.Env, "EDIGW_PG_BIN="+bin)
		}
		if err := cmd.Run(); cmd.ProcessState == nil {
			m.Fatal(err)
		}
		return ran{cmd.ProcessState.ExitCode(), out.String(), stderr.String()}
	}
	return m
}

// give makes the service's user the owner of a file or link.
func (m machine) give(path string) {
	m.Helper()
	u := owner.Of(m.data)
	m.check(os.Lchown(path, u.UID, u.GID))
}

// serve starts the gateway as the owner of the data directory, as systemd does.
func (m machine) serve(env ...string) *site.Gateway {
	m.Helper()
	p := site.Program{Binary: m.root + "/edigw", DataDir: m.data, Env: env}
	if !exists(p.Binary) { // the service's user may be unable to reach the shared one
		m.write("/edigw", read(m.T, testkit.Binary(m.T)), 0o755)
	}
	cmd := p.ServeCommand()
	cmd.Dir = m.data
	if u := owner.Of(m.data); u.ServedByRoot() {
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(u.UID), Gid: uint32(u.GID)}}
	}
	g := &site.Gateway{Program: p, Process: site.Start(m.T, cmd)}
	if !g.AwaitReady(m.T) {
		m.Fatalf("the service did not start:\n%s", g.Log())
	}
	return g
}

// expectOwner checks that the service's user owns everything in the directories.
func (m machine) expectOwner(dirs ...string) {
	m.Helper()
	for _, dir := range dirs {
		m.check(filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
			if err == nil && owner.Of(path) != owner.Of(m.data) {
				return errors.New(path + " belongs to " + owner.Of(path).String())
			}
			return err
		}))
	}
}

// seesDatabase checks the verdict of doctor on the database alone, because others depend on the machine.
func (m machine) seesDatabase(want bool, args ...string) {
	m.Helper()
	r := m.run(append([]string{"doctor", "--listen", "127.0.0.1:0", "--ops-listen", "127.0.0.1:0"}, args...)...)
	if got := strings.Contains(r.out, "connected to PostgreSQL"); got != want || !want && r.code != exitFindings {
		m.Errorf("doctor: want the database seen = %t, got exit %d:\n%s%s", want, r.code, r.out, r.stderr)
	}
}

func TestRootAdministersTheServicesEmbeddedDatabase(t *testing.T) {
	t.Parallel()
	m := newServiceMachine(t, owner.User{UID: nobody, GID: nobody})
	m.write(databaseURLCredential.source, "postgres:///unused?host="+m.root, 0o600) // the service does not load it
	backups := m.root + "/var/backups/edigw"

	g := m.serve()
	m.seesDatabase(true)
	m.expect(m.run("keys", "list"), exitOK, "")
	record := m.data + "/database.json" // release 0.9 writes none
	m.check(os.Rename(record, record+".aside"))
	m.expect(m.run("keys", "list"), exitOK, "")
	m.check(os.Rename(record+".aside", record))
	m.expect(m.run("database", "backup", "--keep", "1", backups), exitOK, "verified")
	m.expect(m.run("access", "users", "add", "before", "--role", "viewer"), exitOK, "")
	m.expect(m.run("database", "backup", "--keep", "1", backups), exitOK, "verified")
	m.expect(m.run("access", "users", "add", "after", "--role", "viewer"), exitOK, "")
	m.expect(m.run("database", "backup", "nightly"), exitOK, "Backed up to nightly and")
	g.Stop(t)

	m.expect(m.run("database", "restore", "nightly"), exitOK, "Restored from nightly.")
	m.expect(m.run("database", "migrate", "--check-rollback"), exitOK, "")
	if os.Geteuid() == 0 {
		m.expect(m.run("serve"), exitUsage, "systemctl start edigw")
	}
	m.expect(m.run("database", "restore", backups+"/latest"), exitOK, "Restored")
	m.expectOwner(m.data, backups, m.root+"/root/nightly")
	m.expect(m.run("database", "backup", "--keep", "1", backups), exitOK, "verified")
	if kept, _ := filepath.Glob(backups + "/*Z"); len(kept) != 1 {
		t.Errorf("the restored database did not continue the series: %v", kept)
	}

	m.serve()
	if r := m.run("access", "users", "list"); !strings.Contains(r.out, "before") || strings.Contains(r.out, "after") {
		t.Errorf("after the restore: %+v", r)
	}
}

func TestRootFollowsNoLinkOfTheServicesUser(t *testing.T) {
	t.Parallel()
	m := newServiceMachine(t, owner.User{UID: nobody, GID: nobody})
	private := m.root + "/private"
	m.write("/private/record", `{"external": true}`, 0o600)
	m.check(os.Mkdir(private+"/empty", 0o700))
	m.deny(private, 0) // root alone can still enter it
	for link, target := range map[string]string{"database.json": "record", "folder": "record", "postgres": "empty", "backups": "empty"} {
		m.check(os.Symlink(private+"/"+target, m.data+"/"+link))
		m.give(m.data + "/" + link)
	}
	commands := [][]string{{"database", "backup", m.data + "/backups"}, {"database", "backup", "--keep", "1", m.data + "/backups/series"},
		{"database", "restore", "b"}}
	for _, args := range append(commands, databaseCommands...) {
		m.expect(m.run(args...), exitUsage, "database.json: permission denied")
	}
	m.expect(m.run("doctor", "--listen", "127.0.0.1:0", "--ops-listen", "127.0.0.1:0"), exitFindings, "database.json: permission denied")
	m.check(os.Chmod(private, 0o700))
	if left, err := os.ReadDir(private + "/empty"); err != nil || len(left) > 0 || owner.Of(private+"/empty") != owner.Current() {
		t.Errorf("the links' target belongs to %s, and contains %v (%v)", owner.Of(private+"/empty"), left, err)
	}
}

func TestCommandsUseTheServicesCredentials(t *testing.T) {
	t.Parallel()
	database := pgtest.URL(t)
	parsed, err := url.Parse(database)
	if err != nil {
		t.Fatal(err)
	}
	m := newServiceMachine(t, owner.Of(parsed.Query().Get("host"))) // only that user can enter the socket's directory
	key := base64.StdEncoding.EncodeToString([]byte("0123456789abcdefghijklmnopqrstuv"))
	var env []string
	for c, value := range map[credential]string{databaseURLCredential: database, masterKeyCredential: key} {
		m.write(c.source, value+"\n", 0o600)
		m.write(c.loaded, value+"\n", 0o400)
		m.give(m.root + c.loaded)
		env = append(env, c.variable+"="+m.root+c.loaded)
	}
	useTheDatabase := func(label string) {
		t.Helper()
		m.seesDatabase(true)
		m.expect(m.run("database", "migrate", "--status"), exitOK, "")
		m.expect(m.run("keys", "create", "north", label, "--algorithm", "x25519", "--for", "as4_decrypt", "--name", "north.example"), exitOK, "")
		m.expect(m.run("database", "backup", m.root+"/backup"), exitUsage, "pg_dump")
	}
	g := m.serve(env...)
	g.Run(t, "kind: Organisation\nid: north\n", "partners", "apply", "-f", "-")
	useTheDatabase("running")
	m.seesDatabase(false, "--database-url", pgtest.URL(t))
	m.seesDatabase(false, "--database-url", pgtest.EmptyURL(t))

	record := m.data + "/database.json" // release 0.9 writes none
	m.check(os.Rename(record, record+".aside"))
	useTheDatabase("upgrading")
	m.check(os.RemoveAll(m.root + credentialsDir))
	m.check(os.Rename(m.root+"/etc/edigw", m.root+"/etc/aside"))
	m.seesDatabase(false)
	m.expect(m.run("keys", "list"), exitUsage, "external database")
	m.check(errors.Join(os.Rename(m.root+"/etc/aside", m.root+"/etc/edigw"), os.Rename(record+".aside", record)))

	g.Stop(t)
	useTheDatabase("stopped")
	if exists(server.EmbeddedDir(m.data)) {
		t.Error("a cluster was begun")
	}
}

func TestBackupNeedsASchemaAndGivesWayToTheGateway(t *testing.T) {
	m := newMachine(t)
	log := slog.New(slog.DiscardHandler)
	db, err := server.OpenExclusiveDatabase(t.Context(), m.data, server.DatabaseConfig{}, log)
	m.check(err)
	m.expect(m.run("database", "backup", m.root+"/empty"), exitFailed, "no schema")
	if exists(m.root + "/empty") {
		t.Error("the failed backup left a directory")
	}
	_, err = db.Pool.Exec(t.Context(), `create table goose_db_version as select 1::bigint as version_id`)
	m.check(errors.Join(err, db.Close(t.Context())))

	// A pg_basebackup that never ends, like that of a large database.
	bin, err := embeddedpg.Bin()
	m.check(err)
	m.write("/bin/pg_basebackup", "#!/bin/sh\n: >"+m.root+"/copying\nsleep 3600\n", 0o755)
	for _, program := range []string{"postgres", "initdb"} {
		m.check(os.Symlink(filepath.Join(bin, program), filepath.Join(m.root, "bin", program)))
	}
	t.Setenv("EDIGW_PG_BIN", m.root+"/bin")
	ended := make(chan error, 1)
	go func() {
		_, _, err := backup.CreateScheduled(t.Context(), m.data, m.root+"/backups", "test", backup.Schedule{Keep: 1, Every: time.Hour}, log)
		ended <- err
	}()
	wait.Until(t, "the backup is copying", func() bool { return exists(m.root+"/copying") || len(ended) > 0 })
	db, err = server.OpenExclusiveDatabase(t.Context(), m.data, server.DatabaseConfig{}, log)
	m.check(err)
	m.check(db.Close(t.Context()))
	if err := <-ended; !errors.Is(err, backup.ErrGatewayStarting) {
		t.Errorf("the backup ended with %v", err)
	}
	if left, _ := filepath.Glob(m.root + "/backups/*Z*"); len(left) > 0 {
		t.Errorf("the backup left %v", left)
	}
}
