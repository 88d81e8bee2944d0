package api

import (
	"encoding/json"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/accounts"
)

// AuditEntry is an entry in the audit log.
type AuditEntry struct {
	ID uuid.UUID `json:"entry_id"`
	At time.Time `json:"at"`
	// The user who performed the action or, for an automatic action, the gateway component
	Person  string          `json:"person"`
	Role    accounts.Role   `json:"role"` // The role in which the user acted
	Action  string          `json:"action"`
	Subject string          `json:"subject"`
	Partner string          `json:"partner,omitempty"` // The affected partner
	Detail  json.RawMessage `json:"detail" type:"object"`
}
