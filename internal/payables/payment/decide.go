package payment

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/buyer"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/store/documents"
)

// Evidence is everything that the status of an invoice depends on. Its zero values fail the checks.
type Evidence struct {
	Invoice *documents.Stored // with its detail

	Register     suppliers.Match
	Collection   Trust // that the ERP makes no transfer, if the invoice is paid in another way
	Buyer        Trust
	BuyerOutcome buyer.Outcome
	Route        Route
	Paid         bool // it is released, and the ERP has reported its payment

	PayeeEvidence
	RejectionEvidence
	OrderEvidence
	DuplicateEvidence
	BooksEvidence
	LostEvidence
	LaterEvidence
	RecurrenceEvidence

	Decision *Decision // the operator's latest, if any
}

// Trust is the result of looking up an account, payee or buyer among those that are known.
type Trust bool

// The values of Trust.
const (
	Unconfirmed Trust = false
	Trusted     Trust = true
)

// Other is another invoice that bears on the decision.
type Other struct {
	Document  uuid.UUID
	Number    string
	Earlier   bool // it was received first
	MayBePaid bool // it has been released, or is older than payment statuses
	Rejected  bool // by an operator, before any release
}

// check returns the reasons not to pay an invoice.
type check func(*Evidence) []Reason

var allChecks = slices.Concat([]check{checkSupplier, checkVendorBlock, checkPayee, checkRejections, checkCollection, checkBuyer, checkEffect},
	duplicateChecks, orderChecks, booksChecks, totalsChecks, []check{checkWarnings, checkLaterReasons})

// Decide returns the status of an invoice, and the checks that have not passed. A released invoice has reasons only if
// an operator has accepted them, or if it has been overpaid.
func Decide(e *Evidence) (Status, []Reason) {
	switch d := e.Invoice; {
	case d.CancelledBy != nil:
		return Rejected, []Reason{{Code: Ended, Text: "The supplier has cancelled the invoice."}}
	case d.SupersededBy != nil:
		return Rejected, []Reason{{Code: Ended, Text: "The invoice has been replaced."}}
	}
	var reasons []Reason
	for _, check := range allChecks {
		reasons = append(reasons, check(e)...)
	}
	reasons = e.withLost(e.markShortage(reasons))
	slices.SortStableFunc(reasons, func(a, b Reason) int { return cmp.Compare(slices.Index(Codes, a.Code), slices.Index(Codes, b.Code)) })
	reasons = slices.Compact(reasons)

	open := func(r Reason) bool { return !e.Decision.accepts(r) }
	switch {
	case e.Decision != nil && e.Decision.Action != Release:
		return Rejected, reasons
	case e.Paid:
		return Released, afterPayment(e, reasons)
	case e.RejectedByLater && slices.ContainsFunc(e.LaterReasons, open):
		return Rejected, reasons
	case e.ListedBy != "" && slices.ContainsFunc(checkEffect(e), open):
		return Rejected, append(checkEffect(e), e.LaterReasons...)
	case e.followsRejection() && slices.ContainsFunc(checkRejections(e), open):
		return Rejected, reasons
	}
	status := Released
	if slices.ContainsFunc(reasons, open) {
		status = Blocked
	}
	if e.awaitsChosenOrder(status) {
		return Pending, append(e.chosenOrderReason(), e.LaterReasons...)
	}
	return awaitBooks(e, status, reasons)
}

// because returns a reason whose facts are its arguments. They must be values, such as numbers and accounts, and not
// phrases; otherwise use becauseOf.
func because(code, format string, args ...any) []Reason {
	return becauseOf(code, args, fmt.Sprintf(format, args...))
}

// becauseOf returns a reason with explicit facts. An operator's release covers it while the code and facts stay the same.
func becauseOf(code string, facts []any, text string) []Reason {
	return []Reason{{Code: code, Text: strings.Join(strings.Fields(text), " "), Facts: digestOfFacts(facts)}}
}

func digestOfFacts(facts []any) string {
	return strconv.FormatUint(uint64(digestOf(fmt.Sprintln(facts...))), 36)
}

// isCredit reports whether the invoice is certain to cost nothing.
func (e *Evidence) isCredit() bool { return e.Invoice.Effect() == string(msgtype.Credit) }

func (e *Evidence) finding(code string) *model.Finding {
	for i, f := range e.Invoice.Detail.Findings {
		if f.Code == code {
			return &e.Invoice.Detail.Findings[i]
		}
	}
	return nil
}

func checkSupplier(e *Evidence) []Reason {
	switch s := e.Register.Supplier; e.Register.Outcome {
	case suppliers.NoRegister, suppliers.Found:
		return nil
	case suppliers.NotPermitted:
		return becauseOf(UnexpectedSupplier, []any{e.Register.Outcome, s.LastingNumber()},
			fmt.Sprintf("Partner %s may not send invoices for supplier %s (%s).", e.Invoice.Partner, s.VendorNumber, s.Name))
	case suppliers.Ambiguous:
		return becauseOf(UnexpectedSupplier, []any{e.Register.Outcome, s.LastingNumber()},
			fmt.Sprintf("The invoice does not clearly identify one registered supplier; it may be %s (%s).", s.VendorNumber, s.Name))
	}
	return because(UnexpectedSupplier, "The supplier is not in the supplier register.")
}

func sentence(text string) string {
	if text == "" {
		return text
	}
	first, size := utf8.DecodeRuneInString(text)
	return string(unicode.ToUpper(first)) + strings.TrimSuffix(text[size:], ".") + "."
}

func checkEffect(e *Evidence) []Reason {
	if effect := msgtype.Effect(e.Invoice.Effect()); effect == msgtype.Debit || effect == msgtype.Credit {
		return nil
	}
	if e.ListedBy != "" {
		return becauseOf(UnknownEffect, []any{"list"}, "It is the invoice list that invoice "+e.ListedBy+" cites, so it is not payable itself.")
	}
	if model.MayBeInvoiceList(&e.Invoice.Document) {
		return because(UnknownEffect, "It has type 393 and no lines. Release it if it is a factored invoice, and reject it if it only totals other invoices.")
	}
	for _, code := range []string{model.CodeSelfBilled, "negative-total"} {
		if f := e.finding(code); f != nil && f.Severity == "warning" {
			return recurring(becauseOf(UnknownEffect, []any{code}, sentence(f.Message)), e.effectFacts(code))
		}
	}
	return recurring(because(UnknownEffect, "It is not known whether a document of type %q with function %q is to be paid.",
		e.Invoice.TypeCode, e.Invoice.Function), e.effectFacts(""))
}

// checkWarnings turns the invoice's findings into reasons. A warning blocks unless it is known to be harmless.
func checkWarnings(e *Evidence) (reasons []Reason) {
	seen := map[string]bool{UnknownEffect: checkEffect(e) != nil}
	for _, f := range e.Invoice.Detail.Findings {
		code, listed := reasonForFinding(f.Code)
		if !listed {
			code = OtherWarning
		}
		if code != "" && (f.Severity != "note" || code == OriginalMissing) && !seen[code] {
			seen[code] = true
			reasons = append(reasons, recurring(becauseOf(code, []any{f.Code}, sentence(f.Message)), e.warningFacts(code))...)
		}
	}
	return reasons
}
