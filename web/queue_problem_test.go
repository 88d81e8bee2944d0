//go:build integration

package web

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func (r reviewer) wantCount(sql string, want int) {
	r.T.Helper()
	if got := r.One(`select count(*)::text from ` + sql); got != fmt.Sprint(want) {
		r.T.Errorf("%s: %s, want %d", sql, got, want)
	}
}

func TestOneActionReevaluatesAllRejectionsWithOneCause(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	const n = apiserver.MaxLetters + 2
	toNewGLN := func(i int) string { return edited(i, "+9520002000019:14+", "+9520002000026:14+") }
	var batch string
	for i := range n {
		batch += toNewGLN(i)
	}
	r.Receive("acme", "", batch)
	row := r.wantQueue(accounts.Viewer, "?causes=grouped", "failure 12138.00 EUR")[0]
	r.shows(r.open(row.Page), `id="unfixed"`, `id="dismiss"`)
	if strings.Contains(r.open("/partners/acme").Body, "data-over") {
		t.Error("the partner's page shows an open rejection as over")
	}
	if status := r.postJSON(accounts.Viewer, "/queue/resolve", api.NewQueueResolution{Problem: row.ID}, nil); status != http.StatusForbidden {
		t.Errorf("a viewer gets %d", status)
	}

	r.Receive("acme", "", toNewGLN(n))
	r.MustApply(strings.Replace(webtest.Configuration, `id: "9520002000019"}`, `id: "9520002000019"}, {qualifier: "14", id: "9520002000026"}`, 1))
	preview := r.open(row.Page)
	r.shows(preview, sayCount("drift.effect.posted", apiserver.MaxLetters))
	r.wantCount("document", 0)
	action := link("/queue/resolve", "problem", row.ID)
	progress := r.send(preview, action)
	r.shows(progress, fmt.Sprintf(`<progress value="%d" max="%d">`, apiserver.MaxLetters, n+1))
	for _, form := range []webtest.Response{progress, progress, preview} {
		if to := r.send(form, action).Header.Get("Location"); to != "/queue" {
			t.Errorf("the last step leads to %q", to)
		}
	}
	r.wantCount("document", n+1)
	r.wantQueue(accounts.Viewer, "")
}

func TestAPartnersPageFoldsACorrectedRejection(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.Receive("acme", "", edited(1, "UNT+14", "UNT+99"))
	r.Receive("acme", "", edited(1))
	r.shows(r.open("/partners/acme"), "data-over")
}

func TestOneActionReleasesAHubsSupplier(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	ofCove := func(i int) string { return edited(i, "9520001000010", "9520001000034") }
	r.Receive("bolt", "batch", ofCove(1)+ofCove(2)+ofCove(3))
	r.Receive("bolt", "", ofCove(4))
	row := r.wantQueue(accounts.Viewer, "?causes=grouped", "failure")[0]
	r.MustApply(webtest.Configuration + "speaks_for: [cove]\n---\n" + webtest.Cove)
	for _, dryRun := range []bool{true, false} {
		var got api.QueueResolution
		r.postJSON(accounts.Operator, "/queue/resolve", api.NewQueueResolution{Problem: row.ID, DryRun: dryRun}, &got)
		if got.Examined != 4 || got.Resolved != 4 || got.Posted != 4 {
			t.Errorf("dry run %t: %+v", dryRun, got)
		}
	}
	r.wantCount("document where partner_id = 'cove'", 4)
	if _, items := r.queued(accounts.Viewer, "?problem="+row.ID); len(items) != 0 {
		t.Errorf("%+v", items)
	}
}

func TestAMappingUpgradeIsOneRowAndNeedsTheSameApproval(t *testing.T) {
	t.Parallel()
	withSegment := func(segment string, edits ...string) []string {
		return append([]string{"NAD+SU", segment + "'NAD+SU", "UNT+14", "UNT+15"}, edits...)
	}
	const registered = "FTX+REG+++Registered in Kiel"
	for name, offset := range map[string]int{"same references": 0, "new references": 100} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newReviewer(t)
			resend := func(n int, edits []string) {
				r.drift("", edited(n), edited(n+offset, append(edits, fmt.Sprint("OLD-", n+offset), fmt.Sprint("OLD-", n))...))
			}
			for n := 1; n <= 3; n++ {
				resend(n, withSegment(registered))
			}
			resend(4, withSegment(registered, "47:10:", "47:9:"))
			resend(5, withSegment("FTX+AAI+++Pay our new factor"))
			_, items := r.queued(accounts.Viewer, "?causes=grouped")
			row := items[len(items)-1]
			if items[0].Number != "OLD-4" || row.Problem == nil || len(items) != 3 || row.Summary != "FTX+REG added to 3 invoices" {
				t.Fatalf("%+v", items)
			}
			preview := r.open(link(row.Page, "decision", "replace"))
			r.shows(preview, "FTX+REG added", sayCount("queue.effect.proposed", 3))
			resend(6, withSegment(registered)) // after the preview
			r.send(preview, link("/queue/resolve", "problem", row.ID), "reason", "corrected")
			r.wantCount("drift_alert where state = 'awaiting_approval'", 3)
			r.wantCount("document where revision = 2", 0)

			_, items = r.queued(accounts.Approver, "?causes=grouped&kind=approval")
			if len(items) != 1 || items[0].Problem.Action != api.ActionApprove {
				t.Fatalf("%+v", items)
			}
			proposals := items[0]
			asked := api.NewQueueResolution{Problem: proposals.ID, Decision: api.ActionApprove}
			if status := r.postJSON(accounts.Operator, "/queue/resolve", asked, nil); status != http.StatusForbidden {
				t.Errorf("an operator's approval gets %d", status)
			}
			approver := reviewer{r.rig, r.sessionOf(accounts.Approver, 0, 0)}
			approval := approver.open(proposals.Page)
			r.shows(approval, sayCount("approvals.approve", 3), sayCount("drift.effect.superseded", 3))
			r.send(r.open(link(row.Page, "decision", "replace")), link("/queue/resolve", "problem", row.ID), "reason", "corrected")
			approver.send(approval, link("/queue/resolve", "problem", proposals.ID))
			r.wantCount("document where revision = 2", 3)
			r.wantCount("drift_alert where state = 'awaiting_approval'", 1) // it was proposed after the preview
		})
	}
}

func TestARowIsAssignedAndDismissedAsAWhole(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	reject := func(n int) { r.Receive("acme", "", edited(n, "UNT+14", "UNT+99")) }
	reject(1)
	reject(2)
	_, items := r.queued(accounts.Viewer, "?causes=grouped")
	r.postJSON(accounts.Operator, "/queue/assign", api.QueueAssignment{Items: []string{items[0].ID}, Person: "p. operator"}, nil)
	reject(3)
	if _, mine := r.queued(accounts.Operator, "?causes=grouped&assigned=me"); len(mine) != 1 || mine[0].Problem.Count != 3 {
		t.Fatalf("%+v", mine)
	}
	var result api.QueueDismissed
	if r.postJSON(accounts.Operator, "/queue/dismiss", api.QueueDismissal{Items: []string{items[0].ID}}, &result); result.Dismissed != 3 {
		t.Errorf("%+v", result)
	}
	r.wantQueue(accounts.Viewer, "")
	r.shows(r.open(items[0].Page), say("queue.left"))
}
