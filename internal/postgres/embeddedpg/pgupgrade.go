//go:build unix

package embeddedpg

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"syscall"

	"github.com/edigw/edigw/internal/platform/durable"
)

// control holds fields of a cluster's control file.
type control struct {
	system  int64 // system identifier
	clean   bool  // shut down cleanly
	sums    bool  // pages have checksums
	segment int   // WAL segment size in megabytes
}

func (m *move) readControl(ctx context.Context, bin binaries, cluster string) (c control, err error) {
	var segment, sums string
	err = m.tool(ctx, bin, "pg_controldata", []string{"-D", cluster}, nil, func(line string) {
		name, value, _ := strings.Cut(line, ":")
		switch value = strings.TrimSpace(value); name {
		case "Database system identifier":
			// The number is unsigned there, and bigint in SQL.
			n, _ := strconv.ParseUint(value, 10, 64)
			c.system = int64(n)
		case "Database cluster state":
			c.clean = value == "shut down"
		case "Data page checksum version":
			sums = value
		case "Bytes per WAL segment":
			segment = value
		}
	})
	if err != nil {
		return c, err
	}
	c.sums = sums != "0"
	bytes, err := strconv.Atoi(segment)
	if err != nil || c.system == 0 || sums == "" {
		return c, fmt.Errorf("pg_controldata did not report the system identifier or sizes for %s", cluster)
	}
	c.segment = bytes >> 20
	return c, nil
}

// fresh creates the new cluster with the options of the old one. pg_upgrade carries over the locale and encoding.
func (m *move) fresh(ctx context.Context) error {
	if err := m.acct.mkdir(m.next, 0o700); err != nil {
		return err
	}
	args := []string{"-D", m.next, "-U", User, "-E", "UTF8", "--locale=C", "--auth-host=reject", "--wal-segsize=" + strconv.Itoa(m.control.segment)}
	switch {
	case m.control.sums:
		args = append(args, "-k")
	case m.to.major >= 18: // checksums are the default from version 18
		args = append(args, "--no-data-checksums")
	}
	password, err := os.ReadFile(passwordFile(m.dir))
	if err == nil {
		text := strings.TrimSpace(string(password))
		if err := m.acct.write(filepath.Join(m.in, "password"), []byte(text+"\n")); err != nil {
			return err
		}
		// For the tools that pg_upgrade starts. It is removed with the working directory.
		if err := m.acct.write(m.passFile(), []byte("*:*:*:"+User+":"+text+"\n")); err != nil {
			return err
		}
		args = append(args, "--auth-local=scram-sha-256", "--pwfile="+filepath.Join(m.in, "password"))
	} else {
		args = append(args, "--auth-local=trust") // an Unsafe server has no password
	}
	if err := m.tool(ctx, m.to, "initdb", args, nil, nil); err != nil {
		return err
	}
	// The gateway's database is initdb's "postgres" renamed, and pg_upgrade preserves its OID. The tools need a
	// database named postgres in the new cluster, so it is recreated with another OID.
	const free = "4000000000"
	return m.single(ctx, "drop database postgres;\ncreate database postgres template template0 oid = "+free+";\n")
}

func (m *move) passFile() string { return filepath.Join(m.in, "pgpass") }

// single runs statements, one per line, on the stopped new cluster in single-user mode.
func (m *move) single(ctx context.Context, sql string) error {
	return m.tool(ctx, m.to, "postgres", []string{"--single", "-j", "-D", m.next, "template1"}, strings.NewReader(strings.ReplaceAll(sql, ";\n", ";\n\n")), nil)
}

// settingsFit checks that the new version accepts the gateway's settings and the old cluster's configuration files.
func (m *move) settingsFit(ctx context.Context) error {
	for _, name := range []string{"postgresql.conf", "postgresql.auto.conf"} {
		args := append([]string{"-C", "server_version", "-D", m.next}, settings(Options{})...)
		args = append(args, "-c", "config_file="+filepath.Join(m.data, name))
		if err := m.tool(ctx, m.to, "postgres", args, nil, nil); err != nil {
			return fmt.Errorf("PostgreSQL %d rejected the gateway's settings or those in %s: %w", m.to.major, name, err)
		}
	}
	return nil
}

