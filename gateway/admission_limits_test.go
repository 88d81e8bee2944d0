package gateway

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/edigw/edigw/partners"
)

// withPoolOf returns a gateway that believes its pool has size connections.
func withPoolOf(size int32) *Gateway {
	g := &Gateway{}
	g.limiters.countConns.Do(func() { g.limiters.totalConns = deliveryConns(size) })
	return g
}

// tryConn acquires a connection without waiting.
func tryConn(g *Gateway, p *partners.Partner, use connUse) (release func(), ok bool) {
	release, err := g.acquire(context.Background(), &deliveryState{Delivery: &Delivery{Partner: p}, mode: modeLive, waitBudget: new(time.Duration)}, use)
	return release, err == nil
}

// fillConns acquires connections until one is refused and returns their number.
func fillConns(g *Gateway, p *partners.Partner, use connUse) (n int64) {
	for ; ; n++ {
		if _, ok := tryConn(g, p, use); !ok {
			return n
		}
	}
}

func TestConnectionShares(t *testing.T) {
	t.Parallel()
	acme, bolt := &partners.Partner{ID: "acme"}, &partners.Partner{ID: "bolt"}
	pool := int32(20)
	pool += int32(15 - deliveryConns(pool)) // 15 connections for deliveries
	for _, c := range []struct {
		pool  int32
		share int
		want  int64
	}{{pool, 0, 8}, {pool, 100, 15}, {pool, 1, 2}, {pool, 34, 6}, {4, 0, 2}, {4, 100, 3}, {pool + 80, 0, 48}} {
		if got := fillConns(withPoolOf(c.pool), &partners.Partner{Share: c.share}, lookupConn); got != c.want {
			t.Errorf("%d%% of a pool of %d: got %d connections, want %d", c.share, c.pool, got, c.want)
		}
	}
	t.Run("the last connection of a share is kept for lookups", func(t *testing.T) {
		for name, c := range map[string]struct {
			held                []connUse
			transaction, lookup bool
		}{
			"transactions":      {slices.Repeat([]connUse{transactionConn}, 7), false, true},
			"mixed, share full": {append(slices.Repeat([]connUse{transactionConn}, 6), lookupConn, lookupConn), false, false},
			"lookups":           {slices.Repeat([]connUse{lookupConn}, 8), false, false},
			"mixed":             {[]connUse{transactionConn, lookupConn, transactionConn, lookupConn}, true, true},
		} {
			g := withPoolOf(pool)
			var releases []func()
			for _, use := range c.held {
				release, ok := tryConn(g, acme, use)
				if !ok {
					t.Fatalf("%s: only %d were granted", name, len(releases))
				}
				releases = append(releases, release)
			}
			for use, want := range map[connUse]bool{transactionConn: c.transaction, lookupConn: c.lookup} {
				release, ok := tryConn(g, acme, use)
				if ok != want {
					t.Errorf("%s: use %d granted: %v", name, use, ok)
				}
				if ok {
					release()
				}
			}
			if _, ok := tryConn(g, bolt, transactionConn); !ok {
				t.Errorf("%s: another partner is refused", name)
			}
			for _, release := range releases {
				release()
			}
			if n := fillConns(g, acme, transactionConn); n != 7 {
				t.Errorf("%s: %d transactions fit after release, want 7", name, n)
			}
		}
	})
	t.Run("the last connection of the total is kept for lookups", func(t *testing.T) {
		g := withPoolOf(pool)
		got := []int64{fillConns(g, acme, transactionConn), fillConns(g, bolt, transactionConn),
			fillConns(g, &partners.Partner{ID: "cord"}, transactionConn), fillConns(g, acme, refusalConn), fillConns(g, bolt, lookupConn)}
		if want := []int64{7, 7, 0, 0, 1}; !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	})
	t.Run("refusals take one connection outside the share, and a quarter of the total", func(t *testing.T) {
		g := withPoolOf(pool)
		got := []int64{fillConns(g, acme, refusalConn), fillConns(g, acme, lookupConn)}
		for i := range 3 {
			got = append(got, fillConns(g, &partners.Partner{ID: fmt.Sprint(i)}, refusalConn))
		}
		if want := []int64{1, 8, 1, 1, 0}; !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	})
}

func TestAdmitEnforcesShare(t *testing.T) {
	t.Parallel()
	g, acme := &Gateway{}, &partners.Partner{ID: "acme", Share: 1}
	var last func()
	for i := range 11 {
		var ok bool
		if last, ok = g.Admit(acme); !ok {
			t.Fatalf("refused after %d", i)
		}
	}
	if _, ok := g.Admit(acme); ok {
		t.Error("admitted beyond the share")
	}
	if _, ok := g.Admit(&partners.Partner{ID: "bolt"}); !ok {
		t.Error("another partner is refused")
	}
	last()
	if _, ok := g.Admit(acme); !ok {
		t.Error("refused after a release")
	}
}
