package payment

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/approval"
)

// This file applies a release to the supplier's other invoices. Each of them gets a decision of its own, so it stays
// released if the standing release ends, and an earlier release of the gateway treats it like any released invoice.

// standingID identifies the standing release that would cover a reason of x. Changing it orphans the stored ones.
func (a *assessment) standingID(x *Payment, r Reason) uuid.UUID {
	supplier := a.register[x.Document]
	names := supplier.Own
	if entry := supplier.Entry(); entry != nil {
		names = []string{suppliers.VendorAlias(entry.LastingNumber())}
	}
	scope := []string{a.partners[x.Partner].Organisation, x.LegalEntity, x.Partner, r.Code, r.Recurrence}
	const customVersion = 8 // RFC 9562
	return uuid.NewHash(sha256.New(), uuid.Nil, fmt.Appendf(nil, "%q %q", scope, names), customVersion)
}

// recurringReasons returns the reasons of an invoice that its release can accept for later invoices too.
func recurringReasons(e *Evidence, d *Decision) []Reason {
	if e.isReservedForPerson() {
		return nil
	}
	_, reasons := Decide(e) // the stored ones may come from a release that did not mark them
	return slices.DeleteFunc(reasons, func(r Reason) bool { return !r.CanRecur() || !d.accepts(r) })
}

// isReservedForPerson reports whether a restore or a later release of the gateway has left reasons that only a person can judge.
func (e *Evidence) isReservedForPerson() bool { return len(e.Inherited)+len(e.LaterReasons) > 0 }

// isAboveLimit reports whether the amount of x calls for a second person.
func (a *assessment) isAboveLimit(x *Payment) bool {
	return exceedsLimit(x, a.Organisation(a.partners[x.Partner].Organisation).ApprovalLimits)
}

// grantStanding stores a standing release for each reason, and has the partner's blocked invoices assessed again. An
// existing one is replaced only to add an approval.
func (a *assessment) grantStanding(x *Payment, reasons []Reason) {
	d := x.Decision
	for _, r := range reasons {
		a.writes.Queue(`
			insert into payment_standing_release as s
				(partner_id, release_id, organisation_id, supplier, code, reason, document_id, number, decided_by, approved_by, note,
				above_limit)
			values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12)
			on conflict (partner_id, release_id) do update
			set reason = $6, document_id = $7, number = $8, decided_by = $9, approved_by = $10, note = $11, above_limit = $12,
				created_at = now()
			where s.approved_by = '' and $10 <> '' or $12 and not s.above_limit or not (`+notWithdrawn+`)`,
			x.Partner, a.standingID(x, r), a.partners[x.Partner].Organisation, a.supplierName(x), r.Code, r.Text, x.Document,
			x.Number, d.By.Name, d.ApprovedBy, d.Note, d.ApprovedBy != "" && a.isAboveLimit(x))
	}
	a.writes.Queue(`update payment set due = true where `+blockedOf+` and not due`, []string{x.Partner})
}

// supplierName falls back on an alias, because many EDI invoices name their supplier only by an identifier.
func (a *assessment) supplierName(x *Payment) string {
	supplier := a.register[x.Document]
	switch entry := supplier.Entry(); {
	case entry != nil:
		return entry.Name
	case x.Supplier != "":
		return x.Supplier
	}
	return supplier.Own[0]
}

// awaitsFirstDecision reports whether no person has dealt with x, and nothing reserves it for one.
func awaitsFirstDecision(x *Payment, e *Evidence) bool {
	return x.Decision == nil && x.Proposal == nil && !x.WasReleased && !e.isReservedForPerson()
}

// applyStanding decides a blocked invoice again if standing releases cover all of its reasons. It reads nothing for
// any other invoice.
func (a *assessment) applyStanding(ctx context.Context, x *Payment, e *Evidence, status Status, reasons []Reason) (Status, []Reason, error) {
	if status != Blocked || !awaitsFirstDecision(x, e) {
		return status, reasons, nil
	}
	var ids []uuid.UUID
	for _, r := range reasons {
		if !r.CanRecur() {
			return status, reasons, nil
		}
		if id := a.standingID(x, r); !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	found, err := pgrows.All(ctx, a.tx, scanStanding, `
		select `+standingColumns+` from payment_standing_release s
		where partner_id = $1 and release_id = any ($2) and `+notWithdrawn+`
			and not exists (select from payment where document_id = $3 and release_declined)
		order by created_at desc, release_id`, x.Partner, ids, x.Document)
	if err != nil {
		return "", nil, fmt.Errorf("read the standing releases: %w", err)
	}
	blocked := *x
	blocked.Reasons = reasons
	lacksApproval := func(s StandingRelease) bool {
		approved := s.ApprovedBy != "" && (s.AboveLimit || !a.isAboveLimit(x))
		return !approved && a.needsSecondPerson(&blocked, e, approval.Person{Name: s.By})
	}
	if len(found) < len(ids) || slices.ContainsFunc(found, lacksApproval) {
		return status, reasons, nil
	}

	latest := found[0]
	covered := *e
	covered.Decision = &Decision{Action: Release, By: approval.Person{Name: latest.By}, At: a.now.UTC(), ApprovedBy: latest.ApprovedBy,
		Note: fmt.Sprintf("Standing release from invoice %s: %s", latest.Number, latest.Note), Accepted: reasons, StandingReleases: ids}
	status, reasons = Decide(&covered)
	if status == Released { // an invoice that has to wait gets no decision yet, so that a revocation still stops it
		x.Decision = covered.Decision
		e.Decision = covered.Decision
		a.writes.Queue(`update payment_standing_release set used_at = now() where partner_id = $1 and release_id = any ($2)`, x.Partner, ids)
	}
	return status, reasons, nil
}
