package payment

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/checks"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// assignment records that a supplier's invoices from a date on are payable to a factor, or with an empty factor to the
// supplier again. Confirming a payee makes one, and rejecting that invoice removes it.
type assignment struct {
	from, factor string
	document     uuid.UUID
	inherited    bool // see inheritAssignments
}

// assignmentOn returns the supplier's assignment for an invoice date, or nil.
func (k *knowledge) assignmentOn(c claims, date string) (latest *assignment) {
	for _, digest := range c.assignments {
		for _, x := range k.assignments[digest] {
			if x.from <= date && (latest == nil || x.from+x.document.String() > latest.from+latest.document.String()) {
				latest = &x
			}
		}
	}
	return latest
}

// factorAccounts returns the digests that mark the invoice's accounts as a factor's.
func (c claims) factorAccounts() (digests []int64) {
	for _, account := range c.facts.Accounts() {
		digests = append(digests, c.digest("factor account", account))
	}
	return digests
}

// bypassedAssignment returns the supplier's assignment if the invoice asks for payment to someone else.
func (k *knowledge) bypassedAssignment(c claims, date string) *assignment {
	current := k.assignmentOn(c, date)
	if current == nil {
		return nil
	}
	payee, accounts := c.facts.ThirdPartyPayee(), c.factorAccounts()
	follows := sameName(payee, current.factor) || payee == "" && len(accounts) > 0
	for _, digest := range accounts {
		follows = follows && k.has(digest) == (current.factor != "")
	}
	if follows {
		return nil
	}
	return current
}

// confirmAssignment records the payee of x, which an operator has confirmed, for the supplier's later invoices.
func (a *assessment) confirmAssignment(x *Payment, e *Evidence) {
	c := a.claims[x.Document]
	next := assignment{from: e.date(), factor: c.facts.ThirdPartyPayee(), document: x.Document}
	if !x.Has(UnconfirmedPayee) || next.factor == "" && e.Bypassed == nil {
		return
	}
	if next.factor == "" && slices.ContainsFunc(c.factorAccounts(), a.trust.has) {
		return // it still names an account of the factor, so it does not end the assignment
	}
	a.trust.assign(&a.writes, x.Partner, c, next)
	a.touch(x, c.assignments)
	queueLaterReleases(&a.writes, a.partners, x)
}

func (k *knowledge) assign(writes *pgx.Batch, partner string, c claims, next assignment) {
	if next.factor != "" {
		k.learn(partner, next.document, c.factorAccounts())
	}
	for _, digest := range c.assignments {
		k.assignments[digest] = append(k.assignments[digest], next)
	}
	writes.Queue(`
		insert into payment_trust (partner_id, document_id, digest, valid_from, factor, inherited)
		select $1, $2, unnest($3::int8[]), $4, $5, $6 on conflict do nothing`,
		partner, next.document, c.assignments, next.from, next.factor, next.inherited)
}

// inheritAssignments records the factors of the invoices that an earlier release has released, or stored without a status.
func (b *batch) inheritAssignments(ctx context.Context, invoices []documents.Stored) error {
	var factored []*documents.Stored
	var queries []suppliers.Query
	for i := range invoices {
		if d := &invoices[i]; d.Live && Assessed(d) && factsOf(&d.Document).ThirdPartyPayee() != "" {
			factored = append(factored, d)
			queries = append(queries, suppliers.QueryFor(b.partners[d.Partner], &d.Document))
		}
	}
	resolved, err := suppliers.Resolve(ctx, b.tx, queries)
	if err != nil || len(factored) == 0 {
		return err
	}
	all := make([]claims, len(factored))
	var digests []int64
	var ids []uuid.UUID
	for i, d := range factored {
		all[i] = claimsOf(resolved[i], &d.Document, factsOf(&d.Document))
		digests = append(digests, all[i].all()...)
		ids = append(ids, d.ID)
	}
	k, errTrust := readKnowledge(ctx, b.tx, digests, nil)
	statuses, errStatuses := readPayments(ctx, b.tx, ids)
	began, _, errStart := readStart(ctx, b.tx)
	if err := errors.Join(errTrust, errStatuses, errStart); err != nil {
		return err
	}
	var writes pgx.Batch
	for i, d := range factored {
		e, c := &Evidence{Invoice: d}, all[i]
		released := d.PostedAt().Before(began) && e.finding(checks.NewBankAccount) == nil ||
			slices.ContainsFunc(statuses, func(x *Payment) bool { return x.Document == d.ID && x.Status == Released })
		if released && c.assignments != nil && (k.assignmentOn(c, e.date()) == nil || k.bypassedAssignment(c, e.date()) != nil) {
			k.assign(&writes, d.Partner, c, assignment{e.date(), c.facts.ThirdPartyPayee(), d.ID, true})
		}
	}
	k.queueLearned(&writes)
	if err := b.tx.SendBatch(ctx, &writes).Close(); err != nil {
		return fmt.Errorf("record the factors of earlier invoices: %w", err)
	}
	return nil
}

// queueLaterReleases marks the released invoices that the supplier of x has sent after it, through any partner.
func queueLaterReleases(b *pgx.Batch, all map[string]*partners.Partner, x *Payment) {
	b.Queue(`
		update payment set due = true
		where partner_id = any ($1) and document_id > $2 and status = 'released'
			and (supplier = $3 and (supplier <> '' or partner_id = $4) or vendor_number = $5)`,
		partnerIDs(maps.Values(all), all[x.Partner].Organisation), x.Document, x.Supplier, x.Partner, x.vendorNumber)
}
