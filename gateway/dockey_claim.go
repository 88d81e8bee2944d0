package gateway

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/pgtx"
)

// This file is the fast path of the document key check. In the round trip that claims the interchange keys, it locks
// each document number, claims each document key and looks for documents with the same number. Nearly always there
// are none, and the check is complete. dockey_match.go handles the rest.

// numbersPerBatch bounds the document numbers that are held in memory and sent in one statement.
const numbersPerBatch = 5_000

// postRef locates a message that is to be posted. It is small because an interchange may hold 999,999 messages.
type postRef struct {
	number uint64 // identity.number
	result int32  // index into plan.results
	post   int32  // index into result.posts
}

// numberGroup is the state of the messages of a plan that share a partner and a document number.
type numberGroup struct {
	first    int32 // index into keyCheck.posts
	claimed  bool  // this transaction inserted the key of the group's only message
	related  bool  // other documents may relate to it, so the slow path must decide
	imported bool  // an imported key may relate to it
}

func (n numberGroup) free() bool { return n.claimed && !n.related && !n.imported }

// keyCheck is the state of a plan's document key check.
type keyCheck struct {
	posts  []postRef // sorted by partner and number hash, then in payload order
	groups []numberGroup
	queued bool // the claims have been queued
}

// messages returns the messages of group i.
func (c *keyCheck) messages(i int) []postRef {
	end := len(c.posts)
	if i+1 < len(c.groups) {
		end = int(c.groups[i+1].first)
	}
	return c.posts[c.groups[i].first:end]
}

// eachBatch calls f with consecutive ranges of at most numbersPerBatch groups.
func (c *keyCheck) eachBatch(f func(from, to int) error) error {
	for from := 0; from < len(c.groups); from += numbersPerBatch {
		if err := f(from, min(from+numbersPerBatch, len(c.groups))); err != nil {
			return err
		}
	}
	return nil
}

func (pl *plan) post(x postRef) post {
	r := pl.results[x.result]
	return post{r, int(r.posts[x.post])}
}

// groupByNumber initialises pl.keyCheck, unless that has been done. The groups are in lock order.
func (pl *plan) groupByNumber() error {
	if pl.keyCheck != nil {
		return nil
	}
	n := 0
	for _, r := range pl.results {
		n += len(r.posts)
	}
	c := &keyCheck{posts: make([]postRef, 0, n)}
	for i, r := range pl.results {
		for j, message := range r.posts {
			id, err := r.p.ids.at(int(message))
			if err != nil {
				return err
			}
			c.posts = append(c.posts, postRef{id.number, int32(i), int32(j)})
		}
	}
	byNumber := func(a, b postRef) int {
		partners := strings.Compare(pl.results[a.result].p.owner.ID, pl.results[b.result].p.owner.ID)
		return cmp.Or(partners, cmp.Compare(a.number, b.number))
	}
	slices.SortFunc(c.posts, func(a, b postRef) int {
		return cmp.Or(byNumber(a, b), cmp.Compare(a.result, b.result), cmp.Compare(a.post, b.post))
	})
	for i := range c.posts {
		if i == 0 || byNumber(c.posts[i-1], c.posts[i]) != 0 {
			c.groups = append(c.groups, numberGroup{first: int32(i)})
		}
	}
	pl.keyCheck = c
	return nil
}

// queueDocumentKeys queues the fast path, and the SSCC lookup, for plans that share a transaction. A plan with more
// numbers than fit in one batch is left to Gateway.guard.
func queueDocumentKeys(b *pgx.Batch, plans ...*plan) error {
	queueSSCCLookup(b, plans...)
	var claims keyClaims
	for _, pl := range plans {
		if err := pl.groupByNumber(); err != nil {
			return err
		}
		if c := pl.keyCheck; len(c.groups) <= numbersPerBatch {
			c.queued = true
			if err := claims.add(pl, 0, len(c.groups)); err != nil {
				return err
			}
		}
	}
	claims.queue(b)
	return nil
}

// documentKeysFree reports, once the statements of queueDocumentKeys have run, whether every message is a new
// document. Gateway.guard then sends no further statement.
func (pl *plan) documentKeysFree() bool {
	return !slices.ContainsFunc(pl.keyCheck.groups, func(n numberGroup) bool { return !n.free() })
}

// claimDocumentKeys runs the fast path, unless queueDocumentKeys has.
func (pl *plan) claimDocumentKeys(ctx context.Context, s *pgtx.Tx) error {
	if err := pl.groupByNumber(); err != nil || pl.keyCheck.queued {
		return err
	}
	pl.keyCheck.queued = true
	return pl.keyCheck.eachBatch(func(from, to int) error {
		var claims keyClaims
		if err := claims.add(pl, from, to); err != nil {
			return err
		}
		claims.queue(s.Batch)
		if err := s.Flush(ctx); err != nil {
			return fmt.Errorf("claim document keys: %w", err)
		}
		return nil
	})
}

