package api

import (
	"encoding/json"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/partners"
)

// ConfigurationChanges lists the changes that applying a configuration made or would make.
type ConfigurationChanges struct {
	Changes partners.Changes `json:"changes"`
	// One sentence for each added identifier that is probably mistyped, for each safeguard that is switched off, and for
	// each request to go live that has lapsed. Warnings do not prevent the change.
	Warnings []string `json:"warnings,omitempty"`
	Lapses   []string `json:"-"` // those of Warnings that are about requests
	partners.Left
}

// ConfigurationRevision is a partner's configuration at one revision.
type ConfigurationRevision struct {
	Partner  string `json:"partner"`
	Revision int32  `json:"revision"`
	// All settings as they were stored, using the keys documented in docs/reference/partners.md. Settings that were
	// introduced later have their defaults.
	Configuration json.RawMessage `json:"configuration" type:"object"`
	// The settings that this release reads differently from the release that stored the revision. Absent if there are
	// none.
	Effective []partners.FieldChange `json:"effective,omitempty"`
}

// Organisation is a company for which the gateway receives documents.
type Organisation struct {
	ID        string `json:"id"`
	ManagedBy string `json:"managed_by" enum:"file,console"`
	// All settings, using the keys documented in docs/reference/partners.md
	Configuration partners.OrganisationSpec `json:"configuration" type:"object"`
}

// PartnerHealth is the state of the connection with a partner.
type PartnerHealth struct {
	// The state in one word. It follows the partner's worst problem, and may be up to ten seconds old
	Status  string          `json:"status" enum:"paused,blocked,failing,attention,silent,waiting,receiving"`
	Problem *PartnerProblem `json:"worst_problem,omitempty"`
	// The time of the partner's latest journal entry
	Last *time.Time `json:"last_delivery_at,omitempty"`
	// Whether the latest request from this partner failed verification or was rejected. Unauthenticated requests that
	// claim to be from the partner are included
	Failing bool `json:"last_try_refused"`
	Silent  bool `json:"silent"`
	Gaps    int  `json:"open_gaps"`
	// The earliest time at which the partner will lack a valid certificate for a purpose such as signing or encryption
	Ends       *time.Time           `json:"certificates_end_at,omitempty"`
	TurnedAway []gateway.TurnedAway `json:"turned_away,omitempty"`
	// Rejected requests that could not be matched to any partner. Omitted when listing partners
	Strangers []gateway.TurnedAway `json:"strangers,omitempty"`
}

// Uncovered reports whether any purpose currently has no valid certificate.
func (h *PartnerHealth) Uncovered() bool { return h.Ends != nil && !h.Ends.After(time.Now()) }

// PartnerItem summarises a partner.
type PartnerItem struct {
	ID           string `json:"id"`
	Name         string `json:"name"`
	State        string `json:"state" enum:"active,paused"`
	Stage        string `json:"stage" enum:"testing,live"` // In testing, everything that is exchanged is test data
	Organisation string `json:"organisation"`
	// Where the partner is managed. Partners managed in a file are read-only in the console
	ManagedBy   string                `json:"managed_by" enum:"file,console"`
	Revision    int32                 `json:"revision"` // Incremented by each configuration change
	Connected   string                `json:"connected_on" format:"date"`
	Identifiers []partners.Identifier `json:"identifiers"`
	Types       []string              `json:"types"`
	Health      *PartnerHealth        `json:"health,omitempty"` // Present if requested with with=health
}

// PartnerDetail is a partner with all its settings and its tokens.
type PartnerDetail struct {
	PartnerItem
	// All settings, using the keys documented in docs/reference/partners.md
	Configuration json.RawMessage `json:"configuration" type:"object"`
	Tokens        []PartnerToken  `json:"tokens"`
}

// PartnerToken describes a partner's token, without its secret or digest.
type PartnerToken struct {
	ID       string     `json:"token_id" format:"uuid"`
	Label    string     `json:"label"`
	Declared bool       `json:"declared"` // Whether the token is declared in the partner's YAML
	Created  time.Time  `json:"created_at"`
	Expires  *time.Time `json:"expires_at,omitempty"`
	Revoked  *time.Time `json:"revoked_at,omitempty"`
}

// State returns "valid", "expired" or "revoked".
func (t PartnerToken) State() string {
	var as TokenItem
	as.Expires, as.Revoked = t.Expires, t.Revoked
	return as.State()
}

// NewPartnerToken creates a token with which a partner authenticates over plain HTTP.
type NewPartnerToken struct {
	Label   string     `json:"label" minLength:"1" maxLength:"60"`
	Expires *time.Time `json:"expires_at,omitempty"`
}

// IssuedPartnerToken is a new partner token with its secret.
type IssuedPartnerToken struct {
	Partner string     `json:"partner"`
	Label   string     `json:"label"`
	Expires *time.Time `json:"expires_at,omitempty"`
	Token   string     `json:"token" pattern:"^edigw_p_"` // The secret, which is returned only once
}
