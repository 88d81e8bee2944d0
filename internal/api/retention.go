package api

import (
	"time"

	"github.com/edigw/edigw/internal/projection/archive"
	"github.com/edigw/edigw/internal/retention/inventory"
	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/partners"
)

// LegalHoldRequest places or releases the legal hold on a message.
type LegalHoldRequest struct {
	Partner   string `json:"partner" minLength:"1" maxLength:"200"`
	MessageID string `json:"message_id" minLength:"1" maxLength:"200"`
	// The reason for placing or releasing the hold, which is shown to operators and stored in the audit log
	Reason string `json:"reason" minLength:"1" maxLength:"500"`
}

// PartnerRetention holds a partner's retention periods.
type PartnerRetention struct {
	Partner string                 `json:"partner"`
	Class   string                 `json:"class,omitempty"` // The partner's retention class, if any
	Set     partners.RetentionSpec `json:"set"`             // The configured periods
	InForce partners.RetentionSpec `json:"in_force"`        // The periods in effect, given the grace period
	// The time when the configured periods take full effect; absent if they are already in effect
	From string `json:"from,omitempty" format:"date-time"`
	// The source of each period: default, organisation, partner, or class and its name
	Origin map[string]string `json:"origin" pattern:"^(default|organisation|partner|class [a-z0-9][a-z0-9._-]*)$"`
	// How long the previous value would stay in effect if a retention period were shortened now
	Grace string `json:"grace,omitempty"`
	// Whether a bucket or folder is configured as the archive
	Archived bool `json:"archived,omitempty"`
	// Whether originals of this partner are archived
	HasPacks bool `json:"has_packs,omitempty"`
	// Present if the configured periods delete the only originals of invoices within ten years
	Deletion *archive.Deletion `json:"early_deletion,omitempty"`
	// The data that open work or a legal hold kept beyond its period in the latest purge
	Overdue []inventory.OverdueData `json:"overdue,omitempty"`
}

// RetentionPreview compares a purge under the current retention periods with one under new periods, ignoring the grace
// period.
type RetentionPreview struct {
	Partner string                 `json:"partner"`
	At      string                 `json:"at" format:"date-time"`
	Set     partners.RetentionSpec `json:"set"`
	Now     []purge.Step           `json:"now"`
	Then    []purge.Step           `json:"then"`
}

// PurgeStatus is the state of the purge and its latest run.
type PurgeStatus struct {
	purge.State
	// Whether the purge is blocked until an operator intervenes; see last_run or clock_jumped_from
	Refuses bool          `json:"refuses"`
	Success *time.Time    `json:"last_success_at,omitempty"` // The time when the latest complete purge run ended
	Last    *purge.Report `json:"last_run,omitempty"`        // Its steps are totals over all partners
	// The data that open work or a legal hold kept beyond its period in the latest purge, over all partners
	Overdue []inventory.OverdueData `json:"overdue,omitempty"`
}

// PurgePause pauses the purge.
type PurgePause struct {
	// The reason for the pause, which is shown to operators and stored in the audit log
	Reason string `json:"reason" minLength:"1" maxLength:"500"`
}

// ClockConfirmation confirms the database clock after a time jump.
type ClockConfirmation struct {
	Note string `json:"note" minLength:"1" maxLength:"500"` // How the clock was verified; stored in the audit log
}

// RetentionChanges previews the purge for each partner whose retention periods a new configuration would change.
type RetentionChanges struct {
	At       time.Time         `json:"at"`
	Partners []RetentionChange `json:"partners"`
}

// RetentionChange compares a purge under one partner's current retention periods with one under its new periods,
// ignoring the grace period.
type RetentionChange struct {
	Partner string                 `json:"partner"`
	Class   string                 `json:"class,omitempty"` // The resulting retention class, if any
	Fields  []partners.FieldChange `json:"fields"`
	Set     partners.RetentionSpec `json:"set"`
	Now     []purge.Step           `json:"now"`
	Then    []purge.Step           `json:"then"`
}
