package gateway

import (
	"cmp"
	"context"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/admission"
)

// Estimates of the memory that a delivery needs between prepare and COMMIT.
const (
	// retainedFactor is the memory per payload byte when documents are retained: the payload, its documents
	// (measured at 5.9 for INVOIC) and the encoded rows.
	retainedFactor = 8
	// A streamed delivery needs streamedBase plus 1/streamedDivisor of its payload for message statuses.
	streamedBase, streamedDivisor = 8 << 20, 16
	// An XML document needs treeFactor bytes per payload byte for its elements and lines, up to maxTree.
	treeFactor, maxTree = 2, 128 << 20
	// compareFactor is the memory per byte of two compared interchanges (measured at 9.5).
	compareFactor = 12
)

// estimateMemory returns the bytes needed to prepare and write parts.
func (g *Gateway) estimateMemory(in *deliveryState, parts []*part) int64 {
	size := in.Payload.Size()
	n := size * retainedFactor
	if size > g.maxRetained() {
		n = streamedBase + size/streamedDivisor
	}
	compared, earlier := int64(0), map[dedup.Ref]int64{}
	for _, p := range parts {
		if p.ic.Syntax == edi.SyntaxXML && size > g.maxRetained() { // one message, which cannot be streamed
			n += min(p.ic.Length*treeFactor, maxTree)
		}
		other := earlier[p.key] // an earlier interchange of this delivery may become the original
		if original := p.differsFrom(in.keys[p.key]); original != nil {
			other = max(other, original.Length)
		}
		if other > 0 {
			compared = max(compared, min(p.ic.Length, compareLimit)+min(other, compareLimit))
		}
		earlier[p.key] = max(earlier[p.key], p.ic.Length)
	}
	return n + compared*compareFactor
}

// reserveMemory waits, for at most in.waitBudget, until there is memory to prepare parts. The reservation is capped at
// the partner's share, so a delivery of any size can run alone. A restarted delivery that needs more, for example
// because it has become a drift, gets it at once or fails with ErrCrowded. Operator actions are not limited.
func (g *Gateway) reserveMemory(ctx context.Context, in *deliveryState, parts []*part) (err error) {
	if in.waitBudget == nil || len(parts) == 0 {
		return nil
	}
	total := cmp.Or(g.Memory, admission.ProcessBudget().Documents)
	limits := admission.Limits{Total: total, Share: admission.Share(in.Partner, total), Light: total / 64}
	n := min(g.estimateMemory(in, parts), limits.Share)
	if in.memoryLease != nil {
		return in.memoryLease.Resize(max(n, in.memoryLease.Size()), limits)
	}
	in.memoryLease, err = g.limiters.memory.Acquire(ctx, admission.Request{Limits: limits, Partner: in.Partner.ID, N: n, Wait: in.waitBudget})
	return err
}

// releaseMemory returns the delivery's reservation, if it has one.
func (g *Gateway) releaseMemory(in *deliveryState) { in.memoryLease.Release() }
