package gateway

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/pgtx"
)

// checkDocumentKeys runs the document key check, which keeps a business document from being posted twice when it arrives in
// different interchanges. Each message that the plan would post is posted, absorbed or held for review; see
// "Documents" in docs/reference/outcomes.md. The SSCCs of messages that are not absorbed are then checked.
func (g *Gateway) checkDocumentKeys(ctx context.Context, s *pgtx.Tx, pl *plan) error {
	if !pl.ssccsQueued { // sent with the claims
		queueSSCCLookup(s.Batch, pl)
	}
	if err := pl.claimDocumentKeys(ctx, s); err != nil {
		return err
	}
	pl.in.metKnownDocument = !pl.documentKeysFree()
	if err := g.matchDocuments(ctx, s, pl); err != nil {
		return err
	}
	if err := pl.checkSSCCs(); err != nil {
		return err
	}
	for _, r := range pl.results {
		r.removeDropped()
		if err := r.reinstateRejections(); err != nil {
			return err
		}
		if err := g.openHeldAlerts(pl, r); err != nil {
			return err
		}
	}
	return g.adviseHeld(pl)
}

// documentKeyPurgeDate returns the earliest purge date of a document key. The key must outlive the interchange keys that
// refer to it. Duplicates extend those without touching the document key, hence twice the window.
func documentKeyPurgeDate(now time.Time, window time.Duration) time.Time {
	return purgeOn(now, 2*window)
}

// post is a message that is to be posted.
type post struct {
	r *result
	i int // index in the interchange
}

func (p post) messageResult() *messageResult { return &p.r.p.results[p.i] }

func (p post) identity() (identity, error) { return p.r.p.ids.at(p.i) }

func (p post) profile() (documents.Profile, error) { return p.r.p.ids.profile(p.i) }

func (p post) documentID() uuid.UUID { return documentID(p.r.p.base, p.i) }

// stamp orders the revisions of a document.
func (p post) stamp() string { return documents.Stamp(p.r.p.ic, p.i) }

func (p post) revision() documents.Revision { return documents.Revision(p.messageResult().revision) }

// revises reports whether the message replaces or cancels a document.
func (p post) revises() bool {
	return p.revision() == documents.RevisionReplace || p.revision() == documents.RevisionCancel
}

// partners yields the partners under which the message's document may have been posted: its owner, and those that
// held one of the owner's identifiers before.
func (p post) partners(yield func(string) bool) {
	if yield(p.r.p.owner.ID) {
		slices.Values(p.r.p.owner.Predecessors)(yield)
	}
}

// numbers returns the numbers under which the message's document may be stored.
func (p post) numbers(profile *documents.Profile) []string {
	d := &p.r.p.ic.Delimiters
	return profile.Numbers(d.Component, d.Repetition)
}

func (x *message) importedAs() documents.ImportedKeys {
	sender := x.r.p.ic.Sender
	var aliases []string
	for _, id := range x.r.p.owner.Identifiers {
		if id.Qualifier != sender.Qualifier { // two identifiers of one kind may belong to two suppliers
			aliases = append(aliases, id.ID)
		}
	}
	return x.ImportedAs(sender.Qualifier, sender.ID, aliases...)
}

// supersession links a revision to the document that it replaces or cancels.
type supersession struct {
	partner  string // of old
	old, new uuid.UUID
	stamp    string // of new, or documents.StampOfDecision
	sent     string // stamp of new's interchange
	number   int    // revision number
	cancel   bool
	test     bool

	document, class string // number and class of new, for the event
}

// apply decides a message, given what it matches. It returns the key under which the message is posted, or nil if
// the message is absorbed or held.
func (pl *plan) apply(x *message, m match) *dedup.Guard {
	p := x.post
	if m.guard != nil {
		m.guard.KeepUntil(documentKeyPurgeDate(pl.in.now, p.r.p.owner.Retention.DedupWindow))
	}
	switch {
	case m.kind == matchNone:
		p.post(m.own, x.content)
		return m.own
	case m.kind == matchFactsEqual:
		pl.absorbByFacts(x, m)
		return nil
	case m.kind == matchAbsorbed && m.guard != nil:
		p.setStatus(dedup.Absorbed) // not linked: the document belongs to another partner
		return nil
	case m.kind == matchAbsorbed:
		p.absorb(nil, -1)
		return nil
	}
	p.note(noteMatched)
	switch {
	case pl.ruling != nil:
		return pl.applyDecision(x, m)
	case m.kind == matchProbable && (p.revises() || p.holdsKnown(m)):
		p.hold(m, noteProbableHeld)
		return nil
	case m.kind == matchProbable:
		p.note(noteProbablePosted)
		p.post(m.own, x.content)
		return m.own
	}
	return pl.applyUnderKey(p, x.content, m)
}

// applyUnderKey decides a message that belongs to the key m.guard. Known content is absorbed only while its document
// is in force: a document that was replaced or cancelled cannot back the acknowledgement of a newer message.
func (pl *plan) applyUnderKey(p post, content [32]byte, m match) *dedup.Guard {
	gd := m.guard
	i, absorbed := absorbs(gd, content, p.stamp(), p.revision())
	if absorbed {
		p.absorb(gd, i)
		return nil
	}
	known := i >= 0
	newer := p.stamp() > gd.Newest()
	live, isLive := gd.Standing()
	switch {
	case p.revises() && !newer && documents.SameTime(p.stamp(), gd.Newest()):
		p.hold(m, noteUnordered)
		return nil
	case p.revises() && !newer:
		pl.postOutdated(p, gd, content)
		return gd
	case p.revises() && isLive:
		pl.replace(p, gd, live, p.stamp())
	case p.revises(), known && !isLive:
		pl.postAgain(p, gd)
	case p.holdsKnown(m):
		p.hold(m, noteHeld)
		return nil
	default:
		p.r.link(p.i, gd.Latest())
		p.note(noteAdditional)
	}
	p.post(gd, content)
	return gd
}

