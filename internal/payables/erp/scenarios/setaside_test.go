package scenarios_test

import (
	"testing"

	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/testkit/erptest"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestPlanningSetsAFailingInvoiceAside(t *testing.T) {
	webtest.EachFault(t, func(t *testing.T, fault func() error) {
		r := newRig(t, erptest.Lookup)
		r.Receive("acme", "", r.text(invoice{number: "A", total: 10}))
		r.Receive("acme", "", r.text(invoice{number: "B", total: 20}))
		r.Assess()
		r.RunUntilSetAside(r.Plant(erp.PlanningJob, "A", fault), r.Services.ERP.Plan)
		r.HandOver()
		r.expect("pending, B delivered", "B=20")
		r.RetrySetAside("A")
		r.MustExec(`update erp_handover set due_at = now() where due_at is not null`)
		r.HandOver()
		r.expect("A delivered, B delivered", "A=10 B=20")
		if items := r.SetAside(); len(items) > 0 {
			t.Errorf("still set aside: %+v", items)
		}
	})
}

func TestAStatusThatCannotBeStoredIsSetAside(t *testing.T) {
	r := newRig(t, erptest.Lookup)
	r.Receive("acme", "", r.text(invoice{number: "A", total: 10}))
	r.Receive("acme", "", r.text(invoice{number: "B", total: 20}))
	r.Assess()
	r.HandOver()
	r.MustExec(`update erp_handover set progress = jsonb_set(progress, '{entry,number}', '"outdated"')`)
	const outdated = `select count(*)::text from erp_handover where progress #>> '{entry,number}' = 'outdated'`
	r.RunUntilSetAside(r.Plant(erp.StatusJob, "A", func() error { panic("planted") }), r.Services.ERP.Poll)
	if n := r.One(outdated); n != "1" {
		t.Errorf("%s entries are outdated, want that of A", n)
	}
	r.RetrySetAside("A")
	r.PollERP()
	if n, items := r.One(outdated), r.SetAside(); n != "0" || len(items) > 0 {
		t.Errorf("%s entries are outdated, and set aside are: %+v", n, items)
	}
}
