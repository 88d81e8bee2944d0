package gateway

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/journal"
)

// responseCache caches the keys and acknowledgements of accepted deliveries, so that a flood of retries is answered
// without the database. It holds only what rules T3 and I2 answer, which never changes. An interchange with a held
// message is not cached, because a decision on that message changes its response.
type responseCache struct {
	mu      sync.Mutex
	entries map[cacheKey]*cacheEntry
	order   []cacheKey // oldest first
	bytes   int64

	disabled   bool
	generation int // incremented whenever the cache is disabled or enabled
}

// cacheKey identifies a payload by its transport ID or, without one, by the key of its only interchange.
type cacheKey struct {
	ref    dedup.Ref
	digest [32]byte
}

type cacheEntry struct {
	keys    map[dedup.Ref]*dedup.Key
	acks    map[uuid.UUID]*journal.Acknowledgement
	expires time.Time
	bytes   int64
}

const (
	cacheTTL      = 30 * time.Minute // far below every retention period, since another process may purge
	maxCacheEntry = 64 << 10         // bytes

	// Estimated memory use in bytes.
	cachedKeySize     = 1 << 10
	cachedMessageSize = 44
)

func (in *deliveryState) cacheKey() (key cacheKey, ok bool) {
	if in.key.ID == "" && len(in.parts) == 1 {
		return cacheKey{in.parts[0].key, in.SHA256}, in.parts[0].key.ID != ""
	}
	return cacheKey{in.key, in.SHA256}, in.key.ID != ""
}

// answerDuplicateFromCache returns the receipt of a recently accepted duplicate, and nil for any other delivery.
func (g *Gateway) answerDuplicateFromCache(ctx context.Context, in *deliveryState) (*Receipt, error) {
	key, ok := in.cacheKey()
	if g.Recent == 0 || !ok {
		return nil, nil
	}
	var e *cacheEntry
	if e, in.cacheGeneration = g.recent.get(key); e == nil || in.now.After(e.expires) ||
		slices.ContainsFunc(in.parts, func(p *part) bool { return p.key.ID == "" || len(p.earlierKeys(in.now)) > 0 }) {
		return nil, nil
	}
	if in.keys, in.acks = e.keys, e.acks; !in.matchesFirstVariants() {
		return nil, nil
	}
	if in.Elsewhere != nil { // resending an asynchronous receipt needs a connection
		release, err := g.acquire(ctx, in, transactionConn)
		if err != nil {
			return nil, err
		}
		defer release()
	}
	return g.repeatReceipt(ctx, in)
}

// cacheResponse caches a delivery if it was accepted and all its acknowledgements are in memory.
func (g *Gateway) cacheResponse(in *deliveryState) {
	key, ok := in.cacheKey()
	if g.Recent == 0 || !ok || !in.matchesFirstVariants() || len(in.keys) > 1+len(in.parts) {
		return
	}
	e := &cacheEntry{keys: in.keys, acks: maps.Clone(in.acks), expires: in.now.Add(cacheTTL)}
	for _, k := range e.keys {
		if k.HoldsMessage() {
			return
		}
		e.bytes += cachedKeySize + int64(len(k.Variants[0].Messages))*cachedMessageSize
	}
	for _, a := range in.written {
		e.acks[a.ID] = a
	}
	for _, a := range e.acks {
		e.bytes += int64(len(a.Receipt) + len(a.Answer) + len(a.Functional) + len(a.Binding) + a.Fields.Size())
	}
	if e.bytes <= maxCacheEntry && !slices.ContainsFunc(in.ackRefs(), func(r journal.AckRef) bool { return e.acks[r.ID] == nil }) {
		g.recent.put(key, e, g.Recent, in.cacheGeneration)
	}
}

// Doubt empties the response cache and disables it until Trust is called. Call Doubt when the database may have been
// restored to an earlier state, because the cached deliveries may then be missing from the database.
func (g *Gateway) Doubt() {
	c := &g.recent
	c.mu.Lock()
	defer c.mu.Unlock()
	c.entries, c.order, c.bytes, c.disabled, c.generation = nil, nil, 0, true, c.generation+1
}

// Trust enables the response cache again, for deliveries that start after the call.
func (g *Gateway) Trust() {
	g.recent.mu.Lock()
	defer g.recent.mu.Unlock()
	g.recent.disabled, g.recent.generation = false, g.recent.generation+1
}

// put adds an entry and evicts the oldest ones beyond limit bytes. It ignores an entry from an earlier generation, which
// may describe a database state that no longer exists.
func (c *responseCache) put(key cacheKey, e *cacheEntry, limit int64, generation int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.disabled || generation != c.generation {
		return
	}
	if c.entries == nil {
		c.entries = map[cacheKey]*cacheEntry{}
	}
	if old := c.entries[key]; old != nil {
		c.bytes -= old.bytes
	} else {
		c.order = append(c.order, key)
	}
	for c.entries[key], c.bytes = e, c.bytes+e.bytes; c.bytes > limit; c.order = c.order[1:] {
		c.bytes -= c.entries[c.order[0]].bytes
		delete(c.entries, c.order[0])
	}
}

func (c *responseCache) get(key cacheKey) (e *cacheEntry, generation int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.entries[key], c.generation
}
