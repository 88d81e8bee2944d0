package matching

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/platform/pgrows"
	"github.com/edigw/edigw/internal/projection/matching/chain"
	"github.com/edigw/edigw/partners"
)

// ordersAtOnce is the number of orders whose documents are found, and whose results are written, in one round trip.
const ordersAtOnce = 125

// affectedOrders returns the orders on record that the batch's documents cite, directly or through other documents.
func (b *batch) affectedOrders(ctx context.Context) ([]orderOnRecord, error) {
	if len(b.touched) == 0 {
		return nil, nil
	}
	var owners, classes, numbers []string
	for r := range b.touched {
		owners = append(owners, r.partner)
		classes, numbers = append(classes, r.Class), append(numbers, r.Number)
	}
	cited, err := pgrows.All(ctx, b.tx, pgx.RowToStructByPos[orderNumber], `
		with recursive cited (partner, class, number) as (
			select unnest($1::text[]), unnest($2::text[]) collate "C", unnest($3::text[]) collate "C"
			union
			select c.partner, r.class, r.number from cited c
			cross join lateral (select document_id from match_document
				where partner_id = partner and class = c.class and `+pgrows.Seek("number", "c.number")+`) as d
			cross join lateral (select class, number from match_reference
				where partner_id = partner and `+pgrows.Seek("document_id", "d.document_id")+`) as r
			where c.class <> 'order')
		select partner, number from cited where class = 'order'`, owners, classes, numbers)
	if err != nil {
		return nil, fmt.Errorf("find the affected orders: %w", err)
	}
	orders, _, err := b.ordersOnRecord(ctx, cited)
	return orders, err
}

// comparison holds what is stored about one order.
type comparison struct {
	partner *partners.Partner
	number  string
	options chain.Options
	before  map[uuid.UUID]storedLink
	members documents.Refs
	lines   int
}

// evaluate compares the documents of the orders and records the results.
func (b *batch) evaluate(ctx context.Context, orders []orderOnRecord) error {
	if len(orders) == 0 {
		return nil
	}
	// An earlier release stored neither the changes of an order nor the documents that spell its number differently.
	b.orders = nil
	for _, o := range orders {
		if o.Outdated {
			b.orders = append(b.orders, documents.Ref{Partner: o.Partner, Number: o.Number})
		}
	}
	if err := b.indexEarlier(ctx); err != nil {
		return err
	}
	reviews, err := readReviews(ctx, b.tx, slices.Collect(maps.Keys(b.partners))...)
	if err != nil {
		return err
	}
	for chunk := range slices.Chunk(orders, ordersAtOnce) {
		list, err := b.gather(ctx, chunk)
		if err != nil {
			return fmt.Errorf("find the documents of orders: %w", err)
		}
		var writes linkWrites
		for i, c := range list {
			c.options.Reviews = reviews[c.partner.ID]
			docs, err := b.documentsOf(ctx, list[i:])
			if err == nil {
				err = b.record(ctx, &writes, c, chain.Compare(c.number, docs, c.options))
			}
			if err != nil {
				return fmt.Errorf("compare order %q: %w", c.number, err)
			}
			if writes.full() || i == len(list)-1 {
				if err := b.flush(ctx, &writes); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func optionsOf(p *partners.Partner) chain.Options {
	return chain.Options{
		Tolerance:         decimal.New(int64(p.Policy.PriceTolerance), -2),
		QuantityTolerance: decimal.New(int64(p.Policy.QuantityTolerance), -2),
	}
}

// gather finds the links and the documents of the orders.
func (b *batch) gather(ctx context.Context, orders []orderOnRecord) ([]*comparison, error) {
	list := make([]*comparison, len(orders))
	stored := make([]orderNumber, len(orders))
	byNumber := map[orderNumber]*comparison{}
	for i, o := range orders {
		p := b.partners[o.Partner]
		list[i] = &comparison{partner: p, number: o.Number, before: map[uuid.UUID]storedLink{}, options: optionsOf(p)}
		stored[i] = orderNumber{o.Partner, storedNumber(o.Number)}
		byNumber[stored[i]] = list[i]
	}
	links, err := b.readLinks(ctx, stored)
	if err != nil {
		return nil, err
	}
	for _, l := range links {
		c := byNumber[orderNumber{l.Partner, l.Number}]
		c.before[l.Document], c.options.Purged = l, c.options.Purged || l.Incomplete && !l.Closed
	}
	spellings, err := b.spellingsOf(ctx, stored)
	if err != nil {
		return nil, err
	}
	var owners, roots, cited []string
	for _, s := range spellings {
		if c := byNumber[orderNumber{s.Partner, s.Order}]; s.IsOrder && s.Number != s.Order {
			c.options.Others = append(c.options.Others, s.Number)
		} else if chain.SameNumber(s.Number, s.Order) {
			owners = append(owners, s.Partner)
			roots, cited = append(roots, s.Order), append(cited, s.Number)
		}
	}
	var root orderNumber
	var id uuid.UUID
	var lines int
	err = pgrows.Each(ctx, b.tx, []any{&root.Partner, &root.Number, &id, &lines}, func() {
		if c := byNumber[root]; !c.before[id].Closed { // it belongs to an earlier order with this number
			c.members = append(c.members, documents.Ref{Partner: root.Partner, ID: id})
			c.lines += lines
			c.options.TooLarge = c.lines > maxLines
		}
	}, `
		with recursive member (partner, root, document_id, class, number, line_count) as (
			select unnest($1::text[]), unnest($2::text[]), null::uuid, 'order'::text collate "C", unnest($3::text[]) collate "C", 0
			union
			select m.partner, m.root, d.document_id, d.class, d.number, d.line_count from member m
			cross join lateral (select document_id from match_reference
				where partner_id = partner and class = m.class and `+pgrows.Seek("number", "m.number")+`) as r
			cross join lateral (select document_id, class, number, line_count from match_document
				where partner_id = partner and `+pgrows.Seek("document_id", "r.document_id")+`) as d
			where m.class <> 'order' or m.document_id is null)
		select partner, root, document_id, line_count from member where document_id is not null`, owners, roots, cited)
	return list, err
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
		for _, next := range list {
			if lines += next.lines; lines <= maxLines {
				refs = append(refs, next.members...)
			}
		}
		if err := b.load(ctx, refs); err != nil {
			return nil, err
		}
	}
	docs := make([]*chain.Document, len(c.members))
	for i, r := range c.members {
		docs[i] = b.cache.docs[r.ID]
	}
	return docs, nil
}

// cache holds the summaries that a batch has read, because an invoice for many orders is compared with each.
type cache struct {
	docs  map[uuid.UUID]*chain.Document
	lines int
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

// load adds summaries to the cache. It renews those of received documents that an earlier release wrote.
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
