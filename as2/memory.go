package as2

import (
	"context"
	"errors"

	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/partners"
)

const (
	// smallMessage is the memory, in bytes, that a message may use without being counted. The limit on concurrent
	// deliveries bounds the sum.
	smallMessage = 1 << 20
	// The last 1/reserveDivisor of Limits.Memory is kept for partners that hold at most 1/lightDivisor of it.
	reserveDivisor, lightDivisor = 8, 32
)

// Errors returned by Opener.Room.
var (
	// ErrNoRoom reports that a message cannot be decoded because other messages are using the memory it needs. A retry
	// may succeed.
	ErrNoRoom = errors.New("the memory for decoding AS2 messages is in use by other messages")
	// ErrTooMuch reports that the message needs more memory than a single message may use.
	ErrTooMuch = errors.New("message exceeds the AS2 decoding memory limit")
)

// maxPerMessage returns the memory that a single message may use out of total.
func maxPerMessage(total int64) int64 { return max(smallMessage, total-total/reserveDivisor) }

// reservation is the memory in which one message is decoded. It is charged to the partner named in AS2-From, although
// the sender is not authenticated yet.
type reservation struct {
	lease   *admission.Lease
	partner *partners.Partner
	total   int64 // Limits.Memory
	used    int64
}

// reserveMemory waits up to l.Wait for n bytes and returns gateway.ErrCrowded if they do not become free. Waiting
// messages queue by client address, so forged messages delay the real partner by at most one per address.
func (h *Handler) reserveMemory(ctx context.Context, p *partners.Partner, address string, n int64, l Limits) (*reservation, error) {
	r := &reservation{partner: p, total: l.Memory}
	var err error
	r.lease, err = h.memory.Acquire(ctx, admission.Request{Limits: r.limits(n), Partner: p.ID, Source: address, N: counted(n), Wait: &l.Wait})
	return r, err
}

// limits returns the policy for holding n bytes. Raising the share to n lets a partner's only message exceed it.
func (r *reservation) limits(n int64) admission.Limits {
	return admission.Limits{
		Total: r.total, Share: max(n, admission.Share(r.partner, r.total)),
		Reserve: r.total / reserveDivisor, Light: r.total / lightDivisor,
	}
}

// use accounts for n more bytes and grows the reservation if necessary, without waiting. It returns ErrNoRoom or
// ErrTooMuch.
func (r *reservation) use(n int64) error {
	size := counted(r.used + n)
	if size > maxPerMessage(r.total) {
		return ErrTooMuch
	}
	if r.lease.Resize(max(size, r.lease.Size()), r.limits(size)) != nil {
		return ErrNoRoom
	}
	r.used += n
	return nil
}

// counted returns the bytes that are charged for a message that uses n.
func counted(n int64) int64 {
	if n <= smallMessage {
		return 0
	}
	return n
}
