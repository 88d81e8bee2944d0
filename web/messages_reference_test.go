package web

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/partners"
)

// withVAN is a rig in which bolt speaks for acme, and has the day in its own keys.
func withVAN(t *testing.T) *rig {
	r := newRig(t)
	text := strings.Replace(configuration, "name: North\n", "name: North\nas2: {names: [NORTH]}\n", 1) + "speaks_for: [acme]\ncontrol_reference: unique_per_day\n"
	if _, err := r.apply(t.Context(), accounts.Identity{}, []byte(text)); err != nil {
		t.Fatal(err)
	}
	r.receive("bolt", "v:1", invoice{reference: "41", number: "RE-1", total: "119.00"}.text())
	return r
}

// findsLines holds a search against the partner, document numbers and acknowledgement of its lines.
func (r *rig) findsLines(query string, want ...string) {
	r.t.Helper()
	var p page[delivery]
	r.get(accounts.Viewer, "/messages?"+query, &p)
	var got []string
	for _, d := range p.Items {
		got = append(got, fmt.Sprintf("%s %v %s", d.Partner, d.Numbers, d.States.Acknowledgement))
	}
	if !slices.Equal(got, want) {
		r.t.Errorf("%s: %q, want %q", query, got, want)
	}
}

func TestMessagesAreFoundByWhatIsQuoted(t *testing.T) {
	t.Parallel()
	r := withVAN(t)
	quarantined(t, r)
	bare := invoice{reference: "410", number: "41", total: "119.00"}.text()
	r.receive("acme", "", bare+"\n")
	r.receive("acme", "again", bare)
	r.receive("bolt", "", invoice{"41", "B-1", "119.00", "9520001000027"}.text())
	const carried, refused, own, daily = "acme [RE-1] delivered", "acme [] delivered", "acme [41] delivered", "bolt [B-1] delivered"

	r.findsLines("message_id=as2:NORTH:forged", refused)
	r.findsLines("message_id=as2:NORTH:forged&partner=bolt")
	r.findsLines("message_id=as2:NORTH:other")
	r.findsLines("message_id=http:north:v%5C:1&partner=acme", carried)
	r.findsLines("reference=v:1&partner=acme", carried)
	r.findsLines("reference=again", own)
	r.findsLines("reference=41", daily, own, own, carried)
	r.findsLines("reference=41&document=RE-1", carried)
	r.findsLines("reference=4")

	session := r.sessionOf(accounts.Viewer, 0, 0)
	for typed, want := range map[string]string{
		"<forged>": "as2:NORTH:forged", "v:1": "RE-1", "41": "B-1", "RE-9": say("messages.none_by_number"),
		fmt.Sprintf("%x", sha(bare)): ":14:410", fmt.Sprintf("%x", sha(bare+"\n")): say("messages.none_by_digest"),
	} {
		to := r.browse(session, http.MethodGet, "/messages?q="+url.QueryEscape(typed), nil).header.Get("Location")
		if a := r.browse(session, http.MethodGet, to, nil); !strings.Contains(a.body, want) {
			t.Errorf("%s leads to %s: %d, without %q", typed, to, a.status, want)
		}
	}
}

func TestMessagesOfAS4AndX12HaveCandidateKeys(t *testing.T) {
	p := &partners.Partner{ID: "acme", Identifiers: []partners.Identifier{{Qualifier: "ZZ", ID: "ACME"}}, AS4: &partners.AS4{}}
	p.AS4.To.ID = "urn:north"
	got := append(searchTransportKeys(p, nil, "<a@b>"), searchInterchangeKeys(p, []partners.Identifier{{Qualifier: "01", ID: "N"}}, "905")...)
	for _, want := range []string{`as4:urn\:north:a@b`, "isa:ZZ:ACME:01:N:000000905", "isa:test:ZZ:ACME:01:N:000000905"} {
		if !slices.Contains(got, dedup.Ref{Partner: "acme", ID: want}) {
			t.Errorf("no %s in %v", want, got)
		}
	}
}

func TestMessagesOfAVANStandAsItsMDN(t *testing.T) {
	t.Parallel()
	r := withVAN(t)
	r.receive("acme", "v:1", invoice{reference: "42", number: "RE-2", total: "119.00"}.text()) // the same id, but its own
	for _, c := range []struct {
		state     outbox.State
		is, isNot string
	}{{outbox.Pending, "pending", "failed"}, {outbox.GivenUp, "failed", "pending"}} {
		if _, err := r.pool.Exec(t.Context(), `
			with e as (
				insert into effect (partner_id, event_id, target, event_month, state)
				values ('bolt', gen_random_uuid(), $1, '2027-01-01', $2) returning event_id)
			insert into functional_acknowledgement (partner_id, event_id, event_month, reference, type, by, message_id, payload_sha256)
			select 'bolt', event_id, '2027-01-01', '', '', '', 'http:north:v\:1', sha256('') from e`, outbox.MDNTarget, int16(c.state)); err != nil {
			t.Fatal(err)
		}
		r.findsLines("acknowledgement="+c.is, "bolt [] "+c.is, "acme [RE-1] "+c.is)
		r.findsLines("partner=acme&acknowledgement="+c.is, "acme [RE-1] "+c.is)
		r.findsLines("acknowledgement=" + c.isNot)
		r.findsLines("acknowledgement=delivered", "acme [RE-2] delivered")
		r.findsLines("partner=acme&acknowledgement=delivered", "acme [RE-2] delivered")
	}
}
