//go:build integration

package server

import (
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/restore/recovery"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/transport/client"
)

// physicalBackup is like backup, but the copy has the identity of the original, as a base backup does.
func (s *site) physicalBackup() string {
	url := s.backup()
	_, err := pgtest.Pool(s.t, url).Exec(s.t.Context(), `
		update outgoing set database_oid = (select oid from pg_database where datname = current_database()),
			row_xid = pg_current_xact_id()::xid`)
	s.check(err)
	return url
}

// uncovered returns the periods that doctor, which has only the database, reports.
func (s *site) uncovered(url string) string {
	s.t.Helper()
	pool := pgtest.Pool(s.t, url)
	defer pool.Close()
	keeper := &recovery.Keeper{Recovery: detection.Recovery{Pool: pool, Now: time.Now, Node: func() uuid.UUID { return uuid.Nil }}}
	coverage, err := keeper.Coverage(s.t.Context())
	s.check(err)
	return coverage.Uncovered
}

// expectUncovered checks doctor's and the report's advice. Without advice, both must find full coverage.
func (s *site) expectUncovered(advice string) {
	s.t.Helper()
	for _, got := range []string{s.report().Uncovered, s.uncovered(s.url)} {
		if periods := strings.Count(got, "cannot tell"); periods != min(len(advice), 1) || !strings.Contains(got, advice) {
			s.t.Errorf("uncovered: %q, want the advice %q", got, advice)
		}
	}
}

func TestRestoreUnderANewDataDirectoryIsNoProofThatNothingIsMissing(t *testing.T) {
	s := newSite(t, 1)
	s.addTranslator()
	backup := s.physicalBackup()
	s.send(invoiceA)
	s.expectUncovered("")

	s.loseDataDir(0)
	s.start(backup)
	s.expectFailures()
	s.expectUncovered("--hold-outgoing")

	// The operator follows that advice two hours later, with yet another data directory.
	s.loseDataDir(0)
	_, err := pgtest.Pool(t, backup).Exec(t.Context(), `
		update node set marked_at = marked_at - interval '2 hours', node_id = (
			lpad(to_hex(('x' || left(replace(node_id::text, '-', ''), 12))::bit(48)::bigint - 7200000), 12, '0')
			|| right(replace(node_id::text, '-', ''), 20))::uuid`)
	s.check(err)
	s.configs[0].HoldOutgoing = true
	s.restore(backup)
	s.expectUncovered("not yet archived")
	if s.one(`select (select since from recovery_gap) = min(marked_at) from node`) != "true" {
		t.Error("the gap does not begin at the backup")
	}
	s.send(invoiceA)
	s.await(uncertainFiles, "1")
	s.expectFailures("lost_messages", "uncertain_originals")
}

// restoreItems returns the queue's items about restores, as they will be after a delay.
func (s *site) restoreItems(delay time.Duration) []queue.Item {
	s.t.Helper()
	pool := pgtest.Pool(s.t, s.url)
	defer pool.Close()
	keeper := &recovery.Keeper{Recovery: detection.Recovery{Pool: pool, Now: func() time.Time { return time.Now().Add(delay) }}}
	items, err := queue.New(&backend.Services{
		Accounts: &accounts.Store{Pool: pool}, Subscriptions: outbox.Subscriptions{Pool: pool}, Restores: keeper,
	}).Items(s.t.Context(), queue.Scope{Kinds: queue.RestoreKinds})
	s.check(err)
	return items
}

func TestNewDataDirectoryIsQueuedUntilItIsDismissed(t *testing.T) {
	s := newSite(t, 1)
	if items := s.restoreItems(time.Hour); len(items) > 0 {
		t.Fatalf("the first data directory is queued: %+v", items)
	}
	for range 2 { // a dismissal does not cover the next replacement
		s.loseDataDir(0)
		s.start(s.url)
		items := s.restoreItems(time.Hour)
		if len(items) != 1 || items[0].Cause != recovery.CauseLostMessages || !items[0].Dismissible || items[0].Request != "" {
			t.Fatalf("the queue has %+v", items)
		}
		s.expectUncovered("edigw queue dismiss " + items[0].ID)

		pool := pgtest.Pool(t, s.url)
		audit := accounts.Store{Pool: pool}
		s.check(audit.Audit(t.Context(), pool, accounts.Entry{Who: "anna", Role: accounts.Admin, Action: accounts.DismissalAction, Subject: items[0].ID}))
		s.expectUncovered("")
		if items := s.restoreItems(time.Hour); len(items) > 0 {
			t.Errorf("after the dismissal, the queue has %+v", items)
		}
	}
}

