package payment

import (
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/doc/debt"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/payables/suppliers"
)

// This file keeps the loss of a database from releasing an invoice.

// LostEvidence stands in for evidence that a restore or a move has put out of reach.
type LostEvidence struct {
	Doubts    []Reason
	Inherited []Reason // why it was blocked before; each counts unless a check gives a reason with its code
}

const (
	inheritedNote = " (Found before a restore or a move to another organisation.)"
	giveUpImports = "To do without the import, run `edigw database recovery close --imports`."
	// temporary begins the facts of a reason that ends when a partner has resent something.
	temporary = "resend "
)

// withLost adds to the results of the checks.
func (e *Evidence) withLost(found []Reason) []Reason {
	reasons := slices.Concat(found, e.Doubts)
	for _, r := range e.Inherited {
		repeats := func(o Reason) bool { return o.Code == r.Code && r.Code != EvidenceLost || o.same(r) }
		if !slices.ContainsFunc(reasons[:len(found)+len(e.Doubts)], repeats) {
			r.Text = strings.TrimSuffix(r.Text, inheritedNote) + inheritedNote
			reasons = append(reasons, r)
		}
	}
	current := len(reasons)
	for _, r := range e.Outlasting {
		if !slices.ContainsFunc(reasons[:current], func(o Reason) bool { return o.Code == r.Code }) {
			reasons = append(reasons, r)
		}
	}
	return reasons
}

// inherit keeps the reasons of an earlier status, unless an operator has accepted them since.
func (e *Evidence) inherit(reasons []Reason, since time.Time) {
	for _, r := range reasons {
		switch {
		case r.Code == BooksOutdated, strings.HasPrefix(r.Facts, temporary):
			continue
		case r.Code == AwaitingReceipt && (e.Order == chain.Matched || e.Order == chain.AwaitingGoods):
			continue
		case r.Code == AwaitingReceipt:
			r = because(EvidenceLost, "It was waiting for its goods.")[0]
		case r.Code == Ended:
			r = becauseOf(EvidenceLost, []any{Ended}, r.Text+" The message or decision that did so is missing.")[0]
		}
		d := e.Decision
		if d == nil || d.At.Before(since) || !slices.ContainsFunc(d.Accepted, func(o Reason) bool { return o.Code == r.Code }) {
			e.Inherited = append(e.Inherited, r)
		}
	}
}

// addLostEvidence follows addDuplicateEvidence and precedes addPayeeEvidence.
func (a *assessment) addLostEvidence(x *Payment, e *Evidence) {
	a.addMoveEvidence(x, e)
	l := a.lost[x.Document]
	if l == nil {
		return
	}
	if l.unconfirmed {
		l.unconfirmed = false
		a.confirmAgain(x, e)
	}
	if l.wasReleased() {
		e.Debt.ReleasedBeforeRestore = true
	} else if l.former != nil && !l.former.settled {
		e.inherit(l.former.Reasons, l.former.At)
	}
	if r := l.former; r != nil && r.WasReleased && (r.Key != x.Key || r.Organisation != "" && r.Organisation != l.own.Organisation) {
		e.doubt(judgeAlone(debt.Invoice{ReleasedElsewhere: true}))
	}
	isNew := func(r *lostRecord) bool { return l.former == nil && !x.ReceivedAt.Before(r.At) }
	for _, r := range l.others {
		switch {
		case r.Kind == KindBooked:
			if r.Key == x.Key && (r.resentAs == nil || r.Document == x.Document) && e.Invoice.Supersedes == nil {
				e.doubt(judgeAlone(debt.Invoice{BookedBy: &r.By}))
			}
		case l.wasReleased(), x.Status == Released && x.Since.Before(r.At), !r.Until.IsZero() && x.ReceivedAt.After(r.Until):
		case r.Kind == KindStatus:
			e.doubt(a.judgeLost(x, e, l, r))
		case r.Kind == KindArchived:
			if l.former == nil && r.Document != x.Document {
				e.doubt(judgeArchived(l.own, &r.Record))
			}
		case r.Kind == KindRefused:
			if isNew(r) {
				e.doubt(because(InvoiceRejected, "Before the restore, %s refused a message with this ID or content.", r.By))
			}
		case r.Kind == KindPayload:
			if isNew(r) && !precedesChecks(a.partners[x.Partner], x.ReceivedAt) {
				e.doubt(because(PossibleDuplicate, "Before the restore, it was received while payment checks were off. Look for it in the ERP."))
			}
		case r.Kind == kindMessage:
			if isNew(r) && e.Invoice.Epoch == 0 && e.Invoice.Supersedes == nil {
				e.doubt(because(EvidenceLost, "Before the restore, a message with this ID had other invoices."))
			}
		case r.Kind == KindNumbers: // a later import is not compared with this invoice
			if isNew(r) {
				e.doubt(because(EvidenceLost, "A restore has removed the import of %s. Repeat it, and look for this invoice in the ERP. "+
					giveUpImports, r.Number))
			}
		case r.Kind == KindSetting:
			e.doubt(because(EvidenceLost, "A restore has removed a change of %s. Repeat it, and check this invoice against it.", r.Number))
		case r.Kind == KindUnlogged:
			if a.earliestDay(e) <= r.Number {
				e.doubt(because(EvidenceLost, "The database was restored, and the receipt log is incomplete up to %s. "+
					"Check that this invoice has not been booked, rejected or cancelled before.", r.Number))
			}
		case r.Kind == KindBooks:
			if !r.settled && (r.Organisation == "" || hasBelongedTo(a.partners[x.Partner], r.Organisation)) {
				e.doubt(untilResent("A restore has removed the import of " + r.Number + ". It is checked again when that has been repeated. " +
					giveUpImports))
			}
		case r.Kind == KindOrder && r.Number != "":
			e.doubt(because(EvidenceLost, "A restore has removed order %s as it was sent. Compare the invoice with the ERP's order.", r.Number))
		default:
			a.addPartnerLoss(x, e, r)
		}
	}
}

