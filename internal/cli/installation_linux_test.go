package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/edigw/edigw/internal/server"
)

// machine is a file tree with the directories of the manual's systemd installation.
type machine struct {
	*testing.T
	root, data string
	process    func(args ...string) ran // if set, it runs the commands
}

const nobody = 65534

func newMachine(t *testing.T) machine {
	t.Helper()
	root, err := os.MkdirTemp("", "machine-") // unlike t.TempDir, short enough for a socket
	m := machine{T: t, root: root, data: root + systemDataDir}
	m.check(err)
	t.Cleanup(func() { m.check(os.RemoveAll(root)) })
	m.check(os.Chmod(root, 0o755))
	for _, dir := range []string{systemDataDir, "/etc/edigw", credentialsDir} {
		m.check(os.MkdirAll(root+dir, 0o755))
	}
	return m
}

func (m machine) check(err error) {
	m.Helper()
	if err != nil {
		m.Fatal(err)
	}
}

func (m machine) write(path, text string, mode os.FileMode) {
	m.Helper()
	m.check(os.MkdirAll(filepath.Dir(m.root+path), 0o755))
	m.check(os.WriteFile(m.root+path, []byte(text), mode))
	m.check(os.Chmod(m.root+path, mode))
}

// run runs a command as the administrator, who has none of the service's environment.
func (m machine) run(args ...string) ran {
	if m.process != nil {
		return m.process(args...)
	}
	return m.runWith(nil, args...)
}

func (m machine) runWith(env []string, args ...string) ran {
	var out, stderr bytes.Buffer
	if os.Geteuid() != 0 { // the default of root
		env = append(env, "EDIGW_DATA_DIR="+m.data)
	}
	a := &app{ctx: m.Context(), stdin: strings.NewReader(""), stdout: &out, stderr: &stderr, env: lookup(env), root: m.root}
	return ran{a.execute(args), out.String(), stderr.String()}
}

// runUnprivileged runs a command that is subject to file permissions, even if the test runs as root.
func (m machine) runUnprivileged(args ...string) ran {
	if os.Geteuid() == 0 {
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		m.check(syscall.Setfsuid(nobody))
		defer func() { m.check(syscall.Setfsuid(0)) }()
	}
	return m.run(args...)
}

// deny gives a directory a mode for the rest of the test.
func (m machine) deny(dir string, mode os.FileMode) {
	m.check(os.Chmod(dir, mode))
	m.Cleanup(func() { m.check(os.Chmod(dir, 0o755)) })
}

func (m machine) expect(r ran, code int, text string) {
	m.Helper()
	if r.code != code || !strings.Contains(r.out+r.stderr, text) {
		m.Errorf("want exit %d with %q, got exit %d:\n%s%s", code, text, r.code, r.out, r.stderr)
	}
}

var databaseCommands = [][]string{
	{"keys", "list"},
	{"database", "migrate"},
	{"database", "migrate", "--status"},
	{"database", "migrate", "--check-rollback"},
	{"database", "migrate", "postgres", "--check"},
	{"database", "backup", "never-written"},
	{"access", "tokens", "create", "--role", "admin"},
}

func TestCommandsCreateNoDatabase(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	for _, args := range databaseCommands {
		m.expect(m.run(args...), exitFailed, m.data)
	}
	if left, err := os.ReadDir(m.data); err != nil || len(left) > 0 {
		t.Errorf("the commands left %v, %v", left, err)
	}
}

func TestNothingFallsBackFromAnExternalDatabase(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	m.check(server.WritePrivateJSON(m.data+"/database.json", server.DatabaseUse{External: true, URLFile: "/srv/secrets/url"}))
	m.write(databaseURLCredential.source, "postgres:///unused?host="+m.root, 0o600)
	for _, args := range append([][]string{{"serve"}, {"database", "restore", "b"}}, databaseCommands...) {
		m.expect(m.run(args...), exitUsage, "external")
	}
	m.expect(m.run("doctor", "--listen", "127.0.0.1:0", "--ops-listen", "127.0.0.1:0"), exitFindings, "uses an external database")
	if exists(server.EmbeddedDir(m.data)) {
		t.Error("a cluster was begun")
	}
}

