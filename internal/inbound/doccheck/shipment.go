package doccheck

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/doc/shipment"
	"github.com/edigw/edigw/internal/store/documents"
)

// The shipment keys of a despatch advice are locked and looked up like its number, and give it further candidates.

// An interchange's keys are in memory together. After the first keysPerInterchange, each advice keeps only sampledKeys.
// One that had more is held, because the others were not looked up.
const (
	keysPerInterchange = 100_000
	sampledKeys        = 8
)

func (x *Identities) limitShipment(summary *identity.Facts) (sampled bool) {
	if limit := max(sampledKeys, keysPerInterchange-x.shipmentKeys); len(summary.Shipment) > limit {
		summary.Shipment = slices.Clone(summary.Shipment[:limit])
		sampled = true
	}
	x.shipmentKeys += len(summary.Shipment)
	return sampled
}

// shipmentLookup finds the live advices that share a key with a message or a group, which is a T.
type shipmentLookup[T comparable] struct {
	keys     []int64
	partners []string // parallel to keys
	askers   []T      // parallel to keys
	hits     []int32  // parallel to keys: the advices of the same partner, live or not
}

func (l *shipmentLookup[T]) add(asker T, x *message) {
	for _, key := range x.facts.ShipmentLookups() {
		l.partners = append(l.partners, x.Owner.ID)
		l.keys = append(l.keys, int64(key))
		l.askers = append(l.askers, asker)
	}
}

// queue calls found once for each asker and indexed advice, and unindexed for each other advice up to a limit. The
// candidate has the keys that they share.
func (l *shipmentLookup[T]) queue(b *pgx.Batch, host Host, found func(T, *documents.Candidate, *candidate),
	unindexed func(*documents.Candidate)) {
	if len(l.keys) == 0 {
		return
	}
	l.hits = make([]int32, len(l.keys))
	documents.QueueUnindexedShipments(b, maxUnindexed+1, unindexed)
	documents.QueueShipmentCandidates(b, l.keys, func(indexes []int32, d *documents.Candidate) {
		l.report(host, indexes, d, found)
	})
}

func (l *shipmentLookup[T]) report(host Host, indexes []int32, d *documents.Candidate, found func(T, *documents.Candidate, *candidate)) {
	shared := map[T][]shipment.Key{}
	for _, i := range indexes {
		if d.Partner == l.partners[i] {
			l.hits[i]++
		}
		if d.Live {
			shared[l.askers[i]] = append(shared[l.askers[i]], shipment.Key(l.keys[i]))
		}
	}
	for asker, keys := range shared {
		slices.Sort(keys)
		c := newCandidate(host, d)
		c.Facts.Shipment = slices.Compact(keys)
		c.sharedKeys = len(c.Facts.Shipment)
		found(asker, d, c)
	}
}

// maxUnindexed bounds the advices of an earlier release that a delivery reads itself, as in a rolling upgrade.
const maxUnindexed = 200

// ErrIndexing means that a despatch advice cannot be decided until more advices of an earlier release are indexed.
var ErrIndexing = errors.New("the despatch advices of the previous release are still being indexed; try again shortly")

// readUnindexed completes the lookup from the stored documents.
func (l *shipmentLookup[T]) readUnindexed(ctx context.Context, q documents.Querier, host Host, list []*documents.Candidate,
	found func(T, *documents.Candidate, *candidate)) error {
	rows := 0
	for _, d := range list {
		rows += d.LineCount + d.PackageCount
	}
	if len(list) > maxUnindexed || rows > maxComparedLines {
		return ErrIndexing
	}
	for _, d := range list {
		stored, err := documents.Load(ctx, q, d.Partner, []uuid.UUID{d.ID})
		if err != nil {
			return fmt.Errorf("read an earlier despatch advice: %w", err)
		}
		if len(stored) == 0 { // purged meanwhile
			continue
		}
		keys := shipment.Keys(&stored[0].Document)
		var indexes []int32
		for i, key := range l.keys {
			if _, shared := slices.BinarySearch(keys, shipment.Key(key)); shared {
				indexes = append(indexes, int32(i))
			}
		}
		l.report(host, indexes, d, found)
	}
	return nil
}

// crowded returns the keys for which the lookup may have left out advices of the asking partner.
func (l *shipmentLookup[T]) crowded() map[shipment.Key]bool {
	keys := map[shipment.Key]bool{}
	for i, hits := range l.hits {
		if hits >= candidatesPerKey {
			keys[shipment.Key(l.keys[i])] = true
		}
	}
	return keys
}

