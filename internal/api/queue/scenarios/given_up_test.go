package scenarios_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
)

func (r *rig) ask(method, path, body string) string {
	r.T.Helper()
	a := r.Ask(r.Tokens[accounts.Admin], method, path, body, "Content-Type", "application/json")
	if a.Status >= http.StatusMultipleChoices {
		r.T.Fatalf("%s: %d %s", path, a.Status, a.Body)
	}
	return a.Body
}

// wantEndOf notifies, and checks how a problem has ended and what was given up with it.
func (r *rig) wantEndOf(problem, want string) {
	r.T.Helper()
	r.notify()
	if got := r.One(`select coalesce(string_agg(concat_ws(' ', body->>'end', body->>'dismissed_count',
			body#>>'{dismissed_amounts,0,amount}', body#>>'{dismissed_amounts,0,currency}'), ', ' order by event_id), '')
		from outbox where type = 'problem.closed' and body->>'problem_id' = '` + problem + `'`); got != want {
		r.T.Fatalf("ends: %q, want %q", got, want)
	}
}

func TestDroppingWaitingEventsDuringAStopOfAllDeliveryIsADismissal(t *testing.T) {
	for _, kind := range []string{"paused_delivery", "feed_stall", "no_workers"} {
		for name, c := range map[string]struct{ method, path, body, end string }{
			"deleted":  {"DELETE", "/subscriptions/erp", "", "dismissed 3"},
			"narrowed": {"PUT", "/subscriptions/erp", `{"types": ["document.*"], "partners": ["bolt"], "folder": {"name": "erp"}}`, "dismissed 3"},
			"idle":     {"DELETE", "/subscriptions/idle", "", "resolved"},
		} {
			t.Run(kind+"/"+name, func(t *testing.T) {
				r, s := newRig(t), scenarios()[kind]
				r.subscribe("erp", "document.*")
				r.subscribe("idle", "alert.*")
				if kind == "no_workers" {
					r.withoutWorkers()
					s.occur = func(r *rig, _ string, _ int) { r.overdueEvent() }
				}
				for n := range 3 {
					s.occur(r, "acme", n)
				}
				id := r.rows(kind)[0].ID
				r.wantEndOf(id, "")
				r.ask(c.method, c.path, c.body)
				if s.fix(r); name == "idle" {
					r.wantEndOf(id, "")
					r.deliverUpTo(3)
				}
				r.wantEndOf(id, c.end)
			})
		}
	}
}

func TestAStopIsNotResolvedWhileItsEventsWaitForAnotherReason(t *testing.T) {
	t.Parallel()
	t.Run("another pause", func(t *testing.T) {
		t.Parallel()
		r := newRig(t)
		r.subscribe("erp", "document.*")
		r.change(outbox.HoldAll("dana", "maintenance"))
		r.event("acme")
		id := r.rows("paused_delivery")[0].ID
		r.notify()
		r.change(outbox.Pause("erp", "", "dana", ""))
		r.change(outbox.Confirm("dana"))
		r.wantRows("paused_delivery")
		r.wantEndOf(id, "")

		r.change(outbox.HoldAll("dana", "again"))
		if r.notify(); r.events(id) != "opened escalated" {
			t.Errorf("after the next pause: %q", r.events(id))
		}
		r.change(outbox.Confirm("dana"))
		r.deliverUpTo(1)
		r.wantEndOf(id, "resolved")
	})
	t.Run("the destination rejects them", func(t *testing.T) {
		t.Parallel()
		r := newRig(t)
		r.subscribe("erp", "document.*")
		r.change(outbox.Pause("erp", "", "dana", ""))
		event := r.event("acme")
		id := r.rows("subscription")[0].ID
		r.notify()
		r.change(outbox.Resume("erp", ""))
		r.deliverUpTo(1)
		r.exec(`insert into subscription_event (partner_id, subscription, event_id, event_month, state)
			values ('acme', 'erp', '%s', '2099-01-01', 2)`, event)
		r.wantEndOf(id, "")
		r.ask("POST", "/subscriptions/erp/dismiss", fmt.Sprintf(`{"partner": "acme", "event_id": %q, "reason": "not needed"}`, event))
		r.wantEndOf(id, "dismissed 1")
	})
}

