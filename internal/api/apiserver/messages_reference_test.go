package apiserver

import (
	"slices"
	"testing"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/webtest"
	"github.com/edigw/edigw/partners"
)

func TestMessagesOfAS4AndX12HaveCandidateKeys(t *testing.T) {
	p := &partners.Partner{ID: "acme", Identifiers: []partners.Identifier{{Qualifier: "ZZ", ID: "ACME"}}, AS4: &partners.AS4{}}
	p.AS4.To.ID = "urn:north"
	got := append(searchTransportKeys(p.Summary(), nil, "<a@b>"), searchInterchangeKeys(p.Summary(), []partners.Identifier{{Qualifier: "01", ID: "N"}}, "905")...)
	for _, want := range []string{`as4:urn\:north:a@b`, "isa:ZZ:ACME:01:N:000000905", "isa:test:ZZ:ACME:01:N:000000905"} {
		if !slices.Contains(got, dedup.Ref{Partner: "acme", ID: want}) {
			t.Errorf("no %s in %v", want, got)
		}
	}
}

func TestMessagesOfAVANStandAsItsMDN(t *testing.T) {
	t.Parallel()
	r := serve(webtest.WithVAN(t))
	r.Receive("acme", "v:1", webtest.Invoice{Reference: "42", Number: "RE-2", Total: "119.00"}.Text()) // the same id, but its own
	for _, c := range []struct {
		state     outbox.State
		is, isNot string
	}{{outbox.Pending, "pending", "failed"}, {outbox.GivenUp, "failed", "pending"}} {
		if _, err := r.Pool.Exec(t.Context(), `
			with e as (
				insert into effect (partner_id, event_id, target, event_month, state)
				values ('bolt', gen_random_uuid(), $1, '2027-01-01', $2) returning event_id)
			insert into functional_acknowledgement (partner_id, event_id, event_month, reference, type, by, message_id, payload_sha256)
			select 'bolt', event_id, '2027-01-01', '', '', '', 'http:north:v\:1', sha256('') from e`, outbox.MDNTarget, int16(c.state)); err != nil {
			t.Fatal(err)
		}
		r.FindsLines("acknowledgement="+c.is, "bolt [] "+c.is, "acme [RE-1] "+c.is)
		r.FindsLines("partner=acme&acknowledgement="+c.is, "acme [RE-1] "+c.is)
		r.FindsLines("acknowledgement=" + c.isNot)
		r.FindsLines("acknowledgement=delivered", "acme [RE-2] delivered")
		r.FindsLines("partner=acme&acknowledgement=delivered", "acme [RE-2] delivered")
	}
}
