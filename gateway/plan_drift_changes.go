package gateway

import (
	"slices"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/msgtype"
)

// messagesChange is the element of dedup.Review.Changes for whole messages that were added or removed.
const messagesChange = "messages"

// changesIn returns the dedup.Review.Changes for a comparison. The list is empty only if nothing could be compared.
func changesIn(d *compare.Result) (changes []string) {
	switch d.Class {
	case compare.Formatting, compare.Envelope:
		return []string{string(compare.Control)}
	case compare.DifferentDocument: // the differences between unrelated documents are not changes
		samePayee := d.Counts.Facets[compare.Payee] == 0
		if samePayee && slices.ContainsFunc(d.Messages, namesTwoAccounts) {
			changes = append(changes, string(compare.Account))
		}
		return append(changes, messagesChange, dedup.NotCompared)
	}
	for facet := range d.Counts.Facets {
		changes = append(changes, string(facet))
	}
	if d.Counts.MessagesAdded+d.Counts.MessagesRemoved > 0 {
		changes = append(changes, messagesChange)
	}
	addsInvoice := slices.ContainsFunc(d.Messages, func(m compare.MessageResult) bool {
		return m.Kind == compare.Added && msgtype.IsPayable(m.Type)
	})
	if d.Partial != "" || addsInvoice {
		changes = append(changes, dedup.NotCompared)
	}
	slices.Sort(changes)
	return changes
}

func namesTwoAccounts(m compare.MessageResult) bool {
	return slices.ContainsFunc(m.Changes, func(c compare.Change) bool {
		return c.Facet == compare.Account && c.Before != "" && c.After != ""
	})
}
