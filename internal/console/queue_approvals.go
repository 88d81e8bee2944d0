package console

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/platform/approval"
)

// batchView is the page on which an approver approves or declines several proposals.
type batchView struct {
	Rows     []proposalRow
	Excluded []proposalRow // those that need a review of their own, unless the approver has selected them
	More     bool          // further proposals are waiting
	Warnings []string      // for the payment changes

	Selected    int
	Differences []documents.Money // of the selected drift decisions
	Releases    []documents.Money // the sums of the selected releases
	Selection   string            // identifies them
	Changed     bool              // the approver has changed the selection, and must see the new total

	Action   string
	Done     string
	Refusals []proposalRow // of the batch that was just submitted
}

type proposalRow struct {
	api.QueueItem
	Selected    bool
	Obstacle    string
	Differences []documents.Money
}

// Version identifies the proposal as it is shown.
func (r proposalRow) Version() string { return versionOf(r.Ref()) }

func versionOf(p api.ProposalRef) string {
	return fmt.Sprintf("%s@%s@%s", p.Kind, p.Alert, p.Proposed.UTC().Format(time.RFC3339Nano))
}

// postedProposals returns the proposals whose versions the form has sent.
func (v *visit) postedProposals() (refs []api.ProposalRef, err error) {
	versions := v.r.PostForm["proposal"]
	if len(versions) == 0 || len(versions) > api.MaxProposals {
		return nil, objection(http.StatusUnprocessableEntity, "approvals.none_selected", api.MaxProposals)
	}
	for _, version := range versions {
		parts := append(strings.SplitN(version, "@", 3), "", "")
		id, errID := uuid.Parse(parts[1])
		proposed, errTime := time.Parse(time.RFC3339Nano, parts[2])
		if cmp.Or(errID, errTime) != nil {
			return nil, objection(http.StatusBadRequest, "error.form")
		}
		refs = append(refs, api.ProposalRef{Kind: parts[0], Alert: id, Proposed: proposed})
	}
	return refs, nil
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
	result, notice, err := v.answerProposals(approve)
	if err != nil {
		return err
	}
	back := cmp.Or(v.referrer(), "/queue")
	if r := result.Items[0]; r.Code != "" {
		return v.done(back, caution+refusalText(r))
	}
	if subject := v.field("subject"); subject != "" && !approve {
		notice = say("drift.done.withdrawn", subject)
	}
	return v.decided(back, notice)
}

// answerProposals approves or declines the proposals of the form, and describes what was done.
func (v *visit) answerProposals(approve bool) (result api.BatchResult, notice string, err error) {
	refs, err := v.postedProposals()
	if err != nil {
		return result, "", err
	}
	if !approve {
		result, err = post[api.BatchResult](v, "/proposals/decline", api.BatchDecline{Proposals: refs, Note: v.field("note")})
		return result, sayCount("approvals.declined", result.Done), err
	}
	result, err = post[api.BatchResult](v, "/proposals/approve", api.BatchApproval{Proposals: refs})
	notice = sayCount("approvals.approved", result.Done)
	for i, r := range result.Items {
		if r.Outcome != "" && (len(refs) == 1 || refs[i].Kind != approval.Release) {
			notice += " " + r.Outcome
		}
	}
	return result, notice, err
}

func selectionOf(versions []string) string {
	return hexOf(sha256.Sum256([]byte(strings.Join(slices.Sorted(slices.Values(versions)), " "))))
}

func (v *visit) approvals() error { return v.showBatch(batchView{}) }

// showBatch lists the proposals of other users with the effect of approving them. At first, all are selected that need
// no review of their own; a form that is shown again keeps its selection.
func (v *visit) showBatch(b batchView) error {
	trail := workTrail{Filters: v.r.URL.Query()}
	b.Action = trail.filter("/queue/approvals")
	trail.Filters.Set("kind", api.QueueApproval)
	list, err := v.allItems(trail.filter(ungroupedQueue))
	if err != nil {
		return err
	}
	list = slices.DeleteFunc(list, func(item api.QueueItem) bool { return !v.mayApprove(item.Proposed.By) })
	// Oldest first, so that new proposals do not displace those that were shown.
	slices.SortStableFunc(list, func(a, b api.QueueItem) int { return a.Proposed.At.Compare(b.Proposed.At) })
	var rows []proposalRow
	var refs []api.ProposalRef
	room := map[bool]int{false: api.MaxProposals, true: api.MaxProposals}
	for _, item := range list {
		if room[item.NeedsOwnReview()]--; room[item.NeedsOwnReview()] < 0 {
			b.More = true
			continue
		}
		rows = append(rows, proposalRow{QueueItem: item})
		refs = append(refs, item.Ref())
	}
	var previews []api.ProposalResult
	for some := range slices.Chunk(refs, api.MaxProposals) {
		preview, err := post[api.BatchResult](v, "/proposals/approve", api.BatchApproval{Proposals: some, DryRun: true})
		if err != nil {
			return err
		}
		previews = append(previews, preview.Items...)
	}
	var selected []string
	for i, row := range rows {
		if row.Selected = !row.NeedsOwnReview(); v.r.Method == http.MethodPost && b.Done == "" {
			row.Selected = slices.Contains(v.r.PostForm["proposal"], row.Version())
		}
		if previews[i].Code != "" {
			row.Selected, row.Obstacle = false, refusalText(previews[i])
		} else {
			row.Differences = orZero(previews[i].Result).Differences
		}
		if row.Selected {
			selected = append(selected, row.Version())
			if row.ProposalKind == approval.Release && row.Amount.Valid() {
				b.Releases = documents.AddMoney(b.Releases, documents.Money{Currency: row.Currency, Amount: row.Amount})
			}
			for _, m := range row.Differences {
				b.Differences = documents.AddMoney(b.Differences, m)
			}
		}
		if warning := locale.PaymentWarning(row.PaymentWarning); row.Risk == "critical" && !slices.Contains(b.Warnings, warning) {
			b.Warnings = append(b.Warnings, warning)
		}
		if row.NeedsOwnReview() && !row.Selected {
			b.Excluded = append(b.Excluded, row)
		} else {
			b.Rows = append(b.Rows, row)
		}
	}
	b.Selected, b.Selection = len(selected), selectionOf(selected)
	return v.show("queue_approvals", b)
}

func refusalText(r api.ProposalResult) string {
	if key := "drift.refused." + r.Code; locale.Optional(key) != "" {
		return say(key, r.Why)
	}
	return r.Why
}

// submitBatch approves or declines the selected proposals. It approves only a selection whose total was shown.
func (v *visit) submitBatch() error {
	approve := v.field("act") == "approve" && v.field("selection") == selectionOf(v.r.PostForm["proposal"])
	if !approve && v.field("act") != "decline" {
		return v.showBatch(batchView{Changed: true})
	}
	result, notice, err := v.answerProposals(approve)
	if err != nil {
		return err
	}
	if result.Refused == 0 {
		return v.done("/queue", notice)
	}
	b := batchView{Done: notice}
	items, _ := v.allItems(ungroupedQueue) // without them, the refusals are listed by ID
	for _, r := range result.Items {
		if r.Code == "" {
			continue
		}
		row := proposalRow{Obstacle: refusalText(r)}
		row.Supplier = r.Alert.String()
		if i := (workTrail{Item: r.Alert.String()}).indexIn(items); i >= 0 {
			row.QueueItem = items[i]
		}
		b.Refusals = append(b.Refusals, row)
	}
	return v.showBatch(b)
}
