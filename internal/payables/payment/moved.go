package payment

import (
	"context"
	"maps"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/payables/books"
	"github.com/edigw/edigw/internal/payables/buyer"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// This file keeps the move of a partner to another organisation from releasing an invoice.

func hasBelongedTo(p *partners.Partner, organisation string) bool {
	return p.Organisation == organisation || slices.Contains(p.FormerOrganisations, organisation)
}

// shareOrganisation reports whether the invoices of either partner may be copies of the other's.
func shareOrganisation(p, q *partners.Partner) bool {
	return hasBelongedTo(q, p.Organisation) ||
		slices.ContainsFunc(p.FormerOrganisations, func(id string) bool { return hasBelongedTo(q, id) })
}

// registerOf returns the organisation whose register applies to p. A partner keeps its former register until its new
// organisation loads one.
func registerOf(p *partners.Partner, revisions map[string]int64) string {
	for _, id := range p.FormerOrganisations {
		if revisions[p.Organisation] == 0 && revisions[id] > 0 {
			return id
		}
	}
	return p.Organisation
}

// revisionMask selects the revision from a result of registerVersion.
const revisionMask = 1<<32 - 1

// registerVersion returns the revision of the register that applies to p. After a move, its high bits name that register.
func registerVersion(p *partners.Partner, revisions map[string]int64) int64 {
	id := registerOf(p, revisions)
	if p.FormerOrganisations == nil {
		return revisions[id]
	}
	return digestOf(id)&^revisionMask | revisions[id]
}

// findSuppliers sets a.register.
func (a *assessment) findSuppliers(ctx context.Context, invoices []documents.Stored) (err error) {
	var revisions map[string]int64
	queries := make([]suppliers.Query, len(invoices))
	for i := range invoices {
		p := a.partners[invoices[i].Partner]
		if revisions == nil && p.FormerOrganisations != nil {
			if revisions, err = suppliers.Revisions(ctx, a.tx); err != nil {
				return err
			}
		}
		queries[i] = suppliers.QueryFor(p, &invoices[i].Document)
		queries[i].Organisation = registerOf(p, revisions)
	}
	matches, err := suppliers.Resolve(ctx, a.tx, queries)
	for i, m := range matches {
		m.Organisation = a.partners[invoices[i].Partner].Organisation
		a.register[invoices[i].ID] = m
	}
	return err
}

// carryTrust makes the accounts, payees and assignments that a former organisation knows for a supplier count in the
// current one. They are not copied, so that rejecting their invoice still withdraws them.
func (a *assessment) carryTrust(ctx context.Context) error {
	var former, current []int64
	payeeDigests := func(c claims) []int64 {
		uses := slices.Concat(c.accounts, c.banks(), c.remitTo, c.payee)
		return slices.Concat(holders(uses), destinations(uses), c.assignments, c.factorAccounts())
	}
	for id, d := range a.invoices {
		supplier := a.register[id]
		for _, supplier.Organisation = range a.partners[d.Partner].FormerOrganisations {
			former = append(former, payeeDigests(claimsOf(supplier, &d.Document, a.facts[id]))...)
			current = append(current, payeeDigests(a.claims[id])...)
		}
	}
	if former == nil {
		return nil
	}
	k, err := readKnowledge(ctx, a.tx, former, slices.Clone(former))
	if err != nil {
		return err
	}
	a.recordUse(k)
	for i, digest := range former {
		if k.has(digest) {
			a.trust.known[current[i]] = true
			a.trust.assignments[current[i]] = append(a.trust.assignments[current[i]], k.assignments[digest]...)
		} else if slices.Contains(k.flagged, digest) {
			a.trust.flagged = append(a.trust.flagged, current[i])
		}
	}
	return nil
}

// gatherFormer sets a.former to the reasons that the orders and ERP records of former organisations give. It follows
// gatherOrders and gatherBooks.
func (a *assessment) gatherFormer(ctx context.Context, list []*Payment) error {
	moved := map[string][]*documents.Stored{}
	for _, x := range list {
		if d := a.invoices[x.Document]; d != nil && !x.WasReleased {
			for _, organisation := range a.partners[x.Partner].FormerOrganisations {
				moved[organisation] = append(moved[organisation], d)
			}
		}
	}
	a.former = map[uuid.UUID][]Reason{}
	for _, organisation := range slices.Sorted(maps.Keys(moved)) {
		if err := a.checkIn(ctx, organisation, moved[organisation]); err != nil {
			return err
		}
	}
	return nil
}

// checkIn looks up invoices as if their partners had not left an organisation.
func (a *assessment) checkIn(ctx context.Context, organisation string, invoices []*documents.Stored) error {
	unmoved := maps.Clone(a.partners)
	var lookups []suppliers.Query
	for _, d := range invoices {
		p := *a.partners[d.Partner]
		p.Organisation = organisation
		unmoved[p.ID] = &p
		lookups = append(lookups, suppliers.QueryFor(&p, &d.Document))
	}
	register, err := suppliers.Resolve(ctx, a.tx, lookups) // each organisation has its own vendor numbers
	if err != nil {
		return err
	}
	var queries []books.Query
	var unlinked []*matching.Unlinked
	for i, d := range invoices {
		supplier, v := register[i], a.verdicts[d.ID]
		queries = append(queries, books.Query{Document: d.ID, Organisation: organisation, Aliases: supplier.All,
			Registered: supplier.Entry(), Bill: a.bills[d.ID], Orders: v.Result == chain.OrderUnknown})
		if own, found := a.unlinked[d.ID]; found && own.Result == v.Result && len(own.Warnings) == 0 {
			entity, _ := buyer.Identify(a.Organisation(organisation), &d.Document) // each also has its own legal entities
			unlinked = append(unlinked, &matching.Unlinked{Invoice: d, Supplier: supplier, Verdict: v, Bill: a.bills[d.ID],
				Entity: entity.ID})
		}
	}
	if err := matching.Investigate(ctx, a.tx, a.comparisons, unmoved, unlinked); err != nil {
		return err
	}
	for _, u := range unlinked {
		id := u.Invoice.ID
		a.former[id] = append(a.former[id], checkFormerOrders(organisation, u.Verdict.Candidates)...)
		u.Verdict.Candidates = a.unlinked[id].Candidates
		a.unlinked[id] = u.Verdict
	}
	results, err := books.Search(ctx, a.tx, queries...)
	for i, result := range results {
		e := &Evidence{Invoice: invoices[i]}
		e.Entries = slices.DeleteFunc(result.Entries, func(entry books.Entry) bool { return !entry.Foreign() })
		for _, destination := range slices.Sorted(maps.Keys(result.Blocks)) {
			e.VendorBlock = result.Blocks[destination]
		}
		a.former[e.Invoice.ID] = slices.Concat(a.former[e.Invoice.ID], checkEntries(e), checkERPBlock(e))
		hasOrders := slices.ContainsFunc(a.books, func(b books.Books) bool { return b.ThreeWay && b.Destination == result.OrdersIn })
		if hasOrders && !e.isCredit() && a.unlinked[e.Invoice.ID].Result != chain.NotCompared {
			a.former[e.Invoice.ID] = append(a.former[e.Invoice.ID], because(OrderNotCompared,
				"Its order is unknown, and the ERP of the former organisation %s has orders for this supplier. Compare it there.", organisation)...)
		}
	}
	return err
}

// addMoveEvidence keeps the reasons of an invoice that another organisation has checked, until an operator decides.
func (a *assessment) addMoveEvidence(x *Payment, e *Evidence) {
	e.Doubts = slices.Clone(a.former[x.Document])
	if x.Status != Released && a.stored[x.Document].organisation != a.partners[x.Partner].Organisation {
		e.inherit(x.Reasons, x.Since)
	}
}
