package queue

import (
	"context"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/stableid"
	"github.com/edigw/edigw/partners"
)

// offerReevaluation gives an item of refused requests its action, if they are signed by their transport.
func (s *Search) offerReevaluation(item *Item, list []*journal.Delivery) {
	for _, d := range list {
		if s.canReauthenticate(d) {
			item.Refused = append(item.Refused, d)
			item.action = api.ActionReevaluate
		}
	}
}

func (s *Search) canReauthenticate(d *journal.Delivery) bool {
	return s.Reauthenticate != nil && (d.Transport == "as2" || d.Transport == "as4")
}

// StoredEvidence returns an item for each stored request and receipt that can be re-evaluated. That includes the requests that
// an earlier release dropped from the queue by age. An empty partner selects all.
func (q *Queue) StoredEvidence(ctx context.Context, partner string) (items []Item, err error) {
	s, err := q.search(ctx, Scope{Partner: partner, Kinds: []string{"send"}}, func(item Item) {
		if item.HasStoredEvidence() {
			items = append(items, item)
		}
	})
	if err != nil {
		return nil, err
	}
	known, err := s.KnownPartners(ctx)
	if err != nil {
		return nil, err
	}
	anyRefusal := journal.Filter{Verdict: refused, Limit: rowsPerRound}
	for _, p := range known {
		anyRefusal.Partners = append(anyRefusal.Partners, p.ID)
	}
	latest, err := s.Journal.List(ctx, anyRefusal)
	if err != nil {
		return nil, err
	}
	for _, p := range known {
		neverRefused := len(latest) < rowsPerRound && !slices.ContainsFunc(latest, func(d *journal.Delivery) bool { return d.Partner == p.ID })
		if partner != "" && partner != p.ID || neverRefused {
			continue
		}
		requests, err := s.storedRequests(ctx, p)
		if err != nil {
			return nil, err
		}
		items = append(items, ByRequest([]Item{{Refused: requests, QueueItem: api.QueueItem{Partner: p.ID}}})...)
	}
	return items, nil
}

// storedRequests returns the latest stored attempt of each refused message that has neither arrived nor been dismissed. The
// result is never nil.
func (s *Search) storedRequests(ctx context.Context, p *partners.Partner) ([]*journal.Delivery, error) {
	filter := journal.Filter{Partners: []string{p.ID}, Verdict: refused, Limit: rowsPerRound,
		After: s.Now.Add(-min(p.Retention.Quarantine, p.Retention.DedupWindow))}
	list, seen, dismissed := []*journal.Delivery{}, map[string]bool{}, map[string]time.Time{}
	for {
		page, err := s.Journal.List(ctx, filter)
		if err != nil {
			return nil, err
		}
		var open []*journal.Delivery
		for _, d := range page {
			if !s.canReauthenticate(d) || d.Payload == nil || isEmptyProbe(d) || seen[d.TransportID] {
				continue
			}
			seen[d.TransportID] = d.TransportID != ""
			id := stableid.ItemID(refused, d.Partner, d.Outcome, d.Received.UTC().YearDay()) // as in findRefusals
			if _, read := dismissed[id]; !read {
				if dismissed[id], err = s.lastDismissal(ctx, id); err != nil {
					return nil, err
				}
			}
			if d.Rule != journal.Reauthenticated && d.Received.After(dismissed[id]) {
				open = append(open, d)
			}
		}
		if open, err = s.withoutStored(ctx, open); err != nil {
			return nil, err
		}
		if list = append(list, open...); len(page) < filter.Limit {
			return list, nil
		}
		last := page[len(page)-1]
		filter.From = &journal.Position{ID: last.ID, Seq: last.Seq}
	}
}

// offerVerification gives the items of outbound messages their action, if they have a receipt that could not be verified.
func (s *Search) offerVerification(ctx context.Context, items []Item) error {
	messages := make([]*outbound.Message, len(items))
	for i, item := range items {
		messages[i] = item.Outbound
	}
	ids, err := s.Submissions.Store.WithUnverifiedReceipt(ctx, messages)
	for i := range items {
		if item := &items[i]; s.VerifyReceipt != nil && slices.Contains(ids, item.Outbound.ID) {
			item.action = api.ActionReevaluate
			item.Reason = "unverified_receipt"
			item.Summary = locale.Say("queue.send.unverified_receipt")
			item.Remedy = locale.Say("queue.send.unverified_receipt.remedy")
			item.words = item.Summary
		}
	}
	return err
}

// HasStoredEvidence reports whether the item's action verifies stored requests or a stored receipt.
func (item Item) HasStoredEvidence() bool {
	return item.Refused != nil || item.Outbound != nil && item.action == api.ActionReevaluate
}

// ByRequest replaces each item of refused requests by one item for each of its requests.
func ByRequest(items []Item) (list []Item) {
	for _, item := range items {
		if item.Refused == nil {
			list = append(list, item)
		}
		for _, d := range item.Refused {
			one := item
			one.ID = d.ID.String()
			one.Since = d.Received
			one.Refused = []*journal.Delivery{d}
			list = append(list, one)
		}
	}
	return list
}
