package apiserver

import (
	"errors"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/documents"
)

// Beyond these limits, a drift is compared only by its segments.
const (
	maxComparedPayload   = 4 << 20  // bytes
	maxComparedDocument  = 64 << 20 // bytes of memory for a stored document
	maxComparedDocuments = 20
)

// versionPair is a document in the original payload and in the later one. Either may be nil.
type versionPair struct {
	original, later *model.Document
	stored          *documents.Stored // the stored document of which later is a version, if that is known
}

// compareVersions compares the documents of a drift in business terms, and names the stored document if the drift is
// about exactly one. The invoices with new payment details come first, because only the first documents are compared.
func (c *call) compareVersions(a *dedup.Alert, k *dedup.Key, digest [32]byte, details payees, out *api.DriftDetail) error {
	c.comparing.free()
	later := k.Find(digest)
	var carried []gateway.Carried
	var complete bool
	var err error
	if selectsFromBatch(later, out) {
		carried, err = c.selectedIn(a.Partner, later, out)
		carried = slices.DeleteFunc(carried, func(m gateway.Carried) bool { return !isComparable(m) })
	} else {
		carried, complete, err = c.comparableIn(a.Partner, later)
	}
	if err != nil || len(carried) == 0 {
		return err
	}
	details.moveFirst(carried)
	var pairs []versionPair
	if a.Kind == dedup.KindDocument {
		pairs, err = c.heldPairs(a, later, carried, out)
		complete = !a.Undecided() || allHeldAreMapped(a, later, carried)
	} else {
		var originalComplete bool
		pairs, originalComplete, err = c.resentPairs(a, k, carried)
		complete = complete && originalComplete
	}
	if err != nil {
		return err
	}
	out.VersionsPartial = !complete || len(pairs) > maxComparedDocuments
	for _, p := range pairs[:min(len(pairs), maxComparedDocuments)] {
		out.Versions = append(out.Versions, compareDocuments(p.original, p.later, accessOf(c.who, c.who.SeesPayloads())))
	}
	if len(pairs) == 1 && pairs[0].stored != nil && complete {
		out.Document = &pairs[0].stored.ID
	}
	return nil
}

// comparableIn returns the mapped messages of a payload, or none if it is purged or too large. complete reports whether
// it has no other messages.
func (c *call) comparableIn(partner string, v *dedup.Variant) (carried []gateway.Carried, complete bool, err error) {
	if v == nil || v.Length > maxComparedPayload {
		return nil, false, nil
	}
	text, err := c.payload(partner, v)
	if err != nil || text == nil {
		return nil, false, err
	}
	complete = true
	unread := c.api.Gateway.Carries(partner, text, func(m gateway.Carried) {
		if !isComparable(m) {
			complete = false
		} else {
			carried = append(carried, m)
		}
	})
	return carried, complete && unread == nil, nil
}

func isComparable(m gateway.Carried) bool {
	return m.Document != nil && m.Document.Class != model.ClassGeneric
}

// heldPairs pairs the documents that an alert holds with their stored originals.
func (c *call) heldPairs(a *dedup.Alert, later *dedup.Variant, carried []gateway.Carried, out *api.DriftDetail) (pairs []versionPair, err error) {
	for _, m := range carried {
		named := m.Document.Class == a.HeldClass() && slices.Contains(a.Documents, m.Document.Number)
		if !named || a.Undecided() && !isHeld(later, m) {
			continue
		}
		p := versionPair{later: m.Document}
		if len(pairs) == maxComparedDocuments {
			return append(pairs, p), nil
		}
		if p.stored, err = c.standingFor(a, m.Index, m.Document, recordedOriginal(out, m.Index)); err != nil {
			return nil, err
		}
		if p.stored != nil {
			if p.original, err = c.comparableDocument(p.stored); err != nil || p.original == nil {
				return nil, err
			}
		}
		pairs = append(pairs, p)
	}
	return pairs, nil
}

func isHeld(v *dedup.Variant, m gateway.Carried) bool {
	return m.Index < len(v.Messages) && v.Messages[m.Index].Fate == dedup.Held
}

