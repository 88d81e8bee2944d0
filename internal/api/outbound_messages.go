package api

import (
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/outbound"
)

// The response headers of a dry run of a submission.
const (
	SubmissionHeader = "Edigw-Submission" // what the submission would be: queued, held or repeated
	WarningHeader    = "Edigw-Warning"    // one for each of the first warnings
)

// Submission is the result of submitting an interchange or document for sending.
type Submission struct {
	*outbound.Message
	Repeated bool              `json:"repeated"`           // Whether the idempotency key was known, so that nothing new was stored
	Warnings []gateway.Finding `json:"warnings,omitempty"` // Findings that do not prevent sending. A repeat has none
}

// OutboundMessageDetail is an outbound message with its documents, its history and the actions that apply to it.
type OutboundMessageDetail struct {
	*outbound.Message
	ContentPurged bool `json:"content_purged"` // Whether the content and the evidence have been purged
	// The AS2 Message-ID, without angle brackets, or the AS4 MessageId
	TransportID string `json:"transport_message_id,omitempty"`
	// Up to 500 documents, starting at the index in the documents_from parameter
	Documents []OutboundDocument `json:"documents"`
	History   []outbound.Entry   `json:"history"` // The latest 1,000 entries, oldest first
	// The actions that apply in the present status. They require the operator role
	Actions []outbound.Action `json:"actions" enum:"release,cancel,resend,reissue,close"`
	// The actions that require a note, because they could make the partner pay twice
	NoteRequired []outbound.Action `json:"note_required" enum:"release,reissue"`
}

// OutboundDocument is one business document of an outbound message.
type OutboundDocument struct {
	Index      int          `json:"index"`             // The position in the message, counted from 0
	Reference  string       `json:"message_reference"` // UNH 0062 or ST02
	Class      string       `json:"class"`
	Type       string       `json:"message_type"`
	TypeCode   string       `json:"type_code,omitempty"` // UNTDID 1001
	Number     string       `json:"number"`
	IssueDate  string       `json:"issue_date,omitempty"`
	Amount     model.Number `json:"amount,omitzero"`
	Currency   string       `json:"currency,omitempty"`
	Lines      int          `json:"line_count"`
	Acceptance string       `json:"acceptance,omitempty"` // The partner's result for this document, if it has reported one
}

// OutboundAction is the body of an action on an outbound message.
type OutboundAction struct {
	// The reason for the action, which is stored in the history and the audit log. Required to release or reissue a
	// payable document
	Note string `json:"note,omitempty" maxLength:"1000"`
}
