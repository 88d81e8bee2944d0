package web

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/outbox"
)

const (
	cove      = "kind: Partner\nid: cove\norganisation: north\nidentifiers: [{qualifier: \"14\", id: \"9520001000034\"}]\n"
	coveKey   = "unb:9520001000034:14:9520002000019:14:1"
	sendsCove = `{"partner":"cove","message_id":"` + coveKey + `"}`
)

func (r *rig) mustApply(text string) {
	r.t.Helper()
	if _, err := r.apply(r.t.Context(), accounts.Identity{}, []byte(text)); err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) mustExec(sql string) {
	r.t.Helper()
	if _, err := r.pool.Exec(r.t.Context(), sql); err != nil {
		r.t.Fatal(err)
	}
}

// unacknowledged has the partner cove, which has no acknowledgement channel, request a CONTRL over AS2.
func (r *rig) unacknowledged() {
	r.t.Helper()
	r.mustApply(cove)
	text := strings.Replace(invoice{"1", "C-1", "119.00", "9520001000034"}.text(), "0914+1'", "0914+1++++1'", 1)
	if _, err := r.gateway.Receive(r.t.Context(), &gateway.Delivery{Transport: "as2", Partner: r.directory.Partner("cove"),
		Payload: edi.Bytes([]byte(text)), SHA256: sha(text), Received: time.Now(), Render: rendered}); err != nil {
		r.t.Fatal(err)
	}
}

func TestMessageStatus(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	subscribe := func(name string) {
		if a := r.ask(r.tokens[accounts.Admin], "PUT", "/subscriptions/"+name, `{"types":["document.created"],"from":"beginning",`+
			`"webhook":{"url":"https://erp.example/","secrets":["erp"]}}`, "Content-Type", "application/json"); a.status >= 300 {
			t.Fatal(a.body)
		}
	}
	status := func(role accounts.Role, partner, key string) (s messageStatus) {
		r.get(role, at("messages", partner, key, "status"), &s)
		return s
	}
	send := func() answer {
		return r.ask(r.tokens[accounts.Operator], "POST", "/acknowledgements/send", sendsCove, "Content-Type", "application/json")
	}
	r.unacknowledged()

	t.Run("an acknowledgement stored without a channel is sent once, unchanged", func(t *testing.T) {
		if s := status(accounts.Viewer, "cove", coveKey); s.Receipt.State != "returned" || s.Functional.State != "not_sent" || s.Functional.MessageID != "" {
			t.Errorf("without a channel: %+v", s)
		}
		if a := send(); a.status != http.StatusConflict || !strings.Contains(a.body, string(gateway.NoChannel)) {
			t.Errorf("without a channel: %d %s", a.status, a.body)
		}
		r.mustApply(cove + "acknowledge_by: folder\n")
		if s := status(accounts.Viewer, "cove", coveKey).Functional; s.State != "not_sent" || s.MessageID != coveKey {
			t.Errorf("with a channel: %+v", s)
		}
		if first, second := send(), send(); first.status != http.StatusAccepted || !strings.Contains(second.body, string(gateway.AlreadyQueued)) {
			t.Fatalf("%s, then %s", first.body, second.body)
		}
		var m message
		var queued outbox.AcknowledgementBody
		r.get(accounts.Operator, at("messages", "cove", coveKey), &m)
		if err := json.Unmarshal([]byte(r.one(`select body::text from outbox where kind = 'acknowledgement'`)), &queued); err != nil {
			t.Fatal(err)
		}
		if stored := m.Variants[0].Acknowledgement.Told().Acknowledgement.Content; queued.Content != stored || !strings.Contains(stored, "+"+queued.Reference+"'") {
			t.Errorf("queued %+v, stored %q", queued, stored)
		}
		for _, step := range [][2]string{{"state = 1", "pending"}, {"attempts = 1, failure = 'disk full'", "retrying"}, {"state = 4", "failed"}, {"state = 3", "delivered"}} {
			r.mustExec(`update effect set ` + step[0])
			if s := status(accounts.Viewer, "cove", coveKey).Functional; s.State != step[1] || s.Type != "CONTRL" {
				t.Errorf("%s: %+v", step[0], s)
			}
		}
	})
	t.Run("ERP delivery follows the stream", func(t *testing.T) {
		if s := status(accounts.Viewer, "cove", coveKey).ERP; len(s) != 1 || s[0].State != "not_sent" {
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
			r.mustExec(step[0])
			if s := status(accounts.Viewer, "cove", coveKey).ERP; len(s) != 1 || s[0].State != step[1] || s[0].Channel != "erp" {
				t.Errorf("after %s: %+v, want %s", step[0], s, step[1])
			}
		}
	})
	t.Run("a dead letter's cause is shown to operators only", func(t *testing.T) {
		r.mustExec(`create function refuse() returns trigger language plpgsql as $$ begin raise 'ledger is closed'; end $$;
			create trigger refuse before insert on document for each row execute function refuse()`)
		r.receive("acme", "", invoice{reference: "1", number: "RE-1", total: "119.00"}.text())
		for _, path := range []string{"/deadletters", "/messages?partner=acme", at("messages", "acme", keyOf1), at("messages", "acme", keyOf1, "status")} {
			for role, want := range map[accounts.Role]bool{accounts.Operator: true, accounts.Viewer: false} {
				if a := r.ask(r.tokens[role], "GET", path, ""); a.status != http.StatusOK || strings.Contains(a.body, "ledger is closed") != want {
					t.Errorf("%s as %s: %d %s", path, role, a.status, a.body)
				}
			}
		}
	})
}

func TestAcknowledgementIsNotSentAgainAfterAPurge(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.mustApply(cove + "acknowledge_by: folder\n")
	r.receive("cove", "", strings.Replace(invoice{"1", "C-1", "119.00", "9520001000034"}.text(), "0914+1'", "0914+1++++1'", 1))
	if n := r.one(`with purged as (delete from functional_acknowledgement returning 1) select count(*)::text from purged`); n != "1" {
		t.Fatalf("%s acknowledgements were queued, want 1", n)
	}
	a := r.ask(r.tokens[accounts.Operator], "POST", "/acknowledgements/send", sendsCove, "Content-Type", "application/json")
	if a.status != http.StatusConflict || !strings.Contains(a.body, string(gateway.NothingToSend)) {
		t.Errorf("%d %s", a.status, a.body)
	}
}

func TestOverviewFindsUnsentAcknowledgementsOfEveryPartner(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.unacknowledged()
	var others []string
	for i := range maxFailures {
		others = append(others, fmt.Sprintf("kind: Partner\nid: p%d\norganisation: north\nidentifiers: [{qualifier: ZZZ, id: P%[1]d}]\n", i))
	}
	r.mustApply(strings.Join(others, "---\n"))
	r.mustExec(`insert into delivery select (jsonb_populate_record(d, jsonb_build_object('partner_id', id,
			'delivery_id', 'f' || substr(d.delivery_id::text, 2)))).*
		from delivery d, (select 'p' || generate_series(0, 99)) as p (id)`)
	var o overview
	if r.get(accounts.Viewer, "/overview", &o); o.Failures["unsent_acknowledgement"] != 1 {
		t.Errorf("failures: %v", o.Failures)
	}
}

func TestIsTypoOf(t *testing.T) {
	for id, want := range map[string]bool{"acme-as2": true, "ACEM-AS2": true, "ACME_AS2": true, "ACME-AS": true, "BOLT-AS2": false, "A": false} {
		if isTypoOf(id, "ACME-AS2") != want {
			t.Errorf("%s: want %t", id, want)
		}
	}
}
