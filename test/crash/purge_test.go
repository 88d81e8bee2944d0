//go:build integration && linux

package crash_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/internal/server/partitions"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// A purge that is killed, or loses its database, anywhere: the next one goes on with it.
// Nothing that is kept is gone, what is reported is what went, once, and what comes
// meanwhile is received once.

// shortly is a retention of which all has passed after a hundred days.
const shortly = "retention: {dedup_window: 40d, retry_window: 10d, payloads: 20d, originals: 1d, acknowledgements: 20d, quarantine: 20d, deliveries: 40d, documents: {invoice: 30d}}\n"

// aged is a database in which a partner's messages have grown old.
type aged struct {
	*site
	clock  *pgtest.Clock
	p      partner
	before map[string]int
	kept   []string // payloads by keys that must be there afterwards: of a drift, and of what a person holds
	old    []string // that may go
	live   []string // received lately
}

// filled are keys beside those that were received: three batches of a purge.
const filled = 1200

var partitionedClock = pgtest.PreparedClock(partitions.Ensure)

// newAged receives, and lets a hundred days go by.
func newAged(t *testing.T) *aged {
	t.Helper()
	clock := partitionedClock(t, begins)
	return newAgedOn(t, &site{url: clock.URL}, clock)
}

// newAgedOn does so on the database of a site.
func newAgedOn(t *testing.T, s *site, clock *pgtest.Clock) *aged {
	t.Helper()
	a := &aged{site: s, clock: clock}
	a.pool = clock.Pool
	// The invoices differ only in their numbers, and the purge would spare them if they were blocked.
	a.apply(t, strings.TrimSuffix(partnersYAML(1), "\n")+"\nchecks: {possible-duplicate: off}\n"+shortly)
	a.have = 1
	a.p = a.partner(t)
	a.seen(t)

	gateway := newPurging(t, a.url)
	drifted, held := a.p.interchange("DRIFT", "RG-DRIFT"), a.p.interchange("HELD", "RG-HELD")
	a.kept = []string{"DRIFT", "HELD"}
	a.p.mustSend(t, gateway.program, drifted, "").is(t, http.StatusCreated, "first")
	a.p.mustSend(t, gateway.program, strings.ReplaceAll(drifted, "100.00", "120.00"), "").is(t, http.StatusUnprocessableEntity, "drift")
	a.p.mustSend(t, gateway.program, held, "").is(t, http.StatusCreated, "first")
	for n := range 4 {
		name := fmt.Sprintf("OLD%d", n)
		a.old = append(a.old, name)
		a.p.mustSend(t, gateway.program, a.p.interchange(name, "RG-"+name), []string{"", "key-" + name}[n%2]).is(t, http.StatusCreated, "first")
	}
	gateway.retention(t, "holds", "add", a.p.id(), a.key("HELD"), "--reason", "audit")
	gateway.kill(t)

	if _, err := a.pool.Exec(t.Context(), `
		insert into inbox (partner_id, message_id, kind, first_at, last_at, purge_on, payload_sha256, content_sha256, content_version, state, answer, messages, delivery_id)
		select $1, 'unb:filled:' || n, 2, now(), now(), (now() + interval '40 days')::date, sha256(n::text::bytea), sha256(n::text::bytea), 1, 2, 1,
			substring(sha256(n::text::bytea) || sha256(n::text::bytea), 1, 44), gen_random_uuid()
		from generate_series(1, $2::int) as n`, a.p.id(), filled); err != nil {
		t.Fatal(err)
	}
	clock.Advance(100 * 24 * time.Hour)
	a.seen(t)
	return a
}

// seen says that somebody was there all the time: the clock did not jump.
func (a *aged) seen(t *testing.T) {
	t.Helper()
	if _, err := a.pool.Exec(t.Context(), `update purge set seen_at = now()`); err != nil {
		t.Fatal(err)
	}
}

func (a *aged) key(name string) string {
	return "unb:" + a.p.address() + ":14:9520002000019:14:" + name
}

// dated is an interchange of the day that it is.
func (a *aged) dated(name string) string {
	return strings.Replace(a.p.interchange(name, "RG-"+name), ":14+261129:", ":14+"+a.clock.Now().Format("060102")+":", 1)
}

