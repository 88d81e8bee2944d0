package gateway

import (
	"context"
	"errors"
	"maps"
	"math"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/edigw/edigw/internal/inbound/admission"
)

const (
	maxBatchItems = 64
	maxBatchBytes = 1 << 20 // a batch closes once its items reach this size

	// While partners compete, each may have minShare items in batches at a time, or as many as the least busy one needs.
	// A partner still competes for competeFor after its last batch, because its next request is usually on the way.
	minShare   = 8
	competeFor = 50 * time.Millisecond

	// A partner has a backlog if its load exceeds this multiple of its share.
	backlogFactor = 4

	maxFillWait = 25 * time.Millisecond // for a batch to reach its target size

	// A batch that runs longer than overdue is probably waiting for a lock. A relief worker replaces its worker, so that
	// one stuck delivery does not stall other partners. Each worker holds a connection, hence the small limit.
	overdue = 250 * time.Millisecond
	relief  = 2
)

// errAlone tells a caller that its item was not processed in a batch and must be processed individually.
var errAlone = errors.New("not processed in a batch")

// batcher combines concurrent requests into batches, for key lookups and for group commit. A free worker takes the
// queued items, round robin by partner. The zero value is ready to use.
//
// Most of the cost of a small batch is fixed, so a worker that has a colleague does not start on the first item to
// arrive. It waits for its part of the load that was seen when the previous batch ended, but no longer than that batch
// took. A lone client never waits.
type batcher[T any] struct {
	mu       sync.Mutex
	waiting  admission.Queue[*batchItem[T]]
	inFlight map[string]int // items in running batches, by partner
	running  int            // workers
	stalled  int            // workers whose batch is overdue

	target      int // batch size to wait for
	targetUntil time.Time
	fillTimer   *time.Timer // fires at targetUntil

	competingUntil time.Time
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

// update applies a change under the lock, then starts a worker if one is allowed and a batch is ready.
func (b *batcher[T]) update(workers int, process func([]T), change func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	change()
	for b.running < workers+min(b.stalled, relief) {
		items := b.take()
		if len(items) == 0 {
			return
		}
		b.running++
		go b.work(items, workers, process)
	}
}

// work processes one batch and plans the next.
func (b *batcher[T]) work(items []*batchItem[T], workers int, process func([]T)) {
	growStack()
	values := make([]T, len(items))
	for i, item := range items {
		values[i] = item.value
	}
	started := time.Now()
	stall := time.AfterFunc(overdue, func() { b.update(workers, process, func() { b.stalled++ }) })
	process(values)
	stalled := !stall.Stop()
	b.update(workers, process, func() {
		if b.running--; stalled {
			b.stalled--
		}
		if workers > 1 {
			b.setTarget(workers, min(time.Since(started), maxFillWait), func() { b.update(workers, process, func() {}) })
		}
		for _, item := range items {
			if b.inFlight[item.partner]--; b.inFlight[item.partner] == 0 {
				delete(b.inFlight, item.partner)
			}
		}
	})
	for _, item := range items {
		close(item.done)
	}
}

// setTarget divides the current load between the workers. The target lapses after wait, and expired is then called.
// The caller holds b.mu.
func (b *batcher[T]) setTarget(workers int, wait time.Duration, expired func()) {
	load, share := b.load()
	total := 0
	for _, n := range load {
		total += places(n, share)
	}
	if b.fillTimer != nil {
		b.fillTimer.Stop()
	}
	if b.target, b.targetUntil = min(total/workers, maxBatchItems), time.Now().Add(wait); b.target > 1 {
		b.fillTimer = time.AfterFunc(wait, expired)
	}
}

// load returns each partner's items, waiting or in flight, and the number that one partner may have in flight. Every
// item waits for its whole batch and for the CPU, so an unlimited partner would slow down all others. The caller holds
// b.mu.
func (b *batcher[T]) load() (load map[string]int, share int) {
	load = b.waiting.Lengths()
	for partner, n := range b.inFlight {
		load[partner] += n
	}
	switch now := time.Now(); {
	case len(load) > 1:
		b.competingUntil = now.Add(competeFor)
		return load, max(minShare, slices.Min(slices.Collect(maps.Values(load))))
	case now.Before(b.competingUntil):
		return load, minShare
	}
	return load, math.MaxInt
}

// places returns how many items of a partner's load may be in flight. A partner with a backlog gets half its share: it
// refills its places at once, whereas the others need a round trip to their clients.
func places(load, share int) int {
	if load/backlogFactor > share {
		return share / 2
	}
	return min(load, share)
}

// growStack enlarges a new goroutine's stack while it is empty. Otherwise the database driver's deep calls would have
// the runtime copy it several times.
//
//go:noinline
func growStack() {
	var frame [12 << 10]byte
	runtime.KeepAlive(&frame)
}

// take returns the next batch, or nil if too few items are waiting. The caller holds b.mu.
func (b *batcher[T]) take() (items []*batchItem[T]) {
	if b.waiting.Len() == 0 {
		return nil
	}
	load, share := b.load()
	eligible := 0
	for partner, n := range load {
		eligible += max(0, places(n, share)-b.inFlight[partner])
	}
	if eligible < b.target && time.Now().Before(b.targetUntil) {
		return nil
	}
	if b.inFlight == nil {
		b.inFlight = map[string]int{}
	}
	for size := int64(0); len(items) < maxBatchItems && size < maxBatchBytes; {
		item, ok := b.waiting.Next(func(item *batchItem[T]) bool {
			return b.inFlight[item.partner] < places(load[item.partner], share)
		})
		if !ok {
			break
		}
		b.inFlight[item.partner]++
		items, size = append(items, item), size+item.size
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
