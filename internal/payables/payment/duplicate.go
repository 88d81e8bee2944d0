package payment

import (
	"cmp"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/checks"
	"github.com/edigw/edigw/internal/doc/debt"
	"github.com/edigw/edigw/internal/doc/model"
)

// DuplicateEvidence holds the input of debt.Judge, and the reasons whose evidence is gone.
type DuplicateEvidence struct {
	Debt  debt.Invoice // without the values that checkDuplicates reads from the document
	Known []debt.Known

	Unrefuted    []Reason // why it was blocked as a repeat; they count if the other invoice is no longer found
	Unverifiable []Reason // it reaches back to orders or despatch advices that were purged without a record
	Outlasting   []Reason // why it was blocked before records expired; each counts unless a check gives a reason with its code

	AccountsExpired  bool // trusted accounts have expired, so an unknown supplier's first account needs a confirmation
	PredatesAccounts bool // it is so old that its own accounts may have expired
	TwinCompared     bool // it has been compared with the invoice of the same date, total and lines that came first

	ListedBy string // the number of an invoice that cites it as its invoice list
}

var duplicateChecks = []check{checkDuplicates, checkCumulativeDeduction, checkHorizons}

func checkDuplicates(e *Evidence) (reasons []Reason) {
	invoice := e.Debt
	invoice.Credit = e.isCredit()
	invoice.BlockedAsRepeat = len(e.Unrefuted) > 0
	if name := e.cumulativeType(); name != "" && !e.deductsPrepaid() {
		invoice.Restates = name
	}
	// The gateway also finds a twin that names its supplier in another way, by their common order.
	if f := e.finding(checks.PossibleDuplicate); f != nil && !e.TwinCompared {
		invoice.Twin = f.Message
	}
	for _, f := range debt.Judge(invoice, e.Known) {
		if f.Rule != debt.OriginalGone {
			reasons = append(reasons, reasonFor(&f))
			continue
		}
		for _, r := range e.Unrefuted {
			r.Rule = cmp.Or(r.Rule, f.Rule)
			reasons = append(reasons, r)
		}
	}
	return reasons
}

// reasonFor returns the stored form of a finding.
func reasonFor(f *debt.Finding) Reason {
	code := PossibleDuplicate
	if f.Rule == debt.RejectedBeforeRestore {
		code = InvoiceRejected
	}
	r := becauseOf(code, f.Facts, f.Text)[0]
	r.Rule = f.Rule
	r.OriginalNumber = f.Number
	r.Twice = f.Twice
	if f.Original != nil {
		r.Original = f.Original.Document
	}
	return r
}

// cumulativeType returns the name of the invoice's type if it may restate earlier invoices and asks for money, or "".
func (e *Evidence) cumulativeType() string {
	meaning := msgtype.MeaningOf(e.Invoice.TypeCode)
	if !meaning.Is(msgtype.Cumulative) || e.isCredit() || e.Invoice.Totals.Due().Sign() == 0 {
		return ""
	}
	return meaning.Name
}

// deductsPrepaid reports whether the invoice states a prepaid amount, and nothing shows that its amount due ignores it.
func (e *Evidence) deductsPrepaid() bool {
	t := &e.Invoice.Totals
	if t.Prepaid.Sign() == 0 || !t.Payable.Valid() {
		return false
	}
	return !t.TaxInclusive.Valid() || model.Sub(t.TaxInclusive, t.Payable).Sign() > 0
}

// checkCumulativeDeduction blocks an invoice that may restate earlier ones, although it deducts something. Nothing on record
// proves that it deducts them all: some may have come another way, the prepaid amount omits those that are released but
// not yet paid, and a large order has room for both.
func checkCumulativeDeduction(e *Evidence) []Reason {
	name := e.cumulativeType()
	if name == "" || !e.deductsPrepaid() {
		return nil
	}
	return because(TotalsUnverified, "This %s deducts %s. Check that this covers every earlier invoice that it restates.",
		name, e.Invoice.Totals.Prepaid)
}
