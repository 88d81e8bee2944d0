package apiserver

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestMessageStatus(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	subscribe := func(name string) {
		if a := r.Ask(r.Tokens[accounts.Admin], "PUT", "/subscriptions/"+name, `{"types":["document.created"],"from":"beginning",`+
			`"webhook":{"url":"https://erp.example/","secrets":["erp"]}}`, "Content-Type", "application/json"); a.Status >= 300 {
			t.Fatal(a.Body)
		}
	}
	status := func(role accounts.Role, partner, key string) (s api.MessageStatus) {
		r.Get(role, api.Path("messages", partner, key, "status"), &s)
		return s
	}
	send := func() webtest.Response {
		return r.Ask(r.Tokens[accounts.Operator], "POST", "/acknowledgements/send", webtest.SendsCove, "Content-Type", "application/json")
	}
	r.Unacknowledged()

	t.Run("an acknowledgement stored without a channel is sent once, unchanged", func(t *testing.T) {
		if s := status(accounts.Viewer, "cove", webtest.CoveKey); s.Receipt.State != "returned" || s.Functional.State != "not_sent" || s.Functional.MessageID != "" {
			t.Errorf("without a channel: %+v", s)
		}
		if a := send(); a.Status != http.StatusConflict || !strings.Contains(a.Body, string(gateway.NoChannel)) {
			t.Errorf("without a channel: %d %s", a.Status, a.Body)
		}
		r.MustApply(webtest.Cove + "acknowledge_by: folder\n")
		if s := status(accounts.Viewer, "cove", webtest.CoveKey).Functional; s.State != "not_sent" || s.MessageID != webtest.CoveKey {
			t.Errorf("with a channel: %+v", s)
		}
		if first, second := send(), send(); first.Status != http.StatusAccepted || !strings.Contains(second.Body, string(gateway.AlreadyQueued)) {
			t.Fatalf("%s, then %s", first.Body, second.Body)
		}
		var m api.MessageDetail
		var queued outbox.AcknowledgementBody
		r.Get(accounts.Operator, api.Path("messages", "cove", webtest.CoveKey), &m)
		if err := json.Unmarshal([]byte(r.One(`select body::text from outbox where kind = 'acknowledgement'`)), &queued); err != nil {
			t.Fatal(err)
		}
		if stored := m.Variants[0].Acknowledgement.Told().Acknowledgement.Content; queued.Content != stored || !strings.Contains(stored, "+"+queued.Reference+"'") {
			t.Errorf("queued %+v, stored %q", queued, stored)
		}
		for _, step := range [][2]string{{"state = 1", "pending"}, {"attempts = 1, failure = 'disk full'", "retrying"}, {"state = 4", "failed"}, {"state = 3", "delivered"}} {
			r.MustExec(`update effect set ` + step[0])
			if s := status(accounts.Viewer, "cove", webtest.CoveKey).Functional; s.State != step[1] || s.Type != "CONTRL" {
				t.Errorf("%s: %+v", step[0], s)
			}
		}
	})
	t.Run("ERP delivery follows the stream", func(t *testing.T) {
		if s := status(accounts.Viewer, "cove", webtest.CoveKey).ERP; len(s) != 1 || s[0].State != "not_sent" {
			t.Errorf("without a destination: %+v", s)
		}
		subscribe("erp")
		const event = ` from outbox where type = 'document.created'`
		for _, step := range [][2]string{
			{`select`, "pending"},
			{`insert into subscription_stream (partner_id, subscription, xid, event_id, attempts, failure) select 'cove', 'erp', '0', event_id, 1, '500'` + event, "retrying"},
			{`update subscription_stream set attempts = 0, failure = '', xid = (select xid` + event + `)`, "delivered"},
			{`update subscription set revision = 2, changed_at = now()`, "unknown"},
			{`insert into subscription_event (partner_id, subscription, event_id, event_month, state) select 'cove', 'erp', event_id, purge_month, 2` + event, "failed"},
			{`with dismissed as (delete from subscription_event)
				insert into subscription_attempt (partner_id, attempt_id, subscription, event_id, status, took_ms, failure)
				select 'cove', event_id, 'erp', event_id, 422, 1, '422'` + event, "not_sent"},
			{`update subscription_attempt set failure = ''`, "delivered"},
		} {
			r.MustExec(step[0])
			if s := status(accounts.Viewer, "cove", webtest.CoveKey).ERP; len(s) != 1 || s[0].State != step[1] || s[0].Channel != "erp" {
				t.Errorf("after %s: %+v, want %s", step[0], s, step[1])
			}
		}
	})
	t.Run("a dead letter's cause is shown to operators only", func(t *testing.T) {
		r.MustExec(`create function refuse() returns trigger language plpgsql as $$ begin raise 'ledger is closed'; end $$;
			create trigger refuse before insert on document for each row execute function refuse()`)
		r.Receive("acme", "", webtest.Invoice{Reference: "1", Number: "RE-1", Total: "119.00"}.Text())
		for _, path := range []string{"/deadletters", "/messages?partner=acme", api.Path("messages", "acme", webtest.KeyOf1), api.Path("messages", "acme", webtest.KeyOf1, "status")} {
			for role, want := range map[accounts.Role]bool{accounts.Operator: true, accounts.Viewer: false} {
				if a := r.Ask(r.Tokens[role], "GET", path, ""); a.Status != http.StatusOK || strings.Contains(a.Body, "ledger is closed") != want {
					t.Errorf("%s as %s: %d %s", path, role, a.Status, a.Body)
				}
			}
		}
	})
}

func TestAcknowledgementIsNotSentAgainAfterAPurge(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustApply(webtest.Cove + "acknowledge_by: folder\n")
	r.Receive("cove", "", strings.Replace(webtest.Invoice{Reference: "1", Number: "C-1", Total: "119.00", Sender: "9520001000034"}.Text(), "0914+1'", "0914+1++++1'", 1))
	if n := r.One(`with purged as (delete from functional_acknowledgement returning 1) select count(*)::text from purged`); n != "1" {
		t.Fatalf("%s acknowledgements were queued, want 1", n)
	}
	a := r.Ask(r.Tokens[accounts.Operator], "POST", "/acknowledgements/send", webtest.SendsCove, "Content-Type", "application/json")
	if a.Status != http.StatusConflict || !strings.Contains(a.Body, string(gateway.NothingToSend)) {
		t.Errorf("%d %s", a.Status, a.Body)
	}
}

func TestOverviewFindsUnsentAcknowledgementsOfEveryPartner(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Unacknowledged()
	var others []string
	for i := range api.MaxFailures {
		others = append(others, fmt.Sprintf("kind: Partner\nid: p%d\norganisation: north\nidentifiers: [{qualifier: ZZZ, id: P%[1]d}]\n", i))
	}
	r.MustApply(strings.Join(others, "---\n"))
	r.MustExec(`insert into delivery select (jsonb_populate_record(d, jsonb_build_object('partner_id', id,
			'delivery_id', 'f' || substr(d.delivery_id::text, 2)))).*
		from delivery d, (select 'p' || generate_series(0, 99)) as p (id)`)
	var o api.Overview
	if r.Get(accounts.Viewer, "/overview", &o); o.Failures["unsent_acknowledgement"] != 1 {
		t.Errorf("failures: %v", o.Failures)
	}
}
