package gateway

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/store/journal"
)

// responseCache caches the keys and acknowledgements of accepted deliveries, so that a flood of retries is answered
// without the database. It holds only what rules T3 and I2 answer, which never changes. An interchange with a held
// message is not cached, because a decision on that message changes its response.
//
// A delivery is cached at its first retry. Most have none, and their entries would only add to the collector's work.
type responseCache struct {
	mu      sync.Mutex
	entries map[cacheKey]*cacheEntry
	order   []cacheKey // oldest first
	bytes   int64

	disabled   bool
	generation int // incremented whenever the cache is disabled or enabled
}

// cacheKey identifies a delivery by what its transport knows, so that a hit needs no parsing.
type cacheKey struct {
	partner, transportID, formerIDs string
	digest                          [32]byte
}

// cacheKeyOf returns the zero key, which is never cached, if the caller has not set the digest: different payloads
// would share a key.
func cacheKeyOf(d *Delivery) cacheKey {
	if d.SHA256 == [32]byte{} {
		return cacheKey{}
	}
	return cacheKey{d.Partner.ID, d.TransportID, strings.Join(d.FormerTransportIDs, "\n"), d.SHA256}
}

// cacheEntry is the state of an accepted delivery. It is shared and never modified.
type cacheEntry struct {
	// The configuration and the MIME parts determine the keys, and whether the partner may use them.
	revision, partnerRevision int32
	partEnds                  []int64

	key     dedup.Ref
	parts   []*part
	keys    map[dedup.Ref]*dedup.Key
	acks    map[uuid.UUID]*journal.Acknowledgement
	kept    func() []storedPart // decoded on the first hit
	expires time.Time
	bytes   int64
}

const (
	cacheTTL      = 30 * time.Minute // far below every retention period, since another process may purge
	maxCacheEntry = 64 << 10         // bytes

	// Estimated memory use in bytes.
	cachedKeySize     = 1 << 10
	cachedPartSize    = 1 << 10
	cachedMessageSize = 44
)

// answerDuplicateFromCache returns the receipt of a recently accepted duplicate, and nil for any other delivery.
func (g *Gateway) answerDuplicateFromCache(ctx context.Context, d *Delivery, key cacheKey) (*Receipt, error) {
	e := g.recent.get(key)
	if e == nil || e.partnerRevision != d.Partner.Revision || e.revision != g.ConfigRevision() || !slices.Equal(e.partEnds, d.Parts) {
		return nil, nil
	}
	wait := g.maxWait()
	in := &deliveryState{Delivery: d, mode: modeOf(d), id: g.NewID(), started: time.Now(), now: g.Now(), waitBudget: &wait,
		key: e.key, parts: e.parts, keys: e.keys, acks: e.acks}
	if in.now.After(e.expires) {
		return nil, nil
	}
	d.TransportID = e.key.ID // may be one of its FormerTransportIDs
	if in.Elsewhere != nil { // resending an asynchronous receipt needs a connection
		release, err := g.acquire(ctx, in, transactionConn)
		if err != nil {
			return nil, err
		}
		defer release()
	}
	return g.repeatReceipt(ctx, in, e.kept())
}

// cacheResponse caches a repeated delivery if it was accepted and all its acknowledgements are in memory.
func (g *Gateway) cacheResponse(in *deliveryState) {
	if g.Recent == 0 || in.cacheKey == (cacheKey{}) || !in.matchesFirstVariants() || len(in.keys) > 1+len(in.parts) {
		return
	}
	if in.hasFiles() && in.key.ID == "" { // each copy gets its own list of outcomes
		return
	}
	e := &cacheEntry{partnerRevision: in.Partner.Revision, revision: in.unkeyed.Partner, partEnds: in.layout.Ends,
		key: in.key, keys: in.keys, acks: maps.Clone(in.acks), expires: in.now.Add(cacheTTL)}
	for _, k := range e.keys {
		if k.HoldsMessage() {
			return
		}
		e.bytes += cachedKeySize + int64(len(k.Variants[0].Messages))*cachedMessageSize
	}
	for _, a := range e.acks {
		e.bytes += int64(len(a.Receipt) + len(a.Answer) + len(a.Functional) + len(a.Binding) + a.Fields.Size())
	}
	if e.bytes += int64(len(in.parts)) * cachedPartSize; e.bytes > maxCacheEntry ||
		slices.ContainsFunc(in.ackRefs(), func(r journal.AckRef) bool { return e.acks[r.ID] == nil }) {
		return
	}
	for _, p := range in.parts {
		if len(p.earlierKeys(in.now)) > 0 {
			return
		}
		e.parts = append(e.parts, p.withoutContent())
	}
	transport := in.variant(in.key, in.SHA256)
	e.kept = sync.OnceValue(func() []storedPart { return keptParts(e.acks, transport) })
	g.recent.put(in.cacheKey, e, g.Recent, in.cacheGeneration)
}

// withoutContent returns as much of p as is needed to repeat its receipt.
func (p *part) withoutContent() *part {
	arrival := p.arrival
	arrival.Messages, arrival.accepts = nil, nil // accepts would keep all of p in memory
	return &part{owner: p.owner, carriage: carriage{hub: p.carriage.hub}, key: p.key, arrival: arrival, filename: p.filename,
		ic: &edi.Interchange{Syntax: p.ic.Syntax, PayloadSHA256: p.ic.PayloadSHA256}}
}

// Doubt empties the response cache and disables it until Trust is called. Call Doubt when the database may have been
// restored to an earlier state, because the cached deliveries may then be missing from the database. It also empties
// NewDocuments.
func (g *Gateway) Doubt() {
	g.NewDocuments.Clear()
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

func (c *responseCache) get(key cacheKey) *cacheEntry {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.entries[key]
}

func (c *responseCache) currentGeneration() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.generation
}
