package api

import (
	"time"
)

// Diagnosis is the cause of a failure and its remedy. Recorded causes require permission to view payloads.
type Diagnosis struct {
	Cause   string `json:"cause"` // A code, such as unknown-signer
	Summary string `json:"summary"`
	Remedy  string `json:"remedy" amounts:"keep"`
	Detail  string `json:"detail,omitempty" amounts:"omit"` // The underlying error
	From    string `json:"from,omitempty"`                  // The AS2-From or eb:From of the request
	To      string `json:"to,omitempty"`                    // The AS2-To or eb:To of the request
	Signer  string `json:"signer,omitempty"`                // The certificate that the signature names; it may be unverified

	Organisation string `json:"organisation,omitempty"` // The recipient, if the message was rejected because it is for another organisation
	Page         string `json:"console_path,omitempty"` // The page on which the remedy begins

	Owner string `json:"-"` // the sender's partner in Organisation, if it has one
}

// FailureKinds lists the kinds of failure in display order.
var FailureKinds = []string{"partner", "unknown_sender", "rejection", "unsent_acknowledgement", "acknowledgement", "subscription", "source", "mail"}

// Failure is something that is not working, with its cause and remedy.
type Failure struct {
	Kind      string     `json:"kind" enum:"$failures"`
	Partner   string     `json:"partner,omitempty"` // For an unknown sender, the partner with a similar ID
	Name      string     `json:"name,omitempty"`    // The source, subscription or type of acknowledgement
	MessageID string     `json:"message_id,omitempty"`
	Transport string     `json:"transport,omitempty"`
	Remote    string     `json:"remote,omitempty"`
	At        time.Time  `json:"at,omitzero"`
	Count     int64      `json:"count,omitempty"` // The number of requests or attempts
	Diagnosis *Diagnosis `json:"diagnosis"`
	Page      string     `json:"console_path,omitempty"`

	ProblemID string `json:"problem_id,omitempty"` // Its row in the work queue

	Sendable bool `json:"-"` // the partner has a channel for its unsent acknowledgements
}

// MaxFailures limits the failures of each kind in a FailureList.
const MaxFailures = 100

// FailureList holds up to 100 failures of each kind.
type FailureList struct {
	Items  []Failure      `json:"items"`
	Counts map[string]int `json:"counts"` // The number of failures of each kind
}
