package api

import (
	"time"
)

// Diagnosis is the cause of a failure with its remedy.
type Diagnosis struct {
	Cause   string `json:"cause"`
	Summary string `json:"summary"`
	Remedy  string `json:"remedy" amounts:"keep"`
	Detail  string `json:"detail,omitempty" amounts:"omit"`
	From    string `json:"from,omitempty"`
	To      string `json:"to,omitempty"`
	Signer  string `json:"signer,omitempty"`
}

// FailureKinds lists the kinds of failure in display order.
var FailureKinds = []string{"partner", "unknown_sender", "rejection", "unsent_acknowledgement", "acknowledgement", "subscription", "source"}

// Failure is something that is not working, with its cause and remedy.
type Failure struct {
	Kind      string     `json:"kind"`
	Partner   string     `json:"partner,omitempty"`
	Name      string     `json:"name,omitempty"` // of the source or subscription, or the type of the acknowledgement
	MessageID string     `json:"message_id,omitempty"`
	Transport string     `json:"transport,omitempty"`
	Remote    string     `json:"remote,omitempty"`
	At        time.Time  `json:"at,omitzero"`
	Count     int64      `json:"count,omitempty"` // of requests or attempts
	Diagnosis *Diagnosis `json:"diagnosis"`
	Page      string     `json:"console_path,omitempty"`

	Sendable bool `json:"-"` // the partner has a channel for its unsent acknowledgements
}

// FailureList holds up to MaxFailures of each kind.
type FailureList struct {
	Items  []Failure      `json:"items"`
	Counts map[string]int `json:"counts"` // by kind; includes failures that were found but are not listed
}
