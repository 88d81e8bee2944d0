package matching

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
)

// Verdict is the outcome of matching for a received invoice. If the invoice has several orders, it is the worst.
type Verdict struct {
	Result chain.Result
	Reason string   // one line, which may contain quantities and prices; empty for Matched and NoOrder
	Order  string   // the number of the order that Result is about
	Codes  []string // of the findings that make it a Mismatch

	// Outdated is set while the result may be that of an old process, which this release has yet to replace.
	Outdated bool

	// SeparateLoad is set if its only order has the note chain.SeparateLoad for it.
	SeparateLoad bool

	// Advised is the earliest date of the despatch advices that Investigate has found, or "".
	Advised string

	// Candidates is set by Investigate.
	Candidates Candidates
	// Level is the highest chain.Finding.Level.
	Level int

	// These are for Investigate.
	delivery string   // a despatch advice that the invoice cites in place of an order, and that leads to none
	unknown  []string // the cited orders that it is not linked to

	Orders   []string        // the stored numbers of all orders that it is linked to
	Warnings []chain.Finding // for all of its orders
	Shortage string          // describes billed goods that the ERP has not received, whatever the Result
	Missing  []chain.Finding // all findings about those goods

	// Rivals are the invoices that follow this invoice in one of its orders, and exceed that order. A rival
	// may have been released while the order was being compared.
	// Paying this invoice as well as a rival may exceed the order.
	Rivals []uuid.UUID

	// Awaits lists the documents of its orders that are set aside; see SetAside.Withhold.
	Awaits []uuid.UUID
}

// End is the position of a partner whose events matching does not need to read.
var End = outbox.Place{XID: math.MaxUint64, ID: uuid.Max}

// Progress returns, for each partner, the last event that the verdicts reflect. It is End if its organisation has no orders.
// The verdict of an invoice is meaningless until its document.created event has been reached.
func (m *Matcher) Progress(ctx context.Context, partners []string) (map[string]outbox.Place, error) {
	ordering, err := m.inScope(ctx, partners)
	if err != nil {
		return nil, err
	}
	places, err := cursors.Read(ctx, m.Pool, ordering, outbox.Place{})
	if err != nil {
		return nil, err
	}
	for _, id := range partners {
		if _, hasOrders := places[id]; !hasOrders {
			places[id] = End
		}
	}
	return places, nil
}

// Verdicts returns the verdict of each received invoice. The invoices need no lines. A payment decision must also apply
// [SetAside.Withhold].
func Verdicts(ctx context.Context, q documents.Querier, invoices []documents.Stored) (map[uuid.UUID]Verdict, error) {
	verdicts, err := readVerdicts(ctx, q, invoices)
	if err != nil {
		return nil, fmt.Errorf("read the matching verdicts: %w", err)
	}
	return verdicts, nil
}

func refsOfStored(docs []documents.Stored) documents.Refs {
	refs := make(documents.Refs, len(docs))
	for i := range docs {
		refs[i] = documents.Ref{Partner: docs[i].Partner, ID: docs[i].ID}
	}
	return refs
}

// invoiceLink is the part of a row of match_link that a verdict needs.
type invoiceLink struct {
	Document, Order       uuid.UUID
	Partner, Home, Number string
	Result                chain.Result
	Reason                string
	Findings              []chain.Finding
	Outdated              bool
}

func (l invoiceLink) order() orderNumber { return orderNumber{l.Home, l.Number} }

