package api

import (
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/documents"
)

// CauseUnconfirmed is the cause of the queue item for an ERP destination with overdue confirmations.
const CauseUnconfirmed = "unconfirmed"

// ERPKind describes an adapter for ERP destinations.
type ERPKind struct {
	Name   string     `json:"name"`
	Title  string     `json:"title"`
	Help   string     `json:"help"`
	Fields []ERPField `json:"settings"`
	// Whether it can load the supplier register
	ListsSuppliers bool `json:"lists_suppliers,omitempty"`
}

// ERPField describes one setting of an adapter.
type ERPField struct {
	Name  string `json:"name"`
	Label string `json:"label"`
	Help  string `json:"help,omitempty"`
	// The value of a secret setting is the name of the secret, such as stored:password
	Type     string   `json:"type" enum:"text,url,server,choice,duration,certificates,secret"`
	Required bool     `json:"required,omitempty"`
	Default  string   `json:"default,omitempty"`
	Choices  []string `json:"choices,omitempty"`
}

// ERPSettings configures an ERP destination.
type ERPSettings struct {
	Kind         string `json:"kind"`                   // The name of an adapter
	Organisation string `json:"organisation,omitempty"` // Required if there are several
	// The partners whose invoices it receives. If empty, it receives those of all partners that no other destination lists.
	// An item such as entity:logistics selects the invoices to that legal entity, which go to no other destination
	Partners     []string          `json:"partners,omitempty" maxItems:"10000"`
	Settings     map[string]string `json:"settings,omitempty"`      // The adapter's settings
	KeepRegister bool              `json:"keep_register,omitempty"` // Do not replace the supplier register with the ERP's vendors
	// Compare invoices with the ERP's orders, and pay only for received goods. If omitted, it is unchanged, or on for a new
	// destination
	ThreeWay *bool `json:"three_way_match,omitempty"`
}

// ERPDestinationSpec creates, changes or tests an ERP destination.
type ERPDestinationSpec struct {
	ERPSettings
	// The values of secrets to store encrypted, by a name that starts with "stored:". They are never returned
	SecretValues map[string]string `json:"secret_values,omitempty"`
}

// ERPDestination is an ERP system that receives released invoices.
type ERPDestination struct {
	Name string `json:"name"`
	ERPSettings
	CreatedAt   time.Time `json:"created_at"`
	InProgress  int       `json:"in_progress"` // The number of invoices on their way
	Attention   int       `json:"attention"`   // The number of invoices in the work queue
	Unconfirmed int       `json:"unconfirmed"` // The number of sent invoices that the ERP has yet to confirm
	Overdue     int       `json:"overdue"`     // The number of those that are past the setting confirm_within
	// If set, the database was restored at this time, and every received invoice is treated as possibly handed over
	RestoredAt *time.Time       `json:"restored_at,omitempty"`
	Suppliers  *ERPSupplierLoad `json:"suppliers,omitempty"`
	Books      ERPBooks         `json:"books"`
	Health     ERPHealth        `json:"health"`
}

// ERPSupplierLoad is the result of the last load of the supplier register from an ERP.
type ERPSupplierLoad struct {
	At      time.Time `json:"at"`
	Count   int       `json:"count"`             // If 0, the register is unchanged
	Skipped []string  `json:"skipped,omitempty"` // Up to 20 invalid vendors, with the reason
	Failure string    `json:"failure,omitempty"`
}

// ERPTest is the result of testing an ERP destination.
type ERPTest struct {
	OK      bool   `json:"ok"`
	Found   string `json:"found,omitempty"`   // What the test found, such as the name of the company
	Failure string `json:"failure,omitempty"` // The cause of the failure
}

// ERPDestinationRequest is an action on an ERP destination.
type ERPDestinationRequest struct {
	// "refresh" reads the suppliers, books and statuses now. "backfill" hands over the invoices that were released before the
	// destination existed. "recovered" confirms that the partners have resent everything that a restore removed
	Action string     `json:"action" enum:"refresh,backfill,recovered"`
	Since  *time.Time `json:"released_since,omitempty"` // Required for a backfill
}

// ERPDestinationResult is the result of an action on an ERP destination.
type ERPDestinationResult struct {
	Queued int `json:"queued"` // The number of invoices that a backfill has queued
}

// ERPHandover is the progress of one invoice towards an ERP destination.
type ERPHandover struct {
	Document    uuid.UUID `json:"document_id"`
	Key         uuid.UUID `json:"document_key"`
	ID          uuid.UUID `json:"handover_id,omitzero"` // The idempotency key under which the ERP receives it
	Partner     string    `json:"partner"`
	Destination string    `json:"destination"`
	Advice      bool      `json:"advice,omitempty"` // The document is a despatch advice
	Subject

	State string `json:"state" enum:"pending,incomplete,waiting,queued,delivered,failed,unknown,manual,withdrawing,withdrawn,not_sent"`
	// For an invoice that was sent or booked by hand, who vouches that the ERP has it. "confirmed": the ERP. "operator": only
	// an operator. "awaited": nobody yet. "unavailable": nobody, and the ERP cannot be asked
	Confirmation string `json:"confirmation,omitempty" enum:"confirmed,operator,awaited,unavailable"`
	// Why it is in the work queue
	Problem string    `json:"problem,omitempty" enum:"missing-value,unknown-result,other-entry,refused,failing,total-differs,entry-differs,entry-revived,entry-missing,stop-payment,remove-entry,resume-payment,unreadable-entry,paid-unreleased,still-payable,duplicate-entry"`
	Detail  string    `json:"detail,omitempty"` // The problem or the last failure
	Since   time.Time `json:"since"`

	ERPNumber  string             `json:"erp_number,omitempty"` // The number of the ERP's entry
	ERPStatus  documents.Reported `json:"erp_status,omitempty" enum:"taken,posted,paid,refused"`
	ERPTotal   model.Number       `json:"erp_amount,omitzero"`   // The total of the ERP's entry
	ERPBlocked bool               `json:"erp_blocked,omitempty"` // The ERP's entry has a payment block

	Actions []string  `json:"actions,omitempty" enum:"arrived,resend,manual,done,check"` // The decisions that are possible now
	History []ERPStep `json:"history,omitempty"`
	Version string    `json:"version"` // Changes with the state and the problem
}

// ERPStep is an entry in the history of a hand-over.
type ERPStep struct {
	At time.Time `json:"at"`
	// A state, a problem, an action, "confirmed", "payment-blocked", "payment-unblocked", or "status:" and the status in the ERP
	What string `json:"what"`
	Text string `json:"text,omitempty"`
	By   string `json:"by,omitempty"`
}

// ERPDecision is an operator's decision on hand-overs: all of them, or none.
type ERPDecision struct {
	// "arrived": the ERP has the invoice. "resend": it does not, so deliver it if it is released. "manual": it was booked by
	// hand. "done": the problem has been dealt with in the ERP. "check": ask the ERP now
	Action   string          `json:"action" enum:"arrived,resend,manual,done,check"`
	Invoices []PaymentTarget `json:"invoices" maxItems:"500"`
	Note     string          `json:"note,omitempty" maxLength:"1000"` // Required, except for "check"
}

// CauseEarlier is the cause of the queue item that offers the backfill of an ERP destination.
const CauseEarlier = "earlier-invoices"
