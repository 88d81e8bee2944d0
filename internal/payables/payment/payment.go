// Package payment answers one question for each received invoice: may it be paid?
//
// [Decide] gives the answer from the [Evidence], without SQL. A [Projection] collects that evidence in the background,
// after matching, stores the result and announces each change as an event. [Store.Act] records an operator's decision as
// further evidence. Receiving does not wait for any of this.
package payment

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/approval"
	"github.com/edigw/edigw/internal/store/documents"
)

// Status says whether an invoice may be paid. Only a released one may.
type Status string

// The statuses.
const (
	Pending  Status = "pending"  // the checks have not run yet, or wait for evidence from the ERP
	Released Status = "released" // every check has passed, or an operator has accepted the failures
	Blocked  Status = "blocked"  // a check has failed, or could not run
	Rejected Status = "rejected" // by an operator, or because the invoice was replaced or cancelled
)

// Statuses lists the statuses.
var Statuses = []string{string(Pending), string(Released), string(Blocked), string(Rejected)}

// The codes of reasons, most serious first. docs/erp/reference/payment.md describes them.
const (
	Overpaid           = "overpaid" // only for a paid invoice, which stays released
	UnconfirmedAccount = "unconfirmed-account"
	UnconfirmedPayee   = "unconfirmed-payee"
	UnexpectedSupplier = "unexpected-supplier"
	SupplierBlocked    = "supplier-blocked"
	InvoiceRejected    = "invoice-rejected"
	PossibleDuplicate  = "possible-duplicate"
	SupplierCollects   = "supplier-collects"
	OrderMismatch      = "order-mismatch"
	OrderNotCompared   = "order-not-compared"
	OrderRequired      = "order-required"
	OriginalMissing    = "original-missing"
	EvidenceLost       = "evidence-lost"
	UnexpectedBuyer    = "unexpected-buyer"
	UnknownEffect      = "unknown-effect"
	TotalsDiffer       = "totals-differ"
	TotalsUnverified   = "totals-unverified"
	OtherWarning       = "other-warning"
	AwaitingReceipt    = "awaiting-receipt" // only keeps the invoice pending
	BooksOutdated      = "books-outdated"   // likewise
	Ended              = "ended"            // the invoice was replaced or cancelled
)

// Codes lists the codes of reasons, most serious first.
var Codes = []string{Overpaid, UnconfirmedAccount, UnconfirmedPayee, UnexpectedSupplier, SupplierBlocked, InvoiceRejected,
	PossibleDuplicate, SupplierCollects,
	OrderMismatch, OrderNotCompared, OrderRequired, OriginalMissing, EvidenceLost, UnexpectedBuyer, UnknownEffect, TotalsDiffer,
	TotalsUnverified, OtherWarning, AwaitingReceipt, BooksOutdated, Ended}

// Reason is a check that has not passed.
type Reason struct {
	Code string `json:"code"`
	Text string `json:"text"` // one line, which may contain amounts and accounts

	// Facts is a digest of the values that the check objects to. Earlier releases stored none.
	Facts string `json:"facts,omitempty"`
	// Twice is set if the invoice bills more than was ordered or delivered, together with other invoices.
	Twice bool `json:"twice,omitempty"`
	// Original is the document that a possible duplicate may repeat, if it is known. Earlier releases stored none.
	Original uuid.UUID `json:"original,omitzero"`
	// OriginalNumber is the number of the other invoice that Text names, if any. Earlier releases stored none.
	OriginalNumber string `json:"original_number,omitempty"`
	// Rule is the name of the debt.Rule, or the code of the chain.Finding, that gave the reason. A release covers it regardless.
	Rule string `json:"rule,omitempty"`
	// Recurrence is a digest of the facts that another invoice must share for a standing release to cover this reason. It
	// is empty if none can; see recurrence.go.
	Recurrence string `json:"recurrence,omitempty"`
	// Missing is set if the reason is about missing goods. A release covers any such reason whose shortage is no larger.
	Missing Shortage `json:"missing,omitempty"`
	// Level is the rollback.Level of the release that added the check, so that earlier releases keep the reason. A check of
	// level 1 sets it only if release 67662624 would release the invoice.
	Level int `json:"level,omitempty"`
}