// kinds are what reports call the rows of a table.
var kinds = map[string]string{
	"keys": "inbox", "variants": "variant", "message_states": "message_state", "alerts": "drift_alert", "drift_copies": "drift_copy",
	"document_decisions": "document_decision",
	"guards":             "document_key", "sent_acknowledgements": "functional_acknowledgement", "answers": "functional_answer",
	"documents": "document", "document_lines": "document_line", "document_packages": "document_package",
	"payloads": "payload", "evidence": "evidence", "acknowledgements": "acknowledgement", "deliveries": "delivery", "events": "outbox",
	"outbound_content": "outbound_message where content_id is not null", "outbound_messages": "outbound_message",
	"originals":  "archive_pack, unnest(items) where not expired",
	"records":    "partner_revision where not expired",
	"hub_copies": "hub_copy where not purged",
}

// counts says how many rows there are of each kind.
func (a *aged) counts(t *testing.T) map[string]int {
	t.Helper()
	if diff := cmp.Diff(len(purge.Kinds), len(kinds)); diff != "" {
		t.Fatalf("kinds that a purge reports: %v", purge.Kinds)
	}
	n := map[string]int{}
	for kind, table := range kinds {
		var rows int
		if err := a.pool.QueryRow(t.Context(), `select count(*) from `+table).Scan(&rows); err != nil {
			t.Fatal(err)
		}
		n[kind] = rows
	}
	return n
}

// purging is a gateway whose purge a person asks for.
type purging struct {
	*program
	dir string
}

func newPurging(t *testing.T, url string, env ...string) *purging {
	t.Helper()
	dir := t.TempDir()
	return &purging{startIn(t, dir, append(env, "EDIGW_DATABASE_URL="+url)...), dir}
}

// atDue starts the first one when the hundred days have gone, and has it receive some more.
func (a *aged) atDue(t *testing.T, url string, env ...string) *purging {
	t.Helper()
	g := newPurging(t, url, env...)
	for n := range 2 {
		name := fmt.Sprintf("LIVE%d", n)
		a.live = append(a.live, name)
		a.p.mustSend(t, g.program, a.dated(name), "").is(t, http.StatusCreated, "first")
	}
	// Payment events follow in the background, and must not appear between two counts.
	wait.Until(t, "the last invoice has a payment status", func() (decided bool) {
		err := a.pool.QueryRow(t.Context(), `select exists (select from payment where number = 'RG-LIVE1' and status <> 'pending')`).Scan(&decided)
		if err != nil {
			t.Fatal(err)
		}
		return decided
	})
	a.before = a.counts(t)
	return g
}

// retention runs a verb of edigw retention on the gateway's machine and gives what it says,
// first what it gives and then what it tells beside, and its exit code.
func (g *purging) retention(t *testing.T, args ...string) (string, int) {
	t.Helper()
	cmd := cliCommand(t, g.dir, append([]string{"retention"}, args...)...)
	var given, told strings.Builder
	cmd.Stdout, cmd.Stderr = &given, &told
	err := cmd.Run()
	out := given.String() + told.String()
	if failed, ok := errors.AsType[*exec.ExitError](err); ok {
		return out, failed.ExitCode()
	} else if err != nil {
		t.Fatalf("retention %v: %v: %s", args, err, out)
	}
	return out, 0
}

// begin asks for a run and does not wait for its end.
func (g *purging) begin(t *testing.T) { t.Helper(); g.retention(t, "purge", "--no-wait") }

// purge has a run go to its end.
func (g *purging) purge(t *testing.T) (r purge.Report) {
	t.Helper()
	text, _ := g.retention(t, "purge", "-o", "json")
	if err := json.NewDecoder(strings.NewReader(text)).Decode(&r); err != nil {
		t.Fatalf("%v: %s", err, text)
	}
	return r
}

// last gives the run that began last, and how it stands.
func (a *aged) last(t *testing.T) (id, state, reason string) {
	t.Helper()
	if err := a.pool.QueryRow(t.Context(), `select run_id::text, state, reason from purge_run order by started_at desc, run_id desc limit 1`).Scan(&id, &state, &reason); err != nil {
		t.Fatal(err)
	}
	return id, state, reason
}

