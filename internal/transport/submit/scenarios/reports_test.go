package scenarios_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/store/outbox"
)

// Each test in this file reproduces the conditions of a failure that was reported for another sender. The comment
// names the report on github.com.

// sameTransfers requires n transfers with the same ID, time and bytes.
func (r *rig) sameTransfers(n int) {
	r.t.Helper()
	if sent := r.channel.sent; len(sent) != n || len(slices.Compact(slices.Clone(sent))) != 1 {
		r.t.Errorf("transfers %+v, want %d identical ones", sent, n)
	}
}

// odoo/odoo/pull/246731: the transaction rolled back after sending, and each click sent the invoice again.
func TestRollbackAfterSendingCreatesNoSecondInterchange(t *testing.T) {
	r := newRig(t, "")
	m := r.submit("click", invoic("1", "RE-1"), outbound.Queued)
	ctx, crash := context.WithCancel(t.Context())
	r.channel.during = crash
	task, err := r.relay.Source().Take(ctx, "acme", time.Hour)
	if r.check(err); task.Do(ctx) == nil {
		t.Fatal("the result of the attempt was stored")
	}
	r.channel.during = nil
	if again, err := r.try("acme", "click", invoic("1", "RE-1")); err != nil || !again.Repeated {
		t.Fatalf("the second click gave %+v, %v", again, err)
	}
	r.exec(`update effect set lease_id = null`) // the lease expires
	_, err = r.act(m, outbound.Cancel)
	r.refused(err, outbound.CodeWrongStatus)
	r.drain()
	r.sameTransfers(2)
	history, err := r.Store.History(t.Context(), r.is(m, outbound.Delivered))
	if err != nil || len(history) != 2 || history[0].Result != outbound.Unknown || history[1].Result != outbound.Delivered {
		t.Errorf("the history is %+v, %v", history, err)
	}
}

// odoo/odoo/pull/247324: an invoice in progress could be sent again.
func TestMessageInProgressCannotBeSentAgain(t *testing.T) {
	r := newRig(t, "")
	m := r.submit("a", invoic("1", "RE-1"), outbound.Queued)
	r.channel.during = func() {
		r.submit("b", invoic("1", "RE-1"), outbound.Held)
		r.must(m, outbound.Resend) // it only ends the retry delay
		for _, a := range []outbound.Action{outbound.Reissue, outbound.Cancel} {
			_, err := r.act(m, a)
			r.refused(err, outbound.CodeWrongStatus)
		}
		if task, err := r.relay.Source().Take(t.Context(), "acme", time.Hour); task != nil || err != nil {
			t.Errorf("a second worker got %v, %v", task, err)
		}
	}
	r.drain()
	r.sameTransfers(1)
}

// OpenAS2/OpenAs2App/issues/379: after a timeout, the ID changed and the file appeared as sent.
func TestTimeoutKeepsTheIdentifiersAndClaimsNothing(t *testing.T) {
	r := newRig(t, "")
	m := r.submit("a", invoic("1", "RE-1"), outbound.Queued)
	r.channel.script = []error{errTimeout, errDown}
	for range 2 {
		if r.attempt("acme"); !r.is(m, outbound.Unknown).Sending {
			t.Fatal("the attempts have ended")
		}
	}
	r.drain()
	r.is(m, outbound.Delivered)
	r.sameTransfers(2)
	r.events(m, outbound.Queued, outbound.Delivered)
}

// OpenAS2/OpenAs2App/issues/418: the file vanished after the last rejected attempt.
func TestRejectedMessageKeepsItsContentAndEvidence(t *testing.T) {
	r := newRig(t, "")
	m := r.submit("a", invoic("1", "RE-1"), outbound.Queued)
	r.channel.script = []error{errRejected}
	r.drain()
	r.purge(20 * 365 * 24 * time.Hour)
	if m = r.is(m, outbound.Rejected); !m.NeedsAttention || r.content(m) != r.channel.sent[0].Content {
		t.Errorf("the message is %+v", m)
	}
	history, err := r.Store.History(t.Context(), m)
	r.check(err)
	if evidence, err := r.Store.Evidence(t.Context(), m, history[0].ID); string(evidence) != "MDN "+m.ID.String() || !history[0].Signed {
		t.Errorf("the evidence is %q, %v", evidence, err)
	}
	r.must(m, outbound.Resend)
	r.drain()
	r.sameTransfers(2)
	r.events(m, outbound.Queued, outbound.Rejected, outbound.Queued, outbound.Delivered)
}

