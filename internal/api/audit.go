package api

import (
	"encoding/json"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/accounts"
)

// AuditEntry is one line of the audit log.
type AuditEntry struct {
	ID      uuid.UUID       `json:"entry_id"`
	At      time.Time       `json:"at"`
	Person  string          `json:"person"`
	Role    accounts.Role   `json:"role"` // that the person acted in
	Action  string          `json:"action"`
	Subject string          `json:"subject"`
	Partner string          `json:"partner,omitempty"` // whose data it touched
	Detail  json.RawMessage `json:"detail"`
}
