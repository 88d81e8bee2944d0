package web

import (
	"html"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// proposalOn returns the form that answers the proposal on a page.
func proposalOn(page string) url.Values {
	version, _, _ := strings.Cut(captured(`name="proposal" value="([^"]+)"`, page), " ")
	return url.Values{"proposal": {html.UnescapeString(version)}}
}

const usualAccount, newAccount = "DE89370400440532013000", "GB82WEST12345698765432"

// payable returns an invoice with a bank account and a due date.
func payable(number, total, account, due string) string {
	return strings.NewReplacer("NAD+BY", "FII+RB+"+account+"'NAD+BY", "DTM+137", "DTM+13:"+due+":102'DTM+137", "UNT+14", "UNT+16",
		":100.00", ":"+total, "QTY+47:10", "QTY+47:1", "AAA:10.00", "AAA:"+total).
		Replace(billed(number, number, total))
}

func (r reviewer) mustPost(role accounts.Role, path string, request, response any) {
	r.T.Helper()
	if status := r.postJSON(role, path, request, response); status >= http.StatusMultipleChoices {
		r.T.Fatalf("POST %s: %d", path, status)
	}
}

// blocked receives a supplier's first invoice, and then invoice BLOCKED with a new account. It returns the latter's ID.
func (r reviewer) blocked() uuid.UUID {
	r.Receive("acme", "", payable("FIRST", "119.00", usualAccount, "20270101"))
	r.Receive("acme", "", payable("BLOCKED", "238.00", newAccount, "20270301"))
	r.Assess()
	return uuid.MustParse(r.One(`select document_id::text from payment where number = 'BLOCKED'`))
}

func TestAnyItemCanBeAssignedAndSortedByDueDate(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.blocked()
	r.drift("", payable("FIRST", "119.00", usualAccount, "20270201"))
	r.keepMail("Hello")
	const blocked, drift = "payment BLOCKED 238.00 EUR", "drift FIRST 119.00 EUR"
	r.wantQueue(accounts.Viewer, "", blocked, drift, "mail")
	items := r.wantQueue(accounts.Viewer, "?sort=due", drift, blocked, "mail")
	if items[0].DueDate != "2027-02-01" || items[1].DueDate != "2027-03-01" {
		t.Errorf("due dates: %+v", items)
	}
	all := []string{items[0].ID, items[1].ID, items[2].ID}
	for _, person := range []string{"stranger", "p. viewer", "p. consumer"} {
		status := r.postJSON(accounts.Operator, "/queue/assign", api.QueueAssignment{Items: all, Person: person}, nil)
		if status != http.StatusUnprocessableEntity {
			t.Errorf("assignment to %s: %d", person, status)
		}
	}
	r.browse(r.session, http.MethodPost, "/queue/assign", url.Values{"item": all, "person": {"p. operator"}})
	r.wantQueue(accounts.Operator, "?assigned=me", blocked, drift, "mail")
	r.wantQueue(accounts.Admin, "?assigned=me")

	r.MustExec(`insert into queue_assignment values ('closed', 'p. admin'); update queue_assignment set assigned_at = '2020-01-01'`)
	r.mustPost(accounts.Operator, "/queue/assign", api.QueueAssignment{Items: all[:2]}, nil)
	r.wantQueue(accounts.Viewer, "?assigned=nobody", blocked, drift)
	r.wantQueue(accounts.Viewer, "?assignee=P.+Operator", "mail")
	if got := r.One(`select string_agg(item_id, ' ') from queue_assignment`); got != all[2] {
		t.Errorf("stored assignments: %s", got)
	}
}

func TestTheBankDetailsFilterIncludesBlockedInvoices(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.blocked()
	r.Overbill(10)
	r.Assess()
	r.drift("", payable("FIRST", "119.00", newAccount, "20270101"))
	r.wantQueue(accounts.Viewer, "?change=payment", "payment BLOCKED 238.00 EUR", "drift FIRST 119.00 EUR")
	if got := captured(`change=payment".*?class="count">(\d+)`, r.pageAs(accounts.Viewer, "/queue")); got != "2" {
		t.Errorf("the filter counts %q items, want 2", got)
	}
}

func TestItemsOfAUserWhoHasLeftCountAsUnassigned(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	id := r.blocked().String()
	r.mustPost(accounts.Operator, "/queue/assign", api.QueueAssignment{Items: []string{id}, Person: "p. operator"}, nil)
	offered := func() bool {
		next := r.browse(r.session, http.MethodGet, "/queue/next", nil)
		return strings.Contains(next.Header.Get("Location"), id)
	}
	r.wantQueue(accounts.Admin, "?assigned=nobody")
	if offered() {
		t.Error("an active colleague's item is offered as the next one")
	}
	for _, change := range []string{"disabled_at = now()", "disabled_at = null, role = 'viewer'"} {
		r.MustExec(`update account set ` + change + ` where person = 'p. operator'`)
		r.wantQueue(accounts.Admin, "?assigned=nobody", "payment BLOCKED 238.00 EUR")
		if !offered() {
			t.Errorf("%s: the item is skipped", change)
		}
	}
	if page := r.pageAs(accounts.Admin, "/queue"); !strings.Contains(page, `href="/queue?assignee=p.`) {
		t.Errorf("no link to the colleague's items:\n%s", page)
	}
}

func TestEveryKindOfProposalFollowsTheSameRules(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.MustApply(webtest.Buyer + "stage: testing\n")
	release := api.PaymentRequest{Action: "release", Invoices: []api.PaymentTarget{{Document: r.blocked()}}, Note: "New bank", Confirmation: "By phone"}
	drift := r.changedTotal("A", "130.00")
	mail := r.keepMail(billed("M", "MAILED", "357.00"))
	propose := func() (refs []api.ProposalRef) {
		r.propose(accounts.Admin, drift)
		r.mustPost(accounts.Admin, "/payments/decisions", release, nil)
		r.mustPost(accounts.Admin, "/sources/mail/rejected/"+mail+"/assign", api.MailAssignment{Partner: "acme"}, nil)
		r.mustPost(accounts.Admin, "/partners/dune/go-live", api.GoLive{Reason: "Agreed"}, nil)
		for _, item := range r.wantQueue(accounts.Viewer, "?approvals=all&kind=approval",
			"approval BLOCKED 238.00 EUR", "approval A 130.00 EUR", "approval", "approval") {
			refs = append(refs, item.Ref())
		}
		return refs
	}
	answer := func(role accounts.Role, action string, refs []api.ProposalRef, want gateway.RefusalCode) {
		t.Helper()
		var result api.BatchResult
		r.mustPost(role, "/proposals/"+action, api.BatchApproval{Proposals: refs}, &result)
		for i, ref := range refs {
			if got := result.Items[i]; got.Code != string(want) {
				t.Errorf("%s %s as %s: %+v, want code %q", action, ref.Kind, role, got, want)
			}
		}
	}
	first := propose()

	// Unless a client asks otherwise, only a drift changes its kind with a proposal.
	items := r.wantQueue(accounts.Viewer, "", "payment BLOCKED 238.00 EUR", "approval A 130.00 EUR", "mail")
	if m := items[2]; m.Page != "/connections/sources/mail" || m.Proposed == nil {
		t.Errorf("the email: %+v", m)
	}
	r.wantQueue(accounts.Viewer, "?kind=payment", "payment BLOCKED 238.00 EUR")
	r.wantQueue(accounts.Viewer, "?kind=approval", "approval A 130.00 EUR")
	var summary api.QueueSummary
	r.Get(accounts.Viewer, "/queue/summary?approvals=all", &summary)
	if n := summary.Counts; n["approval"] != 4 || n["payment"] != 0 || n["mail"] != 0 {
		t.Errorf("the counts with all approvals together: %v", n)
	}
	if n := strings.Count(r.pageAs(accounts.Approver, "/queue?kind=approval"), `data-kind="approval"`); n != 4 {
		t.Errorf("the console lists %d proposals, want 4", n)
	}

	answer(accounts.Admin, "approve", first, gateway.SamePerson)
	answer(accounts.Operator, "decline", first[3:], "not-allowed")
	answer(accounts.Approver, "decline", first, "")
	r.wantQueue(accounts.Viewer, "", "payment BLOCKED 238.00 EUR", "drift A 130.00 EUR", "mail")
	answer(accounts.Approver, "approve", first, gateway.NothingToTake)

	second := propose()
	answer(accounts.Approver, "approve", first, gateway.FactsChanged)
	answer(accounts.Approver, "decline", first, gateway.FactsChanged)

	r.MustExec(`update account set provisioned = true where person = 'p. admin'`)
	answer(accounts.Approver, "approve", second, gateway.SamePerson)
	if status := r.postJSON(accounts.Approver, "/payments/decisions", release, nil); status != http.StatusConflict {
		t.Errorf("a release by a user who may be the proposer: %d", status)
	}
	r.MustExec(`update account set provisioned = false`)
	answer(accounts.Approver, "approve", second, "")
	if got := r.One(`select concat_ws(' ', (select status from payment where number = 'BLOCKED'), (select state from drift_alert),
		(select resolution from source_record), (select live_since is not null from partner where partner_id = 'dune'))`); got != "released resolved assigned t" {
		t.Errorf("after the approvals: %s", got)
	}
}

func TestChangedAccountTakesOneReview(t *testing.T) {
	t.Parallel()
	const latest = `select concat_ws(' ', status, decision ->> 'approved_by', decision ->> 'confirmation') from payment order by document_id desc limit 1`
	changed := payable("A", "119.00", newAccount, "20270101")
	open := func(t *testing.T, resend string) (reviewer, string) {
		t.Parallel()
		r := newReviewer(t)
		r.Receive("acme", "", payable("A", "119.00", usualAccount, "20270101"))
		r.Assess()
		return r, r.drift("", resend)
	}
	for name, resend := range map[string]string{
		"same envelope": changed,
		"new envelope":  strings.Replace(payable("B", "119.00", newAccount, "20270101"), "BGM+380+B", "BGM+380+A", 1),
	} {
		t.Run(name, func(t *testing.T) {
			r, path := open(t, resend)
			r.shows(r.open(path), `id="fraud"`, "account "+newAccount)
			if strings.Contains(r.pageAs(accounts.Viewer, path), newAccount) {
				t.Error("a viewer sees the account")
			}
			if a := r.send(webtest.Response{}, path+"/decide", "decision", "replace"); a.Status != http.StatusUnprocessableEntity {
				t.Errorf("without a confirmation: %d", a.Status)
			}
			r.decide(path, "replace", "confirmation", "By phone")
			desk{r.rig, r.sessionOf(accounts.Approver, 0, 0)}.shown(path, nil, `id="fraud"`, "account "+newAccount, "By phone")
			r.mustPost(accounts.Approver, path+"/approve", nil, nil)
			r.Assess()
			if got := r.One(latest); got != "released p. approver By phone" {
				t.Errorf("the new version is %q", got)
			}
			r.Receive("acme", "", payable("NEXT", "238.00", newAccount, "20270201"))
			r.Assess()
			r.wantQueue(accounts.Viewer, "")
		})
	}

	decision := api.NewDecision{Decision: "replace", Reason: "corrected", Confirmation: "By phone"}
	for name, decide := range map[string]func(r reviewer, path string){
		"other details confirmed": func(r reviewer, path string) {
			r.mustPost(accounts.Operator, path+"/decide", decision, nil)
			r.MustExec(`update drift_alert set proposed_facts = proposed_facts || '{"details_sha256": "00"}'`)
		},
		"original rejected": func(r reviewer, path string) {
			original := api.PaymentTarget{Document: uuid.MustParse(r.One(`select document_id::text from payment`))}
			r.mustPost(accounts.Admin, "/payments/decisions", api.PaymentRequest{Action: "reject", Note: "Fraud", Invoices: []api.PaymentTarget{original}}, nil)
			r.mustPost(accounts.Operator, path+"/decide", decision, nil)
		},
	} {
		t.Run(name, func(t *testing.T) {
			r, path := open(t, changed)
			decide(r, path)
			r.mustPost(accounts.Approver, path+"/approve", nil, nil)
			r.Assess()
			if got := r.One(latest); got != "blocked" {
				t.Errorf("the new version is %q", got)
			}
		})
	}
}

func TestGoLiveAsksForAnApproverFirst(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.MustApply(webtest.Buyer + "stage: testing\n")
	const path = "/partners/dune/go-live"
	r.shows(r.open(path), `id="confirm"`, `!id="no-approver"`)
	r.MustExec(`update account set role = 'operator' where person = 'p. approver'`)
	r.shows(r.open(path), `!id="confirm"`, `id="no-approver"`)
}
