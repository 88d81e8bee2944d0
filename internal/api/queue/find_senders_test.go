package queue

import (
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/partners"
)

func TestExplainKnownSender(t *testing.T) {
	p := &partners.Partner{ID: "birch", AS4: &partners.AS4{}}
	p.AS4.From.ID, p.AS4.From.Type, p.AS4.To.ID = "birch", "urn:type", "north"
	for _, c := range []struct{ transport, from, to, remedy string }{
		{"as2", "BIRCH", "NROTH", "as2-recipient"},
		{"as2", "BIRCH", "NORTH", "now-known"},
		{"as4", "birch", "north", "as4-sender-type"},
		{"as4", "birch (urn:type)", "nroth", "as4-recipient"},
		{"as4", "birch (urn:type)", "north (urn:type)", "as4-recipient"},
		{"as4", "birch (urn:type)", "north", "now-known"},
	} {
		u := gateway.UnknownSender{TurnedAway: gateway.TurnedAway{Transport: c.transport}, From: c.from, To: c.to}
		if _, remedy := ExplainKnownSender(u, p, []string{"NORTH"}); remedy != locale.Optional("remedy."+c.remedy) {
			t.Errorf("%+v: %s", c, remedy)
		}
	}
}

func TestIsTypoOf(t *testing.T) {
	for id, want := range map[string]bool{"acme-as2": true, "ACEM-AS2": true, "ACME_AS2": true, "ACME-AS": true, "BOLT-AS2": false, "A": false} {
		if isTypoOf(id, "ACME-AS2") != want {
			t.Errorf("%s: want %t", id, want)
		}
	}
}

func TestAnAS2RequestForAnotherOrganisationLeadsThere(t *testing.T) {
	t.Parallel()
	mill := func(organisation string) *partners.Partner {
		p := &partners.Partner{ID: "mill-" + organisation, Organisation: organisation, Active: true}
		p.AS2.Names = []string{"MILL"}
		return p
	}
	u := gateway.UnknownSender{TurnedAway: gateway.TurnedAway{Transport: "as2"}, From: "MILL", To: "BETA"}
	names := map[string][]string{"alpha": {"ALPHA"}, "beta": {"BETA"}}
	d := failureOfSender(u, []*partners.Partner{mill("alpha")}, names).Diagnosis
	if d.Organisation != "beta" || d.Page != "/partners/_new?like=mill-alpha&organisation=beta" {
		t.Errorf("before the supplier is added: %+v", d)
	}
	d = failureOfSender(u, []*partners.Partner{mill("alpha"), mill("beta")}, names).Diagnosis
	if d.Remedy != locale.Say("group.remedy.resend", "mill-beta") {
		t.Errorf("afterwards: %+v", d)
	}
}
