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
	r.MustExec(`update payment set since = received_at`)

	r.registerAcme(secondAccount)
	r.expect("OLD released", "OVERDUE released", "NOTDUE blocked! unconfirmed-account", "BOOKED released")

	r.reportPaid("OLD") // the ERP reports payments, so BOOKED is unpaid
	r.registerAcme(firstAccount + ",,,,yes")
	r.expect("OLD released", "OVERDUE blocked! supplier-blocked", "NOTDUE blocked! supplier-blocked", "BOOKED blocked! supplier-blocked")

	r.registerAcme(firstAccount)
	r.expect("OLD released", "OVERDUE released", "NOTDUE released", "BOOKED released")
}

func TestARegisterChangeReachesAnInvoiceThatWasReleasedLateOrIsADraft(t *testing.T) {
	r := newRig(t)
	r.registerAcme(firstAccount)
	r.receive(invoice{number: "PAID", total: 10}, invoice{number: "LATE", total: 11}, invoice{number: "DRAFT", total: 12})
	r.MustExec(`update document set due_date = null`)
	r.MustExec(`update document set report = 'taken', reported_at = now(), reported_by = 'erp' where number = 'DRAFT'`)
	r.MustExec(`update payment set received_at = received_at - interval '200 days'`)
	r.MustExec(`update payment set since = received_at where number <> 'LATE'`)
	r.reportPaid("PAID")

	r.registerAcme(secondAccount)
	r.expect("PAID released", "LATE blocked! unconfirmed-account", "DRAFT blocked! unconfirmed-account")
}

func TestTheFirstRegisterReachesInvoicesThatMayBeUnpaid(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "PAID", total: 10}, invoice{number: "OPEN", total: 11})
	r.expect("PAID released", "OPEN released")
	r.reportPaid("PAID")

	r.registerAcme(secondAccount)
	r.expect("PAID released", "OPEN blocked! unconfirmed-account")
}
