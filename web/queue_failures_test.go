//go:build integration

package web

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// stuckTask stores an event whose export to a folder has an unknown result, and returns the event's ID.
func (r reviewer) stuckTask() string {
	r.T.Helper()
	e := outbox.Event{Partner: "acme", ID: uuid.Must(uuid.NewV7()), Month: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC),
		Kind: outbox.KindEvent, Type: outbox.DocumentCreated, Data: map[string]any{}, Targets: []string{"folder"}}
	var b pgx.Batch
	if err := outbox.QueueEvents(&b, []outbox.Event{e}); err != nil {
		r.T.Fatal(err)
	}
	b.Queue(`update effect set state = $2, started_at = now() where event_id = $1`, e.ID, int16(outbox.Unknown))
	if err := r.Pool.SendBatch(r.T.Context(), &b).Close(); err != nil {
		r.T.Fatal(err)
	}
	return e.ID.String()
}

// park creates the subscription "erp" and parks one of acme's events for it.
func (r reviewer) park(event string) {
	r.T.Helper()
	spec := `{"from":"now","webhook":{"url":"https://erp.example/","secrets":["erp"]}}`
	if a := r.Ask(r.Tokens[accounts.Admin], http.MethodPut, "/subscriptions/erp", spec, "Content-Type", "application/json"); a.Status != http.StatusOK {
		r.T.Fatalf("%d %s", a.Status, a.Body)
	}
	r.MustExec(`insert into subscription_stream (partner_id, subscription, xid, event_id)
		values ('acme', 'erp', pg_current_xact_id(), '` + event + `') on conflict do nothing;
		insert into subscription_event (partner_id, subscription, event_id, event_month, state)
		values ('acme', 'erp', '` + event + `', '2027-01-01', 2)`)
}

// deadLetter delivers an invoice while the database refuses to store documents.
func (r reviewer) deadLetter(text string) {
	r.MustExec(`create function fails() returns trigger language plpgsql as $$ begin raise exception 'no room'; end $$;
		create trigger fails before insert on document for each row execute function fails()`)
	r.Receive("acme", "", text)
	r.MustExec(`drop trigger fails on document`)
}

// overdueSend sends an invoice, and lets the deadline for its acknowledgement pass.
func (r reviewer) overdueSend(number, total string) {
	r.T.Helper()
	r.MustApply(strings.Replace(webtest.Buyer, "by: folder", "by: folder, expect_acknowledgement: always", 1))
	r.Submit(number, webtest.BareInvoice(number, total))
	r.Dispatch("")
	store := r.Services.Submissions.Store
	store.Now = func() time.Time { return time.Now().Add(48 * time.Hour) }
	if err := store.Update(r.T.Context()); err != nil {
		r.T.Fatal(err)
	}
}

func TestEachProblemIsQueuedAndLeadsToTheNext(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	dead := billed("DEAD", "RE-7", "119.00")
	r.deadLetter(dead)
	event := r.stuckTask()
	r.park(event)
	r.keepMail("")
	r.MustExec(`delete from source_record;
		insert into source_gap (source, missing, cause, found_at) values ('mail', '5-9', 'expired', now() - interval '1 hour')`)
	r.overdueSend("OUT-1", "50.00")

	items := r.wantQueue(accounts.Viewer, "", "failure RE-7 119.00 EUR", "failure", "failure", "failure", "send OUT-1 50.00 EUR")
	var causes []string
	for _, item := range items {
		causes = append(causes, item.Cause+" "+item.Risk)
	}
	if want := []string{"dead_letter high", "source high", "stuck_task high", "parked_events high", "overdue medium"}; !slices.Equal(causes, want) {
		t.Fatalf("causes: %q, want %q", causes, want)
	}

	failures := r.open("/failures")
	if r.shows(failures, `id="queued">4<`); strings.Count(failures.Body, `data-kind="failure"`) != 4 {
		t.Errorf("the Failures page does not list the 4 items that it counts:\n%s", failures.Body)
	}
	r.shows(r.open("/connections"), `data-parked href="/outbox/subscriptions/erp#aside"`)
	r.shows(r.open("/outbox"), `href="/connections#subscriptions"`, "!/outbox/subscriptions/")
	if got := captured(`<a href="([^"]+)" aria-current="page"`, r.open("/outbox/subscriptions/erp").Body); got != "/connections" {
		t.Errorf("a subscription belongs to the sections %q", got)
	}

	letter := fmt.Sprintf("acme %x %s", webtest.SHA256(dead), r.One(`select message_id from inbox where message_id like '%:DEAD'`))
	actions := []struct {
		path string
		form url.Values
	}{
		{"/deadletters", url.Values{"act": {"replay"}, "confirmed": {"true"}, "letter": {letter}}},
		{"/queue/dismiss", url.Values{"item": {items[1].ID}, "count": {"1"}, "until": {"2999-01-01T00:00:00Z"}}},
		{"/outbox/resolve", url.Values{"as": {"done"}, "of": {"acme"}, "event": {event}, "target": {"folder"}, "why": {"it arrived"}}},
		{items[3].Page, url.Values{"act": {"dismiss"}, "of": {"acme"}, "event": {event}, "why": {"obsolete"}}},
		{items[4].Page, url.Values{"act": {"close"}, "note": {"confirmed by telephone"}}},
	}
	for i, action := range actions {
		trail := kindTrail(items[i].Kind, items[i].ID)
		r.shows(r.open(trail.to(items[i])), `id="trail"`)
		want := trail.List()
		if i+1 < len(items) && items[i+1].Kind == trail.Filters.Get("kind") {
			want = trail.to(items[i+1])
		}
		a := r.browse(r.session, http.MethodPost, link(action.path, trailParameter, trail), action.form)
		if got := a.Header.Get("Location"); got != want {
			t.Fatalf("%s leads to %q (status %d), want %q", items[i].Cause, got, a.Status, want)
		}
	}
	r.wantQueue(accounts.Viewer, "")
}

func TestFailureIsTitledWithThePartnersName(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.Receive("acme", "", strings.Replace(billed("A", "RE-1", "119.00"), "UNT+14", "UNT+99", 1))
	r.shows(r.open(link("/failures", "kind", "rejection")), "<strong>"+r.Directory.Partner("acme").Name+"</strong>", say("failures.remedy"))
}
