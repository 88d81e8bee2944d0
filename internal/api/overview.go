package api

import (
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/journal"
)

// Overview is what waits for people, what arrived, and how the gateway stands.
type Overview struct {
	Drift        dedup.Desk `json:"drift"` // of who asks; the rest is the same for all
	DeadLetters  int        `json:"dead_letters"`
	Undelivered  int        `json:"undelivered_acknowledgements"`
	StuckEffects int        `json:"stuck_effects"`
	SetAside     int        `json:"events_set_aside"`
	Failing      int        `json:"failing_streams"`
	Gaps         int        `json:"gaps"`

	Failures map[string]int `json:"failures"` // by kind; see FailureKinds

	Certificates []OverviewCertificate `json:"certificates"`
	Silent       []OverviewSilence     `json:"silent_partners"`

	Partners int            `json:"partners"`
	Received bool           `json:"received"` // anything of theirs stands in the journal
	Hours    []journal.Hour `json:"hours"`
	Complete bool           `json:"hours_complete"`

	Checks  []OverviewCheck `json:"checks"`
	Purge   string          `json:"purge"`
	Purged  time.Time       `json:"purged_at,omitzero"`
	Version string          `json:"version"`
}

// OverviewCertificate is a certificate that ends within overviewNotice, and that none follows.
type OverviewCertificate struct {
	Whose string    `json:"whose"`
	Ours  bool      `json:"ours"`
	Label string    `json:"label"`
	At    time.Time `json:"ends_at"`
	Ended bool      `json:"ended"`
}

type OverviewSilence struct {
	Partner    string     `json:"partner"`
	ExpectedBy *time.Time `json:"expected_by,omitempty"`
}

type OverviewCheck struct {
	Name    string `json:"name"`
	Failure string `json:"failure,omitempty"`
	Vital   bool   `json:"vital"` // the process is not ready while it fails
}

// Setting is the effective value of one process setting.
type Setting struct {
	Key    string `json:"key"`
	Value  string `json:"value"`  // for a secret, only whether it is set
	Origin string `json:"origin"` // "flag", an environment variable ($NAME), the configuration file, or "default"
	Secret bool   `json:"secret,omitempty"`
}

// ProcessSettings are those of the process that answers; another may have others.
type ProcessSettings struct {
	Version  string    `json:"version"`
	Ingress  string    `json:"ingress_url"`
	Console  string    `json:"console_url"`
	Settings []Setting `json:"settings"`
}
