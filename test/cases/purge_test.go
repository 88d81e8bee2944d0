package cases_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables"
	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/internal/server/partitions"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// fortyDays is a short retention of all.
const fortyDays = "retention: {dedup_window: 40d, retry_window: 10d, payloads: 20d, originals: 1d, acknowledgements: 20d, quarantine: 20d, deliveries: 40d, documents: {invoice: 30d}}\n"

// partitionedClock returns a database with a stopped clock and the partitions of the following months.
var partitionedClock = pgtest.PreparedClock(partitions.Ensure)

// stand makes a database whose clock stands.
func (r *rig) stand(from string) {
	r.t.Helper()
	at, err := time.Parse("2006-01-02 15:04", from)
	if err != nil {
		r.t.Fatal(err)
	}
	r.began, r.database = at, partitionedClock(r.t, at)
	r.pool = r.database.Pool
	// It was migrated in our time.
	if _, err := r.pool.Exec(r.t.Context(), `update purge set seen_at = now()`); err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) purger() *purge.Purger {
	return &purge.Purger{Pool: r.pool, Layer: payables.Purge(), Partners: r.directory.Store, NewID: r.newID, Node: "one", Log: slog.New(slog.NewTextHandler(io.Discard, nil))}
}

// set moves the clock of the database at once, and makes the months that are needed.
func (r *rig) set(at time.Time) {
	r.t.Helper()
	r.database.Set(at)
	if err := partitions.Ensure(r.t.Context(), r.pool); err != nil {
		r.t.Fatal(err)
	}
}

// pass lets days go by in which the gateway was there, so that no clock seems to jump.
func (r *rig) pass(days int) {
	r.t.Helper()
	for range days {
		r.database.Advance(24 * time.Hour)
		if err := r.purger().Look(r.t.Context()); err != nil {
			r.t.Fatal(err)
		}
	}
	r.set(r.database.Now())
	if err := r.directory.Reload(r.t.Context()); err != nil { // as it does by itself when a grace ends
		r.t.Fatal(err)
	}
}

// numbered is an invoice of its own, with a number of the same name, of an interchange of a
// day.
func numbered(t *testing.T, reference string, on time.Time) request {
	return request{body: input(t, "46-failed-then-resent.edi", "REF000412", reference, "RG-32", "RG-"+reference, ":14+261129:", ":14+"+on.Format("060102")+":")}
}

// beforeConnected is a day before talquist was connected. A file of that day whose key was
// purged is First when it comes again; one that is younger, and older than the window, is
// drift: the other cases of it are in package gateway.
func (r *rig) beforeConnected() time.Time { return r.began.AddDate(0, 0, -1) }

const keyPrefix = "unb:9520001000010:14:9520002000019:14:"

// sendNew sends n invoices of a day that nobody has seen, and gives them.
func (r *rig) sendNew(prefix string, n int, on time.Time) (list []request, keys []string) {
	r.t.Helper()
	for i := range n {
		reference := fmt.Sprintf("%s%06d", prefix, i)
		q := numbered(r.t, reference, on)
		if a := send(r.t, r.url, q); a.status != 201 {
			r.t.Fatal(a.lines(r.t))
		}
		list, keys = append(list, q), append(keys, keyPrefix+reference)
	}
	return list, keys
}

// fillKeys writes n keys of messages that were received so many days ago, as a gateway
// would have left them, each with its guard.
func (r *rig) fillKeys(prefix string, n, days int) {
	r.t.Helper()
	for _, sql := range []string{
		`insert into inbox (partner_id, message_id, kind, first_at, last_at, purge_on, payload_sha256, content_sha256, content_version, state, answer, messages, delivery_id)
			select 'talquist', $1 || lpad(n::text, 8, '0'), 2, at, at, (at + interval '40 days')::date, sha256(n::text::bytea), sha256(n::text::bytea), 1, 2, 1,
				substring(sha256(n::text::bytea) || sha256(n::text::bytea), 1, 44), gen_random_uuid()
			from generate_series(1, $2::int) as n, lateral (select now() - make_interval(days => $3::int) as at) a`,
		`insert into document_key (partner_id, document_key, contents, document_ids, message_id, first_at, purge_on)
			select 'talquist', sha256(id::bytea), sha256(n::text::bytea), array[gen_random_uuid()], id, at, (at + interval '80 days')::date
			from generate_series(1, $2::int) as n, lateral (select $1 || lpad(n::text, 8, '0') as id, now() - make_interval(days => $3::int) as at) a`,
	} {
		if _, err := r.pool.Exec(r.t.Context(), sql, "unb:"+prefix+":", n, days); err != nil {
			r.t.Fatal(err)
		}
	}
}

