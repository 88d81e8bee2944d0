package detection

import (
	"time"

	"github.com/google/uuid"
)

// Unreplayed is an archived original that the database lacks after a restore.
type Unreplayed struct {
	Partner   string    `json:"partner"`
	At        time.Time `json:"at"`
	Payload   uuid.UUID `json:"payload_id,omitzero"` // absent if the database has it, but not as accepted
	MessageID string    `json:"message_id"`          // of its first missing interchange
	Cause     string    `json:"cause" enum:"unconfirmed,other_logs,lost_change,resumed,unknown_partner,other_outcome,expired,failed"`
	Detail    string    `json:"detail,omitempty"`
}

// The values of Unreplayed.Cause.
const (
	CauseUnconfirmed    = "unconfirmed"     // no receipt log acknowledges it
	CauseOtherLogs      = "other_logs"      // another gateway has yet to replay its receipt log
	CauseLostChange     = "lost_change"     // the restore has undone a move of the partner, or the removal of an identifier
	CauseResumed        = "resumed"         // outbound delivery was resumed without a replay
	CauseUnknownPartner = "unknown_partner" // the partner was added after the backup
	CauseOtherOutcome   = "other_outcome"   // the current settings would not give it its recorded outcome
	CauseExpired        = "expired"         // the retention period of one of its documents has ended
	CauseFailed         = "failed"          // it is tried again shortly
)
