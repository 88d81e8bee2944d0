package api

import (
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/store/journal"
)

// Overview summarises outstanding work, recent traffic and process health.
type Overview struct {
	Drift        dedup.Desk `json:"drift"`        // Alert counts for the authenticated user
	DeadLetters  int        `json:"dead_letters"` // The number of deduplication keys that have a dead letter
	Undelivered  int        `json:"undelivered_acknowledgements"`
	StuckEffects int        `json:"stuck_effects"`
	SetAside     int        `json:"events_set_aside"`
	// The number of unusable destinations, plus the partners of each subscription whose next event failed
	Failing int `json:"failing_streams"`
	Gaps    int `json:"gaps"` // The number of open gaps, excluding gaps in test interchanges

	OutboundQueued    int `json:"outbound_queued"`          // The number of outbound messages that are being sent
	OutboundAttention int `json:"outbound_needs_attention"` // The number of outbound messages on which an operator has to act

	Failures map[string]int `json:"failures"` // The number of failures of each kind; see GET /failures

	// Certificates that expire within 30 days and have no replacement
	Certificates []OverviewCertificate `json:"certificates"`
	Silent       []OverviewSilence     `json:"silent_partners"` // Partners whose expected delivery is overdue

	Partners int            `json:"partners"`
	Received bool           `json:"received"`       // Whether any delivery has been received
	Hours    []journal.Hour `json:"hours"`          // The current hour and the 23 before it, oldest first
	Complete bool           `json:"hours_complete"` // False while earlier hours are still being counted

	Checks  []OverviewCheck `json:"checks"` // The readiness checks reported by /readyz
	Purge   string          `json:"purge" enum:"none,running,done,refused,failed,stopped,paused"`
	Purged  time.Time       `json:"purged_at,omitzero"` // The time when the latest complete purge run ended
	Version string          `json:"version"`
}

// OverviewCertificate is a certificate that expires within 30 days and has no replacement.
type OverviewCertificate struct {
	Whose string    `json:"whose"` // Partner or organisation
	Ours  bool      `json:"ours"`
	Label string    `json:"label"`
	At    time.Time `json:"ends_at"`
	Ended bool      `json:"ended"`
}

// OverviewSilence is a partner whose expected delivery is overdue.
type OverviewSilence struct {
	Partner    string     `json:"partner"`
	ExpectedBy *time.Time `json:"expected_by,omitempty"`
}

// OverviewCheck is the result of a readiness check.
type OverviewCheck struct {
	Name    string `json:"name"`
	Failure string `json:"failure,omitempty"`
	Vital   bool   `json:"vital"` // Whether the process is reported as not ready when this check fails
}

// Setting is the effective value of one process setting.
type Setting struct {
	Key   string `json:"key"`
	Value string `json:"value"` // The value of the setting. For a secret, shows only whether it is set
	// The source of the value: `flag`, an environment variable ($NAME), the configuration file, or `default`
	Origin string `json:"origin"`
	Secret bool   `json:"secret,omitempty"`
}

// ProcessSettings are the settings of the responding process. Other processes may have different settings.
type ProcessSettings struct {
	Version  string    `json:"version"`
	Ingress  string    `json:"ingress_url"`
	Console  string    `json:"console_url"`
	Settings []Setting `json:"settings"` // The settings, ordered by key
}
