package apiserver

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/approval"
	"github.com/edigw/edigw/internal/store/documents"
)

const proposalsExample = `"proposals": [{"alert_id": "01980c3e-1b2c-7d3e-8f40-5162738495a6", "proposed_at": "2026-11-28T09:14:00.123456Z"}]`

var proposalRoutes = []Route{{
	Method: http.MethodPost, Path: "/proposals/approve", Role: accounts.Approver, amounts: redactsAmounts,
	id: "approveProposals", do: (*call).approveProposals,
	summary: "Approve a batch of proposals of any kind",
	description: "Each proposal is checked and applied in its own transaction, under the same rules as a single " +
		"approval. A refusal does not stop the others. A dry run examines each proposal by itself.",
	request:  jsonBody[api.BatchApproval](`{` + proposalsExample + `, "dry_run": true}`),
	response: ok[api.BatchResult]("The result for each proposal"),
}, {
	Method: http.MethodPost, Path: "/proposals/decline", Role: accounts.Operator, amounts: redactsAmounts,
	id: "declineProposals", do: (*call).declineProposals,
	summary:  "Decline a batch of proposals of any kind",
	request:  jsonBody[api.BatchDecline](`{` + proposalsExample + `, "note": "The new prices were not agreed"}`),
	response: ok[api.BatchResult]("The result for each proposal"),
}}

// proposal is an open proposal of any kind. Its functions fail if it has changed since it was read.
type proposal struct {
	approval.Proposal
	at      time.Time
	apply   func(by approval.Person, dryRun bool) (proposalOutcome, error)
	discard func(note string) (proposalOutcome, error)
}

// proposalOutcome is the result of approving or declining a proposal.
type proposalOutcome struct {
	text   string
	ruling *gateway.Ruling  // for a drift
	mail   api.AssignedMail // for an email
}

func proposalRefusal(code gateway.RefusalCode, why string) error {
	return &gateway.Refusal{Code: code, Why: []string{why}}
}

// openProposal reads a proposal. If seen is not nil, the proposal must have been made at that time.
func (c *call) openProposal(kind string, id uuid.UUID, seen *time.Time) (*proposal, error) {
	read := c.driftProposal
	switch kind {
	case approval.Release:
		read = c.releaseProposal
	case approval.Mail:
		read = c.mailProposal
	case approval.GoLive:
		read = c.goLiveProposal
	case approval.PaymentChecks:
		read = c.switchProposal
	}
	p, err := read(id)
	switch {
	case err != nil:
		return nil, err
	case p == nil:
		return nil, proposalRefusal(gateway.NothingToTake, locale.Say("approvals.nothing"))
	case seen != nil && !seen.Equal(p.at):
		return nil, proposalRefusal(gateway.FactsChanged, locale.Say("approvals.replaced", p.By.Name))
	}
	return p, nil
}

// approve carries out another person's proposal. The route has checked that the caller is an approver.
func (c *call) approve(kind string, id uuid.UUID, seen *time.Time, dryRun bool) (proposalOutcome, error) {
	p, err := c.openProposal(kind, id, seen)
	if err != nil {
		return proposalOutcome{}, err
	}
	by, err := c.approver()
	if err != nil {
		return proposalOutcome{}, err
	}
	if why := p.Objection(by); why != "" {
		return proposalOutcome{}, proposalRefusal(gateway.SamePerson, why)
	}
	return p.apply(by, dryRun)
}

// decline removes a proposal, which may be the caller's own.
func (c *call) decline(kind string, id uuid.UUID, seen *time.Time, note string) (proposalOutcome, error) {
	p, err := c.openProposal(kind, id, seen)
	if err != nil {
		return proposalOutcome{}, err
	}
	return p.discard(note)
}

func (c *call) approvalPerson() approval.Person { return backend.PersonOf(c.who) }

// approver is like approvalPerson, and adds the caller's aliases.
func (c *call) approver() (approval.Person, error) {
	p := c.approvalPerson()
	users, err := c.api.Accounts.Users(c.ctx())
	caller := accounts.User{Person: p.Name}
	if i := slices.IndexFunc(users, func(u accounts.User) bool { return u.Person == p.Name }); i >= 0 {
		caller = users[i]
	}
	for _, u := range users {
		if accounts.MayBeOnePerson(u, caller) {
			p.Aliases = append(p.Aliases, u.Person)
		}
	}
	return p, err
}

func (c *call) approveProposals() error {
	var asked api.BatchApproval
	if err := c.decode(&asked); err != nil {
		return err
	}
	return c.eachProposal(asked.Proposals, func(p api.ProposalRef) (proposalOutcome, error) {
		return c.approve(p.Kind, p.Alert, &p.Proposed, asked.DryRun)
	})
}

func (c *call) declineProposals() error {
	var asked api.BatchDecline
	if err := c.decode(&asked); err != nil {
		return err
	}
	return c.eachProposal(asked.Proposals, func(p api.ProposalRef) (proposalOutcome, error) {
		return c.decline(p.Kind, p.Alert, &p.Proposed, asked.Note)
	})
}

// eachProposal applies do to each proposal, and replies with every result.
func (c *call) eachProposal(proposals []api.ProposalRef, do func(api.ProposalRef) (proposalOutcome, error)) error {
	distinct := map[uuid.UUID]bool{}
	for _, p := range proposals {
		distinct[p.Alert] = true
	}
	if n := len(proposals); n == 0 || n > api.MaxProposals || len(distinct) != n {
		return &api.Problem{Status: http.StatusUnprocessableEntity, Type: "not-as-asked",
			Detail: fmt.Sprintf("proposals must list between 1 and %d items, each of them once", api.MaxProposals)}
	}
	var out api.BatchResult
	for _, p := range proposals {
		item := api.ProposalResult{Alert: p.Alert}
		outcome, err := do(p)
		no, refused := errors.AsType[*gateway.Refusal](c.discreet(err))
		switch {
		case err == nil:
			item.Result = outcome.ruling
			item.Outcome = outcome.text
			out.Done++
			for _, m := range orZero(outcome.ruling).Differences {
				out.Differences = documents.AddMoney(out.Differences, m)
			}
		case refused:
			item.Code, item.Why = string(no.Code), no.Error()
		case errors.Is(err, dedup.ErrNoAlert):
			item.Code, item.Why = "not-found", err.Error()
		case errors.Is(err, gateway.ErrBusy):
			item.Code, item.Why = "busy", locale.Say("approvals.busy")
		case AsProblem(err).Status < http.StatusInternalServerError:
			item.Code, item.Why = AsProblem(err).Type, AsProblem(err).Detail
		default: // the earlier proposals are committed, so their results must still be returned
			c.api.Log.ErrorContext(c.ctx(), "failed to act on a proposal", "alert_id", p.Alert, "err", err)
			item.Code, item.Why = "failed", locale.Say("approvals.failed")
		}
		out.Items = append(out.Items, item)
	}
	if slices.ContainsFunc(out.Items, func(item api.ProposalResult) bool { return hasPosted(item.Result) }) {
		c.settle()
	}
	out.Refused = len(proposals) - out.Done
	return c.reply(http.StatusOK, out)
}
