package gateway

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/facts"
	"github.com/edigw/edigw/internal/pgtx"
)

// This file is the slow path of the document key check. It loads everything that is known under a document number,
// and finds for each message the key that it must be compared with.

// candidate is a posted document that has the number of a message.
type candidate struct {
	documents.Numbered
	guard      *dedup.Guard // the key that lists it
	content    [32]byte
	stored     bool // an earlier transaction posted it
	reread     bool // its payload was read again, or that was tried
	unverified bool // that failed, so it may have been read by rules that have since changed

	posted post         // its message, unless it is stored
	facts  *facts.Facts // set if it meets a message in another format
}

// matchKind says how a message relates to the documents that are already posted.
type matchKind uint8

const (
	matchNone       matchKind = iota // a new document
	matchKey                         // a document of match.guard, or a revision of one
	matchProbable                    // possibly so; an operator must decide
	matchAbsorbed                    // known for certain, but under a key that this partner cannot post to
	matchFactsEqual                  // match.with has the same business facts in another format
)

// match is the result of looking for a message among the posted documents.
type match struct {
	kind  matchKind
	own   *dedup.Guard // the message's own key; it lists no document if the key is new
	guard *dedup.Guard // the key to compare with; nil for a match with an imported number
	with  *candidate   // the document that matched; nil if the key alone did
}

// matcher holds what is known about a batch of number groups.
type matcher struct {
	g          *Gateway
	pl         *plan
	groups     []int // indexes into keyCheck.groups
	candidates map[int][]*candidate
	guards     map[dedup.GuardRef]*dedup.Guard
	imported   map[dedup.GuardRef]bool
	added      []*dedup.Guard // keys that have no row yet
}

// matchDocuments decides every message that the fast path did not find to be new.
func (g *Gateway) matchDocuments(ctx context.Context, s *pgtx.Tx, pl *plan) error {
	originals := originalReader{g: g, s: s}
	defer originals.close()
	return pl.keyCheck.eachBatch(func(from, to int) error {
		m := &matcher{g: g, pl: pl, candidates: map[int][]*candidate{}, guards: map[dedup.GuardRef]*dedup.Guard{},
			imported: map[dedup.GuardRef]bool{}}
		for i := from; i < to; i++ {
			if !pl.keyCheck.groups[i].free() {
				m.groups = append(m.groups, i)
			}
		}
		if len(m.groups) == 0 {
			return nil
		}
		if err := m.load(ctx, s); err != nil {
			return err
		}
		if err := m.loadFacts(ctx, s); err != nil {
			return err
		}
		if err := originals.refresh(ctx, m); err != nil {
			return err
		}
		if err := m.eachMessage(m.decide); err != nil {
			return err
		}
		return m.save(ctx, s)
	})
}

// message is a message of a number group, with the values that it is compared by.
type message struct {
	post
	identity
	documents.Profile
	ref   postRef
	group int
	facts *facts.Facts // see matcher.prepareFacts
}

func (x *message) ownRef() dedup.GuardRef {
	return dedup.GuardRef{Partner: x.r.p.owner.ID, Key: x.key}
}

// eachMessage calls f with the messages of each group, in payload order.
func (m *matcher) eachMessage(f func(*message) error) (err error) {
	for _, i := range m.groups {
		for _, ref := range m.pl.keyCheck.messages(i) {
			x := message{post: m.pl.post(ref), ref: ref, group: i}
			if x.identity, err = x.post.identity(); err != nil {
				return err
			}
			if x.Profile, err = x.profile(); err != nil {
				return err
			}
			if err := f(&x); err != nil {
				return err
			}
		}
	}
	return nil
}

