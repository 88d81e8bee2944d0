package api

import (
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/model"
)

// Payment says whether an invoice may be paid.
type Payment struct {
	Document uuid.UUID `json:"document_id"`
	Key      uuid.UUID `json:"document_key"`
	Partner  string    `json:"partner"`
	Subject
	ReceivedAt  time.Time `json:"received_at"`
	LegalEntity string    `json:"legal_entity,omitempty"` // The buyer, unless it is the organisation itself

	Status string    `json:"status" enum:"pending,released,blocked,rejected"` // Pay only an invoice that is released
	Since  time.Time `json:"since"`
	// The checks that have not passed, most serious first. A released invoice lists those that an operator accepted
	Reasons     []PaymentReason `json:"reasons,omitempty"`
	WasReleased bool            `json:"was_released,omitempty"`    // Whether it has ever been released, and so may have been paid
	Attention   bool            `json:"needs_attention,omitempty"` // Whether it is in the work queue
	// Whether a release must state how the payment details were confirmed
	NeedsConfirmation bool             `json:"needs_confirmation,omitempty"`
	Decision          *PaymentDecision `json:"decision,omitempty"`
	Proposal          *PaymentDecision `json:"proposal,omitempty"` // A release that awaits a second person
	Version           string           `json:"version"`            // Changes with the status, the reasons and the proposal

	LegalEntityName string        `json:"legal_entity_name,omitempty"`
	Assignee        string        `json:"assignee,omitempty"`    // Of its items in the work queue
	Original        *uuid.UUID    `json:"original_id,omitempty"` // The document that a possible duplicate may repeat. Absent from lists
	History         []PaymentStep `json:"history,omitempty"`     // Oldest first. Absent from lists

	// The remaining fields are for the console.

	Comparison       *DocumentComparison `json:"-"` // with Original
	PreviousAccounts []PreviousAccount   `json:"-"` // if a bank account is not confirmed
}

// PreviousAccount is a bank account that a released invoice of the same supplier names.
type PreviousAccount struct {
	Account  string
	Document uuid.UUID // the latest such invoice
	Number   string
}

// PaymentStep is a result of the payment checks, or the action of a user.
type PaymentStep struct {
	What    string          `json:"what" enum:"pending,released,blocked,rejected,proposed,declined"`
	At      time.Time       `json:"at"`
	By      string          `json:"by,omitempty"` // Absent for a result of the checks
	Note    string          `json:"note,omitempty"`
	Reasons []PaymentReason `json:"reasons,omitempty"`
	// The checks that the partner's settings had switched off, such as account or duplicate
	Skipped []string `json:"skipped_checks,omitempty"`
}

// PaymentReason is a check that has not passed.
type PaymentReason struct {
	Code string `json:"code"` // Such as unconfirmed-account or order-mismatch
	Text string `json:"text"`
	// Whether a standing release can accept it for the supplier's later invoices
	CanRecur bool `json:"can_recur,omitempty"`
}

// PaymentDecision is an operator's decision on an invoice.
type PaymentDecision struct {
	Action       string    `json:"action" enum:"release,reject"`
	By           string    `json:"by"`
	At           time.Time `json:"at"`
	Note         string    `json:"note"`
	Confirmation string    `json:"confirmation,omitempty"`
	ApprovedBy   string    `json:"approved_by,omitempty"`
	// Whether the release also applies to the supplier's later invoices
	Standing bool `json:"standing,omitempty"`
	// The standing releases from which the decision follows. Absent if a person has seen this invoice
	StandingReleases []uuid.UUID `json:"standing_releases,omitempty"`
}

// PaymentRequest releases or rejects invoices: all of them, or none.
type PaymentRequest struct {
	Action   string          `json:"action" enum:"release,reject"`
	Invoices []PaymentTarget `json:"invoices" maxItems:"500"`
	Note     string          `json:"note" maxLength:"1000"`
	// How the account, payee or supplier was confirmed. Such an invoice cannot be released together with others
	Confirmation string `json:"confirmation,omitempty" maxLength:"1000"`
	// Also release the supplier's blocked and later invoices that have the same reasons and facts. An approval must repeat
	// the proposal's value
	Standing bool `json:"standing,omitempty"`
}

// StandingRelease is a reason that an operator has accepted for all of a supplier's invoices with the same facts.
type StandingRelease struct {
	ID           uuid.UUID     `json:"id"`
	Partner      string        `json:"partner"`
	Organisation string        `json:"organisation"`
	Supplier     string        `json:"supplier_name"`
	Reason       PaymentReason `json:"reason"`
	Document     uuid.UUID     `json:"document_id"` // The invoice that the operator released, which may have been purged
	Number       string        `json:"number"`
	By           string        `json:"by"`
	ApprovedBy   string        `json:"approved_by,omitempty"`
	Note         string        `json:"note"`
	CreatedAt    time.Time     `json:"created_at"`
	UsedAt       *time.Time    `json:"used_at,omitempty"` // When it last released an invoice
	// Whether it has no effect, because payment checks are off or the partner has left the organisation
	Suspended bool `json:"suspended,omitempty"`
}

// RevocationRequest revokes a standing release.
type RevocationRequest struct {
	Note string `json:"note" maxLength:"1000"`
}

// PaymentTarget names an invoice in a decision.
type PaymentTarget struct {
	Document uuid.UUID `json:"document_id"`
	Version  string    `json:"version,omitempty"` // If given, the request fails when the status has another version
}

// PaymentTotals adds up the invoices that are pending or blocked now, and those that operators rejected in a period.
type PaymentTotals struct {
	Items []PaymentTotal `json:"items"`
}

// PaymentTotal is the number and sum of the invoices with one status and currency.
type PaymentTotal struct {
	Status   string       `json:"status" enum:"pending,blocked,rejected"`
	Currency string       `json:"currency"`
	Count    int          `json:"count"`
	Amount   model.Number `json:"amount,omitzero"` // The amount that they ask for; credit notes add nothing
}
