package gateway_test

import (
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/test/eventschema"
)

func TestEventsFitTheirSchemas(t *testing.T) {
	t.Parallel()
	r := advised(t, false)
	drift := func(ref string) {
		r.must("", interchange(ref, message{number: ref}), gateway.First, gateway.ToldAccepted, "I1b")
		changed := interchange(ref, message{number: ref, amount: "177.00"})
		r.must("", changed, gateway.Drift, gateway.ToldDrift, "I13")
		r.must("", changed, gateway.Drift, gateway.ToldDrift, "I7")
	}
	drift("REJECTED")
	r.decide(gateway.RejectAndNotify)

	r.fail = func(number string) bool { return number == "DEAD" }
	r.must("", interchange("DEAD", message{number: "DEAD"}), gateway.First, gateway.ToldDead, "I1b")
	if _, err := r.Discard(t.Context(), r.dead()[0], "our_fault", "a note", anna, false); err != nil {
		t.Fatal(err)
	}

	two := interchange("TWO", message{number: "TWO"})
	r.must("T", interchange("ONE", message{number: "ONE"}), gateway.First, gateway.ToldAccepted, "T1 I1b")
	r.must("T", two, gateway.Drift, gateway.ToldDrift, "T6")
	r.must("U", two, gateway.First, gateway.ToldAccepted, "T1 I1b")

	r.policy(func(p *partners.Policy) { p.FourEyes = "invoices" })
	drift("REPLACED")
	decision := gateway.Decision{Alert: r.alert(), Choice: gateway.Replace, Reason: "corrected", Note: "a note", By: anna}
	if _, err := r.Decide(t.Context(), decision); err != nil {
		t.Fatal(err)
	}
	if _, err := r.Approve(t.Context(), decision.Alert, bert); err != nil {
		t.Fatal(err)
	}

	eventschema.Check(t, r.Pool, outbox.MessageReceived, outbox.DocumentCreated, outbox.DocumentSuperseded, outbox.DriftOpened,
		outbox.DriftDecided, outbox.NoticeRefused, outbox.NoticeDiscarded, outbox.AlertOpened, outbox.AlertJoined,
		outbox.AlertProposed, outbox.AlertDecided, outbox.AlertClosed)
}