// confirmAgain restores the trust that the release of x gave to its account and payee.
func (a *assessment) confirmAgain(x *Payment, e *Evidence) {
	confirmed := *x
	confirmed.Reasons = x.Decision.Accepted
	learned := len(a.trust.learned)
	a.trust.confirm(a.claims[x.Document], &confirmed, e.Register.Outcome != suppliers.NoRegister)
	a.touch(x, a.trust.learned[learned:])
}

// doubt adds the reasons whose code is new. Of several losses, the first is enough to show.
func (e *Evidence) doubt(reasons []Reason) {
	for _, r := range reasons {
		if !slices.ContainsFunc(e.Doubts, func(o Reason) bool {
			return o.Code == r.Code && strings.HasPrefix(o.Facts, temporary) == strings.HasPrefix(r.Facts, temporary)
		}) {
			e.Doubts = append(e.Doubts, r)
		}
	}
}

func untilResent(text string) []Reason {
	return []Reason{{Code: EvidenceLost, Text: text, Facts: temporary}}
}

// addPartnerLoss applies a record that concerns all invoices of a partner, and those of the same supplier on other routes.
func (a *assessment) addPartnerLoss(x *Payment, e *Evidence, r *lostRecord) {
	supplier := a.register[x.Document]
	if p := a.partners[r.Partner]; p == nil || p.ID != x.Partner && !isSupplier(p, &supplier) {
		return
	}
	if r.Kind == KindOrder {
		if e.Order != chain.NoOrder {
			e.doubt(because(EvidenceLost, "A restore has removed an order change for partner %s. Compare the invoice with the ERP's order. "+
				"To stop blocking new invoices, run `edigw database recovery close %[1]s`.", r.Partner))
		}
		return
	}
	// A lost invoice may have come first, both with its account and as the original of a copy.
	a.trust.flagged = append(a.trust.flagged, destinations(a.claims[x.Document].accounts)...)
	if r.Kind != KindMissing {
		return
	}
	e.Debt.ArrivalOrderLost = !x.WasReleased
	if !r.settled {
		e.doubt(untilResent("A restore has removed messages from partner " + r.Partner + ", which may cancel or limit this invoice. " +
			"It is checked again when they have been resent, or after `edigw database recovery close " + r.Partner + "`."))
	}
}

// settleLost ends the inheritance of reasons that the checks have all found again, so that new evidence can resolve them.
func (a *assessment) settleLost(x *Payment, e *Evidence) {
	l := a.lost[x.Document]
	if l == nil || l.former == nil || l.former.settled || len(e.Inherited) == 0 {
		return
	}
	for _, r := range e.Inherited {
		if !slices.ContainsFunc(x.Reasons, func(o Reason) bool { return o.same(r) && !strings.HasSuffix(o.Text, inheritedNote) }) {
			return
		}
	}
	a.writes.Queue(`update payment_lost set settled = true where record_id = $1`, l.former.Document)
}