// batchStandsStill sends while a batch of the purge has deleted keys and not committed.
func batchStandsStill(t *testing.T, r *rig) {
	r.gateway.Wait = time.Minute
	r.pass(8)                                                  // a shorter window begins after a grace
	if _, err := r.purger().Run(t.Context(), ""); err != nil { // what it changes is settled before
		t.Fatal(err)
	}
	old, _ := r.sendNew("OLD", 6, r.beforeConnected())
	r.pass(1)
	later, _ := r.sendNew("LAT", 6, r.beforeConnected()) // due as well, in another batch
	r.pass(99)
	live, _ := r.sendNew("LIV", 6, r.clock())
	p := r.purger()
	p.Batch = len(old)
	at, goOn := make(chan struct{}), make(chan struct{})
	stop := sync.OnceFunc(func() { close(at); <-goOn })
	p.Hook = func(point string) {
		if point != "batch" {
			return
		}
		var free int
		if err := r.pool.QueryRow(context.Background(), `select count(*) from (select from inbox where message_id = $1 for update skip locked) k`, keyPrefix+"OLD000000").Scan(&free); err != nil {
			t.Error(err)
		}
		if free == 0 {
			stop()
		}
	}
	done := make(chan error, 1)
	go func() {
		report, err := p.Run(context.Background(), "")
		if err == nil && report.State != purge.Done {
			err = fmt.Errorf("%+v", report)
		}
		done <- err
	}()
	select {
	case <-at:
	case err := <-done:
		t.Fatalf("no batch took the oldest keys: %v", err)
	}
	release := sync.OnceFunc(func() { close(goOn) })
	defer release()

	// Nobody else waits for it: each of these has its answer while the batch stands.
	r.sendNew("NEW", 6, r.clock())
	for _, q := range live {
		if a := send(t, r.url, q); a.status != 200 || a.verdict() != "duplicate" {
			t.Fatal(a.lines(t))
		}
	}
	if a := send(t, r.url, later[0]); a.status != 200 || a.verdict() != "duplicate" {
		t.Fatal(a.lines(t)) // its key is here still
	}

	// Nor does who sends what is known under a key in it: it is a duplicate until that is
	// committed. Who has other content for one waits, and is the first.
	if a := send(t, r.url, old[0]); a.status != 200 || a.verdict() != "duplicate" {
		t.Fatal(a.lines(t))
	}
	other := request{body: bytes.ReplaceAll(old[1].body, []byte("RG-OLD000001"), []byte("RG-OTHER"))}
	answers := r.sendAll(1, other)
	wait.Until(t, "the delivery waits for its key", func() bool {
		select {
		case a := <-answers:
			t.Fatalf("before its key was let go it was answered %v", a.lines(t))
		default:
		}
		return r.waits() > 0
	})
	release()
	if a := <-answers; a.status != 201 || a.verdict() != "first" {
		t.Fatal(a.lines(t))
	}
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	first := send(t, r.url, old[0])
	if first.status != 201 || first.verdict() != "first" {
		t.Fatal(first.lines(t))
	}
	if a := send(t, r.url, old[0]); a.status != 200 || !bytes.Equal(a.body, first.body) {
		t.Fatal(a.lines(t))
	}
	r.onceEach(append(slices.Concat(old[:1], old[2:], live), other), "O", "LAT", "NEW", "LIV")
}

// waits returns the number of sessions that wait for a lock.
func (r *rig) waits() int {
	r.t.Helper()
	return r.count(`select count(*) from pg_locks l join pg_stat_activity a using (pid)
		where not l.granted and a.datname = current_database()`)
}

// onceEach sends all again, twice, and expects that each invoice of these prefixes stands
// once at most, and that nothing is new the second time.
func (r *rig) onceEach(list []request, prefixes ...string) {
	r.t.Helper()
	for _, q := range list {
		if a := send(r.t, r.url, q); a.status != 201 && a.status != 200 {
			r.t.Fatal(a.lines(r.t))
		}
		if a := send(r.t, r.url, q); a.status != 200 || a.verdict() != "duplicate" {
			r.t.Fatal(a.lines(r.t))
		}
	}
	var twice []string
	for _, p := range prefixes {
		rows, err := r.pool.Query(r.t.Context(), `select number from document where state = 'live' and number like 'RG-' || $1 || '%' group by number having count(*) > 1`, p)
		if err != nil {
			r.t.Fatal(err)
		}
		list, err := pgx.CollectRows(rows, pgx.RowTo[string])
		if err != nil {
			r.t.Fatal(err)
		}
		twice = append(twice, list...)
	}
	if len(twice) > 0 {
		r.t.Fatalf("posted more than once: %s", strings.Join(twice, ", "))
	}
}

// jumpsAndPurges sets the database's clock forward 400 days, purges, and sets it back.
func jumpsAndPurges(t *testing.T, r *rig) {
	from := r.database.Now()
	q := request{id: "98b", body: input(t, "46-failed-then-resent.edi")}
	first := send(t, r.url, q)
	if first.status != 201 {
		t.Fatal(first.lines(t))
	}
	if report, err := r.purger().Run(t.Context(), ""); err != nil || report.State != purge.Done {
		t.Fatalf("%+v, %v", report, err)
	}
	for _, at := range []time.Time{from.AddDate(0, 0, 400), from.Add(time.Hour)} {
		r.set(at)
		if report, err := r.purger().Run(t.Context(), ""); err != nil || report.State != purge.Refused || !strings.Contains(report.Reason, "jumped") {
			t.Fatalf("at %s: %+v, %v", r.database, report, err)
		}
		if a := send(t, r.url, q); a.status != 200 || a.verdict() != "duplicate" || !bytes.Equal(a.body, first.body) {
			t.Fatalf("at %s it was answered %v", r.database, a.lines(t))
		}
	}
	r.newestIs("duplicate", "duplicate", "first")
	if err := pgx.BeginFunc(t.Context(), r.pool, func(tx pgx.Tx) error {
		_, err := purge.ConfirmTx(t.Context(), tx)
		return err
	}); err != nil {
		t.Fatal(err)
	}
	if report, err := r.purger().Run(t.Context(), ""); err != nil || report.State != purge.Done {
		t.Fatalf("after a person said that the clock is right: %+v, %v", report, err)
	}
	if a := send(t, r.url, q); a.status != 200 || a.verdict() != "duplicate" {
		t.Fatal(a.lines(t))
	}
	r.postedOnce("RG-32")
}
