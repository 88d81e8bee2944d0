package gateway

import (
	"cmp"
	"context"
	"encoding/hex"
	"maps"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/difference"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/inbound/doccheck"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// addDifferences sets the difference of each review, so that equal ones can be one row of the work queue.
func (o *originalReader) addDifferences(ctx context.Context, results []*result) error {
	for _, r := range results {
		for _, review := range r.checked.Reviews {
			slices.SortFunc(review.Messages, func(a, b doccheck.HeldMessage) int { return cmp.Compare(a.Index, b.Index) })
			found, err := o.missingDifferences(ctx, r.p, review.Messages)
			if err != nil {
				return wrap("compare held messages with their originals", err)
			}
			var table difference.Table
			sameSuspicion := true
			for i := range review.Messages {
				m := &review.Messages[i]
				if d, compared := found[m.Index]; compared {
					m.Difference = d
				}
				table.Add(m.Number, m.Difference)
				sameSuspicion = sameSuspicion && m.Suspicion == review.Messages[0].Suspicion
			}
			if review.Difference = table.Difference(); !sameSuspicion {
				review.Difference = review.Difference.Unshared()
			}
		}
	}
	return nil
}

// missingDifferences compares the held messages that the document check had no reason to compare by segment, such as a
// correction or a number with further zeros, with their live originals.
func (o *originalReader) missingDifferences(ctx context.Context, p *part, held []doccheck.HeldMessage) (map[int]difference.Difference, error) {
	refs := map[int]documents.Ref{}
	for _, m := range held {
		if !m.Difference.Known() && !m.Difference.Compared() && m.Original != uuid.Nil && m.Suspicion != identity.SharedNumber {
			refs[m.Index] = documents.Ref{Partner: p.owner.ID, ID: m.Original}
		}
	}
	if len(refs) == 0 {
		return nil, nil
	}
	if err := o.s.Flush(ctx); err != nil {
		return nil, err
	}
	originals, err := loadByMessage(ctx, o.s.Conn, refs, documents.Columns)
	if err != nil {
		return nil, err
	}
	maps.DeleteFunc(originals, func(_ int, d *documents.Stored) bool { return d.SupersededBy != nil || d.CancelledBy != nil })
	found := map[int]difference.Difference{}
	err = o.compareEach(ctx, p.owner, originals, partMessages{p: p}.Comparable, func(i int, r *compare.Result) {
		found[i] = difference.OfSegments(r)
	})
	return found, err
}

// loadByMessage returns the documents that refs names for some messages. It omits those that have been purged.
func loadByMessage(ctx context.Context, q documents.Querier, refs map[int]documents.Ref, part documents.Part,
) (map[int]*documents.Stored, error) {
	list, err := documents.Refs(slices.Collect(maps.Values(refs))).Distinct().Load(ctx, q, part)
	byID := map[uuid.UUID]*documents.Stored{}
	for i := range list {
		byID[list[i].ID] = &list[i]
	}
	found := map[int]*documents.Stored{}
	for i, ref := range refs {
		if d := byID[ref.ID]; d != nil {
			found[i] = d
		}
	}
	return found, err
}

// compareEach compares messages with the stored payloads of their originals, and parses each payload once. It skips a
// message if either side is no longer stored, or if their syntaxes differ.
func (o *originalReader) compareEach(ctx context.Context, owner *partners.Partner, originals map[int]*documents.Stored,
	message func(i int) (*compare.Interchange, error), visit func(i int, r *compare.Result)) error {
	byKey := map[dedup.Ref][]int{}
	for _, i := range slices.Sorted(maps.Keys(originals)) {
		ref := dedup.Ref{Partner: originals[i].Partner, ID: originals[i].MessageID}
		byKey[ref] = append(byKey[ref], i)
	}
	refs := dedup.SortRefs(slices.Collect(maps.Keys(byKey)))
	keys, err := dedup.Load(ctx, o.s.Conn, refs)
	if err != nil {
		return err
	}
	for _, ref := range refs {
		for _, i := range byKey[ref] {
			digest, err := hex.DecodeString(originals[i].MessageSHA256)
			if err != nil || len(digest) != 32 { // it was imported
				continue
			}
			before, err := o.Comparable(ctx, keys[ref], originals[i].MessageIndex, [32]byte(digest), owner)
			if err != nil {
				return err
			}
			after, err := message(i)
			if err != nil {
				return err
			}
			if before != nil && after != nil && after.Envelope.Syntax == before.Envelope.Syntax {
				visit(i, compare.Diff(before, after, compare.Names{}))
			}
		}
	}
	return nil
}
