package matching

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/platform/pgrows"
	"github.com/edigw/edigw/internal/projection"
)

// Job is the name of the projection.
const Job = "matching"

func refsOfDocuments(docs ...projection.Document) (refs documents.Refs) {
	for _, d := range docs {
		if d.Subject == projection.Received {
			refs = append(refs, documents.Ref{Partner: d.Partner, ID: d.ID})
		}
	}
	return refs
}

// ordersLacking returns the orders, by key, that cannot be compared without the given documents. An order can be compared
// without one of its invoices, because that invoice is not released.
func ordersLacking(ctx context.Context, q documents.Querier, docs ...projection.Document) (orders []orderNumber, err error) {
	headers, err := refsOfDocuments(docs...).Load(ctx, q, documents.Columns)
	for _, h := range headers {
		number := h.OrderReference
		if h.Class == documents.ClassOrder && number == "" {
			number = h.Number
		}
		if h.Class != documents.ClassInvoice && number != "" {
			orders = append(orders, orderNumber{h.Partner, keyOf(storedNumber(number))})
		}
	}
	return orders, err
}

// withholdSetAside replaces the verdict of each invoice that is set aside, or whose order lacks a document that is.
func withholdSetAside(ctx context.Context, q documents.Querier, invoices []documents.Stored, links []invoiceLink,
	verdicts map[uuid.UUID]Verdict,
) error {
	list, err := projection.ListSetAside(ctx, q, Job)
	if err != nil || len(list) == 0 {
		return err
	}
	withhold := func(id uuid.UUID, order, reason string) {
		if v, isWanted := verdicts[id]; isWanted && v.Result != chain.Mismatch {
			verdicts[id] = Verdict{Result: chain.NotCompared, Order: order, Reason: reason, Orders: v.Orders, Shortage: v.Shortage}
		}
	}
	docs := make([]projection.Document, len(list))
	for i, s := range list {
		docs[i] = s.Document
		withhold(s.ID, "", "matching has failed for this invoice, and has set it aside")
	}
	lacking, err := ordersLacking(ctx, q, docs...)
	withholdIfLacking := func(id uuid.UUID, partner, order string) {
		if slices.Contains(lacking, orderNumber{partner, keyOf(storedNumber(order))}) {
			withhold(id, order, fmt.Sprintf("matching has set a document of order %s aside", order))
		}
	}
	for i := range invoices {
		for _, order := range verdicts[invoices[i].ID].unknown {
			withholdIfLacking(invoices[i].ID, invoices[i].Partner, order)
		}
	}
	for _, l := range links {
		withholdIfLacking(l.Document, l.Partner, l.Number)
		withholdIfLacking(l.Document, l.Home, l.Number)
	}
	return err
}

// resolve ends the retry of a document, if there is one and the batch has claimed its partner. It also notes a change
// for the invoices that withholdSetAside has affected, so both must commit together with the comparison.
func (b *batch) resolve(ctx context.Context, retry *projection.Document) error {
	if retry == nil || b.partners[retry.Partner] == nil {
		return nil
	}
	lacking, err := ordersLacking(ctx, b.tx, *retry)
	if err != nil {
		return err
	}
	changed := refsOfDocuments(*retry)
	for _, order := range lacking {
		linked, err := pgrows.All(ctx, b.tx, scanRef, `
			select partner_id, document_id from (select partner_id, document_id, home, order_number as number from match_link) as l
			where $1 in (partner_id, home) and `+keyColumn+` = $2`, order.Partner, order.Number)
		if err != nil {
			return fmt.Errorf("find the invoices that waited for document %s: %w", retry.ID, err)
		}
		changed = append(changed, linked...)
	}
	var writes pgx.Batch
	queueChanges(&writes, changed.Distinct())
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
			if d.class == "" || d.class == documents.ClassInvoice && !d.sent && !strings.HasPrefix(d.partner, booksPrefix) {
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
