package scenarios_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
)

func (r *rig) numbered(n int, want string) *outbound.Message {
	r.t.Helper()
	m := r.submit(fmt.Sprint("key ", n), invoic("1", fmt.Sprint("RE-", n)), outbound.Queued)
	if m.ControlReference != want {
		r.t.Errorf("the control number is %s, want %s", m.ControlReference, want)
	}
	return m
}

func (r *rig) acknowledgementNumber() int64 {
	r.t.Helper()
	n, err := r.Store.Numbers.Next(r.t.Context(), "acme", journal.AcknowledgementScope)
	r.check(err)
	return n
}

func TestDocumentsAndAcknowledgementsNeverShareANumber(t *testing.T) {
	r := newRig(t, "first_control_number: 50")
	if n := r.acknowledgementNumber(); n != 1 { // this leases 1 to 100
		t.Fatalf("the first acknowledgement has the number %d", n)
	}
	_, err := r.try("acme", "k", invoic("1", "RE-1"))
	r.refused(err, outbound.CodeNotConfigured)

	r.configure("")
	r.numbered(1, "101")
	if n := r.acknowledgementNumber(); n != journal.ReservedFrom+1 {
		t.Errorf("the next acknowledgement has the number %d", n)
	}
	r.numbered(2, "102")
	_, err = r.try("acme", "k", unb("500000002", invoic("1", "RE-9")))
	r.refused(err, outbound.CodeNumberReused)

	r.configure("first_control_number: 499999999")
	r.numbered(3, "499999999")
	r.numbered(4, "600000000")
}

func TestAssignedNumbersPassOverThoseOfFinishedInterchanges(t *testing.T) {
	r := newRig(t, "")
	r.submit("finished", unb("0002", invoic("1", "RE-9")), outbound.Queued)
	r.numbered(1, "1")
	r.numbered(2, "3")
}

func (r *rig) restore(leased []journal.Lease) {
	r.t.Helper()
	r.check(pgx.BeginFunc(r.t.Context(), r.pool, func(tx pgx.Tx) error {
		r.check(journal.SkipTx(r.t.Context(), tx, leased))
		r.check(outbox.HoldTx(r.t.Context(), tx, "", outbox.RestoredReason))
		return outbound.RestoredTx(r.t.Context(), tx)
	}))
}

func TestRestoreReusesNoNumber(t *testing.T) {
	r := newRig(t, "first_control_number: 7000")
	r.check(r.Store.Numbers.Reserve(t.Context(), "acme"))
	r.exec(`create table backup as select * from control_number`) // it lacks the counter, which the first message creates
	r.numbered(1, "7000")
	r.exec(`delete from control_number; insert into control_number select * from backup; drop table backup; delete from outbound_reference`)
	r.restore(nil)
	r.numbered(2, "107000")

	leased := r.Store.Numbers.Leased()
	r.exec(`update control_number set next = 1 where scope like 'documents EDIFACT%'`)
	r.restore(leased)
	r.numbered(3, "207001")
}

func TestQueuedMessageIsUnknownAfterARestore(t *testing.T) {
	r := newRig(t, "")
	m := r.numbered(1, "1")
	r.restore(nil)
	if r.is(m, outbound.Unknown); r.attempt("acme") {
		t.Fatal("a message was sent while outbound delivery was paused")
	}
	_, err := r.act(m, outbound.Cancel)
	r.refused(err, outbound.CodeWrongStatus)

	r.check(pgx.BeginFunc(t.Context(), r.pool, func(tx pgx.Tx) error { return outbox.ConfirmTx(t.Context(), tx, "operator") }))
	r.channel.unsafe = true // as on SFTP, where the file may have been collected
	if r.drain(); len(r.channel.sent) != 0 || !r.is(m, outbound.Unknown).NeedsAttention {
		t.Errorf("sent %+v", r.channel.sent)
	}
	r.must(m, outbound.Resend)
	if r.drain(); len(r.channel.sent) != 1 || !strings.HasSuffix(r.channel.sent[0].Content, "UNZ+1+1'") {
		t.Errorf("sent %+v", r.channel.sent)
	}
	r.is(m, outbound.Delivered)
}
