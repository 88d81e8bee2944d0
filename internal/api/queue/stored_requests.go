package queue

import (
	"context"
	"slices"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/journal"
)

// ReevaluableKinds are the kinds whose items can have a stored request or receipt.
var ReevaluableKinds = []string{"refusal", "send"}

// maxUnstored limits the requests that a row names as not stored.
const maxUnstored = 100

// offerReevaluation gives an item of refused requests its action, if they are signed by their transport.
func (s *Search) offerReevaluation(item *Item, list []*journal.Delivery) {
	for _, d := range list {
		if s.Reauthenticate != nil && (d.Transport == "as2" || d.Transport == "as4") {
			item.Refused = append(item.Refused, d)
			item.action = api.ActionReevaluate
		}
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

// nameUnstored adds to a row the requests that its action cannot process.
func nameUnstored(row *Item, refused []*journal.Delivery) {
	p := row.Problem
	for _, d := range refused {
		if d.Payload != nil {
			continue
		}
		if p.UnstoredCount++; len(p.Unstored) < maxUnstored {
			p.Unstored = append(p.Unstored, api.UnstoredRequest{Delivery: d.ID, TransportID: d.TransportID, Received: d.Received})
		}
	}
	if p.UnstoredCount > 0 {
		row.Summary += " " + locale.Count("queue.row.unstored", p.UnstoredCount)
	}
}
