package console

import (
	"net/http"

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
	Alike       int // similar drifts that can be decided together with this one
	AlikeLink   string
}

// decisionChoice is one answer in a decisionForm.
type decisionChoice struct {
	Value, Label, Means string
	Key                 int

	// The result of a dry run. A choice without a basis is previewed before it is applied.
	Effect []string
	Basis  string
	Rule   *driftRule
}

type remark struct{ ID, Tone, Text string }

// Reasons returns the codes of the reasons that can be given.
func (decisionForm) Reasons() (codes []string) {
	for _, r := range gateway.DecisionReasons {
		codes = append(codes, r.Code)
	}
	return codes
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
