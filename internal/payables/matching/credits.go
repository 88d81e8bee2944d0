package matching

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// Credits tells which verdicts depend on a credit. Matching counts every live credit, but one that is never booked does
// not make room for another invoice. A credit is a received credit note, or a received invoice with a negative line.
type Credits struct {
	// Comparisons, if not nil, can postpone the comparisons of Without, whose results are then incomplete.
	Comparisons *Comparisons

	q         pgrows.Querier
	partners  map[string]*partners.Partner
	decisions DecisionReader
	reviews   reviews                        // read when they are first needed
	orders    map[uuid.UUID][]*creditedOrder // by received invoice

	// An invoice for many orders is read and prepared once.
	docs   map[uuid.UUID]*chain.Document
	debits map[uuid.UUID]*chain.Document // the results of WithoutCredits
	shared sharedWork
}

// creditedOrder lists the documents that are linked to one order number.
type creditedOrder struct {
	home              string
	members           documents.Refs
	head              uuid.UUID
	invoices, credits []uuid.UUID
	purged            bool

	docs    []*chain.Document // read when they are first needed
	options chain.Options     // likewise
	omitted []uuid.UUID       // the credits that links was computed without
	links   []chain.Link
}

// ReadCredits reads the credits of the orders that received invoices are linked to. byID has all partners.
func ReadCredits(ctx context.Context, q pgrows.Querier, byID map[string]*partners.Partner, decisions DecisionReader,
	invoices documents.Refs,
) (*Credits, error) {
	owners, ids := invoices.Arrays()
	byNumber := map[orderNumber]*creditedOrder{}
	var order orderNumber
	var owner string
	var id, head uuid.UUID
	var purged, isInvoice, isCredit bool
	// The links are grouped, so that the lines of an invoice for many orders are searched once.
	err := pgrows.Each(ctx, q, []any{&order.Partner, &order.Number, &owner, &id, &head, &purged, &isInvoice, &isCredit}, func() {
		o := byNumber[order]
		if o == nil {
			o = &creditedOrder{home: order.Partner, head: head}
			byNumber[order] = o
		}
		o.members = append(o.members, documents.Ref{Partner: owner, ID: id})
		o.purged = o.purged || purged
		if isInvoice {
			o.invoices = append(o.invoices, id)
		}
		if isCredit {
			o.credits = append(o.credits, id)
		}
	}, `
		with link as (
			select o.owner, o.order_number, l.* from (
				select distinct coalesce(home, partner) as owner, order_number
				from unnest($1::text[], $2::uuid[]) as k (partner, id) cross join lateral (
					select home, order_number from match_link
					where partner_id = partner and not closed and `+pgrows.Seek("document_id", "id")+`) as own) as o
			cross join lateral (
				select partner_id, document_id, order_id, incomplete, state from match_link
				where `+linkHome+` = o.owner and not closed and `+pgrows.Seek("order_number", "o.order_number")+`) as l)
		select k.owner, k.order_number, l.partner_id, l.document_id, k.order_id, k.incomplete, d.received, d.credits and k.live
		from (
			select partner_id, document_id, array_agg(owner) as owners, array_agg(order_number) as numbers,
				array_agg(order_id) as orders, array_agg(incomplete) as incomplete, array_agg(state = 'live') as live
			from link group by 1, 2) as l
		cross join lateral (
			select class = 'invoice' and outbound_id is null as received, class = 'invoice' and outbound_id is null
				and (summary @> '{"effect": "credit"}' or strpos(lines::text, '"negative":true') > 0) as credits
			from match_document where partner_id = l.partner_id and `+pgrows.Seek("document_id", "l.document_id")+`) as d
		cross join lateral unnest(l.owners, l.numbers, l.orders, l.incomplete, l.live) as k (owner, order_number, order_id, incomplete, live)
		order by l.document_id`, owners, ids)
	if err != nil {
		return nil, fmt.Errorf("find the credits of orders: %w", err)
	}
	c := &Credits{q: q, partners: byID, decisions: decisions, orders: map[uuid.UUID][]*creditedOrder{},
		docs: map[uuid.UUID]*chain.Document{}, debits: map[uuid.UUID]*chain.Document{}}
	for _, o := range byNumber {
		for _, id := range o.invoices {
			if len(o.credits) > 0 {
				c.orders[id] = append(c.orders[id], o)
			}
		}
	}
	return c, nil
}

