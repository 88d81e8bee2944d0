package web

import (
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/approval"
	"github.com/edigw/edigw/partners"
)

// problemView is one problem of the queue: its members and the preview of its action, or the progress of that action.
type problemView struct {
	Row  *api.QueueItem // nil if the problem has ended, and while its action runs
	Rows []workRow
	Next string // the cursor of the next members

	Change *sharedChange // nil unless the members are drifts in which the same fields differ
	InFile bool          // the action would change a partner that is managed in a file

	Asked   api.NewQueueResolution
	Result  *api.QueueResolution // of the preview, or of the steps so far
	Running bool
	Total   int    // the number of members at the start
	Trail   string // the workTrail by which the page was opened, if any
}

// suggestedReasons has the reason that a problem's page suggests for each decision that it can offer.
var suggestedReasons = map[string]string{string(gateway.KeepOriginal): "sent_by_mistake", string(gateway.Replace): "corrected",
	string(gateway.ProcessAsNew): "number_reused", string(gateway.RejectAndNotify): "wrong_content"}

// grouped reports whether the row can have several members.
func (p problemView) grouped() bool { return p.Rows[0].ID != p.Row.ID }

// rowDecision is a decision for all members, with the keyboard shortcut that it has on the page of one drift.
type rowDecision struct {
	Value string
	Key   int
}

// Decisions returns those that can be taken for all members, in the order of a drift's page.
func (p problemView) Decisions() (list []rowDecision) {
	offered := []gateway.Choice{gateway.KeepOriginal, gateway.Replace, gateway.RejectAndNotify}
	switch {
	case p.Row.Problem.Action != api.ActionDecide || p.Change == nil:
		return nil
	case p.Row.Problem.Suggested != "":
		offered = []gateway.Choice{gateway.KeepOriginal, gateway.Choice(p.Row.Problem.Suggested)}
	case p.Row.Kind == api.QueueDuplicate:
		offered = []gateway.Choice{gateway.KeepOriginal, gateway.Replace, gateway.ProcessAsNew}
	}
	for i, c := range p.Change.choices {
		if slices.Contains(offered, gateway.Choice(c.Value)) {
			list = append(list, rowDecision{c.Value, decisionForm{}.Key(i)})
		}
	}
	return list
}

// Causes returns the row's diagnoses. If the page lists the senders, it has each cause once, and leaves the signers to that list.
func (p problemView) Causes() (causes []api.Diagnosis) {
	if p.Row.Problem.Senders == nil {
		return p.Row.Diagnoses
	}
	for _, d := range p.Row.Diagnoses {
		if repeatsNextStep := p.Row.Problem.Resume != "" || d.Cause == "resumed"; repeatsNextStep {
			d.Remedy = ""
		}
		if d.Signer = ""; !slices.ContainsFunc(causes, func(c api.Diagnosis) bool { return c.Cause == d.Cause && c.From == d.From }) {
			causes = append(causes, d)
		}
	}
	return causes
}

// Approves reports whether the action is the approval of proposals.
func (p problemView) Approves() bool { return p.Asked.Decision == api.ActionApprove }

// Answers reports whether the action approves or declines proposals.
func (p problemView) Answers() bool { return p.Approves() || p.Asked.Decision == api.Decline }

// OwnProposal returns the row's only member if it is a proposal that has no page of its own, or else nil.
func (p problemView) OwnProposal() *api.ProposalRef {
	if p.Rows[0].ProposalKind != approval.PaymentChecks {
		return nil
	}
	return new(p.Rows[0].Ref())
}

// Reasons returns the reasons that fit the chosen decision.
func (p problemView) Reasons() []string { return reasonsFor(gateway.Choice(p.Asked.Decision)) }

// Warning returns the advice for a payment change.
func (p problemView) Warning() string { return locale.PaymentWarning(p.Row.PaymentWarning) }

// Until returns the value of the form's field for api.NewQueueResolution.Until.
func (p problemView) Until() string { return p.Result.Until.Format(time.RFC3339Nano) }

// Sum returns the result so far, which the form carries from step to step.
func (p problemView) Sum() (string, error) {
	text, err := json.Marshal(p.Result)
	return string(text), err
}

