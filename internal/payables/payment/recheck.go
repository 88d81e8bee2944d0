package payment

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
)

// This file selects the invoices that a decision, a register load or a new configuration concerns. A blocked invoice
// stores digests of the evidence that it depends on, and a change marks the invoices that have one of its digests. A
// collision only causes a needless check.

func digestOf(parts ...string) int64 {
	sum := sha256.Sum256([]byte(strings.Join(parts, "\x00")))
	return int64(binary.BigEndian.Uint64(sum[:]))
}

// anyEntry is the search term of an invoice whose supplier can change with any entry of the register.
const anyEntry = "*"

func registerDigests(terms []string) (digests []int64) {
	for _, term := range terms {
		digests = append(digests, digestOf("register", term))
	}
	return digests
}

// relations returns digests of which two invoices share one if the status of either bears on the other, whichever was
// assessed first.
func (a *assessment) relations(x *Payment) []int64 {
	return slices.Concat([]int64{digestOf(x.Document.String())}, a.duplicateRelations(x), a.orderRelations(x))
}

// withheld is among the dependencies of every invoice that has not been released. Release 289dfa72 leaves them unchanged,
// so a released invoice with this mark was released by an old process, against the checks that it lacks.
const withheld = 0

// unverified computes Payment.Unverified.
const unverified = `(status = 'released' and depends_on @> '{0}') is true`

// dependencies returns the value of Payment.dependsOn.
func (a *assessment) dependencies(x *Payment) []int64 {
	digests := creditDependencies(a.invoices[x.Document])
	if x.Status != Released {
		digests = append(digests, withheld)
	}
	if x.Status != Blocked {
		return digests
	}
	terms := []string{anyEntry}
	if outcome := a.register[x.Document].Outcome; outcome == suppliers.Found || outcome == suppliers.Unknown {
		terms = a.register[x.Document].Terms()
	}
	digests = slices.Concat(digests, a.relations(x), a.claims[x.Document].all(), registerDigests(terms))
	slices.Sort(digests)
	return slices.Compact(digests)
}

// touch notes that evidence of the organisation of x has changed.
func (a *assessment) touch(x *Payment, digests []int64) {
	if len(digests) > 0 {
		organisation := a.partners[x.Partner].Organisation
		a.touched[organisation] = append(a.touched[organisation], digests...)
	}
}

// queueRechecks marks the invoices that the assessment's changes concern.
func (a *assessment) queueRechecks() {
	queueDue(&a.writes, slices.Collect(maps.Keys(a.recheck)))
	for organisation, digests := range a.touched {
		ids := partnerIDs(maps.Values(a.partners), organisation)
		queueBlocked(&a.writes, ids, slices.Compact(slices.Sorted(slices.Values(digests))))
	}
}

// blockedOf selects the blocked invoices of the partners in $1. The concatenation keeps the planner from reading all of
// their invoices.
const blockedOf = `attention and status = 'blocked' and partner_id || '' = any ($1)`

// queueBlocked marks the partners' blocked invoices that depend on one of the digests, or all of them if digests is nil.
// Earlier releases stored no dependencies.
func queueBlocked(b *pgx.Batch, ids []string, digests []int64) {
	b.Queue(`update payment set due = true where `+blockedOf+` and coalesce(nullif(depends_on, '{0}') && $2, true) and not due`,
		ids, digests)
}

// revisions identifies a partner's configuration and its organisation's register.
type revisions struct{ partner, register int64 }

// outdatedRevisions returns the revisions that the statuses of each partner reflect, unless they are the current ones.
func (b *batch) outdatedRevisions(ctx context.Context) (map[string]revisions, error) {
	stored := map[string]revisions{}
	for _, id := range b.claimed {
		stored[id] = revisions{-1, -1}
	}
	var id string
	var r revisions
	if err := pgrows.Each(ctx, b.tx, []any{&id, &r.partner, &r.register}, func() { stored[id] = r }, `
		select partner_id, partner_revision, register_revision from payment_cursor
		where partner_id = any ($1) and `+projection.ValidCursor, b.claimed); err != nil {
		return nil, fmt.Errorf("read the revisions of payment statuses: %w", err)
	}
	maps.DeleteFunc(stored, func(id string, r revisions) bool { return r == b.revisions[id] })
	return stored, nil
}

