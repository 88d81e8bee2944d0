package api

import (
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/outbox"
)

// OutboundTask is one unit of outbound delivery, such as sending an acknowledgement or exporting a file.
type OutboundTask struct {
	*outbox.Effect
	State string     `json:"state" enum:"pending,started,done,given_up,unknown"`
	Next  *time.Time `json:"next_try,omitempty"` // The time of the next attempt, if any
}

// TaskResolution resolves an outbound task that failed or has an unknown result.
type TaskResolution struct {
	Partner string    `json:"partner"`
	Event   uuid.UUID `json:"event_id"`
	// The destination of the outbound task. Optional when resending an acknowledgement or MDN, because these have only
	// one destination. Acknowledgements and MDNs can be resent in any state
	Target string `json:"target,omitempty"`
	As     string `json:"as" enum:"done,repeat"`
	Note   string `json:"note" minLength:"1"` // How the result of the delivery was verified
}

// OutboundDelivery is the state of outbound delivery and its backlog.
type OutboundDelivery struct {
	outbox.Hold
	Waiting []outbox.Waiting `json:"waiting"` // The backlog
}

// OutboundPause pauses outbound delivery.
type OutboundPause struct {
	Reason string `json:"reason" minLength:"1"` // The reason for the pause, which is shown to operators
}

// OutboundResumption resumes outbound delivery.
type OutboundResumption struct {
	Note string `json:"note" minLength:"1"` // An explanation of why it is safe to resume outbound delivery
}