// Action is what an operator does with an invoice.
type Action string

// The actions.
const (
	Release Action = "release"
	Reject  Action = "reject"
)

// Decision is an operator's decision.
type Decision struct {
	Action       Action          `json:"action"`
	By           approval.Person `json:"by"`
	At           time.Time       `json:"at"`
	Note         string          `json:"note"`
	Confirmation string          `json:"confirmation,omitempty"` // how the account or payee was confirmed with the supplier
	ApprovedBy   string          `json:"approved_by,omitempty"`
	Accepted     []Reason        `json:"accepted,omitempty"` // a release covers these reasons and no others

	// Standing is set if the release also applies to the supplier's later invoices.
	Standing bool `json:"standing,omitempty"`
	// StandingReleases lists those from which this decision follows. It is empty if a person has seen the invoice.
	StandingReleases []uuid.UUID `json:"standing_releases,omitempty"`
}

// Payment is the stored status of an invoice.
type Payment struct {
	Partner  string
	Document uuid.UUID
	Key      uuid.UUID // the document key

	Number, Supplier, Currency string
	Amount                     model.Number // negative for a credit
	ReceivedAt                 time.Time    // when its document was posted
	LegalEntity                string       // the ID of the buyer, unless that is the organisation itself

	Status      Status
	Since       time.Time
	Reasons     []Reason
	WasReleased bool // it has been released at some time, so it may have been paid
	Attention   bool // it is in the work queue
	Unverified  bool // an old process has released it, and this release has yet to check it; see withheld
	Decision    *Decision
	Proposal    *Decision // a release that awaits a second person

	vendorNumber string    // of the supplier in the register
	isNew        bool      // it has no row yet
	purged       bool      // it comes from the record of a purged invoice
	dependsOn    []int64   // written but never read back; see recheck.go
	wakeAt       time.Time // likewise; see wakeTime
}

func (p *Payment) unchecked() bool { return p.Status == Pending && len(p.Reasons) == 0 }

// passed reports whether p is released, by this release or before the upgrade.
func (p *Payment) passed() bool { return p.Status == Released && !p.Unverified }

// Version identifies the status and its reasons, so that a decision can refer to what the operator saw.
func (p *Payment) Version() string {
	var proposed time.Time
	if p.Proposal != nil {
		proposed = p.Proposal.At
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %v %d", p.Status, p.Reasons, proposed.UnixMicro()))
	return fmt.Sprintf("%x", sum[:8])
}

// Has reports whether one of the reasons has one of the codes.
func (p *Payment) Has(codes ...string) bool {
	return slices.ContainsFunc(p.Reasons, func(r Reason) bool { return slices.Contains(codes, r.Code) })
}

// Accepts reports whether p is released, and its release names one of the codes.
func (p *Payment) Accepts(codes ...string) bool {
	return p.Status == Released && p.Decision != nil &&
		slices.ContainsFunc(p.Decision.Accepted, func(r Reason) bool { return slices.Contains(codes, r.Code) })
}

// MeansWereSeen reports whether a person has released the invoice, or has accepted its means of payment in a standing release.
func (p *Payment) MeansWereSeen() bool {
	return p.Decision != nil && (p.Decision.StandingReleases == nil || p.Accepts(SupplierCollects))
}

// NeedsConfirmation reports whether a release would send money to someone who has not been confirmed.
func (p *Payment) NeedsConfirmation() bool {
	return p.Status != Released && p.Has(UnconfirmedAccount, UnconfirmedPayee, UnexpectedSupplier)
}

// Assessed reports whether a document gets a payment status.
func Assessed(d *documents.Stored) bool {
	effect := cmp.Or(d.Balance, d.Effect()) // Balance is also right for a document that was read without its detail
	return effect != "" && !slices.Contains(unpaidEffects, effect) && !d.Test && d.State == documents.StateLive &&
		d.Document.Revision() != model.RevisionCancel
}

// unpaidEffects are the effects of documents that ask the organisation for nothing. Any other effect gets a status.
var unpaidEffects = []string{"not_payable"}
