//go:build integration

package gateway_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/partners"
)

func TestAdviceOnHeldDocuments(t *testing.T) {
	t.Parallel()
	first := interchange("REF1", message{number: "R-1"}, message{number: "R-2"})
	again := interchange("REF2", message{number: "R-1", amount: "5.00"}, message{number: "R-3"}, message{number: "R-2", amount: "6.00"})
	// The messages are EANCOM's, which has no word in BGM for what is only held.
	for _, c := range []struct {
		x12                          bool
		held, known, taken, heldOnly string
	}{
		{false, "APERAK accepted HELD R-1 HELD R-2", "APERAK rejected KNOWN R-1 KNOWN R-2", "APERAK accepted TAKEN R-1 TAKEN R-2", "APERAK accepted HELD R-9"},
		{true, "824 accepted with errors 006 R-1 accepted with errors 006 R-2", "824 rejected 006 R-1 rejected 006 R-2", "824 accepted R-1 accepted R-2", "824 accepted with errors 006 R-9"},
	} {
		held := func(t *testing.T) *rig {
			r := advised(t, c.x12)
			r.must("", first, gateway.First, gateway.ToldAccepted, "I1b")
			r.must("", again, gateway.First, gateway.ToldAccepted, "I1b")
			r.isAdvised(c.held)
			return r
		}
		name := func(s string) string { return c.held[:strings.IndexByte(c.held, ' ')] + ": " + s }
		t.Run(name("one names all that an interchange holds, and a copy causes none"), func(t *testing.T) {
			r := held(t)
			receipt := r.must("", again, gateway.Duplicate, gateway.ToldAccepted, "I2")
			if strings.Contains(string(receipt.Items[0].JSON), "APERAK") {
				t.Errorf("the receipt speaks of it: %s", receipt.Items[0].JSON)
			}
			r.isAdvised(c.held)
			if n := r.count(`select count(*) from effect where target = 'acknowledgement-folder' and state = 1`); n != 1 {
				t.Errorf("%d are due", n)
			}
			if n := r.count(`select count(*) from drift_alert`); n != 1 {
				t.Errorf("%d alerts", n)
			}
		})
		t.Run(name("a copy of what it is about has it sent again as it was, beside the acknowledgement"), func(t *testing.T) {
			r := advised(t, c.x12)
			r.policy(func(p *partners.Policy) { p.Acknowledge = "folder" })
			r.must("", first, gateway.First, gateway.ToldAccepted, "I1b")
			r.must("", again, gateway.First, gateway.ToldAccepted, "I1b")
			before := r.count(`select count(distinct body->>'content') from outbox where kind = 'acknowledgement'`)
			r.exec(`update effect set state = 4, lease_id = null`)
			r.must("", again, gateway.Duplicate, gateway.ToldAccepted, "I2")
			r.Later.Flush(t.Context())
			if due := r.count(`select count(*) from effect where state = 1`); due != 2 || before != 3 || before != r.count(`select count(*) from outbox where kind = 'acknowledgement'`) {
				t.Errorf("%d of %d are due", due, before)
			}
		})
		t.Run(name("foreseen, none is written"), func(t *testing.T) {
			r := advised(t, c.x12)
			r.sees = true
			r.must("", first, gateway.First, gateway.ToldAccepted, "I1b")
			r.must("", again, gateway.First, gateway.ToldAccepted, "I1b")
			r.isAdvised(c.held)
		})
		t.Run(name("it has a control reference of its own"), func(t *testing.T) {
			r := held(t)
			if n := r.count(`select count(*) from functional_acknowledgement a where exists (
					select from acknowledgement k where convert_from(k.answer, 'UTF8') like '%UNZ+1+' || a.reference || '''%'
						or convert_from(k.answer, 'UTF8') like '%IEA*1*' || lpad(a.reference, 9, '0') || '~%')`); n != 0 {
				t.Errorf("%d have that of an acknowledgement", n)
			}
		})
		for _, choice := range []gateway.Choice{gateway.KeepOriginal, gateway.RejectAndNotify} {
			t.Run(name(string(choice)+" refuses what it held, and the notice names the advice"), func(t *testing.T) {
				r := held(t)
				r.decide(choice)
				r.isAdvised(c.held, c.known)
				if n := r.count(`select count(*) from outbox n join functional_acknowledgement a on a.event_id::text = n.body->'advice'->>'acknowledgement_id'
						and a.reference = n.body->'advice'->>'reference' where n.type = 'notice.refused'`); n != 1 {
					t.Errorf("%d notices name it", n)
				}
			})
		}
		for _, choice := range []gateway.Choice{gateway.Replace, gateway.ProcessAsNew} {
			t.Run(name(string(choice)+" tells that what was held is taken"), func(t *testing.T) {
				r := held(t)
				r.decide(choice)
				r.isAdvised(c.held, c.taken)
			})
		}
		t.Run(name("processing that is deferred holds as well"), func(t *testing.T) {
			r := advised(t, c.x12)
			r.must("", interchange("REF1", message{number: "R-9"}), gateway.First, gateway.ToldAccepted, "I1b")
			r.deferring()
			r.must("", interchange("REF2", message{number: "R-9", amount: "5.00"}), gateway.First, gateway.ToldDeferred, "I1b")
			r.isAdvised()
			r.work()
			r.isAdvised(c.heldOnly)
		})
		t.Run(name("so does a replay"), func(t *testing.T) {
			r := advised(t, c.x12)
			r.must("", interchange("REF1", message{number: "R-9"}), gateway.First, gateway.ToldAccepted, "I1b")
			r.fail = func(string) bool { return true }
			r.must("", interchange("REF2", message{number: "R-9", amount: "5.00"}), gateway.First, gateway.ToldDead, "I1b")
			r.fail = nil
			if _, err := r.Replay(t.Context(), r.dead()[0], anna, true); err != nil {
				t.Fatal(err)
			}
			r.isAdvised()
			if _, err := r.Replay(t.Context(), r.dead()[0], anna, false); err != nil {
				t.Fatal(err)
			}
			r.isAdvised(c.heldOnly)
		})
	}
	for _, way := range []string{"", "response", "none"} {
		t.Run(fmt.Sprintf("a partner who gets none (%q) has everything else", way), func(t *testing.T) {
			r := advised(t, false)
			r.policy(func(p *partners.Policy) { p.Advise = way })
			r.must("", first, gateway.First, gateway.ToldAccepted, "I1b")
			r.must("", again, gateway.First, gateway.ToldAccepted, "I1b")
			r.decide(gateway.RejectAndNotify)
			r.isAdvised()
			if n := r.count(`select count(*) from outbox where type = 'notice.refused' and not body ? 'advice'`); n != 1 || r.count(`select count(*) from effect`) != 0 {
				t.Errorf("%d notices", n)
			}
		})
	}
	t.Run("what is posted as a further document is not advised on", func(t *testing.T) {
		r := advised(t, false)
		r.policy(func(p *partners.Policy) { p.OnKnownDocument["invoice"] = "note" })
		r.must("", first, gateway.First, gateway.ToldAccepted, "I1b")
		r.must("", again, gateway.First, gateway.ToldAccepted, "I1b")
		r.isAdvised()
	})
}

func TestEveryReasonIsSaidToThePartner(t *testing.T) {
	t.Parallel()
	for _, reason := range gateway.DecisionReasons {
		r := advised(t, false)
		r.must("", interchange("REF1", message{number: "R-1"}), gateway.First, gateway.ToldAccepted, "I1b")
		r.must("", interchange("REF1", message{number: "R-2"}), gateway.Drift, gateway.ToldDrift, "I13")
		if _, err := r.Decide(t.Context(), gateway.Decision{Alert: r.alert(), Choice: gateway.RejectAndNotify, Reason: reason.Code, Note: "for ourselves", By: anna}); err != nil {
			t.Fatal(err)
		}
		var content json.RawMessage
		if err := r.Pool.QueryRow(t.Context(), `select body->'content' from outbox where kind = 'acknowledgement'`).Scan(&content); err != nil {
			t.Fatal(err)
		}
		text := strings.ReplaceAll(string(content), ":", " ")
		if !strings.Contains(text, ".'UNT") || strings.Contains(text, "ourselves") {
			t.Errorf("%s: %s", reason.Code, text)
		}
	}
}
