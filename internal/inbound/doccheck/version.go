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
// restore. It ignores the envelope, the transport and the hub. It also ignores the revision number and whether the
// revision is outdated, which change if revisions return in another order or not at all.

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
	return stableid.New("version", partner, string(documentKey[:]), string(d.key[:]), string(d.content[:]), strconv.Itoa(repeats))
}

// endingID identifies the replacement or cancellation of a document in gd by a version.
func endingID(gd *dedup.Guard, end *Ending, by uuid.UUID) uuid.UUID {
	var content [32]byte
	if i := slices.Index(gd.Documents, end.Old); i >= 0 {
		content = gd.Contents[i]
	}
	return stableid.New("ending", string(end.OldKey[:]), string(content[:]), string(by[:]))
}

// countRepeats counts the other documents with the content of a posted message, under the keys that could list it.
func countRepeats(e *posting.Evidence, d *posting.Decision) (n int) {
	keys := []*dedup.Guard{d.Under, e.Own, e.Known, e.Separate}
	for i, gd := range keys {
		if gd == nil || slices.Contains(keys[:i], gd) {
			continue
		}
		for j, id := range gd.Documents {
			if id != e.ID && gd.Contents[j] == e.Facts.Content {
				n++
			}
		}
	}
	return n
}
