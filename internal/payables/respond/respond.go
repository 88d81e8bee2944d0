// Package respond notifies a supplier that its invoice has been rejected, by APERAK, 824 or Peppol Invoice Response.
//
// The transaction that rejects an invoice calls [Request]. A [Responder] then decides from the present evidence whether
// a response is safe (decide.go), writes it (write*.go), stores it and submits it for sending. The stored bytes and an
// idempotency key that depends only on the invoice make the submission repeatable after a crash, and let package
// outbound recognise it after a restore.
package respond

import (
	"time"

	"github.com/google/uuid"
)

// State says what has become of a response.
type State string

// The states.
const (
	None      State = "none"      // the invoice is not rejected; see progress.go
	Waiting   State = "waiting"   // it is due shortly, or after a review
	Submitted State = "submitted" // an outbound message carries it
	Withheld  State = "withheld"  // the supplier could match it to another invoice, or it would be untrue
	Failed    State = "failed"    // it cannot be written or submitted
	Withdrawn State = "withdrawn" // the rejection ended before it was submitted
)

// The codes that explain a state. docs/erp/reference/responses.md describes them.
const (
	Acknowledged  = "acknowledged"
	Accepted      = "accepted"
	InReview      = "in-review"
	SameNumber    = "same-number"
	PossibleCopy  = "possible-copy"
	AlreadyPaid   = "already-paid"
	NoFormat      = "no-format"
	NotWritable   = "not-writable"
	NotSubmitted  = "not-submitted"
	NotRejected   = "not-rejected"
	Ended         = "ended"
	SwitchedOff   = "switched-off"
	Contradiction = "contradiction" // the invoice was accepted after the response had been submitted
)

// Response is the record of one invoice's response.
type Response struct {
	Partner  string
	Document uuid.UUID
	Outcome
	Since    time.Time
	Outbound *uuid.UUID

	requests   int32
	submission string
	content    []byte
}

// Outcome is a state with its explanation.
type Outcome struct {
	State  State
	Code   string
	Detail string // for operators; it contains no amount
}

// needsAttention reports whether a person should contact the supplier or correct a setting.
func (o Outcome) needsAttention() bool {
	return o.State == Withheld || o.State == Failed || o.Code == Contradiction
}

// retried reports whether the response is evaluated again without a change of its invoice.
func (o Outcome) retried() bool { return o.Code == InReview || o.Code == NotSubmitted }

// Source says who changed the status of an invoice.
type Source int

// The sources.
const (
	ByOperator Source = iota
	ByERP
)

// erpDelay lets an ERP report "refused" on its way back to an earlier status without the supplier being notified.
const erpDelay = time.Minute