// OpenAS2/OpenAs2App/issues/550: unsent files were noticed only through a missing 997.
func TestUnsentMessageIsReported(t *testing.T) {
	r := newRig(t, "")
	r.relay.Target.Attempts = 3
	m := r.submit("a", x850("0001", "PO-1"), outbound.Queued)
	r.channel.script = []error{errDown, errDown, errDown}
	backlog := func(status outbound.Status, attention bool) {
		t.Helper()
		list, err := r.Store.Backlog(t.Context())
		if err != nil || len(list) != 1 || list[0].Status != status || list[0].NeedsAttention != attention || list[0].Count != 1 {
			t.Errorf("the backlog is %+v, %v", list, err)
		}
	}
	r.attempt("acme")
	backlog(outbound.Queued, false)
	r.drain()
	backlog(outbound.Failed, true)
	r.events(m, outbound.Queued, outbound.Failed)
	r.submit("b", x850("0001", "PO-1"), outbound.Held) // an operator may still resend the first
}

// OpenAS2/OpenAs2App/pull/91: without an asynchronous MDN, a message stayed pending.
func TestMissingAsynchronousReceiptMakesAMessageOverdue(t *testing.T) {
	r := newRig(t, "")
	m := r.submit("a", invoic("1", "RE-1"), outbound.Queued)
	r.channel.script = []error{errAsync}
	r.drain()
	r.is(m, outbound.Sent)
	r.ahead.Store(int64(31 * time.Minute))
	r.is(m, outbound.Overdue)
	r.drain()
	r.sameTransfers(1)

	r.settle(m, errTimeout) // not a valid MDN
	r.is(m, outbound.Overdue)
	r.settle(m, nil)
	r.settle(m, outbox.ErrFinal)
	r.events(m, outbound.Queued, outbound.Sent, outbound.Overdue, outbound.Delivered)
}

func (r *rig) settle(m *outbound.Message, result error) {
	r.t.Helper()
	found, err := r.Store.Settle(r.t.Context(), m.Partner, m.ID, func(notes []string) (channel.Receipt, error) {
		if !slices.Equal(notes, []string{"mic"}) {
			r.t.Errorf("the notes are %q", notes)
		}
		return channel.Receipt{Evidence: []byte("MDN")}, result
	})
	if err != nil || !found {
		r.t.Fatalf("Settle returned %v, %v", found, err)
	}
}

// phax/phase4-peppol-standalone/issues/6: repeating the API call creates new IDs.
func TestRepeatedCallReturnsTheStoredMessage(t *testing.T) {
	r := newRig(t, "")
	for _, key := range []string{"k", ""} { // without a key, the content is the key
		m := r.submit(key, invoic("1", "RE-1"+key), outbound.Queued)
		r.drain()
		again, err := r.try("acme", key, invoic("1", "RE-1"+key))
		if err != nil || !again.Repeated || again.Message.ID != m.ID || again.Message.Status != outbound.Delivered || r.attempt("acme") {
			t.Errorf("the repeat gave %+v, %v", again, err)
		}
	}
}

// difi/sikker-digital-post-klient-dotnet/issues/226: a timeout followed by a duplicate error was recorded as a failure.
func TestRejectionAfterALostResponseIsUnknown(t *testing.T) {
	r := newRig(t, "")
	m := r.submit("a", x850("0001", "PO-1"), outbound.Queued)
	r.channel.script = []error{errTimeout, errRejected}
	r.drain()
	r.sameTransfers(2)
	r.submit("b", x850("0001", "PO-1"), outbound.Held)
	r.answerX12("997", "AK1*PO*1~AK9*A*1*1*1~")
	r.is(m, outbound.Accepted)
	r.events(m, outbound.Queued, outbound.Unknown, outbound.Accepted)

	async := r.submit("c", x850("0001", "PO-2"), outbound.Queued)
	r.channel.script = []error{errTimeout, errAsync}
	r.drain()
	r.settle(async, outbox.ErrUnexplained)
	r.is(async, outbound.Unknown)
}

// openemr/openemr/issues/6900: a repeated ISA13 made a batch fail.
func TestRepeatedControlNumberIsRefused(t *testing.T) {
	r := newRig(t, "")
	r.submit("a", isa(5, 5, x850("0001", "PO-1")), outbound.Queued)
	for _, text := range []string{isa(5, 6, x850("0001", "PO-2")), isa(6, 5, x850("0001", "PO-2"))} {
		_, err := r.try("acme", "b", text)
		r.refused(err, outbound.CodeNumberReused)
	}
	r.submit("b", isa(6, 6, x850("0001", "PO-2")), outbound.Queued)
	held := r.submit("c", isa(5, 5, x850("0001", "PO-1")), outbound.Held)
	if m := r.must(held, outbound.Release); r.content(m) != isa(1, 1, x850("0001", "PO-1")) {
		t.Errorf("the released copy is\n%s", r.content(m))
	}
}