func readVerdicts(ctx context.Context, q documents.Querier, invoices []documents.Stored) (map[uuid.UUID]Verdict, error) {
	verdicts := make(map[uuid.UUID]Verdict, len(invoices))
	owners, ids := refsOfStored(invoices).Arrays()
	for _, id := range ids {
		verdicts[id] = Verdict{Result: chain.NoOrder}
	}
	consider := func(id uuid.UUID, v Verdict) {
		if v.Result.Worse(verdicts[id].Result) {
			verdicts[id] = v
		}
	}
	links, err := pgrows.All(ctx, q, pgx.RowToStructByPos[invoiceLink], `
		select id, l.order_id, partner, coalesce(l.home, partner), l.order_number, coalesce(l.verdict, ''), coalesce(l.reason, ''), l.findings,
			exists (select from match_cursor where partner_id = any (array[partner, l.home]) and `+overtaken+` offset 0)
		from unnest($1::text[], $2::uuid[]) as k (partner, id) cross join lateral (
			select home, order_id, order_number, verdict, reason, findings from match_link
			where partner_id = partner and `+pgrows.Seek("document_id", "id")+`) as l
		order by l.order_number`, owners, ids)
	if err != nil {
		return nil, err
	}
	linked := map[uuid.UUID][]string{}
	spellings := map[uuid.UUID]chain.NumberSet{}
	for _, l := range links {
		v := Verdict{Order: l.Number}
		if v.Result, v.Reason = chain.ResultOf(l.Result, l.Reason, l.Findings); v.Result == chain.Mismatch {
			if v.Codes = codesOf(chain.Warnings(l.Findings)); v.Codes == nil {
				v.Codes = []string{chain.QuantityRaised}
			}
		}
		consider(l.Document, v)
		linked[l.Document] = append(linked[l.Document], l.Number)
		numbers := spellings[l.Document]
		numbers.Add(l.Number)
		spellings[l.Document] = numbers
	}
	unknown := map[uuid.UUID][]string{}
	listed := map[documents.Ref]bool{}
	err = eachCited(ctx, q, invoices, func(id uuid.UUID, r chain.Reference) {
		switch numbers := spellings[id]; {
		case r.Class == model.ClassOrder && !numbers.Has(storedNumber(r.Number)):
			if ref := (documents.Ref{ID: id, Number: r.Number}); !listed[ref] {
				listed[ref] = true
				unknown[id] = append(unknown[id], r.Number)
			}
			consider(id, Verdict{Result: chain.OrderUnknown, Order: r.Number, Reason: fmt.Sprintf("order %s is not on record", r.Number)})
		case r.Class == model.ClassDespatch && linked[id] != nil:
			consider(id, Verdict{Result: chain.OrderUnknown,
				Reason: fmt.Sprintf("the order of despatch advice %s is not on record", r.Number)})
		case r.Class == model.ClassDespatch:
			v := verdicts[id]
			v.delivery = r.Number
			verdicts[id] = v
		}
	})
	if err != nil {
		return nil, err
	}
	for _, l := range links {
		v := verdicts[l.Document]
		v.Outdated = v.Outdated || l.Outdated
		v.Orders = linked[l.Document]
		v.SeparateLoad = len(v.Orders) == 1 && chain.HasSeparateLoad(l.Findings)
		v.Warnings = append(v.Warnings, chain.Warnings(l.Findings)...)
		if i := slices.IndexFunc(l.Findings, func(f chain.Finding) bool { return f.Code == chain.NotReceived }); i >= 0 {
			v.Shortage = l.Findings[i].Message
		}
		for _, f := range l.Findings {
			v.Level = max(v.Level, f.Level)
			if f.Code == chain.NotReceived {
				v.Missing = append(v.Missing, f)
			}
		}
		verdicts[l.Document] = v
	}
	for id, numbers := range unknown {
		v := verdicts[id]
		v.unknown = numbers
		verdicts[id] = v
	}
	return verdicts, addRivals(ctx, q, links, verdicts)
}

// AcrossPartners returns those of the invoices that are linked to an order with documents from several partners or the ERP.
func AcrossPartners(ctx context.Context, q pgrows.Querier, invoices documents.Refs) ([]uuid.UUID, error) {
	if len(invoices) == 0 {
		return nil, nil
	}
	owners, ids := invoices.Arrays()
	list, err := pgrows.All(ctx, q, pgx.RowTo[uuid.UUID], `
		select id from unnest($1::text[], $2::uuid[]) as k (partner, id) cross join lateral (
			select `+linkHome+` as owner, order_number as number from match_link
			where partner_id = partner and `+pgrows.Seek("document_id", "id")+`) as l
		where exists (
			select from match_link where `+linkHome+` = l.owner and home is not null and `+pgrows.Seek("order_number", "l.number")+`)`,
		owners, ids)
	if err != nil {
		return nil, fmt.Errorf("find the orders that span partners: %w", err)
	}
	return list, nil
}

// maxLinesRead limits the invoices whose lines are read only to tell chain.OrderUnknown from chain.NoOrder. This happens
// outside the memory budget.
const maxLinesRead = 1000

