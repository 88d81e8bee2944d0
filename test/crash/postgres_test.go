//go:build integration && long && linux

package crash_test

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	testsite "github.com/edigw/edigw/internal/testkit/site"
)

// newerPostgres returns the directory with the binaries of PostgreSQL 17. It follows the link, because the server's account
// may have no access to the checkout.
func newerPostgres(t *testing.T) string {
	t.Helper()
	bin, err := filepath.EvalSymlinks(testkit.Tool(t, "postgresql-next", "postgresql-next/bin"))
	if err != nil {
		t.Fatal(err)
	}
	return bin
}

// moving is a gateway with a PostgreSQL of its own, and what partners know of it.
type moving struct {
	dir, path, newer string
	env              []string // of the gateway
	site             *site
	senders          []partner
	told             [][]string // receipts of each
	drifts           int
	rows             []map[string]int
}

// open starts the gateway and looks at its database beside it.
func (m *moving) open(t *testing.T) *program {
	t.Helper()
	p := startProgram(t, m.path, m.dir, m.env...)
	url, err := embeddedpg.URL(filepath.Join(m.dir, "postgres"))
	if err != nil {
		t.Fatal(err)
	}
	m.site = &site{url: url, pool: pgtest.Pool(t, url)}
	return p
}

// close stops it, when what comes after the answers is in the journal.
func (m *moving) close(t *testing.T, p *program) {
	t.Helper()
	m.rows = nil
	m.site.pool.Close()
	p.terminate(t)
	p.ended(t)
	if code := p.state.ExitCode(); code != 0 {
		t.Errorf("the gateway ended with %d:\n%s", code, p.said())
	}
}

func (m *moving) message(i, n int) (payload, key string) {
	if i%2 == 0 {
		key = fmt.Sprint("key-", n)
	}
	return m.senders[i].interchange(fmt.Sprint("REF", n), fmt.Sprint("RG-", n)), key
}

// send sends that many messages of each, and one of them once more with other content.
func (m *moving) send(t *testing.T, to *program, count int) {
	t.Helper()
	for i, p := range m.senders {
		for range count {
			n := len(m.told[i])
			payload, key := m.message(i, n)
			a := p.retry(t, to, payload, key)
			a.is(t, http.StatusCreated, "first")
			m.told[i] = append(m.told[i], a.body)
		}
		last := len(m.told[i]) - 1
		p.retry(t, to, p.amounts(fmt.Sprint("REF", last), "7.00", fmt.Sprint("RG-", last)), "").is(t, http.StatusUnprocessableEntity, "drift")
		m.drifts++
	}
}

// repeat sends everything again.
func (m *moving) repeat(t *testing.T, to *program) (count int) {
	t.Helper()
	for i, p := range m.senders {
		for n, receipt := range m.told[i] {
			payload, key := m.message(i, n)
			a := p.retry(t, to, payload, key)
			a.is(t, http.StatusOK, "duplicate")
			if diff := cmp.Diff(receipt, a.body); diff != "" {
				t.Fatalf("%s: another receipt for message %d:\n%s", p.id(), n, diff)
			}
			count++
		}
		p.eachOnce(t, m.site.pool)
	}
	return count
}

// kept counts the rows of all senders, table by table.
func (m *moving) kept(t *testing.T, pool *pgxpool.Pool) map[string]int {
	t.Helper()
	sum := map[string]int{}
	for _, p := range m.senders {
		for table, n := range p.rows(t, pool) {
			sum[table] += n
		}
	}
	delete(sum, "drift_recheck") // a running gateway empties it
	return sum
}

func (m *moving) version(t *testing.T) (major int) {
	t.Helper()
	if err := m.site.pool.QueryRow(context.Background(), `select current_setting('server_version_num')::int / 10000`).Scan(&major); err != nil {
		t.Fatal(err)
	}
	return major
}

// run runs edigw on the data folder.
func (m *moving) run(t *testing.T, env []string, args ...string) (string, *os.ProcessState) {
	t.Helper()
	cmd := testsite.Program{Binary: m.path, DataDir: m.dir, Env: env}.Command(args...)
	out, _ := cmd.CombinedOutput() // how it ended is in its state
	if cmd.ProcessState == nil {
		t.Fatalf("%s did not start", args)
	}
	return string(out), cmd.ProcessState
}

// killedMoves are where a move is killed; `make test-long` takes the first.
var killedMoves = []string{
	"complete", "old looked at", "new made", "checked", "copied", "settings carried", "new looked at", "exchanged",
}

