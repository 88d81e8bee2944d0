package api

import (
	"github.com/edigw/edigw/gateway"
)

// Letter is a payload with messages that an operator can replay or re-evaluate.
type Letter struct {
	Partner   string `json:"partner"`
	MessageID string `json:"message_id"`
	SHA256    string `json:"payload_sha256" format:"sha256"`
	State     string `json:"state"`
	Told      string `json:"told"` // The outcome reported to the partner
	Messages  int    `json:"messages"`
	LastAt    string `json:"last_at" format:"date-time"`
	Message   string `json:"message"` // URL of the message
}

// DeadLetter is a payload that contains dead letters.
type DeadLetter struct {
	Letter
	Dead     int `json:"dead"`
	Attempts int `json:"attempts"` // The highest number of failed attempts for any message in the payload

	Diagnosis *Diagnosis `json:"diagnosis,omitempty"`
}

// RefusedLetter is a payload with messages that were rejected under settings that have since changed.
type RefusedLetter struct {
	Letter
	Refused int `json:"refused"`
}

// Letters lists the payloads to replay, re-evaluate or discard.
type Letters struct {
	Letters []LetterRef `json:"letters"` // The messages to act on (1 to 100)
	// The reason for discarding the dead letters. Accepts the same values as the reason for a drift decision
	Reason string `json:"reason,omitempty"`
	Note   string `json:"note,omitempty"`
	Dry    bool   `json:"dry_run,omitempty"` // Preview the result without changing anything
}

// ReplayResult is the result for one payload: either its new state, or the reason why nothing was done.
type ReplayResult struct {
	*gateway.Replayed `required:"false"`
	Refused           *LetterRefusal `json:"refused_because,omitempty"`
	Diagnosed         *Diagnosis     `json:"diagnosis,omitempty"` // Why messages are still dead letters
}

// LetterRefusal explains why a payload was not replayed or discarded.
type LetterRefusal struct {
	Partner   string   `json:"partner"`
	MessageID string   `json:"message_id"`
	Code      string   `json:"code"`
	Why       []string `json:"why"`
}

// LetterRef identifies a payload that contains dead letters or rejected messages.
type LetterRef struct {
	Partner   string `json:"partner"`
	MessageID string `json:"message_id"`
	// The digest of the payload. Defaults to the current payload
	SHA256 string `json:"payload_sha256,omitempty" pattern:"^([0-9a-fA-F]{64})?$"`
}
