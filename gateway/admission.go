package gateway

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/partners"
)

const (
	// maxDeliveries bounds the authenticated deliveries in this process.
	maxDeliveries = 1024
	// spareConns are left to work other than deliveries: the API, the clock and configuration reloads.
	spareConns = 1
)

// limiters divides the resources of this process between partners.
//
// A delivery holds a CPU slot or a connection only while it uses it. It never waits for a CPU slot, a connection or
// memory while it holds a CPU slot or a connection. Group commits use connections outside these limits.
type limiters struct {
	deliveries admission.Limiter
	cpu        admission.Limiter // for small payloads
	bulkCPU    admission.Limiter // for large payloads, which would hold up small ones
	memory     admission.Memory  // for documents and comparisons

	// Connection limits nest: a refusal is also a transaction, and a transaction also takes a connection.
	refusals, transactions, conns admission.Limiter

	keys     admission.KeyLock[dedup.Ref]
	preAuth  Crowd    // one unit for each delivery whose sender is not yet authenticated
	partners sync.Map // partner ID to *partnerState

	countConns sync.Once
	totalConns int64
}

// partnerState exists for every partner that has sent to this process.
type partnerState struct {
	rate       admission.Rate
	keyWaiters atomic.Int64
	newInARow  atomic.Int64 // consecutive lookups that found no key
	lastActive atomic.Int64 // when it last requested a CPU slot, in Unix nanoseconds
}

func (l *limiters) partner(id string) *partnerState {
	state, ok := l.partners.Load(id)
	if !ok {
		state, _ = l.partners.LoadOrStore(id, &partnerState{})
	}
	return state.(*partnerState)
}

// Admit counts a delivery from the authenticated partner p as in flight until leave is called. It does not wait: ok is
// false if p or the whole process has reached its limit of concurrent deliveries.
func (g *Gateway) Admit(p *partners.Partner) (leave func(), ok bool) {
	g.limiters.partner(p.ID) // lists it in the metrics
	limits := admission.Limits{Total: maxDeliveries, Share: admission.Share(p, maxDeliveries)}
	if limits.Share < limits.Total {
		// Reserve the last quarter for partners with few deliveries in flight.
		limits.Reserve, limits.Light = maxDeliveries/4, maxDeliveries/16
	}
	lease := g.limiters.deliveries.Lease(p.ID)
	if lease.Resize(1, limits) != nil {
		return nil, false
	}
	return lease.Release, true
}

// Pace counts one delivery against the rate limit of the authenticated partner p. It returns a *TooFast if the limit
// is exceeded, or a *NoRoom if the database volume is low on space. In either case the delivery is not counted.
func (g *Gateway) Pace(p *partners.Partner) error { return g.checkRate(p, 1) }

func (g *Gateway) checkRate(p *partners.Partner, charge int) error {
	if err := checkDisk(g.NoRoom); err != nil {
		return err
	}
	if wait := g.limiters.partner(p.ID).rate.Take(p.Rate, charge); wait > 0 {
		return &TooFast{p.Rate, wait}
	}
	return nil
}

// Reserve claims a transport key before the request body is read, so that a concurrent copy of the message can be
// refused without reading its body. ok is false while this process is reading or processing another delivery with the
// same key.
func (g *Gateway) Reserve(partner, key string) (release func(), ok bool) {
	return g.limiters.keys.Reserve(dedup.Ref{Partner: partner, ID: key}, 1)
}

// lockKeysInProcess waits until no other delivery in this process holds any key of in, and locks them all.
func (g *Gateway) lockKeysInProcess(in *deliveryState) (unlock func(), ok bool) {
	waiters := &g.limiters.partner(in.Partner.ID).keyWaiters
	waiters.Add(1)
	defer waiters.Add(-1)
	return g.limiters.keys.Lock(in.refs(), in.waitBudget)
}

// connUse is what a delivery needs a database connection for.
type connUse int

const (
	lookupConn      connUse = iota // reads that never wait for a lock
	transactionConn                // a transaction, which may wait for locks
	refusalConn                    // the transaction that journals a refused delivery
)

// deliveryConns returns how many connections of a pool are available to individual deliveries.
func deliveryConns(poolSize int32) int64 {
	return max(3, int64(poolSize)-committersAtOnce-relief-spareConns)
}

// refusalAccount is the account that refusals under a partner's name are charged to. Anyone can cause a refusal, so
// it must not count against the partner's own share.
func refusalAccount(partner string) string { return partner + "/refused" }

// acquire waits until in may use a database connection, for at most in.waitBudget. Operator actions are not limited.
//
// The last connection of each share, and of the total, is kept for lookups, so that a delivery with a free key can
// pass those that are blocked on locked keys.
func (g *Gateway) acquire(ctx context.Context, in *deliveryState, use connUse) (release func(), err error) {
	if !in.mode.isLimited() {
		return func() {}, nil
	}
	l := &g.limiters
	l.countConns.Do(func() { l.totalConns = deliveryConns(g.Pool.Stat().MaxConns()) })
	account, total, share := in.Partner.ID, l.totalConns, max(2, admission.Share(in.Partner, l.totalConns))
	if use == refusalConn {
		l.partner(account) // Collect reports only known partners, and a refusal never passes Admit.
		account = refusalAccount(account)
	}
	// Queued refusals fill at most a quarter of the partner's pre-authentication slots.
	maxRefusals := int(max(1, admission.Share(in.Partner, maxUnauthenticated)/4))
	levels := [...]struct {
		limiter *admission.Limiter
		limits  admission.Limits
		lease   *admission.Lease
	}{
		lookupConn:      {limiter: &l.conns, limits: admission.Limits{Total: total, Share: share}},
		transactionConn: {limiter: &l.transactions, limits: admission.Limits{Total: total - 1, Share: share - 1}},
		refusalConn:     {limiter: &l.refusals, limits: admission.Limits{Total: max(1, total/4), Share: 1, MaxWaiting: maxRefusals}},
	}
	release = func() {
		for i := range levels {
			levels[i].lease.Release()
		}
	}
	for ; use >= lookupConn; use-- {
		request := admission.Request{Limits: levels[use].limits, Partner: account, N: 1, Wait: in.waitBudget}
		if levels[use].lease, err = levels[use].limiter.Acquire(ctx, request); err != nil {
			release()
			return nil, err
		}
	}
	return release, nil
}