func TestAResentEventIsCountedOnceAndResolvesItsRowOnArrival(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.subscribe("erp", "document.*")
	event := r.event("acme")
	r.deliverUpTo(1)
	r.exec(`insert into subscription_event (partner_id, subscription, event_id, event_month, state, failure)
		values ('acme', 'erp', '%s', '2099-01-01', 2, '422')`, event)
	id := r.wantRows("parked_events", "high 1")[0].ID
	r.notify()
	r.change(outbox.Pause("erp", "", "dana", ""))
	r.change(outbox.Resend("erp", "acme", event))
	r.wantRows("parked_events")
	r.wantRows("subscription", "high 1")
	r.wantEndOf(id, "")
	r.MustExec(`delete from subscription_event`)
	r.wantEndOf(id, "resolved")
}

func TestASourceIsOneProblemUntilItsBacklogIsGone(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	scenarios()["source"].occur(r, "acme", 1)
	r.MustExec(`update source_status set lag = 20`)
	id := r.wantRows("source", "high 20")[0].ID
	r.wantEndOf(id, "")
	r.ask("POST", "/sources/acme/pause", `{"reason": "maintenance"}`)
	r.wantEndOf(id, "")
	r.MustExec(`update source set paused_at = null; update source_status set failing = false, lag = 5`)
	r.wantRows("source", "high 5")
	r.wantEndOf(id, "")
	r.MustExec(`update source_status set lag = 0`)
	r.wantEndOf(id, "resolved")

	r.ask("POST", "/sources/acme/pause", `{"reason": "maintenance"}`)
	r.wantEndOf(id, "resolved")
	r.ask("DELETE", "/sources/acme", "")
	r.wantEndOf(id, "resolved, dismissed")
}

func TestAProblemThatOnlyADismissalEndsIsNeverResolved(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	scenarios()["uncertain_version"].occur(r, "acme", 1)
	id := r.rows("uncertain_version")[0].ID
	r.notify()
	r.versions = nil // as after a purge
	r.wantEndOf(id, "expired")
}

func TestTheEndStatesTheCountAndAmountThatWereDismissed(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	send := func(n int) { r.receive("", invoice("acme", n, "+9520002000019:14+", "+9520002000026:14+")) }
	send(1)
	id := r.rows("rejection")[0].ID
	r.notify()
	send(2)
	seen := r.askToDismiss(api.QueueDismissal{Items: []string{id}, DryRun: true})
	send(3)
	r.askToDismiss(api.QueueDismissal{Items: []string{id}, Until: seen.Until})
	r.wantEndOf(id, "")
	r.receive("", renumbered(3, 103))
	r.wantRows("rejection")
	r.wantEndOf(id, "dismissed 2 238.00 EUR")

	send(4)
	r.notify()
	r.askToDismiss(api.QueueDismissal{Items: []string{id}})
	r.wantEndOf(id, "dismissed 2 238.00 EUR, dismissed 1 119.00 EUR")
}

func TestTheAmountOfParkedEventsCountsEachDocumentOnce(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.subscribe("erp", "document.*")
	for n := range 12 {
		r.receive("", invoice("acme", n))
	}
	r.deliverUpTo(12)
	r.MustExec(`
		insert into outbox (partner_id, event_id, purge_month, kind, type, body)
		select partner_id, gen_random_uuid(), purge_month, kind, 'document.cancelled', body from outbox where type = 'document.created' limit 1;
		insert into subscription_event (partner_id, subscription, event_id, event_month, state)
		select partner_id, 'erp', event_id, purge_month, 2 from outbox where type like 'document.%'`)
	var got api.Queue
	r.must(json.Unmarshal([]byte(r.ask("GET", "/queue?causes=grouped", "")), &got))
	if row := got.Items[0]; row.Amount.String() != "1428.00" || row.Problem.Count != 13 || row.Problem.Partial {
		t.Errorf("13 events of 12 invoices of 119.00 are parked: %+v", row.Problem)
	}
}
