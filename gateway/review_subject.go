package gateway

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/inbound/later"
	"github.com/edigw/edigw/internal/store/documents"
)

// MaxNames bounds the documents that the preview or result of a decision names.
const MaxNames = 20

// maxMappedSubjects bounds the messages of a held payload that are mapped to learn what it is about.
const maxMappedSubjects = 200

// NamedDocument is a document in a held payload.
type NamedDocument struct {
	Number string `json:"number"`
	Issuer string `json:"issuer,omitempty"` // its name, or else its identifier

	index int // in its interchange
}

// Names lists the documents that a decision covers.
type Names struct {
	Covered        []NamedDocument `json:"decided_documents,omitempty"`
	CoveredOmitted bool            `json:"decided_documents_omitted,omitempty"`
}

// Include adds the names of further documents, as far as there is room.
func (n *Names) Include(more Names) {
	all := slices.Concat(n.Covered, more.Covered)
	n.Covered = all[:min(len(all), MaxNames)]
	n.CoveredOmitted = n.CoveredOmitted || more.CoveredOmitted || len(all) > MaxNames
}

func namesOf(list []NamedDocument) (n Names) {
	n.Include(Names{Covered: list})
	return n
}

// issuerName returns the name of a document's issuer, or else its identifier.
func issuerName(d *model.Document) string {
	if msgtype.ClassOf(d.Class).FromBuyer() {
		return cmp.Or(d.Buyer.Name, d.Issuer.Value)
	}
	return cmp.Or(d.Supplier.Name, d.Issuer.Value)
}

// driftSubject is the documents that a decision on one held payload is about.
type driftSubject struct {
	later.Subject
	documents []NamedDocument
}

// readSubject returns the subject of a decision on payload v of an alert. Of d, it uses only the selection.
func (g *Gateway) readSubject(ctx context.Context, a *dedup.Alert, k *dedup.Key, v *dedup.Variant, d Decision) (*driftSubject, error) {
	s := &driftSubject{Subject: later.Subject{Key: k.Ref, Variant: v.SHA256, Test: a.Test}}
	if d.Original != uuid.Nil {
		s.Originals = append(s.Originals, d.Original)
	}
	wanted := differingMessages(k, v)
	var err error
	switch a.Kind {
	case dedup.KindDocument:
		wanted = func(i int) bool {
			_, selected := slices.BinarySearch(d.Messages, i)
			return i < len(v.Messages) && v.Messages[i].Fate == dedup.Held && (selected || len(d.Messages) == 0)
		}
		err = g.readComparedOriginals(ctx, s, a, slices.DeleteFunc(messagesWith(v, dedup.Held), func(i int) bool { return !wanted(i) }))
	case dedup.KindInterchange:
		err = g.readChangedOriginals(ctx, s, v)
	}
	if err != nil {
		return nil, err
	}
	return s, g.eachHeldDocument(ctx, a.Partner, v, wanted, func(index int, held *model.Document) {
		if a.Kind == dedup.KindDocument && held.Class != a.HeldClass() { // another alert's
			return
		}
		s.AddHeld(held)
		s.documents = append(s.documents, NamedDocument{Number: held.Number, Issuer: issuerName(held), index: index})
	})
}

// differingMessages selects the messages of a drifted payload that its original lacks, or all if there are none.
func differingMessages(k *dedup.Key, v *dedup.Variant) func(index int) bool {
	original := map[[32]byte]bool{}
	if current := k.Current(); current != nil && current != v && k.Kind == dedup.Interchange {
		original = messageDigests(current)
	}
	differs := func(m dedup.MessageState) bool { return !original[m.SHA256] }
	anyDiffers := slices.ContainsFunc(v.Messages, differs)
	return func(i int) bool { return !anyDiffers || i >= len(v.Messages) || differs(v.Messages[i]) }
}

