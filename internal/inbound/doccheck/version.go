package doccheck

import (
	"slices"
	"strconv"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/platform/stableid"
)

// A version ID identifies a posted document by what it says, so that it is the same when the document returns after a
// restore. It ignores the notation, the envelope, the transport and the hub. It also ignores the revision number and whether
// the revision is outdated, which change if revisions return in another order or not at all.

// VersionID returns the version ID of the posted message i of r.
func (ck *Check) VersionID(r *Interchange, i int) (uuid.UUID, error) {
	p := post{r, i}
	if placed, ok := ck.placements[p.documentID()]; ok {
		return placed.version, nil
	}
	id, err := p.digests()
	return id.versionID(r.Owner.ID, id.documentKey, 0), err
}

// versionID derives a version ID. repeats is the number of earlier revisions with the same content, so that a return to
// earlier content is a new version.
func (d *digests) versionID(partner string, documentKey uuid.UUID, repeats int) uuid.UUID {
	return stableid.New("version", partner, string(documentKey[:]), string(d.key[:]), string(d.values[:]), strconv.Itoa(repeats))
}

// revisionID returns the version ID of a message that the slow path posts, which differs from that of every document under
// the keys that could list it. Only their content digests are stored. If one may therefore have the message's values in
// another notation, the notation counts: a reader must never skip a return to earlier values.
func (x *message) revisionID(documentKey uuid.UUID, e *posting.Evidence, d *posting.Decision) uuid.UUID {
	otherValues := map[uuid.UUID]bool{}
	for _, c := range e.Candidates {
		otherFunction := c.Facts.Revision != e.Facts.Revision && (c.Facts.Corrects() || e.Facts.Corrects())
		otherValues[c.ID] = otherFunction || c.Result.OtherGoods
	}
	version := x.digests
	repeats := 0
	keys := []*dedup.Guard{d.Under, e.Own, e.Known, e.Separate}
	for i, gd := range keys {
		if gd == nil || slices.Contains(keys[:i], gd) {
			continue
		}
		for j, id := range gd.Documents {
			switch {
			case id == e.ID:
			case gd.Contents[j] == e.Facts.Content:
				repeats++
			case !otherValues[id]:
				version.values = x.content
			}
		}
	}
	return version.versionID(x.Owner.ID, documentKey, repeats)
}

// endingID identifies the nth replacement or cancellation by a version.
func endingID(by, oldKey uuid.UUID, n int) uuid.UUID {
	return stableid.New("ending", string(by[:]), string(oldKey[:]), strconv.Itoa(n))
}
