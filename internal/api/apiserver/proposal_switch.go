package apiserver

import (
	"errors"
	"net/http"

	"github.com/google/uuid"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/approval"
	"github.com/edigw/edigw/partners"
)

// switchProposal reads a request to switch an organisation's payment checks, and returns nil if there is none.
func (c *call) switchProposal(id uuid.UUID) (*proposal, error) {
	requests, err := c.api.Partners.SwitchRequests(c.ctx())
	for organisation, r := range requests {
		if api.SwitchID(organisation) != id {
			continue
		}
		return &proposal{
			Proposal: approval.Proposal{Kind: approval.PaymentChecks, By: r.By, Since: r.At},
			at:       r.At,
			apply: func(_ approval.Person, dryRun bool) (out proposalOutcome, err error) {
				if dryRun {
					_, err := c.api.Partners.PreviewSwitch(c.ctx(), organisation, r.To)
					return out, switchProblem(err)
				}
				out.text = locale.Say("approvals.switched", organisation, r.To)
				entry := accounts.Entry{Action: "partners.applied", Subject: "configuration"}
				return out, c.answerSwitch(entry, map[string]any{"approved_by": c.who.Person}, organisation, r, true)
			},
			discard: func(note string) (out proposalOutcome, err error) {
				if !c.who.Role.AtLeast(accounts.Approver) {
					return out, &api.Problem{Status: http.StatusForbidden, Type: "not-allowed", Detail: locale.Say("approvals.switch_role")}
				}
				entry := accounts.Entry{Action: "organisation.switch_declined", Subject: organisation}
				return out, c.answerSwitch(entry, map[string]any{"payment_checks": r.To, "note": note}, organisation, r, false)
			},
		}, nil
	}
	return nil, err
}

func (c *call) answerSwitch(entry accounts.Entry, detail map[string]any, organisation string, r partners.SwitchRequest, approved bool) error {
	detail["requested_by"] = r.By.Name
	change := c.api.Partners.As(c.who.Person).AnswerSwitch(organisation, r, approved, func(changes partners.Changes) {
		detail["changes"] = changes
	})
	return switchProblem(c.api.Change(c.ctx(), c.who, entry, detail, change))
}

func switchProblem(err error) error {
	switch {
	case errors.Is(err, partners.ErrMoved):
		return proposalRefusal(gateway.NothingToTake, locale.Say("approvals.nothing"))
	case partners.IsFault(err):
		return proposalRefusal(gateway.FactsChanged, err.Error())
	}
	return err
}
