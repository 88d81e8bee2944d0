package scenarios_test

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func (r *rig) change(do outbox.Change) {
	r.T.Helper()
	r.must(pgx.BeginFunc(r.T.Context(), r.Pool, func(tx pgx.Tx) error { return do(r.T.Context(), tx) }))
}

// deliverUpTo moves the cursor of the subscription erp past the first n documents of acme.
func (r *rig) deliverUpTo(n int) {
	r.exec(`insert into subscription_stream (partner_id, subscription, xid, event_id)
		select partner_id, 'erp', xid, event_id from outbox where partner_id = 'acme' and type = 'document.created'
		order by xid offset %d limit 1
		on conflict (partner_id, subscription) do update set xid = excluded.xid, event_id = excluded.event_id`, n-1)
}

func TestAPauseIsARowFromItsFirstWaitingEventToItsLast(t *testing.T) {
	for name, c := range map[string]struct {
		kind          string
		pause, resume outbox.Change
	}{
		"a subscription": {"subscription", outbox.Pause("erp", "", "dana", ""), outbox.Resume("erp", "")},
		"one partner":    {"subscription", outbox.Pause("erp", "acme", "dana", ""), outbox.Resume("erp", "acme")},
		"all delivery":   {"paused_delivery", outbox.HoldAll("dana", "maintenance"), outbox.Confirm("dana")},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			r.subscribe("erp", "document.*")
			r.change(c.pause)
			r.wantRows(c.kind)
			for range 40 {
				r.event("acme")
			}
			row := r.wantRows(c.kind, "high 40")[0]
			if !row.Stops || !strings.Contains(row.Summary, "dana") || !strings.Contains(row.Summary, "40") {
				t.Errorf("%+v", row)
			}
			r.notify()
			r.change(c.resume)
			r.deliverUpTo(15)
			r.wantRows(c.kind, "high 25")
			if r.notify(); r.events(row.ID) != "opened" {
				t.Errorf("while events wait: %q", r.events(row.ID))
			}
			r.deliverUpTo(40)
			if r.notify(); r.events(row.ID) != "opened closed" {
				t.Errorf("after the last event: %q", r.events(row.ID))
			}
		})
	}
}

func TestThePauseAfterARestoreIsARowAlthoughNothingWaits(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.change(outbox.HoldAll("", outbox.RestoredReason))
	r.wantRows("paused_delivery", "high 1")
}

func TestOnlyALastingFailureOfASubscriptionIsARow(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.subscribe("erp", "document.*")
	delivered := r.event("acme")
	r.deliverUpTo(1)
	r.event("acme")
	r.event("acme")
	r.exec(`update subscription_stream set attempts = 5, failure = '432 too many connections', failing_since = now()`)
	r.wantRows("subscription")
	r.exec(`update subscription_stream set failing_since = now() - interval '61 seconds'`)
	r.wantRows("subscription", "high 2")

	r.deliverUpTo(3)
	r.exec(`update subscription_stream set attempts = 0, failing_since = null`)
	r.change(outbox.Resend("erp", "acme", delivered))
	r.exec(`update subscription_event set attempts = 1, failure = '503'`)
	r.wantRows("subscription")
	r.exec(`update subscription_event set since = now() - interval '61 seconds'`)
	r.wantRows("subscription", "high 1")
}

func (r *rig) withoutWorkers() {
	r.Services.NoWorkers = true
	r.Services.NoEventWorkers = true
	r.second = r.otherGateway()
	r.subscribe("erp", "document.*")
}

func (r *rig) deferJob(n int, age string) {
	r.exec(`insert into job (partner_id, message_id, payload_sha256, due_at, since)
		values ('acme', '%d', sha256(''), now() - interval '%s', now() - interval '%[2]s')`, n, age)
}

// overdueEvent adds an old event, and waits for the transactions of parallel tests that began before it. Such a transaction
// would seem to have stalled the feed for as long as the event's age, and a stall explains the waiting events.
func (r *rig) overdueEvent() {
	r.exec(`update outbox set created_at = now() - interval '2 minutes' where event_id = '%s'`, r.event("acme"))
	wait.Until(r.T, "the event is in the feed", func() bool {
		return r.One(`select (max(xid) < pg_snapshot_xmin(pg_current_snapshot()))::text from outbox`) == "true"
	})
}

func TestDeferredJobsAreAStopOnlyIfNobodyWorksOnThem(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.withoutWorkers()
	r.deferJob(1, "0")
	r.wantRows("no_workers")
	r.deferJob(2, "2 minutes")
	r.deferJob(3, "2 minutes")
	r.wantRows("no_workers", "high 3")

	r.exec(`update job set lease_id = gen_random_uuid(), due_at = now() + interval '10 minutes' where message_id = '2'`)
	r.wantRows("no_workers")
	r.exec(`delete from job where message_id = '2'`)
	r.receive("", invoice("acme", 2))
	r.exec(`update delivery set transport = 'worker'`) // the worker is between two jobs
	r.wantRows("no_workers")
	r.exec(`update delivery set received_at = now() - interval '2 minutes'`)
	row := r.wantRows("no_workers", "high 2")[0]

	r.notify()
	r.Services.NoWorkers = false
	r.exec(`delete from job where message_id = '3'`)
	r.wantRows("no_workers", "high 1")
	r.exec(`delete from job`)
	if r.notify(); r.events(row.ID) != "opened closed" {
		t.Errorf("after the last job: %q", r.events(row.ID))
	}
}

func TestWaitingEventsAreAStopOnlyIfNobodyLeasesTheirStreams(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.withoutWorkers()
	r.wantRows("no_workers")
	r.event("acme")
	r.wantRows("no_workers")
	r.overdueEvent()
	r.overdueEvent()
	r.wantRows("no_workers", "high 3")
	r.deliverUpTo(1)
	r.wantRows("no_workers")
	r.exec(`update subscription_stream set due_at = now() - interval '2 minutes'`)
	r.wantRows("no_workers", "high 2")
	r.change(outbox.HoldAll("dana", "maintenance"))
	r.wantRows("no_workers")
}
