package erp

// This file finds the copies that are keyed in the ERP after an invoice has been handed over.

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/books"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/journal"
)

const reconcilePage = 500

// Copy is another entry in the ERP that may be the same debt as a booked invoice.
type Copy struct {
	Rival string `json:"rival"` // as in Progress.Overruled
	Text  string `json:"text"`
}

func (s *Store) queueReconcile(ctx context.Context, tx pgx.Tx, documents []uuid.UUID) error {
	if len(documents) == 0 {
		return nil
	}
	if _, err := tx.Exec(ctx, `
		insert into erp_reconcile (document_id, request_id) select document_id, $2 from erp_handover where document_id = any ($1)`,
		documents, s.NewID()); err != nil {
		return fmt.Errorf("queue hand-overs for reconciliation: %w", err)
	}
	return nil
}

// watchEarlier makes new books concern the invoices that were released before they existed.
func (s *Store) watchEarlier(ctx context.Context, tx pgx.Tx, d *Destination) error {
	for after := journal.IDAt(s.Now().Add(-watchFor)); ; {
		page, err := pgrows.All(ctx, tx, scanHandover, `
			select `+handoverColumns+` from erp_handover where document_id > $1 and destination = $2 order by document_id limit $3`,
			after, d.Name, reconcilePage)
		if err != nil || len(page) == 0 {
			return err
		}
		var b pgx.Batch
		books.QueueWatch(&b, queriesFor(d, page))
		if err := tx.SendBatch(ctx, &b).Close(); err != nil {
			return fmt.Errorf("watch earlier hand-overs: %w", err)
		}
		after = page[len(page)-1].Document
	}
}

func queriesFor(d *Destination, list []*Handover) (queries []books.Query) {
	for _, h := range list {
		queries = append(queries, queryFor(d, h.Document, &h.Ref))
	}
	return queries
}

// Reconcile is a projection that compares hand-overs with the books after a similar entry has changed. One that may be
// on its way waits for its result.
func (s *Store) Reconcile(ctx context.Context) (more bool, err error) {
	guard, err := projection.NewGuard(ctx, s.Pool, ReconcileJob)
	if err != nil {
		return false, err
	}
	due, err := pgrows.All(ctx, s.Pool, pgx.RowToStructByPos[projection.Document], `
		select $1::text, coalesce((select partner_id from erp_handover h where h.document_id = r.document_id), ''), document_id
		from erp_reconcile r where document_id <> all ($2) and `+isReconcilable+` limit $3`,
		projection.Received, guard.Skipped(), reconcilePage)
	if err != nil {
		return false, fmt.Errorf("find the hand-overs to reconcile: %w", err)
	}
	err = guard.Each(ctx, append(guard.Due(), due...), s.reconcile)
	return len(due) == reconcilePage && !projection.IsEnvironmental(err), err
}

// isReconcilable is the condition that the hand-over of request r is not on its way.
const isReconcilable = `not exists (
	select from erp_handover h where h.document_id = r.document_id and state in ('queued', 'unknown', 'withdrawing') offset 0)`

func (s *Store) reconcile(ctx context.Context, docs []projection.Document) error {
	var documents, requests []uuid.UUID
	if err := s.Pool.QueryRow(ctx, `
		select array_agg(document_id), array_agg(request_id) from erp_reconcile r where document_id = any ($1) and `+isReconcilable,
		projection.IDs(docs)).Scan(&documents, &requests); err != nil || len(documents) == 0 {
		return err
	}
	handovers, err := s.Of(ctx, documents...)
	if err != nil {
		return err
	}
	destinations, err := s.Destinations(ctx)
	if err != nil {
		return err
	}
	for _, d := range destinations {
		if err := s.attribute(ctx, d, handovers); err != nil {
			return err
		}
	}
	return s.updateBatch(ctx, documents, func(b *batch) error {
		if _, err := b.tx.Exec(ctx, `
			delete from erp_reconcile where (document_id, request_id) in (select unnest($1::uuid[]), unnest($2::uuid[]))`,
			documents, requests); err != nil {
			return fmt.Errorf("finish the reconciliation of hand-overs: %w", err)
		}
		return b.findCopies(ctx)
	})
}

// attribute marks the entries that stand for booked invoices, but do not say so.
func (s *Store) attribute(ctx context.Context, d *Destination, list []*Handover) error {
	documents, err := unmarkedEntries(ctx, s.Pool, d, list)
	if len(documents) == 0 {
		return err
	}
	return projection.Transact(ctx, s.Pool, func(tx pgx.Tx) error {
		return s.updateBooks(ctx, tx, d, func(u *books.Update) error { return u.Attribute(ctx, documents) })
	})
}

