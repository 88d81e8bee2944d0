package matching

import (
	"context"
	"maps"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
)

// comparison holds what is stored about one order.
type comparison struct {
	orderKey
	home, number string // of the first of orders; they identify the order's links
	orders       []*orderOnRecord
	namesakes    []*comparison // all that have its key, including itself

	options    chain.Options
	before     map[uuid.UUID]storedLink
	members    documents.Refs
	owners     map[uuid.UUID]string // the partners of the members
	lineCounts []int                // likewise, in their order
}

// has reports whether the order is on record under the partner, in some spelling of the stored number.
func (c *comparison) has(cited orderNumber) bool {
	return slices.ContainsFunc(c.orders, func(o *orderOnRecord) bool { return o.partner == cited.Partner && o.isCitedAs(cited.Number) })
}

// candidate is a document that cites an order number, directly or through others.
type candidate struct {
	party
	id    uuid.UUID
	cited string
	class string // empty if it has no summary yet
	lines int
	sent  bool
}

// isGuest reports whether the document may belong to the order although it has another partner.
func (c *comparison) isGuest(d *candidate) bool {
	return d.class != msgtype.Order && (!d.sent || d.class == msgtype.OrderChange) && c.orders[0].isCitedAs(d.cited) &&
		!slices.ContainsFunc(c.namesakes, func(n *comparison) bool { return n.has(orderNumber{d.partner, d.cited}) })
}

// admits reports whether a document belongs to the order. A guest must have the supplier of this order, and of no other
// with the same number.
func (c *comparison) admits(d *candidate) bool {
	if !c.isGuest(d) {
		return c.has(orderNumber{d.partner, d.cited})
	}
	for _, n := range c.namesakes {
		fits := slices.ContainsFunc(n.orders, func(o *orderOnRecord) bool { return sameSupplier(o.Resolved, d.Resolved) })
		if n.number == c.number && fits != (n == c) {
			return false
		}
	}
	return true
}

// gather finds the links and the documents of the orders, and the decisions about their invoices.
func (b *batch) gather(ctx context.Context, list []*comparison) error {
	candidates, err := b.findCandidates(ctx, list)
	if err != nil {
		return err
	}
	var stored []orderNumber
	var parties []*party
	byNumber := map[orderNumber]*comparison{}
	for _, c := range list {
		c.before, c.owners = map[uuid.UUID]storedLink{}, map[uuid.UUID]string{}
		for _, o := range c.orders {
			number := orderNumber{o.partner, storedNumber(o.number)}
			stored = append(stored, number)
			byNumber[number] = c
		}
		parties = append(parties, c.partiesToResolve(candidates[c.orderKey])...)
	}
	if err := b.dir.resolve(ctx, b.tx, parties); err != nil {
		return err
	}
	links, err := b.readLinks(ctx, stored)
	if err != nil {
		return err
	}
	for _, l := range links {
		byNumber[orderNumber{l.Home, l.Number}].before[l.Document] = l
	}
	var invoices documents.Refs
	for _, c := range list {
		invoices = append(invoices, c.choose(b.dir, candidates[c.orderKey])...)
	}
	if err := b.findPurgedInvoices(ctx, list); err != nil {
		return err
	}
	decisions, err := b.Decisions(ctx, b.tx, invoices)
	for _, c := range list {
		c.options.Decisions = decisions
	}
	return err
}

// partiesToResolve returns the suppliers that admits compares. There are none if all documents have one partner.
func (c *comparison) partiesToResolve(candidates []*candidate) (list []*party) {
	for _, d := range candidates {
		if c.isGuest(d) {
			list = append(list, &d.party)
		}
	}
	if list == nil {
		return nil
	}
	for _, n := range c.namesakes {
		for _, o := range n.orders {
			list = append(list, &o.party)
		}
	}
	return list
}

