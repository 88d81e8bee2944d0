package pgconnect

import (
	"testing"
	"time"

	"github.com/edigw/edigw/pgtest"
)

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
	for deadline := time.Now().Add(time.Minute); dials() < before+2; time.Sleep(time.Millisecond) {
		if w.check(t.Context()); time.Now().After(deadline) {
			t.Fatal("the stalled connection was not probed")
		}
	}
	if err := blocker.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := <-done; err != nil {
		t.Error(err)
	}
}
