package matching

import (
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
)

// An invoice that cites no order can be given one of the ERP's. The choice is a row of match_reference, so it outlasts later
// orders and a new summary, and is purged with the invoice.
const chosenClass = "chosen_order"

// Candidates are the ERP's open orders for an invoice that cites none. The numbers are sorted.
type Candidates struct {
	Chosen    string   // an earlier choice that has not been compared yet
	Fitting   []string // they have all of its goods open
	Concerned []string // they have some of them open
}

// QueueChoice records the order of an invoice that cites none, and has the two compared.
func QueueChoice(writes *pgx.Batch, invoice documents.Ref, order string) {
	writes.Queue(`insert into match_reference (partner_id, document_id, class, number) values ($1, $2, $3, $4) on conflict do nothing`,
		invoice.Partner, invoice.ID, chosenClass, storedNumber(order))
	QueueRejection(writes, invoice)
}

func readChoices(ctx context.Context, q pgrows.Querier, invoices documents.Refs) (map[uuid.UUID]string, error) {
	if len(invoices) == 0 {
		return nil, nil
	}
	owners, ids := invoices.Arrays()
	choices := map[uuid.UUID]string{}
	var id uuid.UUID
	var number string
	if err := pgrows.Each(ctx, q, []any{&id, &number}, func() { choices[id] = number }, `
		select id, r.number from unnest($1::text[], $2::uuid[]) as k (partner, id) cross join lateral (
			select number from match_reference
			where partner_id = partner and class || '' = $3 and `+pgrows.Seek("document_id", "id")+`) as r`,
		owners, ids, chosenClass); err != nil {
		return nil, fmt.Errorf("read the orders that were chosen for invoices: %w", err)
	}
	return choices, nil
}

// applyChoices makes the invoices that cite no order cite the chosen one.
func (b *batch) applyChoices(ctx context.Context, docs []summary) error {
	var orderless documents.Refs
	for _, d := range docs {
		if d.Bills() && !slices.ContainsFunc(d.References(), func(r chain.Reference) bool { return r.Class == model.ClassOrder }) {
			orderless = append(orderless, documents.Ref{Partner: d.partner, ID: d.ID})
		}
	}
	choices, err := readChoices(ctx, b.tx, orderless)
	if len(choices) == 0 {
		return err
	}
	for _, d := range docs {
		if number := choices[d.ID]; number != "" {
			d.Orders, d.Chosen = []string{number}, true
		}
	}
	// Its payment waits for a verdict, even if the order has just been removed.
	var writes pgx.Batch
	queueChanges(&writes, slices.DeleteFunc(orderless, func(r documents.Ref) bool { return choices[r.ID] == "" }))
	return b.send(ctx, &writes)
}

// findChoices sets Candidates.Chosen for the invoices whose supplier has open orders in the ERP.
func (x *investigation) findChoices(ctx context.Context) error {
	var invoices documents.Refs
	for _, u := range x.list {
		if slices.ContainsFunc(u.open, func(t *openTotals) bool { return t.inBooks }) {
			invoices = append(invoices, documents.Ref{Partner: u.Invoice.Partner, ID: u.Invoice.ID})
		}
	}
	choices, err := readChoices(ctx, x.tx, invoices)
	for _, u := range x.list {
		u.Verdict.Candidates.Chosen = choices[u.Invoice.ID]
	}
	return err
}
