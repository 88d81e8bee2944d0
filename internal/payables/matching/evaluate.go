package matching

import (
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
)

// ordersAtOnce is the number of orders whose documents are found, and whose results are written, in one round trip.
const ordersAtOnce = 125

// evaluate compares the documents of the orders and records the results.
func (b *batch) evaluate(ctx context.Context, orders []*comparison) error {
	if len(orders) == 0 {
		return nil
	}
	b.orders = nil
	for _, c := range orders {
		for _, o := range c.orders {
			if o.outdated {
				b.orders = append(b.orders, documents.Ref{Partner: o.partner, Number: o.number})
			}
		}
	}
	if err := b.indexEarlier(ctx); err != nil {
		return err
	}
	reviews, err := readReviews(ctx, b.tx, b.partnersOf(b.organisations))
	if err != nil {
		return err
	}
	for list := range slices.Chunk(orders, ordersAtOnce) {
		if err := b.gather(ctx, list); err != nil {
			return fmt.Errorf("find the documents of orders: %w", err)
		}
		var writes linkWrites
		for i, c := range list {
			c.options.Reviews = reviews.of(c.members)
			if err := b.evaluateFirst(ctx, &writes, list[i:]); err != nil {
				return fmt.Errorf("compare order %q: %w", c.number, err)
			}
			if b.comparisons.full() {
				return nil
			}
			c.before, c.owners, c.members = nil, nil, nil // frees them before the batch ends
			if !b.comparisons.Postponed() && (writes.full() || i == len(list)-1) {
				if err := b.flush(ctx, &writes); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// evaluateFirst compares the first of the orders, and queues the changes.
func (b *batch) evaluateFirst(ctx context.Context, writes *linkWrites, list []*comparison) error {
	docs, err := b.documentsOf(ctx, list)
	if err != nil {
		return err
	}
	c, shared := list[0], &b.cache.shared
	if c.options.TooLarge { // its documents are not cached
		shared = &sharedWork{}
	}
	links, err := b.comparisons.compare(shared, input{c.number, docs, c.options})
	if err != nil || b.comparisons.Postponed() {
		return err
	}
	b.keepTerms(shared, c, links)
	return b.record(ctx, writes, c, links)
}

// optionsOf returns the tolerances of an order's partner. For an order from the ERP, that is the partner of its first
// document.
func (dir directory) optionsOf(home string, members documents.Refs) chain.Options {
	p := dir(home)
	for i := 0; p == nil && i < len(members); i++ {
		p = dir(members[i].Partner)
	}
	if p == nil {
		return chain.Options{}
	}
	return chain.Options{
		Tolerance:         decimal.New(int64(p.Policy.PriceTolerance), -2),
		QuantityTolerance: decimal.New(int64(p.Policy.QuantityTolerance), -2),
		AmountTolerance:   decimal.New(int64(p.Policy.AmountTolerance), 0),
	}
}

// documentsOf returns the summaries of the first order. It reads those of the following orders too, if they fit.
func (b *batch) documentsOf(ctx context.Context, list []*comparison) ([]*chain.Document, error) {
	c := list[0]
	if c.options.TooLarge {
		docs, err := readSummaries(ctx, b.tx, c.members, false)
		for _, d := range docs {
			d.Orders = []string{c.number} // it may cite the order only in its lines
		}
		return docs, err
	}
	if slices.ContainsFunc(c.members, func(r documents.Ref) bool { return b.cache.docs[r.ID] == nil }) {
		var refs documents.Refs
		lines := 0
		counted := map[uuid.UUID]bool{}
		for _, next := range list {
			if next.options.TooLarge {
				continue
			}
			for i, r := range next.members {
				if !counted[r.ID] {
					counted[r.ID] = true
					lines += next.lineCounts[i]
				}
			}
			if lines > maxLines {
				break
			}
			refs = append(refs, next.members...)
		}
		if err := b.load(ctx, refs); err != nil {
			return nil, err
		}
	}
	docs := make([]*chain.Document, len(c.members))
	for i, r := range c.members {
		if docs[i] = b.cache.docs[r.ID]; docs[i] == nil {
			return nil, fmt.Errorf("document %s has just been purged", r.ID)
		}
	}
	return docs, nil
}

// cache holds the summaries that a batch has read, because an invoice for many orders is compared with each.
type cache struct {
	docs   map[uuid.UUID]*chain.Document
	lines  int
	shared sharedWork
}

// keep adds new summaries while there is room, which saves reading them back.
func (c *cache) keep(docs []summary) {
	if c.docs == nil {
		c.docs = map[uuid.UUID]*chain.Document{}
	}
	for _, d := range docs {
		delete(c.docs, d.ID)
		if c.lines+len(d.Lines) <= maxLines/4 && len(d.References()) > 0 {
			c.docs[d.ID] = d.Document
			c.lines += len(d.Lines)
		}
	}
}

// load adds summaries to the cache. It renews those that an earlier release wrote.
func (b *batch) load(ctx context.Context, refs documents.Refs) error {
	c := &b.cache
	if c.docs == nil || c.lines > maxLines {
		*c = cache{docs: map[uuid.UUID]*chain.Document{}}
	}
	missing := slices.DeleteFunc(refs.Distinct(), func(r documents.Ref) bool { return c.docs[r.ID] != nil })
	read, err := readSummaries(ctx, b.tx, missing, true)
	if err != nil {
		return err
	}
	for _, d := range read {
		c.docs[d.ID] = d
		c.lines += len(d.Lines)
	}
	if err := b.renewSent(ctx, missing); err != nil {
		return err
	}
	outdated := slices.DeleteFunc(missing, func(r documents.Ref) bool {
		d := c.docs[r.ID]
		return d == nil || d.Version >= chain.Version || d.Sent()
	})
	return b.readReceived(ctx, outdated, func(docs []summary) error {
		for _, d := range docs {
			d.State = c.docs[d.ID].State // it changes with the document's event
			c.docs[d.ID] = d.Document
		}
		return b.store(ctx, docs)
	})
}

func readSummaries(ctx context.Context, q pgrows.Querier, refs documents.Refs, withLines bool) ([]*chain.Document, error) {
	scan := func(row pgx.CollectableRow) (*chain.Document, error) {
		d := &chain.Document{}
		var lines []chain.Line
		err := row.Scan(d, &lines)
		d.Lines = lines
		return d, err
	}
	owners, ids := refs.Arrays()
	return pgrows.All(ctx, q, scan, `
		select d.summary, d.lines from unnest($1::text[], $2::uuid[]) as k (partner, id) cross join lateral (
			select case when $3 then summary else summary - 'shipment' end as summary,
				case when $3 then lines else 'null' end as lines from match_document
			where partner_id = partner and `+pgrows.Seek("document_id", "id")+`) as d`, owners, ids, withLines)
}
