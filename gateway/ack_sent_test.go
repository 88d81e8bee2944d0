//go:build integration

package gateway_test

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/partners"
)

func TestAcknowledgementsAreQueuedForSending(t *testing.T) {
	t.Parallel()
	due := `select count(*) from outbox where kind = 'acknowledgement'`
	for by, target := range map[string]string{"webhook": "acknowledgement-webhook", "folder": "acknowledgement-folder"} {
		t.Run(by+" queues one acknowledgement for a delivery and its retry", func(t *testing.T) {
			r := newRig(t)
			r.policy(func(p *partners.Policy) { p.Acknowledge = by })
			for range 2 {
				receipt, err := r.deliver("acme", "t1", interchange("1", message{number: "R-1"}))
				if err != nil {
					t.Fatal(err)
				}
				if strings.Contains(string(receipt.Items[0].JSON), "UCI+1+") {
					t.Errorf("the acknowledgement is also in the response: %s", receipt.Items[0].JSON)
				}
			}
			if n := r.count(due); n != 1 {
				t.Fatalf("%d acknowledgements are due", n)
			}
			var reference, message, content, at string
			if err := r.Pool.QueryRow(t.Context(), `
				select a.reference, a.message_id, o.body->>'content', e.target
				from functional_acknowledgement a join outbox o on o.partner_id = a.partner_id and o.event_id = a.event_id and o.purge_month = a.event_month
					join effect e on e.partner_id = a.partner_id and e.event_id = a.event_id and e.state = 1`).Scan(&reference, &message, &content, &at); err != nil {
				t.Fatal(err)
			}
			if at != target || !strings.HasPrefix(message, "unb:") || !strings.Contains(content, "UCI+1+") || !strings.Contains(content, "UNZ+1+"+reference+"'") {
				t.Errorf("%s %s %s\n%s", at, message, reference, content)
			}
		})
	}
	for _, by := range []string{"response", "none"} {
		t.Run(by+" queues nothing", func(t *testing.T) {
			r := newRig(t)
			r.policy(func(p *partners.Policy) { p.Acknowledge = by })
			if _, err := r.deliver("acme", "t1", interchange("1", message{number: "R-1"})); err != nil {
				t.Fatal(err)
			}
			if n := r.count(due) + r.count(`select count(*) from functional_acknowledgement`) + r.count(`select count(*) from effect`); n != 0 {
				t.Errorf("%d rows", n)
			}
		})
	}
	t.Run("deferred work is acknowledged after processing", func(t *testing.T) {
		r := newRig(t)
		r.policy(func(p *partners.Policy) { p.Acknowledge = "folder" })
		r.deferring()
		if _, err := r.deliver("acme", "t1", interchange("1", message{number: "R-1"})); err != nil {
			t.Fatal(err)
		}
		if n := r.count(due); n != 0 {
			t.Errorf("%d are due before", n)
		}
		r.work()
		if n := r.count(due); n != 1 {
			t.Errorf("%d are due after it", n)
		}
	})
	t.Run("a rejected interchange gets a negative acknowledgement", func(t *testing.T) {
		r := newRig(t)
		r.policy(func(p *partners.Policy) { p.Acknowledge = "webhook" })
		if _, err := r.deliver("acme", "t1", interchange("1", message{number: "R-1", bad: "count"})); err != nil {
			t.Fatal(err)
		}
		if n := r.count(due + ` and body->>'content' like '%UCI+1+%+4''%'`); n != 1 {
			t.Errorf("%d negative acknowledgements", n)
		}
	})
}

func TestDuplicateRestartsFailedAcknowledgement(t *testing.T) {
	t.Parallel()
	states := `select count(*) from effect where state = $1`
	for name, c := range map[string]struct {
		left int // state of the outbound task
		want int
	}{
		"an abandoned task is restarted":             {4, 1},
		"a task with an unknown result is restarted": {5, 1},
		"a delivered task is unchanged":              {3, 3},
		"a started task is unchanged":                {2, 2},
	} {
		for _, bad := range []string{"", "count"} {
			t.Run(name+map[string]string{"": "", "count": " for a rejected interchange"}[bad], func(t *testing.T) {
				r := newRig(t)
				r.policy(func(p *partners.Policy) { p.Acknowledge = "webhook" })
				deliver := func() {
					t.Helper()
					if _, err := r.deliver("acme", "t1", interchange("1", message{number: "R-1", bad: bad})); err != nil {
						t.Fatal(err)
					}
				}
				deliver()
				content := `select count(distinct body->>'content') from outbox where kind = 'acknowledgement'`
				r.exec(`update effect set state = $1, attempts = 7, failure = 'timeout', lease_id = null`, c.left)
				deliver()
				r.Later.Flush(t.Context())
				if n := r.count(states, c.want); n != 1 {
					t.Errorf("%d effects in state %d", n, c.want)
				}
				if n := r.count(content) + r.count(`select count(*) from effect`); n != 2 {
					t.Errorf("there is another acknowledgement, or another effect of it")
				}
			})
		}
	}
}
