package recovery

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/store/receiptlog"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestEveryCommittedDecisionIsLoggedOnce(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	pool := pgtest.New(t)
	restored := pgtest.New(t)
	database := uuid.New()
	log := &receiptlog.Log{Dir: t.TempDir(), Days: 14, Cap: 1 << 20, Log: slog.New(slog.DiscardHandler)}
	must(log.Open())
	defer func() { must(log.Close()) }()
	start := func() *Keeper {
		return &Keeper{Recovery: detection.Recovery{Pool: pool, Now: time.Now, Dir: log.Dir, Own: log},
			Database: func() uuid.UUID { return database }}
	}
	k := start()
	backup := time.Now()
	decide := func(began time.Duration) {
		_, err := pool.Exec(t.Context(), `
			insert into audit_entry (entry_id, at, who, role, action, subject, detail)
			values (gen_random_uuid(), $1, 'operator', '', 'legal_hold.added', 'message', '{}')`, time.Now().Add(-began))
		must(err)
	}
	expect := func(when string, want int) {
		t.Helper()
		must(k.logDecisions(t.Context()))
		lost, err := k.lostDecisions(t.Context(), restored, backup)
		if err != nil || len(lost) != want {
			t.Fatalf("%s: the log has %d decisions, want %d: %v", when, len(lost), want, err)
		}
	}

	decide(5 * time.Hour)
	must(os.Remove(log.Dir))
	expect("while writes fail", 0)
	must(log.Open())
	expect("after an outage and a failed write", 1)
	k = start()
	expect("after a restart", 1)

	tx, err := pool.Begin(t.Context())
	must(err)
	var began time.Time
	must(tx.QueryRow(t.Context(), `
		insert into audit_entry (entry_id, who, role, action, subject, detail)
		values (gen_random_uuid(), 'operator', '', 'legal_hold.added', 'message', '{}') returning at`).Scan(&began))
	err = k.logDecisions(t.Context())
	must(errors.Join(err, tx.Commit(t.Context())))
	if k.copiedAt.After(began) {
		t.Errorf("the audit log counts as read up to %v, although a transaction was open since %v", k.copiedAt, began)
	}
	expect("after the open transaction", 2)

	checkpoint := time.Now()
	decide(time.Minute)
	expect("after a transaction that began before the checkpoint", 3)
	files, err := filepath.Glob(filepath.Join(log.Dir, "*.jsonl"))
	must(err)
	for _, file := range files {
		must(os.Chtimes(file, time.Time{}, time.Now().AddDate(0, 0, -2)))
	}
	expect("with a gateway clock that is two days slow", 3)
	for _, want := range []bool{false, true} {
		server := pool
		if want {
			server = restored
		}
		conn, err := server.Acquire(t.Context())
		must(err)
		lost, err := k.AnyLost(t.Context(), conn.Conn(), database, checkpoint)
		conn.Release()
		if err != nil || lost != want {
			t.Errorf("lost in a failover: %v, want %v: %v", lost, want, err)
		}
	}
}
