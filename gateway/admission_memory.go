package gateway

import (
	"cmp"
	"context"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/partners"
)

// StreamedMemory estimates the bytes needed to map the messages of ic one at a time. e must be the extent of ic.
func StreamedMemory(e codec.Extent, ic *edi.Interchange) int64 {
	if ic.Syntax == edi.SyntaxXML {
		e.MessageBytes = min(e.MessageBytes, maxXMLText)
	}
	return ic.Length/streamedDivisor + e.MessageSegments*segmentBytes + e.MessageBytes*messageFactor
}

// Estimates of the memory that a delivery needs between prepare and COMMIT.
const (
	// retainedFactor is the memory per payload byte when documents are retained: the payload, its documents
	// (measured at 5.9 for INVOIC) and the encoded rows.
	retainedFactor = 8
	// A streamed delivery needs streamedBase plus 1/streamedDivisor of its payload for message statuses.
	streamedBase, streamedDivisor = 8 << 20, 16
	// A single message cannot be streamed. Each segment may become a line, with its encoded row, and each byte is held
	// as input, as a value, in a row and in the buffer of the connection.
	segmentBytes, messageFactor = 600, 4
	// maxXMLText bounds the bytes of an XML document that are held in memory. The rest are attachments.
	maxXMLText = 32 << 20
	// compareFactor is the memory per byte of two compared interchanges (measured at 9.5).
	compareFactor = 12

	// minMeasured is the size of the smallest payload that is measured. A smaller one cannot expand enough to matter.
	minMeasured = 16 << 10
	// retainedSegments keeps the documents of a payload with very short segments from being retained.
	retainedSegments = 250_000
	// retainedMessageSegments leaves room to map a stored original beside one large message that repeats it.
	retainedMessageSegments = 600_000
)

// measure sets in.extent from the parts that have not been measured.
func (in *deliveryState) measure(parts []*part) error {
	if in.Payload.Size() < minMeasured {
		return nil
	}
	for _, p := range parts {
		if p.measured || p.format == nil || p.format.Measure == nil {
			continue
		}
		e, err := p.format.Measure(in.Payload, p.ic)
		if err != nil {
			return err
		}
		if p.ic.Syntax == edi.SyntaxXML {
			e.MessageBytes = min(e.MessageBytes, maxXMLText)
		}
		p.measured = true
		in.extent.Segments += e.Segments
		in.extent.MessageSegments = max(in.extent.MessageSegments, e.MessageSegments)
		in.extent.MessageBytes = max(in.extent.MessageBytes, e.MessageBytes)
	}
	return nil
}

// retains reports whether the documents of in stay in memory until COMMIT, instead of being mapped twice.
func (g *Gateway) retains(in *deliveryState) bool {
	fits := in.Payload.Size() <= g.maxRetained() || g.isOneLargeMessage(in)
	return fits && in.extent.Segments-in.extent.MessageSegments <= retainedSegments
}

// isOneLargeMessage reports whether a second pass would save no memory, because the payload is little more than one
// message. A drift is an exception: its document would be held during the comparison.
func (g *Gateway) isOneLargeMessage(in *deliveryState) bool {
	if len(in.parts) != 1 || in.parts[0].ic.Length-in.extent.MessageBytes > g.maxRetained()/16 {
		return false
	}
	p := in.parts[0]
	return in.extent.MessageSegments <= retainedMessageSegments && p.differsFrom(in.keys[p.key]) == nil
}

// estimateMemory returns the bytes needed to prepare and write parts.
func (g *Gateway) estimateMemory(in *deliveryState, parts []*part) int64 {
	size, e := in.Payload.Size(), in.extent
	// Ordinary segments take a third of segmentBytes. The estimate by segments decides only if they are unusually short.
	n := max(min(size, g.maxRetained())*retainedFactor, e.Segments*segmentBytes/3)
	if !g.retains(in) {
		n = max(streamedBase, e.Segments*min(size, chunkBytes)/size*segmentBytes/3) + size/streamedDivisor
	}
	n = max(n, e.MessageSegments*segmentBytes+e.MessageBytes*messageFactor)
	compared, earlier := int64(0), map[dedup.Ref]int64{}
	for _, p := range parts {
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

// memoryRequest returns a request for n bytes within p's share. A nil partner has the default share.
func (g *Gateway) memoryRequest(account string, p *partners.Partner, n int64, wait *time.Duration) admission.MemoryRequest {
	total := cmp.Or(g.Memory, admission.ProcessBudget().Documents)
	return admission.MemoryRequest{Account: account, Total: total, Share: admission.Share(p, total), N: n, Wait: wait}
}

// memoryWait returns the time that in may wait for memory, or nil if there is no limit.
//
// A delivery in a Sequence gets only the short wait, because later ones may hold the memory until it has committed.
// Its source delivers it again.
func (g *Gateway) memoryWait(in *deliveryState) *time.Duration {
	if in.waitBudget == nil || g.Wait > 0 || in.Turn != nil {
		return in.waitBudget
	}
	return new(admission.MemoryWait)
}

// reserveMemory waits until there is memory to prepare parts. A delivery waits for at most memoryWait; deferred
// jobs and operator actions wait until ctx ends. A restarted delivery that needs more, for example because it has
// become a drift, gets it at once or fails with ErrCrowded.
func (g *Gateway) reserveMemory(ctx context.Context, in *deliveryState, parts []*part) (err error) {
	if len(parts) == 0 || in.memory != nil && !in.mode.isLimited() {
		return nil
	}
	if err := in.measure(parts); err != nil {
		return err
	}
	r := g.memoryRequest(in.Partner.ID, in.Partner, g.estimateMemory(in, parts), g.memoryWait(in))
	if in.memory != nil {
		return g.limiters.memory.Grow(in.memory, r)
	}
	in.memory, err = g.limiters.memory.Reserve(ctx, r)
	return err
}

const (
	// readAccount is charged for all reads. It is not a valid partner ID.
	readAccount = "/reads"
	// freeRead is the size of the largest read that is not counted, so that ordinary documents never wait.
	freeRead = 1 << 20
)

// ReserveRead reserves n bytes for reading stored documents, from the budget that deliveries use (see Gateway.Memory).
// All reads together have the default share of a partner. If patient is set, ReserveRead waits until ctx ends;
// otherwise it returns ErrCrowded after Gateway.Wait.
//
// The caller must hold neither a database connection nor another reservation. release may be called more than once.
func (g *Gateway) ReserveRead(ctx context.Context, n int64, patient bool) (release func(), err error) {
	if n <= freeRead {
		return func() {}, nil
	}
	var wait *time.Duration
	if !patient {
		wait = new(g.maxWait())
	}
	x, err := g.limiters.memory.Reserve(ctx, g.memoryRequest(readAccount, nil, n, wait))
	return x.Release, err
}

// scanStored scans the interchange of a stored payload. If ctx asks for it, it reserves memory for the largest message.
func (g *Gateway) scanStored(ctx context.Context, p *part, visit func(int, *edi.Body) error) error {
	if mode := admission.ReadModeOf(ctx); mode != admission.UnreservedRead && p.format.Measure != nil && p.ic.Length >= minMeasured {
		extent, err := p.format.Measure(p.payload, p.ic)
		if err != nil {
			return err
		}
		release, err := g.ReserveRead(ctx, StreamedMemory(extent, p.ic), mode == admission.BackgroundRead)
		if err != nil {
			return err
		}
		defer release()
	}
	return p.format.Scan(p.payload, p.ic, p.read, visit)
}
