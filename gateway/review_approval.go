package gateway

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/store/approval"
)

// proposalFacts is stored with a proposal.
type proposalFacts struct {
	decisionFacts
	approval.Confirmation
	Makers []approval.Maker `json:"makers,omitempty"` // of the proposer

	// As in dedup.Proposed, which reads them.
	Messages []int     `json:"message_indexes,omitempty"`
	Original uuid.UUID `json:"original,omitzero"`
}

// checkIndependentApprover enforces dual approval. It refuses if the approver is the proposer, or if one person could
// be behind both because they issued credentials after the alert was opened.
func checkIndependentApprover(a *dedup.Alert, approver Person) error {
	var kept proposalFacts
	if err := json.Unmarshal(a.Proposed.Facts, &kept); err != nil {
		return fmt.Errorf("decode the state recorded with the proposal: %w", err)
	}
	p := approval.Proposal{Kind: approval.Drift, By: approval.Person{Name: a.Proposed.By, Makers: kept.Makers}, Since: a.Opened}
	if why := p.Objection(approval.Person{Name: approver.Name, Makers: approver.Makers}); why != "" {
		return refusal(SamePerson, "%s", why)
	}
	return nil
}

// recordConfirmation writes an [approval.Review] for each invoice that the decision posts, for the payment checks.
func (x *decisionTask) recordConfirmation(ctx context.Context, tx *pgtx.Tx, by Person) {
	c := x.d.Confirmation
	if c.Text == "" || x.dryRun {
		return
	}
	review := map[string]any{"alert_id": x.alert.ID, "confirmation": c.Text, "details_sha256": c.Digest,
		"by": x.d.By.Name, "approved_by": x.approver.Name, "note": x.d.Note}
	for _, r := range x.pl.results {
		for _, i := range r.posts {
			if r.p.class(int(i)).Payable {
				x.g.audit(ctx, tx, Act{By: by, Action: approval.ConfirmedAction,
					Subject: documentID(r.p.base, int(i)).String(), Partner: r.p.owner.ID, Detail: review})
			}
		}
	}
}
