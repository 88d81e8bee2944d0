package server

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/partners"
)

func TestAConnectionThatTheServerEndedIsNotUsed(t *testing.T) {
	t.Parallel()
	url := pgtest.URL(t)
	pool, err := Connect(t.Context(), url, 4, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	other := pgtest.Pool(t, url)
	for range 3 {
		var backend int
		if err := pool.QueryRow(t.Context(), `select pg_backend_pid()`).Scan(&backend); err != nil {
			t.Fatal(err)
		}
		if _, err := other.Exec(t.Context(), `select pg_terminate_backend($1, 30000)`, backend); err != nil {
			t.Fatal(err)
		}
	}
}

func TestLongRetentionGetsPartitions(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	far := newPartitionPlanner(pgtest.New(t), time.Now, slog.New(slog.DiscardHandler))
	now := time.Now()
	for partner, ages := range map[string][]time.Duration{"acme": {100 * day, 400 * day}, "other": {300 * day}} {
		for _, age := range ages {
			if _, err := far.pool.Exec(t.Context(), `insert into payload values ($1, $2, 0, $3, '')`,
				partner, journal.IDAt(now.Add(-age)), journal.Month(now, 0)); err != nil {
				t.Fatal(err)
			}
		}
	}
	p := &partners.Partner{ID: "acme", Connected: now.Add(-1000 * day), Retention: partners.Retention{Payloads: 3650 * day, Acknowledgements: 90 * day}}
	far.prepare(t.Context(), []*partners.Partner{p})
	far.create(t.Context(), *far.latest.Load(), true)
	for _, c := range []struct {
		what, table string
		came        time.Time
		want        bool
	}{
		{"what comes now", "payload", now, true},
		{"its event", "outbox", now, true},
		{"what comes in four weeks", "payload", now.Add(28 * day), true},
		{"the oldest stored row", "payload", now.Add(-400 * day), true},
		{"a later stored row", "payload", now.Add(-100 * day), true},
		{"a month between its rows", "payload", now.Add(-200 * day), false},
		{"a month with only another partner's rows", "payload", now.Add(-300 * day), false},
		{"a month whose rows were purged", "payload", now.Add(-900 * day), false},
		{"a table without its rows", "outbox", now.Add(-100 * day), false},
		{"a table with a short window", "acknowledgement", now, false},
	} {
		name, made := c.table+journal.Month(c.came, 3650*day).Format("_200601"), false
		if err := far.pool.QueryRow(t.Context(), `select to_regclass($1) is not null`, name).Scan(&made); err != nil || made != c.want {
			t.Errorf("%s: %s is made: %v, %v", c.what, name, made, err)
		}
	}
}

func TestADurableServerIsReady(t *testing.T) {
	t.Parallel()
	server, _ := pgtest.Server(t)
	pool := connected(t, server.URL())
	for _, c := range databaseChecks(&Database{Pool: pool}) {
		if err := c.Run(t.Context()); err != nil {
			t.Errorf("%s: %v", c.Name, err)
		}
	}
	t.Run("and its sessions are what the gateway needs, whatever the URL says", func(t *testing.T) {
		for name, want := range map[string]string{"synchronous_commit": "on", "jit": "off", "lock_timeout": "2s", "TimeZone": "UTC", "application_name": "edigw"} {
			var got string
			if err := pool.QueryRow(t.Context(), `select current_setting($1)`, name).Scan(&got); err != nil || got != want {
				t.Errorf("%s is %q: %v", name, got, err)
			}
		}
	})
}

func TestADatabaseWithoutSchemaIsNotReady(t *testing.T) {
	t.Parallel()
	pool := connected(t, pgtest.EmptyURL(t))
	for _, c := range databaseChecks(&Database{Pool: pool}) {
		if err := c.Run(t.Context()); c.Name == "schema" && (err == nil || !strings.Contains(err.Error(), "run `edigw database migrate`")) {
			t.Errorf("%s: %v", c.Name, err)
		}
	}
}

func connected(t *testing.T, url string) *pgxpool.Pool {
	t.Helper()
	pool, err := Connect(t.Context(), url, 4, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	return pool
}
