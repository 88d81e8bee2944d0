package scenarios_test

import (
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound"
)

func TestCollectedSubmissionKeepsItsKeyAndResult(t *testing.T) {
	r := newRig(t, "batch: {max_wait: 5m}")
	m := r.submit("a", x850("0001", "PO-1"), outbound.Queued)
	r.submit("b", x850("0001", "PO-2"), outbound.Queued)
	r.must(r.submit("c", x850("0001", "PO-2"), outbound.Held), outbound.Cancel)
	if again, err := r.try("acme", "b", x850("0001", "PO-2")); err != nil || !again.Repeated || again.Message.ID != m.ID || again.Message.Key != "b" {
		t.Errorf("the repeat gives %+v, %v", again, err)
	}
	_, err := r.try("acme", "b", x850("0001", "PO-3"))
	if r.refused(err, outbound.CodeKeyReused); r.count(outbound.Filter{Partner: "acme", Key: "b"}) != 1 {
		t.Error("the list does not find the key")
	}
	if r.runFor(4 * time.Minute); len(r.channel.sent) > 0 {
		t.Fatal("the interchange left early")
	}
	r.runFor(time.Minute)
	r.valid(r.channel.sent[0].Content, 2)

	r.answerX12("997", "AK1*PO*1~AK2*850*0002~AK5*R*5~AK9*P*2*2*1~")
	r.is(m, outbound.Rejected)
	r.submit("d", x850("0001", "PO-1"), outbound.Held)
	if corrected := r.submit("e", x850("0001", "PO-2"), outbound.Queued); corrected.ID == m.ID {
		t.Error("the correction joined an interchange that had left")
	}
	if m = r.is(m, outbound.Rejected); !m.NeedsAttention || m.Refuses(outbound.Reissue) == nil {
		t.Errorf("after one correction, the interchange is %+v", m.Progress)
	}
}

func TestInterchangeThatHasStartedTakesNoMore(t *testing.T) {
	r := newRig(t, "batch: {max_wait: 1h}")
	first := r.queue("I1")
	r.must(first, outbound.Resend)
	task := r.take()
	second := r.queue("I2")
	r.check(task.Do(t.Context()))
	r.must(second, outbound.Cancel)
	if third := r.queue("I3"); second.ID == first.ID || third.ID == second.ID {
		t.Error("a submission joined an interchange that had started or was cancelled")
	}
	r.valid(r.channel.sent[0].Content, 1)
}

func TestCollectingKeepsDependentDocumentsInOrder(t *testing.T) {
	r := newRig(t, "in_flight: 4, batch: {max_documents: 2, max_wait: 1h}")
	e := r.endpoint(nil)
	r.queue("I1")
	r.queue("R1", "ON:PO-1")
	r.queue("D1", "ON:PO-1") // is not collected, and ends the wait of R1
	r.queue("I2", "ON:PO-1") // joins I1, which now has to follow D1
	for range 3 {
		task := r.take()
		if task == nil || r.take() != nil {
			t.Fatalf("after %v, not exactly one message is ready", e.arrived)
		}
		r.check(task.Do(t.Context()))
	}
	r.arrivedInOrder(e, "R1 D1 I1")
}

func TestRestoredCollectingInterchangeIsNotRepeated(t *testing.T) {
	r := newRig(t, "batch: {max_wait: 1h}")
	m := r.queue("I1")
	r.check(pgx.BeginFunc(t.Context(), r.pool, func(tx pgx.Tx) error { return outbound.RestoredTx(t.Context(), tx) }))
	if r.runFor(time.Hour); len(r.channel.sent) > 0 || !r.is(m, outbound.Unknown).NeedsAttention {
		t.Errorf("sent %+v", r.channel.sent)
	}
}

func TestPurgeForgetsCollectedKeys(t *testing.T) {
	r := newRig(t, "batch: {max_documents: 2}")
	r.queue("I1")
	r.queue("I2")
	r.drain()
	r.purge(400 * 24 * time.Hour)
	r.queue("I2")
}
