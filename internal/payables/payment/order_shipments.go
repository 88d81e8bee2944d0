package payment

import (
	"context"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/debt"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/store/documents"
)

// This file loads the other invoices of an invoice's shipments, under every name of their despatch advices, for
// matching.BalanceShipments. It runs no statement for an invoice without an advice.

// maxSharingInvoices is the number of other invoices that can be added up with an invoice.
const maxSharingInvoices = 200

// shipmentBalance is the balance of an invoice's shipments. It has warnings only if no other check reports the excess.
type shipmentBalance struct {
	chain.Balance
	purged string      // the number of another invoice whose quantities are no longer known
	others []uuid.UUID // whose statuses it depends on
}

// shipmentBalancer finds the balances for a batch.
type shipmentBalancer struct {
	*assessment
	subjects []*balanceSubject
	loaded   map[uuid.UUID]*documents.Stored // the other invoices and credit notes, with their detail
}

type balanceSubject struct {
	*Payment
	invoice    *matching.Unlinked
	lacksOrder bool
	bills      []*storedBill // the other invoices, and then their credit notes
	crowded    bool          // bills omits the oldest invoices
}

// dependsOnBalance reports whether the invoice has yet to be released, and has no order that limits it.
func (s *balanceSubject) dependsOnBalance() bool { return s.lacksOrder && !s.invoice.Released }

// run returns the balances by invoice. batch holds the statuses that are being decided.
func (b *shipmentBalancer) run(ctx context.Context, batch []*Payment) (map[uuid.UUID]shipmentBalance, error) {
	if err := b.findInvoices(ctx); err != nil || len(b.subjects) == 0 {
		return nil, err
	}
	if err := b.findCreditNotes(ctx); err != nil {
		return nil, err
	}
	if err := b.load(ctx, batch); err != nil {
		return nil, err
	}
	list := make([]matching.SharedShipment, len(b.subjects))
	resolved := map[uuid.UUID]*matching.Unlinked{}
	for i, s := range b.subjects {
		list[i].Invoice = s.invoice
		for _, k := range b.countedBefore(s) {
			if resolved[k.Document] == nil {
				resolved[k.Document] = &matching.Unlinked{Invoice: b.loaded[k.Document], Supplier: s.invoice.Supplier, Bill: k.Bill,
					Routes: s.invoice.Routes, Released: k.MayBePaid, Overlaps: true}
			}
			list[i].Others = append(list[i].Others, resolved[k.Document])
		}
	}
	results, err := matching.BalanceShipments(ctx, b.tx, b.comparisons, b.partners, list)
	if err != nil {
		return nil, err
	}
	balances := map[uuid.UUID]shipmentBalance{}
	for i, s := range b.subjects {
		balance := shipmentBalance{Balance: results[i]}
		balance.Incomplete = (balance.Incomplete || s.crowded) && s.dependsOnBalance()
		if !s.lacksOrder || b.areDuplicates(s, list[i].Others) {
			balance.Warnings = nil
		}
		balance.SeparateLoad = balance.SeparateLoad && s.lacksOrder // otherwise its order assigns the loads
		for _, other := range s.bills {
			balance.others = append(balance.others, other.document)
			if b.isPurgedBefore(s, other) {
				balance.purged = other.Number
			}
		}
		balances[s.Document] = balance
	}
	return balances, nil
}

