package gateway

import (
	"slices"
	"sync"

	"github.com/edigw/edigw/partners"
)

// Crowd shares a limited resource among requests whose senders are not yet authenticated.
//
// Anyone can claim to be any partner, so serving requests in order of arrival would let a slow client lock that
// partner out. Instead, when the resource is exhausted, the Crowd evicts a request that is still uploading. It picks
// the client address that uses the most of the resource and evicts that address's largest request, or the oldest if
// several are the same size. A fast upload is safe from eviction because it finishes before it becomes the oldest
// request.
//
// The zero value is ready to use.
type Crowd struct {
	mu     sync.Mutex
	used   int64
	guests []*Guest // in order of arrival
}

// Guest is one request's reservation in a Crowd.
type Guest struct {
	crowd        *Crowd
	partner      string // the name it claims; "" if none
	address      string
	share, total int64
	oversize     bool // may exceed the limits while it is the only holder

	size   int64
	cancel func() // aborts the upload; nil while it cannot be evicted
	left   bool
}

// Enter returns an empty reservation for a request from address. The parameter named most limits the units held by all
// requests together, and the share parameter limits the units held by requests that claim to be from p. If p is nil,
// share is ignored.
func (c *Crowd) Enter(p *partners.Partner, address string, share, most int64) *Guest {
	u := &Guest{crowd: c, share: share, total: most, address: address}
	if p != nil {
		u.partner = p.ID
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.guests = append(c.guests, u)
	return u
}

// Take adds n units to the reservation, evicting other requests if necessary. ok is false if there is no room for the
// units or the reservation has ended.
func (u *Guest) Take(n int64) (ok bool) {
	c := u.crowd
	c.mu.Lock()
	defer c.mu.Unlock()
	if u.left {
		return false
	}
	u.size, c.used = u.size+n, c.used+n
	ok = (u.partner == "" || c.evictFor(u, u.partner, u.share)) && c.evictFor(u, "", u.total)
	if !ok {
		u.size, c.used = u.size-n, c.used-n
	}
	return ok
}

// evictFor evicts requests under partner's name (any request if partner is "") until they hold at most limit, and
// reports whether u may stay. c.mu must be held.
func (c *Crowd) evictFor(u *Guest, partner string, limit int64) bool {
	for c.used > limit {
		used, byAddress, candidates := int64(0), map[string]int64{}, []*Guest(nil)
		for _, other := range c.guests {
			if partner == "" || other.partner == partner {
				used += other.size
				byAddress[other.address] += other.size
				candidates = append(candidates, other)
			}
		}
		if used <= limit || u.oversize && used == u.size {
			break
		}
		var victim *Guest
		for _, other := range candidates {
			if other != u && other.cancel != nil && other.size > 0 && (victim == nil ||
				byAddress[other.address] > byAddress[victim.address] ||
				byAddress[other.address] == byAddress[victim.address] && other.size > victim.size) {
				victim = other
			}
		}
		// The heaviest user cannot evict lighter ones. If nothing can be evicted, addresses that hold very little may
		// exceed the limit by a quarter.
		if victim == nil || byAddress[victim.address] < byAddress[u.address] || victim.address == u.address && victim.size < u.size {
			return byAddress[u.address] <= max(1, limit/16) && used <= limit+max(1, limit/4)
		}
		c.remove(victim)
		victim.cancel()
	}
	return true
}

// remove ends a reservation. c.mu must be held.
func (c *Crowd) remove(u *Guest) {
	c.used, u.size, u.left = c.used-u.size, 0, true
	c.guests = slices.DeleteFunc(c.guests, func(other *Guest) bool { return other == u })
}

// MayGo marks the request as uploading, which allows it to be evicted. If the request is evicted, the function cut is
// called once. That function must not block.
func (u *Guest) MayGo(cut func()) {
	u.crowd.mu.Lock()
	defer u.crowd.mu.Unlock()
	u.cancel = cut
}

// Stays marks the upload as complete, so that the request is no longer evictable.
func (u *Guest) Stays() { u.MayGo(nil) }

// Leave releases the reservation. It may be called more than once.
func (u *Guest) Leave() {
	u.crowd.mu.Lock()
	defer u.crowd.mu.Unlock()
	u.crowd.remove(u)
}

// heldBy returns the units held under a partner's name.
func (c *Crowd) heldBy(partner string) (n int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, u := range c.guests {
		if u.partner == partner {
			n += u.size
		}
	}
	return n
}