// choose sets the members and the options, and returns the received invoices.
func (c *comparison) choose(dir directory, candidates []*candidate) (invoices documents.Refs) {
	var others []string
	for _, n := range c.namesakes {
		if n.number != c.number && slices.ContainsFunc(c.orders, func(o *orderOnRecord) bool {
			return n.has(orderNumber{o.partner, storedNumber(n.number)})
		}) {
			others = append(others, n.number)
		}
	}
	lines := 0
	for _, d := range candidates {
		// A closed link belongs to an earlier order with this number.
		if d.class == "" || c.owners[d.id] != "" || c.before[d.id].Closed || slices.Contains(others, d.cited) || !c.admits(d) {
			continue
		}
		ref := documents.Ref{Partner: d.partner, ID: d.id}
		c.members = append(c.members, ref)
		c.owners[d.id] = d.partner
		c.lineCounts = append(c.lineCounts, d.lines)
		lines += d.lines
		if d.class == msgtype.Invoice && !d.sent {
			invoices = append(invoices, ref)
		}
	}
	c.options = dir.optionsOf(c.home, c.members)
	c.options.Others = others
	c.options.TooLarge = lines > maxLines
	for _, l := range c.before {
		c.options.Purged = c.options.Purged || l.Incomplete && !l.Closed
	}
	return invoices
}

// findCandidates returns the candidates for the orders. It first summarises those that arrived before their order.
func (b *batch) findCandidates(ctx context.Context, list []*comparison) (map[orderKey][]*candidate, error) {
	found, err := b.readUsableCandidates(ctx, list)
	var earlier documents.Refs
	for _, c := range list {
		for _, d := range found[c.orderKey] {
			if d.class == "" && c.orders[0].isCitedAs(d.cited) {
				earlier = append(earlier, documents.Ref{Partner: d.partner, ID: d.id})
			}
		}
	}
	if err != nil || earlier == nil {
		return found, err
	}
	if err := b.indexReceived(ctx, earlier); err != nil {
		return nil, err
	}
	return b.readUsableCandidates(ctx, list)
}

func (b *batch) readCandidates(ctx context.Context, list []*comparison) (map[orderKey][]*candidate, error) {
	keys := map[string]bool{}
	for _, c := range list {
		keys[c.key] = true
	}
	scan := func(row pgx.CollectableRow) (*candidate, error) {
		d := &candidate{}
		return d, row.Scan(&d.cited, &d.partner, &d.id, &d.class, &d.lines, &d.sent, &d.seller)
	}
	summary := `lateral (
		select class, number, line_count, outbound_id is not null as sent, ` + sellerColumn + ` as seller from match_document
		where partner_id = r.partner_id and ` + pgrows.Seek("document_id", "r.document_id") + `) as d`
	all, err := pgrows.All(ctx, b.tx, scan, `
		with recursive member as (
			select r.number as cited, r.partner_id, r.document_id, d.* from unnest($1::text[]) as key
			cross join lateral (select partner_id, document_id, number from match_reference
				where class = 'order' and ($2::jsonb ? partner_id or starts_with(partner_id || '', $3))
					and `+pgrows.Seek(keyColumn, "key")+`) as r
			left join `+summary+` on true
			union
			select m.cited, r.partner_id, r.document_id, d.* from member m
			cross join lateral (select partner_id, document_id from match_reference
				where class <> 'order' and class || '' = m.class and $2::jsonb ? partner_id and `+pgrows.Seek("number", "m.number")+`) as r
			cross join `+summary+`
			where m.class <> 'order')
		select cited, partner_id, document_id, coalesce(class, ''), coalesce(line_count, 0), sent is true, coalesce(seller, '{}')
		from member order by document_id`, slices.Collect(maps.Keys(keys)), b.scope, booksPrefix)
	found := map[orderKey][]*candidate{}
	for _, d := range all {
		k := b.dir.keyOf(orderNumber{d.partner, d.cited})
		found[k] = append(found[k], d)
	}
	return found, err
}