// readComparedOriginals adds the documents with which some messages of a document alert were compared.
func (g *Gateway) readComparedOriginals(ctx context.Context, s *driftSubject, a *dedup.Alert, indexes []int) error {
	return dedup.EachDecision(ctx, g.Pool, s.Key, s.Variant, indexes, func(d *dedup.DocumentDecision) {
		if d.Class != a.HeldClass() {
			return
		}
		s.StoredKeys = append(s.StoredKeys, slices.Clone(d.StoredKey[:]))
		if d.Original != nil && d.HeldBy != later.SharedNumberRule {
			s.Originals = append(s.Originals, d.Original.ID)
		}
	})
}

// readChangedOriginals adds the documents under the key that a drifted interchange changes or omits.
func (g *Gateway) readChangedOriginals(ctx context.Context, s *driftSubject, v *dedup.Variant) error {
	unchanged := messageDigests(v)
	var b pgx.Batch
	documents.QueueBroughtBy(&b, s.Key.Partner, s.Key.ID, func(d documents.Brought) {
		if d.Epoch == v.Epoch && !unchanged[d.MessageSHA256] {
			s.Originals = append(s.Originals, d.ID)
		}
	})
	return wrap("read the documents of "+s.Key.ID, g.Pool.SendBatch(ctx, &b).Close())
}

var errEnoughSubjects = errors.New("enough messages have been mapped")

// eachHeldDocument passes the first wanted documents of a stored payload to each.
func (g *Gateway) eachHeldDocument(ctx context.Context, partner string, v *dedup.Variant, wanted func(index int) bool,
	each func(index int, d *model.Document)) error {
	mapped := 0
	err := g.CarriedBy(ctx, partner, v, wanted, func(m Carried) error {
		if m.Document != nil {
			each(m.Index, m.Document)
		}
		if mapped++; mapped == maxMappedSubjects {
			return errEnoughSubjects
		}
		return nil
	})
	if errors.Is(err, errEnoughSubjects) || errors.Is(err, ErrTooMany) {
		return nil
	}
	return err
}

// NamesIn names the documents in a stored payload. It names none if the payload is no longer kept.
func (g *Gateway) NamesIn(ctx context.Context, l Letter) (Names, error) {
	ref := dedup.Ref{Partner: l.Partner, ID: l.MessageID}
	keys, err := dedup.Load(ctx, g.Pool, []dedup.Ref{ref})
	k := keys[ref]
	if err != nil || k == nil {
		return Names{}, err
	}
	v := k.Current()
	if len(l.Digest) == 32 {
		v = k.Find([32]byte(l.Digest))
	}
	if v == nil {
		return Names{}, nil
	}
	var list []NamedDocument
	err = g.eachHeldDocument(ctx, l.Partner, v, differingMessages(k, v), func(_ int, d *model.Document) {
		list = append(list, NamedDocument{Number: d.Number, Issuer: issuerName(d)})
	})
	return namesOf(list), err
}

// prepareSubject sets x.subject, and names the documents of the further payloads that a rejection covers.
func (x *decisionTask) prepareSubject(ctx context.Context) (err error) {
	if x.subject != nil && x.subject.Variant == x.v.SHA256 {
		return nil
	}
	if x.subject, err = x.g.readSubject(ctx, x.alert, x.key, x.v, x.d); err != nil || x.row.Kind == dedup.KindDocument {
		return err
	}
	for _, v := range x.toReject() { // there are several only for a rejection
		if v == x.v || len(x.subject.documents) > MaxNames {
			continue
		}
		further, err := x.g.readSubject(ctx, x.alert, x.key, v, x.d)
		if err != nil {
			return err
		}
		for _, d := range further.documents {
			isNamed := func(named NamedDocument) bool { return named.Number == d.Number && named.Issuer == d.Issuer }
			if !slices.ContainsFunc(x.subject.documents, isNamed) {
				x.subject.documents = append(x.subject.documents, d)
			}
		}
	}
	return nil
}

// names returns the documents that the decision covers. It does not cover a message that turned out to be settled.
func (x *decisionTask) names() Names {
	return namesOf(slices.DeleteFunc(slices.Clone(x.subject.documents), func(d NamedDocument) bool {
		return slices.Contains(x.settled, d.index)
	}))
}