// upgradedAgo sets how long the database has been used by a release that keeps its queue items.
func (s *site) upgradedAgo(interval string) {
	s.t.Helper()
	_, err := pgtest.Pool(s.t, s.url).Exec(s.t.Context(), `
		insert into missing_cursor (started_at, updated_at) values (now() - $1::text::interval, now())
		on conflict (only_row) do update set started_at = excluded.started_at`, interval)
	s.check(err)
}

func TestNewDataDirectoryStaysQueuedUnlessItExpiredBeforeTheUpgrade(t *testing.T) {
	s := newSite(t, 1)
	s.loseDataDir(0)
	s.start(s.url)
	s.stop()
	pool := pgtest.Pool(t, s.url)
	_, err := pool.Exec(t.Context(), `
		update node set marked_at = case when marked_at < (select max(marked_at) from node) then marked_at - interval '2400 hours' else now() end,
			node_id = (lpad(to_hex(('x' || left(replace(node_id::text, '-', ''), 12))::bit(48)::bigint - 8640000000), 12, '0')
				|| right(replace(node_id::text, '-', ''), 20))::uuid`) // 100 days ago
	s.check(err)
	for upgraded, want := range map[string]int{"200 days": 1, "80 days": 1, "60 days": 0} {
		s.upgradedAgo(upgraded)
		if items := s.restoreItems(0); len(items) != want {
			t.Errorf("%s after the upgrade, the queue has %+v, want %d items", upgraded, items, want)
		}
	}

	// A restore's own item has covered the period.
	s.upgradedAgo("200 days")
	_, err = pool.Exec(t.Context(), `
		insert into recovery_gap (restored_at, since, until)
		select at, at - interval '1 day', at from (select now() - interval '2400 hours' as at) as restore`)
	s.check(err)
	if items := s.restoreItems(0); len(items) != 1 || items[0].Request == "" {
		t.Errorf("the queue has %+v, want only the resend request", items)
	}
}

func TestRestoreWithoutItsDataDirectoryAsksForTheUnarchivedMessages(t *testing.T) {
	const advice = "not yet archived"
	s := newSite(t, 1)
	backup := s.backup()
	s.send(invoiceA)
	s.loseDataDir(0)
	if got := s.uncovered(backup); !strings.Contains(got, "cannot tell") {
		t.Errorf("before a gateway has started: %q", got)
	}
	s.start(backup)
	s.post("/recovery/replay", "")
	s.expectUncovered(advice)
	if pause := string(s.call("GET", "/outgoing", "", "")); !strings.Contains(pause, advice) {
		t.Errorf("the pause does not ask for resends: %s", pause)
	}
	s.post("/outgoing/confirm", `{"note": "restored"}`)
	s.post("/queue/dismiss", `{"item_ids": ["`+s.expectFailures("lost_messages")[0].ID+`"]}`)
	s.expectUncovered(advice)
}

func TestRestoreIsUncoveredUntilEveryGatewayHasReplayedItsLog(t *testing.T) {
	s := newSite(t, 2)
	backup := s.backup()
	s.send(invoiceA)
	both := s.configs
	s.configs = both[:1]
	s.start(backup)
	s.expectUncovered("Start every gateway")
	s.configs = both
	s.restore(backup)
	s.expectUncovered("")
}

func TestMoveWithItsDataDirectoryIsCoveredBesideANewGateway(t *testing.T) {
	s := newSite(t, 1)
	s.send(invoiceA)
	s.stop()
	_, err := pgtest.Pool(t, s.url).Exec(t.Context(), `update outgoing set reason = reason`) // as in a copy
	s.check(err)
	added := s.configs[0]
	added.DataDir = t.TempDir()
	s.configs = append(s.configs, added)
	s.restore(s.url)
	s.expectFailures()
	s.start(s.url) // the first gateway writes a checkpoint
	s.expectUncovered("")
	if items := s.restoreItems(time.Hour); len(items) > 0 {
		t.Errorf("the queue has %+v", items)
	}
}

func TestRestoreUnderARunningGatewayIssuesTheLocalTokenAgain(t *testing.T) {
	s := newSite(t, 1)
	_, err := pgtest.Pool(t, s.url).Exec(t.Context(), `
		delete from api_token; delete from node; -- as in a backup that is older than the data directory
		select pg_terminate_backend(pid) from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()`)
	s.check(err)
	wait.Until(t, "the command line is authenticated", func() bool {
		local, err := client.New(client.Endpoint{DataDir: s.configs[0].DataDir})
		s.check(err)
		_, err = local.Call(t.Context(), "GET", "/outgoing", nil, nil, nil)
		return err == nil
	})
}
