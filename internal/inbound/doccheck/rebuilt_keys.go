package doccheck

import (
	"bytes"
	"crypto/sha256"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/lineage"
	"github.com/edigw/edigw/internal/store/documents"
)

// Releases up to 0.9 purged a stored key before its documents. Such a document is still found by its number, and gets a
// key again when a message has to be compared with it. Its content digest was stored only in the key, so it is unknown
// until a message repeats the document or its payload is read again.

// rebuiltKey returns the key that lists d if its own was purged. It is the same for all revisions of a document. It differs
// from the purged key, under which another document may have been posted since.
func rebuiltKey(d *documents.Candidate) [32]byte {
	purged := d.Lineage
	if purged == [32]byte{} {
		profile := d.Profile()
		purged = profile.Key()
	}
	return sha256.Sum256(append([]byte("rebuilt"), purged[:]...))
}

// unknownContent takes the place of a document's content digest. No message has it.
func unknownContent(document uuid.UUID) [32]byte { return sha256.Sum256(document[:]) }

// rebuildKeys adds the partner's own candidates that no key lists to their rebuilt keys. It then gives each candidate of
// unknown content the digest of a message that repeats it.
func (m *matcher) rebuildKeys() error {
	keyOf := map[uuid.UUID]*lineage.Lineage{}
	hasContent := map[uuid.UUID]bool{}
	for _, gd := range m.guards {
		for i, id := range gd.Documents {
			keyOf[id] = gd
			hasContent[id] = gd.Contents[i] != unknownContent(id)
		}
	}
	unknown := map[int][]*candidate{} // by group
	for _, group := range m.batch {
		for _, c := range m.candidates[group] {
			if !c.foreign && !hasContent[c.ID] {
				unknown[group] = append(unknown[group], c)
			}
		}
		slices.SortFunc(unknown[group], func(a, b *candidate) int { return bytes.Compare(a.ID[:], b.ID[:]) })
		for _, c := range unknown[group] {
			if keyOf[c.ID] == nil {
				keyOf[c.ID] = m.relist(c)
			}
		}
	}
	if len(unknown) == 0 {
		return nil
	}
	return m.eachMessage(func(x *message) error {
		for _, c := range unknown[x.group] {
			if gd := keyOf[c.ID]; x.repeatsValuesOf(c) || x.mayRepeatVoid(c) {
				gd.Contents[slices.Index(gd.Documents, c.ID)] = x.content
			}
		}
		return nil
	})
}

// relist adds c to its rebuilt key, in which the newest revision comes last, and returns that key.
func (m *matcher) relist(c *candidate) *lineage.Lineage {
	ref := lineage.Ref{Partner: c.Partner, Key: c.keys[0]}
	gd := m.guards[ref]
	if gd == nil {
		gd = &lineage.Lineage{Ref: ref, MessageID: c.messageID, PurgeOn: m.Now} // the next purge gives it its date
		m.guards[ref] = gd
		m.added = append(m.added, gd)
	}
	if !c.WasLive && c.Stamp < gd.Stamp {
		gd.PostStale(unknownContent(c.ID), c.ID)
	} else {
		gd.Post(unknownContent(c.ID), c.ID, c.Stamp)
	}
	return gd
}

// repeatsValuesOf reports whether the message has the bytes of c, or its values in another notation or envelope.
func (x *message) repeatsValuesOf(c *candidate) bool {
	return c.messageSHA256 == x.Variant.Messages[x.i].SHA256 || c.values == x.valuesHash()
}

// mayRepeatVoid reports whether nothing can tell the message from c, a void document that release 0.6 or earlier stored
// without a digest of its values. Taken for new content, the message could bring c back without a review.
func (x *message) mayRepeatVoid(c *candidate) bool {
	sameHeader := c.keys[1] == x.key && c.Facts.Date == x.facts.Date && c.Facts.Revision == x.facts.Revision
	return sameHeader && !c.WasLive && c.values == 0
}