// partlyCompared reports whether the original of an advice may be missing from its candidates: some of its keys were not
// looked up, or one is on too many advices. Call it after candidatesOf.
func (m *matcher) partlyCompared(x *message) bool {
	// A carrier's number that recurs so often is that of a truck or route. The keys of the load still find a repeated advice.
	crowded := func(key shipment.Key) bool { return m.crowded[key] && !x.facts.Tracks(key) }
	return x.sampled || slices.ContainsFunc(x.facts.Shipment, crowded)
}

// One delivery note can join all advices of an interchange into one group. To avoid comparing every pair in a group of
// more than largeGroup candidates, an advice then meets only those that a lookup of its own would find.
const (
	largeGroup       = 500
	candidatesPerKey = 1000
)

// groupIndex lists the positions of a group's first size candidates by their numberHashes.
type groupIndex struct {
	group, size int
	positions   map[uint64][]int
}

// candidatesOf returns the candidates with which x must be compared, oldest first.
func (m *matcher) candidatesOf(x *message) []*candidate {
	all := m.candidates[x.group]
	if len(all) <= largeGroup || len(x.facts.Shipment) == 0 || x.revises() {
		return m.withoutOtherRange(x, all)
	}
	if m.index == nil || m.index.group != x.group {
		m.index = &groupIndex{group: x.group, positions: map[uint64][]int{}}
	}
	index := m.index
	for ; index.size < len(all); index.size++ {
		for _, hash := range numberHashes(all[index.size].Facts) {
			index.positions[hash] = append(index.positions[hash], index.size)
		}
	}
	var found []int
	hashes := numberHashes(x.facts)
	for i, hash := range hashes {
		positions := index.positions[hash]
		if i >= len(hashes)-len(x.facts.Shipment) && len(positions) >= candidatesPerKey { // the shipment keys come last
			positions = positions[len(positions)-candidatesPerKey:]
			m.crowded[shipment.Key(hash)] = true
		}
		found = append(found, positions...)
	}
	slices.Sort(found)
	var list []*candidate
	for _, position := range slices.Compact(found) {
		list = append(list, all[position])
	}
	return list
}

// correctionsFirst moves the groups that begin by correcting a despatch advice to the front. A cancellation need not
// list the packages that it frees, so an advice that announces them again may be in another group.
func (ck *Check) correctionsFirst(batch []int) {
	rank := func(group int) int {
		if p := ck.post(ck.messages(group)[0]); p.revises() && p.class().Name == msgtype.Despatch {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(batch, func(a, b int) int { return rank(a) - rank(b) })
}

// Overlap is another live despatch advice of the same partner that has some of a message's SSCCs.
type Overlap struct {
	Number, Day string
	Keys        []shipment.Key // those in common, sorted
}

// noteOverlaps records the overlaps that remain after the decision about x has been applied, newest first.
func (m *matcher) noteOverlaps(x *message, d *posting.Decision) {
	if !shipment.Has(x.facts.Shipment, shipment.SSCC) || d.Action == posting.Absorb || d.Action == posting.PostOutdated {
		return
	}
	left := x.facts.Shipment
	for _, c := range slices.Backward(m.candidatesOf(x)) {
		f := c.Facts
		if c.Partner != x.Owner.ID || !c.Live() || f.Number == x.facts.Number || f.Test != x.facts.Test ||
			shipment.IsReturn(f.TypeCode) != shipment.IsReturn(x.facts.TypeCode) ||
			f.DaysFrom(x.facts) >= shipment.ReuseDays || m.Ruling != nil && m.Ruling.live[c.ID] {
			continue
		}
		keys := shipment.Shared(f.Shipment, left)
		if !shipment.Has(keys, shipment.SSCC) {
			continue
		}
		o := Overlap{Number: f.Number, Day: f.Sent, Keys: keys}
		if x.Overlaps == nil {
			x.Overlaps = map[int][]Overlap{}
		}
		x.Overlaps[x.i] = append(x.Overlaps[x.i], o)
		left = slices.DeleteFunc(slices.Clone(left), o.Has)
	}
}

// Has reports whether the key is among those in common.
func (o Overlap) Has(key shipment.Key) bool {
	_, found := slices.BinarySearch(o.Keys, key)
	return found
}