// keyClaims collects the parameters of the fast path's statements.
type keyClaims struct {
	locks   []dedup.NumberLock
	seen    map[dedup.NumberLock]bool
	guards  []*dedup.Guard
	byKey   map[dedup.GuardRef]*numberGroup
	former  []*dedup.Guard // keys as earlier releases computed them, also in byKey
	probes  []dedup.GuardRef
	probeOf []*numberGroup // parallel to probes
	numbers []documents.NumberRef
	postOf  []claimedPost // parallel to numbers
}

type claimedPost struct {
	post
	group *numberGroup
}

// add adds groups from up to to of the plan.
func (c *keyClaims) add(pl *plan, from, to int) error {
	if c.seen == nil {
		c.seen, c.byKey = map[dedup.NumberLock]bool{}, map[dedup.GuardRef]*numberGroup{}
	}
	for i := from; i < to; i++ {
		group, messages := &pl.keyCheck.groups[i], pl.keyCheck.messages(i)
		p := pl.post(messages[0])
		shared := len(messages) > 1
		for partner := range p.partners {
			lock := dedup.NumberLock{Partner: partner, Hash: messages[0].number}
			shared = shared || c.seen[lock] // by another delivery of this transaction
			c.seen[lock], c.locks = true, append(c.locks, lock)
		}
		if shared {
			group.related, group.imported = true, true
			continue
		}
		if err := c.claim(pl, p, group); err != nil {
			return err
		}
	}
	return nil
}

// claim adds the key and the lookups of a message that is alone with its number.
func (c *keyClaims) claim(pl *plan, p post, group *numberGroup) error {
	id, err := p.identity()
	if err != nil {
		return err
	}
	gd := pl.newGuard(p, id.key)
	gd.Contents, gd.Documents, gd.Stamp = [][32]byte{id.content}, []uuid.UUID{p.documentID()}, p.stamp()
	c.guards, c.byKey[gd.GuardRef] = append(c.guards, gd), group
	group.related = p.waived() // it must be absorbed or refused, never posted
	profile, err := p.profile()
	if err != nil || profile.Number == "" {
		return err
	}
	if key, differs := profile.FormerKey(); differs {
		former := pl.newGuard(p, key)
		c.former, c.byKey[former.GuardRef] = append(c.former, former), group
	}
	sender := p.r.p.ic.Sender
	probes, numbers := profile.ImportProbes(sender.Qualifier, sender.ID), p.numbers(&profile)
	for partner := range p.partners {
		for _, key := range probes {
			c.probes, c.probeOf = append(c.probes, dedup.GuardRef{Partner: partner, Key: key}), append(c.probeOf, group)
		}
		for _, number := range numbers {
			c.numbers = append(c.numbers, documents.NumberRef{Partner: partner, Number: number})
			c.postOf = append(c.postOf, claimedPost{p, group})
		}
	}
	return nil
}

// queue queues the statements. The lookup follows the locks, so its snapshot includes the documents of every
// transaction that held one of them.
func (c *keyClaims) queue(b *pgx.Batch) {
	if len(c.locks) == 0 {
		return
	}
	dedup.QueueNumberLocks(b, c.locks, c.probes, func(i int) { c.probeOf[i].imported = true })
	slices.SortFunc(c.guards, func(a, b *dedup.Guard) int { return a.Compare(b.GuardRef) })
	dedup.QueueGuards(b, c.guards, func(r dedup.GuardRef) { c.byKey[r].claimed = true })
	dedup.QueueKnownGuards(b, c.former, func(r dedup.GuardRef) { c.byKey[r].related = true })
	documents.QueueNumbered(b, c.numbers, func(i int, d *documents.Numbered) {
		if x := c.postOf[i]; !x.group.related {
			profile, err := x.profile() // after an error the slow path reads it again, and reports it
			x.group.related = err != nil || mayRelate(&profile, &d.Profile)
		}
	})
}

// mayRelate reports whether the slow path could find a relation between a message and a stored document. It is false
// for the common harmless cases, which thus stay on the fast path: a number that is reused in another year, or by
// another supplier on another day.
func mayRelate(p, stored *documents.Profile) bool {
	days, _ := p.DaysFrom(stored)
	return sameKind(p, stored) && (days == 0 || p.MayBeReadAlike(stored) || p.Match(stored) != documents.MatchNone ||
		p.InOtherFormat(stored) && p.SameYear(stored))
}

func sameKind(a, b *documents.Profile) bool { return a.Class == b.Class && a.Test == b.Test }

// newGuard returns an empty document key of the message's partner.
func (pl *plan) newGuard(p post, key [32]byte) *dedup.Guard {
	owner := p.r.p.owner
	return &dedup.Guard{GuardRef: dedup.GuardRef{Partner: owner.ID, Key: key}, MessageID: p.r.key.ID,
		PurgeOn: documentKeyPurgeDate(pl.in.now, owner.Retention.DedupWindow)}
}
