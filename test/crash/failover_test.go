//go:build integration && linux

package crash_test

import (
	"net/http"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// TestAPromotionIsHeldOnlyIfItLostAMessage promotes a standby that has, or lacks, the last acknowledged message. The
// timeline changes in both cases, and the receipt log is off.
func TestAPromotionIsHeldOnlyIfItLostAMessage(t *testing.T) {
	t.Parallel()
	for name, lossy := range map[string]bool{"lossless": false, "lossy": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSite(t, 1)
			dir := pgtest.Dir(t)
			s.base(t, dir)
			data := filepath.Join(s.dir, "data")
			write(t, filepath.Join(dir, "data", "standby.signal"), data, "")
			write(t, filepath.Join(dir, "data", "postgresql.auto.conf"), data, "primary_conninfo = '"+s.url+"'\n")
			standby, err := embeddedpg.Start(t.Context(), embeddedpg.Options{DataDir: dir})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { pgtest.Stop(t, standby) })
			pool := pgtest.Pool(t, standby.URL())
			onStandby := func(sql string, args ...any) (result bool) {
				t.Helper()
				if err := pool.QueryRow(t.Context(), sql, args...).Scan(&result); err != nil {
					t.Fatal(err)
				}
				return result
			}
			catchUp := func() {
				var lsn string
				if err := s.pool.QueryRow(t.Context(), `select pg_current_wal_flush_lsn()::text`).Scan(&lsn); err != nil {
					t.Fatal(err)
				}
				wait.Until(t, "the standby has caught up", func() bool {
					return onStandby(`select pg_last_wal_replay_lsn() >= $1::pg_lsn`, lsn)
				})
			}
			if !lossy { // otherwise the kill could lose a checkpoint, which is a loss too
				s.synchronous(t)
			}

			gateway := start(t, both(t, s.url, standby.URL()), "EDIGW_RECEIPT_LOG_DAYS=0")
			p := s.partner(t)
			p.retry(t, gateway, p.interchange("EARLY", "RG-1"), "").is(t, http.StatusCreated, "first")
			if catchUp(); lossy {
				if _, err := pool.Exec(t.Context(), `alter system set primary_conninfo = ''`); err != nil {
					t.Fatal(err)
				}
				onStandby(`select pg_reload_conf()`)
				wait.Until(t, "replication has stopped", func() bool {
					return onStandby(`select current_setting('primary_conninfo') = '' and not exists (select from pg_stat_wal_receiver)`)
				})
			}
			late := p.interchange("LATE", "RG-2")
			p.retry(t, gateway, late, "").is(t, http.StatusCreated, "first")
			s.signal(t, syscall.SIGKILL)
			if !onStandby(`select pg_promote()`) {
				t.Fatal("the standby was not promoted")
			}
			s.pool = pool

			p.retry(t, gateway, p.interchange("NEXT", "RG-3"), "").is(t, http.StatusCreated, "first")
			held(t, s, lossy)
			if again := p.retry(t, gateway, late, ""); lossy {
				again.is(t, http.StatusCreated, "first")
			} else {
				again.is(t, http.StatusOK, "duplicate")
			}
			gateway.noPanic(t)
		})
	}
}

// synchronous makes commits wait for the site's standby.
func (s *site) synchronous(t *testing.T) {
	t.Helper()
	for _, sql := range []string{`alter system set synchronous_standby_names = '*'`, `select pg_reload_conf()`} {
		if _, err := s.pool.Exec(t.Context(), sql); err != nil {
			t.Fatal(err)
		}
	}
	wait.Until(t, "the standby is synchronous", func() (is bool) {
		err := s.pool.QueryRow(t.Context(), `select exists (select from pg_stat_replication where sync_state = 'sync')`).Scan(&is)
		return err == nil && is
	})
}
