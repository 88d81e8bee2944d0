package apiserver

import (
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestNewerDriftsDoNotHideACriticalOneFromTheRiskFilter(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustExec(`
		insert into drift_alert (partner_id, alert_id, kind, message_id, state, class, severity, digests)
		select 'acme', lpad(n::text, 32, '0')::uuid, 'interchange', n::text, 'open',
			case n when 1 then 'business' else 'envelope' end, case n when 1 then 'critical' else 'low' end, array[sha256('')]
		from generate_series(1, 2002) as n`)
	var page api.Page[api.AlertItem]
	if r.Get(accounts.Viewer, "/drift?risk=critical", &page); len(page.Items) != 1 || page.Items[0].MessageID != "1" {
		t.Errorf("%+v", page.Items)
	}
	if r.Get(accounts.Viewer, "/drift?risk=low&limit=2", &page); len(page.Items) != 2 || page.Next == "" {
		t.Errorf("%+v", page)
	}
}

func TestTheQueueCountsFailuresBeyondThoseThatItLists(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Receive("acme", "", webtest.Invoice{Reference: "1", Number: "A", Total: "119.00"}.Text()[:150])
	r.MustExec(`insert into delivery select (jsonb_populate_record(d, jsonb_build_object('message_id', n::text,
			'delivery_id', left(d.delivery_id::text, 32) || lpad(n::text, 4, '0')))).*
		from delivery d, generate_series(1, 600) as n on conflict do nothing`)
	r.MustExec(`insert into subscription (name, spec, from_xid, failure)
		select 's' || n, jsonb_build_object('name', 's' || n), pg_current_xact_id(), 'no secret' from generate_series(1, 150) as n`)
	var q api.Queue
	if r.Get(accounts.Viewer, "/queue", &q); q.Counts[api.QueueFailure] < 750 || !q.Truncated {
		t.Errorf("%+v", q.QueueSummary)
	}
	if r.Get(accounts.Viewer, "/queue?q=s99", &q); len(q.Items) != 1 {
		t.Errorf("the search for the last subscription finds %d items", len(q.Items))
	}
}
