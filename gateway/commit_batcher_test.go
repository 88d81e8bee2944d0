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
		want   []counts
	}{
		{"a partner behind a hundred items of another joins the next batch", counts{"acme": 100, "bolt": 2}, 4000,
			[]counts{{"acme": minBatchShare, "bolt": 2}, {"acme": maxBatchItems}, {"acme": 100 - minBatchShare - maxBatchItems}}},
		{"two busy partners share equally", counts{"acme": 40, "bolt": 40}, 4000, []counts{{"acme": 32, "bolt": 32}, {"acme": 8, "bolt": 8}}},
		{"large items make small batches", counts{"acme": 20}, groupPayload, []counts{{"acme": maxBatchBytes / groupPayload}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := &batcher[int]{running: 1}
			for partner, n := range c.queued {
				for range n {
					b.waiting.Push(partner, &batchItem[int]{partner: partner, size: c.size})
				}
			}
			for _, want := range c.want {
				got := counts{}
				for _, item := range b.take(1) {
					got[item.partner]++
				}
				if diff := cmp.Diff(want, got); diff != "" {
					t.Error(diff)
				}
			}
		})
	}
}

func TestSecondWorkerStartsOnlyForABacklog(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var b batcher[int]
		sizes, finish := make(chan int, minBacklog+1), make(chan struct{})
		var wg sync.WaitGroup
		for range 1 + minBacklog {
			wg.Go(func() {
				err := b.do(t.Context(), &batchItem[int]{partner: "acme"}, 2, time.Minute, func(batch []int) {
					sizes <- len(batch)
					<-finish
				})
				if err != nil {
					t.Error(err)
				}
			})
			synctest.Wait()
		}
		close(finish)
		wg.Wait()
		if got := [2]int{<-sizes, <-sizes}; got != [2]int{1, minBacklog} {
			t.Errorf("batch sizes %v, want the first item at once and then the whole backlog", got)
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