// ended has the next run go to its end, which says so where it goes on with one that was
// cut off without a word.
func (a *aged) ended(t *testing.T, g *purging) {
	t.Helper()
	last, state, _ := a.last(t)
	r := g.purge(t)
	if r.State != purge.Done {
		t.Fatalf("the next run: %+v", r)
	}
	if cut := state == purge.Running; cut != (r.Resumes != nil) || cut && r.Resumes.String() != last {
		t.Errorf("the next run resumes %v; the last was %s, %s", r.Resumes, last, state)
	}
	a.addsUp(t)
	a.goesOn(t, g)
}

// addsUp checks that what is gone is what runs have reported, all of them together, and
// that nothing that is kept is gone.
func (a *aged) addsUp(t *testing.T) {
	t.Helper()
	after := a.counts(t)
	gone, told := map[string]int{}, map[string]int{}
	for kind, n := range a.before {
		if n != after[kind] {
			gone[kind] = n - after[kind]
		}
	}
	rows, err := a.pool.Query(t.Context(), `select kind, sum(rows)::int from purge_step where reason = '' group by kind`)
	if err != nil {
		t.Fatal(err)
	}
	for rows.Next() {
		var kind string
		var n int
		if err := rows.Scan(&kind, &n); err != nil {
			t.Fatal(err)
		}
		told[kind] = n
	}
	if err := rows.Err(); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(gone, told); diff != "" {
		t.Errorf("what is gone, and what the reports say (-gone +told):\n%s", diff)
	}
	if gone["keys"] < filled+len(a.old) || gone["payloads"] != len(a.old) {
		t.Errorf("not all is gone that is due: %v", gone)
	}
	for _, name := range slices.Concat(a.kept, a.live) {
		var payload bool
		if err := a.pool.QueryRow(t.Context(), `
			select exists (select from payload p where p.partner_id = i.partner_id and p.payload_id = i.payload_id and p.purge_month = i.payload_month)
			from inbox i where partner_id = $1 and message_id = $2`, a.p.id(), a.key(name)).Scan(&payload); err != nil || !payload {
			t.Errorf("%s is kept: its payload is there, where its key says: %v, %v", name, payload, err)
		}
	}
}

// goesOn sends all once more: what went is First and posted once, what stayed is known.
func (a *aged) goesOn(t *testing.T, g *purging) {
	t.Helper()
	for _, name := range a.old {
		text := a.p.interchange(name, "RG-"+name)
		a.p.retry(t, g.program, text, "").is(t, http.StatusCreated, "first")
		a.p.mustSend(t, g.program, text, "").is(t, http.StatusOK, "duplicate")
	}
	for _, name := range a.live {
		a.p.mustSend(t, g.program, a.dated(name), "").is(t, http.StatusOK, "duplicate")
	}
	for _, name := range a.kept {
		a.p.mustSend(t, g.program, a.p.interchange(name, "RG-"+name), "").is(t, http.StatusOK, "duplicate")
	}
	var twice int
	if err := a.pool.QueryRow(t.Context(), `select count(*) from (select from document where state = 'live' group by partner_id, number having count(*) > 1) t`).Scan(&twice); err != nil || twice > 0 {
		t.Errorf("%d invoices are posted more than once, %v", twice, err)
	}
	g.noPanic(t)
}

var begins = time.Date(2026, 12, 5, 9, 0, 0, 0, time.UTC)

var (
	moves  sync.Mutex
	movesN int
)

// transactions says after how many of its transactions a purge that nobody disturbs has
// committed a first move; it is found out once.
func transactions(t *testing.T) (firstMove int) {
	t.Helper()
	moves.Lock()
	defer moves.Unlock()
	if movesN > 0 {
		return movesN
	}
	a := newAged(t)
	g := a.atDue(t, a.url, "EDIGW_FAULT=purge batch=stop:0s*9999,purge moved=stop:0s")
	if r := g.purge(t); r.State != purge.Done || r.Resumes != nil {
		t.Fatalf("%+v", r)
	}
	a.addsUp(t)
	a.goesOn(t, g)
	before, _, found := strings.Cut(g.said(), "edigw: fault at purge moved\n")
	if !found {
		t.Fatal("nothing was moved")
	}
	movesN = strings.Count(before, "edigw: fault at purge batch\n")
	return movesN
}

