package gateway

import (
	"context"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/doc/difference"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/inbound/doccheck"
)

// addDifferences compares the held messages that the document check had no reason to compare by segment, such as a
// correction or a number with further zeros, so that equal ones can be one row of the work queue.
func (o *originalReader) addDifferences(ctx context.Context, results []*result) (err error) {
	for _, r := range results {
		for class, review := range r.checked.Reviews {
			held := 0
			for _, i := range r.checked.Held {
				if r.p.class(i).Name == class {
					held++
				}
			}
			if review.Difference.Known() || len(review.Originals) != held {
				continue
			}
			if review.Difference, err = o.sharedDifference(ctx, r.p, review); err != nil {
				return wrap("compare held messages with their originals", err)
			}
		}
	}
	return nil
}

// sharedDifference returns the difference that all held messages have from their live originals, or else the zero value.
func (o *originalReader) sharedDifference(ctx context.Context, p *part, review *doccheck.Review) (shared difference.Difference, _ error) {
	for n, s := range review.Suspicions {
		if s.Code == string(identity.SharedNumber) || s.Code != review.Suspicions[0].Code {
			return difference.Difference{}, nil
		}
		own, err := o.differenceFrom(ctx, p, s.Message, documents.Ref{Partner: p.owner.ID, ID: review.Originals[s.Message]})
		if !own.Known() || n > 0 && own.Key() != shared.Key() {
			return difference.Difference{}, err
		}
		shared = own
		shared.Documents = n + 1
	}
	return shared, nil
}

func (o *originalReader) differenceFrom(ctx context.Context, p *part, i int, original documents.Ref) (none difference.Difference, _ error) {
	if err := o.s.Flush(ctx); err != nil {
		return none, err
	}
	found, err := documents.Refs{original}.Load(ctx, o.s.Conn, documents.Columns)
	if err != nil || len(found) == 0 || found[0].SupersededBy != nil || found[0].CancelledBy != nil {
		return none, err
	}
	d := &found[0]
	ref := dedup.Ref{Partner: d.Partner, ID: d.MessageID}
	keys, err := dedup.Load(ctx, o.s.Conn, []dedup.Ref{ref})
	if err != nil || keys[ref] == nil {
		return none, err
	}
	for _, v := range keys[ref].Variants {
		if d.MessageIndex >= len(v.Messages) || hexOf(v.Messages[d.MessageIndex].SHA256) != d.MessageSHA256 {
			continue
		}
		before, err := o.Comparable(ctx, keys[ref], d.MessageIndex, v.Messages[d.MessageIndex].SHA256, p.owner)
		if err != nil || before == nil {
			return none, err
		}
		after, err := partMessages{p: p}.Comparable(i)
		if err != nil || after.Envelope.Syntax != before.Envelope.Syntax {
			return none, err
		}
		return difference.OfSegments(compare.Diff(before, after, compare.Names{})), nil
	}
	return none, nil
}
