package scenarios_test

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

func TestBadHandoverHidesNoOtherStatus(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 20})
	bad := r.latest("A").String()
	r.MustExec(`alter table erp_handover add check (document_id <> '` + bad + `') not valid`)
	r.booking("A").Status = documents.Refused
	r.booking("B").Status = documents.Refused
	if _, err := r.Services.ERP.Poll(t.Context()); err == nil || !strings.Contains(err.Error(), bad) {
		t.Errorf("got %v, want an error that names %s", err, bad)
	}
	r.expect("A delivered, B delivered refused", "")
}

func TestBlockIsLiftedAfterAnOldGatewayHasPlannedTheRelease(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.ERP.Blocks = true
	r.setAccount(true)
	r.receive(invoice{number: "A", total: 10})
	r.booking("A").Status = documents.Posted
	r.setAccount(false)
	r.HandOver()
	r.setAccount(true)
	r.Assess()
	// Release 289dfa72 finds nothing to do, and stores only the fields that it knows.
	r.MustExec(`
		update erp_handover set due_at = null, progress = (
			select jsonb_object_agg(key, value) #- '{entry,payment}' #- '{entry,confirmed}' from jsonb_each(progress)
			where key in ('ref', 'entry', 'history', 'attempted', 'place', 'digest', 'stopped'))`)
	r.PollERP()
	r.HandOver()
	r.expect("A delivered", "A=10")
	if got := r.booking("A").Payment; got != adapter.PaymentAllowed {
		t.Errorf("the payment is %q, want it allowed", got)
	}
}

func TestContentThatAnOldGatewayLeftBehindIsNotSent(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.releaseInvoices(1)
	r.PlanHandovers()
	r.MustExec(`update erp_handover set state = 'not_sent', progress = progress - 'task', packed = 'outdated', due_at = now()`)
	r.HandOver()
	r.expect("RE-0 delivered", "RE-0=100")
}

func TestReplacementWithdrawsARedeliveryThatARestoreHasRemoved(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.setAccount(true)
	r.receive(invoice{number: "A", total: 10})
	restore := r.backup()
	for _, active := range []bool{false, true, false, true} {
		r.setAccount(active)
		r.HandOver()
	}
	restore()
	r.PollERP()
	r.receive(invoice{number: "A", total: 11, function: "5"})
	r.HandOver()
	r.expect("A withdrawn, A delivered", "A=11")
}
