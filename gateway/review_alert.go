package gateway

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/store/outbox"
)

const awaitingApproval = "awaiting_approval" // state of an alert with a proposal

// systemName is the name under which the gateway acts by itself.
const systemName = "edigw"

// Assign assigns an undecided drift alert to a person and marks the alert as in review. An empty name removes the
// assignment.
func (g *Gateway) Assign(ctx context.Context, alert uuid.UUID, to string, by Person) (*Ruling, error) {
	return g.updateAlert(ctx, alert, by, "drift.assigned", func(tx *pgtx.Tx, a *dedup.Alert) (map[string]any, error) {
		if a.Assignee = to; a.State != awaitingApproval {
			a.State = undecidedState(a)
		}
		dedup.QueueAssign(tx.Batch, a.Partner, a.ID, to, a.State)
		return map[string]any{"to": to}, nil
	})
}

// Withdraw removes a proposed decision that is awaiting approval. The caller is either the proposer or someone who
// declines to approve the decision. The note gives the reason.
func (g *Gateway) Withdraw(ctx context.Context, alert uuid.UUID, note string, by Person) (*Ruling, error) {
	return g.WithdrawSeen(ctx, alert, nil, note, by)
}

// WithdrawSeen is like Withdraw, but fails unless the proposal was made at the given time. If proposed is nil, the
// time is not checked.
func (g *Gateway) WithdrawSeen(ctx context.Context, alert uuid.UUID, proposed *time.Time, note string, by Person) (*Ruling, error) {
	a, err := dedup.Alerts{Pool: g.Pool}.Get(ctx, "", alert)
	if err != nil {
		return nil, err
	}
	names, err := g.ProposalNames(ctx, a)
	if err != nil {
		return nil, err
	}
	declines := a.State == awaitingApproval && by.Name != a.Proposed.By && by.Name != systemName
	action := "drift.withdrawn"
	if declines {
		action = "drift.declined"
	}
	result, err := g.updateAlert(ctx, alert, by, action, func(tx *pgtx.Tx, a *dedup.Alert) (map[string]any, error) {
		switch {
		case a.Proposed == nil:
			return nil, nothingProposed()
		case proposed != nil && !proposed.Equal(a.Proposed.At):
			return nil, proposalReplaced(a.Proposed)
		}
		if declines {
			dedup.QueueDeclined(tx.Batch, a.Partner, a.ID, dedup.Declined{Decision: a.Proposed.Decision, ProposedBy: a.Proposed.By,
				By: by.Name, At: g.Now().UTC(), Note: note})
		}
		a.State = undecidedState(a)
		dedup.QueueWithdrawal(tx.Batch, a.Partner, a.ID, a.State)
		return map[string]any{"decision": a.Proposed.Decision, "proposed_by": a.Proposed.By, "note": note}, nil
	})
	if err == nil {
		result.Names = names
	}
	return result, err
}

// propose stores a decision for a second person to approve. The transaction that found this necessary was rolled back;
// the approval runs it again and compares the facts.
func (x *decisionTask) propose(ctx context.Context) (*Ruling, error) {
	return x.g.updateAlert(ctx, x.alert.ID, x.d.By, "drift.proposed", func(tx *pgtx.Tx, a *dedup.Alert) (map[string]any, error) {
		facts, err := json.Marshal(proposalFacts{*x.facts, x.d.Confirmation, x.d.By.Makers, x.d.Messages, x.d.Original})
		if err := cmp.Or(checkDecidable(a), err); err != nil {
			return nil, err
		}
		dedup.QueueProposal(tx.Batch, a.Partner, a.ID, &dedup.Proposed{
			Decision: string(x.d.Choice), Digest: x.d.Digest, By: x.d.By.Name, Reason: x.d.Reason, Note: x.d.Note, Facts: facts})
		notice := x.g.alertNotice(outbox.AlertProposed, x.in.now, x.owner, a, a.MessageID, x.eventData())
		a.State = awaitingApproval
		return x.eventData(), outbox.QueueEvents(tx.Batch, []outbox.Event{notice})
	})
}

// updateAlert changes an undecided alert under the lock of its key. change queues the update, sets the alert's new
// state, and returns the details for the audit log.
func (g *Gateway) updateAlert(ctx context.Context, alert uuid.UUID, by Person, action string,
	change func(*pgtx.Tx, *dedup.Alert) (map[string]any, error)) (*Ruling, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), defaultTimeout)
	defer cancel()
	a, err := dedup.Alerts{Pool: g.Pool}.Get(ctx, "", alert)
	if err != nil {
		return nil, err
	}
	if !a.Undecided() {
		return nil, alreadyDecided(a)
	}
	tx, err := g.begin(ctx)
	if err != nil {
		return nil, err
	}
	defer tx.End()
	in, ref := &deliveryState{Delivery: &Delivery{}, now: g.Now()}, dedup.Ref{Partner: a.Partner, ID: a.MessageID}
	if err = in.lockAndRead(ctx, tx, ref); errors.Is(err, errRestart) {
		err = keyPurged(ref)
	} else if err == nil {
		a, err = in.openAlert(ref, alert)
	}
	if err != nil {
		return nil, err
	}
	detail, err := change(tx, a)
	tx.Check(err)
	g.audit(ctx, tx, Act{By: by, Action: action, Subject: alert.String(), Partner: a.Partner, Detail: detail})
	if err := tx.Commit(ctx); err != nil {
		return nil, err
	}
	return &Ruling{Alert: alert, State: a.State}, nil
}

// openAlert returns an alert as it was read under the lock of its key. Only undecided alerts are read.
func (in *deliveryState) openAlert(ref dedup.Ref, id uuid.UUID) (*dedup.Alert, error) {
	if i := slices.IndexFunc(in.alerts[ref], func(a *dedup.Alert) bool { return a.ID == id }); i >= 0 {
		return in.alerts[ref][i], nil
	}
	return nil, refusal(AlreadyDecided, "a decision has been made on the alert in the meantime")
}

// undecidedState returns the state of an undecided alert that has no proposal.
func undecidedState(a *dedup.Alert) string {
	if a.Assignee != "" {
		return "in_review"
	}
	return "open"
}

func checkDecidable(a *dedup.Alert) error {
	switch {
	case a.State == awaitingApproval:
		return refusal(AwaitsApproval, "%s has proposed the decision %q; approve or withdraw that proposal first", a.Proposed.By, a.Proposed.Decision)
	case !a.Undecided():
		return alreadyDecided(a)
	}
	return nil
}

func checkApprovable(a *dedup.Alert, by Person) error {
	switch {
	case !a.Undecided():
		return alreadyDecided(a)
	case a.Proposed == nil:
		return nothingProposed()
	case a.State != awaitingApproval:
		return refusal(FactsChanged, "another payload arrived after the proposal was made; withdraw the proposal and decide again")
	}
	return checkIndependentApprover(a, by)
}

func alreadyDecided(a *dedup.Alert) *Refusal {
	if a.Decided != nil {
		return refusal(AlreadyDecided, "%s has already made the decision %q", a.Decided.By, a.Decided.Decision)
	}
	return refusal(AlreadyDecided, "the alert is closed: %s", a.Reason)
}

func nothingProposed() *Refusal { return refusal(NothingToTake, "no decision has been proposed") }

func proposalReplaced(p *dedup.Proposed) *Refusal {
	return refusal(FactsChanged, "that proposal was withdrawn and %s has made a new one; review it first", p.By)
}

func keyPurged(ref dedup.Ref) *Refusal {
	return refusal(NoLongerKept, "the key %s is no longer kept", ref.ID)
}
