package gateway

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/facts"
	"github.com/edigw/edigw/internal/pgtx"
)

// A supplier may send one document in two formats. Content digests cannot show that, so the slow path compares the
// business facts of a message with those of each candidate in another format. They come from the stored document, so
// nothing extra is written when a document is posted, and its payload is not needed.

// documentsPerLoad bounds the stored documents that are in memory at once.
const documentsPerLoad = 100

// formatDrift summarises how a held message differs from a document in another format.
type formatDrift struct {
	format   documents.Format // of that document
	words    string
	critical bool
}

// inOtherFormat reports whether x and c must be compared by their facts.
func (x *message) inOtherFormat(c *candidate) bool {
	return x.InOtherFormat(&c.Profile) && sameKind(&x.Profile, &c.Profile) && x.SameNumber(&c.Profile)
}

// loadFacts reads the facts of the stored candidates that meet a message in another format.
func (m *matcher) loadFacts(ctx context.Context, s *pgtx.Tx) error {
	wanted := map[string]map[uuid.UUID][]*candidate{} // by partner
	err := m.eachMessage(func(x *message) error {
		for _, c := range m.candidates[x.group] {
			if !x.inOtherFormat(c) || slices.Contains(wanted[c.Partner][c.ID], c) {
				continue
			}
			if wanted[c.Partner] == nil {
				wanted[c.Partner] = map[uuid.UUID][]*candidate{}
			}
			wanted[c.Partner][c.ID] = append(wanted[c.Partner][c.ID], c)
		}
		return nil
	})
	if err != nil {
		return err
	}
	for partner, candidates := range wanted {
		for ids := range slices.Chunk(slices.Collect(maps.Keys(candidates)), documentsPerLoad) {
			stored, err := documents.Load(ctx, s.Conn, partner, ids)
			if err != nil {
				return fmt.Errorf("read documents in another format: %w", err)
			}
			for i := range stored {
				f := facts.Of(&stored[i].Document)
				for _, c := range candidates[stored[i].ID] {
					c.facts = f
				}
			}
		}
	}
	return nil
}

// prepareFacts sets x.facts if x has a candidate in another format, and the facts of such candidates that this
// delivery has posted.
func (m *matcher) prepareFacts(x *message) (err error) {
	for _, c := range m.candidates[x.group] {
		if !x.inOtherFormat(c) {
			continue
		}
		if x.facts == nil {
			if x.facts, err = m.factsOf(x.post); err != nil {
				return err
			}
		}
		if c.facts == nil && !c.stored {
			if c.facts, err = m.factsOf(c.posted); err != nil {
				return err
			}
		}
	}
	return nil
}

func (m *matcher) factsOf(p post) (f *facts.Facts, err error) {
	if ids := &p.r.p.ids; ids.file == nil {
		return facts.Of(ids.docs[p.i]), nil
	}
	err = m.g.documentsOf(p.r.p, []int32{int32(p.i)}, func(_ int, d *documents.Document) error {
		f = facts.Of(d)
		return nil
	})
	return f, err
}

// hasFacts reports whether x and c can be compared by their facts. A stored candidate has none if it was purged
// during this transaction.
func (x *message) hasFacts(c *candidate) bool {
	return c != nil && x.facts != nil && c.facts != nil && x.inOtherFormat(c)
}

// sameFacts returns the candidate in another format that x duplicates, or nil. It prefers a live document. Only an
// original or a copy can be such a duplicate: a correction may change what is not compared.
func (m *matcher) sameFacts(x *message) (void *candidate) {
	if x.facts == nil || x.revises() || x.revision() == documents.RevisionPartial {
		return nil
	}
	for _, c := range slices.Backward(m.candidates[x.group]) {
		if !x.hasFacts(c) || c.guard.Ends[c.ID].Cancellation || m.pl.ruling.supersedes(c.ID) ||
			x.similarity(c) == documents.MatchNone || len(facts.Diff(c.facts, x.facts)) > 0 {
			continue
		}
		if c.live() {
			return c
		}
		if void == nil {
			void = c
		}
	}
	return void
}

func (c *candidate) live() bool {
	_, ended := c.guard.Ends[c.ID]
	return !ended
}

// matchFacts matches x with c, whose facts it repeats. If c was cancelled, x is either late or reissues the document.
// Timestamps from two channels cannot tell which, so an operator decides.
func matchFacts(own *dedup.Guard, c *candidate) match {
	if _, live := c.guard.Standing(); !live {
		return match{kind: matchProbable, own: own, guard: c.guard, with: c}
	}
	return match{kind: matchFactsEqual, own: own, guard: c.guard, with: c}
}

// absorbByFacts marks x as a duplicate of m.with.
func (pl *plan) absorbByFacts(x *message, m match) {
	if pl.ruling != nil {
		pl.ruling.touch(m.guard)
	}
	if facts.AddsAccount(m.with.facts, x.facts) {
		x.note(noteAccountIgnored)
	}
	if names := facts.Unapplied(m.with.facts, x.facts); len(names) > 0 {
		if x.r.unapplied == nil {
			x.r.unapplied = map[int]string{}
		}
		x.r.unapplied[x.i] = strings.Join(names, ", ")
	}
	if m.guard.Partner != m.own.Partner {
		x.setStatus(dedup.Absorbed) // not linked: the document belongs to another partner
		return
	}
	x.absorb(m.guard, slices.Index(m.guard.Documents, m.with.ID))
}

// noteFormatDrift records how x, if it was held, differs from the document in another format that it matched.
func (x *message) noteFormatDrift(m match) {
	if x.r.variant.Messages[x.i].Fate != dedup.Held || !x.hasFacts(m.with) || x.revises() {
		return
	}
	changes := facts.Diff(m.with.facts, x.facts)
	if len(changes) == 0 {
		return
	}
	if x.r.formatDrifts == nil {
		x.r.formatDrifts = map[int]formatDrift{}
	}
	x.r.formatDrifts[x.i] = formatDrift{m.with.Format, compare.FieldWords(changes), compare.Sensitive(changes)}
	x.note(noteFactsDiffer)
}

// heldSeverity returns the severity of an alert on held messages of one class. An invoice is critical unless its facts
// were compared and none that affects payment differs.
func (r *result) heldSeverity(class string, held []int) compare.Severity {
	for _, i := range held {
		if d, compared := r.formatDrifts[i]; class == documents.ClassInvoice && (!compared || d.critical) {
			return compare.Critical
		}
	}
	return compare.High
}
