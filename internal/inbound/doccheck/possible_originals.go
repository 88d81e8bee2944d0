package doccheck

import (
	"context"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/platform/pgtx"
)

// A correction may name its original in an unusual place, name a message that is held or has not arrived, or name nothing. This
// file finds the documents that it could then be meant for, and the orphaned corrections that could be meant for a new document.

// lookups returns the lookups for the candidates of a message.
func (x *message) lookups() []documents.NumberLookup {
	forms := x.facts.Lookups()
	list := make([]documents.NumberLookup, len(forms))
	for i, form := range forms {
		list[i].Form = form
	}
	list[0].Partner, list[0].IssuerKey, list[0].Date = x.Owner.ID, x.facts.IssuerKey, x.facts.Date
	return list
}

// lacksOriginal reports whether the message is a correction that no number links to a document of its supplier.
func (m *matcher) lacksOriginal(x *message) bool {
	return x.facts.IsCorrection() && x.facts.Numbered() && !slices.ContainsFunc(m.candidatesOf(x), func(c *candidate) bool {
		r := identity.Compare(c.Facts, x.facts, identity.OwnPartner)
		return c.Partner == x.Owner.ID && !r.ByLikeness && !r.ByShipment && (r.Verdict == identity.Same || r.SameSupplier)
	})
}

// findPossibleOriginals calls add with further candidates for each correction that lacks its original, and with the document that
// an operator was shown for a held message.
func (m *matcher) findPossibleOriginals(ctx context.Context, tx *pgtx.Tx, add func(group int, d *documents.Candidate)) error {
	defer func() { m.index = nil }() // the caller sorts the candidates
	var orphans []*message
	err := m.eachMessage(func(x *message) error {
		if shown := m.Ruling.shownFor(x.i); shown != uuid.Nil &&
			!slices.ContainsFunc(m.candidatesOf(x), func(c *candidate) bool { return c.ID == shown }) {
			documents.QueueCandidate(tx.Batch, x.Owner.ID, shown, func(d *documents.Candidate) { add(x.group, d) })
		}
		if m.lacksOriginal(x) {
			orphans = append(orphans, x)
			m.queueHeldCitations(tx.Batch, x)
			m.queueLatest(tx, issuerRef{x.Owner.ID, x.facts.IssuerKey})
		}
		return nil
	})
	if err != nil || tx.Batch.Len() == 0 {
		return err
	}
	if err := tx.Flush(ctx); err != nil {
		return wrap("look up what a correction cites", err)
	}
	for _, x := range orphans {
		m.markFollowed(x)
		whole, err := m.wholeFacts(x.post, x.facts)
		if err != nil {
			return err
		}
		consider := func(d *documents.Candidate) {
			if d.Live && d.Class == whole.Class {
				add(x.group, d)
			}
		}
		documents.QueueCandidates(tx.Batch, whole.Mentions(), func(_ int, d *documents.Candidate) { consider(d) })
		if whole.OrderReference != "" {
			documents.QueueOfOrder(tx.Batch, x.Owner.ID, whole.Class, whole.OrderReference, documentsPerIssuer, consider)
		}
		for _, d := range m.history.latest[issuerRef{x.Owner.ID, whole.IssuerKey}] {
			if !whole.CitesOtherOrder(d.OrderReference) {
				consider(d)
			}
		}
	}
	return wrap("look up the possible originals of a correction", tx.Flush(ctx))
}

// queueHeldCitations finds the documents for which the messages that a correction cites were held, or are still.
func (m *matcher) queueHeldCitations(b *pgx.Batch, x *message) {
	cited := x.facts.Citations()
	if len(cited) == 0 {
		return
	}
	b.Queue(`
		select original_number from document_decision
		where partner_id = $1 and number = any ($2) and action = 'hold' and class = $3 and supplier = $4 and original_number <> ''
		limit 100`, x.Owner.ID, cited, x.facts.Class, x.profile.SupplierName,
	).Query(func(rows pgx.Rows) (err error) {
		m.followed[x.ref], err = pgx.CollectRows(rows, pgx.RowTo[string])
		return err
	})
}

func (m *matcher) markFollowed(x *message) {
	if numbers := m.followed[x.ref]; len(numbers) > 0 {
		facts := *x.facts // they are shared with later attempts of the transaction
		facts.Follows = numbers
		x.facts = &facts
	}
}

// arrivingOriginals returns the messages that arrive with an orphaned correction, and could be its original. They are not stored
// yet, and have other numbers, so no lookup finds them.
func (m *matcher) arrivingOriginals(x *message) (list []posting.Candidate, err error) {
	if m.Ruling.releases() || len(m.groups) == 1 || !m.lacksOriginal(x) {
		return nil, nil
	}
	if err := m.indexIssuers(); err != nil {
		return nil, err
	}
	if x.facts, err = m.wholeFacts(x.post, x.facts); err != nil {
		return nil, err
	}
	for _, other := range m.byIssuer[issuerRef{x.Owner.ID, x.facts.IssuerKey}] {
		p := m.post(other.postRef)
		f, err := p.summary()
		if err != nil {
			return nil, err
		}
		mayBeMeant := x.facts.MentionsNumber(f.Number) || len(list) < documentsPerIssuer && !x.facts.CitesOtherOrder(f.OrderReference)
		if other.group == x.group || !mayBeMeant {
			continue
		}
		if f, err = m.wholeFacts(p, f); err != nil {
			return nil, err
		}
		d := &posting.Document{Partner: x.Owner.ID, ID: p.documentID(), Facts: f, Stamp: p.stamp(), WasLive: true, Uncommitted: true}
		list = append(list, posting.Candidate{Document: d, Result: identity.Compare(f, x.facts, identity.OwnPartner)})
	}
	return list, nil
}

type groupedPost struct {
	postRef
	group int
}

// indexIssuers sets m.byIssuer to the messages of the check that are not corrections, unless that has been done.
func (m *matcher) indexIssuers() error {
	if m.byIssuer != nil {
		return nil
	}
	m.byIssuer = map[issuerRef][]groupedPost{}
	for group := range m.groups {
		for _, ref := range m.messages(group) {
			p := m.post(ref)
			f, err := p.summary()
			if err != nil {
				return err
			}
			if issuer := (issuerRef{p.Owner.ID, f.IssuerKey}); !f.IsCorrection() {
				m.byIssuer[issuer] = append(m.byIssuer[issuer], groupedPost{ref, group})
			}
		}
	}
	return nil
}
