package api

import (
	"strings"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/doc/model"
)

// The causes of drift that a partner setting removes.
const (
	CauseReformatted     = "reformatted"      // the same values in another notation
	CauseNewEnvelope     = "new_envelope"     // the same documents with other times or references
	CauseCounterReset    = "counter_reset"    // other documents under control references that were used before
	CauseReusedReference = "reused_reference" // other content under the references of imported or purged interchanges

	CauseConstantTransportID = "constant_transport_id" // at least three different payloads under one transport ID
)

// DriftCauses lists the causes.
var DriftCauses = []string{CauseReformatted, CauseNewEnvelope, CauseCounterReset, CauseReusedReference, CauseConstantTransportID}

// The reasons why a drift is treated as a change of payment details.
const (
	WarnAccount        = "account"
	WarnAccountRemoved = "account_removed"
	WarnPayee          = "payee"
	WarnDetails        = "details" // other payment details differ, or it was not recorded which
	WarnNotCompared    = "not_compared"
)

// PaymentFindings are the warnings that name a difference, most serious first. All but WarnPayee are results of
// compare.MessageResult.PaymentFinding.
var PaymentFindings = []string{WarnAccount, "account_added", WarnPayee, WarnAccountRemoved, "bank", "holder", "means"}

// DriftCause summarises a partner's undecided drifts that have one cause.
type DriftCause struct {
	Partner  string    `json:"partner"`
	Cause    string    `json:"cause" enum:"$causes"`
	Change   string    `json:"change"` // The group of the latest of them in the work queue
	Drifts   int       `json:"drifts"`
	Payloads int       `json:"payloads"` // The number of held interchanges. A drift can have several
	First    time.Time `json:"first_at"` // When the oldest drift was opened
	Last     time.Time `json:"last_at"`  // When one of them last received a delivery or was updated
	// The sum of the held invoices, for each currency. Credit notes are negative
	Amounts []model.Money `json:"amounts,omitempty"`
	// Whether the amounts omit some payloads, because they are too many or too large, or cannot be read
	Partial bool `json:"partial,omitempty"`
}

// Period describes the time from the first drift to the last, to the minute.
func (c DriftCause) Period() string {
	const layout = "2006-01-02 15:04"
	return locale.Say("cause.between", c.First.Format(layout), strings.TrimPrefix(c.Last.Format(layout), c.First.Format("2006-01-02 ")))
}

// NewResolution previews or applies the recommended action for a cause of drift.
type NewResolution struct {
	Partner string `json:"partner"`
	Cause   string `json:"cause" enum:"$causes"`
	// Choose the setting and preview its effect on the oldest drifts, without changing anything
	DryRun bool `json:"dry_run,omitempty"`
	// The setting that the dry run returned. Without it, the drifts are re-evaluated under the current settings
	Setting string `json:"setting,omitempty"`
	Cursor  string `json:"cursor,omitempty"` // The next value of the previous response
}

// Resolution is the result of re-evaluating some of the drifts that have one cause.
type Resolution struct {
	// The change to the partner, as a line of its YAML. Absent if no change would release more drifts
	Setting  string `json:"setting,omitempty"`
	Examined int    `json:"examined"` // The number of held interchanges that were re-evaluated
	Accepted int    `json:"accepted"` // The number of those that are no longer held as drift
	Posted   int    `json:"posted"`   // The number of documents posted
	Held     int    `json:"held"`     // The number of documents in accepted interchanges that need a review of their own
	DryRun   bool   `json:"dry_run,omitempty"`
	// The cursor with which to repeat the request. Absent when all drifts have been examined, and in a dry run
	Next string `json:"next,omitempty"`

	gateway.Names
}

// Add adds the counts of a further step.
func (r *Resolution) Add(step Resolution) {
	r.Include(step.Names)
	r.Examined += step.Examined
	r.Accepted += step.Accepted
	r.Posted += step.Posted
	r.Held += step.Held
}

// Effects describes the result, with one sentence for each count.
func (r Resolution) Effects() []string {
	effects := []string{locale.Count("cause.accepted", r.Accepted), locale.Say("drift.effect.nothing")}
	if r.Posted > 0 {
		effects[1] = locale.Count("drift.effect.posted", r.Posted)
	}
	if r.Held > 0 {
		effects = append(effects, locale.Count("drift.effect.held", r.Held))
	}
	if stay := r.Examined - r.Accepted; stay > 0 {
		effects = append(effects, locale.Count("cause.stay", stay))
	}
	return append(effects, DescribeNames(r.Names)...)
}
