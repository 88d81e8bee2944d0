package queue

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/msgtype"
	"github.com/edigw/edigw/internal/platform/pgrows"
	"github.com/edigw/edigw/journal"
)

// withoutCorrected omits the rejections whose content has arrived later, under the same key or the same document numbers.
func (s *Search) withoutCorrected(ctx context.Context, list []rejection) ([]rejection, error) {
	if len(list) == 0 {
		return nil, nil
	}
	var refs []dedup.Ref
	var asked []dedup.Asked
	for _, r := range list {
		refs = append(refs, r.Content().Ref)
		asked = append(asked, r.Content())
	}
	keys, err := s.Inbox.Several(ctx, dedup.SortRefs(refs), asked)
	if err != nil {
		return nil, err
	}
	list = slices.DeleteFunc(list, func(r rejection) bool { return correctedUnderItsKey(keys[r.Content().Ref], r) })
	posted, err := s.postedSince(ctx, list)
	if err != nil {
		return nil, err
	}
	var open []rejection
	for i, r := range list {
		r.numbersPosted = posted[i] > 0 && posted[i] >= len(r.DocumentNumbers)
		// Without a class, a despatch advice would count as the invoice with the same number.
		if class, _ := identifiedByNumbers(r); !r.numbersPosted || class == "" {
			open = append(open, r)
		}
	}
	return open, nil
}

// correctedUnderItsKey reports whether a later interchange was accepted under the key, in the same epoch.
func correctedUnderItsKey(k *dedup.Key, r rejection) bool {
	if k == nil || k.Kind != dedup.Interchange {
		return false
	}
	rejected, current := k.Find(r.Content().SHA256), k.Current()
	return rejected != nil && current.State == dedup.Accepted && current.Epoch == rejected.Epoch &&
		bytes.Compare(current.DeliveryID[:], rejected.DeliveryID[:]) > 0
}

// identifiedByNumbers reports whether a rejection's documents have one class and a number each. The class is empty for an
// interchange that was rejected for its sender, because its messages were not read.
func identifiedByNumbers(r rejection) (class string, identified bool) {
	if r.Diagnosed.Cause == gateway.CauseSenderNotAllowed {
		return "", len(r.DocumentNumbers) < journal.MaxNumbers
	}
	listed := r.Receipt.Documents
	if r.Receipt.DocumentsOmitted > 0 || len(r.DocumentNumbers) != len(listed) {
		return "", false
	}
	for _, d := range listed {
		t := msgtype.Lookup(d.Type)
		if t == nil || class != "" && class != t.Class {
			return "", false
		}
		class = t.Class
	}
	return class, class != ""
}

// postedSince counts, by the index of each rejection, its numbers that the partner has posted from a later delivery. An
// earlier document does not count, because the rejected one may be its correction. Test data corrects only test data.
func (s *Search) postedSince(ctx context.Context, list []rejection) (map[int]int, error) {
	var places []int
	var partners, classes, numbers, keys []string
	var since []time.Time
	var partly []bool
	for i, r := range list {
		class, identified := identifiedByNumbers(r)
		if !identified {
			continue
		}
		for _, number := range r.DocumentNumbers {
			places = append(places, i)
			partners = append(partners, r.Partner)
			classes = append(classes, class)
			numbers = append(numbers, number)
			keys = append(keys, r.MessageID)
			since = append(since, r.first)
			partly = append(partly, r.Outcome == "partly")
		}
	}
	if places == nil {
		return nil, nil
	}
	found, err := pgrows.All(ctx, s.Documents.Pool, pgx.RowTo[int], `
		select k.place
		from unnest($1::int[], $2::text[], $3::text[], $4::text[], $5::text[], $6::timestamptz[], $7::bool[])
			as k (place, partner, class, number, key, since, partly)
		where exists (
			select from document d
			where d.partner_id = k.partner collate "C" and d.number = k.number collate "C" and k.class in ('', d.class)
				and (not d.test or k.key ~ '^(testing|[a-z]+:test):')
				and (coalesce(d.arrived_at, d.received_at) > k.since or k.partly and d.message_id = k.key collate "C")
			offset 0)`, places, partners, classes, numbers, keys, since, partly)
	if err != nil {
		return nil, fmt.Errorf("look for the documents of rejected interchanges: %w", err)
	}
	counts := map[int]int{}
	for _, place := range found {
		counts[place]++
	}
	return counts, nil
}
