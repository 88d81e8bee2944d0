package web

import (
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestMessagePageShowsQueuedAcknowledgement(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Unacknowledged()
	r.MustApply(webtest.Cove + "acknowledge_by: folder\n")
	path := at("messages", "cove", webtest.CoveKey)
	copies := func(role accounts.Role) int {
		return strings.Count(r.pageAs(role, path+"?tab=acknowledgements"), "UCI+1+")
	}

	stored := copies(accounts.Operator)
	a := r.Ask(r.Tokens[accounts.Operator], http.MethodPost, "/acknowledgements/send", webtest.SendsCove, "Content-Type", "application/json")
	if a.Status != http.StatusAccepted {
		t.Fatal(a.Status, a.Body)
	}
	if got := copies(accounts.Operator); got != stored+1 {
		t.Errorf("an operator sees the CONTRL %d times, want %d", got, stored+1)
	}
	if got := copies(accounts.Viewer); got != 0 {
		t.Errorf("a viewer sees the CONTRL %d times", got)
	}
	r.MustExec(`delete from outbox where kind = 'acknowledgement'`)
	if got := copies(accounts.Operator); got != stored {
		t.Errorf("after the outbox is purged, the CONTRL is shown %d times, want %d", got, stored)
	}
	for _, query := range []string{"?tab=unknown", "?tab=events&event=00000000-0000-7000-8000-000000000000"} {
		if a := r.browse(r.sessionOf(accounts.Operator, 0, 0), http.MethodGet, path+query, nil); a.Status != http.StatusNotFound {
			t.Errorf("%s: status %d", query, a.Status)
		}
	}
}

func TestMessageStatusOutlivesJournalAndOutbox(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Unacknowledged()
	path := at("messages", "cove", webtest.CoveKey)
	if a := r.Ask(r.Tokens[accounts.Viewer], http.MethodGet, path+"/status?sha256="+strings.Repeat("0", 64), ""); a.Status != http.StatusNotFound {
		t.Errorf("unknown digest: status %d", a.Status)
	}
	r.MustExec(`delete from delivery; delete from outbox`)
	var s api.MessageStatus
	r.Get(accounts.Viewer, path+"/status", &s)
	if s.Receipt.State != "unknown" || s.Functional.State != "unknown" || s.Functional.Type != "CONTRL" ||
		len(s.ERP) != 1 || s.ERP[0].State != "unknown" {
		t.Errorf("status after the purge: %+v", s)
	}
	if !strings.Contains(r.pageAs(accounts.Viewer, path), "C-1") {
		t.Error("the timeline does not show the invoice number")
	}
}
