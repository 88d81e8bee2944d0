package matching

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// Job is the name of the projection.
const Job = "matching"

const setAsideReason = "matching has failed for this invoice, and has set it aside"

func refsOfDocuments(docs ...projection.Document) (refs documents.Refs) {
	for _, d := range docs {
		if d.Subject == projection.Received {
			refs = append(refs, documents.Ref{Partner: d.Partner, ID: d.ID})
		}
	}
	return refs
}

// citedOrders holds the stored numbers of the orders that a document belongs to.
type citedOrders struct {
	documents.Ref
	numbers []string
}

// citedOrdersKey keeps the results of ordersOf apart from those of other LineWork.
type citedOrdersKey uuid.UUID

// ordersOf returns the orders that documents cite in their headers and lines. It does not need their summaries, which
// may be the cause of their failure.
func ordersOf(ctx context.Context, tx pgx.Tx, comparisons *Comparisons, docs ...projection.Document) ([]citedOrders, error) {
	headers, err := refsOfDocuments(docs...).Load(ctx, tx, documents.Columns)
	if err != nil || len(headers) == 0 {
		return nil, err
	}
	return LineWork[documents.Stored, citedOrdersKey, citedOrders]{
		Key:   func(h documents.Stored) citedOrdersKey { return citedOrdersKey(h.ID) },
		Lines: func(h documents.Stored) int { return h.LineCount },
		Do:    readCitedOrders,
	}.Run(ctx, comparisons, tx, headers)
}

func readCitedOrders(ctx context.Context, q pgrows.Querier, headers []documents.Stored) ([]citedOrders, error) {
	numbers := map[uuid.UUID]map[string]bool{}
	add := func(id uuid.UUID, number string) {
		if number != "" {
			numbers[id][storedNumber(number)] = true
		}
	}
	var citing documents.Refs
	for _, h := range headers {
		numbers[h.ID] = map[string]bool{}
		if h.Class == model.ClassOrder {
			add(h.ID, cmp.Or(h.OrderReference, h.Number))
			continue
		}
		add(h.ID, h.OrderReference)
		citing = append(citing, documents.Ref{Partner: h.Partner, ID: h.ID})
	}
	if len(citing) > 0 {
		if err := citing.EachLine(ctx, q, func(id uuid.UUID, l *model.Line) { add(id, l.OrderReference) }); err != nil {
			return nil, err
		}
	}
	list := make([]citedOrders, len(headers))
	for i, h := range headers {
		list[i] = citedOrders{documents.Ref{Partner: h.Partner, ID: h.ID}, slices.Collect(maps.Keys(numbers[h.ID]))}
	}
	return list, nil
}

// SetAside holds the documents that matching has set aside.
type SetAside struct {
	All  []projection.SetAside
	Open []projection.SetAside // without the invoices that no longer count against their orders
}

// Has reports whether a document is set aside.
func (s SetAside) Has(id uuid.UUID) bool {
	return slices.ContainsFunc(s.All, func(d projection.SetAside) bool { return d.ID == id })
}

// Withhold replaces the verdict of each invoice that is set aside, or that shares an order with an open document of its
// organisation. s must have been read before the verdicts, because a retry changes both.
func (s SetAside) Withhold(ctx context.Context, tx pgx.Tx, comparisons *Comparisons, byID map[string]*partners.Partner,
	invoices []documents.Stored, verdicts map[uuid.UUID]Verdict,
) error {
	if len(s.All) == 0 {
		return nil
	}
	dir := directory(func(id string) *partners.Partner { return byID[id] })
	organisations := map[string]bool{}
	for i := range invoices {
		organisations[dir.organisation(invoices[i].Partner)] = true
	}
	var relevant []projection.Document
	for _, d := range s.Open {
		if organisations[dir.organisation(d.Partner)] {
			relevant = append(relevant, d.Document)
		}
	}
	cited, err := ordersOf(ctx, tx, comparisons, relevant...)
	if err != nil {
		return fmt.Errorf("read the orders of documents that are set aside: %w", err)
	}
	lacking := map[orderKey][]documents.Ref{}
	for _, d := range cited {
		for _, number := range d.numbers {
			k := dir.keyOf(orderNumber{d.Partner, number})
			lacking[k] = append(lacking[k], documents.Ref{ID: d.ID, Number: number})
		}
	}
	for i := range invoices {
		d := &invoices[i]
		v := verdicts[d.ID]
		withheld := Verdict{Result: chain.NotCompared, Orders: v.Orders, Shortage: v.Shortage, Missing: v.Missing,
			Outdated: v.Outdated, Rivals: v.Rivals}
		for _, order := range slices.Concat(v.Orders, v.unknown) {
			for _, absent := range lacking[dir.keyOf(orderNumber{d.Partner, storedNumber(order)})] {
				if docnumber.Same(storedNumber(order), absent.Number) {
					withheld.Order = order
					withheld.Reason = fmt.Sprintf("matching has set a document of order %s aside", order)
					withheld.Awaits = append(withheld.Awaits, absent.ID)
				}
			}
		}
		if s.Has(d.ID) {
			withheld.Order = ""
			withheld.Reason = setAsideReason
		}
		if withheld.Reason != "" && v.Result != chain.Mismatch {
			verdicts[d.ID] = withheld
		}
	}
	return nil
}