// load reads the documents that have the groups' numbers, then locks and reads their keys and those of the messages.
func (m *matcher) load(ctx context.Context, s *pgtx.Tx) error {
	type groupNumber struct {
		documents.NumberRef
		group int
	}
	var claimed []dedup.GuardRef
	var numbers []documents.NumberRef
	var groupOf []int // parallel to numbers
	keys, probes, asked := map[dedup.GuardRef]bool{}, map[dedup.GuardRef]bool{}, map[groupNumber]bool{}
	err := m.eachMessage(func(x *message) error {
		group := m.pl.keyCheck.groups[x.group]
		if keys[x.ownRef()] = true; group.claimed {
			claimed = append(claimed, x.ownRef())
		}
		if x.Number == "" {
			return nil
		}
		if former, differs := x.FormerKey(); differs {
			keys[dedup.GuardRef{Partner: x.r.p.owner.ID, Key: former}] = true
		}
		for partner := range x.partners {
			for _, number := range x.numbers(&x.Profile) {
				if n := (groupNumber{documents.NumberRef{Partner: partner, Number: number}, x.group}); !asked[n] {
					asked[n], numbers, groupOf = true, append(numbers, n.NumberRef), append(groupOf, x.group)
				}
			}
			if group.imported {
				as := x.importedAs()
				for _, key := range slices.Concat(as.BySender, as.Probable) {
					probes[dedup.GuardRef{Partner: partner, Key: key}] = true
				}
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	// The claims are withdrawn, because a message may turn out to belong to another key. The number locks stay.
	dedup.QueueGuardRelease(s.Batch, claimed)
	probed := slices.Collect(maps.Keys(probes))
	dedup.QueueImported(s.Batch, probed, func(i int) { m.imported[probed[i]] = true })
	documents.QueueNumbered(s.Batch, numbers, func(i int, d *documents.Numbered) {
		m.candidates[groupOf[i]] = append(m.candidates[groupOf[i]], &candidate{Numbered: *d, stored: true})
		keys[dedup.GuardRef{Partner: d.Partner, Key: d.Key()}] = true
		keys[dedup.GuardRef{Partner: d.Partner, Key: d.UndatedKey()}] = true // see documents.Profile.FormerKey
	})
	if err := s.Flush(ctx); err != nil {
		return fmt.Errorf("look up documents by number: %w", err)
	}
	refs := slices.SortedFunc(maps.Keys(keys), dedup.GuardRef.Compare)
	dedup.QueueGuardLock(s.Batch, refs)
	dedup.QueueGuardRead(s.Batch, refs, m.guards)
	if err := s.Flush(ctx); err != nil {
		return fmt.Errorf("lock document keys: %w", err)
	}
	// A decision can void a document without locking its key. It is then ordered after this transaction.
	queueEnds(s.Batch, m.guards)
	if err := s.Flush(ctx); err != nil {
		return fmt.Errorf("read document states: %w", err)
	}
	m.linkCandidates()
	return nil
}

// linkCandidates gives each candidate its key, and sorts the candidates from oldest to newest. It drops those whose
// key has been purged: they are outside the deduplication window.
func (m *matcher) linkCandidates() {
	type entry struct {
		guard   *dedup.Guard
		content [32]byte
	}
	listed := map[uuid.UUID]entry{}
	for _, gd := range m.guards {
		for i, id := range gd.Documents {
			listed[id] = entry{gd, gd.Contents[i]}
		}
	}
	for group, list := range m.candidates {
		for _, c := range list {
			c.guard, c.content = listed[c.ID].guard, listed[c.ID].content
		}
		list = slices.DeleteFunc(list, func(c *candidate) bool { return c.guard == nil })
		slices.SortFunc(list, func(a, b *candidate) int { return bytes.Compare(a.ID[:], b.ID[:]) })
		m.candidates[group] = list
	}
}

// queueEnds reads which documents of the keys are void, into Guard.Ends.
func queueEnds(b *pgx.Batch, guards map[dedup.GuardRef]*dedup.Guard) {
	of := map[uuid.UUID]*dedup.Guard{}
	var partners []string
	var ids []uuid.UUID
	for _, gd := range guards {
		for _, d := range gd.Documents {
			of[d] = gd
			partners, ids = append(partners, gd.Partner), append(ids, d)
		}
	}
	if len(ids) == 0 {
		return
	}
	documents.QueueEnded(b, partners, ids, func(d documents.Ended) {
		gd := of[d.ID]
		end := dedup.End{Superseded: d.Superseded, Cancelled: d.CancelledBy != nil, Cancellation: d.Cancellation, Stamp: d.Stamp}
		end.Decided = end.Cancelled && !slices.Contains(gd.Documents, *d.CancelledBy)
		gd.Over(d.ID, end)
	})
}

// decide posts, absorbs or holds one message. A posted message becomes a candidate for those that follow it.
func (m *matcher) decide(x *message) error {
	if err := m.prepareFacts(x); err != nil {
		return err
	}
	found := m.find(x)
	postedTo := m.pl.apply(x, found)
	if postedTo == nil {
		x.noteFormatDrift(found)
		x.r.drop(int(x.ref.post))
		return nil
	}
	m.candidates[x.group] = append(m.candidates[x.group], &candidate{guard: postedTo, content: x.content, posted: x.post,
		Numbered: documents.Numbered{Profile: x.Profile, Partner: postedTo.Partner, ID: x.documentID(), MessageID: x.r.key.ID}})
	return nil
}

// find looks for the message among the posted documents. Equal content counts most, then equal facts in another
// format, then the original that the message names, then the exact key, then an imported number, then similarity.
func (m *matcher) find(x *message) match {
	own := m.guards[x.ownRef()]
	if own == nil {
		own = m.pl.newGuard(x.post, x.key)
		m.guards[own.GuardRef], m.added = own, append(m.added, own)
	}
	if _, known := own.Find(x.content); known || own.Imported {
		return match{kind: matchKey, own: own, guard: own}
	}
	if gd := m.withSameContent(x); gd != nil {
		if gd.Partner == own.Partner {
			return match{kind: matchKey, own: own, guard: gd}
		}
		if i, _ := gd.Find(x.content); gd.InForce(i) {
			return match{kind: matchAbsorbed, own: own, guard: gd}
		}
	}
	if c := m.sameFacts(x); c != nil {
		return matchFacts(own, c)
	}
	for _, c := range slices.Backward(m.candidates[x.group]) {
		if x.Names(&c.Profile) && x.similarity(c) == documents.MatchOriginal {
			return m.underKey(x, own, c.guard)
		}
	}
	if len(own.Documents) > 0 {
		return m.underKey(x, own, own)
	}
	certain, probable := m.wasImported(x)
	if certain {
		return match{kind: matchAbsorbed, own: own}
	}
	switch c, how := m.mostSimilar(x); {
	case how == documents.MatchOriginal:
		return m.underKey(x, own, c.guard)
	case how == documents.MatchProbable:
		return match{kind: matchProbable, own: own, guard: c.guard, with: c}
	case probable:
		return match{kind: matchProbable, own: own}
	}
	return match{own: own}
}

// withSameContent returns another key under which the message's content was posted, or nil. The content digest does
// not depend on the mapping, so this recognises a document whose key has changed with the mapping rules.
func (m *matcher) withSameContent(x *message) *dedup.Guard {
	for _, c := range slices.Backward(m.candidates[x.group]) {
		if c.content == x.content && sameKind(&x.Profile, &c.Profile) && x.ContentIdentifies(&c.Profile) {
			return c.guard
		}
	}
	if former, differs := x.FormerKey(); differs { // the document itself may have been purged
		if gd := m.guards[dedup.GuardRef{Partner: x.r.p.owner.ID, Key: former}]; gd != nil {
			if _, known := gd.Find(x.content); known {
				return gd
			}
		}
	}
	return nil
}

// underKey matches the message with gd, which lists other content. A revision is only a probable match if the live
// document may be another supplier's, or is not the one that the revision names.
func (m *matcher) underKey(x *message, own, gd *dedup.Guard) match {
	found := match{kind: matchKey, own: own, guard: gd}
	id, live := gd.Standing()
	if !live {
		id = gd.Latest()
	}
	for _, c := range slices.Backward(m.candidates[x.group]) {
		if c.ID != id {
			continue
		}
		found.with = c
		otherSender := differentSenders(x.r.key.ID, c.MessageID)
		if live && x.revises() && (x.MayBeOtherSupplier(&c.Profile, otherSender) || x.NamesOtherThan(&c.Profile)) {
			found.kind = matchProbable
		}
		break
	}
	return found
}

// differentSenders reports whether two interchange keys name different senders. A key that is a digest names none.
func differentSenders(a, b string) bool {
	x, y := dedup.SenderOf(a), dedup.SenderOf(b)
	return x != "" && y != "" && x != y
}

// wasImported reports whether the message's number was imported for any issuer (certain), or for an issuer or an
// original that may be the message's (probable).
func (m *matcher) wasImported(x *message) (certain, probable bool) {
	if len(m.imported) == 0 || x.Number == "" {
		return false, false
	}
	as := x.importedAs()
	for partner := range x.partners {
		has := func(key [32]byte) bool { return m.imported[dedup.GuardRef{Partner: partner, Key: key}] }
		lacks := func(key [32]byte) bool { return !has(key) }
		certain = certain || has(as.AnyIssuer) || has(x.key) || !slices.ContainsFunc(as.BySender, lacks)
		probable = probable || slices.ContainsFunc(as.Probable, has)
	}
	return certain, probable
}

// mostSimilar returns the candidate that matches best: the strongest match, then the closest date, then the newest.
func (m *matcher) mostSimilar(x *message) (best *candidate, how documents.Match) {
	closest := 0
	for _, c := range m.candidates[x.group] {
		now := x.similarity(c)
		days, _ := x.DaysFrom(&c.Profile)
		if now != documents.MatchNone && (now > how || now == how && days <= closest) {
			best, how, closest = c, now, days
		}
	}
	return best, how
}

func (x *message) similarity(c *candidate) documents.Match {
	if x.Number == "" || !sameKind(&x.Profile, &c.Profile) {
		return documents.MatchNone
	}
	how := x.Match(&c.Profile)
	if how == documents.MatchNone && x.hasFacts(c) && facts.Related(c.facts, x.facts) {
		how = documents.MatchProbable
	}
	switch {
	case x.SameNumber(&c.Profile) && c.Partner == x.r.p.owner.ID:
		return how
	case x.SameNumber(&c.Profile): // only an operator may revise another partner's document
	case !c.unverified || !x.RefersBack() && !x.SameDayAndTotal(&c.Profile):
		return documents.MatchNone // its number is a prefix of the message's, and nothing suggests that it was cut
	}
	return min(how, documents.MatchProbable)
}

// save inserts the new keys and queues the changes to the others.
func (m *matcher) save(ctx context.Context, s *pgtx.Tx) error {
	added := slices.DeleteFunc(m.added, func(gd *dedup.Guard) bool {
		if len(gd.Documents) <= 1 { // the insert writes all there is to write
			delete(m.guards, gd.GuardRef)
		}
		return len(gd.Documents) == 0
	})
	byKey := func(a, b *dedup.Guard) int { return a.Compare(b.GuardRef) }
	slices.SortFunc(added, byKey)
	inserted := 0
	dedup.QueueGuards(s.Batch, added, func(dedup.GuardRef) { inserted++ })
	dedup.QueueGuardChanges(s.Batch, slices.SortedFunc(maps.Values(m.guards), byKey))
	if len(added) == 0 && len(m.pl.keyCheck.groups) <= numbersPerBatch {
		return nil
	}
	if err := s.Flush(ctx); err != nil {
		return fmt.Errorf("write document keys: %w", err)
	}
	if inserted < len(added) { // an import takes no number lock
		return errRestart
	}
	return nil
}