// queueRevisions marks the invoices that the changes after the outdated revisions concern, and records the current ones.
// writes must already store the cursors of those partners.
func (b *batch) queueRevisions(ctx context.Context, writes *pgx.Batch, outdated map[string]revisions) error {
	if len(outdated) == 0 {
		return nil
	}
	var ids, reconfigured []string
	var partner, register []int64
	reloaded := map[registerRevision][]string{}
	for id, old := range outdated {
		now := b.revisions[id]
		ids = append(ids, id)
		partner = append(partner, now.partner)
		register = append(register, now.register)
		if now.partner != old.partner {
			reconfigured = append(reconfigured, id)
		}
		if now.register != old.register {
			since := registerRevision{registerOf(b.partners[id], b.registers), old.register}
			if since.revision -= now.register &^ revisionMask; since.revision&^revisionMask != 0 { // it was another register
				since.revision = -1
			}
			reloaded[since] = append(reloaded[since], id)
		}
	}
	if reconfigured != nil {
		queueBlocked(writes, reconfigured, nil)
	}
	for since, ids := range reloaded {
		if err := b.queueRegisterRecheck(ctx, writes, since, ids); err != nil {
			return err
		}
	}
	writes.Queue(`
		update payment_cursor set partner_revision = ($2::int8[])[array_position($1, partner_id)],
			register_revision = ($3::int8[])[array_position($1, partner_id)]
		where partner_id = any ($1::text[])`, ids, partner, register)
	return nil
}

type registerRevision struct {
	organisation string
	revision     int64
}

// queueRegisterRecheck marks the partners' blocked and unpaid invoices whose supplier has changed in the register
// after a revision, and the blocked ones that a changed entry may now fit.
func (b *batch) queueRegisterRecheck(ctx context.Context, writes *pgx.Batch, since registerRevision, ids []string) error {
	terms, all, err := suppliers.TermsChangedSince(ctx, b.tx, since.organisation, since.revision)
	if err != nil {
		return err
	}
	if all {
		queueBlocked(writes, ids, nil)
	} else {
		queueBlocked(writes, ids, registerDigests(append(terms, anyEntry)))
	}
	const open = `(
		select document_id, vendor_number from payment
		where partner_id = any ($1) and received_at > $2 and vendor_number is not null and status = 'released'
		union all
		select document_id, vendor_number from (select * from payment where ` + blockedOf + ` offset 0) as blocked
		where vendor_number is not null) as open`
	recent := b.Now().Add(-registerHorizon)
	isFirstLoad := since.revision == 0 && b.registers[since.organisation] > 0
	if isFirstLoad { // the invoices so far have no vendor number by which a change could find them
		const unregistered = `partner_id = any ($1) and received_at > $2 and vendor_number is null`
		if err := queueUnpaid(ctx, b.tx, writes, b.Now().Add(-changeGrace), unregistered, ids, recent); err != nil {
			return err
		}
	}
	numbers, err := pgrows.All(ctx, b.tx, pgx.RowTo[string], `select distinct vendor_number from `+open, ids, recent)
	if err != nil {
		return fmt.Errorf("find the suppliers of invoices: %w", err)
	}
	if len(numbers) > 0 {
		numbers, err = suppliers.ChangedSince(ctx, b.tx, since.organisation, since.revision, numbers)
	}
	if err != nil || len(numbers) == 0 {
		return err
	}
	writes.Queue(`update payment set due = true where `+blockedOf+` and vendor_number || '' = any ($2) and not due`, ids, numbers)
	const ofVendors = `partner_id = any ($1) and received_at > $2 and vendor_number is not null and vendor_number = any ($3)`
	if err := queueUnpaid(ctx, b.tx, writes, b.Now().Add(-changeGrace), ofVendors, ids, recent, numbers); err != nil {
		return err
	}
	blocked, err := suppliers.BlockedAmong(ctx, b.tx, since.organisation, numbers)
	if err != nil || len(blocked) == 0 {
		return err
	}
	return queueUnpaid(ctx, b.tx, writes, b.Now().Add(-blockGrace), ofVendors, ids, recent, blocked)
}
