package gateway_test

import (
	"errors"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/protocol/header"
	"github.com/edigw/edigw/partners"
)

func (r *rig) setHub(change func(*partners.Policy)) {
	r.set("van", edi.Party{ID: "VAN"}, func(p *partners.Partner) {
		p.SpeaksFor = []string{"acme"}
		change(&p.Policy)
	})
}

func TestHubDecidesTheResponseToADriftAndToAFailure(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.fail = func(number string) bool { return number == "R-9" }
	r.setHub(func(p *partners.Policy) { p.OnDrift, p.OnDead = "hold", "refuse" })
	for _, c := range []struct {
		by, payload string
		want        gateway.Answer
	}{
		{"van", interchange("REF1", message{number: "R-1"}), gateway.ToldAccepted},
		{"van", interchange("REF1", message{number: "R-1", amount: "7.00"}), gateway.ToldDriftHeld},
		{"acme", interchange("REF1", message{number: "R-1", amount: "8.00"}), gateway.ToldDrift},
		{"van", interchange("REF2", message{number: "R-9"}), gateway.ToldTryAgain},
		{"acme", interchange("REF3", message{number: "R-9"}), gateway.ToldDead},
	} {
		if got, err := r.deliver(c.by, "", c.payload); err != nil || got.Answer != c.want {
			t.Errorf("from %s: got %+v, %v; want %v", c.by, got, err, c.want)
		}
	}
}

func TestStoredAcknowledgementIsSentThroughTheHubThatDelivered(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.setHub(func(*partners.Policy) {})
	receipt, err := r.deliver("van", "", interchange("REF1", message{number: "R-1"}))
	if err != nil {
		t.Fatal(err)
	}
	letter := gateway.Letter{Partner: "acme", MessageID: receipt.Keys[0]}
	_, err = r.SendAcknowledgement(t.Context(), letter, anna)
	if refusal, ok := errors.AsType[*gateway.Refusal](err); !ok || refusal.Code != gateway.NoChannel {
		t.Fatalf("without a channel: got %v", err)
	}
	r.setHub(func(p *partners.Policy) { p.Acknowledge = "as2" })
	if _, err := r.SendAcknowledgement(t.Context(), letter, anna); err != nil {
		t.Fatal(err)
	}
	if n := r.count(`select count(*) from outbox o join effect e using (partner_id, event_id)
		where partner_id = 'acme' and o.body->>'carrier' = 'van' and e.target = 'acknowledgement-as2'`); n != 1 {
		t.Errorf("%d acknowledgements are queued for the hub, want 1", n)
	}
}

func TestAcknowledgementRefersOnlyToAMessageOfItsCarrier(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for _, hub := range []string{"van", "other"} {
		r.set(hub, edi.Party{ID: hub}, func(p *partners.Partner) {
			p.SpeaksFor, p.Policy.Acknowledge = []string{"acme"}, "as4"
			p.Routing = &partners.RouteSpec{AS4: &partners.RouteAS4{ConversationID: header.Received, RefToMessageID: header.Received}}
		})
	}
	van := r.Partner("van")
	r.set("acme", noAddress, func(p *partners.Partner) { p.Routing, p.Via = &partners.RouteSpec{Via: "van"}, van })
	for by, want := range map[string]int{"van": 1, "other": 0, "acme": 0} {
		text := interchange(by, message{number: "R-" + by})
		_, err := r.Receive(t.Context(), &gateway.Delivery{Transport: "as4", Partner: r.Partner(by), Payload: edi.Bytes([]byte(text)),
			SHA256: sha(text), Render: render, AS4: &header.Correlation{MessageID: "m@" + by, ConversationID: "c@" + by}})
		if err != nil {
			t.Fatal(err)
		}
		if n := r.count(`select count(*) from outbox where body->>'carrier' = 'van' and body::text like '%@' || $1 || '%'`, by); n != want {
			t.Errorf("%d acknowledgements for van refer to the message of %s, want %d", n, by, want)
		}
	}
	if n := r.count(`select count(*) from outbox where body->>'carrier' = 'van'`); n != 3 {
		t.Errorf("%d acknowledgements are queued for van, want 3", n)
	}
}
