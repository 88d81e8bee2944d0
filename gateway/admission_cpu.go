package gateway

import (
	"context"
	"runtime"
	"time"

	"github.com/edigw/edigw/internal/inbound/admission"
)

// activeFor is how long after its last CPU-bound work a partner counts as active.
const activeFor = 2 * time.Second

// withCPU runs CPU-bound work for d once a CPU slot is free; only ctx bounds the wait. Queueing here is fair between
// partners, whereas Go's scheduler favours the partner with the most goroutines.
func (g *Gateway) withCPU(ctx context.Context, d *Delivery, mode deliveryMode, do func() error) error {
	if !mode.isLimited() || d.Payload == nil {
		return do()
	}
	// Two slots for each core, because some of the work waits for page faults and spool reads.
	cores := int64(runtime.GOMAXPROCS(0))
	limiter, limits := &g.limiters.cpu, admission.Limits{Total: 2 * cores, Share: 2 * cores}
	g.limiters.partner(d.Partner.ID).lastActive.Store(time.Now().UnixNano())
	if d.Payload.Size() > groupPayload {
		limiter, limits = &g.limiters.bulkCPU, g.limiters.bulkLimits(d.Partner.ID)
	}
	lease, err := limiter.Acquire(ctx, admission.Request{Limits: limits, Partner: d.Partner.ID, N: 1})
	if err != nil {
		return err
	}
	defer lease.Release()
	return do()
}

// bulkLimits returns a partner's limits for large payloads. Large payloads on every core make small deliveries several
// times slower, so one core is left to other active partners. The last slot is always kept for another partner.
func (l *limiters) bulkLimits(partner string) admission.Limits {
	cores := int64(runtime.GOMAXPROCS(0))
	if l.othersActive(partner) {
		return admission.Limits{Total: cores + 1, Share: max(1, cores-1)}
	}
	return admission.Limits{Total: cores + 1, Share: cores}
}

// idleBulkCPU takes up to n further slots for a large payload, without waiting.
func (l *limiters) idleBulkCPU(partner string, n int64) *admission.Lease {
	lease, limits := l.bulkCPU.Lease(partner), l.bulkLimits(partner)
	limits.Total-- // the last slot has no core of its own
	for n > 0 && lease.Resize(n, limits) != nil {
		n--
	}
	return lease
}

// othersActive reports whether a partner other than the given one is active.
func (l *limiters) othersActive(partner string) bool {
	since := time.Now().Add(-activeFor).UnixNano()
	for id, state := range l.partners.Range {
		if id != partner && state.(*partnerState).lastActive.Load() > since {
			return true
		}
	}
	return false
}

// splitPayload runs split in a CPU slot.
func (g *Gateway) splitPayload(ctx context.Context, d *Delivery, mode deliveryMode) (in *deliveryState, err error) {
	err = g.withCPU(ctx, d, mode, func() error {
		in, err = g.split(d, mode)
		return err
	})
	return in, err
}
