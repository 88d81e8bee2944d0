package gateway

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestBatchesAreFair(t *testing.T) {
	t.Parallel()
	type counts = map[string]int
	for _, c := range []struct {
		name   string
		queued counts
		size   int64
		want   []counts // batches that run at the same time
	}{
		{"a lone partner fills every batch", counts{"acme": 100}, 4000, []counts{{"acme": maxBatchItems}, {"acme": 100 - maxBatchItems}}},
		{"a busy partner is limited while another competes", counts{"acme": 30, "bolt": 2}, 4000, []counts{{"acme": minShare, "bolt": 2}, {}}},
		{"a backlog gets half the places", counts{"acme": 256, "bolt": 8}, 4000, []counts{{"acme": 4, "bolt": 8}, {}}},
		{"two busy partners share equally", counts{"acme": 40, "bolt": 40}, 4000, []counts{{"acme": 32, "bolt": 32}, {"acme": 8, "bolt": 8}}},
		{"large items make small batches", counts{"acme": 20}, groupPayload, []counts{{"acme": maxBatchBytes / groupPayload}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			var b batcher[int]
			for partner, n := range c.queued {
				for range n {
					b.waiting.Push(partner, &batchItem[int]{partner: partner, size: c.size})
				}
			}
			for _, want := range c.want {
				got := counts{}
				for _, item := range b.take() {
					got[item.partner]++
				}
				if diff := cmp.Diff(want, got); diff != "" {
					t.Error(diff)
				}
			}
		})
	}
}

// simulateClients runs clients that each send 100 items in turn to two workers, in simulated time. Preparing an item
// takes one of two CPUs for 1 ms, and a batch takes 4 ms plus 0.5 ms per item. It returns the mean batch size and each
// partner's mean latency.
func simulateClients(t *testing.T, clients map[string]int) (size float64, latency map[string]time.Duration) {
	const rounds = 100
	var b batcher[int]
	var mu sync.Mutex
	var wg sync.WaitGroup
	batches, items, cpus := 0, 0, make(chan struct{}, 2)
	latency = map[string]time.Duration{}
	process := func(batch []int) {
		time.Sleep(4*time.Millisecond + time.Duration(len(batch))*time.Millisecond/2)
		mu.Lock()
		defer mu.Unlock()
		batches, items = batches+1, items+len(batch)
	}
	for partner, n := range clients {
		for range n {
			wg.Go(func() {
				start := time.Now()
				for range rounds {
					cpus <- struct{}{}
					time.Sleep(time.Millisecond)
					<-cpus
					if err := b.do(t.Context(), &batchItem[int]{partner: partner}, 2, time.Minute, process); err != nil {
						t.Error(err)
					}
				}
				mu.Lock()
				defer mu.Unlock()
				latency[partner] += time.Since(start) / time.Duration(rounds*n)
			})
		}
	}
	wg.Wait()
	return float64(items) / float64(batches), latency
}

func TestBatchSizeFollowsTheLoad(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		if _, latency := simulateClients(t, map[string]int{"acme": 1}); latency["acme"] != 5500*time.Microsecond {
			t.Errorf("a lone client takes %s, want 5.5ms: it must not wait", latency["acme"])
		}
		if size, _ := simulateClients(t, map[string]int{"acme": 8}); size < 2.5 {
			t.Errorf("the mean batch of 8 clients has %.1f items, want at least 2.5", size)
		}
		_, latency := simulateClients(t, map[string]int{"acme": 8, "flood": 64})
		if latency["acme"] > latency["flood"]/2 {
			t.Errorf("latencies %v: a flood should mostly delay its own partner", latency)
		}
	})
}

func TestBatcherWithStuckWorkers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var b batcher[bool]
		unstick := make(chan struct{})
		do := func(ctx context.Context, stuck bool) error {
			return b.do(ctx, &batchItem[bool]{partner: "acme", value: stuck}, 1, time.Minute, func(stuck []bool) {
				if stuck[0] {
					<-unstick
				}
			})
		}
		var wg sync.WaitGroup
		stick := func(ctx context.Context, want error) {
			wg.Go(func() {
				if err := do(ctx, true); !errors.Is(err, want) {
					t.Errorf("a stuck item returned %v, want %v", err, want)
				}
			})
			synctest.Wait()
		}

		stick(t.Context(), nil)
		start := time.Now()
		if err := do(t.Context(), false); err != nil || time.Since(start) != overdue {
			t.Errorf("got %v after %s, want a relief worker after %s", err, time.Since(start), overdue)
		}
		ctx, cancel := context.WithCancel(t.Context())
		for range relief {
			stick(ctx, context.Canceled)
			time.Sleep(2 * overdue)
		}
		if err := do(t.Context(), false); !errors.Is(err, errAlone) {
			t.Errorf("with every worker stuck: got %v, want errAlone", err)
		}
		cancel()
		if err := do(ctx, false); !errors.Is(err, context.Canceled) || len(b.queued()) > 0 {
			t.Errorf("a cancelled item: got %v with %v queued", err, b.queued())
		}
		close(unstick)
		wg.Wait()
		if synctest.Wait(); b.running != 0 || b.stalled != 0 {
			t.Errorf("%d workers are left, %d stalled", b.running, b.stalled)
		}
	})
}
