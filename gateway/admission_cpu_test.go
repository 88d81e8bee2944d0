package gateway

import (
	"context"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/partners"
)

func TestCPUSlotsForLargePayloads(t *testing.T) {
	t.Parallel()
	cores := int64(runtime.GOMAXPROCS(0))
	for _, c := range []struct {
		name     string
		previous string // sender of a small payload
		age      time.Duration
		want     int64
	}{
		{"a lone partner gets every core", "acme", 0, cores},
		{"a core is left to another active partner", "bolt", activeFor - time.Millisecond, max(1, cores-1)},
		{"an idle partner does not count", "bolt", activeFor, cores},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g, done := &Gateway{}, make(chan struct{})
				defer close(done)
				run := func(partner string, size int, do func() error) error {
					ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
					defer cancel()
					d := &Delivery{Partner: &partners.Partner{ID: partner}, Payload: edi.Bytes(make([]byte, size))}
					return g.withCPU(ctx, d, modeLive, do)
				}
				nothing := func() error { return nil }
				if err := run(c.previous, 1, nothing); err != nil {
					t.Fatal(err)
				}
				time.Sleep(c.age)

				var running atomic.Int64
				for range cores + 1 {
					go run("acme", groupPayload+1, func() error { running.Add(1); <-done; return nil })
				}
				if synctest.Wait(); running.Load() != c.want {
					t.Errorf("%d large payloads run at once, want %d", running.Load(), c.want)
				}
				if err := run("bolt", groupPayload+1, nothing); err != nil {
					t.Errorf("another partner's large payload: %v", err)
				}
				if err := run("acme", 1, nothing); err != nil {
					t.Errorf("the same partner's small payload: %v", err)
				}
			})
		})
	}
}
