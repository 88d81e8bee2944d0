package web

import (
	"context"
	"testing"
	"time"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/outbox"
)

// someExpiries are one that is far, one that is near and one that has passed.
func someExpiries(_ context.Context, now time.Time) ([]outbox.Expiry, error) {
	return []outbox.Expiry{{Whose: "acme", Label: "tls", At: now.AddDate(0, 0, 31)}, {Whose: "acme", Label: "signing", At: now.AddDate(0, 0, 29)},
		{Whose: "north", Ours: true, Label: "2025", At: now.AddDate(0, 0, -1)}}, nil
}

func TestOverview(t *testing.T) {
	t.Parallel()
	r := filled(t)
	acknowledged(t, r)
	acknowledged(t, r)
	var alerts int
	if err := r.pool.QueryRow(t.Context(), `
		with sent as (update effect set state = 3 where event_id = (select event_id from functional_acknowledgement order by 1 desc limit 1)),
		proposed as (
			update drift_alert set state = 'awaiting_approval', severity = 'critical',
				(proposed_by, assignee) = (select person, person from account where role = 'approver' limit 1)
			returning 1)
		select count(*) from proposed`).Scan(&alerts); err != nil || alerts == 0 {
		t.Fatal(alerts, err)
	}
	var o overview
	t.Run("an approval waits for who may give it, and did not propose", func(t *testing.T) {
		for role, want := range map[accounts.Role][2]int{accounts.Operator: {0, 0}, accounts.Approver: {0, alerts}, accounts.Admin: {alerts, 0}} {
			if r.get(role, "/overview", &o); [2]int{o.Drift.ToApprove, o.Drift.Assigned} != want || o.Drift.Critical != alerts {
				t.Errorf("%s: %+v", role, o.Drift)
			}
		}
	})
	t.Run("certificates of the next 30 days, the first to end first", func(t *testing.T) {
		r.get(accounts.Viewer, "/overview", &o)
		if c := o.Certificates; len(c) != 2 || !c[0].Ended || !c[0].Ours || c[1].Ended || c[1].Label != "signing" {
			t.Errorf("%+v", c)
		}
	})
	t.Run("the undelivered that are counted are those that are listed", func(t *testing.T) {
		var all, some page[sentAcknowledgement]
		r.get(accounts.Viewer, "/overview", &o)
		r.get(accounts.Viewer, "/acknowledgements", &all)
		r.get(accounts.Viewer, "/acknowledgements?state=undelivered", &some)
		if len(some.Items) != o.Undelivered || len(all.Items) != o.Undelivered+1 {
			t.Errorf("%d counted, %d of %d listed", o.Undelivered, len(some.Items), len(all.Items))
		}
	})
}
