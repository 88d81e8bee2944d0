package matching

import (
	"context"
	"fmt"
	"slices"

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
