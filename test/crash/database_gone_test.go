//go:build integration && long && linux

package crash_test

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// TestDatabaseGoneAS2 takes the database away in the middle of a message: 503 and no
// MDN, in the response or later, and nothing stored; then one effect, and its MDN.
func TestDatabaseGoneAS2(t *testing.T) {
	t.Parallel()
	const invoices = 3
	s := newAS2Site(t, 5**runs)
	for n := range *runs {
		for _, asynchronous := range []bool{false, true} {
			run(t, fmt.Sprintf("its backend is terminated, asynchronous %t/%d", asynchronous, n+1), func(t *testing.T) {
				p := s.site.partner(t)
				m := s.compose(t, p, "m1", p.interchange("REF1", numbers(invoices)...))
				if asynchronous {
					m = s.asynchronous(m)
				}
				to := s.start(t, "EDIGW_FAULT=last document=stop:1s*2") // what fails in a group is tried alone
				terminate := s.terminateHeld(t)
				s.told503(t, m, s.disturbed(t, m, to, "last document", terminate, terminate))
				p.nothing(t, s.pool)
				s.acknowledged(t, m, to)
				s.once(t, m, invoices)
				to.noPanic(t)
			})
			run(t, fmt.Sprintf("it is stopped, and started again, asynchronous %t/%d", asynchronous, n+1), func(t *testing.T) {
				p := s.site.partner(t)
				m := s.compose(t, p, "m1", p.interchange("REF1", numbers(invoices)...))
				if asynchronous {
					m = s.asynchronous(m)
				}
				to := s.start(t, "EDIGW_FAULT=last document=stop:1s")
				s.told503(t, m, s.disturbed(t, m, to, "last document", func() { pgtest.Stop(t, s.server) }))
				for _, away := range []as2Message{m, m.forged()} { // what cannot be journalled is not told
					a, err := away.post(to)
					if err != nil {
						t.Fatal(err)
					}
					s.told503(t, away, a)
				}
				s.again(t)
				p.nothing(t, s.pool)
				if n := len(s.later.of(p)); n > 0 {
					t.Errorf("%d MDNs were brought of what is not stored", n)
				}
				s.acknowledged(t, m, to)
				s.once(t, m, invoices)
				to.noPanic(t)
			})
		}
		run(t, fmt.Sprintf("who is nobody is told so without it/%d", n+1), func(t *testing.T) {
			p := s.site.partner(t)
			m := s.compose(t, p, "m1", p.interchange("REF1", numbers(invoices)...))
			to := s.start(t)
			pgtest.Stop(t, s.server)
			r, err := m.request(to)
			if err != nil {
				t.Fatal(err)
			}
			r.Header.Set("AS2-From", "NOBODY")
			a, err := posted(r)
			if err != nil || a.status != http.StatusOK || !strings.Contains(a.body, "processed/error: unknown-trading-partner") {
				t.Errorf("%d %s, %v", a.status, a.body, err)
			}
			s.again(t)
		})
	}
}