// allHeldAreMapped reports whether each held message of v is a document that the alert names, or one of another class,
// which has its own alert.
func allHeldAreMapped(a *dedup.Alert, v *dedup.Variant, carried []gateway.Carried) bool {
	unknown := 0
	for _, m := range v.Messages {
		if m.Fate == dedup.Held {
			unknown++
		}
	}
	for _, m := range carried {
		if isHeld(v, m) && (m.Document.Class != a.HeldClass() || slices.Contains(a.Documents, m.Document.Number)) {
			unknown--
		}
	}
	return unknown == 0
}

// resentPairs pairs the documents of a resent payload with those of the original payload. It returns those that differ
// or, if none does, all of them. complete reports whether the original has no other messages.
func (c *call) resentPairs(a *dedup.Alert, k *dedup.Key, carried []gateway.Carried) (_ []versionPair, complete bool, _ error) {
	if len(a.Original) != 32 {
		return pairByNumber(nil, carried), true, nil
	}
	original := k.Find([32]byte(a.Original))
	before, complete, err := c.comparableIn(a.Partner, original)
	if err != nil || len(before) == 0 {
		return nil, false, err
	}
	all := pairByNumber(before, carried)
	changed := slices.DeleteFunc(slices.Clone(all), func(p versionPair) bool {
		return p.original != nil && p.later != nil && p.original.GuardContent() == p.later.GuardContent() &&
			p.original.IssueDate == p.later.IssueDate // the digest of an 856 omits it
	})
	if len(changed) == 0 {
		return all, complete, nil
	}
	p := &changed[0]
	sameNumber := p.original != nil && p.later != nil && p.original.Number == p.later.Number
	if a.Kind == dedup.KindInterchange && len(changed) == 1 && sameNumber {
		p.stored, err = c.storedFrom(a, original, p.original)
	}
	return changed, complete, err
}

// pairByNumber pairs documents of the same class and number. If that leaves one on each side, it pairs these too.
func pairByNumber(before, after []gateway.Carried) (pairs []versionPair) {
	keyOf := func(d *model.Document) [2]string { return [2]string{d.Class, d.Number} }
	free := map[[2]string][]*model.Document{}
	for _, m := range before {
		free[keyOf(m.Document)] = append(free[keyOf(m.Document)], m.Document)
	}
	take := func(like *model.Document) (d *model.Document) {
		if list := free[keyOf(like)]; len(list) > 0 {
			d, free[keyOf(like)] = list[0], list[1:]
		}
		return d
	}
	var added, removed []versionPair
	for _, m := range after {
		if d := take(m.Document); d != nil {
			pairs = append(pairs, versionPair{original: d, later: m.Document})
		} else {
			added = append(added, versionPair{later: m.Document})
		}
	}
	for _, m := range before {
		if d := take(m.Document); d != nil {
			removed = append(removed, versionPair{original: d})
		}
	}
	if len(added) == 1 && len(removed) == 1 {
		return append(pairs, versionPair{original: removed[0].original, later: added[0].later})
	}
	return slices.Concat(pairs, added, removed)
}

// storedFrom returns the stored document that a variant brought as d or, while the alert is undecided, its latest
// revision. It returns nil if there is none.
func (c *call) storedFrom(a *dedup.Alert, v *dedup.Variant, d *model.Document) (*documents.Stored, error) {
	if d.Number == "" {
		return nil, nil
	}
	list, err := c.documentsOf(a.Partner, d.Number)
	for _, s := range list {
		if s.MessageID == a.MessageID && s.Class == d.Class && carriesDocument(v, &s) {
			return c.standingFor(a, s.MessageIndex, d, &dedup.Earlier{Partner: s.Partner, ID: s.ID})
		}
	}
	return nil, err
}

// comparableDocument reads a whole stored document within the memory budget of the comparison. It returns nil if the
// document is too large, or has been purged.
func (c *call) comparableDocument(d *documents.Stored) (*model.Document, error) {
	whole, err := c.wholeDocument(d, maxComparedDocument)
	if errors.Is(err, documents.ErrNotFound) {
		return nil, nil
	}
	return whole, err
}