// eachCited visits the orders that the invoices cite, and the despatch advices that they cite in place of an order if
// those have no link.
func eachCited(ctx context.Context, q documents.Querier, invoices []documents.Stored, visit func(uuid.UUID, chain.Reference)) error {
	refs := refsOfStored(invoices)
	owners, ids := refs.Arrays()
	known := map[uuid.UUID]bool{}
	for i := range invoices {
		d := &invoices[i]
		if d.OrderReference != "" {
			known[d.ID] = true
			visit(d.ID, chain.Reference{Class: model.ClassOrder, Number: d.OrderReference})
		}
	}
	var id uuid.UUID
	var r chain.Reference
	err := pgrows.Each(ctx, q, []any{&id, &r.Class, &r.Number}, func() {
		known[id] = true
		visit(id, r)
	}, `
		select id, r.class, r.number from unnest($1::text[], $2::uuid[]) as k (partner, id) cross join lateral (
			select class, number from match_reference where partner_id = partner and `+pgrows.Seek("document_id", "id")+`) as r
		where r.class = 'order' or r.class = 'despatch' and not exists (
			select from match_document d where d.class <> 'order' and d.class || '' = r.class and d.number = r.number and exists (
				select from (select order_id from match_link where partner_id = d.partner_id and `+pgrows.Seek("document_id", "d.document_id")+`) as l
				where d.partner_id = partner or l.order_id in (
					select order_id from match_link where partner_id = partner and `+pgrows.Seek("document_id", "id")+`)) offset 0)
		order by r.number`, owners, ids)
	// Matching stores nothing about the invoices of an organisation without orders.
	for i := range invoices {
		known[invoices[i].ID] = known[invoices[i].ID] || invoices[i].LineCount > maxLinesRead
	}
	refs = slices.DeleteFunc(refs, func(r documents.Ref) bool { return known[r.ID] })
	if err != nil || len(refs) == 0 {
		return err
	}
	return refs.EachLine(ctx, q, func(id uuid.UUID, l *model.Line) {
		if l.OrderReference != "" {
			visit(id, chain.Reference{Class: model.ClassOrder, Number: l.OrderReference})
		}
	})
}

// addRivals sets Verdict.Rivals for the invoices of the links.
func addRivals(ctx context.Context, q pgrows.Querier, links []invoiceLink, verdicts map[uuid.UUID]Verdict) error {
	if len(links) == 0 {
		return nil
	}
	orders := make([]orderNumber, len(links))
	for i, l := range links {
		orders[i] = l.order()
	}
	owners, numbers := numberArrays(orders)
	// Releases of one order share its number, and are compared together if an invoice cites none.
	exceeding := map[orderNumber][]uuid.UUID{}
	var wanted documents.Refs
	var order orderNumber
	var id uuid.UUID
	var owner string
	err := pgrows.Each(ctx, q, []any{&order.Partner, &order.Number, &owner, &id}, func() {
		exceeding[order] = append(exceeding[order], id)
		wanted = append(wanted, documents.Ref{Partner: owner, ID: id})
	}, `
		select partner, number, l.* from unnest($1::text[], $2::text[]) as o (partner, number) cross join lateral (
			select partner_id, document_id from match_link where `+linkHome+` = partner and not closed
				and exists (select from jsonb_array_elements(findings) as f where f ->> 'code' = any($3))
				and `+pgrows.Seek("order_number", "number")+`) as l
		order by 4`, owners, numbers, chain.ExcessCodes)
	if err != nil || len(wanted) == 0 {
		return err
	}
	links = slices.DeleteFunc(links, func(l invoiceLink) bool { return exceeding[l.order()] == nil })
	for _, l := range links {
		wanted = append(wanted, documents.Ref{Partner: l.Partner, ID: l.Document})
	}
	summaries, err := readSummaries(ctx, q, wanted.Distinct(), false)
	if err != nil {
		return err
	}
	byID := map[uuid.UUID]*chain.Document{}
	for _, d := range summaries {
		byID[d.ID] = d
	}
	for _, l := range links {
		v, own := verdicts[l.Document], cmp.Or(byID[l.Document], &chain.Document{}) // absent if it has just been purged
		for _, id := range exceeding[l.order()] {
			rival := byID[id]
			if rival != nil && !rival.Sent() && own.Bills() && chain.Sequence(own, rival) < 0 && !slices.Contains(v.Rivals, id) {
				v.Rivals = append(v.Rivals, id)
			}
		}
		verdicts[l.Document] = v
	}
	return nil
}
