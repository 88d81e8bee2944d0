package doccheck

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/partners"
)

// A stored document reflects the parser, the mapping and the partner settings of the day it was posted. When a
// message has the number of a stored document but not its content, either the partner changed the document or those
// rules changed. Reading the stored payload again with the current rules tells which, so a change to the rules needs
// no data migration and no copy of the old code.

// maxRereads bounds the stored documents that are read again for one message, newest first.
const maxRereads = 16

// Originals reads stored payloads.
type Originals interface {
	// Document maps message i under k, which has the given digest, with the current settings of owner. It returns nil if
	// k is nil, or the message is no longer stored or no longer maps.
	Document(ctx context.Context, k *dedup.Key, i int, digest [32]byte, owner *partners.Partner) (*model.Document, error)
	// Comparable is like Document, but returns the message as one side of a comparison.
	Comparable(ctx context.Context, k *dedup.Key, i int, digest [32]byte, owner *partners.Partner) (*compare.Interchange, error)
}

// reread is a candidate that is to be read again, for the given message.
type reread struct {
	*candidate
	post
	content [32]byte // of the message
}

// refresh replaces the facts and content digest of the candidates that could change the outcome for a message.
func (m *matcher) refresh(ctx context.Context, tx *pgtx.Tx, originals Originals) error {
	wanted := map[dedup.Ref][]reread{}
	err := m.eachMessage(func(x *message) error {
		if m.withSameContent(x) != nil {
			return nil
		}
		list, err := m.compareAll(ctx, tx, x)
		if err != nil || slices.ContainsFunc(list, func(c compared) bool { return c.result.Verdict == identity.Same }) {
			return err
		}
		n := 0
		for _, c := range slices.Backward(list) {
			if c.scope == identity.OtherPartner || c.rows > maxComparedLines && x.facts.DaysFrom(c.Facts) > 1 ||
				(c.result.Verdict == identity.Different || c.result.ByLikeness) && !posting.MayBeMisread(c.Facts, x.facts, c.scope) {
				continue
			}
			if !c.reread {
				ref := dedup.Ref{Partner: c.Partner, ID: c.messageID}
				c.reread, wanted[ref] = true, append(wanted[ref], reread{c.candidate, x.post, x.content})
			}
			if n++; n == maxRereads {
				break
			}
		}
		return nil
	})
	if err != nil || len(wanted) == 0 {
		return err
	}
	refs := dedup.SortRefs(slices.Collect(maps.Keys(wanted)))
	keys, err := dedup.Load(ctx, tx.Conn, refs)
	if err != nil {
		return err
	}
	for _, ref := range refs {
		for _, r := range wanted[ref] {
			if err := r.refresh(ctx, originals, keys[ref]); err != nil {
				return fmt.Errorf("read the original payload of document %s: %w", r.ID, err)
			}
		}
	}
	return nil
}

func (r reread) refresh(ctx context.Context, originals Originals, k *dedup.Key) error {
	c := r.candidate
	revision := slices.Index(c.Lineage.Documents, c.ID)
	d, err := originals.Document(ctx, k, c.messageIndex, c.messageSHA256, r.Owner)
	switch {
	case err != nil:
		return err
	case d != nil:
		stored := c.Facts
		d.Test = stored.Test // consumers have the tests that earlier releases posted as real documents
		c.Facts = factsOfDocument(d)
		c.Facts.Sender, c.Facts.Sent = stored.Sender, stored.Sent
		// A respelled return to earlier content keeps that digest, because event IDs count such returns; see adoptContent.
		if slices.Contains(c.Lineage.Contents[:revision], stored.Content) || stored.Content == datedContent(c.Facts) {
			c.Facts.Content = stored.Content
		}
	case c.messageSHA256 == r.Variant.Messages[r.i].SHA256: // the very same bytes
		c.Facts.Content = r.content
	default:
		c.Facts.Unverified = true
	}
	c.Lineage.Contents[revision] = c.Facts.Content
	return nil
}
