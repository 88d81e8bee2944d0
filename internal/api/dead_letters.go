package api

import (
	"github.com/edigw/edigw/gateway"
)

// Letter is a payload with messages that an operator may have judged again.
type Letter struct {
	Partner   string `json:"partner"`
	MessageID string `json:"message_id"`
	SHA256    string `json:"payload_sha256"`
	State     string `json:"state"`
	Told      string `json:"told"` // outcome, as the partner was answered
	Messages  int    `json:"messages"`
	LastAt    string `json:"last_at"`
	Message   string `json:"message"` // where to read more
}

// DeadLetter is a payload of which a message is dead.
type DeadLetter struct {
	Letter
	Dead     int `json:"dead"`
	Attempts int `json:"attempts"` // of the worst, by the partner's copies

	Diagnosis *Diagnosis `json:"diagnosis,omitempty"`
}

// RefusedLetter is a payload of which messages are refused that would be judged
// again: the settings have changed since.
type RefusedLetter struct {
	Letter
	Refused int `json:"refused"`
}

// Letters is the body that names what to replay or to give up.
type Letters struct {
	Letters []LetterRef `json:"letters"`
	Reason  string      `json:"reason,omitempty"`
	Note    string      `json:"note,omitempty"`
	Dry     bool        `json:"dry_run,omitempty"`
}

// ReplayResult is what came of one letter: either of the two.
type ReplayResult struct {
	*gateway.Replayed
	Refused   *LetterRefusal `json:"refused_because,omitempty"`
	Diagnosed *Diagnosis     `json:"diagnosis,omitempty"` // of the messages that are still dead
}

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
	SHA256    string `json:"payload_sha256,omitempty"`
}