// attributeChanged is attribute for the entries of an update, before matching sees them. It would otherwise count an invoice
// twice against its order, and have it withdrawn.
func attributeChanged(ctx context.Context, tx pgx.Tx, d *Destination, u *books.Update) error {
	if !u.BillsOrders {
		return nil
	}
	concerned, err := u.Watchers(ctx, ledger.Invoices)
	if err != nil {
		return err
	}
	for ids := range slices.Chunk(concerned, reconcilePage) {
		list, err := pgrows.All(ctx, tx, scanHandover, `select `+handoverColumns+` from erp_handover where document_id = any ($1)`, ids)
		if err != nil {
			return fmt.Errorf("read the hand-overs that ERP entries concern: %w", err)
		}
		documents, err := unmarkedEntries(ctx, tx, d, list)
		if len(documents) > 0 {
			err = u.Attribute(ctx, documents)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// unmarkedEntries returns the argument of books.Update.Attribute for those of the hand-overs that d has booked.
func unmarkedEntries(ctx context.Context, q pgrows.Querier, d *Destination, list []*Handover) (map[int64]uuid.UUID, error) {
	list = slices.DeleteFunc(slices.Clone(list), func(h *Handover) bool { return h.Destination != d.Name || !h.booked() })
	results, err := books.Search(ctx, q, queriesFor(d, list)...)
	documents := map[int64]uuid.UUID{}
	for i, result := range results {
		free := slices.DeleteFunc(result.Entries, func(e books.Entry) bool { return documents[e.Ref] != uuid.Nil })
		own := list[i].ownEntry(d, free)
		for _, e := range free {
			if e.Foreign() && e.Destination == d.Name && isRowOf(e, own) {
				documents[e.Ref] = list[i].Document
			}
		}
	}
	return documents, err
}

// isRowOf reports whether e is own or another record of the same booking. The reader of ledger files joins the rows of one
// file, but a booking still has several records if its parts came in separate loads, as JSON or through an earlier release, or
// if two destinations share an ERP. Equal records in one destination are two entries, because their number may be a batch's.
func isRowOf(e books.Entry, own *books.Entry) bool {
	if own == nil {
		return false
	}
	sameBooking := e.Entry != "" && e.Entry == own.Entry && e.Number == own.Number && e.Date == own.Date && e.Vendor == own.Vendor
	return e.Ref == own.Ref || sameBooking && (e.Destination != own.Destination || !e.Total.Decimal().Equal(own.Total.Decimal()))
}

// isNamedIn reports whether the books name the hand-over in its entry. They do not if it reached the ERP in another way, such
// as through a folder before the destination was connected directly.
func (h *Handover) isNamedIn(d *Destination) bool {
	kind, _, _ := strings.Cut(h.Place, " ")
	return d.Books.Source != "" && (kind == "" || kind == d.Kind)
}

// ownEntry returns the entry that stands for a booked invoice, or nil. Neither a file nor an entry that was booked by hand
// names its hand-over, so the closest one counts, and only a second is a copy.
func (h *Handover) ownEntry(d *Destination, entries []books.Entry) (own *books.Entry) {
	for i, e := range entries {
		switch {
		case h.created(e):
			return &entries[i]
		case !e.Foreign(), e.Destination != d.Name, h.overrules(e), h.State != Manual && (h.isNamedIn(d) || h.removed()):
		case e.Rule == billing.TransposedNumber && h.State != Manual: // it may be the entry of the invoice with that number
		case own == nil, own.Number != h.Ref.Number && e.Number == h.Ref.Number, e.Entry != "" && e.Entry == h.Entry.Number:
			own = &entries[i]
		}
	}
	return own
}

func (b *batch) findCopies(ctx context.Context) error {
	var list []*change
	var queries []books.Query
	for _, c := range b.changes {
		if c.Copies = nil; c.booked() && c.destination != nil {
			list = append(list, c)
			queries = append(queries, queryFor(c.destination, c.Document, &c.Ref))
		}
	}
	results, err := books.Search(ctx, b.tx, queries...)
	if err != nil {
		return err
	}
	for i, c := range list {
		own := c.ownEntry(c.destination, results[i].Entries)
		for _, e := range results[i].Entries {
			if e.Foreign() && !isRowOf(e, own) && !c.overrules(e) && !c.payment.ReleasedDespite(e) {
				text := books.Describe(e.Invoice)
				if e.Destination != c.Destination { // an export that covers several companies can hold the invoice's own entry
					text += " in the books of destination " + e.Destination
				}
				c.Copies = append(c.Copies, Copy{rivalOf(entryOf(e)), text})
			}
		}
		if own != nil && c.destination.Books.Source == "" && c.mayIncludeCopy(*own) {
			// This rival is not the entry as a whole, which still stands for the invoice once the copy is overruled.
			if rival := "total of " + rivalOf(entryOf(*own)); !slices.Contains(c.Overruled, rival) {
				c.Copies = append(c.Copies, Copy{rival, "a further amount in " + books.Describe(own.Invoice)})
			}
		}
		if !slices.Equal(c.Copies, c.before.Copies) {
			c.Since = c.now // a decision must refer to these copies
			if err := c.review(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// mayIncludeCopy reports whether the invoice's own entry is large enough to hold it twice. The reader of ledger files adds up
// rows that may be lines or copies, and only the invoice's total tells which they are.
func (h *Handover) mayIncludeCopy(own books.Entry) bool {
	booked, billed := own.Total.Decimal().Abs(), h.Ref.Total.Decimal().Abs()
	if own.ID != "" || own.Date != h.Ref.IssueDate || billed.IsZero() || booked.LessThanOrEqual(billed) {
		return false
	}
	if own.Currency == h.Ref.Currency { // rounding allows for a copy that was keyed without its tax
		return booked.DivRound(billed, 0).IntPart() > 1
	}
	return own.Currency == "" && booked.Mod(billed).IsZero() // another amount may be in the local currency
}

// describeCopies is the detail of the problem DuplicateEntry.
func (h *Handover) describeCopies() string {
	own := recordOf(&h.Ref)
	own.ID, own.Entry = h.Entry.ID, h.Entry.Number
	var copies []string
	for _, c := range h.Copies {
		copies = append(copies, c.Text)
	}
	return fmt.Sprintf("The ERP has this invoice as %s, and also has %s. If they are one debt, cancel the copy there or recover "+
		"its payment.", books.Describe(own), strings.Join(copies, " and "))
}

// overruleCopies applies an operator's statement that the copies have been dealt with.
func (h *Handover) overruleCopies() {
	for _, c := range h.Copies {
		h.Overruled = append(h.Overruled, c.Rival)
	}
	h.Copies = nil
}
