package gateway

import (
	"context"
	"slices"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/msgtype"
	"github.com/edigw/edigw/internal/inbound/doccheck"
	"github.com/edigw/edigw/internal/inbound/keyreuse"
)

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
		return append(changes, keyreuse.MessagesChange, dedup.NotCompared)
	}
	for facet := range d.Counts.Facets {
		changes = append(changes, string(facet))
	}
	if d.Counts.MessagesAdded+d.Counts.MessagesRemoved > 0 {
		changes = append(changes, keyreuse.MessagesChange)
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

// changesWithoutOriginal returns the dedup.Review.Changes for a new payload under k whose original was imported or purged.
// The list is empty unless p has only new documents. A later date suffices only for messages that are not mapped,
// because a correction can have one too.
func (g *Gateway) changesWithoutOriginal(ctx context.Context, in *deliveryState, p *part, k *dedup.Key) ([]string, error) {
	if k == nil || k.Current() == nil || k.Find(p.ic.PayloadSHA256) != nil || len(p.results) == 0 {
		return nil, nil
	}
	lacksOriginal := k.Current().NoDigest || p.compared.classAgainst(k) == string(compare.OriginalPurged)
	if !lacksOriginal || p.arrival.mayBeOriginalOf(k) {
		return nil, nil
	}
	var mapped []int
	for i, m := range p.results {
		switch {
		case m.status != dedup.Posted, m.checkedOnly:
			return nil, nil
		case m.mapped:
			mapped = append(mapped, i)
		case !postdates(p.ic.Date, k, k.Current()):
			return nil, nil
		}
	}
	release, err := g.acquire(ctx, in, lookupConn)
	if err != nil {
		return nil, err
	}
	defer release()
	checked := g.toCheck(p)
	if allNew, err := doccheck.AllNew(ctx, g.Pool, checkHost{g}, &checked, mapped); err != nil || !allNew {
		return nil, err
	}
	return []string{keyreuse.MessagesChange, dedup.NotCompared}, nil
}
