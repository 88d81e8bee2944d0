package admission

import (
	"context"
	"runtime"
	"sync"
	"time"
)

// MemoryWait is how long a delivery waits for memory before it is refused. Some senders never retry after a 503, so it is
// long. It still leaves time for processing before a timeout of one minute, which is common in senders and proxies.
const MemoryWait = 20 * time.Second

// Memory divides the memory for documents between deliveries and reads, by their estimated needs.
//
// A document at the size limit can need more than the whole budget. Work that needs more than half of it is oversized:
// it runs one at a time, and is charged only half a share, so that small messages are accepted meanwhile, even from the
// same partner. The process therefore needs the budget plus the memory for one document, and the soft
// memory limit is raised while it runs.
type Memory struct {
	pool      Limiter // bytes
	oversized Limiter // one unit
}

// MemoryRequest describes a reservation. All sizes are bytes.
type MemoryRequest struct {
	Account      string // a partner ID, or another name from a fixed set
	Total, Share int64
	N            int64
	Wait         *time.Duration // see Request.Wait
}

// Reservation is memory that is held until Release.
type Reservation struct {
	pool, oversized *Lease
	restoreLimit    func() // nil unless it is oversized
}

var oneAtATime = Limits{Total: 1, Share: 1}

// charge returns the bytes to take from the pool, and whether the request is oversized.
func (r MemoryRequest) charge() (n int64, limits Limits, oversized bool) {
	n, oversized = r.N, r.N > r.Total/2
	if oversized {
		n = min(r.Share, r.Total/2) / 2
	}
	// A request for more than the share is granted if the account holds nothing else.
	return n, Limits{Total: r.Total, Share: max(r.Share, n), Reserve: r.Total / 16, Light: r.Total / 64}, oversized
}

// Reserve waits until r can be granted. The errors are those of Limiter.Acquire.
func (m *Memory) Reserve(ctx context.Context, r MemoryRequest) (*Reservation, error) {
	n, limits, oversized := r.charge()
	x := &Reservation{}
	var err error
	if oversized {
		x.oversized, err = m.oversized.Acquire(ctx, Request{Limits: oneAtATime, Partner: r.Account, N: 1, Wait: r.Wait})
		if err != nil {
			return nil, err
		}
		runtime.GC() // otherwise this document is allocated beside the garbage of the previous one
		x.restoreLimit = sync.OnceFunc(raiseLimit(r.N))
	}
	if x.pool, err = m.pool.Acquire(ctx, Request{Limits: limits, Partner: r.Account, N: n, Wait: r.Wait}); err != nil {
		x.Release()
		return nil, err
	}
	return x, nil
}

// Grow enlarges x to r if it is smaller. Like Lease.Resize, it fails instead of waiting.
func (m *Memory) Grow(x *Reservation, r MemoryRequest) error {
	n, limits, oversized := r.charge()
	if oversized && x.oversized == nil {
		turn := m.oversized.Lease(r.Account)
		if err := turn.Resize(1, oneAtATime); err != nil {
			return err
		}
		x.oversized = turn
		x.restoreLimit = sync.OnceFunc(raiseLimit(r.N))
	}
	return x.pool.Resize(max(n, x.pool.Size()), limits)
}

// Usage returns the bytes that an account is charged, and the number of its waiting requests.
func (m *Memory) Usage(account string) Usage {
	u := m.pool.Usage(account)
	u.Waiting += m.oversized.Usage(account).Waiting
	return u
}

// Release returns the memory. It may be called more than once, and on a nil reservation.
func (x *Reservation) Release() {
	if x == nil {
		return
	}
	if x.restoreLimit != nil {
		x.restoreLimit()
	}
	x.pool.Release()
	x.oversized.Release()
}