// TestDatabaseGoneAS4 takes the database away in the middle of a message: EBMS:0202
// with 503, which is no receipt; nothing is stored, and the retry is First.
func TestDatabaseGoneAS4(t *testing.T) {
	t.Parallel()
	const invoices = 3
	s := newAS4Site(t, 6**runs)
	pushed := func(t *testing.T, to *program, c *as4.Composed) func() error {
		return func() error {
			_, err := s.push(t.Context(), to, c)
			return err
		}
	}
	for n := range *runs {
		for i, point := range []string{"claim", "last document", "before commit"} {
			run(t, fmt.Sprintf("its backend is terminated at %s/%d", point, n+1), func(t *testing.T) {
				p := s.site.partner(t)
				m := s.message(t, p, invoices)
				gateway := s.start(t, "EDIGW_FAULT="+point+"=stop:1s*2")
				terminate := s.terminateHeld(t)
				if err := disturb(t, gateway, point, pushed(t, gateway, m.composed), terminate, terminate); !saysAgain(err) {
					t.Errorf("not \"try again\": %v", err)
				}
				p.nothing(t, s.pool)
				s.again(t, gateway, m, (i+n)%2 == 1)
				gateway.noPanic(t)
			})
		}
		run(t, fmt.Sprintf("it is stopped, and started again/%d", n+1), func(t *testing.T) {
			p := s.site.partner(t)
			m := s.message(t, p, invoices)
			gateway := s.start(t, "EDIGW_FAULT=last document=stop:1s")
			if err := disturb(t, gateway, "last document", pushed(t, gateway, m.composed), func() { pgtest.Stop(t, s.server) }); !saysAgain(err) {
				t.Errorf("not \"try again\": %v", err)
			}
			// Without a database nothing is taken, and nothing is refused either, since a
			// refusal could not be journalled.
			s.tryAgain(t, gateway, m.composed)
			s.tryAgain(t, gateway, s.forged(t, p))
			s.secured.again(t)
			p.nothing(t, s.pool)
			s.again(t, gateway, m, n%2 == 1)
			gateway.noPanic(t)
		})
		run(t, fmt.Sprintf("it hangs, before a message and at its COMMIT/%d", n+1), func(t *testing.T) {
			p := s.site.partner(t)
			m := s.message(t, p, invoices)
			gateway := s.start(t, "EDIGW_FAULT=before commit=stop:1s", "EDIGW_FAULT_PATIENCE=2s")
			if err := disturb(t, gateway, "before commit", pushed(t, gateway, m.composed), func() { s.signal(t, syscall.SIGSTOP) }); !saysAgain(err) {
				t.Errorf("not \"try again\": %v", err)
			}
			s.tryAgain(t, gateway, m.composed)
			s.signal(t, syscall.SIGCONT)
			// COMMIT was sent while nobody listened: it may be read now.
			s.again(t, gateway, m, n%2 == 1)
			gateway.noPanic(t)
		})
	}
}

// TestPurgeWithoutItsDatabase takes the database away in the middle.
func TestPurgeWithoutItsDatabase(t *testing.T) {
	t.Parallel()
	for n := range *runs {
		run(t, fmt.Sprintf("its connections are cut, and none is taken for a while/%d", n+1), func(t *testing.T) {
			a := newAgedOnItsOwn(t, newSiteWith(t, pgtest.Server, 0))
			between, url := newProxy(t, a.site)
			g := a.atDue(t, url, "EDIGW_FAULT=purge batch=stop:1s@3")
			g.begin(t)
			g.reached(t, "purge batch", 1)
			between.refuse(true)
			between.cutAll()
			g.givesUp(t)
			between.refuse(false)
			a.clock.Advance(3 * time.Minute)
			a.ended(t, g)
		})
		run(t, fmt.Sprintf("its server is stopped, and started again/%d", n+1), func(t *testing.T) {
			a := newAgedOnItsOwn(t, newSiteWith(t, pgtest.Server, 0))
			g := a.atDue(t, a.url, "EDIGW_FAULT=purge batch=stop:1s@3")
			g.begin(t)
			g.reached(t, "purge batch", 1)
			pgtest.Stop(t, a.server)
			g.givesUp(t)
			a.again(t)
			a.clock.Advance(3 * time.Minute)
			a.ended(t, g)
		})
		dir, ok := volume(t, 160)
		if !ok {
			t.Log("mounting is refused here")
			continue
		}
		run(t, fmt.Sprintf("its volume is full when something is to be moved/%d", n+1), func(t *testing.T) {
			a := newAgedOnItsOwn(t, newSiteIn(t, filepath.Join(dir, "pg"), "", small, 0))
			g := a.atDue(t, a.url, fmt.Sprintf("EDIGW_FAULT=purge committed=stop:2s@%d", transactions(t)-1))
			// On a full volume, PostgreSQL panics if it needs a new WAL segment or has a checkpoint to finish.
			for _, sql := range []string{`select pg_switch_wal()`, `checkpoint`} {
				if _, err := a.pool.Exec(t.Context(), sql); err != nil {
					t.Fatal(err)
				}
			}
			g.begin(t)
			g.reached(t, "purge committed", 1)
			free := fill(t, dir)
			wait.Until(t, "the run fails", func() bool {
				_, state, reason := a.last(t)
				return state == purge.Failed && strings.Contains(reason, "No space left")
			})
			free()
			a.ended(t, g)
		})
	}
}
