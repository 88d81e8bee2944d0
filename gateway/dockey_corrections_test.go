package gateway_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/checks"
	"github.com/edigw/edigw/partners"
)

// sendBills delivers the bills as invoice N1, each a minute after the one before, and returns the last outcome.
func (r *rig) sendBills(bills ...bill) string {
	r.t.Helper()
	return sendBillsFrom(r, r.count(`select count(*) from delivery`), bills...)
}

// sendBillsFrom is sendBills, starting at the given minute.
func sendBillsFrom(r receiver, minute int, bills ...bill) (outcome string) {
	for i, b := range bills {
		n := minute + i
		b.sent = fmt.Sprintf("261129:11%02d", n)
		outcome = r.keyOutcome("acme", billed(fmt.Sprint("R", n), "N1", b))
	}
	return outcome
}

// paidTo returns the supplier field of a bill that states a bank account.
func paidTo(account string) string { return "S1::92'FII+RB+" + account }

func TestCorrectionOfOtherGoodsIsHeld(t *testing.T) {
	t.Parallel()
	testCorrectionOfOtherGoodsIsHeld(t, newLedger)
}

func testCorrectionOfOtherGoodsIsHeld[R receiver](t *testing.T, start func(*testing.T) R) {
	const today = "20261128:102"
	lastYear, thisYear := bill{order: "PO-1"}, bill{date: today, total: "7", order: "PO-2"}
	for name, c := range map[string]struct {
		bills []bill
		held  bool
		live  string
	}{
		"cancellation of a held invoice": {[]bill{{}, {total: "7"}, {function: "1", total: "7"}}, true, "N1=100.00"},
		"replacement of a held invoice":  {[]bill{lastYear, {total: "7", order: "PO-2"}, {function: "5", total: "8", order: "PO-2"}}, true, "N1=100.00"},
		"cancellation of last year's":    {[]bill{lastYear, thisYear, {function: "1", date: today, order: "PO-1"}}, true, "N1=100.00 N1=7"},
		"replacement of last year's":     {[]bill{{}, {date: today, total: "7"}, {function: "5", date: today}}, true, "N1=100.00 N1=7"},
		"replacement of this year's":     {[]bill{lastYear, thisYear, {function: "5", date: today, total: "8", order: "PO-2"}}, false, "N1=100.00 N1=8"},
		"corrected order number":         {[]bill{lastYear, {function: "5", order: "PO-9"}}, false, "N1=100.00"},
		"cancellation with a zero total": {[]bill{{}, {function: "1", total: "0"}}, false, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := start(t)
			if got := sendBillsFrom(r, 0, c.bills...); strings.HasPrefix(got, "held") != c.held || r.liveDocuments() != c.live {
				t.Errorf("%q with %q live, want held = %t with %q", got, r.liveDocuments(), c.held, c.live)
			}
		})
	}
}

func TestHeldInvoiceCannotBeReleasedAfterItWasOvertaken(t *testing.T) {
	t.Parallel()
	const usual, other = "DE02120300000000202051", "DE02500105170137075030"
	newAccount := bill{supplier: paidTo(other)}
	for name, c := range map[string]struct {
		untilHeld []bill
		later     bill
		choice    gateway.Choice
		live      string
	}{
		"by a replacement":      {[]bill{newAccount}, bill{supplier: paidTo(usual), function: "5"}, gateway.ProcessAsNew, "N0=5 N1=100.00"},
		"by a cancellation":     {[]bill{newAccount}, bill{function: "1"}, gateway.ProcessAsNew, "N0=5"},
		"by another original":   {[]bill{newAccount}, bill{supplier: paidTo(usual)}, gateway.ProcessAsNew, "N0=5 N1=100.00"},
		"by a newer correction": {[]bill{{}, {total: "7"}}, bill{function: "5", total: "8"}, gateway.Replace, "N0=5 N1=8"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newIdentityRig(t)
			r.set("acme", noAddress, func(p *partners.Partner) { p.Policy.Checks = map[string]string{checks.NewBankAccount: checks.Hold} })
			r.keyOutcome("acme", billed("FIRST", "N0", bill{supplier: paidTo(usual), total: "5"}))
			r.sendBills(c.untilHeld...)
			alert := r.alert()
			r.sendBills(c.later)
			if c.later.function == "" { // an original may be the older of the two, so it settles nothing
				r.refused(gateway.Decision{Alert: alert, Choice: c.choice}, gateway.DoesNotPost)
			} else if got := r.decideMessages(alert, c.choice); got.Settled != 1 || got.Posted != 0 {
				t.Errorf("ruling %+v", got)
			}
			if r.liveDocuments() != c.live {
				t.Errorf("%q is live, want %q", r.liveDocuments(), c.live)
			}
		})
	}
}

func TestReplacementKeepsTheFindingThatBlocksPayment(t *testing.T) {
	t.Parallel()
	r := newIdentityRig(t)
	account := paidTo("DE02500105170137075030")
	r.keyOutcome("acme", billed("FIRST", "N0", bill{supplier: paidTo("DE02120300000000202051"), total: "5"}))
	r.sendBills(bill{supplier: account})
	if !r.flagged(checks.NewBankAccount, "acme", billed("LATER", "N1", bill{supplier: account, function: "5", total: "7", sent: "261129:1200"})) {
		t.Error("the replacement has lost new-bank-account")
	}
}

func TestLateReportOfAReplacedRevisionHoldsTheNextCorrection(t *testing.T) {
	t.Parallel()
	r := newIdentityRig(t)
	r.sendBills(bill{}, bill{function: "5", total: "7"})
	r.exec(`update document set report = 'paid', reported_at = now() where superseded_by is not null`)
	if got := r.sendBills(bill{function: "5", total: "8"}); got != "held document-held" || r.review().Suspicions[0].Code != "booked-invoice" {
		t.Errorf("%q with %q live", got, r.liveDocuments())
	}
}
