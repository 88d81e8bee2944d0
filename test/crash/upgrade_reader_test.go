//go:build integration && linux

package crash_test

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit"
)

var readerTime = flag.Duration("reader", 8*time.Second, "how long a transaction reads the tables during an upgrade")

// deliveryLockTimeout is the lock_timeout of the gateway's connections.
const deliveryLockTimeout = 2 * time.Second

// steadySender delivers new invoices for one partner, and repeats each until it is accepted.
type steadySender struct {
	partner  partner
	accepted atomic.Int64
	receipts []string
	refusals int
	slowest  time.Duration // from the first attempt to the acceptance
	err      error
}

func (s *steadySender) payload(i int) string {
	return s.partner.interchange(fmt.Sprint("REF", i), fmt.Sprint("RG-", i))
}

func (s *steadySender) run(ctx context.Context, to *program) {
	for ; ctx.Err() == nil && s.err == nil; time.Sleep(100 * time.Millisecond) {
		s.err = s.deliver(to)
	}
}

func (s *steadySender) deliver(to *program) error {
	began, firstRefusal := time.Now(), time.Time{}
	for ; ; time.Sleep(50 * time.Millisecond) {
		a, err := s.partner.send(to, s.payload(len(s.receipts)), "")
		switch {
		case err != nil:
			return err
		case a.status == http.StatusCreated || a.status == http.StatusOK:
			s.receipts, s.slowest = append(s.receipts, a.body), max(s.slowest, time.Since(began))
			s.accepted.Add(1)
			return nil
		case !a.isTryAgain():
			return fmt.Errorf("status %d: %s", a.status, a.body)
		case firstRefusal.IsZero():
			firstRefusal = time.Now()
		case time.Since(firstRefusal) > deliveryLockTimeout:
			return fmt.Errorf("refused for %v: %s", time.Since(firstRefusal), a.body)
		}
		s.refusals++
	}
}

// TestUpgradeBehindAReader migrates the schema under a running release while a transaction has read every table.
func TestUpgradeBehindAReader(t *testing.T) {
	t.Parallel()
	current := testkit.FaultBinary(t)
	for _, release := range testkit.Releases {
		run(t, release[:7], func(t *testing.T) {
			t.Parallel()
			binary, site, dir := testkit.ReleaseBinary(t, release), emptySite(t), t.TempDir()
			old := startProgram(t, binary, dir, "EDIGW_DATABASE_URL="+site.url)
			senders := make([]steadySender, 2)
			site.applyBy(t, binary, dir, len(senders))
			load, stop := context.WithCancel(t.Context())
			var wg sync.WaitGroup
			defer wg.Wait()
			defer stop()
			for i := range senders {
				senders[i].partner = site.partner(t)
				wg.Go(func() {
					defer stop() // a sender that fails ends the others
					senders[i].run(load, old)
				})
			}
			deliveriesContinue := func(when string) {
				goal := senders[0].accepted.Load() + 3
				eventually(t, "deliveries "+when, func() bool { return senders[0].accepted.Load() >= goal || load.Err() != nil })
			}
			deliveriesContinue("before the upgrade")

			// The reader keeps its locks but no snapshot. With a snapshot, the upgrade would spend the whole time in its
			// first concurrent index build, which cannot block deliveries.
			reader, err := site.pool.Begin(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = reader.Rollback(context.Background()) }() // already committed unless the test failed
			_, err = reader.Exec(t.Context(), `
				set local idle_in_transaction_session_timeout = 0;
				do $$ declare t text; begin
					for t in select tablename from pg_tables where schemaname = 'public' loop
						execute format('select count(*) from %I', t);
					end loop;
				end $$`)
			if err != nil {
				t.Fatal(err)
			}
			from := site.version(t)
			var output strings.Builder
			migrate := exec.CommandContext(t.Context(), current, "database", "migrate", "--database-url", site.url, "--data-dir", t.TempDir())
			migrate.Stderr = &output
			if err := migrate.Start(); err != nil {
				t.Fatal(err)
			}
			migrated := make(chan error, 1)
			go func() { migrated <- migrate.Wait() }()
			// The migrations since the later releases may need no exclusive lock.
			if release == testkit.FirstRelease || release == testkit.SecondRelease {
				eventually(t, "the migration waits for the reader", func() (waits bool) {
					err := site.pool.QueryRow(t.Context(), `select exists (select from pg_locks
						where $1 = any(pg_blocking_pids(pid)) and mode = 'AccessExclusiveLock')`, reader.Conn().PgConn().PID()).Scan(&waits)
					return err == nil && waits
				})
			}
			time.Sleep(*readerTime)
			deliveriesContinue("behind the reader")
			reached := site.version(t)
			if err := reader.Commit(t.Context()); err != nil {
				t.Fatal(err)
			}
			if err := <-migrated; err != nil {
				t.Fatalf("migrate: %v\n%s", err, &output)
			}
			deliveriesContinue("on the new schema")
			stop()
			wg.Wait()

			upgraded := start(t, site.url)
			for i := range senders {
				s := &senders[i]
				if s.err != nil {
					t.Fatalf("delivery %d of %s: %v", len(s.receipts), s.partner.id(), s.err)
				}
				for n, receipt := range s.receipts {
					if again := s.partner.retry(t, upgraded, s.payload(n), ""); again.body != receipt {
						t.Fatalf("delivery %d: the receipt was %s and is %s", n, receipt, again.body)
					}
				}
				if n := s.partner.rows(t, site.pool)["document"]; n != len(s.receipts) {
					t.Errorf("%d documents from %d deliveries", n, len(s.receipts))
				}
				t.Logf("%.7s, schema %d to %d (%d behind the reader): %d deliveries, %d refusals, the slowest took %v",
					release, from, site.version(t), reached, len(s.receipts), s.refusals, s.slowest.Round(time.Millisecond))
			}
		})
	}
}
