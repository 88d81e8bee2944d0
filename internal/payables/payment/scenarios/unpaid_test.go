//go:build integration && long

package scenarios_test

import "testing"

func TestARegisterChangeReachesOlderInvoicesThatMayBeUnpaid(t *testing.T) {
	r := newRig(t)
	r.registerAcme(firstAccount)
	r.receive(invoice{number: "OLD", total: 10}, invoice{number: "OVERDUE", total: 11}, invoice{number: "NOTDUE", total: 12},
		invoice{number: "BOOKED", total: 13})
	r.MustExec(`update document set due_date = case number when 'NOTDUE' then received_at::date end`)
	r.MustExec(`update document set report = 'posted', reported_at = now(), reported_by = 'erp' where number = 'BOOKED'`)
	r.MustExec(`update payment set received_at = received_at - interval '1 day' * case number when 'OVERDUE' then 70 else 200 end`)

	r.registerAcme(secondAccount)
	r.expect("OLD released", "OVERDUE released", "NOTDUE blocked! unconfirmed-account", "BOOKED released")

	r.reportPaid("OLD") // the ERP reports payments, so BOOKED is unpaid
	r.registerAcme(firstAccount + ",,,,yes")
	r.expect("OLD released", "OVERDUE blocked! supplier-blocked", "NOTDUE blocked! supplier-blocked", "BOOKED blocked! supplier-blocked")

	r.registerAcme(firstAccount)
	r.expect("OLD released", "OVERDUE released", "NOTDUE released", "BOOKED released")
}