// Related returns the credits of the invoice's orders, and their invoices if there is a credit.
func (c *Credits) Related(invoice uuid.UUID) (credits, invoices []uuid.UUID) {
	for _, o := range c.orders[invoice] {
		credits, invoices = append(credits, o.credits...), append(invoices, o.invoices...)
	}
	return credits, invoices
}

// Without compares the invoice's orders again, counting only its own credits and those that are booked. It returns the
// invoice's warnings and rivals, as in a [Verdict]. Both are empty if every credit counts.
func (c *Credits) Without(ctx context.Context, invoice uuid.UUID, booked func(credit uuid.UUID) bool) (warnings []chain.Finding, rivals []uuid.UUID, err error) {
	for _, o := range c.orders[invoice] {
		unbooked := slices.DeleteFunc(slices.Clone(o.credits), booked)
		omitted := slices.DeleteFunc(slices.Clone(unbooked), func(id uuid.UUID) bool { return id == invoice })
		if len(omitted) == 0 {
			continue
		}
		// An invoice that fits without more credits than these fits, so one comparison usually serves a whole order.
		if slices.ContainsFunc(omitted, func(id uuid.UUID) bool { return !slices.Contains(o.omitted, id) }) {
			if o.links, err = c.compare(ctx, o, unbooked); err != nil {
				return nil, nil, err
			}
			o.omitted = unbooked
		}
		w, r := doubtsAbout(invoice, o.links)
		if len(w)+len(r) > 0 && !slices.Equal(omitted, o.omitted) {
			links, err := c.compare(ctx, o, omitted)
			if err != nil {
				return nil, nil, err
			}
			w, r = doubtsAbout(invoice, links)
		}
		warnings, rivals = append(warnings, w...), append(rivals, r...)
	}
	slices.SortFunc(warnings, func(a, b chain.Finding) int { return strings.Compare(a.Message, b.Message) })
	return warnings, rivals, nil
}

func (c *Credits) compare(ctx context.Context, o *creditedOrder, omitted []uuid.UUID) (links []chain.Link, err error) {
	if o.docs == nil {
		if o.docs, err = c.read(ctx, o.members); err != nil {
			return nil, fmt.Errorf("read the documents of an order: %w", err)
		}
		if c.reviews == nil {
			if c.reviews, err = readReviews(ctx, c.q, slices.Collect(maps.Keys(c.partners))); err != nil {
				return nil, err
			}
		}
		o.options = directory(func(id string) *partners.Partner { return c.partners[id] }).optionsOf(o.home, o.members)
		o.options.Purged = o.purged
		o.options.Reviews = c.reviews.of(o.members)
		if o.options.Decisions, err = c.decisions(ctx, c.q, o.members); err != nil {
			return nil, err
		}
	}
	var docs []*chain.Document
	var number string
	for _, d := range o.docs {
		if d.ID == o.head {
			number = d.Number
		}
		if slices.Contains(omitted, d.ID) {
			if _, known := c.debits[d.ID]; !known {
				c.debits[d.ID] = d.WithoutCredits()
			}
			d = c.debits[d.ID]
		}
		if d != nil {
			docs = append(docs, d)
		}
	}
	return c.Comparisons.compare(&c.shared, input{number, docs, o.options})
}

// read returns the summaries of those documents that have not been purged.
func (c *Credits) read(ctx context.Context, refs documents.Refs) (docs []*chain.Document, err error) {
	missing := slices.DeleteFunc(slices.Clone(refs), func(r documents.Ref) bool { return c.docs[r.ID] != nil })
	found, err := readSummaries(ctx, c.q, missing, true)
	for _, d := range found {
		c.docs[d.ID] = d
	}
	for _, r := range refs {
		if d := c.docs[r.ID]; d != nil {
			docs = append(docs, d)
		}
	}
	return docs, err
}

// doubtsAbout returns the warnings and rivals that the links give an invoice.
func doubtsAbout(invoice uuid.UUID, links []chain.Link) (warnings []chain.Finding, rivals []uuid.UUID) {
	i := slices.IndexFunc(links, func(l chain.Link) bool { return l.Document.ID == invoice })
	if i < 0 || !links[i].Document.Bills() {
		return nil, nil
	}
	for _, f := range links[i].Findings {
		if f.Severity == chain.Warning || f.Code == chain.NotReceived {
			warnings = append(warnings, f)
		}
	}
	for _, l := range links {
		if !l.Document.Sent() && chain.Exceeds(l.Findings) && chain.Sequence(links[i].Document, l.Document) < 0 {
			rivals = append(rivals, l.Document.ID)
		}
	}
	return warnings, rivals
}
