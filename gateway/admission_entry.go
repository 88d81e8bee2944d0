package gateway

import (
	"io"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/partners"
)

const (
	// maxUnauthenticated bounds the deliveries in this process whose sender is not yet authenticated. AS2 and AS4
	// authenticate by a signature, which can only be verified once the body has been read.
	maxUnauthenticated = 256
	// maxUnauthenticatedCopies bounds concurrent unauthenticated uploads of one large message. It is more than one
	// because anyone can send a message ID, and a forged copy must not lock out the real one.
	maxUnauthenticatedCopies = 4
)

// Entry is a delivery that was admitted under a partner's name before its sender was authenticated. It does not count
// against the partner's limits until Proved is called. A nil *Entry imposes no limits.
type Entry struct {
	gateway *Gateway
	partner *partners.Partner
	address string
	cancel  func() // aborts the upload
	release func() // of the partner's delivery slot; nil until authenticated

	guests []*Guest // its pre-authentication slot and, after the first Take, its spool space
	bodies []*Spooled
}

// AdmitUnproved admits a delivery from the given client address that claims to be from p. Call it before the body is
// read. AdmitUnproved returns false if the pool for unauthenticated requests is full and no upload can be evicted.
func (g *Gateway) AdmitUnproved(p *partners.Partner, address string) (*Entry, bool) {
	g.limiters.partner(p.ID) // lists it in the metrics
	slot := g.limiters.preAuth.Enter(p, address, admission.Share(p, maxUnauthenticated), maxUnauthenticated)
	if !slot.Take(1) {
		slot.Leave()
		return nil, false
	}
	return &Entry{gateway: g, partner: p, address: address, guests: []*Guest{slot}}, true
}

// ReserveUnproved is like Reserve, but for a sender that is not yet authenticated. It allows a few copies of the same
// message to be received concurrently.
func (g *Gateway) ReserveUnproved(partner, key string) (release func(), ok bool) {
	return g.limiters.keys.Reserve(dedup.Ref{Partner: partner, ID: key}, maxUnauthenticatedCopies)
}

// MayCome checks whether the request body should be read. It returns a *NoRoom if the database volume is low on space.
// For a large body, it returns a *TooFast if the partner has reached its rate limit. The request is not counted
// against that limit, because anyone can claim to be the partner.
func (e *Entry) MayCome(large bool) error {
	switch {
	case e == nil:
		return nil
	case large:
		return e.gateway.checkRate(e.partner, 0)
	}
	return checkDisk(e.gateway.NoRoom)
}

// MayGo marks the delivery as uploading. If the delivery is evicted, the function cut is called to abort the upload.
func (e *Entry) MayGo(cut func()) {
	if e == nil {
		return
	}
	e.cancel = cut
	for _, u := range e.guests {
		u.MayGo(cut)
	}
}

// Stays marks the upload as complete, so that the delivery is no longer evictable.
func (e *Entry) Stays() { e.MayGo(nil) }

// Take calls s.Take for a body or attachment of this delivery. Until the sender is authenticated, the bytes count
// against the half of the spool that unauthenticated senders share.
func (e *Entry) Take(s *Spool, p *partners.Partner, r io.Reader, expect, limit int64, beside ...*Spooled) (*Spooled, error) {
	return e.take(s, p, &Spooled{siblings: beside}, r, expect, limit)
}

// TakeUnhashed is like Take, but does not compute the digest; see [Spool.TakeUnhashed].
func (e *Entry) TakeUnhashed(s *Spool, p *partners.Partner, r io.Reader, expect, limit int64, beside ...*Spooled) (*Spooled, error) {
	return e.take(s, p, &Spooled{siblings: beside, unhashed: true}, r, expect, limit)
}

func (e *Entry) take(s *Spool, p *partners.Partner, in *Spooled, r io.Reader, expect, limit int64) (*Spooled, error) {
	if e == nil || e.release != nil {
		in.owner = p
		return s.take(in, r, expect, limit)
	}
	if len(e.guests) == 1 {
		files := s.preAuth.Enter(p, e.address, admission.Share(p, s.capacity()/2), s.capacity()/2)
		files.oversize = true
		files.MayGo(e.cancel)
		e.guests = append(e.guests, files)
	}
	in.guest = e.guests[1]
	in, err := s.take(in, r, expect, limit)
	if err == nil {
		e.bodies = append(e.bodies, in)
	}
	return in, err
}

// Proved records that the sender is authenticated and counts the delivery against the partner's limits. ok is false if
// the partner has reached its limit of concurrent deliveries.
func (e *Entry) Proved() (ok bool) {
	if e == nil || e.release != nil {
		return true
	}
	release, ok := e.gateway.Admit(e.partner)
	if !ok {
		return false
	}
	for _, in := range e.bodies {
		in.owner = e.partner
		in.memory.Transfer(e.partner.ID)
		in.disk.Transfer(e.partner.ID)
	}
	e.Leave() // the pre-authentication pools
	e.release = release
	return true
}

// Pace calls Gateway.Pace for the authenticated partner.
func (e *Entry) Pace() error {
	if e == nil {
		return nil
	}
	return e.gateway.Pace(e.partner)
}

// Leave releases the delivery's slots. It may be called more than once.
func (e *Entry) Leave() {
	if e == nil {
		return
	}
	for _, u := range e.guests {
		u.Leave()
	}
	if e.release != nil {
		e.release()
	}
}
