package web

import (
	"errors"
	"net/http"
	"slices"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
)

// maxTriedBytes is the largest payload on which the review tries each decision in advance. For a larger one, the chosen
// decision is previewed on a second page, because each dry run costs as much as the decision and holds the same locks.
const maxTriedBytes = 128 << 10

// driftObstacle is a decision that cannot be applied.
type driftObstacle struct{ Decision, Why string }

// tryChoices gives each decision the effect that a dry run finds, and removes those that it refuses.
func (d *driftView) tryChoices() {
	later := d.Sides[1].Variant
	mayDecide := d.Open() && d.Decidable() && d.v.who.Role.AtLeast(accounts.Operator)
	if !mayDecide || later == nil || later.Bytes > maxTriedBytes {
		return
	}
	var possible []decisionChoice
	for _, c := range d.Form.Choices {
		r, err := post[*gateway.Ruling](d.v, at("drift", d.ID, "decide"),
			d.v.withSelection(map[string]any{"decision": c.Value, "reason": "corrected", "payload_sha256": d.Drift.Compared, "dry_run": true}))
		if no, ok := errors.AsType[*gateway.Refusal](err); ok && slices.Contains(lastingRefusals, no.Code) && decisionPosts(c.Value) {
			d.Form.Unavailable = append(d.Form.Unavailable, driftObstacle{c.Value, no.Error()})
			continue
		}
		if err == nil { // other errors may pass, so the decision stays on offer
			d.NeedsApproval = d.NeedsApproval || r.State == "awaiting_approval"
			c.Effect, c.Basis = d.effectOf(c.Value, r), r.Basis
		}
		possible = append(possible, c)
	}
	d.Form.Choices = possible
}

// lastingRefusals are those that trying again does not resolve.
var lastingRefusals = []gateway.RefusalCode{gateway.DoesNotPost, gateway.InBooks, gateway.NoLongerKept, gateway.NotApplicable}

// effectOf describes the result of a dry run of a decision.
func (d *driftView) effectOf(decision string, r *gateway.Ruling) []string {
	effect := d.v.driftEffect(r, d.Partner)
	if d.Drift.PaymentDetails != "" && decisionPosts(decision) {
		effect = append(effect, d.v.sayWithPayables("drift.effect.confirmed"))
	}
	return effect
}

// Alone reports whether a decision needs approval and nobody can give it.
func (d *driftView) Alone() bool {
	if !d.v.who.Role.AtLeast(accounts.Operator) || len(d.Drift.Approvers) > 0 {
		return false
	}
	if d.Confirm {
		return d.Proposes
	}
	return d.NeedsApproval || d.State == "awaiting_approval" && len(d.Effect) == 0
}

// Approvers returns the users who could approve.
func (d *driftView) Approvers() []string { return d.Drift.Approvers }

// InFile reports whether the partner is managed in a file, and so cannot be changed in the console.
func (d *driftView) InFile() bool { return d.Owner.ManagedBy != partners.ByConsole }

// driftDecideAlone turns off dual approval for the alert's partner and withdraws the proposal that is waiting, if any.
func (v *visit) driftDecideAlone() error {
	d, err := v.driftView()
	switch {
	case err != nil:
		return err
	case len(d.Drift.Approvers) > 0:
		return objection(http.StatusConflict, "drift.alone.no_longer")
	case d.InFile():
		return objection(http.StatusConflict, "drift.error.in_file", `four_eyes: "off"`)
	}
	_, err = ask[any](v, http.MethodPatch, at("partners", d.Partner), map[string]any{"four_eyes": "off"}, "If-Match", apiserver.ETag(d.Owner.Revision))
	if err == nil && d.State == "awaiting_approval" {
		_, err = v.driftPost(link(at("drift", d.ID, "withdraw"), "proposed_at", d.ProposedAt()), map[string]any{"note": say("drift.alone.withdrawn")})
	}
	if err != nil {
		return err
	}
	return v.done(link(v.driftHere(), "digest", v.field("digest")), say("drift.alone.done", d.Partner))
}
