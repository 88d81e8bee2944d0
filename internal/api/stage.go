package api

import "time"

// Checklist shows what has been tested with a partner, and whether it is live.
type Checklist struct {
	Partner   string          `json:"partner"`
	Stage     string          `json:"stage" enum:"testing,live"`
	LiveSince *time.Time      `json:"live_since,omitempty"` // When the testing stage ended
	Complete  bool            `json:"complete"`             // Whether every item has passed
	Items     []ChecklistItem `json:"items"`
	// Whether going live needs a second person, as set by the partner's four_eyes
	NeedsApproval bool           `json:"needs_approval"`
	Request       *GoLiveRequest `json:"go_live_request,omitempty"` // Present while it awaits approval
	// Whether no other user could approve the request or, if there is none, a request of the caller
	NoApprover bool `json:"no_approver,omitempty"`
	// The message types of which the gateway can send a sample to this partner, the default first
	Samples []string `json:"sample_types"`
	// The message types that the partner gets under the current settings
	Gets []OutboundType `json:"outbound_types"`
	// The documents that going live leaves behind. Absent if there are none
	Unmarked *UnmarkedDocuments `json:"unmarked,omitempty"`
}

// UnmarkedDocuments are documents without the test indicator that were stored as test data because of a testing stage, and that
// have been neither resent nor given up.
type UnmarkedDocuments struct {
	Count     int                `json:"count"`
	Problem   string             `json:"problem_id"` // Their row in the work queue
	Documents []UnmarkedDocument `json:"documents"`  // The first 100
}

// UnmarkedDocument is one of UnmarkedDocuments.
type UnmarkedDocument struct {
	Type     string    `json:"type"`
	Number   string    `json:"number,omitempty"`
	Received time.Time `json:"received_at"`
	Page     string    `json:"console_path"`
}

// OutboundType is a message type that the gateway sends to a partner.
type OutboundType struct {
	Type string `json:"type"`
	When string `json:"when"` // The occasion on which it is sent, in words
}

// ChecklistItem is one test. It passes only if a stored message, receipt or test result proves it.
type ChecklistItem struct {
	Kind string `json:"kind" enum:"connection_in,connection_out,document_in,document_out,acknowledgement_out,acknowledgement_in"`
	// The agreed message type. Absent from a document item if any type will do
	Type   string     `json:"type,omitempty"`
	Title  string     `json:"title"`
	State  string     `json:"state" enum:"passed,waiting,failed"`
	Detail string     `json:"detail"` // The evidence, the next step, or the cause and remedy of a failure
	At     *time.Time `json:"at,omitempty"`
	Page   string     `json:"page,omitempty"` // The console path of the evidence
}

// The states of a ChecklistItem.
const (
	CheckPassed  = "passed"
	CheckWaiting = "waiting"
	CheckFailed  = "failed"
)

// GoLiveRequest is a request to go live. It lapses when the partner's settings change.
type GoLiveRequest struct {
	By     string    `json:"by"`
	At     time.Time `json:"at"`
	Reason string    `json:"reason,omitempty"`
}

// GoLive ends a partner's testing stage.
type GoLive struct {
	// Why the partner may go live although its checklist is incomplete. Required in that case
	Reason string `json:"reason,omitempty" maxLength:"500"`
}

// ChannelTest is the result of testing the channel through which documents are sent to a partner.
type ChannelTest struct {
	OK     bool   `json:"ok"`
	Detail string `json:"detail"` // What the test proved, or the cause and remedy of its failure
}

// TestDocument selects a sample to send.
type TestDocument struct {
	// Defaults to the first of the checklist's sample_types
	Type string `json:"type,omitempty" enum:"ORDERS,INVOIC,DESADV,850,810,856"`
}