// holdsKnown reports whether an original that matches a posted document is held. The partner's policy decides,
// except that a message is always held if it may be a plain repeat of a document that can no longer be read again.
func (p post) holdsKnown(m match) bool {
	return p.r.p.owner.Policy.OnKnownDocument[classes[p.messageResult().class]] != "note" || m.with != nil && m.with.unverified
}

// absorbs reports whether a document of gd already has the content, and returns its index; the index is -1 if the
// key was imported. A void document absorbs only a copy or a message that is not newer.
func absorbs(gd *dedup.Guard, content [32]byte, stamp string, revision documents.Revision) (i int, absorbed bool) {
	i, known := gd.Find(content)
	if gd.Imported || known && gd.InForce(i) {
		return i, true
	}
	return i, known && (stamp <= gd.Newest() || revision == documents.RevisionCopy)
}

func (p post) setStatus(f dedup.Fate) {
	p.r.variant.Messages[p.i].Fate = f
	p.r.key.Touch(p.r.variant)
}

// absorb marks the message as a duplicate of document i of gd, or of an imported number if i is negative.
func (p post) absorb(gd *dedup.Guard, i int) {
	p.setStatus(dedup.Absorbed)
	if i < 0 {
		if p.revises() {
			p.note(noteImported)
		}
		return
	}
	p.r.link(p.i, gd.Documents[i])
	if !gd.InForce(i) && p.revision() != documents.RevisionCancel {
		p.note(noteVoid)
	}
}

// hold keeps the message for review.
func (p post) hold(m match, why keyNote) {
	p.setStatus(dedup.Held)
	p.note(why)
	p.r.held = append(p.r.held, p.i)
	// The review page finds an original with the message's own key by itself.
	if m.with != nil && m.with.Key() != m.own.Key && m.with.Partner == m.own.Partner && len(p.r.originals) < maxListed {
		if p.r.originals == nil {
			p.r.originals = map[int]uuid.UUID{}
		}
		p.r.originals[p.i] = m.with.ID
	}
}

// post adds the message's document to gd.
func (p post) post(gd *dedup.Guard, content [32]byte) {
	gd.Post(content, p.documentID(), p.stamp())
	if p.revision() == documents.RevisionCancel {
		gd.Over(p.documentID(), dedup.End{Cancelled: true, Cancellation: true})
	}
}

// replace voids document old of gd in favour of the message's, which replaces or cancels it.
func (pl *plan) replace(p post, gd *dedup.Guard, old uuid.UUID, stamp string) {
	cancel := p.revision() == documents.RevisionCancel
	profile, _ := p.profile() // matching has already read it
	pl.supersede = append(pl.supersede, supersession{partner: gd.Partner, old: old, new: p.documentID(), stamp: stamp,
		sent: p.stamp(), number: len(gd.Documents) + 1, cancel: cancel, test: p.r.p.ic.Test,
		document: profile.Number, class: classes[p.messageResult().class]})
	gd.Over(old, dedup.End{Superseded: !cancel, Cancelled: cancel, Stamp: p.stamp()})
}

// postAgain makes the message's document the next revision under a key that has no live document.
func (pl *plan) postAgain(p post, gd *dedup.Guard) {
	cancel := p.revision() == documents.RevisionCancel
	pl.reissued = append(pl.reissued, supersession{partner: gd.Partner, old: gd.Latest(), new: p.documentID(),
		number: len(gd.Documents) + 1, cancel: cancel})
	if cancel {
		p.note(noteAlreadyVoid)
	}
}

// postOutdated stores a revision that arrived after a newer one, as already superseded.
func (pl *plan) postOutdated(p post, gd *dedup.Guard, content [32]byte) {
	pl.outdated = append(pl.outdated, supersession{partner: gd.Partner, old: p.documentID(), new: gd.Latest(), number: len(gd.Documents) + 1})
	gd.PostStale(content, p.documentID())
	gd.Over(p.documentID(), dedup.End{Superseded: true, Cancellation: p.revision() == documents.RevisionCancel})
	p.note(noteOutdated)
}

// link records the existing document that message i duplicates or accompanies.
func (r *result) link(i int, doc uuid.UUID) {
	if r.links == nil {
		r.links = map[int]uuid.UUID{}
	}
	r.links[i] = doc
}

// drop marks r.posts[j] for removal by removeDropped.
func (r *result) drop(j int) {
	if r.dropped == nil {
		r.dropped = make([]bool, len(r.posts))
	}
	r.dropped[j] = true
}

// removeDropped removes the absorbed and held messages from r.posts.
func (r *result) removeDropped() {
	if r.dropped == nil {
		return
	}
	kept := r.posts[:0]
	for j, i := range r.posts {
		if !r.dropped[j] {
			kept = append(kept, i)
		}
	}
	r.posts, r.dropped = kept, nil
	slices.Sort(r.held)
}
