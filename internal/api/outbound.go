package api

import (
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/outbox"
)

// OutboundTask is something an event causes outside the database.
type OutboundTask struct {
	*outbox.Effect
	State string     `json:"state"`
	Next  *time.Time `json:"next_try,omitempty"` // of one that is still tried
}

// TaskResolution resolves an outbound task that failed or has an unknown result.
type TaskResolution struct {
	Partner string    `json:"partner"`
	Event   uuid.UUID `json:"event_id"`
	Target  string    `json:"target,omitempty"`
	As      string    `json:"as"`
	Note    string    `json:"note"`
}

// OutboundDelivery is whether anything may leave, and what would.
type OutboundDelivery struct {
	outbox.Hold
	Waiting []outbox.Waiting `json:"waiting"`
}

// OutboundPause pauses outbound delivery.
type OutboundPause struct {
	Reason string `json:"reason"`
}

// OutboundResumption resumes outbound delivery.
type OutboundResumption struct {
	Note string `json:"note"`
}
