package doccheck

import (
	"bytes"
	"context"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/lineage"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/store/documents"
)

// The lookup by number omits most invoices that are identity.Unlinked with a message. The rules find those Different, but
// even a different document has some effect on a decision. This file checks that the omitted ones have none, and otherwise
// reads them after all.

// soughtLinks returns the links for the lookups of a message that is alone with its number, or nil if they must omit nothing.
func (x *message) soughtLinks(ck *Check) []int32 {
	if ck.Ruling != nil || len(x.Owner.Predecessors) > 0 {
		return nil
	}
	return x.facts.SoughtLinks()
}

// inSample reports whether c may be one of the partner's unlinked invoices that the lookup returns; see documents.NumberLookup.
func (x *message) inSample(c *candidate, sought []int32) bool {
	return c.Partner == x.Owner.ID && c.WasLive && identity.Unlinked(c.Facts, sought)
}

// narrowedGroup is a number group with one message, whose lookups may have omitted documents.
type narrowedGroup struct {
	x    *message
	held bool // a version of the message was held, perhaps for an omitted document
}

// addCandidate adds a stored document to the candidates of a group.
type addCandidate func(group int, d *documents.Candidate)

// widenGroups reads all candidates of the groups in which the omitted ones could affect a decision.
func (m *matcher) widenGroups(ctx context.Context, tx *pgtx.Tx, add addCandidate) error {
	if len(m.narrowed) == 0 {
		return nil
	}
	resent, err := m.mayBeResentBatches()
	if err != nil {
		return err
	}
	for group, n := range m.narrowed {
		if n.held || resent[n.x.Interchange] || !m.sampleSuffices(n.x) {
			m.queueAllCandidates(tx, n.x, add)
			delete(m.narrowed, group)
		}
	}
	return wrap("look up documents by number", tx.Flush(ctx))
}

func (m *matcher) queueAllCandidates(tx *pgtx.Tx, x *message, add addCandidate) {
	documents.QueueLookups(tx.Batch, x.lookups(nil), func(_ int, d *documents.Candidate) { add(x.group, d) })
}

// sampleSuffices reports whether none of the partner's own invoices was omitted, or the others give the same partnerHistory
// and the same name of the rule.
func (m *matcher) sampleSuffices(x *message) bool {
	own := slices.DeleteFunc(slices.Clone(m.candidates[x.group]), func(c *candidate) bool { return c.foreign || !c.WasLive })
	slices.SortFunc(own, func(a, b *candidate) int { return bytes.Compare(a.ID[:], b.ID[:]) })
	own = slices.CompactFunc(own, func(a, b *candidate) bool { return a.ID == b.ID })
	sought := x.facts.SoughtLinks()
	sample := slices.DeleteFunc(slices.Clone(own), func(c *candidate) bool { return !x.inSample(c, sought) })
	if len(sample) < documents.UnlinkedSample {
		return true
	}
	var oldest []*identity.Facts
	for _, c := range own[:sampledIssuers] {
		oldest = append(oldest, c.Facts)
	}
	history := identity.History{Suppliers: identity.CountSuppliers(oldest)}
	return history.Suppliers == identity.ManySuppliers && slices.ContainsFunc(sample, func(c *candidate) bool {
		return history.Compare(c.Facts, x.facts, identity.OwnPartner).Supplier.Is(identity.OtherOrders)
	})
}

// mayBeResentBatches returns the interchanges for which findResentBatches may matter. It counts every document with a
// number, whatever its supplier, but only for a message that repeats a void document.
func (m *matcher) mayBeResentBatches() (map[*Interchange]bool, error) {
	if len(m.batch) == 1 {
		return nil, nil
	}
	compared := map[*Interchange]int{}
	mayRepeatVoid := false
	err := m.eachMessage(func(x *message) error {
		compared[x.Interchange]++
		mayRepeatVoid = mayRepeatVoid || x.facts.IsCorrection() || slices.ContainsFunc(m.candidates[x.group], func(c *candidate) bool {
			return !c.foreign && !c.WasLive && !identity.Unlinked(c.Facts, x.facts.SoughtLinks())
		})
		return nil
	})
	resent := map[*Interchange]bool{}
	for r, n := range compared {
		resent[r] = mayRepeatVoid && n == len(r.Envelope.Messages)
	}
	return resent, err
}

// completeLineages adds the omitted documents that a loaded key lists, so that the rules see every lineage whole.
func (m *matcher) completeLineages(ctx context.Context, tx *pgtx.Tx, add addCandidate) error {
	for group, n := range m.narrowed {
		missing := map[uuid.UUID]bool{}
		note := func(partner string, keys ...[32]byte) {
			for _, key := range keys {
				if gd := m.guards[lineage.Ref{Partner: partner, Key: key}]; gd != nil {
					for _, id := range gd.Documents {
						missing[id] = true
					}
				}
			}
		}
		former, _ := n.x.profile.FormerKey()
		note(n.x.Owner.ID, n.x.key, n.x.separateKey().Key, n.x.besideImport().Key, former)
		for _, c := range m.candidates[group] {
			note(c.Partner, c.keys[:]...)
		}
		for _, c := range m.candidates[group] {
			delete(missing, c.ID)
		}
		if len(missing) > 0 {
			m.queueAllCandidates(tx, n.x, func(group int, d *documents.Candidate) {
				if missing[d.ID] {
					add(group, d)
				}
			})
		}
	}
	return wrap("look up the versions of a document", tx.Flush(ctx))
}