// resolve ends the retry of a document, if there is one and the batch has claimed its partner. It also notes a change
// for the invoices that Withhold may have affected, so both must commit together with the comparison.
func (b *batch) resolve(ctx context.Context, retry *projection.Document) error {
	if retry == nil || b.partners[retry.Partner] == nil {
		return nil
	}
	cited, err := ordersOf(ctx, b.tx, b.comparisons, *retry)
	if err != nil {
		return err
	}
	var keys []string
	for _, d := range cited {
		for _, number := range d.numbers {
			keys = append(keys, keyOf(number))
		}
	}
	waiting, err := pgrows.All(ctx, b.tx, scanRef, `
		select partner_id, document_id from (select partner_id, document_id, order_number as number from match_link) as l
		where $1::jsonb ? partner_id and `+keyColumn+` = any ($2::text[])
		union
		select partner_id, document_id from match_reference
		where class = 'order' and $1::jsonb ? partner_id and `+keyColumn+` = any ($2::text[])`, b.scope, keys)
	if err != nil {
		return fmt.Errorf("find the invoices that waited for document %s: %w", retry.ID, err)
	}
	var writes pgx.Batch
	queueChanges(&writes, append(refsOfDocuments(*retry), waiting...).Distinct())
	if err := b.send(ctx, &writes); err != nil {
		return err
	}
	return projection.Resolve(ctx, b.tx, Job, retry.ID)
}

// withoutSetAside returns those of an order's earlier documents that the comparison uses. It omits the ones that are set
// aside, except a released invoice, which counts against the order in any case. If the batch stores an order, the others
// that it could omit are the first suspects for a failure.
func (b *batch) withoutSetAside(ctx context.Context, earlier documents.Refs) (documents.Refs, error) {
	if len(earlier) == 0 {
		return nil, nil
	}
	if b.aside == nil {
		list, err := projection.ListSetAside(ctx, b.tx, Job)
		if err != nil {
			return nil, err
		}
		b.aside = map[uuid.UUID]bool{}
		for _, s := range list {
			b.aside[s.ID] = true
		}
	}
	if !b.storesOrder && !slices.ContainsFunc(earlier, func(r documents.Ref) bool { return b.aside[r.ID] }) {
		return earlier, nil
	}
	decisions, err := b.Decisions(ctx, b.tx, earlier)
	if err != nil {
		return nil, err
	}
	var used documents.Refs
	for _, r := range earlier {
		dispensable := !decisions.Released[r.ID]
		if dispensable && b.aside[r.ID] {
			continue
		}
		if dispensable && b.storesOrder {
			projection.Involve(ctx, projection.Document{Subject: projection.Received, Partner: r.Partner, ID: r.ID})
		}
		used = append(used, r)
	}
	return used, nil
}

// readUsableCandidates is readCandidates without the invoices and unsummarised documents that withoutSetAside omits.
func (b *batch) readUsableCandidates(ctx context.Context, list []*comparison) (map[orderKey][]*candidate, error) {
	found, err := b.readCandidates(ctx, list)
	if err != nil {
		return nil, err
	}
	var earlier documents.Refs
	omitted := map[uuid.UUID]bool{}
	for _, candidates := range found {
		for _, d := range candidates {
			if d.class == "" || d.class == model.ClassInvoice && !d.sent && !strings.HasPrefix(d.partner, booksPrefix) {
				earlier = append(earlier, documents.Ref{Partner: d.partner, ID: d.id})
				omitted[d.id] = true
			}
		}
	}
	used, err := b.withoutSetAside(ctx, earlier)
	for _, r := range used {
		delete(omitted, r.ID)
	}
	for k := range found {
		found[k] = slices.DeleteFunc(found[k], func(d *candidate) bool { return omitted[d.id] })
	}
	return found, err
}
