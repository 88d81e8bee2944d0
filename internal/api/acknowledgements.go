package api

import (
	"github.com/google/uuid"

	"github.com/edigw/edigw/outbox"
)

// SentAcknowledgement is a functional acknowledgement that leaves by another way than
// the response.
type SentAcknowledgement struct {
	*outbox.Acknowledgement
	State string `json:"state"`
}

// QueuedAcknowledgement is the response of sendAcknowledgement.
type QueuedAcknowledgement struct {
	Event uuid.UUID `json:"event_id"`
}

// AcknowledgementRequest identifies a stored functional acknowledgement.
type AcknowledgementRequest struct {
	Partner   string `json:"partner"`
	MessageID string `json:"message_id"`
	SHA256    string `json:"payload_sha256,omitempty"`
}
