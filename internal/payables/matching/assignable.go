package matching

import (
	"context"
	"fmt"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
)

// Linked is a received document with the other documents of its orders, as chain.Assign needs them.
type Linked struct {
	Document *chain.Document              // nil unless it is linked to an order
	Orders   map[string][]*chain.Document // by order number; nil for an order with too many lines
	Invoices documents.Refs               // the received ones among them

	members map[uuid.UUID]bool
}

// HasPurchase reports whether the document is linked to an order in the books of a destination, which is then its supplier's.
func (l *Linked) HasPurchase(organisation, destination, number string) bool {
	return l.members[purchaseID(organisation, destination, number)]
}

// ReadLinked reads the summaries of a received document and of those that share an order with it.
func ReadLinked(ctx context.Context, q pgrows.Querier, document documents.Ref) (*Linked, error) {
	members, lines := map[string]documents.Refs{}, map[string]int{}
	var number string
	var r documents.Ref
	var n int
	if err := pgrows.Each(ctx, q, []any{&number, &r.Partner, &r.ID, &n}, func() {
		members[number] = append(members[number], r)
		lines[number] += n
	}, `
		select o.order_number, l.partner_id, l.document_id, d.line_count
		from (select `+linkHome+` as owner, order_number from match_link where partner_id = $1 and document_id = $2 and not closed) as o
		cross join lateral (
			select partner_id, document_id from match_link
			where `+linkHome+` = o.owner and not closed and `+pgrows.Seek("order_number", "o.order_number")+`) as l
		cross join lateral (
			select line_count from match_document where partner_id = l.partner_id and `+pgrows.Seek("document_id", "l.document_id")+`) as d`,
		document.Partner, document.ID); err != nil {
		return nil, fmt.Errorf("find the documents of the orders: %w", err)
	}
	linked := &Linked{Orders: map[string][]*chain.Document{}, members: map[uuid.UUID]bool{}}
	if len(members) == 0 {
		return linked, nil
	}
	wanted := documents.Refs{document}
	for number := range members {
		for _, r := range members[number] {
			linked.members[r.ID] = true
		}
		if lines[number] > maxLines {
			members[number] = nil
		}
		wanted = append(wanted, members[number]...)
	}
	summaries, err := readSummaries(ctx, q, wanted.Distinct(), true)
	if err != nil {
		return nil, fmt.Errorf("read the documents of the orders: %w", err)
	}
	byID := map[uuid.UUID]*chain.Document{}
	for _, d := range summaries {
		byID[d.ID] = d
	}
	linked.Document = byID[document.ID]
	for number, refs := range members {
		linked.Orders[number] = nil
		for _, r := range refs {
			d := byID[r.ID]
			if d == nil { // it has just been purged
				continue
			}
			linked.Orders[number] = append(linked.Orders[number], d)
			if d.Class == model.ClassInvoice && !d.Sent() {
				linked.Invoices = append(linked.Invoices, r)
			}
		}
	}
	return linked, nil
}

// OrderNumbers returns the numbers of the orders that received documents are linked to.
func OrderNumbers(ctx context.Context, q pgrows.Querier, refs documents.Refs) ([]string, error) {
	owners, ids := refs.Arrays()
	var numbers []string
	var number string
	if err := pgrows.Each(ctx, q, []any{&number}, func() { numbers = append(numbers, number) }, `
		select distinct d.number from unnest($1::text[], $2::uuid[]) as k (partner, id)
		cross join lateral (
			select `+linkHome+` as owner, order_number from match_link
			where partner_id = partner and `+pgrows.Seek("document_id", "id")+`) as o
		cross join lateral (
			select partner_id, document_id from match_link
			where `+linkHome+` = o.owner and document_id = order_id and `+pgrows.Seek("order_number", "o.order_number")+`) as l
		cross join lateral (
			select summary ->> 'number' as number from match_document
			where partner_id = l.partner_id and `+pgrows.Seek("document_id", "l.document_id")+`) as d`, owners, ids); err != nil {
		return nil, fmt.Errorf("find the orders of invoices: %w", err)
	}
	return numbers, nil
}
