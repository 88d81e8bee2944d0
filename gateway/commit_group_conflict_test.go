//go:build integration

package gateway_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// TestGroupConflicts has one partner send deliveries that roll a group back, together with twenty new messages of
// another partner.
func TestGroupConflicts(t *testing.T) {
	t.Parallel()
	const n = 20
	ofBolt := func(ref string) string {
		return strings.ReplaceAll(interchangeFrom("9520001000027:14", "261129:1015", ref, message{number: ref}), "NAD+SU+9520001000010", "NAD+SU+9520001000027")
	}
	// together sends acme's payloads and bolt's twenty while every committer is stopped, so that they all join the next
	// group. It returns acme's responses.
	together := func(t *testing.T, r *rig, of func(i int) string) (told [n]gateway.Answer) {
		t.Helper()
		gate := stopAt(t, r, "begin", 4)
		var stopped []*storm
		for i := range int64(4) {
			ref := fmt.Sprintf("STOP%d", i)
			stopped = append(stopped, r.storm(interchange(ref, message{number: ref})))
			gate.reached(t, i+1)
		}
		done := make(chan struct{})
		go func() {
			defer close(done)
			everyone(t, 2*n, func(i int) error {
				if i < n {
					rec, err := r.deliver("acme", "", of(i))
					if err == nil {
						told[i] = rec.Answer
					}
					return err
				}
				_, err := r.deliver("bolt", "", ofBolt(fmt.Sprintf("B%d", i)))
				return err
			})
		}()
		wait.Until(t, "all of them wait for a committer", func() bool {
			return r.has("edigw_partner_waiting", "acme", "commit") == n && r.has("edigw_partner_waiting", "bolt", "commit") == n
		})
		gate.release()
		<-done
		for _, s := range stopped {
			s.wg.Wait()
		}
		if got := r.count(`select count(*) from outbox where partner_id = 'bolt' and type = 'document.created'`); got != n {
			t.Errorf("%d documents of the other partner, want %d", got, n)
		}
		return told
	}
	all := func(t *testing.T, told [n]gateway.Answer, want func(i int) gateway.Answer) {
		t.Helper()
		for i, a := range told {
			if a != want(i) {
				t.Errorf("message %d was told %s", i, a.Told().Word)
			}
		}
	}
	accepted := func(int) gateway.Answer { return gateway.ToldAccepted }

	t.Run("a partner whose delivery met a known document stays out of the next groups", func(t *testing.T) {
		r := newRigOn(t, poolWithLockTimeout(t, "30s"))
		r.must("", interchange("A", message{number: "A"}), gateway.First, gateway.ToldAccepted, "I1b")
		transactions := 0
		r.Hook = func(point string) {
			if point == "begin" {
				transactions++
			}
		}
		resend := func(ref string) int {
			transactions = 0
			r.must("", interchange(ref, message{number: "A"}), gateway.First, gateway.ToldAccepted, "I1b")
			return transactions
		}
		if got := resend("AGAIN"); got != 2 {
			t.Errorf("%d transactions, want a group that rolls back and a retry", got)
		}
		// The exclusion expires, so a slow machine may need several tries.
		for i := 0; resend(fmt.Sprint("AGAIN", i)) != 1; i++ {
			if i == 5 {
				t.Fatal("the partner keeps rolling groups back")
			}
		}
	})
	t.Run("known documents under new control references", func(t *testing.T) {
		r := newRigOn(t, poolWithLockTimeout(t, "30s"))
		number := func(i int) message { return message{number: fmt.Sprintf("A%d", i)} }
		for i := range n {
			r.must("", interchange(fmt.Sprintf("A%d", i), number(i)), gateway.First, gateway.ToldAccepted, "I1b")
		}
		all(t, together(t, r, func(i int) string { return interchange(fmt.Sprintf("AGAIN%d", i), number(i)) }), accepted)
		if got := r.count(`select count(*) from document where partner_id = 'acme'`); got != n+4 {
			t.Errorf("%d documents of the partner, want %d", got, n+4)
		}
	})
	t.Run("copies of a quarantined document", func(t *testing.T) {
		r := newRigOn(t, poolWithLockTimeout(t, "30s"))
		r.must("", interchange("D", message{number: "D0"}), gateway.First, gateway.ToldAccepted, "I1b")
		r.must("", interchange("D", message{number: "D1", amount: "7.00"}), gateway.Drift, gateway.ToldDrift, "I13")
		all(t, together(t, r, func(i int) string {
			return interchange(fmt.Sprintf("COPY%d", i), message{number: fmt.Sprintf("C%d", i), amount: "7.00"})
		}), accepted)
		if got := r.count(`select (detail->>'possible_copies_seen')::int from drift_alert`); got != n {
			t.Errorf("%d of %d were seen as copies", got, n)
		}
	})
	t.Run("a document that the database refuses", func(t *testing.T) {
		r := newRigOn(t, poolWithLockTimeout(t, "30s"))
		r.exec(`alter table document add constraint no_seven check (number <> 'R7')`)
		all(t, together(t, r, func(i int) string {
			return interchange(fmt.Sprintf("R%d", i), message{number: fmt.Sprintf("R%d", i)})
		}), func(i int) gateway.Answer {
			if i == 7 {
				return gateway.ToldRejected
			}
			return gateway.ToldAccepted
		})
	})
	t.Run("a key that another process holds", func(t *testing.T) {
		pool := pgtest.Pool(t, withParameters(t, pgtest.URL(t), "pool_max_conns=20&lock_timeout=60s")) // the members queue for one lock
		r, other := newRigOn(t, pool), newRigOn(t, pool)
		held := interchange("HELD", message{number: "HELD"})
		gate := stopAt(t, other, "claim", 1)
		first := other.storm(held)
		gate.reached(t, 1)
		of := func(i int) string { return interchange(fmt.Sprintf("H%d", i), message{number: "HELD"}) } // its guard key
		go func() {
			defer gate.release()
			wait.Until(t, "a member of the group waits alone", func() bool { return r.has("edigw_partner_connections", "acme", "") > 0 })
		}()
		all(t, together(t, r, of), accepted)
		first.wg.Wait()
	})
}

func withParameters(t *testing.T, database, parameters string) string {
	t.Helper()
	u, err := url.Parse(database)
	if err != nil {
		t.Fatal(err)
	}
	u.RawQuery += "&" + parameters
	return u.String()
}
