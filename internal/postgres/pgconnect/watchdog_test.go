package pgconnect

import (
	"net"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func TestConnectionAttemptIsAbandonedOnlyIfThePrimaryChanged(t *testing.T) {
	t.Parallel()
	var c *Config
	pool := open(t, pgtest.WithParameters(pgtest.EmptyURL(t), "connect_timeout=600"), false, func(config *Config) { c = config })
	exec(t, pool, "select")
	w := c.watchdog
	proxy, err := net.Listen("tcp", "127.0.0.1:0") // it never responds
	if err != nil {
		t.Fatal(err)
	}
	defer proxy.Close()
	attempt, err := w.dial(t.Context(), "tcp", proxy.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer attempt.Close()
	for _, changed := range []bool{false, true} {
		w.mu.Lock()
		if w.primary = proxy.Addr().String(); changed {
			w.server = "another server"
		}
		w.mu.Unlock()
		conn, err := pgx.ConnectConfig(t.Context(), c.ConnConfig)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close(t.Context())
		if abandoned := socketOf(attempt).abandoned.Load(); abandoned != changed {
			t.Errorf("primary changed: %t, attempt abandoned: %t", changed, abandoned)
		}
	}
}

// Package test/postgres tests the watchdog with a frozen primary.
func TestSlowStatementIsNotAbandoned(t *testing.T) {
	t.Parallel()
	url := pgtest.EmptyURL(t)
	var w *watchdog
	pool := open(t, url, false, func(c *Config) { w, c.ConnConfig.RuntimeParams["lock_timeout"] = c.watchdog, "0" })
	exec(t, pool, `create table t ()`)
	blocker, err := pgtest.Pool(t, url).Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer blocker.Rollback(t.Context())
	if _, err := blocker.Exec(t.Context(), `lock table t`); err != nil {
		t.Fatal(err)
	}
	dials := func() int64 {
		w.mu.Lock()
		defer w.mu.Unlock()
		return w.dials
	}
	before, done := dials(), make(chan error, 1)
	go func() {
		_, err := pool.Exec(t.Context(), `select from t`)
		done <- err
	}()
	wait.Until(t, "the stalled connection has been probed", func() bool {
		w.check(t.Context())
		return dials() >= before+2
	})
	if err := blocker.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := <-done; err != nil {
		t.Error(err)
	}
}
