package web

import (
	"errors"
	"net/http"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

const standingPath = "/standing-releases"

var paymentPages = []Page{
	{Method: http.MethodPost, Path: "/documents/{document_id}/payment", Role: accounts.Operator, do: (*visit).decidePayment, again: (*visit).documentPage},
	{Method: http.MethodGet, Path: standingPath, Role: accounts.Viewer, do: (*visit).standingReleases},
	{Method: http.MethodPost, Path: standingPath + "/{release_id}/revoke", Role: accounts.Operator, do: (*visit).revokeStanding,
		again: (*visit).standingReleases},
}

// paymentOf returns the payment status of a document, or nil if it has none.
func (v *visit) paymentOf(document string) (*api.Payment, error) {
	p, err := get[api.Payment](v, at("documents", document, "payment"))
	if problem, ok := errors.AsType[*api.Problem](err); ok && problem.Status == http.StatusNotFound {
		return nil, nil
	}
	return &p, err
}

func (v *visit) decidePayment() error {
	id, err := uuid.Parse(v.param("document_id"))
	if err != nil {
		return objection(http.StatusNotFound, "error.nowhere")
	}
	if err := v.checkDecisionForm(); err != nil {
		return err
	}
	action, note := v.field("decision"), noteWithReason(v.field("reason"), v.field("note"))
	result, err := post[api.Page[api.Payment]](v, "/payments/decisions", api.PaymentRequest{Action: action,
		Invoices: []api.PaymentTarget{{Document: id, Version: v.field("version")}}, Note: note, Confirmation: v.field("confirmation"),
		Standing: action == "release" && v.field("standing") != ""})
	if err != nil {
		return err
	}
	decided := result.Items[0]
	notice := say("payments.done."+decided.Status, decided.Number)
	if decided.Proposal != nil {
		notice = say("payments.proposed_done", decided.Number)
	}
	return v.decided(at("documents", id), notice)
}

// noteWithReason returns the note of a payment decision, which has no field for a reason.
func noteWithReason(reason, note string) string {
	switch {
	case reason == "other":
		return note
	case note == "":
		return wordOf("drift.reason", reason)
	}
	return say("drift.value", wordOf("drift.reason", reason), note)
}

func (v *visit) standingReleases() error {
	return showQueue[api.StandingRelease](v, "standing_releases", standingPath)
}

func (v *visit) revokeStanding() error {
	return v.errand(at("standing-releases", v.param("release_id"), "revoke"), api.RevocationRequest{Note: v.field("why")},
		standingPath, say("standing.revoke.done"))
}