func TestUnreadableConfigurationStopsOnlyCommandsThatNeedIt(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	m.write("/order.edi", "UNB+UNOC:3+A+B+260101:1200+1'UNH+1+ORDERS:D:96A:UN'BGM+220+1+9'UNT+3+1'UNZ+1+1'", 0o644)
	m.deny(m.root+"/etc/edigw", 0)
	m.expect(m.runUnprivileged("version"), exitOK, "edigw")
	m.expect(m.runUnprivileged("help", "validate"), exitOK, "validate")
	m.expect(m.runUnprivileged("diff", m.root+"/order.edi", m.root+"/order.edi"), exitOK, "")
	m.expect(m.runUnprivileged("messages", "list", "--api", "localhost", "--token", "x"), exitUsage, "--api must be a URL")
	local := [][]string{{"serve"}, {"doctor"}, {"system", "config", "show"}, {"system", "config", "check"}, {"database", "restore", "b"}}
	for _, args := range append(local, databaseCommands...) {
		m.expect(m.runUnprivileged(args...), exitUsage, "edigw.yaml: permission denied")
	}
	m.expect(m.runUnprivileged("version", "--config", m.root+defaultConfig), exitUsage, "permission denied")
}

func TestServiceUserHasTheServicesDataDirectory(t *testing.T) {
	t.Parallel()
	for home, want := range map[string]string{"/var/lib/edigw": "/var/lib/edigw", "/home/ops": "/home/ops/.local/share/edigw"} {
		if got := (&app{env: lookup([]string{"HOME=" + home})}).dataDirOfUser(home); got != want {
			t.Errorf("home %s: got %s, want %s", home, got, want)
		}
	}
}

func TestAnotherUsersDefaultDirectoryIsNotTakenForTheGateways(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	a := &app{root: m.root, known: &settings{}, grammar: &grammar{DataDir: m.root + "/home/ops/edigw", dataDirDefault: true}}
	if err := a.findDatabase(&server.DatabaseConfig{}); err == nil || !strings.Contains(err.Error(), m.data) {
		t.Errorf("got %v", err)
	}
}

func TestContainerSecretOfMode0444IsNotExposed(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		marker, file string
		mode         os.FileMode
		want         int
	}{
		{"/run/.containerenv", "/run/secrets/url", 0o444, exitOK},
		{"/.dockerenv", "/run/secrets/url", 0o444, exitOK},
		{"/run/.containerenv", "/run/secrets/url", 0o666, exitFindings},
		{"/run/.containerenv", "/srv/url", 0o444, exitFindings},
		{"/a-host", "/run/secrets/url", 0o444, exitFindings},
	} {
		m := newMachine(t)
		m.write(c.marker, "", 0o644)
		m.write(c.file, "postgres://db.example/edigw", c.mode)
		m.expect(m.runWith([]string{"EDIGW_DATABASE_URL_FILE=" + m.root + c.file}, "system", "config", "check"), c.want, "")
	}
}

func TestDoctorFailsForAnUnreadableDataDirectory(t *testing.T) {
	t.Parallel()
	for _, mode := range []os.FileMode{0, 0o111, 0o444} {
		m := newMachine(t)
		m.deny(m.data, mode)
		r := m.runUnprivileged("doctor", "--listen", "127.0.0.1:0", "--ops-listen", "127.0.0.1:0", "--database-url", "postgres:///?host="+m.root)
		m.expect(r, exitFindings, "FAIL  data folder")
	}
}

func TestUnwritableDataDirectoryNamesTheRemedy(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	m.deny(m.data, 0o555)
	m.expect(m.runUnprivileged("serve"), exitFailed, "chown -R")
}