// TestPostgresMoves takes the PostgreSQL that a gateway runs itself to a newer major
// version, once killed and once to the end, and holds both against what was promised.
func TestPostgresMoves(t *testing.T) {
	t.Parallel()
	points := killedMoves[:1]
	if *said {
		points = killedMoves
	}
	path := testkit.FaultBinary(t)
	newer := newerPostgres(t)
	for n, point := range points {
		run(t, fmt.Sprintf("killed at %s/%d", point, n+1), func(t *testing.T) {
			if *said {
				fmt.Printf("\nThe move is killed first: %s\n", point)
			}
			var l ledger
			movePostgres(t, &l, path, newer, point)
		})
	}
}

func movePostgres(t *testing.T, l *ledger, path, newer, point string) {
	const each = 3
	m := &moving{dir: pgtest.Dir(t), path: path, newer: newer, senders: []partner{{n: 1}, {n: 2}}, told: make([][]string, 2)}
	gateway := m.open(t)
	m.site.applyBy(t, path, m.dir, len(m.senders))
	m.send(t, gateway, each)
	older := m.version(t)
	l.say("PostgreSQL %d: %d messages received, %d with other content held as drift", older, len(m.senders)*each, m.drifts)
	if out, state := m.run(t, nil, "database", "migrate", "postgres", "--bin", newer); state.ExitCode() != 1 || !strings.Contains(out, "in use by process "+fmt.Sprint(gateway.process.Pid())) {
		t.Errorf("while the gateway runs: %v\n%s", state, out)
	}
	l.say("edigw database migrate postgres, while the gateway runs: refused")
	before := m.kept(t, m.site.pool)
	m.close(t, gateway)

	out, state := m.run(t, []string{"EDIGW_FAULT=" + point + "=kill"}, "database", "migrate", "postgres", "--bin", newer)
	if state.Sys().(syscall.WaitStatus).Signal() != syscall.SIGKILL {
		t.Fatalf("the move was not killed: %v\n%s", state, out)
	}
	done := point == "exchanged"
	if done {
		m.env = []string{"EDIGW_PG_BIN=" + newer}
	}
	gateway = m.open(t)
	if is := m.version(t); is != older && !done {
		t.Errorf("the move was killed, and PostgreSQL %d is there", is)
	}
	if diff := cmp.Diff(before, m.kept(t, m.site.pool)); diff != "" {
		t.Errorf("rows (-before +after the kill):\n%s", diff)
	}
	repeated := m.repeat(t, gateway)
	m.send(t, gateway, each)
	l.say("killed in the middle, and the gateway started: %d repeats got the bytes they had got, %d more messages received", repeated, len(m.senders)*each)
	before = m.kept(t, m.site.pool)
	m.close(t, gateway)

	m.env = []string{"EDIGW_PG_BIN=" + newer}
	if !done {
		if out, state := m.run(t, nil, "database", "migrate", "postgres", "--bin", newer); !state.Success() {
			t.Fatalf("the move: %v\n%s", state, out)
		}
	}
	gateway = m.open(t)
	now := m.version(t)
	if now <= older {
		t.Errorf("PostgreSQL %d is there after %d", now, older)
	}
	after := m.kept(t, m.site.pool)
	if diff := cmp.Diff(before, after); diff != "" {
		t.Errorf("rows (-before +after the move):\n%s", diff)
	}
	sum := 0
	for n := range maps.Values(after) {
		sum += n
	}
	l.say("moved to PostgreSQL %d: %d rows in %d tables, as many as before", now, sum, len(after))
	l.say("%d repeats got the bytes they had got", m.repeat(t, gateway))
	m.send(t, gateway, each)
	l.say("%d more messages received", len(m.senders)*each)
	held(t, m.site, false)
	l.say("outbound delivery is not on hold")
	if out, state := m.run(t, nil, "retention", "purge"); !state.Success() {
		t.Errorf("retention purge: %v\n%s", state, out)
	}
	l.say("the purge runs")
	var drifts int
	if err := m.site.pool.QueryRow(context.Background(), `select count(*) from delivery where verdict = 'drift'`).Scan(&drifts); err != nil || drifts != m.drifts {
		t.Errorf("%d drifts of %d, %v", drifts, m.drifts, err)
	}
	repeated = m.repeat(t, gateway)
	l.say("each of %d messages has its effect once, %d drifts are held", repeated, drifts)
	gateway.noPanic(t)
	m.close(t, gateway)
}
