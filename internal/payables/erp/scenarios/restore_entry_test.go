//go:build integration && long

package scenarios_test

import (
	"context"
	"errors"
	"testing"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

// restorer is the scripted ERP with the ability to bring a withdrawn draft back.
type restorer struct {
	adapter.Adapter
	adapter.Withdrawer
	adapter.Blocker
	adapter.SupplierLister
	erp     *erptest.ERP
	refuses *bool
}

func (a restorer) Withdraw(ctx context.Context, ref *adapter.Ref) error {
	err := a.Withdrawer.Withdraw(ctx, ref)
	if b := a.erp.Find(func(b *erptest.Booking) bool { return b.Invoice.ID == ref.ID }); b != nil && !b.Live() {
		b.Mark = adapter.MarkWithdrawn
	}
	return err
}

func (a restorer) Restore(_ context.Context, ref *adapter.Ref) (adapter.Entry, error) {
	if *a.refuses {
		return adapter.Entry{}, adapter.ErrFinal
	}
	b := a.erp.Find(func(b *erptest.Booking) bool { return b.Invoice.ID == ref.ID })
	if !b.Live() {
		b.Status, b.Mark = documents.Taken, adapter.MarkRestored
	}
	if a.erp.Changed != nil {
		return b.Entry, a.erp.Changed()
	}
	return b.Entry, nil
}

func newRestoringRig(t *testing.T) (r *rig, refuses *bool) {
	r, refuses = newRig(t, ""), new(bool)
	r.wrapAdapter(func(a adapter.Adapter) adapter.Adapter {
		return restorer{a, a.(adapter.Withdrawer), a.(adapter.Blocker), a.(adapter.SupplierLister), r.ERP, refuses}
	})
	r.connect(erptest.Lookup)
	r.setAccount(true)
	return r, refuses
}

// block deactivates or activates acme's account, and lets the hand-overs follow.
func (r *rig) block(blocked bool) {
	r.setAccount(!blocked)
	r.HandOver()
}

func (r *rig) expectBookings(want int) {
	r.T.Helper()
	if got := len(r.ERP.Bookings); got != want {
		r.T.Fatalf("the ERP has %d entries, want %d", got, want)
	}
}

func TestSameDraftReturnsAfterABlock(t *testing.T) {
	r, refuses := newRestoringRig(t)
	r.receive(invoice{number: "A", total: 10})
	r.block(true)
	r.expect("A withdrawn", "")
	lost := false
	r.ERP.Changed = func() error {
		if lost {
			return nil
		}
		lost = true
		return adapter.InvoiceOnly(errors.New("timeout"))
	}
	r.block(false)
	r.HandOver()
	r.PollERP()
	r.expect("A delivered", "A=10")
	r.expectBookings(1)

	r.block(true)
	*refuses = true
	r.block(false)
	r.expect("A delivered", "A=10")
	r.expectBookings(2)
}

func TestDraftDoesNotReturnBesideAKeyedCopy(t *testing.T) {
	r, _ := newRestoringRig(t)
	r.receive(invoice{number: "A", total: 10})
	r.block(true)
	keyed := &erptest.Booking{Entry: adapter.Entry{ID: "keyed", Status: documents.Posted}}
	keyed.Invoice.Number, keyed.Invoice.Total = "A", amount(10)
	r.ERP.Bookings = append(r.ERP.Bookings, keyed)
	r.block(false)
	r.expect("A unknown other-entry", "A=10")
}

func TestDraftThatReturnedBeforeADatabaseRestoreFollowsTheStatus(t *testing.T) {
	for name, c := range map[string]struct {
		after           func(*rig)
		handover, books string
	}{
		"released":      {func(r *rig) { r.setAccount(true) }, "A delivered", "A=10"},
		"rejected":      {func(r *rig) { r.decidePayment("reject", r.latest("A")) }, "A withdrawn", ""},
		"still blocked": {func(*rig) {}, "A withdrawn", ""},
	} {
		t.Run(name, func(t *testing.T) {
			r, _ := newRestoringRig(t)
			r.receive(invoice{number: "A", total: 10})
			r.block(true)
			restore := r.backup()
			r.block(false)
			restore()
			c.after(r)
			r.HandOver()
			r.PollERP()
			r.HandOver()
			r.expect(c.handover, c.books)
			r.expectBookings(1)
		})
	}
}

func TestDraftThatWasCancelledBeforeADatabaseRestoreReturnsOnlyWithTheMark(t *testing.T) {
	for name, c := range map[string]struct {
		mark            adapter.Mark
		handover, books string
	}{
		"by the gateway": {adapter.MarkWithdrawn, "A delivered", "A=10"},
		"by a user":      {"", "A delivered refused", ""},
	} {
		t.Run(name, func(t *testing.T) {
			r, _ := newRestoringRig(t)
			r.receive(invoice{number: "A", total: 10})
			restore := r.backup()
			r.block(true)
			r.ERP.Bookings[0].Mark = c.mark
			restore()
			r.HandOver()
			r.PollERP()
			r.HandOver()
			r.expect(c.handover, c.books)
			r.expectBookings(1)
		})
	}
}

func TestDraftThatAUserResetsIsLeftToAnOperator(t *testing.T) {
	r, _ := newRestoringRig(t)
	r.receive(invoice{number: "A", total: 10})
	r.block(true)
	r.backup()()
	r.ERP.Bookings[0].Status, r.ERP.Bookings[0].Mark = documents.Taken, ""
	r.PollERP()
	r.HandOver()
	r.expect("A delivered stop-payment", "A=10")
}
