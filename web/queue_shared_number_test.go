//go:build integration

package web

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

// monthlyFee returns invoice 3001 of one of a hub's suppliers. function is the code in BGM 1225.
func monthlyFee(reference, supplier, function int) string {
	header, _, _ := strings.Cut(billed(fmt.Sprint(reference), "", ""), "UNH")
	return header + fmt.Sprintf("UNH+1+INVOIC:D:01B:UN'BGM+380+3001+%d'DTM+137:20261127:102'NAD+SU+S%d::92++Supplier %02[2]d'"+
		"FII+RB+DE%020[2]d'CUX+2:EUR:4'LIN+1'IMD+F++:::Monthly fee'QTY+47:1'MOA+203:50'PRI+AAA:50'UNS+S'MOA+77:50'UNT+14+1'UNZ+1+%d'",
		function, supplier, reference)
}

// proposeFees receives the equal fees of several suppliers, and proposes the first decision that their row offers.
func (r reviewer) proposeFees(suppliers int) {
	r.T.Helper()
	for i := 1; i <= suppliers; i++ {
		r.Receive("acme", "", monthlyFee(i, i, 9))
	}
	_, rows := r.queued(accounts.Viewer, "?causes=grouped&kind=drift")
	if len(rows) != 1 {
		r.T.Fatalf("rows: %+v", rows)
	}
	var offered []string
	for _, m := range regexp.MustCompile(`data-decision="(\w+)"`).FindAllStringSubmatch(r.open(rows[0].Page).Body, -1) {
		offered = append(offered, m[1])
	}
	if !slices.Equal(offered, []string{"process_as_new", "keep_original"}) {
		r.T.Errorf("the row offers %v", offered)
	}
	preview := r.open(link(rows[0].Page, "decision", "process_as_new"))
	r.send(preview, link("/queue/resolve", "problem", rows[0].ID), "reason", "number_reused")
	r.wantCount("drift_alert where state = 'awaiting_approval'", suppliers-1)
}

func (r reviewer) approveRow() (result api.QueueResolution) {
	r.T.Helper()
	_, rows := r.queued(accounts.Approver, "?causes=grouped&kind=approval")
	r.postJSON(accounts.Approver, "/queue/resolve", api.NewQueueResolution{Problem: rows[0].ID, Decision: api.ActionApprove}, &result)
	return result
}

func TestOneApprovalPostsAllInvoicesWithASharedNumber(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.proposeFees(60)
	if got := r.approveRow(); got.Posted != 59 || len(got.Obstacles) > 0 {
		t.Errorf("%+v", got)
	}
	r.wantCount("document where superseded_by is null", 60)
}

func TestApprovalOfASharedNumberSkipsASupplierThatHasPostedSince(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.proposeFees(4)
	changed := r.drift("", strings.ReplaceAll(monthlyFee(5, 3, 9), ":50'", ":55'"))
	for _, step := range []struct {
		by           accounts.Role
		action, body string
	}{
		{accounts.Operator, "/decide", `{"decision": "process_as_new", "reason": "number_reused"}`},
		{accounts.Approver, "/approve", ""},
	} {
		a := r.Ask(r.Tokens[step.by], http.MethodPost, changed+step.action, step.body, "Content-Type", "application/json")
		if a.Status >= http.StatusBadRequest {
			t.Fatalf("%s: %d %s", step.action, a.Status, a.Body)
		}
	}
	r.wantCount("document where supplier_name = 'Supplier 03'", 1)
	if got := r.approveRow(); got.Posted != 2 {
		t.Errorf("%+v", got)
	}
	r.wantCount("document where supplier_name = 'Supplier 03'", 1)
}

func TestReplaceNamesTheDocumentThatItEnds(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	path := r.drift("", monthlyFee(1, 1, 9), monthlyFee(2, 2, 1))
	ended := say("drift.effect.ended_by_cancellation", "3001", "Supplier 01", "acme")
	r.shows(r.open(path), ended)
	r.decide(path, "replace")
	r.shows(reviewer{r.rig, r.sessionOf(accounts.Approver, 0, 0)}.open(path), ended)
}
