package apiserver

import (
	"bytes"
	"cmp"
	"maps"
	"net/http"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/documents"
)

// selectHeld lists the messages that a document alert holds. If the request or else the proposal selects some, it narrows a,
// k and out to those, so that the comparison shows what the decision covers.
func (c *call) selectHeld(a *dedup.Alert, k *dedup.Key, out *api.DriftDetail) error {
	original, err := uuid.Parse(c.text["original"])
	switch {
	case c.text["message_index"] != "":
		out.Selected = []int{int(c.whole("message_index"))}
	case err != nil && a.Proposed != nil:
		out.Selected, original = a.Proposed.Messages, a.Proposed.Original
	}
	covered, err := c.listHeld(a, k, out)
	if err != nil {
		return err
	}
	if c.text["message_index"] != "" && len(covered) == 0 {
		return &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: locale.Say("compared.not_held", c.text["message_index"])}
	}
	if len(covered) == 0 {
		return nil
	}
	someDecided := !out.HeldOmitted && len(covered) < len(a.Documents)
	if out.Narrowed = len(out.Selected) > 0 || someDecided; out.Narrowed {
		a.Documents = nil
		for _, f := range covered {
			a.Documents = append(a.Documents, f.Number)
		}
	}
	holdOnly(a, k, out.Selected)
	held := k.Find([32]byte(a.Digests[0])).Messages
	out.Suspicions = slices.DeleteFunc(out.Suspicions, func(s dedup.Suspicion) bool {
		return s.Message < len(held) && held[s.Message].Fate != dedup.Held
	})
	if len(covered) > 1 {
		return nil
	}
	if len(out.Selected) == 1 && len(out.Suspicions) == 1 {
		a.Headline = out.Suspicions[0].Text
	}
	out.Named = original
	return c.listOriginals(a, covered[0], out)
}

// listOriginals sets out.Originals to the organisation's documents with the number of a held message that are in force:
// the live ones, and the cancellations after which nothing was posted.
func (c *call) listOriginals(a *dedup.Alert, held *identity.Facts, out *api.DriftDetail) error {
	if !held.Numbered() {
		return nil
	}
	organisation := func(partner string) string { return orZero(c.api.Gateway.Partner(partner)).Organisation }
	found := map[uuid.UUID]documents.Candidate{}
	err := c.api.Documents.EachCandidate(c.ctx(), held.Lookups(), func(_ int, d *documents.Candidate) {
		if d.Class == a.HeldClass() && d.Test == a.Test && organisation(d.Partner) == organisation(a.Partner) {
			found[d.ID] = *d
		}
	})
	byArrival := func(a, b documents.Candidate) int { return bytes.Compare(a.ID[:], b.ID[:]) }
	all := slices.SortedFunc(maps.Values(found), byArrival)
	for i, d := range all {
		follows := func(later documents.Candidate) bool {
			return later.Live && later.Partner == d.Partner && later.Lineage == d.Lineage
		}
		cancels := d.Revision() == model.RevisionCancel
		if d.Live || cancels && held.Revision != model.RevisionCancel && !slices.ContainsFunc(all[i+1:], follows) {
			out.Originals = append(out.Originals, api.PossibleOriginal{ID: d.ID, Partner: d.Partner,
				Supplier: issuerOf(&d.Document), IssueDate: d.IssueDate, Cancellation: cancels})
		}
	}
	return err
}

// listHeld sets out.Held, and returns the selected messages or, without a selection, the listed ones.
func (c *call) listHeld(a *dedup.Alert, k *dedup.Key, out *api.DriftDetail) (covered []*identity.Facts, err error) {
	v := heldVariant(a, k)
	if v == nil {
		return nil, nil
	}
	selected := func(i int) bool {
		_, found := slices.BinarySearch(out.Selected, i)
		return found
	}
	wanted := func(i int) bool {
		return i < len(v.Messages) && v.Messages[i].Fate == dedup.Held && (!out.HeldOmitted || selected(i))
	}
	err = c.api.Gateway.CarriedBy(c.ctx(), a.Partner, v, wanted, func(m gateway.Carried) error {
		if m.Document == nil || m.Document.Class != a.HeldClass() {
			return nil
		}
		if len(out.Selected) == 0 || selected(m.Index) {
			covered = append(covered, identity.Summarise(m.Document))
		}
		if out.HeldOmitted = len(out.Held) == maxMessages; !out.HeldOmitted {
			out.Held = append(out.Held, api.HeldMessage{Index: m.Index, Number: m.Document.Number, Supplier: issuerOf(m.Document),
				Reference: m.Reference})
		}
		return nil
	})
	return covered, err
}

// issuerOf returns the name of a document's issuer, or else its identifier.
func issuerOf(d *model.Document) string { return cmp.Or(briefOf(d).supplier, d.Issuer.Value) }

// heldVariant returns the payload of an undecided document alert, or nil. k is nil if it has been purged.
func heldVariant(a *dedup.Alert, k *dedup.Key) *dedup.Variant {
	if k == nil || a.Kind != dedup.KindDocument || !a.Undecided() {
		return nil
	}
	return k.Find([32]byte(a.Digests[0]))
}

// holdOnly changes this request's copy of k as if the alert held only the given messages, if there are any.
func holdOnly(a *dedup.Alert, k *dedup.Key, messages []int) {
	v := heldVariant(a, k)
	if v == nil || len(messages) == 0 {
		return
	}
	messages = slices.Sorted(slices.Values(messages))
	for i := range v.Messages {
		if _, selected := slices.BinarySearch(messages, i); !selected && v.Messages[i].Fate == dedup.Held {
			v.Messages[i].Fate = dedup.HeldClosed
		}
	}
}

// indexComparison gives each held message in the comparison the index by which a decision selects it.
func indexComparison(out *api.DriftDetail) {
	if out.Comparison == nil {
		return
	}
	unmatched := slices.Clone(out.Held)
	for i := range out.Comparison.Messages {
		m := &out.Comparison.Messages[i]
		at := slices.IndexFunc(unmatched, func(h api.HeldMessage) bool { return h.Number == m.Number && h.Reference == m.Reference })
		if at >= 0 && m.Kind != compare.Removed {
			m.Index = new(unmatched[at].Index)
			unmatched = slices.Delete(unmatched, at, at+1)
		}
	}
}

// narrowComparison removes the documents that the decision does not cover from the comparison of the two payloads.
func narrowComparison(out *api.DriftDetail) {
	if c := out.Comparison; c != nil && out.Narrowed {
		c.Messages = slices.DeleteFunc(c.Messages, func(m compare.MessageResult) bool {
			if m.Index != nil && len(out.Selected) > 0 { // several suppliers may share the number
				return !slices.Contains(out.Selected, *m.Index)
			}
			return !slices.Contains(out.Documents, m.Number)
		})
		if c.Headline = out.Headline; len(c.Messages) == 1 {
			c.Headline = c.Messages[0].Headline
		}
	}
}
