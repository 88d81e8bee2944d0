package gateway_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/partners"
)

// reevaluate changes acme's settings, and replays its only interchange.
func (m *mailbox) reevaluate(change func(*partners.Policy)) {
	m.t.Helper()
	m.policy(change)
	if _, err := m.Replay(m.t.Context(), gateway.Letter{Partner: "acme", MessageID: m.onlyKey()}, anna, false); err != nil {
		m.t.Fatal(err)
	}
	m.drain()
}

func TestReevaluationWithTheSameOutcomeSendsNothing(t *testing.T) {
	t.Parallel()
	rejected := interchange("1", message{number: "R-1", bad: "count"})
	for _, c := range []struct {
		name, result string
		setUp        func(*mailbox)
	}{
		{"CONTRL", "4", func(*mailbox) {}},
		{"997", "R", func(m *mailbox) { m.inX12() }},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := newMailbox(newRig(t))
			c.setUp(m)
			first := m.send(rejected)
			m.drain()
			events := m.count(`select count(*) from outbox`)
			m.reevaluate(func(p *partners.Policy) { p.Attempts++ })
			m.want(c.result, "done")
			if now := m.count(`select count(*) from outbox`); now != events {
				t.Errorf("%d events and acknowledgements, but %d before the re-evaluation", now, events)
			}
			if retry := m.send(rejected); retry.Verdict != gateway.Duplicate || !bytes.Equal(retry.Items[0].JSON, first.Items[0].JSON) {
				t.Errorf("the retry is a %s with %s, want the first response %s", retry.Verdict, retry.Items[0].JSON, first.Items[0].JSON)
			}
		})
	}
}

func TestReevaluationAcknowledgesOnlyANewResultOrReason(t *testing.T) {
	t.Parallel()
	refuse := func(code string) func(*partners.Policy) {
		return func(p *partners.Policy) { p.Checks = partners.Checks{code: "refuse"} }
	}
	twoFaults := strings.Replace(interchange("1", message{number: "R-1", amount: "90.00"}), "CNT+2:1", "CNT+2:2", 1)
	for _, c := range []struct {
		name     string
		deferred bool
		change   func(*partners.Policy)
		sent     int
	}{
		{"the same reason", false, refuse("line-amount"), 0},
		{"the same reason after deferred processing", true, refuse("line-amount"), 0},
		{"another reason", false, refuse("line-count"), 1},
		{"accepted", false, refuse("tax-total"), 1},
		{"accepted after deferred processing", true, refuse("tax-total"), 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := newMailbox(newRig(t))
			m.policy(refuse("line-amount"))
			if c.deferred {
				m.deferring()
			}
			m.send(twoFaults)
			m.work()
			m.drain()
			before := len(m.received)
			m.reevaluate(c.change)
			if sent := len(m.received) - before; before == 0 || sent != c.sent {
				t.Errorf("%d acknowledgements after the first %d, want %d", sent, before, c.sent)
			}
		})
	}
}