// findInvoices sets the bills of the subjects, and removes the subjects that have none.
func (b *shipmentBalancer) findInvoices(ctx context.Context) error {
	var invoices []*matching.Unlinked
	for _, s := range b.subjects {
		invoices = append(invoices, s.invoice)
	}
	if err := matching.FindAdvices(ctx, b.tx, b.comparisons, b.partners, invoices); err != nil {
		return err
	}
	b.subjects = slices.DeleteFunc(b.subjects, func(s *balanceSubject) bool { return s.invoice.ShipmentNames() == nil })
	searches := make([]search, len(b.subjects))
	for i, s := range b.subjects {
		searches[i] = search{s.Document, b.stored[s.Document]}
	}
	found, _, err := b.probeInFull(ctx, searches, func(i int, organisation, supplier string) []int64 {
		return billing.DeliveryProbes(organisation, supplier, b.subjects[i].invoice.ShipmentNames())
	})
	if err != nil {
		return err
	}
	for i, s := range b.subjects {
		for _, duplicate := range b.similar[s.Document].duplicates {
			found[i] = append(found[i], duplicate.document)
		}
	}
	candidates, err := b.readCandidates(ctx, searches, found)
	if err != nil {
		return err
	}
	for i, s := range b.subjects {
		bills := slices.DeleteFunc(candidates[i], func(c *storedBill) bool { return !billing.QuantitiesAddUp(c.Bill, s.invoice.Bill) })
		s.crowded = len(bills) > maxSharingInvoices
		s.bills = bills[max(0, len(bills)-maxSharingInvoices):]
	}
	b.subjects = slices.DeleteFunc(b.subjects, func(s *balanceSubject) bool { return len(s.bills) == 0 })
	return nil
}

// findCreditNotes adds the credit notes for the subjects and their other invoices.
func (b *shipmentBalancer) findCreditNotes(ctx context.Context) error {
	var searches []search
	places := map[*storedBill]int{}
	for _, s := range b.subjects {
		for _, other := range s.bills {
			if _, known := places[other]; !known {
				places[other] = len(searches)
				searches = append(searches, search{s.Document, other})
			}
		}
	}
	candidates, err := b.findCandidates(ctx, searches)
	if err != nil {
		return err
	}
	for _, s := range b.subjects {
		credits := slices.Clone(b.similar[s.Document].credits)
		for _, other := range s.bills {
			for _, c := range candidates[places[other]] {
				if c.Credits(other.Bill) && !slices.Contains(credits, c) {
					credits = append(credits, c)
				}
			}
		}
		s.bills = append(s.bills, credits...)
	}
	return nil
}

// load reads the headers and statuses of the subjects' bills.
func (b *shipmentBalancer) load(ctx context.Context, batch []*Payment) error {
	var refs documents.Refs
	for _, s := range b.subjects {
		for _, other := range s.bills {
			refs = append(refs, documents.Ref{Partner: other.partner, ID: other.document})
		}
	}
	refs = refs.Distinct()
	headers, err := refs.Load(ctx, b.tx, documents.WithDetail)
	if err != nil {
		return err
	}
	b.loaded = map[uuid.UUID]*documents.Stored{}
	for i := range headers {
		h := &headers[i]
		b.loaded[h.ID] = h
		if b.headers[h.ID] == nil {
			b.headers[h.ID] = h
		}
	}
	_, ids := refs.Arrays()
	statuses, err := readPayments(ctx, b.tx, ids)
	for _, x := range append(statuses, batch...) {
		b.others[x.Document] = x
	}
	return err
}

// isPurgedBefore reports whether a purged invoice leaves the balance of s unknown, and no other check allows for that. A
// purge takes no release back.
func (b *shipmentBalancer) isPurgedBefore(s *balanceSubject, other *storedBill) bool {
	purgedInvoice := b.loaded[other.document] == nil && !other.IsCredit()
	return purgedInvoice && s.dependsOnBalance() && !slices.Contains(b.similar[s.Document].duplicates, other)
}

// countedBefore omits purged invoices, whose quantities are no longer known.
func (b *shipmentBalancer) countedBefore(s *balanceSubject) []*debt.Known {
	var known []debt.Known
	for _, other := range s.bills {
		if b.loaded[other.document] != nil {
			known = append(known, b.knownOf(s.Payment, s.invoice.Invoice, other))
		}
	}
	return debt.CountedBefore(debt.Invoice{Bill: s.invoice.Bill}, known)
}

// areDuplicates reports whether the duplicate check judges s against each of the other invoices.
func (b *shipmentBalancer) areDuplicates(s *balanceSubject, others []*matching.Unlinked) bool {
	isUnjudged := func(u *matching.Unlinked) bool {
		return !u.Bill.IsCredit() && !slices.Contains(b.similar[s.Document].duplicates, b.stored[u.Invoice.ID])
	}
	return b.checksDuplicates(s.Payment) && !slices.ContainsFunc(others, isUnjudged)
}
