//go:build integration && linux

package crash_test

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// TestTheDatabaseGoesBackBeneathAGateway puts an earlier copy of the cluster's files in
// its place while the gateway runs: what it has acknowledged since and remembers is no
// message of this database, and is received once when it is sent again.
func TestTheDatabaseGoesBackBeneathAGateway(t *testing.T) {
	t.Parallel()
	s := newSite(t, *runs)
	gateway := start(t, s.url)
	for n := range *runs {
		run(t, fmt.Sprint(n+1), func(t *testing.T) {
			p := s.partner(t)
			early, late := p.interchange("EARLY", "RG-1"), p.interchange("LATE", "RG-2")
			receipt := p.retry(t, gateway, early, "early").body
			pgtest.Stop(t, s.server)
			data, kept := filepath.Join(s.dir, "data"), filepath.Join(s.dir, "kept")
			command(t, "cp", "-a", data, kept)
			s.again(t)
			for _, verdict := range []string{"first", "duplicate", "duplicate"} { // the last from memory
				a := p.retry(t, gateway, late, "late")
				a.is(t, map[bool]int{true: http.StatusCreated, false: http.StatusOK}[verdict == "first"], verdict)
			}
			marked(t, s)
			pgtest.Stop(t, s.server)
			command(t, "rm", "-r", data)
			command(t, "mv", kept, data)
			s.again(t)

			a := p.retry(t, gateway, late, "late")
			a.is(t, http.StatusCreated, "first")
			if a := p.retry(t, gateway, early, "early"); a.body != receipt {
				t.Errorf("what stands is answered otherwise:\n%s\n%s", receipt, a.body)
			}
			p.eachOnce(t, s.pool)
			held(t, s, true)
			if _, err := s.pool.Exec(context.Background(), `update outgoing set held_since = null`); err != nil { // for the next run
				t.Fatal(err)
			}
		})
	}
	gateway.noPanic(t)
}

// TestAFailoverToASynchronousStandbyIsNoRestore kills a primary whose standby had
// everything that was acknowledged, and goes on there.
func TestAFailoverToASynchronousStandbyIsNoRestore(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	other := pgtest.Dir(t)
	s.base(t, other)
	write(t, filepath.Join(other, "data", "standby.signal"), filepath.Join(s.dir, "data"), "")
	standby, err := embeddedpg.Start(t.Context(), embeddedpg.Options{DataDir: other, Settings: map[string]string{"primary_conninfo": s.url + "&application_name=second"}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { pgtest.Stop(t, standby) })
	for _, sql := range []string{`alter system set synchronous_standby_names = 'second'`, `select pg_reload_conf()`} {
		if _, err := s.pool.Exec(t.Context(), sql); err != nil {
			t.Fatal(err)
		}
	}
	wait.Until(t, "the standby is waited for", func() bool {
		var is bool
		err := s.pool.QueryRow(context.Background(), `select exists (select from pg_stat_replication where sync_state = 'sync')`).Scan(&is)
		return err == nil && is
	})
	gateway := start(t, both(t, s.url, standby.URL()))
	p := s.partner(t)
	var receipts []string
	payload := func(i int) string { return p.interchange(fmt.Sprint("REF", i), fmt.Sprint("RG-", i)) }
	for i := range 3 {
		receipts = append(receipts, p.retry(t, gateway, payload(i), "").body)
	}
	marked(t, s)
	s.signal(t, syscall.SIGKILL)
	pool := pgtest.Pool(t, standby.URL())
	if _, err := pool.Exec(t.Context(), `select pg_promote()`); err != nil {
		t.Fatal(err)
	}
	s.pool = pool
	for i, was := range receipts {
		if a := p.retry(t, gateway, payload(i), ""); a.body != was {
			t.Errorf("message %d is answered otherwise:\n%s\n%s", i, was, a.body)
		}
	}
	p.retry(t, gateway, payload(3), "").is(t, http.StatusCreated, "first")
	marked(t, s)
	held(t, s, false)
	gateway.noPanic(t)
}

// both is a URL of two servers, of which the one that takes writes is used.
func both(t *testing.T, one, two string) string {
	t.Helper()
	a, err := url.Parse(one)
	if err != nil {
		t.Fatal(err)
	}
	b, err := url.Parse(two)
	if err != nil {
		t.Fatal(err)
	}
	q := a.Query()
	q.Set("host", q.Get("host")+","+b.Query().Get("host"))
	q.Set("port", q.Get("port")+","+b.Query().Get("port"))
	q.Set("target_session_attrs", "read-write")
	a.RawQuery = q.Encode()
	return a.String()
}

// marked waits until every gateway has marked the database once more.
func marked(t *testing.T, s *site) {
	t.Helper()
	count := func() (n int) {
		if err := s.pool.QueryRow(context.Background(), `select coalesce(min(number), 0) from node`).Scan(&n); err != nil {
			return 0
		}
		return n
	}
	var was int
	wait.Until(t, "the database answers", func() bool { was = count(); return was > 0 })
	wait.Until(t, "the database is marked", func() bool { return count() > was })
}

// held checks whether what leaves is held.
func held(t *testing.T, s *site, want bool) {
	t.Helper()
	h, err := outbox.Outgoing{Pool: s.pool}.Standing(context.Background())
	if err != nil || h.Held != want {
		t.Errorf("held: %t, because %q, %v", h.Held, h.Reason, err)
	}
}

// base takes a base backup of the site's server, verified, into a folder that a server
// can be started in.
func (s *site) base(t *testing.T, to string) {
	t.Helper()
	bin, data := binaries(t, s.server.Pid()), filepath.Join(to, "data")
	command(t, filepath.Join(bin, "pg_basebackup"), "-d", s.url, "-D", data, "-X", "stream", "-c", "fast")
	command(t, filepath.Join(bin, "pg_verifybackup"), "-q", data)
	command(t, "chown", "-R", "--reference="+filepath.Join(s.dir, "data"), data)
	command(t, "cp", "-a", filepath.Join(s.dir, "password"), to)
}

// write makes a file that belongs to whom another belongs to: PostgreSQL does not run as
// root.
func write(t *testing.T, path, like, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	command(t, "chown", "--reference="+like, path)
}

// binaries is the folder of the programs that belong to a running server.
func binaries(t *testing.T, pid int) string {
	t.Helper()
	path, err := os.Readlink(fmt.Sprintf("/proc/%d/exe", pid))
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Dir(path)
}

// command runs a program that has to succeed.
func command(t *testing.T, name string, args ...string) {
	t.Helper()
	if out, err := exec.Command(name, args...).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", filepath.Base(name), err, strings.TrimSpace(string(out)))
	}
}
