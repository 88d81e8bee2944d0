package api

import (
	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/outbox"
)

// SentAcknowledgement is a functional acknowledgement that is sent separately from the response to a delivery.
type SentAcknowledgement struct {
	*outbox.Acknowledgement
	State string `json:"state" enum:"pending,started,done,given_up,unknown,withdrawn"`
}

// QueuedAcknowledgement identifies an acknowledgement that has been queued for sending.
type QueuedAcknowledgement struct {
	Event uuid.UUID `json:"event_id"`
}

// AcknowledgementRequest identifies a stored functional acknowledgement.
type AcknowledgementRequest struct {
	Partner   string `json:"partner"`
	MessageID string `json:"message_id"` // The interchange key
	// Defaults to the current payload
	SHA256 string `json:"payload_sha256,omitempty" pattern:"^([0-9a-fA-F]{64})?$"`
}
