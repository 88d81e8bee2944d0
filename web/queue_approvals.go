package web

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/store/accounts"
)

func versionOf(p api.ProposalRef) string {
	return fmt.Sprintf("%s@%s@%s", p.Kind, p.Alert, p.Proposed.UTC().Format(time.RFC3339Nano))
}

// postedProposal returns the proposal whose version the form has sent.
func (v *visit) postedProposal() (api.ProposalRef, error) {
	parts := append(strings.SplitN(v.field("proposal"), "@", 3), "", "")
	id, errID := uuid.Parse(parts[1])
	proposed, errTime := time.Parse(time.RFC3339Nano, parts[2])
	if cmp.Or(errID, errTime) != nil {
		return api.ProposalRef{}, objection(http.StatusBadRequest, "error.form")
	}
	return api.ProposalRef{Kind: parts[0], Alert: id, Proposed: proposed}, nil
}

func (v *visit) mayApprove(proposer string) bool {
	return v.who.Role.AtLeast(accounts.Approver) && !strings.EqualFold(proposer, v.who.Person)
}

// proposalActions is the data of the template "proposal-actions".
type proposalActions struct {
	Kind, Version, By           string
	Subject                     string // names the item in the notice
	Own, MayApprove, MayDecline bool
}

// Proposal returns what the user can do with a proposal on the page of its item.
func (s screen) Proposal(kind string, id uuid.UUID, by string, at time.Time, subject ...string) proposalActions {
	return proposalActions{Kind: kind, Version: versionOf(api.ProposalRef{Kind: kind, Alert: id, Proposed: at}), By: by,
		Subject: strings.Join(subject, " "),
		Own:     strings.EqualFold(by, s.Who.Person), MayApprove: s.visit.mayApprove(by), MayDecline: s.May(accounts.Operator)}
}

func (v *visit) approveProposal() error { return v.answerProposal(true) }

func (v *visit) declineProposal() error { return v.answerProposal(false) }

// answerProposal approves or declines a proposal, and leads back to its page or on to the next item of the queue.
func (v *visit) answerProposal(approve bool) error {
	ref, err := v.postedProposal()
	if err != nil {
		return err
	}
	var result api.BatchResult
	notice := sayCount("approvals.approved", 1)
	if refs := []api.ProposalRef{ref}; approve {
		result, err = post[api.BatchResult](v, "/proposals/approve", api.BatchApproval{Proposals: refs})
	} else {
		notice = sayCount("approvals.declined", 1)
		result, err = post[api.BatchResult](v, "/proposals/decline", api.BatchDecline{Proposals: refs, Note: v.field("note")})
	}
	if err != nil {
		return err
	}
	back := cmp.Or(v.referrer(), "/queue")
	if r := result.Items[0]; r.Code != "" {
		return v.done(back, caution+refusalText(r))
	}
	if approve {
		notice = strings.TrimSpace(notice + " " + result.Items[0].Outcome)
	} else if subject := v.field("subject"); subject != "" {
		notice = say("drift.done.withdrawn", subject)
	}
	return v.decided(back, notice)
}

func refusalText(r api.ProposalResult) string {
	if key := "drift.refused." + r.Code; locale.Optional(key) != "" {
		return say(key, r.Why)
	}
	return r.Why
}
