//go:build integration

package scenarios_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/receiptlog"
)

// backups gives a rig a receipt log, and copies and restores its outbound tables.
type backups struct {
	*rig
	detection.Recovery
	at time.Time // of the backup
}

func (r *rig) withBackups() *backups {
	log := &receiptlog.Log{Dir: r.t.TempDir(), Days: 1, Cap: 1 << 30, Log: r.relay.Log}
	r.check(log.Open())
	r.t.Cleanup(func() { r.check(log.Close()) })
	b := &backups{rig: r, Recovery: detection.Recovery{Pool: r.pool, Dir: log.Dir, Own: log, Now: time.Now, Node: func() uuid.UUID { return uuid.Max }}}
	r.Store.Log = b
	return b
}

func (b *backups) Append(s *receiptlog.Submission) {
	s.At = time.Now()
	b.Own.AppendSubmission(s)
}

// eachTable runs a statement, in which %1$s is the name, for each table that sending changes.
func (b *backups) eachTable(sql string) {
	b.exec(`do $$ declare t text; begin
		for t in select tablename from pg_tables where tablename ~ '^(outbound_.*|effect|control_number|node_return)$' loop
			execute format('` + sql + `', t);
		end loop; end $$`)
}

func (b *backups) backUp() {
	b.at = time.Now()
	b.eachTable(`drop table if exists copy_%1$s; create table copy_%1$s as table %1$s`)
}

// rollBack restores the backup, and resumes delivery.
func (b *backups) rollBack() {
	leased := b.Store.Numbers.Leased()
	b.eachTable(`delete from %1$s; insert into %1$s table copy_%1$s`)
	b.restore(leased)
	b.check(pgx.BeginFunc(context.Background(), b.pool, func(tx pgx.Tx) error {
		b.check(detection.RestoredTx(b.t.Context(), tx, b.at))
		return outbox.ConfirmTx(b.t.Context(), tx, "operator")
	}))
}

func TestSubmissionsThatARestoreForgotAreListedAndHeld(t *testing.T) {
	r := newRig(t, "").withBackups()
	r.submit("before", invoic("1", "RE-99"), outbound.Queued)
	r.drain()
	r.backUp()
	for i := range 10 {
		r.submit(fmt.Sprint("k", i), invoic("1", fmt.Sprint("RE-", i+1)), outbound.Queued)
	}
	r.drain()
	r.rollBack()
	for i := range 8 {
		r.submit(fmt.Sprint("k", i), invoic("1", fmt.Sprint("RE-", i+1)), outbound.Held)
	}
	r.submit("k8", invoic("1", "RE-50"), outbound.Held)
	held := r.submit("other key", invoic("1", "re 010"), outbound.Held)
	r.submit("new", invoic("1", "RE-11"), outbound.Queued)
	r.must(held, outbound.Release)
	if r.drain(); len(r.channel.sent) != 13 || !held.Hold.Forgotten {
		t.Errorf("%d messages were sent; the hold is %+v", len(r.channel.sent), held.Hold)
	}
	report, err := r.Report(t.Context(), nil)
	if r.check(err); report.Forgotten != 10 || report.Missing != 0 {
		t.Fatalf("the report is %+v", report)
	}
	if f := report.Submissions[0]; f.Key != "k0" || f.Number != "RE-1" || f.ControlReference != "2" || f.SentAt == nil {
		t.Errorf("the first forgotten submission is %+v", f)
	}
}

func TestActionsThatARestoreForgotAreNotRepeated(t *testing.T) {
	r := newRig(t, "").withBackups()
	rejected := r.submit("a", x850("0001", "PO-1"), outbound.Queued)
	r.drain()
	r.answer("AK1*PO*1~AK9*R*1*1*0*5~")
	r.is(rejected, outbound.Rejected)
	cancelled := r.submit("b", x850("0001", "PO-2"), outbound.Queued)
	r.backUp()
	r.must(rejected, outbound.Reissue)
	r.must(cancelled, outbound.Cancel)
	r.submit("c", x850("0001", "PO-2"), outbound.Queued)
	r.drain()
	r.rollBack()
	again := r.must(rejected, outbound.Reissue)
	if r.drain(); len(r.channel.sent) != 3 || !r.is(cancelled, outbound.Unknown).NeedsAttention {
		t.Errorf("%d messages were sent", len(r.channel.sent))
	}
	r.is(again, outbound.Held)
}

func TestRejectionMayBeAboutAForgottenSubmission(t *testing.T) {
	r := newRig(t, "").withBackups()
	r.backUp()
	r.submit("a", x850("0001", "PO-1"), outbound.Queued)
	r.drain()
	r.rollBack()
	m := r.must(r.submit("a", x850("0001", "PO-1"), outbound.Held), outbound.Release)
	r.drain()
	r.answer("OTI*TR*PO*PO-1~TED*848*Unknown store~")
	r.is(m, outbound.Unknown)
}

func TestRestoreMayHideSeveralCopies(t *testing.T) {
	r := newRig(t, "").withBackups()
	m := r.submit("a", x850("0001", "PO-1"), outbound.Queued)
	r.backUp()
	r.channel.script = []error{errTimeout}
	r.drain()
	r.rollBack()
	r.answer("AK1*PO*1~AK9*R*1*1*0~")
	r.is(m, outbound.Unknown)
}

func TestDocumentOfAHubThatARestoreForgotIsHeldForTheSupplier(t *testing.T) {
	r := newHubRig(t, viaHub).withBackups()
	r.backUp()
	r.submitFor("van", "1", isa(1, 1, x850("0001", "PO-1")), outbound.Queued)
	r.attempt("van")
	r.rollBack()
	r.submitFor("acme", "2", isa(2, 2, x850("0001", "PO-1")), outbound.Held)
}
