package doccheck

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/store/documents"
)

// The fingerprint of an invoice only finds its possible twins, and package billing compares them. Bills are built from
// the documents when a fingerprint recurs, so the check does not depend on payment checks, and costs other invoices nothing.

// twin is a live invoice that has a given fingerprint.
type twin struct {
	documents.Twin
	uncommitted *post         // nil if it is stored
	bill        *billing.Bill // nil until a comparison needs it
}

// addTwin ignores an invoice that it has already, because each batch of claims looks up its fingerprints again.
func (s *screening) addTwin(fingerprint int64, t twin) {
	known := slices.ContainsFunc(s.twins[fingerprint], func(other *twin) bool { return other.ID == t.ID })
	if fingerprint == 0 || known || len(s.twins[fingerprint]) == documents.MaxTwins {
		return
	}
	t.Header = nil
	s.twins[fingerprint] = append(s.twins[fingerprint], &t)
	s.twinCount++
}

// screenTwin flags a message that has a twin. Otherwise later messages of the transaction are compared with it.
func (s *screening) screenTwin(ctx context.Context, q documents.Querier, p post, fingerprint int64, f *identity.Facts) error {
	if fingerprint == 0 {
		return nil
	}
	if first, recurs := s.alone[fingerprint]; recurs {
		facts, err := first.summary()
		if err != nil {
			return err
		}
		delete(s.alone, fingerprint)
		s.twins[fingerprint] = []*twin{new(first.asTwin(facts))}
	}
	if len(s.twins[fingerprint]) == 0 {
		if s.twinCount < maxTwins {
			s.alone[fingerprint] = p
			s.twinCount++
		}
		return nil
	}
	own := p.asTwin(f)
	if p.seeksTwin(fingerprint) {
		found, err := findTwin(ctx, q, &own, s.twins[fingerprint], f.LineCount)
		if err != nil {
			return fmt.Errorf("compare an invoice with its twins: %w", err)
		}
		if found != nil {
			p.flag(flagTwin)
			s.twinOf[own.ID] = found.Twin
			return nil
		}
	}
	if s.twinCount < maxTwins {
		s.addTwin(fingerprint, own)
	}
	return nil
}

func (p post) asTwin(f *identity.Facts) twin {
	return twin{Twin: documents.Twin{Partner: p.Owner.ID, ID: p.documentID(), Number: f.Number}, uncommitted: &p}
}

// findTwin returns a candidate with another number that may be the same debt as own, or nil. If there are too many
// candidates to have read them all, it returns any.
func findTwin(ctx context.Context, q documents.Querier, own *twin, candidates []*twin, lines int) (*twin, error) {
	crowded := len(candidates) == documents.MaxTwins
	others := slices.DeleteFunc(slices.Clone(candidates), func(t *twin) bool { return t.Number == own.Number })
	switch {
	case len(others) == 0:
		return nil, nil
	case crowded:
		return others[0], nil
	}
	if err := buildBills(ctx, q, append(others, own), lines); err != nil {
		return nil, err
	}
	for _, t := range others {
		if purgedMeanwhile := t.bill == nil; purgedMeanwhile || billing.ConfirmsTwin(t.bill, own.bill) {
			return t, nil
		}
	}
	return nil, nil
}

// buildBills sets the bills that the invoices lack. Each invoice has about the given number of lines.
func buildBills(ctx context.Context, q documents.Querier, list []*twin, lines int) error {
	unread := map[string][]uuid.UUID{} // by partner
	for _, t := range list {
		switch {
		case t.bill != nil:
		case t.uncommitted == nil:
			unread[t.Partner] = append(unread[t.Partner], t.ID)
		default:
			d, err := t.uncommitted.document()
			if err != nil {
				return err
			}
			t.bill = billing.Of(d)
		}
	}
	bills := map[uuid.UUID]*billing.Bill{}
	perLoad := min(documentsPerLoad, 1+maxComparedLines/(lines+1))
	for partner, ids := range unread {
		for batch := range slices.Chunk(ids, perLoad) {
			stored, err := documents.Load(ctx, q, partner, batch)
			if err != nil {
				return err
			}
			for i := range stored {
				bills[stored[i].ID] = billing.Of(&stored[i].Document)
			}
		}
	}
	for _, t := range list {
		t.bill = cmp.Or(t.bill, bills[t.ID])
	}
	return nil
}
