package payment

import (
	"context"
	"fmt"
	"slices"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/platform/pgrows"
)

// This file finds the invoices that bill one delivery or period again under a new number and date. It is the coarser
// check for invoices that matching cannot compare with an order.

// findRebilled sets a.sameDelivery, and adds the invoices that it finds to a.others.
func (a *assessment) findRebilled(ctx context.Context, list []*Payment) error {
	var digests []int64
	for _, x := range list {
		if x.delivery != 0 && a.checksDuplicates(x) {
			digests = append(digests, x.delivery)
		}
	}
	if len(digests) == 0 {
		return nil
	}
	slices.Sort(digests)
	stored, err := pgrows.All(ctx, a.tx, scan, `
		select p.* from unnest($1::int8[]) as digest cross join lateral (
			select `+paymentColumns+` from payment where delivery = digest and not reasons @> '[{"code": "ended"}]'
			order by document_id limit $2) as p`, slices.Compact(digests), documents.MaxTwins)
	if err != nil {
		return fmt.Errorf("find the invoices for the same deliveries: %w", err)
	}
	a.sameDelivery = map[int64][]*Payment{}
	var unread []*Payment
	for _, x := range stored {
		if a.invoices[x.Document] == nil {
			a.sameDelivery[x.delivery] = append(a.sameDelivery[x.delivery], x)
			unread = append(unread, x)
			a.others[x.Document] = x
		}
	}
	for _, x := range list {
		if d := a.invoices[x.Document]; x.delivery != 0 && d != nil && d.Live {
			a.sameDelivery[x.delivery] = append(a.sameDelivery[x.delivery], x)
		}
	}
	return a.readFacts(ctx, refsOf(unread))
}

// readFacts adds the facts of live invoices to a.facts, holding one invoice in memory at a time if they are large.
func (a *assessment) readFacts(ctx context.Context, refs documents.Refs) error {
	for len(refs) > 0 {
		fit, err := refs.HeadersThatFit(ctx, a.tx, pageMemory)
		if err != nil {
			return err
		}
		headers, err := refs[:fit].Load(ctx, a.tx, documents.WithDetail)
		if err != nil {
			return err
		}
		for i := range headers {
			if d := &headers[i]; d.Live {
				a.facts[d.ID] = identity.Summarise(&d.Document)
			}
		}
		refs = refs[fit:]
	}
	return nil
}

// rebilled returns the other live invoices that bill the delivery or period of x for the same total.
func (a *assessment) rebilled(x *Payment) (list []Other) {
	if !a.checksDuplicates(x) {
		return nil
	}
	for _, o := range a.sameDelivery[x.delivery] {
		if facts := a.facts[o.Document]; facts != nil && o.Key != x.Key && !identity.Distinct(facts, a.facts[x.Document]) {
			list = append(list, a.other(x, o.Document, o.Number))
		}
	}
	return list
}
