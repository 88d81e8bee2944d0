package doccheck

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/difference"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/postgres/pgtx"
)

// Package compare defines when a message is unchanged. Equal content digests are a quick proof of that, but they differ
// for 14 and 14.00, and stored digests cannot change. A message that is unchanged from a stored document is therefore
// decided under the digest of that document, so that every rule treats it as an exact repeat.

// comparedPair is a message and a stored document.
type comparedPair struct {
	message  postRef
	original uuid.UUID
}

// findUnchanged compares the messages with the stored payloads of the documents that they may repeat, and sets
// m.unchanged and m.segments.
func (m *matcher) findUnchanged(ctx context.Context, tx *pgtx.Tx, originals Originals) error {
	type pair struct {
		message  postRef
		original *candidate
	}
	wanted := map[dedup.Ref][]pair{}
	err := m.eachMessage(func(x *message) error {
		list, err := m.possibleOriginals(ctx, tx, x)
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
	m.segments = map[comparedPair]difference.Difference{}
	for _, ref := range refs {
		for _, p := range wanted[ref] {
			if found := m.unchanged[p.message]; found != nil && found.Live() {
				continue
			}
			diff, err := m.post(p.message).compareWith(ctx, originals, keys[ref], p.original)
			if err != nil {
				return fmt.Errorf("compare with the original payload of document %s: %w", p.original.ID, err)
			}
			switch {
			case diff == nil:
			case diff.Counts.MessagesEqual == 1:
				m.unchanged[p.message] = p.original
			default:
				m.segments[comparedPair{p.message, p.original.ID}] = difference.OfSegments(diff)
			}
		}
	}
	return nil
}

// possibleOriginals returns the newest candidates from which x may differ only in notation.
func (m *matcher) possibleOriginals(ctx context.Context, tx *pgtx.Tx, x *message) (found []*candidate, err error) {
	if known := m.withSameContent(x); known != nil {
		if i, posted := known.Find(x.content); !posted || known.InForce(i) {
			return nil, nil
		}
	}
	list, err := m.compareAll(ctx, tx, x)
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

// compareWith returns nil if the message of c, which arrived under k, cannot be compared.
func (p post) compareWith(ctx context.Context, originals Originals, k *dedup.Key, c *candidate) (*compare.Result, error) {
	before, err := originals.Comparable(ctx, k, c.messageIndex, c.messageSHA256, p.Owner)
	if err != nil || before == nil {
		return nil, err
	}
	after, err := p.Messages.Comparable(p.i)
	if err != nil {
		return nil, err
	}
	return compare.Diff(before, after, compare.Names{}), nil
}

// adoptContent gives a message the content digest under which it is decided.
func (m *matcher) adoptContent(x *message) {
	if original := m.unchanged[x.ref]; original != nil {
		x.content = original.Facts.Content
	} else if x.omitsDate {
		x.content = m.contentByDate(x)
	}
	if x.content != x.facts.Content {
		facts := *x.facts // they are shared with later attempts of the transaction
		facts.Content = x.content
		x.facts = &facts
	}
}

// contentByDate returns the digest of an 856 that only its issue date tells from another shipment. The stored digest omits
// that date, so an advice that repeats one of another date is decided and stored under datedContent.
func (m *matcher) contentByDate(x *message) [32]byte {
	dated, redated := datedContent(x.facts), false
	for _, c := range m.candidates[x.group] {
		scope, ok := scopeOf(m.Host, x.Owner, c.Partner)
		switch {
		case !ok || scope == identity.OtherPartner:
		case c.Facts.Content == dated:
			return dated
		case c.Facts.Content != x.content:
		case c.Facts.Date == x.facts.Date:
			return x.content
		default:
			redated = redated || identity.Compare(c.Facts, x.facts, scope).Verdict == identity.Same
		}
	}
	if redated {
		return dated
	}
	return x.content
}

func datedContent(f *identity.Facts) [32]byte { return sha256.Sum256(append(f.Content[:], f.Date...)) }
