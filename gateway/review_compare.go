package gateway

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/difference"
	"github.com/edigw/edigw/internal/doc/identity"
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
	numbers, refs := map[int]string{}, map[int]documents.Ref{}
	add := func(i int, number string, original *dedup.Earlier) {
		if i >= len(v.Messages) || v.Messages[i].Fate != dedup.Held {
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
	decisions, err := dedup.DocumentDecisions(ctx, g.Pool, dedup.Ref{Partner: a.Partner, ID: a.MessageID}, v.SHA256, 0, len(v.Messages))
	if err != nil {
		return nil, err
	}
	for _, d := range decisions {
		if d.Class == a.HeldClass() {
			add(d.Message, d.Number, d.Original)
		}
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

// describeAgain updates the difference and headline of a document alert, if some of its messages have been decided or
// settled, or an original has been replaced. decided says that the first is known to be the case.
func (g *Gateway) describeAgain(ctx context.Context, id uuid.UUID, decided bool) error {
	a, err := dedup.Alerts{Pool: g.Pool}.Get(ctx, "", id)
	if err != nil || !a.Undecided() {
		return err
	}
	stored, ref := difference.In(a.Detail), dedup.Ref{Partner: a.Partner, ID: a.MessageID}
	if stored.Partner != "" || stored.Number != "" { // it is no comparison by segment
		return nil
	}
	keys, err := dedup.Load(ctx, g.Pool, []dedup.Ref{ref})
	if err != nil || keys[ref] == nil {
		return err
	}
	v := keys[ref].Find([32]byte(a.Digests[0]))
	if v == nil {
		return nil
	}
	held, err := g.HeldDocuments(ctx, a, v, documents.Columns)
	replaced := slices.ContainsFunc(held, func(m HeldDocument) bool { return m.Replaced })
	if fewer := decided || len(held) < stored.Documents; err != nil || !fewer && !replaced {
		return err
	}
	headline, own := a.Headline, map[int]difference.Difference{}
	var changes []string
	err = g.CompareHeld(ctx, keys[ref], v, held, func(i int, r *compare.Result) {
		if own[i] = difference.OfSegments(r); !replaced || r.Class != compare.Business {
			return
		}
		changes = append(changes, changesIn(r)...)
		if len(held) == 1 && isOnlyChanged(a, i) {
			headline = heldHeadline(a.HeldClass(), []string{compare.Clean(held[0].Number)}, 1, "changed: "+r.Headline)
		}
	})
	if err != nil {
		return err
	}
	var table difference.Table
	for _, m := range held {
		table.Add(m.Number, own[m.Index])
	}
	current := table.Difference()
	if !stored.Known() { // the messages may be held for different reasons
		current = current.Unshared()
	}
	encoded, err := json.Marshal(current)
	if err != nil {
		return err
	}
	var b pgx.Batch
	dedup.QueueDescription(&b, a, headline, encoded)
	dedup.QueueAlertChanges(&b, a.Partner, a.ID, slices.Compact(slices.Sorted(slices.Values(changes))))
	return wrap("update the description of a drift", g.Pool.SendBatch(ctx, &b).Close())
}

// isOnlyChanged reports whether a message is held for no other reason than its changed content.
func isOnlyChanged(a *dedup.Alert, message int) bool {
	return slices.ContainsFunc(a.Review().Suspicions, func(s dedup.Suspicion) bool {
		return s.Message == message && s.Code == string(identity.Changed)
	})
}
