package apiserver

import (
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

func TestOverview(t *testing.T) {
	t.Parallel()
	r := filled(t)
	acknowledged(t, r)
	acknowledged(t, r)
	var alerts int
	if err := r.Pool.QueryRow(t.Context(), `
		with sent as (update effect set state = 3 where event_id = (select event_id from functional_acknowledgement order by 1 desc limit 1)),
		proposed as (
			update drift_alert set state = 'awaiting_approval', severity = 'critical',
				(proposed_by, assignee) = (select person, person from account where role = 'approver' limit 1)
			returning 1)
		select count(*) from proposed`).Scan(&alerts); err != nil || alerts == 0 {
		t.Fatal(alerts, err)
	}
	var o api.Overview
	t.Run("an approval waits for who may give it, and did not propose", func(t *testing.T) {
		for role, want := range map[accounts.Role][2]int{accounts.Operator: {0, 0}, accounts.Approver: {0, alerts}, accounts.Admin: {alerts, 0}} {
			if r.Get(role, "/overview", &o); [2]int{o.Drift.ToApprove, o.Drift.Assigned} != want || o.Drift.Critical != alerts {
				t.Errorf("%s: %+v", role, o.Drift)
			}
		}
	})
	t.Run("certificates of the next 30 days, the first to end first", func(t *testing.T) {
		r.Get(accounts.Viewer, "/overview", &o)
		if c := o.Certificates; len(c) != 2 || !c[0].Ended || !c[0].Ours || c[1].Ended || c[1].Label != "signing" {
			t.Errorf("%+v", c)
		}
	})
	t.Run("the undelivered that are counted are those that are listed", func(t *testing.T) {
		var all, some api.Page[api.SentAcknowledgement]
		r.Get(accounts.Viewer, "/overview", &o)
		r.Get(accounts.Viewer, "/acknowledgements", &all)
		r.Get(accounts.Viewer, "/acknowledgements?state=undelivered", &some)
		if len(some.Items) != o.Undelivered || len(all.Items) != o.Undelivered+1 {
			t.Errorf("%d counted, %d of %d listed", o.Undelivered, len(some.Items), len(all.Items))
		}
	})
}
