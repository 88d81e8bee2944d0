package payment

import (
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/checks"
	"github.com/edigw/edigw/internal/doc/debt"
	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/store/documents"
)

// This file converts the loaded bills and statuses into the input of debt.Judge. It has no rules.

// addDuplicateEvidence needs the order evidence in e.
func (a *assessment) addDuplicateEvidence(x *Payment, e *Evidence) {
	d, own, similar := e.Invoice, a.stored[x.Document], a.similar[x.Document]
	if d.Supersedes != nil {
		if old := a.others[*d.Supersedes]; old != nil && old.WasReleased && old.Key != d.Key && !a.followsReversal(x, old) {
			e.Debt.Replaces = &debt.Known{Document: old.Document, Number: old.Number}
		}
	}
	onReceipt := e.finding(checks.PossibleDuplicate)
	e.TwinCompared = slices.ContainsFunc(similar.twins, func(t *storedBill) bool {
		// Of two concurrent deliveries, the later one may commit first, and the finding then names it.
		named := onReceipt != nil && onReceipt.Message == posting.TwinText(t.Number)
		return t.Number != d.Number && (named || a.other(x, t.document, "").Earlier)
	})
	if own.releasedEarlier && (x.Status == Released || !x.Has(PossibleDuplicate)) { // an upgrade takes no release back
		e.TwinCompared = true
		return
	}
	e.ListedBy = similar.listedBy
	e.Debt.Bill = own.Bill
	e.Debt.FirstVersion = d.Revision == 1 && d.Supersedes == nil
	e.Debt.Passed = x.passed()
	e.Debt.Accepted = x.waitsAfterRelease()
	e.Debt.OrderCompared = e.Order != chain.NoOrder && e.Order != chain.OrderUnknown
	balance := a.balances[x.Document]
	e.Debt.SeparateLoad = a.verdicts[x.Document].SeparateLoad || balance.SeparateLoad
	e.Debt.OnlyResends = !a.checksDuplicates(x)
	e.Debt.Imported = a.imported[x.Document]
	e.Debt.Crowded = slices.Contains(a.crowded, x.Document)
	for _, r := range x.Reasons {
		if r.Code == PossibleDuplicate && r.Twice {
			e.Unrefuted = append(e.Unrefuted, r)
		}
	}
	for _, b := range similar.judged() {
		k := a.knownOf(x, d, b)
		k.Despatched = slices.Contains(balance.Beside, b.document)
		k.OtherEntity = slices.Contains(similar.readdressed, b) && x.mayHaveOtherEntity(a.legalEntityOf(b))
		e.Known = append(e.Known, k)
	}
}

// followsReversal reports whether the entry of old is certain to leave the ERP before its replacement x is booked. The ERP
// has reported that entry as unpaid or reversed, and a destination holds x back for as long as it remains.
func (a *assessment) followsReversal(x, old *Payment) bool {
	header := a.headers[old.Document]
	if header == nil || header.Report == nil {
		return false
	}
	blockedForIt := slices.ContainsFunc(x.Reasons, func(r Reason) bool { return r.Rule == debt.ReplacesReleased })
	unpaid := header.Report.Is == documents.Posted || header.Report.Is == documents.Refused
	heldBack := x.passed() || a.route != nil && a.route(a.partners[x.Partner], x.LegalEntity).Destination != ""
	return unpaid && heldBack && !blockedForIt
}

// judged returns the bills for debt.Judge, oldest first. The readdressed ones come last, in the order of their search,
// because that order decides which of them a reason names.
func (s *similarBills) judged() []*storedBill {
	list := slices.Concat(s.deducted, s.credits, s.creditable, s.deposits, s.finals, s.overtaking, s.duplicates)
	slices.SortFunc(list, func(a, b *storedBill) int { return slices.Compare(a.document[:], b.document[:]) })
	list = slices.Compact(list)
	for _, b := range s.readdressed {
		if !slices.Contains(list, b) {
			list = append(list, b)
		}
	}
	return list
}

// knownOf describes a stored or purged bill in relation to the invoice d, whose status is x.
func (a *assessment) knownOf(x *Payment, d *documents.Stored, b *storedBill) debt.Known {
	o := a.other(x, b.document, b.Number)
	return debt.Known{Bill: b.Bill, Document: b.document, Number: o.Number, State: a.stateOf(o), Key: a.compareKeys(d, b),
		Earlier: o.Earlier, MayBePaid: o.MayBePaid, Dismissed: o.Rejected}
}

func (a *assessment) stateOf(o Other) debt.State {
	header, status := a.headers[o.Document], a.others[o.Document]
	predatesStatuses := status == nil && o.Earlier
	switch {
	case header != nil && !header.Live:
		return debt.Ended
	case status != nil && status.Status == Rejected:
		return debt.Rejected
	case header == nil: // it was purged without a record, and may have ended before
		return debt.Open
	case predatesStatuses, status != nil && status.Status == Released:
		return debt.Released
	}
	return debt.Open
}

func (a *assessment) compareKeys(d *documents.Stored, b *storedBill) debt.Key {
	o := a.headers[b.document]
	switch {
	case o == nil:
		return debt.KeyUnknown
	case o.Key == d.Key:
		return debt.EqualKey
	case o.Partner == d.Partner && d.PostedAt().Sub(o.PostedAt()).Abs() < a.partners[d.Partner].Retention.DedupWindow:
		return debt.KeptApart
	}
	return debt.OtherKey
}

// legalEntityOf returns nil for a purged invoice, whose record omits it.
func (a *assessment) legalEntityOf(b *storedBill) *string {
	switch status := a.others[b.document]; {
	case status == nil:
		return new("")
	case status.purged:
		return nil
	default:
		return &status.LegalEntity
	}
}

// mayHaveOtherEntity compares the buyer of p with another invoice's. An unknown one clears nothing, but takes no release back.
func (p *Payment) mayHaveOtherEntity(entity *string) bool {
	if entity == nil {
		return !p.passed()
	}
	return *entity != p.LegalEntity
}

func (a *assessment) hasLegalEntities(invoice uuid.UUID) bool {
	return len(a.Organisation(a.register[invoice].Organisation).LegalEntities) > 0
}