// pgUpgrade runs pg_upgrade, which starts one server at a time on the private socket.
func (m *move) pgUpgrade(ctx context.Context, more ...string) error {
	// Restoring many partitions takes many locks in one transaction.
	const locks = "-c max_locks_per_transaction=1024"
	args := append([]string{
		"-b", m.from.dir, "-B", m.to.dir, "-d", m.data, "-D", m.next, "-U", User,
		"-s", m.socket.path, "-p", port, "-P", port, "-o", locks, "-O", locks + " -c archive_mode=off",
	}, more...)
	var said tail
	err := m.tool(ctx, m.to, "pg_upgrade", args, nil, func(line string) {
		said.add(line)
		if len(more) == 0 {
			m.Hook("pg_upgrade: " + strings.TrimSpace(strings.TrimSuffix(line, "ok")))
		}
	})
	if err != nil {
		return fmt.Errorf("%w%s", err, m.logOf(said.String()))
	}
	return nil
}

var logName = regexp.MustCompile(`"([^"]+\.(?:log|txt))"`)

// logOf returns the end of the log file that pg_upgrade's output refers to.
func (m *move) logOf(said string) string {
	name := logName.FindStringSubmatch(said)
	if name == nil {
		for line := range strings.Lines(said) { // a report's path is on its own line
			if line = strings.TrimSpace(line); strings.HasPrefix(line, m.next) && strings.HasSuffix(line, ".txt") {
				name = []string{line, line}
			}
		}
	}
	if name == nil || !strings.HasPrefix(name[1], m.in) {
		return ""
	}
	b, err := os.ReadFile(name[1])
	if err != nil {
		return ""
	}
	var last tail
	for line := range strings.Lines(string(b)) {
		last.add(strings.TrimRight(line, "\n"))
	}
	return "\n" + filepath.Base(name[1]) + ":\n" + last.String()
}

// sums reads every page of the new cluster and compares its checksum.
func (m *move) sums(ctx context.Context) error {
	if !m.control.sums {
		return nil
	}
	if err := m.tool(ctx, m.to, "pg_checksums", []string{"--check", "-D", m.next}, nil, nil); err != nil {
		return err
	}
	m.Say("verified the checksum of every page")
	return nil
}

// settings copies the old cluster's configuration files.
func (m *move) settings() error {
	for _, name := range []string{"postgresql.conf", "postgresql.auto.conf", "pg_hba.conf", "pg_ident.conf"} {
		// The clusters belong to another account, so a symbolic link there must not be followed.
		f, err := os.OpenFile(filepath.Join(m.data, name), os.O_RDONLY|syscall.O_NOFOLLOW, 0)
		if err != nil {
			return err
		}
		b, err := readAll(f)
		if err != nil {
			return err
		}
		draft := filepath.Join(m.in, name)
		if err := m.acct.write(draft, b); err != nil {
			return err
		}
		if err := os.Rename(draft, filepath.Join(m.next, name)); err != nil {
			return err
		}
	}
	return durable.Sync(m.next)
}

// tool runs a PostgreSQL program as the server's account in the working directory. The program is killed when ctx ends
// and, on Linux, when this process ends.
func (m *move) tool(ctx context.Context, bin binaries, name string, args []string, in *strings.Reader, line func(string)) error {
	cmd := exec.Command(filepath.Join(bin.dir, name), args...)
	cmd.Dir = filepath.Join(m.in, "work")
	cmd.SysProcAttr = m.acct.attributes()
	endWithUs(cmd.SysProcAttr)
	cmd.Env = append(childEnv(), "PGPASSFILE="+m.passFile())
	if in != nil {
		cmd.Stdin = in
	}
	r, w, err := os.Pipe()
	if err != nil {
		return err
	}
	cmd.Stdout, cmd.Stderr = w, w
	started, ended := make(chan error), make(chan error, 1)
	go func() {
		runtime.LockOSThread() // as in startChild
		defer runtime.UnlockOSThread()
		err := cmd.Start()
		started <- errors.Join(err, w.Close())
		if err == nil {
			ended <- cmd.Wait()
		}
	}()
	if err := <-started; err != nil {
		return errors.Join(fmt.Errorf("%s: %w", name, err), r.Close())
	}
	stop := context.AfterFunc(ctx, func() { _ = cmd.Process.Kill() }) // it may have exited already
	defer stop()
	var said tail
	lines := bufio.NewScanner(r)
	for lines.Scan() {
		text := lines.Text()
		said.add(text)
		if line != nil {
			line(text)
		}
	}
	err = errors.Join(<-ended, lines.Err(), r.Close())
	if ctx.Err() != nil {
		return fmt.Errorf("%s: %w", name, context.Cause(ctx))
	}
	if err != nil {
		return fmt.Errorf("%s: %w\n%s", name, err, said.String())
	}
	return nil
}
