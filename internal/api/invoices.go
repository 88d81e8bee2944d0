package api

import (
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/model"
)

// InvoiceStatus says where an invoice is, and who acts next.
type InvoiceStatus struct {
	Status      string `json:"status" enum:"received,held,blocked,released,booked,paid,rejected,not_payable"`
	Explanation string `json:"explanation"` // One sentence
	Next        string `json:"next_actor" enum:"nobody,gateway,erp,supplier,accounts_payable,approver,administrator"`
	Situation   string `json:"situation"`        // The code of the explanation, such as check-failed or paid-rejected
	Cause       string `json:"cause,omitempty"`  // The code of the payment reason or hand-over problem behind the status
	Detail      string `json:"detail,omitempty"` // The text of that cause or of the review, or the note of a rejection
	// Whether accounts payable, an approver or an administrator has to act
	Attention bool `json:"needs_attention,omitempty"`
}

// Invoice is a received invoice or credit note. Its amounts are negative for a credit.
type Invoice struct {
	ID uuid.UUID `json:"invoice_id"` // Equal to document_id, if there is one
	// Absent if the invoice was held or rejected on receipt. A held invoice gets a new ID when it is accepted
	Document  *uuid.UUID `json:"document_id,omitempty"`
	Key       *uuid.UUID `json:"document_key,omitempty"`
	Alert     *uuid.UUID `json:"alert_id,omitempty"` // The review of an invoice that has no document
	Copy      bool       `json:"copy,omitempty"`     // Whether it is a held or refused copy of a live invoice
	Partner   string     `json:"partner"`
	MessageID string     `json:"message_id"`

	Supplier     string    `json:"supplier_name"` // As the invoice states it, or else the partner's name
	VendorNumber string    `json:"vendor_number,omitempty"`
	Number       string    `json:"number"`
	TypeCode     string    `json:"type_code,omitempty"`
	Order        string    `json:"order_reference,omitempty"`
	IssueDate    string    `json:"issue_date,omitempty" format:"date"`
	DueDate      string    `json:"due_date,omitempty" format:"date"` // As stated, or as calculated for the ERP
	ReceivedAt   time.Time `json:"received_at"`

	Currency string       `json:"currency,omitempty"`
	Amount   model.Number `json:"amount,omitzero"` // The total including tax and rounding, before any prepayment
	Tax      model.Number `json:"tax_amount,omitzero"`
	Due      model.Number `json:"due_amount,omitzero"`
	// Present if the invoice is booked or paid: the total that the ERP has reported, or else the invoice's
	Booked    model.Number `json:"booked_amount,omitzero"`
	ERPNumber string       `json:"erp_number,omitempty"`

	InvoiceStatus
	Page string `json:"page"` // The path of its page in the console

	// With grouped=true, the number of its versions, including replaced, held and refused ones
	Versions int          `json:"version_count,omitempty"`
	Open     *OpenVersion `json:"open_version,omitempty"` // With grouped=true, the latest other version that needs a person
}

// OpenVersion is a held change of an invoice, or a replaced version that may still be in the ERP.
type OpenVersion struct {
	ID          uuid.UUID  `json:"invoice_id"`
	Alert       *uuid.UUID `json:"alert_id,omitempty"` // The review of a held change
	Explanation string     `json:"explanation"`
	Next        string     `json:"next_actor" enum:"accounts_payable,approver,administrator"`
}

// InvoiceTotals adds up invoices by status and currency.
type InvoiceTotals struct {
	Items    []InvoiceTotal `json:"items"`
	Unbooked []InvoiceTotal `json:"unbooked,omitempty"` // The subtotals of the invoices that may yet be booked
	// Whether there are too many documents to add up without a period. There are no items then
	NeedsPeriod bool `json:"needs_period,omitempty"`
}

// InvoiceTotal is the number and the signed sum of the invoices with one status and currency.
type InvoiceTotal struct {
	Status   string       `json:"status" enum:"unbooked,received,held,blocked,released,booked,paid,rejected,not_payable"`
	Currency string       `json:"currency"`
	Count    int          `json:"count"`
	Amount   model.Number `json:"amount,omitzero"`
	// With grouped=true, how many of them the amount omits, because another version of the invoice is counted instead
	Repeats int `json:"repeat_count,omitempty"`
}

// Automation says how many invoices have needed no person so far. Invoices that have not been checked are left out.
type Automation struct {
	Invoices  int           `json:"invoices"`
	Touchless int           `json:"touchless"`
	Sampled   bool          `json:"sampled,omitempty"` // Whether only the latest 2,000 invoices were counted
	Causes    []ManualCause `json:"causes"`            // Of the other invoices, commonest first. Each invoice has one
}

// ManualCause counts the invoices that needed a person for one reason.
type ManualCause struct {
	Cause string `json:"cause"` // A payment reason, a hand-over problem, or review, failure or decision
	Title string `json:"title"`
	Count int    `json:"count"`
}
