package payment

import (
	"regexp"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/store/documents"
)

// This file keeps earlier decisions in force: an operator's release, and the payment itself.

// same reports whether two reasons object to the same facts.
func (r Reason) same(other Reason) bool {
	if r.Facts == "" || other.Facts == "" {
		return r.Code == other.Code && r.Text == other.Text
	}
	return r.Code == other.Code && r.Facts == other.Facts
}

func (r Reason) billsTwice() bool { return r.Twice || r.Code == PossibleDuplicate }

// These read the reasons of earlier releases.
var (
	numberInText = regexp.MustCompile(`[\pL\d/-]*\d(?:\.\d|[\pL\d/-])*`)
	asideInText  = regexp.MustCompile(` \(tolerance [\d.]+%\)`)

	originalInText = regexp.MustCompile(`^(?:It may repeat invoice|It replaces invoice|Invoice) (.+?)(?:\. |, which has| has the same)`)
)

// NamedOriginal returns the number of the invoice that a possible duplicate may repeat, or "". Earlier releases stored it
// only in the text.
func (r Reason) NamedOriginal() string {
	if r.Rule != "" || r.Code != PossibleDuplicate {
		return r.OriginalNumber
	}
	if m := originalInText.FindStringSubmatch(r.Text); m != nil {
		return m[1]
	}
	return ""
}

// coveredBy reports whether an operator who accepted a reason has accepted r.
//
// Earlier releases stored only a code and a text, whose wording may have changed since. That text must then name the same
// invoice, or every figure of r.
func (r Reason) coveredBy(accepted Reason) bool {
	if r.isAboutGoods() && accepted.isAboutGoods() {
		return r.Missing.within(accepted.Missing)
	}
	if r.same(accepted) {
		return true
	}
	if accepted.Facts != "" || accepted.Code != r.Code {
		return false
	}
	switch r.Code {
	case SupplierCollects, UnexpectedBuyer, OrderRequired: // each is about one value of the invoice, which cannot change
		return true
	case PossibleDuplicate:
		onlyNamesInvoice := r.OriginalNumber != "" && r.same(because(r.Code, "%s", r.OriginalNumber)[0])
		subject := "Invoice " + r.OriginalNumber
		return onlyNamesInvoice &&
			(strings.HasPrefix(accepted.Text, subject+" has the same ") || strings.HasPrefix(accepted.Text, subject+" bills the same "))
	case OrderMismatch, OrderNotCompared:
		seen := numberInText.FindAllString(accepted.Text, -1)
		figures := numberInText.FindAllString(asideInText.ReplaceAllString(r.Text, ""), -1)
		return len(figures) > 0 && !slices.ContainsFunc(figures, func(figure string) bool { return !slices.Contains(seen, figure) })
	}
	return false
}

// accepts reports whether d, which may be nil, is a release that covers a reason.
func (d *Decision) accepts(r Reason) bool {
	return d != nil && d.Action == Release && slices.ContainsFunc(d.Accepted, r.coveredBy)
}

// pin replaces the reasons that an earlier release stored with the facts that they cover now.
func (d *Decision) pin(reasons []Reason) {
	if d != nil && slices.ContainsFunc(d.Accepted, func(r Reason) bool { return r.Facts == "" }) {
		d.Accepted = slices.DeleteFunc(slices.Clone(reasons), func(r Reason) bool { return !d.accepts(r) })
	}
}

func isPaid(d *documents.Stored) bool { return d.Report != nil && d.Report.Is == documents.Paid }

// afterPayment returns the reasons that still matter for a paid invoice. If they show an overpayment that no operator has
// dealt with, the first has the code Overpaid.
func afterPayment(e *Evidence, reasons []Reason) []Reason {
	reasons = slices.DeleteFunc(reasons, func(r Reason) bool { return !e.Decision.accepts(r) && (!r.billsTwice() || e.isCredit()) })
	if slices.ContainsFunc(reasons, func(r Reason) bool { return !e.Decision.accepts(r) }) {
		return append(becauseOf(Overpaid, nil, "It has been paid, and money may have to be recovered."), reasons...)
	}
	return reasons
}

// queueOpenQuestions keeps a decided invoice in the work queue while it is overpaid, or its release awaits approval.
func (p *Payment) queueOpenQuestions() {
	switch {
	case p.Status == Released:
		if p.Attention = p.Has(Overpaid); !p.Attention {
			p.Proposal = nil
		}
	case p.Status == Pending:
		p.Attention = p.Proposal != nil
	case p.Status != Rejected || p.Proposal == nil:
	case p.Has(Ended):
		p.Proposal, p.Attention = nil, false
	default:
		p.Attention = true
		if len(p.Reasons) == 0 { // an item of the queue needs a reason
			p.Reasons = because(InvoiceRejected, "It has been rejected.")
		}
	}
}
