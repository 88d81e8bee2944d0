package web

import (
	"net/http"
	"net/url"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
)

func TestAnInvoiceThatIsSetAsideCanBeRetriedOrRejected(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.Receive("acme", "", billed("A", "RE-1", "119.00"))
	r.MustExec(`insert into job_set_aside (job, subject_id, subject, partner_id, error)
		select 'payment', document_id, 'document', partner_id, 'planted' from document`)
	item := r.wantQueue(accounts.Viewer, "", "failure RE-1")[0]
	page := r.open(kindTrail(item.Kind, item.ID).to(item))
	r.shows(page, `action="/queue/retry"`)
	r.shows(page, `name="decision" value="reject"`)

	r.browse(r.session, http.MethodPost, "/queue/retry", url.Values{"item": {item.ID}})
	if due := r.One(`select ((retry_at <= now()) is true)::text from job_set_aside`); due != "true" {
		t.Error("the retry is not due")
	}
	r.browse(r.session, http.MethodPost, item.Page+"/payment", url.Values{"decision": {"reject"}, "reason": {"other"}, "note": {"cannot be checked"}})
	if status := r.One(`select coalesce(max(status), '') from payment`); status != "rejected" {
		t.Errorf("the status is %q", status)
	}
	r.wantQueue(accounts.Viewer, "")
}
