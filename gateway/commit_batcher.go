package gateway

import (
	"context"
	"errors"
	"maps"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/edigw/edigw/internal/admission"
)

const (
	maxBatchItems = 64
	maxBatchBytes = 1 << 20 // a batch closes once its items reach this size
	minBatchShare = 16      // items that one partner may put into a batch while others are waiting

	// minBacklog is the number of waiting items that justifies more than one worker. Most of the cost of a small batch is
	// fixed, so two workers that split a short queue do less than one.
	minBacklog = 4

	// A batch that runs longer than overdue is probably waiting for a lock. A relief worker replaces its worker, so that
	// one stuck delivery does not stall other partners. Each worker holds a connection, hence the small limit.
	overdue = 250 * time.Millisecond
	relief  = 2
)

// errAlone tells a caller that its item was not processed in a batch and must be processed individually.
var errAlone = errors.New("not processed in a batch")

// batcher combines concurrent requests into batches, for key lookups and for group commit. It never waits for a batch
// to fill: a free worker takes whatever is queued, round robin by partner. The zero value is ready to use.
type batcher[T any] struct {
	mu      sync.Mutex
	waiting admission.Queue[*batchItem[T]]
	running int // workers
	stalled int // workers whose batch is overdue
}

// batchItem is one request. done is closed when no worker can use value any more.
type batchItem[T any] struct {
	partner string
	size    int64
	value   T
	done    chan struct{}
}

// do queues an item and waits until one of at most workers goroutines has passed it to process. It returns errAlone if
// no worker took the item within maxWait. If ctx ends first, process may still be running; see batchItem.done.
func (b *batcher[T]) do(ctx context.Context, item *batchItem[T], workers int, maxWait time.Duration, process func([]T)) error {
	item.done = make(chan struct{})
	b.update(workers, process, func() { b.waiting.Push(item.partner, item) })
	timeout := time.NewTimer(maxWait)
	defer timeout.Stop()
	for {
		select {
		case <-item.done:
			return nil
		case <-timeout.C:
			if b.remove(item) {
				return errAlone
			}
		case <-ctx.Done():
			b.remove(item)
			return ctx.Err()
		}
	}
}

// update applies a change under the lock, then starts a worker if one is needed and allowed.
func (b *batcher[T]) update(workers int, process func([]T), change func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if change(); b.waiting.Len() > 0 && b.running < min(b.needed(workers)+b.stalled, workers+relief) {
		b.running++
		go b.work(workers, process)
	}
}

// needed returns the number of workers, out of limit, that the queue justifies. The caller holds b.mu.
func (b *batcher[T]) needed(limit int) int {
	if b.waiting.Items() < minBacklog {
		return 1
	}
	return limit
}

func (b *batcher[T]) work(workers int, process func([]T)) {
	growStack()
	for items := b.take(workers); len(items) > 0; items = b.take(workers) {
		values := make([]T, len(items))
		for i, item := range items {
			values[i] = item.value
		}
		stall := time.AfterFunc(overdue, func() { b.update(workers, process, func() { b.stalled++ }) })
		if process(values); !stall.Stop() {
			b.update(workers, process, func() { b.stalled-- })
		}
		for _, item := range items {
			close(item.done)
		}
	}
}

// growStack enlarges a new goroutine's stack while it is empty. Otherwise the database driver's deep calls would have
// the runtime copy it several times.
//
//go:noinline
func growStack() {
	var frame [12 << 10]byte
	runtime.KeepAlive(&frame)
}

// take returns the next batch. If there is none, or the other workers are enough, the caller must exit.
func (b *batcher[T]) take(workers int) (items []*batchItem[T]) {
	b.mu.Lock()
	defer b.mu.Unlock()
	// Every item waits for the whole batch, so a busy partner gets no more places than the least busy one needs.
	share, taken := maxBatchItems, map[string]int{}
	if b.waiting.Len() > 1 {
		share = max(minBatchShare, slices.Min(slices.Collect(maps.Values(b.waiting.Lengths()))))
	}
	redundant := b.running > b.needed(workers)+b.stalled
	for size := int64(0); !redundant && len(items) < maxBatchItems && size < maxBatchBytes; {
		item, ok := b.waiting.Next(func(item *batchItem[T]) bool { return taken[item.partner] < share })
		if !ok {
			break
		}
		taken[item.partner]++
		items, size = append(items, item), size+item.size
	}
	if len(items) == 0 {
		b.running--
	}
	return items
}

// remove withdraws an item. It returns false if a worker has already taken it.
func (b *batcher[T]) remove(item *batchItem[T]) (removed bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if removed = b.waiting.Remove(item.partner, item); removed {
		close(item.done)
	}
	return removed
}

// queued returns the number of waiting items by partner.
func (b *batcher[T]) queued() map[string]int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.waiting.Lengths()
}
