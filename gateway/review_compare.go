package gateway

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// HeldDocument is a message that a document alert holds.
type HeldDocument struct {
	Index    int // in its interchange
	Number   string
	Original *documents.Stored // the latest version of the document with which it was compared, or nil
	Replaced bool              // that is a later version than the one with which it was held
}

// HeldDocuments returns the messages of v that an undecided document alert holds, in order. It reads part of their originals.
func (g *Gateway) HeldDocuments(ctx context.Context, a *dedup.Alert, v *dedup.Variant, part documents.Part) ([]HeldDocument, error) {
	return g.heldAmong(ctx, a, v, messagesWith(v, dedup.Held), part)
}

// heldAmong is HeldDocuments for some of the held messages, whose indexes are sorted.
func (g *Gateway) heldAmong(ctx context.Context, a *dedup.Alert, v *dedup.Variant, indexes []int, part documents.Part,
) ([]HeldDocument, error) {
	if len(indexes) == 0 {
		return nil, nil
	}
	numbers, refs := map[int]string{}, map[int]documents.Ref{}
	add := func(i int, number string, original *dedup.Earlier) {
		if _, wanted := slices.BinarySearch(indexes, i); !wanted {
			return
		}
		if numbers[i] = number; original != nil {
			refs[i] = documents.Ref{Partner: original.Partner, ID: original.ID}
		} else if id, matched := a.HeldOriginal(i); matched {
			refs[i] = documents.Ref{Partner: a.Partner, ID: id}
		}
	}
	for _, s := range a.Review().Suspicions { // earlier releases recorded only these
		add(s.Message, s.Number, s.Earlier)
	}
	err := dedup.EachDecision(ctx, g.Pool, dedup.Ref{Partner: a.Partner, ID: a.MessageID}, v.SHA256, indexes, func(d *dedup.DocumentDecision) {
		if d.Class == a.HeldClass() {
			add(d.Message, d.Number, d.Original)
		}
	})
	if err != nil {
		return nil, err
	}
	originals, err := g.latestVersions(ctx, a.Partner, refs, part)
	var held []HeldDocument
	for _, i := range slices.Sorted(maps.Keys(numbers)) {
		d := originals[i]
		held = append(held, HeldDocument{Index: i, Number: numbers[i], Original: d, Replaced: d != nil && d.ID != refs[i].ID})
	}
	return held, err
}

// latestVersions is like loadByMessage, but follows each document to its latest version, which its own partner or the
// given one has sent.
func (g *Gateway) latestVersions(ctx context.Context, partner string, refs map[int]documents.Ref, part documents.Part,
) (map[int]*documents.Stored, error) {
	latest, err := loadByMessage(ctx, g.Pool, refs, part)
	for advanced := true; advanced && err == nil; {
		advanced = false
		for _, sender := range []string{"", partner} {
			successors := map[int]documents.Ref{}
			for i, d := range latest {
				if d.SupersededBy != nil {
					successors[i] = documents.Ref{Partner: cmp.Or(sender, d.Partner), ID: *d.SupersededBy}
				}
			}
			found, err := loadByMessage(ctx, g.Pool, successors, part)
			if err != nil {
				return nil, err
			}
			maps.Copy(latest, found)
			advanced = advanced || len(found) > 0
		}
	}
	return latest, err
}

// CompareHeld compares held messages of v, a payload of k, with their originals by segment. It skips those that cannot be
// compared, and visits the others in no particular order.
func (g *Gateway) CompareHeld(ctx context.Context, k *dedup.Key, v *dedup.Variant, held []HeldDocument,
	visit func(index int, r *compare.Result)) error {
	originals := map[int]*documents.Stored{}
	for _, m := range held {
		if m.Original != nil {
			originals[m.Index] = m.Original
		}
	}
	tx, err := g.begin(ctx)
	if err != nil {
		return err
	}
	defer tx.End()
	if err := tx.Flush(ctx); err != nil {
		return err
	}
	before, after := originalReader{g: g, s: tx}, originalReader{g: g, s: tx}
	defer before.close()
	defer after.close()
	owner := cmp.Or(g.Partner(k.Partner), &partners.Partner{}) // defaults if it is no longer configured
	return before.compareEach(ctx, owner, originals, func(i int) (*compare.Interchange, error) {
		return after.Comparable(ctx, k, i, v.Messages[i].SHA256, owner)
	}, visit)
}

// CompareResent compares two interchanges of a partner message by message, as compare.EachMessage does.
func (g *Gateway) CompareResent(partner string, before, after []byte, visit func(before, after int, r *compare.Result)) error {
	read := readingOf(cmp.Or(g.Partner(partner), &partners.Partner{}))
	a, err := g.parseForComparison(edi.Bytes(before), read, nil, nil)
	if err != nil {
		return err
	}
	b, err := g.parseForComparison(edi.Bytes(after), read, a, nil)
	if err == nil {
		compare.EachMessage(a, b, visit)
	}
	return err
}

// Excerpt returns message i of payload v, with its envelope, as one side of a comparison. It returns nil if the message is
// no longer stored or no longer parses.
func (g *Gateway) Excerpt(ctx context.Context, partner string, v *dedup.Variant, i int) (*compare.Interchange, error) {
	in, err := g.openOriginal(ctx, g.Pool, partner, v, g.settingsOf(partner))
	if err != nil {
		return nil, err
	}
	defer in.close()
	body, err := in.message(ctx, i, v.Messages[i].SHA256)
	if body == nil {
		return nil, err
	}
	envelope := *in.part.ic
	envelope.Messages = envelope.Messages[i : i+1]
	b := compare.Builder{Envelope: &envelope, Payload: in.part.payload}
	err = b.Visit(0, body)
	return b.Interchange(), err
}
