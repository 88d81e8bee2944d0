package erp

// This file finds an entry of the ERP that may be the same invoice, immediately before a delivery.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/books"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
)

// HasOtherEntry reports whether the ERP has another entry that may be the same invoice as a document, and that no operator
// has declared to be a different one.
func (s *Store) HasOtherEntry(ctx context.Context, document uuid.UUID) (bool, error) {
	handovers, err := s.Of(ctx, document)
	return slices.ContainsFunc(handovers, func(h *Handover) bool { return h.hasRival() || len(h.Copies) > 0 }), err
}

// recordOf returns a hand-over's invoice as the ERP would list it.
func recordOf(ref *adapter.Ref) *ledger.Invoice {
	x := &ledger.Invoice{Vendor: ledger.Vendor{Number: ref.VendorNumber, Name: ref.Supplier}, Number: ref.Number,
		Date: ref.IssueDate, Currency: ref.Currency, Total: ref.Total}
	if ref.Credit && !ref.Overpaid && x.Total.Valid() {
		x.Total = model.Neg(x.Total)
	}
	return x
}

func queryFor(d *Destination, document uuid.UUID, ref *adapter.Ref) books.Query {
	x := recordOf(ref)
	bill := billing.OfEntry(billing.Entry{Number: x.Number, Date: x.Date, Currency: x.Currency, Amount: x.Total, Received: true})
	return books.Query{Document: document, Organisation: d.Organisation, Aliases: books.AliasesOf(x.Vendor), Bill: bill}
}

func entryOf(e books.Entry) adapter.Entry {
	return adapter.Entry{ID: cmp.Or(e.ID, fmt.Sprintf("%x", uint64(e.Ref))), Number: cmp.Or(e.Entry, e.Number), Total: e.Total,
		Currency: e.Currency}
}

// overrules reports whether an operator has declared an entry to be another invoice. A draft's number may have changed since.
func (h *Handover) overrules(e books.Entry) bool {
	id := rivalOf(adapter.Entry{ID: entryOf(e).ID}) + " "
	return slices.ContainsFunc(h.Overruled, func(rival string) bool { return strings.HasPrefix(rival+" ", id) })
}

// withOtherEntry completes the result of a lookup from the books, if the ERP has no live entry of the hand-over itself.
func (s *Store) withOtherEntry(ctx context.Context, d *Destination, document uuid.UUID, ref *adapter.Ref, r adapter.Result,
) (adapter.Result, error) {
	refused := r.Presence == adapter.Found && r.Entry.Status == documents.Refused && r.Other == nil
	unsent := (r.Presence == adapter.CannotTell || r.Presence == adapter.Repeatable) && ref.Attempted.IsZero()
	if ref.Advice || !d.Books.InUse() && s.booksSource(d) == "" || !refused && !unsent && r.Presence != adapter.Absent {
		return r, nil
	}
	ctx, cancel := context.WithTimeout(ctx, adapter.Timeout)
	defer cancel()
	entries, err := s.currentEntries(ctx, d, queryFor(d, document, ref), ref)
	if err != nil || len(entries) == 0 {
		return r, err
	}
	if entries, err = s.unexplained(ctx, document, ref, entries); err != nil {
		return r, adapter.InvoiceOnly(err)
	}
	switch {
	case len(entries) == 0:
	case refused:
		r.Other = new(entryOf(entries[0]))
	default:
		r = adapter.Result{Presence: adapter.Other, Entry: entryOf(entries[0])}
	}
	return r, nil
}

// currentEntries answers a query from the stored books, and from the changes in the ERP since they were read.
func (s *Store) currentEntries(ctx context.Context, d *Destination, q books.Query, ref *adapter.Ref) ([]books.Entry, error) {
	results, err := books.Search(ctx, s.Pool, q)
	if err != nil {
		return nil, adapter.InvoiceOnly(err)
	}
	entries := results[0].Entries
	switch source := s.booksSource(d); {
	case source == "":
		return entries, nil
	case source != d.Books.Source || d.Books.ReadAt.IsZero():
		return nil, adapter.InvoiceOnly(errors.New("the books of the ERP have not been read yet"))
	}
	a, err := s.open(d)
	if err != nil {
		return nil, err
	}
	reader := a.(adapter.BooksReader)
	drop := func(ids ...string) {
		entries = slices.DeleteFunc(entries, func(e books.Entry) bool { return e.Destination == d.Name && slices.Contains(ids, e.ID) })
	}
	// After a restore, the gateway may not know all of its own entries.
	query := adapter.BooksQuery{Kind: ledger.Invoices, Since: s.changedSince(d), Foreign: ref.Attempted.Before(d.Books.ReadAt)}
	for more := true; more; more = query.After != "" {
		page, err := readChanges(ctx, reader, query)
		if err != nil {
			return nil, err
		}
		drop(page.Removed...)
		for _, record := range page.Records {
			entry, same := q.Compare(d.Name, record.(*ledger.Invoice))
			if drop(entry.ID); same {
				entries = append(entries, entry)
			}
		}
		query.After = page.Next
	}
	var drafts []string
	for _, e := range entries {
		if e.Destination == d.Name && e.Status == ledger.Draft {
			drafts = append(drafts, e.ID)
		}
	}
	if len(drafts) > 0 {
		drafts, err = reader.Deleted(ctx, drafts)
		drop(drafts...)
	}
	return entries, err
}

// readChanges makes one request for the deliveries of a group.
func readChanges(ctx context.Context, reader adapter.BooksReader, q adapter.BooksQuery) (adapter.BooksPage, error) {
	return adapter.Gather(ctx, adapter.StepChanges, fmt.Sprint(q.Foreign, q.After), q.Since,
		func(ctx context.Context, since []time.Time) (adapter.BooksPage, error) {
			q.Since = slices.MinFunc(since, time.Time.Compare)
			return reader.ReadBooks(ctx, q)
		})
}

// unexplained omits the entries that an operator has seen, and those of known hand-overs, whose invoices the payment
// decision has compared in full.
func (s *Store) unexplained(ctx context.Context, document uuid.UUID, ref *adapter.Ref, entries []books.Entry) ([]books.Entry, error) {
	keys := []uuid.UUID{ref.Key}
	for _, e := range entries {
		keys = append(keys, e.Key, e.Handover)
	}
	handovers, err := pgrows.All(ctx, s.Pool, scanHandover, `select `+handoverColumns+` from erp_handover where document_key = any ($1)`, keys)
	if err != nil {
		return nil, fmt.Errorf("read the hand-overs of ERP entries: %w", err)
	}
	payments, err := payment.Read(ctx, s.Pool, document)
	return slices.DeleteFunc(entries, func(e books.Entry) bool {
		return e.Document != uuid.Nil || len(payments) > 0 && payments[0].ReleasedDespite(e) ||
			slices.ContainsFunc(handovers, func(h *Handover) bool { return h.created(e) || h.Document == document && h.overrules(e) })
	}), err
}

// created reports whether an entry is known to come from the hand-over.
func (h *Handover) created(e books.Entry) bool {
	if e.Handover != uuid.Nil {
		return e.Handover == h.Ref.ID || slices.Contains(h.Retired, e.Handover)
	}
	return e.Document == h.Document || e.Destination == h.Destination && e.ID != "" && e.ID == h.Entry.ID
}