func (v *visit) problemPage() error {
	id := v.field("problem")
	q, err := get[api.Queue](v, v.filtered(ungroupedQueue, "problem"))
	if err != nil {
		return err
	}
	p := problemView{Row: q.Row, Rows: workRows(q, workTrail{Filters: url.Values{"problem": {id}}}), Next: q.Next,
		Trail: v.field(trailParameter), Asked: api.NewQueueResolution{Problem: id, DryRun: true}}
	if q.Row == nil || len(q.Items) == 0 {
		p.Row = nil
		return v.show("queue_problem", p)
	}
	p.Total = q.Row.Problem.Count
	action := q.Row.Problem.Action
	if (action == api.ActionDecide || action == api.ActionApprove) && p.grouped() {
		if p.Change, err = v.sharedChangeOf(p.Rows[0]); err != nil {
			return err
		}
	}
	switch decision := v.field("decision"); {
	case slices.ContainsFunc(p.Decisions(), func(d rowDecision) bool { return d.Value == decision }):
		p.Asked.Decision = decision
		p.Asked.Reason = suggestedReasons[decision]
	case action == api.ActionApprove && p.grouped() && v.mayApprove(q.Items[0].Proposed.By):
		p.Asked.Decision = api.ActionApprove
	case action == api.ActionApprove && p.grouped():
		p.Asked.Decision = api.Decline
	}
	needsNoDecision := action == api.ActionReevaluate || action == api.ActionResolve || action == api.ActionAcknowledge
	if v.who.Role.AtLeast(accounts.Operator) && (needsNoDecision || p.Asked.Decision != "") {
		if p.Result, err = resolveStep(v, p.Asked); err != nil {
			return err
		}
	}
	if p.Change != nil && p.Result != nil && p.Result.PaymentDetails != "" {
		p.Change.PaymentDetails = p.Result.PaymentDetails // the form confirms these, and the first member may be another seller's
	}
	if p.Result != nil && p.Result.Setting != "" {
		owner, err := get[api.PartnerDetail](v, at("partners", q.Row.Partner))
		if err != nil {
			return err
		}
		p.InFile = owner.ManagedBy == partners.ByFile
	}
	return v.show("queue_problem", p)
}

func resolveStep(v *visit, asked api.NewQueueResolution) (*api.QueueResolution, error) {
	result, err := post[api.QueueResolution](v, "/queue/resolve", asked)
	return &result, err
}

// resolveProblem takes one step of the action. If members remain, it shows the progress in a form that submits itself.
func (v *visit) resolveProblem() (err error) {
	p := problemView{Running: true, Trail: v.field(trailParameter), Asked: api.NewQueueResolution{Problem: v.field("problem"),
		Decision: v.field("decision"), Reason: v.field("reason"), Note: v.field("note"), Cursor: v.field("after"),
		Confirmation: v.field("confirmation"), PaymentDetails: v.field("payment_details"), Setting: v.field("setting")}}
	if p.Asked.Until, err = time.Parse(time.RFC3339Nano, v.field("until")); err != nil {
		return objection(http.StatusBadRequest, "error.form")
	}
	if p.Asked.Decision != "" && !p.Answers() {
		if err := v.checkDriftForm(); err != nil {
			return err
		}
	}
	if p.Asked.PaymentDetails != "" && p.Asked.Confirmation == "" {
		return objection(http.StatusUnprocessableEntity, "drift.error.confirmation").About("confirmation")
	}
	var earlier api.QueueResolution
	if sum := v.field("sum"); sum != "" && json.Unmarshal([]byte(sum), &earlier) != nil {
		return objection(http.StatusBadRequest, "error.form")
	}
	if p.Result, err = resolveStep(v, p.Asked); err != nil {
		return err
	}
	p.Result.Add(earlier)
	if p.Result.Next == "" {
		trail, _ := parseTrail(p.Trail) // without one, the whole queue
		return v.done(trail.List(), strings.Join(p.Result.Effects(), " "))
	}
	p.Total, _ = strconv.Atoi(v.field("total")) // it only scales the progress bar
	p.Total = max(p.Total, p.Result.Examined)
	return v.show("queue_problem", p)
}
