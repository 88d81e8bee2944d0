//go:build integration && long

package scenarios_test

import (
	"testing"
)

func TestWithoutPaymentChecksThePeriodsApplyToEveryInvoice(t *testing.T) {
	r := newRig(t)
	r.MustApply(northWith("off"))
	list := troublesome()
	r.receive(list...)
	var numbers []string
	for _, x := range list {
		numbers = append(numbers, x.number)
	}
	r.purge(numbers...)
	r.is("documents", r.One(`select count(*)::text from document`), "0")
	r.is("tables with rows", r.payablesRows(), "")

	// Nothing is left to compare with, so an invoice that is as old as the purged ones cannot pass, nor can its account.
	r.MustApply(northWith("on"))
	r.receive(list[0])
	r.expect("T100 blocked! unconfirmed-account possible-duplicate")
}

func TestSwitchingOffLetsThePurgeDeleteBlockedInvoices(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 11, account: secondAccount})
	r.purge("A", "B")
	r.expect("B blocked! unconfirmed-account")
	r.MustExec(`
		update configuration set changed_at = now();
		update partner set spec = jsonb_set(spec, '{retention,documents,invoice}', '"365d"');
		update payment set received_at = now() - interval '1100 days'`)
	if s := r.switchIn("POST", "/configuration/diff", "off"); s.Purgeable != 1 {
		t.Errorf("switch: %+v", s)
	}
	r.MustApply(northWith("off"))
	r.purge("B")
	r.is("documents", r.One(`select count(*)::text from document`), "0")
	r.is("last status", r.One(`select status from payment_purged where number = 'B'`), "blocked")
}
