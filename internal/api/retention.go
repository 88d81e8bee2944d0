package api

import (
	"time"

	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/purge"
)

// LegalHoldRequest names a message and says why something is done about it.
type LegalHoldRequest struct {
	Partner   string `json:"partner"`
	MessageID string `json:"message_id"`
	Reason    string `json:"reason"`
}

// PartnerRetention is how long what is kept of a partner is kept.
type PartnerRetention struct {
	Partner string                 `json:"partner"`
	Class   string                 `json:"class,omitempty"` // that it names
	Set     partners.RetentionSpec `json:"set"`             // as the configuration says
	InForce partners.RetentionSpec `json:"in_force"`        // by which is purged: a shorter window has its grace
	From    string                 `json:"from,omitempty"`  // when all that is set is in force
	Origin  map[string]string      `json:"origin"`          // of each window: default, organisation, partner, or class and its name
	Grace   string                 `json:"grace,omitempty"` // how long a window that is made shorter now goes on as it was
}

// RetentionPreview is what a purge would do as it is, and what under the windows asked for,
// their grace left out.
type RetentionPreview struct {
	Partner string                 `json:"partner"`
	At      string                 `json:"at"`
	Set     partners.RetentionSpec `json:"set"`
	Now     []purge.Step           `json:"now"`
	Then    []purge.Step           `json:"then"`
}

// PurgeStatus is how the purge stands, and what its last run did.
type PurgeStatus struct {
	purge.State
	Refuses bool          `json:"refuses"` // until a person has looked
	Success *time.Time    `json:"last_success_at,omitempty"`
	Last    *purge.Report `json:"last_run,omitempty"` // its steps are those of all partners together
}

// PurgePause pauses the purge.
type PurgePause struct {
	Reason string `json:"reason"`
}

// ClockConfirmation confirms the database clock after a time jump.
type ClockConfirmation struct {
	Note string `json:"note"`
}

// RetentionChanges is what a change of the configuration would purge of each partner whose
// windows it alters.
type RetentionChanges struct {
	At       time.Time         `json:"at"`
	Partners []RetentionChange `json:"partners"`
}

// RetentionChange is that of one partner: what a purge would do as it is, and what under the
// windows that it would have, their grace left out.
type RetentionChange struct {
	Partner string                 `json:"partner"`
	Class   string                 `json:"class,omitempty"`
	Fields  []partners.FieldChange `json:"fields"`
	Set     partners.RetentionSpec `json:"set"`
	Now     []purge.Step           `json:"now"`
	Then    []purge.Step           `json:"then"`
}
