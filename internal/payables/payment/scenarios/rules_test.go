//go:build integration && long

package scenarios_test

import (
	"testing"

	"github.com/edigw/edigw/internal/payables/payment"
)

const (
	sisterGLN    = "4000001000005"
	sisterEntity = `, legal_entities: [{id: sister, name: Sister GmbH, identifiers: [{qualifier: "14", id: "` + sisterGLN + `"}]}]}`
)

func newGroupRig(t *testing.T) *rig {
	r := newRig(t)
	r.MustApply(north + sisterEntity)
	return r
}

// restoreIntoEmptyDatabase returns a gateway that has only the logged records of the invoices of r.
func (r *rig) restoreIntoEmptyDatabase(t *testing.T) *rig {
	list, err := r.Services.Payments.List(t.Context(), payment.Filter{Limit: 100})
	if err != nil {
		t.Fatal(err)
	}
	var records []*payment.Record
	for _, p := range list {
		record, err := r.Services.Payments.RecordOf(t.Context(), p.Document)
		if err != nil {
			t.Fatal(err)
		}
		records = append(records, record)
	}
	restored := newGroupRig(t)
	restored.reference = r.reference
	if err := restored.Services.Payments.Recover(t.Context(), records); err != nil {
		t.Fatal(err)
	}
	return restored
}

func (r *rig) expectRules(want string) {
	r.T.Helper()
	if got := r.One(`select coalesce(string_agg(number || ':' || rule, ' ' order by number, rule), '')
		from payment, jsonb_to_recordset(reasons) as reason (rule text) where status = 'blocked'`); got != want {
		r.T.Errorf("got %q, want %q", got, want)
	}
}

func TestARepeatIsBlockedByTheSameRuleWhereverItsOriginalIs(t *testing.T) {
	for name, change := range map[string]func(*testing.T, *rig) *rig{
		"live": func(_ *testing.T, r *rig) *rig { return r },
		"purged": func(_ *testing.T, r *rig) *rig {
			r.purge("R1", "S1", "E1", "D1")
			return r
		},
		"restored": func(t *testing.T, r *rig) *rig { return r.restoreIntoEmptyDatabase(t) },
		"moved": func(_ *testing.T, r *rig) *rig {
			r.MustApply(`{kind: Organisation, id: north, name: North, identifiers: [{qualifier: ZZ, id: NORTH}]}
---
{kind: Organisation, id: south, name: South, identifiers: [{qualifier: "14", id: "9520002000019"}]` + sisterEntity + `
---
{kind: Partner, id: acme, organisation: south, identifiers: [{qualifier: "14", id: "` + gln + `"}]}`)
			return r
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newGroupRig(t)
			r.receive(invoice{number: "R1", total: 10, day: 1, header: firstDelivery}, invoice{number: "S1", total: 11, day: 1, buyer: sisterGLN},
				invoice{number: "E1", total: 12, day: 2}, invoice{number: "D1", typeCode: "386", total: 30, day: 10})
			r.expectDuplicates("acme", "R1 S1 E1 D1")
			r = change(t, r)
			r.receive(invoice{number: "R2", total: 9, day: 3, header: firstDelivery}, invoice{number: "S2", total: 11, day: 5},
				invoice{number: "E2", total: 12, day: 2}, invoice{number: "F2", total: 100, day: 20}, invoice{number: "NEW", total: 13, day: 6})
			r.expectRules("E2:same-content F2:deposit-omitted R2:same-delivery S2:readdressed")
			if got := r.One(`select status from payment where number = 'NEW'`); got != "released" {
				t.Errorf("an unrelated invoice is %s", got)
			}
		})
	}
}

func TestALostFinalInvoiceSettlesItsLostDeposit(t *testing.T) {
	r := newGroupRig(t)
	r.receive(invoice{number: "D1", typeCode: "386", total: 30, day: 1})
	r.receiveInvoice("96A:UN'BGM+380+F2+9'DTM+137:20261206:102'NAD+SU+" + gln + "::9'CUX+2:EUR:4'" +
		"LIN+1++4006381333931:EN'QTY+47:1'MOA+203:100'PRI+AAA:100'UNS+S'MOA+77:100'MOA+113:30'MOA+9:70'")
	r = r.restoreIntoEmptyDatabase(t)
	r.receive(invoice{number: "R3", total: 80, day: 8})
	r.expectDuplicates("acme", "R3")
}

func TestAFinalInvoiceStaysBlockedWhenItsLostDepositIsResent(t *testing.T) {
	r := newGroupRig(t)
	deposit := invoice{number: "D1", typeCode: "386", total: 30, day: 1}
	r.receive(deposit)
	r = r.restoreIntoEmptyDatabase(t)
	r.receive(invoice{number: "F2", total: 100, day: 5})
	r.receive(deposit)
	r.MustExec(`update payment set due = true`)
	r.Assess()
	r.expectRules("F2:deposit-omitted")
}
