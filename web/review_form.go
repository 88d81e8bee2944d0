package web

import (
	"net/http"
	"slices"

	"github.com/edigw/edigw/gateway"
)

// decisionForm is the form with which every drift and every blocked invoice is decided.
type decisionForm struct {
	ID, Action string
	Hidden     map[string]string
	Choices    []decisionChoice

	Confirmation bool     // accepting needs a record of how the bank details were confirmed
	Standing     bool     // a release can also cover later invoices
	Payloads     int      // the number of undecided payloads, if one decision can cover several
	Remarks      []remark // shown above the button

	Unavailable []driftObstacle
	Equal       int    // the number of other drifts with the same differences
	EqualLink   string // to their row
}

// decisionChoice is one answer in a decisionForm.
type decisionChoice struct {
	Value, Label, Means string
	Reasons             []string // the codes that fit; nil means all

	// The result of a dry run. A choice without a basis is previewed before it is applied.
	Effect []string
	Basis  string
}

type remark struct{ ID, Tone, Text string }

// Reasons returns the codes of the reasons that can be given.
func (decisionForm) Reasons() (codes []string) {
	for _, r := range gateway.DecisionReasons {
		codes = append(codes, r.Code)
	}
	return codes
}

// Key returns the keyboard shortcut of choice i.
func (decisionForm) Key(i int) int { return i + 1 }

// reasonsFor returns the codes of the reasons that fit a decision on a drift. The API accepts any reason.
func reasonsFor(decision gateway.Choice) []string {
	always := []string{"confirmed_with_partner", "other"}
	switch decision {
	case gateway.Replace, gateway.CompleteWith:
		return append(always, "corrected", "our_fault")
	case gateway.ProcessAsNew, gateway.ProcessPayload:
		return append(always, "number_reused", "our_fault")
	}
	return append(always, "sent_by_mistake", "already_processed", "wrong_content", "number_reused")
}

// checkDriftForm is like checkDecisionForm, and also refuses a reason that does not fit the decision.
func (v *visit) checkDriftForm() error {
	decision, reason := v.field("decision"), v.field("reason")
	if err := v.checkDecisionForm(); err != nil || slices.Contains(reasonsFor(gateway.Choice(decision)), reason) {
		return err
	}
	return objection(http.StatusUnprocessableEntity, "drift.error.reason", wordOf("drift.reason", reason),
		wordOf("drift.decision", decision)).About("reason")
}

// checkDecisionForm refuses a form that lacks a decision, a reason, or the note that its reason needs.
func (v *visit) checkDecisionForm() error {
	switch {
	case v.field("decision") == "" || v.field("reason") == "":
		return objection(http.StatusUnprocessableEntity, "drift.error.unchosen").About(v.blank("decision", "reason")...)
	case v.field("reason") == "other" && v.field("note") == "":
		return objection(http.StatusUnprocessableEntity, "drift.error.note").About("note")
	}
	return nil
}

// Of returns the screen with other data, for a template that several pages share.
func (s screen) Of(data any) screen {
	s.Data = data
	return s
}
