// Package memory gathers the evidence for the posting rules without a database.
package memory

import (
	"crypto/sha256"
	"slices"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/lineage"
	"github.com/edigw/edigw/internal/doc/posting"
)

// Lineages holds the stored keys of one organisation. The zero value is empty.
type Lineages map[lineage.Ref]*lineage.Lineage

// At returns the lineage under a key, and adds an empty one if the key is new.
func (l *Lineages) At(partner string, key [32]byte) *lineage.Lineage {
	if *l == nil {
		*l = Lineages{}
	}
	ref := lineage.Ref{Partner: partner, Key: key}
	if (*l)[ref] == nil {
		(*l)[ref] = &lineage.Lineage{Ref: ref}
	}
	return (*l)[ref]
}

// Evidence returns the evidence about a message, given its stored key and its candidates, oldest first.
func (l *Lineages) Evidence(m posting.Message, key [32]byte, candidates []posting.Candidate) *posting.Evidence {
	e := &posting.Evidence{
		Message:    m,
		Own:        l.At(m.Partner, key),
		Separate:   l.At(m.Partner, sha256.Sum256(slices.Concat(key[:], m.Facts.Content[:]))),
		Candidates: candidates,
	}
	for _, c := range candidates {
		if c.Facts.Content == m.Facts.Content && c.Result.Verdict == identity.Same {
			e.Known = c.Lineage
		}
	}
	for _, own := range []*lineage.Lineage{e.Separate, e.Own} {
		if own.Imported || slices.Contains(own.Contents, m.Facts.Content) {
			e.Known = own
		}
	}
	return e
}

// Candidate returns d as a candidate. Like the gateway, it omits the lineage of an unrelated partner's document.
func Candidate(d *posting.Document, scope identity.Scope, result identity.Result) posting.Candidate {
	if scope == identity.OtherPartner {
		d = &posting.Document{Partner: d.Partner, ID: d.ID, Facts: d.Facts, Stamp: d.Stamp, WasLive: d.Live()}
	}
	return posting.Candidate{Document: d, Scope: scope, Result: result}
}
