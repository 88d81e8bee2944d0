package payment

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
)

// RejectionEvidence lists the invoices that operators have rejected and that bear on this one.
type RejectionEvidence struct {
	Returned *Payment   // an earlier version or copy of it
	Credited []*Payment // those that it credits, unless they have been paid
}

// rejectedByOperator is false for a cancellation that an operator has only marked as checked.
func (p *Payment) rejectedByOperator() bool {
	return p.Decision != nil && p.Decision.Action == Reject && (!p.Has(Ended) || p.Decision.At.Sub(p.Since) < time.Millisecond)
}

// arrivedAfterRejectionOf is false once p is released, because earlier releases let such invoices pass.
func (p *Payment) arrivedAfterRejectionOf(o *Payment) bool {
	return p.Status != Released && o.rejectedByOperator() && o.Decision.At.Before(p.ReceivedAt)
}

func checkRejections(e *Evidence) (reasons []Reason) {
	if x := e.Returned; x != nil {
		reasons = because(InvoiceRejected, "It repeats or replaces invoice %s, which %s has rejected.", x.Number, x.Decision.By.Name)
	}
	for _, x := range e.Credited {
		reasons = append(reasons, because(InvoiceRejected,
			"It credits invoice %s, which has been rejected. Booking it without that invoice would underpay the supplier.", x.Number)...)
	}
	return reasons
}

// followsRejection reports whether the document is certain to credit nothing but an invoice that was never booked. A
// rejected duplicate may have been booked as its original.
func (e *Evidence) followsRejection() bool {
	if len(e.Credited) != 1 || len(citedNumbers(e.Invoice)) != 1 {
		return false
	}
	x := e.Credited[0]
	return !x.WasReleased && !x.Has(PossibleDuplicate) && e.Invoice.Totals.Due().Decimal().Abs().Equal(x.Amount.Decimal())
}

func normalNumber(number string) string {
	if number == "" {
		return ""
	}
	return docnumber.IndexForms(number)[0]
}

// citedNumbers returns the normalised numbers of the invoices that d credits.
func citedNumbers(d *documents.Stored) (numbers []string) {
	if d.Effect() != string(msgtype.Credit) {
		return nil
	}
	for _, r := range d.Detail.References {
		if r.Role == "invoice" && r.Number != "" {
			numbers = append(numbers, normalNumber(r.Number))
		}
	}
	slices.Sort(numbers)
	return slices.Compact(numbers)
}

// rejection is an invoice that an operator has rejected.
type rejection struct {
	*Payment
	supplier   []string // its own aliases
	creditable bool     // it is a debit that has been neither paid nor replaced
}

func creditable(x *Payment, d *documents.Stored) bool {
	return x.Amount.Sign() >= 0 && !isPaid(d) && d.SupersededBy == nil
}

// gatherRejections reads the rejected invoices that those in a batch may repeat or credit.
func (a *assessment) gatherRejections(ctx context.Context, stored []documents.Stored) error {
	var keys, replaced []uuid.UUID
	var cited []string
	for i := range stored {
		d := &stored[i]
		keys = append(keys, d.Key)
		cited = append(cited, citedNumbers(d)...)
		if d.Supersedes != nil {
			replaced = append(replaced, *d.Supersedes)
		}
	}
	list, err := pgrows.All(ctx, a.tx, scan, `
		select `+paymentColumns+` from payment
		where status = 'rejected' and decision ->> 'action' = 'reject' and (document_key = any ($1) or document_id = any ($2)
			or regexp_replace(number, '[^1-9]', '', 'g') = any (array(select regexp_replace(unnest($3::text[]), '[^1-9]', '', 'g'))))
		order by document_id`, keys, replaced, cited)
	if err != nil {
		return fmt.Errorf("find the rejected invoices: %w", err)
	}
	for _, x := range list {
		if !x.rejectedByOperator() || a.partners[x.Partner] == nil {
			continue
		}
		r := rejection{Payment: x}
		if slices.Contains(cited, normalNumber(x.Number)) { // rare, and one header may be large
			headers, err := refsOf([]*Payment{x}).Load(ctx, a.tx, documents.WithDetail)
			if err != nil {
				return err
			}
			for i := range headers {
				d := &headers[i]
				r.supplier = suppliers.Aliases(d.Partner, suppliers.PartyOf(&d.Document))
				r.creditable = creditable(x, d)
			}
		}
		a.rejections = append(a.rejections, r)
	}
	return nil
}

func (a *assessment) addRejectionEvidence(x *Payment, e *Evidence) {
	d, supplier := e.Invoice, a.register[x.Document]
	// Under a new number, another amount makes it a correction.
	for _, c := range a.similar[d.ID].duplicates {
		o := a.others[c.document]
		if o != nil && x.arrivedAfterRejectionOf(o) && o.Amount.Decimal().Equal(x.Amount.Decimal()) {
			e.Returned = o
		}
	}
	for _, r := range a.rejections {
		switch {
		case r.Document == d.ID:
		case r.Key == d.Key || d.Supersedes != nil && *d.Supersedes == r.Document:
			if x.arrivedAfterRejectionOf(r.Payment) {
				e.Returned = r.Payment
			}
		case r.creditable && a.partners[r.Partner].Organisation == supplier.Organisation && supplier.Is(r.supplier) &&
			slices.Contains(citedNumbers(d), normalNumber(r.Number)):
			e.Credited = append(e.Credited, r.Payment)
		}
	}
}

// creditDependencies returns the digests by which a decision on an invoice finds its credit note d.
func creditDependencies(d *documents.Stored) (digests []int64) {
	for _, number := range citedNumbers(d) {
		digests = append(digests, digestOf("credits", number))
	}
	return digests
}

// queueCredits marks the credit notes of x, whose rejection has begun or ended. Earlier releases stored no dependencies.
func (a *assessment) queueCredits(x *Payment) {
	a.writes.Queue(`
		update payment set due = true
		where amount < 0 and partner_id = any ($1) and not due and coalesce(depends_on && $2, partner_id = $3 and document_id > $4)`,
		partnerIDs(maps.Values(a.partners), a.partners[x.Partner].Organisation),
		[]int64{digestOf("credits", normalNumber(x.Number))}, x.Partner, x.Document)
}
