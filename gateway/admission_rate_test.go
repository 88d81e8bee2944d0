package gateway_test

import (
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/partners"
)

func TestRate(t *testing.T) {
	acme := &partners.Partner{ID: "acme", Rate: partners.Rate{Deliveries: 60, Within: time.Minute}}
	taken := func(g *gateway.Gateway, p *partners.Partner, tries int) (n int) {
		for range tries {
			if g.Pace(p) == nil {
				n++
			}
		}
		return n
	}
	in := func(name string, f func(t *testing.T, g *gateway.Gateway)) {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { f(t, &gateway.Gateway{}) })
		})
	}
	in("who was silent may send all that the rate names at once, and then one in each part of the time", func(t *testing.T, g *gateway.Gateway) {
		if n := taken(g, acme, 100); n != 60 {
			t.Errorf("%d of 100 were taken, want 60", n)
		}
		time.Sleep(10 * time.Second)
		if n := taken(g, acme, 100); n != 10 {
			t.Errorf("%d were taken 10 seconds later, want 10", n)
		}
		time.Sleep(time.Hour)
		if n := taken(g, acme, 100); n != 60 {
			t.Errorf("%d were taken an hour later, want 60", n)
		}
	})
	in("what is refused says when to come again, and takes nothing", func(t *testing.T, g *gateway.Gateway) {
		taken(g, acme, 60)
		time.Sleep(200 * time.Millisecond)
		for range 1000 {
			err := g.Pace(acme)
			var fast *gateway.TooFast
			if !errors.As(err, &fast) || !errors.Is(err, gateway.ErrCrowded) || fast.Wait != 800*time.Millisecond || fast.Seconds() != 1 {
				t.Fatalf("got %v", err)
			}
		}
		time.Sleep(800 * time.Millisecond)
		if err := g.Pace(acme); err != nil {
			t.Error(err)
		}
	})
	in("another partner has a rate of its own, and one without a rate has none", func(t *testing.T, g *gateway.Gateway) {
		taken(g, acme, 100)
		other := &partners.Partner{ID: "other", Rate: acme.Rate}
		if n := taken(g, other, 100); n != 60 {
			t.Errorf("%d of another were taken, want 60", n)
		}
		if n := taken(g, &partners.Partner{ID: "free"}, 10_000); n != 10_000 {
			t.Errorf("%d without a rate were taken", n)
		}
	})
	in("who uses the partner's name takes nothing of its rate", func(t *testing.T, g *gateway.Gateway) {
		for range 100 {
			e, ok := g.AdmitUnproved(acme, "192.0.2.1")
			if !ok || e.MayCome(true) != nil {
				t.Fatal("not let in")
			}
			e.Leave()
		}
		if n := taken(g, acme, 100); n != 60 {
			t.Errorf("%d were taken, want 60", n)
		}
		e, ok := g.AdmitUnproved(acme, "192.0.2.1")
		if fast := (*gateway.TooFast)(nil); !ok || !errors.As(e.MayCome(true), &fast) || !errors.As(e.Pace(), &fast) {
			t.Error("one may come beyond the rate")
		}
	})
	in("a rate that is changed holds at once", func(t *testing.T, g *gateway.Gateway) {
		hourly := &partners.Partner{ID: "acme", Rate: partners.Rate{Deliveries: 1, Within: time.Hour}}
		taken(g, hourly, 1)
		if n := taken(g, acme, 100); n != 0 {
			t.Errorf("%d were taken: what is owed is one bucket", n)
		}
		time.Sleep(time.Second)
		if n := taken(g, acme, 100); n != 1 {
			t.Errorf("%d were taken: of the bucket a second has passed", n)
		}
	})
	t.Run("those that come at once take no more together", func(t *testing.T) {
		g := &gateway.Gateway{}
		daily := &partners.Partner{ID: "acme", Rate: partners.Rate{Deliveries: 100, Within: time.Hour}}
		var n atomic.Int64
		var wg sync.WaitGroup
		for range 8 {
			wg.Go(func() { n.Add(int64(taken(g, daily, 100))) })
		}
		wg.Wait()
		if n.Load() != 100 {
			t.Errorf("%d were taken, want 100", n.Load())
		}
	})
}
