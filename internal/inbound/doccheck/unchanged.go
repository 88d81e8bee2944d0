package doccheck

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/platform/pgtx"
)

// Package compare defines when a message is unchanged. Equal content digests are a quick proof of that, but they differ
// for 14 and 14.00, and stored digests cannot change. A message that is unchanged from a stored document is therefore
// decided under the digest of that document, so that every rule treats it as an exact repeat.

// findUnchanged compares the messages with the stored payloads of the documents that they may repeat, and sets
// m.unchanged.
func (m *matcher) findUnchanged(ctx context.Context, tx *pgtx.Tx, originals Originals) error {
	type pair struct {
		message  postRef
		original *candidate
	}
	wanted := map[dedup.Ref][]pair{}
	err := m.eachMessage(func(x *message) error {
		list, err := m.possibleOriginals(x)
		for _, c := range list {
			ref := dedup.Ref{Partner: c.Partner, ID: c.messageID}
			wanted[ref] = append(wanted[ref], pair{x.ref, c})
		}
		return err
	})
	if err != nil || len(wanted) == 0 {
		return err
	}
	refs := dedup.SortRefs(slices.Collect(maps.Keys(wanted)))
	keys, err := dedup.Load(ctx, tx.Conn, refs)
	if err != nil {
		return err
	}
	m.unchanged = map[postRef]*candidate{}
	for _, ref := range refs {
		for _, p := range wanted[ref] {
			if found := m.unchanged[p.message]; found != nil && found.Live() {
				continue
			}
			same, err := m.post(p.message).isUnchangedFrom(ctx, originals, keys[ref], p.original)
			if err != nil {
				return fmt.Errorf("compare with the original payload of document %s: %w", p.original.ID, err)
			}
			if same {
				m.unchanged[p.message] = p.original
			}
		}
	}
	return nil
}

// possibleOriginals returns the newest candidates from which x may differ only in notation.
func (m *matcher) possibleOriginals(x *message) (found []*candidate, err error) {
	if known := m.withSameContent(x); known != nil {
		if i, posted := known.Find(x.content); !posted || known.InForce(i) {
			return nil, nil
		}
	}
	list, err := m.compareAll(x)
	for _, c := range slices.Backward(list) {
		related := c.scope != identity.OtherPartner && c.result.Verdict != identity.Different && !c.result.OtherGoods
		sameHeader := c.Facts.Format == x.facts.Format && c.Facts.Number == x.facts.Number &&
			c.Facts.Corrects() == x.facts.Corrects()
		if related && sameHeader && c.Facts.Content != x.content && len(found) < maxRereads {
			found = append(found, c.candidate)
		}
	}
	return found, err
}

// isUnchangedFrom reports false if the message of c, which arrived under k, cannot be compared.
func (p post) isUnchangedFrom(ctx context.Context, originals Originals, k *dedup.Key, c *candidate) (bool, error) {
	before, err := originals.Comparable(ctx, k, c.messageIndex, c.messageSHA256, p.Owner)
	if err != nil || before == nil {
		return false, err
	}
	after, err := p.Messages.Comparable(p.i)
	if err != nil {
		return false, err
	}
	return compare.Diff(before, after, compare.Names{}).Counts.MessagesEqual == 1, nil
}

// adoptContent gives an unchanged message the content digest of its original.
func (m *matcher) adoptContent(x *message) {
	if original := m.unchanged[x.ref]; original != nil {
		facts := *x.facts // they are shared with later attempts of the transaction
		facts.Content = original.Facts.Content
		x.facts, x.content = &facts, facts.Content
	}
}
