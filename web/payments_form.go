package web

import (
	"slices"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/accounts"
)

// paymentForm returns the form that releases or rejects the invoice on a page, or nil if the user can do neither.
func (v *visit) paymentForm(d documentView) *decisionForm {
	p := d.Payment
	if p == nil || !v.who.Role.AtLeast(accounts.Operator) {
		return nil
	}
	ended := d.SupersededBy != nil || d.CancelledBy != nil
	unchecked := p.Status == string(payment.Pending) && len(p.Reasons) == 0
	if ended && !p.Attention || unchecked && !v.openedSetAside() {
		return nil
	}
	f := &decisionForm{ID: "decide-payment", Action: v.driftAlong(at("documents", p.Document, "payment")),
		Hidden: map[string]string{"version": p.Version}, Confirmation: p.NeedsConfirmation && p.Proposal == nil}
	released, rejected := p.Status == string(payment.Released), p.Status == string(payment.Rejected)
	canRelease := !ended && !unchecked && p.Proposal == nil
	switch {
	case ended:
		f.Choices = append(f.Choices, d.paymentChoice(payment.Reject, "checked"))
	case p.Attention || !rejected:
		f.Choices = append(f.Choices, d.paymentChoice(payment.Reject, "reject"))
	}
	switch {
	case canRelease && released && p.Attention:
		f.Choices = append(f.Choices, d.paymentChoice(payment.Release, "settled"))
	case canRelease && !released:
		f.Choices = append(f.Choices, d.paymentChoice(payment.Release, "release"))
		f.Standing = slices.ContainsFunc(p.Reasons, func(r api.PaymentReason) bool { return r.CanRecur })
	}
	switch response := d.Timeline.Response; {
	case response.Outbound != nil:
		f.Remarks = append(f.Remarks, remark{"response-sent", "note warn", say("payments.response.sent")})
	case response.Enabled && !ended && !rejected:
		f.Remarks = append(f.Remarks, remark{"response-hint", "muted", say("payments.response.hint")})
	}
	if len(f.Choices) == 0 {
		return nil
	}
	return f
}

// paymentChoice names an action. A possible duplicate poses the same question as a held copy, so it has the same answers,
// except beside a drift, whose comparison the page shows instead.
func (d documentView) paymentChoice(action payment.Action, name string) decisionChoice {
	c := decisionChoice{Value: string(action), Label: say("payments." + name), Means: say("payments.means." + name)}
	if d.Payment.Original == nil || d.Payment.WasReleased || d.Drift != nil {
		return c
	}
	switch name {
	case "reject":
		c.Label, c.Means = say("drift.decision.keep_original"), say("payments.means.copy")
	case "release":
		c.Label, c.Means = say("drift.decision.process_as_new"), say("payments.means.separate")
	}
	return c
}

// ProposedRelease names the release that awaits approval as the form does.
func (d documentView) ProposedRelease() decisionChoice {
	return d.paymentChoice(payment.Release, "release")
}

// openedSetAside reports whether the page was opened from a queue item for a document that a background job has set aside.
func (v *visit) openedSetAside() bool {
	bar := screen{Who: v.who, visit: v}.TrailBar()
	return bar != nil && bar.Item != nil && bar.Item.Retryable
}
