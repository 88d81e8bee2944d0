//go:build integration

package scenarios_test

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/test/eventschema"
)

// eventsByKey requires the given statuses in the events of each idempotency key.
func (r *rig) eventsByKey(want map[string]string) {
	r.t.Helper()
	for key, statuses := range want {
		var got string
		r.check(r.pool.QueryRow(r.t.Context(), `
			select coalesce(string_agg(substr(type, 10), ' ' order by event_id), '') from outbox
			where type like 'outbound.%' and body->>'idempotency_key' = $1`, key).Scan(&got))
		if got != statuses {
			r.t.Errorf("the events of %s are %q, want %q", key, got, statuses)
		}
	}
}

// collectOrders submits PO-a under the key a, and so on.
func (r *rig) collectOrders(keys ...string) (m *outbound.Message) {
	r.t.Helper()
	for _, key := range keys {
		m = r.submit(key, x850("0001", "PO-"+key), outbound.Queued)
	}
	return m
}

func TestEachCollectedSubmissionGetsItsOwnEvents(t *testing.T) {
	r := newRig(t, "batch: {max_wait: 1h}")
	m := r.collectOrders("a", "b", "c")
	r.drain()
	r.answer("AK1*PO*1~AK2*850*0002~AK5*R*5~AK9*P*3*3*2~")
	r.is(m, outbound.Rejected)
	r.answer("OTI*TR*PO*PO-c~TED*848*Unknown store~") // does not change the status of the interchange
	r.is(m, outbound.Rejected)
	r.eventsByKey(map[string]string{
		"a": "queued delivered accepted", "b": "queued delivered rejected", "c": "queued delivered accepted rejected"})
	eventschema.Check(t, r.pool, "outbound.accepted", "outbound.rejected")
}

func TestUnnamedRejectionLeavesCollectedSubmissionsUnknown(t *testing.T) {
	r := newRig(t, "batch: {max_wait: 1h}")
	m := r.collectOrders("a", "b")
	r.drain()
	r.answer("AK1*PO*1~AK9*P*2*2*1~")
	r.is(m, outbound.Rejected)
	r.eventsByKey(map[string]string{"a": "queued delivered unknown", "b": "queued delivered unknown"})
}

func TestActionsAreAnnouncedToEachCollectedSubmission(t *testing.T) {
	r := newRig(t, "batch: {max_wait: 1h}")
	m := r.collectOrders("a", "b")
	r.channel.script = []error{errRejected, errRejected}
	r.drain()
	r.must(m, outbound.Resend)
	r.drain()
	r.must(r.must(m, outbound.Reissue), outbound.Cancel)
	const want = "queued rejected queued rejected queued cancelled"
	r.eventsByKey(map[string]string{"a": want, "b": want})
}

func TestInterchangeIsNotSentAgainAfterAChangedVersion(t *testing.T) {
	changed := strings.Replace(x850("0001", "PO-b"), "9.50", "9.75", 1)
	t.Run("correction", func(t *testing.T) {
		r := newRig(t, "batch: {max_wait: 1h}")
		m := r.collectOrders("a", "b")
		r.drain()
		r.answer("OTI*TR*PO*PO-b~TED*848*Wrong price~")
		r.answer("OTI*TR*PO*PO-a~TED*ZZZ*Duplicate number~")
		r.is(m, outbound.Unknown)
		r.submit("b2", changed, outbound.Queued)
		_, err := r.act(m, outbound.Reissue)
		r.refused(err, outbound.CodeWrongStatus)
	})
	t.Run("release", func(t *testing.T) {
		r := newRig(t, "batch: {max_wait: 1h}, on_unknown: hold")
		m := r.collectOrders("a", "b")
		r.channel.script = []error{errTimeout}
		r.drain()
		r.must(r.submit("b2", changed, outbound.Held), outbound.Release)
		_, err := r.act(m, outbound.Resend)
		r.refused(err, outbound.CodeWrongStatus)
	})
}

func TestApplicationAcceptanceOverturnsATransportRejection(t *testing.T) {
	r := newRig(t, "")
	m := r.collectOrders("a")
	r.channel.script = []error{errRejected}
	r.drain()
	again := r.submit("again", x850("0001", "PO-a"), outbound.Queued)
	r.answer("OTI*TA*PO*PO-a~")
	r.is(again, outbound.Held)
	r.is(m, outbound.Delivered)
}