func TestPurgeKilled(t *testing.T) {
	t.Parallel()
	move := transactions(t)
	for n := range *runs {
		for _, c := range []struct {
			says, fault string
			long        bool // left to make crash
		}{
			{"in a batch of keys", "purge batch=kill@3", false},
			{"in the move of what stays", fmt.Sprintf("purge batch=kill@%d", move), false},
			{"before a drop", "purge drop=kill", true},
			{"between two drops", "purge dropped=kill", true},
		} {
			if c.long && *runs == 1 {
				continue
			}
			run(t, fmt.Sprintf("%s/%d", c.says, n+1), func(t *testing.T) {
				a := newAged(t)
				g := a.atDue(t, a.url, "EDIGW_FAULT="+c.fault)
				g.begin(t)
				g.killed(t)
				a.resumed(t)
			})
		}
		run(t, fmt.Sprintf("in a drop that waits for who reads the month/%d", n+1), func(t *testing.T) {
			a := newAged(t)
			g := a.atDue(t, a.url, "EDIGW_FAULT=purge drop=stop:0s")
			tx, err := a.pool.Begin(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if _, err := tx.Exec(t.Context(), `select from payload_202612`); err != nil {
				t.Fatal(err)
			}
			g.begin(t)
			wait.Until(t, "the purge waits for the month", func() bool {
				var waits bool
				err := a.pool.QueryRow(t.Context(), `select exists (select from pg_locks where not granted and relation = 'payload_202612'::regclass)`).Scan(&waits)
				return err == nil && waits
			})
			g.kill(t)
			if err := tx.Rollback(t.Context()); err != nil {
				t.Fatal(err)
			}
			a.resumed(t)
		})
		run(t, fmt.Sprintf("no more, when it wakes after another has gone on with its run/%d", n+1), func(t *testing.T) {
			a := newAged(t)
			g := a.atDue(t, a.url, "EDIGW_FAULT=purge committed=stop:10s@3")
			g.begin(t)
			g.reached(t, "purge committed", 1)
			slow, _, _ := a.last(t)
			a.resumed(t)
			wait.Until(t, "the one that slept has noticed", func() bool {
				var reason string
				err := a.pool.QueryRow(t.Context(), `select reason from purge_run where run_id = $1`, slow).Scan(&reason)
				return err == nil && strings.Contains(reason, purge.ErrLost.Error())
			})
			var noted int
			if err := a.pool.QueryRow(t.Context(), `select coalesce(sum(rows), 0) from purge_step where run_id = $1 and kind = 'keys' and reason = ''`, slow).Scan(&noted); err != nil || noted > 1000 {
				t.Errorf("it has noted %d keys, %v", noted, err)
			}
		})
	}
}

// givesUp waits until a run that has lost its database has ended.
func (g *purging) givesUp(t *testing.T) {
	t.Helper()
	wait.Until(t, "the run is given up", func() bool {
		return strings.Contains(g.said(), "finish a purge") || strings.Contains(g.said(), `"msg":"purge"`)
	})
}

// newAgedOnItsOwn is newAged on a server of its own.
func newAgedOnItsOwn(t *testing.T, s *site) *aged {
	t.Helper()
	return newAgedOn(t, s, pgtest.ClockOn(t, s.url, begins))
}

// resumed has another process go on with a run that was cut off, when its lease has ended.
func (a *aged) resumed(t *testing.T) {
	t.Helper()
	next := newPurging(t, a.url)
	if out, code := next.retention(t, "purge"); code == 0 || !strings.Contains(out, "another gateway is running the purge") {
		t.Errorf("while the lease of one that was killed lasts: %d %s", code, out)
	}
	a.clock.Advance(3 * time.Minute)
	a.ended(t, next)
}
