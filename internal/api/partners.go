package api

import (
	"encoding/json"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/partners"
)

// ConfigurationChanges is what an apply changed, or would.
type ConfigurationChanges struct {
	Changes partners.Changes `json:"changes"`
	partners.Left
}

// ConfigurationRevision is a partner's configuration at one revision.
type ConfigurationRevision struct {
	Partner       string                 `json:"partner"`
	Revision      int32                  `json:"revision"`
	Configuration json.RawMessage        `json:"configuration"`
	Effective     []partners.FieldChange `json:"effective,omitempty"`
}

// State returns "valid", "expired" or "revoked".
func (t PartnerToken) State() string {
	var as TokenItem
	as.Expires, as.Revoked = t.Expires, t.Revoked
	return as.State()
}

// Organisation is one of the companies we receive for.
type Organisation struct {
	ID            string                    `json:"id"`
	ManagedBy     string                    `json:"managed_by"`
	Configuration partners.OrganisationSpec `json:"configuration"`
}

// PartnerHealth is how the connection with a partner stands.
type PartnerHealth struct {
	Last       *time.Time           `json:"last_delivery_at,omitempty"`
	Failing    bool                 `json:"last_try_refused"`
	Silent     bool                 `json:"silent"`
	Gaps       int                  `json:"open_gaps"`
	Ends       *time.Time           `json:"certificates_end_at,omitempty"` // from then on a purpose has none
	TurnedAway []gateway.TurnedAway `json:"turned_away,omitempty"`
	Strangers  []gateway.TurnedAway `json:"strangers,omitempty"` // not in the list
}

// Uncovered reports whether any purpose currently has no valid certificate.
func (h *PartnerHealth) Uncovered() bool { return h.Ends != nil && !h.Ends.After(time.Now()) }

// PartnerItem is a partner in the list.
type PartnerItem struct {
	ID           string                `json:"id"`
	Name         string                `json:"name"`
	State        string                `json:"state"`
	Organisation string                `json:"organisation"`
	ManagedBy    string                `json:"managed_by"` // partners.ByFile or partners.ByConsole
	Revision     int32                 `json:"revision"`
	Connected    string                `json:"connected_on"`
	Identifiers  []partners.Identifier `json:"identifiers"`
	Types        []string              `json:"types"`
	Health       *PartnerHealth        `json:"health,omitempty"` // where it was asked for
}

// PartnerDetail is a partner with all its settings and its tokens.
type PartnerDetail struct {
	PartnerItem
	Configuration json.RawMessage `json:"configuration"`
	Tokens        []PartnerToken  `json:"tokens"`
}

// PartnerToken is what is told of a partner's token: not its digest.
type PartnerToken struct {
	ID       string     `json:"token_id"`
	Label    string     `json:"label"`
	Declared bool       `json:"declared"` // in the partner's YAML
	Created  time.Time  `json:"created_at"`
	Expires  *time.Time `json:"expires_at,omitempty"`
	Revoked  *time.Time `json:"revoked_at,omitempty"`
}

// NewPartnerToken asks for a token that a partner shows on plain HTTP.
type NewPartnerToken struct {
	Label   string     `json:"label"`
	Expires *time.Time `json:"expires_at,omitempty"`
}

type IssuedPartnerToken struct {
	Partner string     `json:"partner"`
	Label   string     `json:"label"`
	Expires *time.Time `json:"expires_at,omitempty"`
	Token   string     `json:"token"` // this once
}
